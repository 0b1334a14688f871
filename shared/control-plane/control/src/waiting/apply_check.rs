//! Whether an approved plan is recent, or a new plan has just shown that it still holds. `actions::apply_check` starts that check,
//! and `guard` records its result.

use std::collections::BTreeMap;

use plangate_base::display::{list_some, truncate};
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::MAX_UNCHECKED_AGE_SECONDS;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::ports::workflow::Workflow;
use crate::table::keys::apply_check_key;
use crate::table::rows::{self, RunRow};
use crate::waiting::queue::wake;

/// For how long a check counts after its end, however long it took. Otherwise a slow plan would be checked again and again.
const MIN_VALIDITY_SECONDS: u32 = 5 * 60;

/// The newest check of an approved run. It is stored beside the run.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ApplyCheck {
    /// The plan-only run.
    pub(crate) run: RunId,
    /// Absent until that run is evaluated, and if it fails or has no changes.
    pub(crate) result: Option<CheckResult>,
    #[serde(skip)]
    version: u64,
}

/// It has no digest of a value, because a short secret could be guessed from one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) enum CheckResult {
    Passed {
        at: Timestamp,
    },
    /// The first of `total` addresses, as the redacted plan of the approved run shows them.
    OtherChanges {
        addresses: Vec<String>,
        total: u64,
        /// For some of those addresses, the names of the attributes that have changed in the cloud.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        changed_in_cloud: BTreeMap<String, Vec<String>>,
    },
    NewFinding,
}

/// For each address of [`CheckResult::OtherChanges`], a short clause that says what has changed in the cloud.
pub(crate) fn causes(changed_in_cloud: &BTreeMap<String, Vec<String>>) -> BTreeMap<String, String> {
    const MAX_NAMED_ATTRIBUTES: usize = 3;
    const MAX_NAMES_CHARS: usize = 120;
    let clause = |names: &Vec<String>| {
        let verb = if names.len() == 1 { "has" } else { "have" };
        format!("{} {verb} changed in the cloud", truncate(&list_some(names, MAX_NAMED_ATTRIBUTES), MAX_NAMES_CHARS))
    };
    changed_in_cloud.iter().map(|(address, names)| (address.clone(), clause(names))).collect()
}

impl ApplyCheck {
    /// A check that begins, in place of the `last` one.
    pub(crate) fn new(run: RunId, last: Option<&Self>) -> Self {
        Self { run, result: None, version: last.map_or(0, |last| last.version) }
    }

    pub(crate) async fn find(store: &dyn Store, approved: &RunId) -> Result<Option<Self>, Error> {
        let Some(item) = store.get(&apply_check_key(approved)).await? else { return Ok(None) };
        Ok(Some(Self { version: item.version, ..rows::read(&item)? }))
    }

    pub(crate) fn put(&self, approved: &RunId) -> Result<Write, Error> {
        let item = Item::new(apply_check_key(approved), rows::write("the check before an apply", self)?);
        Ok(Write::Put(Item { version: self.version, ..item }))
    }

    /// Whether it has passed, and that still counts. It can have read the cloud at any time since its proposal.
    pub(crate) fn is_valid(&self, now: Timestamp) -> bool {
        let Some(CheckResult::Passed { at }) = self.result else { return false };
        let is_recent =
            self.run.proposed_at().is_some_and(|began| began.seconds_until(now) <= MAX_UNCHECKED_AGE_SECONDS);
        is_recent || at.seconds_until(now) <= MIN_VALIDITY_SECONDS
    }
}

/// Resumes the run that `check` was made for. Its execution orders the apply, or `request-approval` replaces it by a fresh run.
pub(crate) async fn wake_checked(store: &dyn Store, workflow: &dyn Workflow, check: &Run) -> Result<(), Error> {
    let Some(approved) = check.checked_run() else { return Ok(()) };
    let Some(RunRow { run, token: Some(token), .. }) = RunRow::find(store, approved).await? else { return Ok(()) };
    // The reconciler asks GitHub or GitLab first, and then resumes the run.
    let awaits_forge = run.awaits_forge(check.updated_at);
    if run.status == Status::Approved && run.recheck.as_ref() == Some(&check.id) && !awaits_forge {
        wake(workflow, &run.id, &token).await;
    }
    Ok(())
}

/// Whether the apply of `run` has to wait for a check.
pub(crate) async fn awaits_check(store: &dyn Store, run: &Run, now: Timestamp) -> Result<bool, Error> {
    Ok(run.needs_check(now) && !ApplyCheck::find(store, &run.id).await?.is_some_and(|check| check.is_valid(now)))
}
