//! The expiry of bundles that were never planned: uploads without a run, and those of runs that ended before their plan.
//!
//! An S3 lifecycle rule cannot do this, because it cannot tell these bundles from the planned ones.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::protocol::keys::{BUNDLES, bundle_of_key};
use serde::Serialize;

use crate::error::Error;
use crate::ports::objects::{ObjectVersion, ObjectVersions};
use crate::ports::store::Store;
use crate::table::keys::runs_list;
use crate::table::rows::RunRow;
use crate::workspaces::branch_files::BranchFilesRow;

const DAY: u32 = 86_400;
/// After how many days a bundle expires that was never planned.
pub const EXPIRY_DAYS: u32 = 7;
/// For how many days after that a bundle is checked. Older ones were checked before, so the work does not grow with their number.
const CHECKED_DAYS: u32 = 14;
/// By how much the clocks of S3 and the functions may differ, in seconds.
const SKEW: u32 = 3_600;
/// How many runs are read at a time.
const PAGE: usize = 100;

/// What a call did.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct ExpiredBundles {
    /// Bundles of the age to be checked.
    pub checked: u64,
    /// Those among them that were deleted.
    pub expired: u64,
}

/// Deletes the bundles that were uploaded at least [`EXPIRY_DAYS`] ago and never planned, except the newest files of a branch.
///
/// # Errors
/// AWS does not answer. The next call continues.
pub async fn expire_bundles(
    store: &dyn Store,
    versions: &dyn ObjectVersions,
    now: Timestamp,
) -> Result<ExpiredBundles, Error> {
    let until = now.minus_seconds(EXPIRY_DAYS * DAY);
    let mut by_workspace: BTreeMap<WorkspaceId, Vec<(Digest, ObjectVersion)>> = BTreeMap::new();
    for version in versions.list(BUNDLES, Some(until.minus_seconds(CHECKED_DAYS * DAY)..=until)).await? {
        if let Some((workspace, bundle)) = bundle_of_key(&version.key) {
            by_workspace.entry(workspace).or_default().push((bundle, version));
        }
    }
    let mut done = ExpiredBundles::default();
    for (workspace, found) in by_workspace {
        let Some(since) = found.iter().map(|(_, version)| version.written_at).min() else { continue };
        let mut needed = needed_bundles(store, &workspace, since).await?;
        needed.extend(BranchFilesRow::load(store, &workspace).await?.last_bundle());
        for (bundle, version) in found {
            done.checked += 1;
            if !needed.contains(&bundle) {
                versions.delete(&version).await?;
                tracing::info!(%workspace, %bundle, "a bundle that was never planned has expired");
                done.expired += 1;
            }
        }
    }
    Ok(done)
}

/// The bundles of the runs that were proposed since this time and were planned or have not ended.
async fn needed_bundles(
    store: &dyn Store,
    workspace: &WorkspaceId,
    since: Timestamp,
) -> Result<BTreeSet<Digest>, Error> {
    let mut needed = BTreeSet::new();
    let mut after = RunId::new(since.minus_seconds(SKEW), [0; 10]).to_string();
    loop {
        let page = store.list(&runs_list(workspace), Some(&after), false, PAGE).await?;
        let Some(last) = page.last().and_then(|item| item.lists.clone()) else { return Ok(needed) };
        for item in &page {
            let run = RunRow::from_item(item)?.run;
            if run.plan_order.is_some() || !run.status.is_terminal() {
                needed.insert(run.bundle.digest);
            }
        }
        after = last.1;
    }
}
