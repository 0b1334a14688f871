//! The responses that one reconciliation keeps.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use plangate_api::ReportedResult;
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_control::access::AccountOwner;
use plangate_git_hosts::{Account, BranchUpdate, CallError, CommitNode};

/// A push report without the workspaces that the pull request does not affect.
#[derive(Debug)]
pub(super) struct PushResults {
    pub(super) commit: CommitId,
    pub(super) results: BTreeMap<WorkspaceId, ReportedResult>,
}

/// The accounts whose approvals count, each with the time of the oldest review that it rests on.
pub(super) type CountedReviews = BTreeMap<u64, Timestamp>;

type RangeEnds = (Option<CommitId>, CommitId);

#[derive(Default)]
pub(super) struct HistoryCache {
    pub(super) heads: BTreeMap<String, Option<CommitId>>,
    pub(super) updates: Option<Arc<[BranchUpdate]>>,
    pub(super) ranges: BTreeMap<RangeEnds, Option<Arc<[CommitNode]>>>,
    pub(super) reports: BTreeMap<CommitId, Option<Arc<PushResults>>>,
    pub(super) merges: BTreeMap<CommitId, Option<Vec<u64>>>,
    /// Whether so many commits are compared that the kept history answers for them.
    pub(super) compares_many: bool,
}

#[derive(Default)]
pub(super) struct AccountCache {
    pub(super) authors: BTreeMap<u64, BTreeSet<u64>>,
    pub(super) commit_authors: BTreeMap<CommitId, Option<u64>>,
    pub(super) pushers: BTreeMap<u64, Vec<Account>>,
    pub(super) sole_pushers: BTreeMap<u64, Option<Account>>,
    pub(super) owners: BTreeMap<u64, Option<AccountOwner>>,
}

/// `None` for a request that will never succeed. What it would have shown is then unknown, and a person decides.
pub(crate) fn unless_refused<T>(response: Result<T, CallError>) -> Result<Option<T>, CallError> {
    match response {
        Err(error @ CallError::Never { .. }) if !plangate_git_hosts::is_credential_refused(&error) => {
            tracing::warn!(code = error.code(), "a part of the branch's history cannot be read");
            Ok(None)
        }
        response => response.map(Some),
    }
}
