//! Keeps applies away from a backend that the team has left.
//!
//! The backend is named twice, in the workspace's setting and on the branch, and either can change first. `init -migrate-state` leaves
//! the old object behind, so an apply there would succeed, and the new state would lack what it did.

use plangate_api::ReportedResult;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::types::Kind;
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::setup::BackendLocks;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run, failure};
use plangate_records::settings::backend::KeptBackend;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::actions::cancel::cancel_if_open;
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::runs::open_runs;
use crate::table::keys::branch_backend_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, RunRow};

const SETTING_CHANGED: &str = "the workspace's `backend` has changed";
const BRANCH_MOVED: &str = "the branch names another state than the workspace's `backend`";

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

/// Records what the job of a push has reported about a workspace with this `backend`.
pub(crate) async fn note_push(
    context: &StepContext<'_>,
    workspace: &WorkspaceId,
    backend: &KeptBackend,
    result: &ReportedResult,
) -> Result<(), Error> {
    let Some(branch) = BranchBackend::from_result(result) else { return Ok(()) };
    branch.record(context.store, workspace).await?;
    if branch == BranchBackend::Left(backend.location().url()) {
        end_runs(context, workspace, BRANCH_MOVED, |_| true).await?;
    }
    Ok(())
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
    let Some(backend) = run.kept_backend().filter(|_| !run.unlocks()) else { return Ok(None) };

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
    let difference = run.kept_backend()?.lock_difference(team.filter(|_| !run.is_proposed_as_rollback())?)?;
    Some(Finding::plan(FindingCode::LocksChanged).with(Detail::Cause(difference)))
}

/// A change of a workspace's `backend`.
#[derive(Debug, Clone)]
pub(crate) struct BackendChange {
    before: Option<KeptBackend>,
    after: Option<KeptBackend>,
}

impl BackendChange {
    /// Compares two versions of a document's spec.
    pub(crate) fn between(before: Option<&Value>, after: Option<&Value>) -> Option<Box<Self>> {
        let backend = |spec: &Value| spec.get("backend").and_then(|backend| KeptBackend::deserialize(backend).ok());
        let (before, after) = (backend(before?), backend(after?));
        (before != after).then(|| Box::new(Self { before, after }))
    }

    /// Ends the runs that waited for the former backend. If that fails, [`refusal`] still keeps their plans from being applied.
    pub(crate) async fn end_runs(&self, context: &StepContext<'_>, id: &str) {
        let Ok(workspace) = id.parse() else { return };
        let [from, to] = [&self.before, &self.after].map(|one| one.as_ref().map(|backend| backend.location().url()));
        // Other settings leave a run that has no plan yet, and the plan of an open pull request, which is made again.
        let is_outdated = |run: &Run| {
            let waits = matches!(run.status, Status::AwaitingApproval | Status::Approved) && !run.is_preview();
            from != to || (waits && !run.fits_backend(self.after.as_ref()))
        };
        if let Err(error) = end_runs(context, &workspace, SETTING_CHANGED, is_outdated).await {
            tracing::warn!(%workspace, %error, "the runs for the former backend were not ended");
        }
    }
}

async fn end_runs(
    context: &StepContext<'_>,
    workspace: &WorkspaceId,
    why: &str,
    is_meant: impl Fn(&Run) -> bool,
) -> Result<(), Error> {
    let mut open = open_runs::of_workspace(context.store, workspace).await?;
    open.retain(|row| row.run.kind == Kind::Applicable && is_meant(&row.run));
    // The queue ends first, so that none of its runs gets the lock.
    open.sort_by_key(|row| row.run.fence);
    for row in open {
        // A person's cancel would withdraw the change, although only its plan is outdated.
        Box::pin(cancel_if_open(context, &Actor::gate("api"), &row.run.id, why)).await?;
    }
    Ok(())
}
