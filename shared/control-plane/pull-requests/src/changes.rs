//! Notices lost webhooks with one request for each repository, so that quiet pull requests need not be read one by one.

use plangate_base::purpose::RepositoryName;
use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_control::ports::store::Store;
use plangate_control::pull_requests::memos::Memo;
use plangate_control::pull_requests::records::make_due;
use plangate_git_hosts::GitHost;
use plangate_records::pull_request::PullRequestId;

use crate::requeue::LONGEST_REST_SECONDS;
use crate::survey::ReconcileError;

/// How far a listing reaches back behind the last one, in seconds. The forge's clock may differ, and its list may lag.
const OVERLAP_SECONDS: u32 = 120;

/// How often the schedule comes, in seconds.
const SCHEDULE_SECONDS: u32 = 300;

/// After so many seconds without a listing, pull requests no longer rely on it.
const TRUSTED_SECONDS: u32 = 3600;

/// Whether the changes of a repository are being listed.
pub(crate) async fn are_listed(store: &dyn Store, repository: &RepositoryName, now: Timestamp) -> Result<bool, Error> {
    let listed: Option<Timestamp> = Memo::listing(repository).read(store).await?;
    Ok(listed.is_some_and(|at| at.seconds_until(now) < TRUSTED_SECONDS))
}

/// Makes the pull requests due that have changed since the last call, as their webhooks would, and returns them.
pub(crate) async fn want_changed(
    store: &dyn Store,
    forge: &dyn GitHost,
    repository: &RepositoryName,
    now: Timestamp,
) -> Result<Vec<PullRequestId>, ReconcileError> {
    let memo = Memo::listing(repository);
    let listed: Timestamp = memo.read(store).await?.unwrap_or(now.minus_seconds(SCHEDULE_SECONDS));
    let since = listed.max(now.minus_seconds(LONGEST_REST_SECONDS)).minus_seconds(OVERLAP_SECONDS);

    let mut wanted = Vec::new();
    for number in forge.changed_pull_requests(since).await? {
        let id = PullRequestId { repository: repository.clone(), number };
        match make_due(store, &id, now).await {
            Ok(()) => wanted.push(id),
            Err(error) if error.is_unreadable() => tracing::error!(%id, %error, "the record is corrupt"),
            Err(error) => return Err(error.into()),
        }
    }
    // Last, so that a crash repeats the listing.
    memo.write(store, &now, now).await?;
    Ok(wanted)
}
