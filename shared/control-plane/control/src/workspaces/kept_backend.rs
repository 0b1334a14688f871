//! Keeps applies away from a backend that the team has left.
//!
//! The backend is named twice, in the workspace's setting and on the branch, and either can change first. `init -migrate-state` leaves
//! the old object behind, so an apply there would succeed, and the new state would lack what it did.

use plangate_api::ReportedResult;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::setup::BackendLocks;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::{Run, failure};
use plangate_records::settings::backend::KeptBackend;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::branch_backend_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, RunRow};

pub(crate) const SETTING_CHANGED: &str = "the workspace's `backend` has changed";
pub(crate) const BRANCH_MOVED: &str = "the branch names another state than the workspace's `backend`";

/// What the newest push that affects a workspace says about its backend.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum BranchBackend {
    /// The branch does not name the state with this URL.
    Left(String),
    /// It names the workspace's state. The run, if there is one, knows its locks.
    Named(Option<RunId>),
}

impl BranchBackend {
    /// `None` if the result says nothing about the backend.
    pub fn from_result(result: &ReportedResult) -> Option<Self> {
        match result {
            ReportedResult::Failed { left_state, .. } => left_state.clone().map(Self::Left),
            ReportedResult::Planned { run } => Some(Self::Named(Some(run.clone()))),
            ReportedResult::Uploaded { .. } => Some(Self::Named(None)),
            ReportedResult::Unaffected {} | ReportedResult::Waiting {} => None,
        }
    }

    /// Stores it. Jobs can report out of order, so the reconciler stores that of the newest commit again before an apply.
    pub async fn record(&self, store: &dyn Store, workspace: &WorkspaceId) -> Result<(), Error> {
        let (key, body) = (branch_backend_key(workspace), rows::write("the backend of a branch", self)?);
        commit(store, workspace.as_str(), async || {
            let stored = store.get(&key).await?;
            if stored.as_ref().is_some_and(|item| item.body == body) {
                return Ok(Attempt::Done(()));
            }
            let version = stored.map_or(0, |item| item.version);
            Ok(Attempt::Write(vec![Write::Put(Item { version, ..Item::new(key.clone(), body.clone()) })], ()))
        })
        .await
    }
}

/// Why `run` must not be applied in a workspace that has the backend `present`.
pub(crate) async fn refusal(
    store: &dyn Store,
    run: &Run,
    present: Option<&KeptBackend>,
) -> Result<Option<PhaseFailure>, Error> {
    if !run.fits_backend(present) {
        return Ok(Some(failure(
            FailureReason::ApplyNotStarted,
            format!("{SETTING_CHANGED} since this plan was made"),
        )));
    }
    if run.unlocks() {
        return Ok(None);
    }
    let Some(backend) = run.kept_backend() else { return Ok(None) };

    let stored = store.get(&branch_backend_key(&run.workspace)).await?;
    let newest = match stored.as_ref().map(rows::read).transpose()? {
        Some(BranchBackend::Left(url)) if url == backend.location().url() => {
            return Ok(Some(failure(FailureReason::BackendChanged, BRANCH_MOVED)));
        }
        Some(BranchBackend::Named(Some(newest))) => RunRow::find(store, &newest).await?,
        _ => None,
    };

    // The team's runs come from the branch, which can be ahead of this run.
    let taken = backend.for_team(run.configuration_notes.backend_locks.as_ref());
    let of_branch = newest.as_ref().and_then(|row| row.run.team_locks());
    let mut teams = [(run.team_locks(), ""), (of_branch, "on the branch, ")].into_iter();
    Ok(teams.find_map(|(team, place)| {
        let difference = taken.lock_difference(team.filter(|team| !taken.locks_overlap(team))?)?;
        let when = if present == Some(backend) { "" } else { ", as it was set when this plan was made" };
        Some(failure(
            FailureReason::BackendChanged,
            format!("no lock would keep your own runs out: {place}{difference}{when}"),
        ))
    }))
}

/// The finding of a configuration that takes the locks `team`.
pub(crate) fn lock_finding(run: &Run, team: Option<&BackendLocks>) -> Option<Finding> {
    if run.is_proposed_as_rollback() {
        return None;
    }
    let difference = run.kept_backend()?.lock_difference(team?)?;
    Some(Finding::plan(FindingCode::LocksChanged).with(Detail::Cause(difference)))
}
