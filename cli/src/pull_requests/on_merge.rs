//! The job of an open pull request, in workspaces whose merges apply its plan (`pull_requests.apply: on-merge`).

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{Caveat, CaveatCause, ProposeRequest, PullRequestAnswer, PullRequestCommit, RunAnswer};
use plangate_base::types::Kind;
use plangate_bundle::{Bundle, Source};

use super::change::Changeset;
use crate::api::{Api, random_ids};
use crate::error::CliError;
use crate::output::console::Console;
use crate::proposals::proposal;

/// The commit whose merge should be able to apply the plan of `request`. `answer` is that to the job's first report.
pub(super) fn commit(
    change: &Changeset,
    answer: Option<&PullRequestAnswer>,
    request: &ProposeRequest,
) -> Option<PullRequestCommit> {
    // Where plangate cannot comment, it learns of no merge or push either, so the run would wait until it expires.
    answer.filter(|answer| answer.published && answer.on_merge.contains(&request.workspace) && !change.is_draft)?;
    Some(PullRequestCommit { pull_request: change.open_pull_request()?.clone(), commit: change.commit.clone() })
}

/// Proposes a plan-only `request` so that the merge of `commit` can apply it. If that is refused, for example because the setting has
/// just changed, the pull request still gets its preview.
///
/// # Errors
/// The API refuses both, or does not respond.
pub(super) fn send(
    api: &Api<'_>,
    console: &Console,
    request: &ProposeRequest,
    commit: PullRequestCommit,
) -> Result<RunAnswer, CliError> {
    let request_id = random_ids::request_id()?;
    let for_merge = ProposeRequest { request_id, kind: Kind::Applicable, on_merge: Some(commit), ..request.clone() };
    match proposal::send(api, &for_merge) {
        Err(refusal @ CliError::Refused(_)) => {
            let answer = proposal::send(api, request)?;
            console.note(&format!("note: the merge cannot apply this plan, and will make its own: {refusal}"));
            Ok(answer)
        }
        answer => answer,
    }
}

/// Why the merge may not be able to apply the plan of `bundle`. The bundle of its own job has to have the same digest.
pub(super) fn foresee(change: &Changeset, workspace: &str, source: &Source, bundle: &Bundle) -> Vec<Caveat> {
    let names_commit = bundle.names_commit(&[&change.commit, &change.checkout]);
    let caveats = [
        Caveat::about(CaveatCause::RebuiltArchives, bundle.rebuilt_archives(source)),
        Caveat::about(CaveatCause::OverwrittenArchives, bundle.overwritten_archives()),
        Caveat::about(CaveatCause::CommitId, names_commit.then_some(workspace)),
        Caveat::about(CaveatCause::UnpinnedProviders, bundle.unpinned_providers()),
        Caveat::about(CaveatCause::WholeRepository, bundle.has_whole_repository().then_some(workspace)),
    ];
    caveats.into_iter().flatten().collect()
}

/// Joins the caveats of several workspaces, so that each cause is shown once.
pub(super) fn joined<'a>(caveats: impl Iterator<Item = &'a Caveat>) -> Vec<Caveat> {
    let mut names: BTreeMap<CaveatCause, BTreeSet<&str>> = BTreeMap::new();
    for caveat in caveats {
        names.entry(caveat.cause).or_default().extend(caveat.names.iter().map(|name| name.as_str()));
    }
    names.into_iter().filter_map(|(cause, names)| Caveat::about(cause, names)).collect()
}
