//! The part of a survey's caches that has come from the forge, and can outlive a reconciliation. The table is always read again.

use std::collections::BTreeMap;

use plangate_base::purpose::CommitId;
use plangate_git_hosts::{CallError, PullRequestFacts, Readiness};

use super::Surveyor;
use super::cache::{AccountCache, HistoryCache};
use crate::requirements::ReviewState;

pub(crate) struct Responses {
    default_branch: Option<String>,
    ancestors: BTreeMap<(CommitId, CommitId), bool>,
    others: BTreeMap<u64, Option<PullRequestFacts>>,
    readiness: BTreeMap<u64, Result<Readiness, CallError>>,
    reviews: BTreeMap<u64, Result<ReviewState, CallError>>,
    history: HistoryCache,
    accounts: AccountCache,
}

impl Surveyor<'_> {
    pub(crate) fn into_responses(self) -> Responses {
        let Self { default_branch, ancestors, others, readiness, reviews, history, accounts, .. } = self;
        let history = HistoryCache { reports: BTreeMap::new(), compares_many: false, ..history };
        let accounts = AccountCache { owners: BTreeMap::new(), ..accounts };
        Responses { default_branch, ancestors, others, readiness, reviews, history, accounts }
    }

    pub(crate) fn reusing(self, responses: Responses) -> Self {
        let Responses { default_branch, ancestors, others, readiness, reviews, history, accounts } = responses;
        Self { default_branch, ancestors, others, readiness, reviews, history, accounts, ..self }
    }
}
