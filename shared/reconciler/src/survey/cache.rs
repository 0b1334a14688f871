//! The responses that one reconciliation keeps.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_control::access::AccountOwner;
use plangate_forge::{BranchUpdate, CommitNode};
use plangate_wire::ReportedResult;

/// A push report without the workspaces that the pull request does not affect.
#[derive(Debug)]
pub(super) struct PushResults {
    pub(super) commit: CommitId,
    pub(super) results: BTreeMap<WorkspaceId, ReportedResult>,
}

type RangeEnds = (Option<CommitId>, CommitId);

#[derive(Default)]
pub(super) struct HistoryCache {
    pub(super) heads: BTreeMap<String, Option<CommitId>>,
    pub(super) updates: Option<Arc<[BranchUpdate]>>,
    pub(super) ranges: BTreeMap<RangeEnds, Option<Arc<[CommitNode]>>>,
    pub(super) reports: BTreeMap<CommitId, Option<Arc<PushResults>>>,
    pub(super) merges: BTreeMap<CommitId, Option<Vec<u64>>>,
}

#[derive(Default)]
pub(super) struct AccountCache {
    pub(super) authors: BTreeMap<u64, BTreeSet<u64>>,
    pub(super) commit_authors: BTreeMap<CommitId, Option<u64>>,
    pub(super) owners: BTreeMap<u64, Option<AccountOwner>>,
}
