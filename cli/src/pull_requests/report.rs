//! Reports to the control plane what a change does to each workspace.

use std::collections::BTreeSet;

use http::Method;
use plangate_api::{
    Caveat, MOST_LISTED, MOST_WORKSPACES, PullRequestAnswer, PullRequestReport, ReportedResult, ReportedWorkspace,
    RootModules, RunView,
};
use plangate_base::purpose::Label;

use super::change::Changeset;
use super::order::Order;
use super::repository_workspace::RepositoryWorkspace;
use crate::api::{Api, RetryPolicy};
use crate::error::CliError;
use crate::format::inert;
use crate::output::console::Console;
use crate::proposals::same_state::LEFT_STATE;

/// The maximum length of a message, in characters.
const MESSAGE_LIMIT: usize = 2000;

/// Sends a report, and returns the answer if it was taken. `results` are those of the affected workspaces, as soon
/// as there are any.
///
/// # Errors
/// The API does not respond, or the job has the role of another kind of job.
pub(super) fn send(
    api: &Api<'_>,
    console: &Console,
    (change, caveats, root_modules): (&Changeset, &[Caveat], &RootModules),
    order: &Order<'_>,
    (affected, unaffected): (&[&RepositoryWorkspace], &[&RepositoryWorkspace]),
    results: &[ReportedResult],
) -> Result<Option<PullRequestAnswer>, CliError> {
    let pushed = change.push.as_ref().map(|push| &push.repository);
    let Some(repository) = pushed.or(change.pull_request.as_ref().map(|id| &id.repository)) else { return Ok(None) };
    let touched = affected.iter().zip(results.iter().cloned().chain(std::iter::repeat(ReportedResult::Waiting {})));
    let all = touched.chain(unaffected.iter().map(|workspace| (workspace, ReportedResult::Unaffected {})));
    // `repo check` reports a workspace with two folders as a problem.
    let mut seen = BTreeSet::new();
    let shown = all.filter(|(workspace, _)| workspace.is_shown_in(repository) && !workspace.is_of_other_branch);
    let mut workspaces: Vec<ReportedWorkspace> = shown
        .filter_map(|(workspace, result)| {
            let id = workspace.id.as_ref().ok().filter(|id| seen.insert((*id).clone()))?;
            let after = order.declared(id).cloned().collect();
            Some(ReportedWorkspace { workspace: id.clone(), folder: workspace.folder.clone(), result, after })
        })
        .collect();
    if workspaces.is_empty() {
        return Ok(None);
    }
    if workspaces.len() > MOST_WORKSPACES {
        console.note(&format!(
            "the pull request shows only {MOST_WORKSPACES} workspaces, starting with the affected ones"
        ));
        workspaces.truncate(MOST_WORKSPACES);
    }
    let unknown = affected.iter().filter(|workspace| workspace.id.is_err());
    let report = PullRequestReport {
        pull_request: if change.push.is_some() { None } else { change.pull_request.clone() },
        push: change.push.clone(),
        commit: change.commit.clone(),
        target: if change.push.is_some() { None } else { change.target.clone() },
        workspaces,
        unknown_folders: unknown
            .filter_map(|workspace| Label::shortened(&workspace.folder))
            .take(MOST_LISTED)
            .collect(),
        base: if change.is_merged || change.is_behind() { None } else { change.tip.parse().ok() },
        caveats: caveats.to_vec(),
        root_modules: root_modules.clone(),
    };
    match api.send::<PullRequestAnswer>(&Method::PUT, &["v1", "pull-requests"], &report, RetryPolicy::Idempotent) {
        Ok(answer) => {
            if let Some(url) = &answer.console {
                console.note(&format!("console: {}", inert(url)));
            }
            Ok(Some(answer))
        }
        // Its plans would succeed, so the job would pass while nothing follows from it.
        Err(error) if error.refusal().is_some_and(|refusal| refusal.details.get("wrong_role").is_some()) => Err(error),
        Err(error @ (CliError::Refused(_) | CliError::RequestRefused { .. })) => {
            console.note(&format!("plangate does not show the result in the pull request: {error}"));
            Ok(None)
        }
        Err(error) => Err(error),
    }
}

/// The result of a workspace with this preview.
pub(super) fn result(run: &Result<RunView, CliError>) -> ReportedResult {
    match run {
        Ok(view) => ReportedResult::Planned { run: view.run.id.clone() },
        Err(error) => ReportedResult::Failed {
            message: error.to_string().chars().take(MESSAGE_LIMIT).collect(),
            left_state: error
                .refusal()
                .and_then(|refusal| refusal.details.get(LEFT_STATE)?.as_str())
                .map(str::to_owned),
        },
    }
}
