//! What needs attention in workspaces, as `plangate status` finds it, with one entry for each incident.

use askama::Template;
use askama::filters::HtmlSafe;
use futures_util::future::join_all;
use plangate_api::{Document, Incident, NextStep, ProblemKind, RunView, StepKind, find_problems, group_incidents};
use plangate_base::display::{capital, inert};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_page::Badge;

use super::next_steps::NextSteps;
use super::reader::has_cli;
use crate::console::visit::Visit;
use crate::console::words::Link;

/// The most problems that are listed.
const LISTED: usize = 100;
const MAX_CONCURRENT_LINES: usize = 20;

#[derive(Template)]
#[template(path = "problems.html")]
pub(super) struct Problems {
    lines: Vec<Line>,
    pub(super) total: usize,
}

impl HtmlSafe for Problems {}

struct Line {
    workspace: Link,
    /// `None` if it holds nothing back.
    hold: Option<Badge>,
    text: String,
    details: Vec<String>,
    run: Option<RunId>,
    steps: NextSteps,
}

impl Line {
    async fn new(visit: &Visit<'_>, incident: &Incident<'_>, has_alternatives: bool) -> Self {
        let first = &incident.first;
        // The steps are those of the retry, whose page also says what the failed apply has done.
        let run = first.problem.failed_retry.as_ref().or(first.problem.run.as_ref());
        let mut steps = match incident.dismiss_everywhere() {
            _ if has_alternatives => NextSteps::for_problem(visit, &all_commands(incident), run).await,
            Some(command) => {
                NextSteps::for_command("To dismiss it in these workspaces, if the cause is harmless:", command)
            }
            None => NextSteps::for_problem(visit, &incident.commands(), run).await,
        };
        if let Some((workspace, failed)) = failed_run(incident) {
            steps.offer_to_clear(visit, workspace, failed).await;
        }

        let sentence = |text: &String| capital(&inert(text.trim_end_matches('.'))).replace('`', "");
        Self {
            workspace: match first.workspace {
                Some(workspace) => Link::workspace(&workspace.id, workspace.name()),
                None => Link { path: "/workspaces".to_owned(), text: first.place().to_owned() },
            },
            hold: incident.needs_attention().then(|| Badge::new(incident.hold().state(), incident.hold().in_words())),
            text: sentence(&first.problem.text),
            details: incident.details().iter().map(sentence).collect(),
            run: run.cloned(),
            steps,
        }
    }
}

/// The failed last run in the workspace that the incident's line names.
fn failed_run(incident: &Incident<'_>) -> Option<(WorkspaceId, RunId)> {
    let workspace = &incident.first.workspace?.id;
    let mut here = incident.problems.iter().filter(|one| one.workspace.is_some_and(|own| own.id == *workspace));
    let failed = here.find(|one| one.problem.kind == ProblemKind::Failed)?;
    Some((workspace.parse().ok()?, failed.problem.run.clone()?))
}

impl Problems {
    /// The incidents of workspaces with their status, each with its next step. `open` are runs in progress.
    pub(super) async fn for_inbox(visit: &Visit<'_>, workspaces: &[Document], open: &[RunView]) -> Self {
        let mut incidents = find_incidents(visit, workspaces, open);
        incidents.retain(Incident::needs_attention);
        Self::new(visit, &incidents, false).await
    }

    /// The incidents of one workspace, with the alternatives after each next step.
    pub(super) async fn for_workspace(visit: &Visit<'_>, workspace: &[Document; 1], open: &[RunView]) -> Self {
        Self::new(visit, &find_incidents(visit, workspace, open), true).await
    }

    async fn new(visit: &Visit<'_>, incidents: &[Incident<'_>], has_alternatives: bool) -> Self {
        let mut lines = Vec::new();
        for some in incidents.chunks(MAX_CONCURRENT_LINES).take(LISTED / MAX_CONCURRENT_LINES) {
            let mut reads = Vec::new();
            for incident in some {
                reads.push(Box::pin(Line::new(visit, incident, has_alternatives)));
            }
            lines.extend(join_all(reads).await);
        }

        if lines.iter().any(|line| line.steps.needs_cli()) {
            let has_cli = has_cli(visit).await;
            lines.iter_mut().for_each(|line| line.steps.set_has_cli(has_cli));
        }
        Self { lines, total: incidents.len() }
    }

    pub(super) fn needs_attention(&self) -> bool {
        self.lines.iter().any(|line| line.hold.is_some())
    }
}

fn find_incidents<'a>(visit: &Visit<'_>, workspaces: &'a [Document], open: &[RunView]) -> Vec<Incident<'a>> {
    let open = Vec::from_iter(open.iter().map(|view| &view.run));
    let may = |action, one: &Document| one.id.parse().is_ok_and(|id| visit.caller.may(action, Some(&id)));
    group_incidents(&find_problems(workspaces, &open, Some(visit.caller.person()), may))
}

fn all_commands(incident: &Incident<'_>) -> Vec<NextStep> {
    let mut steps = Vec::new();
    for step in incident.problems.iter().flat_map(|one| &one.problem.steps) {
        // One button ends both the stopped change and the pause of a run.
        let is_same = |known: &NextStep| {
            known == step || [known.action, step.action] == [StepKind::Dismiss; 2] && known.run == step.run
        };
        if !steps.iter().any(is_same) {
            steps.push(step.clone());
        }
    }
    steps
}
