//! Reads what the CI jobs have reported about a commit. `actions::report` checks and stores it.

use std::collections::BTreeMap;

use plangate_api::{PullRequestReport, ReportedResult};
use plangate_base::digest::Digest;
use plangate_base::ids::{Person, WorkspaceId};
use plangate_base::purpose::{CommitId, PullRequestId, RepositoryName};

use super::keys::{push_report_key, report_key};
use super::rows;
use crate::error::Error;
use crate::ports::store::{MOST_KEYS, Store};

/// Marks the report of a caller without `report-push`. The body is the caller's own text.
pub(crate) const PREVIEW_ATTRIBUTE: &str = "preview";

/// Has the person who reported a push.
pub(crate) const REPORTER_ATTRIBUTE: &str = "reporter";

/// A report that names a pull request.
#[derive(Debug)]
pub struct StoredReport {
    /// What was reported.
    pub report: PullRequestReport,
    /// Whether it is from a job that authors can edit. That can name any commit, so it proves nothing about a merge.
    pub is_preview: bool,
}

/// The report about the push that has brought a commit to a branch, if there is one.
pub async fn find_push_report(
    store: &dyn Store,
    repository: &RepositoryName,
    branch: &str,
    commit: &CommitId,
) -> Result<Option<PullRequestReport>, Error> {
    let mut commit = commit.clone();
    // The item of an earlier commit names the newest one.
    for _ in 0..2 {
        let Some(item) = store.get(&push_report_key(repository, branch, &commit)).await? else { break };
        match serde_json::from_str(&item.body) {
            Ok(newest) => commit = newest,
            Err(_) => return Ok(Some(rows::read(&item)?)),
        }
    }
    Ok(None)
}

/// Who has reported the push whose newest commit is `commit`.
pub async fn find_reporter(
    store: &dyn Store,
    (repository, branch, commit): (&RepositoryName, &str, &CommitId),
) -> Result<Option<Person>, Error> {
    let item = store.get(&push_report_key(repository, branch, commit)).await?;
    Ok(item.and_then(|item| item.attributes.get(REPORTER_ATTRIBUTE)?.parse().ok()))
}

/// Who has reported `bundle` as uploaded to a workspace by the push whose newest commit is `commit`.
pub async fn find_uploader(
    store: &dyn Store,
    (repository, branch, commit): (&RepositoryName, &str, &CommitId),
    workspace: &WorkspaceId,
    bundle: Digest,
) -> Result<Option<Person>, Error> {
    let Some(item) = store.get(&push_report_key(repository, branch, commit)).await? else { return Ok(None) };
    let reported = rows::read::<PullRequestReport>(&item).into_iter().flat_map(|report| report.workspaces);
    let mut results = reported.filter(|one| one.workspace == *workspace).map(|one| one.result);
    let has_it =
        results.any(|result| matches!(result, ReportedResult::Uploaded { bundle: found, .. } if found == bundle));
    if !has_it {
        return Ok(None);
    }
    Ok(item.attributes.get(REPORTER_ATTRIBUTE).and_then(|name| name.parse().ok()))
}

/// Finds the report of the push that brought each of `commits` to a branch, and keeps what `extract` makes of it. A history can have
/// thousands of large reports.
pub async fn find_push_reports<T: Clone>(
    store: &dyn Store,
    repository: &RepositoryName,
    branch: &str,
    commits: &[CommitId],
    extract: impl Fn(PullRequestReport) -> T,
) -> Result<BTreeMap<CommitId, T>, Error> {
    let mut found = BTreeMap::new();
    let mut pushed_with: Vec<(&CommitId, CommitId)> = Vec::new();
    for commits in commits.chunks(MOST_KEYS) {
        let keys: Vec<_> = commits.iter().map(|commit| push_report_key(repository, branch, commit)).collect();
        for (commit, item) in commits.iter().zip(store.get_all(&keys).await?) {
            let Some(item) = item else { continue };
            match serde_json::from_str(&item.body) {
                Ok(newest) => pushed_with.push((commit, newest)),
                Err(_) => drop(found.insert(commit.clone(), extract(rows::read(&item)?))),
            }
        }
    }

    for (commit, newest) in pushed_with {
        let report = match found.get(&newest).cloned() {
            None => find_push_report(store, repository, branch, &newest).await?.map(&extract),
            known => known,
        };
        found.extend(report.map(|report| (commit.clone(), report)));
    }
    Ok(found)
}

/// The report about a commit, if there is one.
pub async fn find_report(
    store: &dyn Store,
    id: &PullRequestId,
    commit: &CommitId,
) -> Result<Option<PullRequestReport>, Error> {
    Ok(find_stored_report(store, id, commit).await?.map(|stored| stored.report))
}

/// The same, with how far it can be trusted.
pub async fn find_stored_report(
    store: &dyn Store,
    id: &PullRequestId,
    commit: &CommitId,
) -> Result<Option<StoredReport>, Error> {
    let Some(item) = store.get(&report_key(id, commit)).await? else { return Ok(None) };
    Ok(Some(StoredReport { report: rows::read(&item)?, is_preview: item.attributes.contains_key(PREVIEW_ATTRIBUTE) }))
}
