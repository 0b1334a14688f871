//! What needs attention in workspaces, as `plangate status` finds it, with one entry for each cause.

use std::collections::BTreeMap;

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_base::display::{capital, inert, list_some};
use plangate_base::ids::RunId;
use plangate_control::Refusal;
use plangate_control::access::Caller;
use plangate_records::advice::{NextStep, StepKind};
use plangate_records::run::Run;
use plangate_wire::{AdvisedWorkspace, Document, FROZEN, FreezeScope, Problem, RunView};

use super::next_steps::NextSteps;
use super::words::Link;
use crate::console::visit::Visit;

/// The most problems that are listed.
const LISTED: usize = 100;
const NAMED_WORKSPACES: usize = 5;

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
    /// What else follows from the same cause.
    consequences: Vec<String>,
    run: Option<RunId>,
    steps: NextSteps,
    /// The place of its kind in the list.
    rank: u8,
}

impl Line {
    fn general(workspace: Link, text: &str) -> Self {
        let text = capital(&inert(text));
        Self { workspace, text, consequences: Vec::new(), run: None, steps: NextSteps::default(), rank: 0 }
    }
}

/// The gravest problem of a run, with the steps of all its problems in that workspace.
struct Cause<'w> {
    workspace: &'w Document,
    problem: Problem,
    consequences: Vec<(&'w Document, Problem)>,
}

impl Problems {
    /// The problems of workspaces with their status. `open` are runs in progress.
    pub(super) fn of(visit: &Visit<'_>, workspaces: &[Document], open: &[RunView]) -> Result<Self, Refusal> {
        let found = workspaces
            .iter()
            .flat_map(|one| problems(visit.caller, one, open).into_iter().map(move |problem| (one, problem)));
        let mut causes = by_cause(found.collect());
        if workspaces.len() > 1 {
            join_stops(&mut causes);
        }

        let mut lines = Vec::new();
        for Cause { workspace, problem: Problem { state, run, text, steps }, consequences } in causes {
            lines.push(Line {
                workspace: Link::workspace(&workspace.id, workspace.name()),
                text: capital(&inert(&text)).replace('`', ""),
                consequences: consequences_in_words(&consequences),
                steps: NextSteps::for_problem(visit, &steps, run.as_ref())?,
                run,
                rank: rank(state),
            });
        }
        lines.sort_by_cached_key(|line| (line.rank, line.workspace.text.clone()));
        if workspaces
            .iter()
            .filter_map(|one| one.status.as_ref())
            .any(|status| status.frozen.contains(&FreezeScope::Gate))
        {
            let all = Link { path: "/workspaces".to_owned(), text: "All workspaces".to_owned() };
            lines.insert(0, Line::general(all, FROZEN));
        }
        for problem in plangate_wire::service_problems(workspaces.iter().filter_map(|one| one.status.as_ref())) {
            let workspace = Link { path: "/workspaces".to_owned(), text: "plangate".to_owned() };
            lines.insert(0, Line::general(workspace, &problem.text));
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

/// Joins the problems that name the same run. A pause can name the run of an upstream workspace.
fn by_cause(mut found: Vec<(&Document, Problem)>) -> Vec<Cause<'_>> {
    found.sort_by_key(|(_, problem)| (rank(problem.state), problem.state == "paused"));
    let (mut causes, mut positions) = (Vec::<Cause<'_>>::new(), BTreeMap::new());
    for (workspace, problem) in found {
        let position = problem.run.clone().map(|run| *positions.entry(run).or_insert(causes.len()));
        let Some(cause) = position.and_then(|position| causes.get_mut(position)) else {
            causes.push(Cause { workspace, problem, consequences: Vec::new() });
            continue;
        };
        for step in problem.steps.iter().filter(|_| workspace.id == cause.workspace.id) {
            let is_same =
                |known: &NextStep| known == step || known.action == step.action && step.action == StepKind::Dismiss;
            if !cause.problem.steps.iter().any(is_same) {
                cause.problem.steps.push(step.clone());
            }
        }
        cause.consequences.push((workspace, problem));
    }
    causes
}

fn consequences_in_words(consequences: &[(&Document, Problem)]) -> Vec<String> {
    let (paused, others): (Vec<_>, Vec<_>) = consequences.iter().partition(|(_, problem)| problem.state == "paused");
    let others = others.into_iter().map(|(_, problem)| match problem.state {
        "stop" => "a run that may bring this change back requires manual approval".to_owned(),
        _ => problem.text.clone(),
    });
    let names = list_some(paused.iter().map(|(workspace, _)| workspace.name()), NAMED_WORKSPACES);
    let paused =
        (!paused.is_empty()).then(|| format!("auto-approval is paused in {names}, until a full run is approved"));
    others.chain(paused).map(|text| capital(&inert(&text)).replace('`', "")).collect()
}

/// Makes one problem of the stops of a workspace that have no other consequence. The page of the workspace lists them.
fn join_stops(causes: &mut Vec<Cause<'_>>) {
    let is_stop = |cause: &Cause<'_>| cause.problem.state == "stop" && cause.consequences.is_empty();
    let mut by_workspace = BTreeMap::<&str, Vec<Cause<'_>>>::new();
    for stop in causes.extract_if(.., |cause| is_stop(cause)) {
        by_workspace.entry(&stop.workspace.id).or_default().push(stop);
    }

    for mut stops in by_workspace.into_values() {
        let count = stops.len();
        let Some(mut stop) = stops.pop() else { continue };
        if count > 1 {
            let text = format!(
                "{count} changes were stopped (for example, rejected or rolled back), and a run that may bring one back requires manual approval"
            );
            stop.problem = Problem { state: "stop", run: None, text, steps: Vec::new() };
        }
        causes.push(stop);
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

    /// The state of each entry, and those of its consequences. A problem has its workspace, its state and its run.
    fn entries(found: &[(usize, &'static str, u8)]) -> Vec<(&'static str, Vec<&'static str>)> {
        let document = |id: &str| {
            let fields = serde_json::json!({
                "kind": "workspace", "id": id, "etag": "1", "namespace": "default", "owner": "platform", "spec": {},
                "updated_at": "2026-01-01T00:00:00Z",
            });
            serde_json::from_value::<Document>(fields).unwrap()
        };
        let workspaces = [document("a"), document("b")];
        let problem = |&(workspace, state, run): &(usize, &'static str, u8)| {
            let run = Some(RunId::new("2026-01-01T00:00:00Z".parse().unwrap(), [run; 10]));
            (&workspaces[workspace], Problem { state, run, text: String::new(), steps: Vec::new() })
        };

        let mut causes = by_cause(found.iter().map(problem).collect());
        join_stops(&mut causes);
        let states = |cause: &Cause<'_>| cause.consequences.iter().map(|(_, problem)| problem.state).collect();
        causes.iter().map(|cause| (cause.problem.state, states(cause))).collect()
    }

    #[test]
    fn the_problems_of_one_run_are_one_entry_also_across_workspaces() {
        let found =
            [(1, "paused", 1), (0, "unapplied", 1), (0, "apply-failed", 1), (0, "paused", 1), (0, "drifted", 2)];
        assert_eq!(entries(&found), [("apply-failed", vec!["unapplied", "paused", "paused"]), ("drifted", vec![])]);
    }

    #[test]
    fn several_stops_of_a_workspace_are_one_entry() {
        let found = [(0, "stop", 1), (0, "drifted", 2), (0, "stop", 3), (1, "stop", 4)];
        assert_eq!(entries(&found), [("drifted", vec![]), ("stop", vec![]), ("stop", vec![])]);
    }
}
