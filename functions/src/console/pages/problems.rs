//! What needs attention in workspaces, as `plangate status` finds it.

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_base::display::{capital, inert};
use plangate_base::ids::RunId;
use plangate_control::Refusal;
use plangate_control::access::Caller;
use plangate_records::run::Run;
use plangate_wire::{AdvisedWorkspace, Document, FROZEN, FreezeScope, Problem, RunView};

use super::next_steps::NextSteps;
use super::words::Link;
use crate::console::visit::Visit;

/// The most problems that are listed.
const LISTED: usize = 100;

#[derive(Template)]
#[template(path = "problems.html")]
pub(super) struct Problems {
    lines: Vec<Line>,
    pub(super) total: usize,
}

impl HtmlSafe for Problems {}

struct Line {
    workspace: Link,
    text: String,
    run: Option<RunId>,
    steps: NextSteps,
    /// The place of its kind in the list.
    rank: u8,
}

impl Problems {
    /// The problems of workspaces with their status. `open` are runs in progress.
    pub(super) fn of(visit: &Visit<'_>, workspaces: &[Document], open: &[RunView]) -> Result<Self, Refusal> {
        let mut lines = Vec::new();
        for workspace in workspaces {
            let mut found = problems(visit.caller, workspace, open);
            if workspaces.len() > 1 {
                join_stops(&mut found);
            }
            for Problem { state, run, text, steps } in found {
                lines.push(Line {
                    workspace: Link::workspace(&workspace.id, workspace.name()),
                    text: capital(&inert(&text)).replace('`', ""),
                    steps: NextSteps::for_problem(visit, &steps, run.as_ref())?,
                    run,
                    rank: rank(state),
                });
            }
        }
        lines.sort_by_cached_key(|line| (line.rank, line.workspace.text.clone()));
        if workspaces
            .iter()
            .filter_map(|one| one.status.as_ref())
            .any(|status| status.frozen.contains(&FreezeScope::Gate))
        {
            let all = Link { path: "/workspaces".to_owned(), text: "All workspaces".to_owned() };
            lines.insert(
                0,
                Line { workspace: all, text: capital(FROZEN), run: None, steps: NextSteps::default(), rank: 0 },
            );
        }
        for problem in plangate_wire::service_problems(workspaces.iter().filter_map(|one| one.status.as_ref())) {
            let workspace = Link { path: "/workspaces".to_owned(), text: "plangate".to_owned() };
            let text = capital(&inert(&problem.text));
            lines.insert(0, Line { workspace, text, run: None, steps: NextSteps::default(), rank: 0 });
        }
        let total = lines.len();
        lines.truncate(LISTED);
        Ok(Self { lines, total })
    }
}

/// What blocks a workspace or has left it half changed comes first. Pauses and stops come last, because nothing is broken.
fn rank(state: &str) -> u8 {
    match state {
        "quarantined" | "locked" | "damaged" | "apply-failed" => 0,
        "paused" | "stop" => 2,
        _ => 1,
    }
}

/// Makes one problem of several stops. The page of the workspace lists them.
fn join_stops(problems: &mut Vec<Problem>) {
    let stops = problems.iter().filter(|problem| problem.state == "stop").count();
    if stops > 1 {
        problems.retain(|problem| problem.state != "stop");
        let text = format!(
            "{stops} changes were stopped (for example, rejected or rolled back), and a run that may bring one back requires manual approval"
        );
        problems.push(Problem { state: "stop", run: None, text, steps: Vec::new() });
    }
}

fn problems(caller: &Caller, document: &Document, open: &[RunView]) -> Vec<Problem> {
    let (Some(workspace), Ok(id)) = (AdvisedWorkspace::of(document), document.id.parse()) else { return Vec::new() };
    let adviser = workspace.adviser().for_reader(Some(caller.person()), |action| caller.may(action, Some(&id)));
    let Some(status) = &document.status else {
        let text = "the status is unknown".to_owned();
        return vec![Problem { state: "unknown", run: None, text, steps: vec![adviser.inspect()] }];
    };
    let open: Vec<&Run> = open.iter().map(|view| &view.run).filter(|run| run.workspace == id).collect();
    status.problems(&adviser, &open)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn several_stops_of_a_workspace_are_one_problem() {
        let joined = |states: &[&'static str]| {
            let problem =
                |state: &&'static str| Problem { state, run: None, text: (*state).to_owned(), steps: Vec::new() };
            let mut problems = Vec::from_iter(states.iter().map(problem));
            join_stops(&mut problems);
            Vec::from_iter(problems.into_iter().map(|problem| problem.text))
        };
        assert_eq!(joined(&["stop", "drifted"]), ["stop", "drifted"]);
        let several = joined(&["stop", "drifted", "stop"]);
        assert!(matches!(&several[..], [first, last] if first == "drifted" && last.contains("2 changes were stopped")));
    }
}
