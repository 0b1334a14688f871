//! Step `prepare`: pins the workspace's configuration and orders the plan (`R5`, `R10`, `R16`).

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_policy::Policy;
use plangate_records::audit::EventKind;
use plangate_records::protocol::order::Roles;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, PinnedWorkspace, Run};
use plangate_records::settings::DocumentKind;

use crate::context::StepContext;
use crate::documents;
use crate::error::Error;
use crate::runs::orders::{self, TaskParameters};
use crate::table::keys::{config_key, global_freeze_key, lock_key, state_tracker_key};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::LockRow;
use crate::table::rows::RunRow;
use crate::waiting::apply_hours;
use crate::waiting::freeze_state::active_freeze;
use crate::workspaces::outputs;
use crate::workspaces::state_tracker::{StateTrackerRow, unsaved_to_check};

/// How long a plan order is valid, in seconds: longer than any task needs to start.
const PLAN_ORDER_SECONDS: u32 = 2 * 3600;

/// Pins the workspace on an admitted run and orders its plan. Called again, it writes the same order.
///
/// # Errors
/// `NotAdmitted` if the run waits for the lock, `Frozen` if a freeze began or the hours ended before the plan was ordered,
/// `AlreadyPlanned` if a merge has proposed it with the plan of its pull request. Otherwise the
/// workspace is corrupt, or AWS does not answer.
pub async fn prepare(context: &StepContext<'_>, run: &RunId) -> Result<TaskParameters, Error> {
    let (ordered, policy) = commit(context.store, run.as_str(), async || attempt(context, run).await).await?;
    put_plan_order(context, &ordered, &policy).await
}

async fn attempt(context: &StepContext<'_>, run: &RunId) -> Result<Attempt<(Run, Policy)>, Error> {
    let StepContext { store, objects, now, .. } = *context;
    let (store, mut row) = PrefetchedStore::load_run(store, run).await?;
    match row.run.status {
        // The run was canceled.
        Status::Planning if row.run.cancel.is_some() => return Err(Error::not_ready(row.run.status)),
        Status::Planning if row.run.has_merged_plan() => return Err(Error::AlreadyPlanned),
        Status::Planning => {}
        // The token of a waiting run was used outside plangate. The run waits again.
        Status::Proposed | Status::Queued => return Err(Error::NotAdmitted),
        status => return Err(Error::not_ready(status)),
    }
    let workspace = row.run.workspace.clone();
    let document = config_key(DocumentKind::Workspace, workspace.as_str());
    store.prefetch(&[lock_key(&workspace), state_tracker_key(&workspace), document]).await?;
    let lock = LockRow::load(&store, &workspace).await?;
    if !row.run.is_preview() && !lock.lock.held_by(run, row.run.fence) {
        return Err(Error::NotReady { status: row.run.status });
    }
    if row.run.plan_order.is_some()
        && let Some(pinned) = &row.run.pinned
    {
        let policy = documents::pinned_policy(&store, &pinned.policy).await?;
        return Ok(Attempt::Done((row.run, policy)));
    }
    let (etag, spec) = documents::workspace(&store, &workspace).await?;
    // The global freeze is read after the lock.
    store.prefetch(&[global_freeze_key(), config_key(DocumentKind::Policy, spec.policy.as_str())]).await?;
    if active_freeze(&store, &lock).await?.is_some() {
        return Err(Error::Frozen);
    }
    let policy = documents::stored_policy(&store, &spec.policy).await?;
    if row.run.keeps_hours() && apply_hours::are_over(&policy, now)? {
        return Err(Error::Frozen);
    }
    let (digest, pin_policy) = documents::pin_policy(&store, &policy).await?;
    let pinned = PinnedWorkspace { etag: etag.clone(), spec: spec.into(), policy: digest };
    row.run.updated_at = now;
    row.run.sources = outputs::offers(&store, objects, &workspace, &pinned.spec).await?;
    // The plan reads the state after this, so `intake` compares it with what is recorded now.
    let tracker = StateTrackerRow::load(&store, &workspace).await?.tracker;
    row.run.state_revision = Some(tracker.revision);
    row.run.recorded_state = tracker.expected().map(|expected| Box::new(expected.state.clone()));
    row.run.unsaved_state = unsaved_to_check(&store, &tracker).await?.map(Box::new);
    let order = Digest::of(&plan_order(context, &row.run, &pinned, &policy, now).await?);
    let roles = Roles { plan: pinned.spec.plan_role.clone(), apply: pinned.spec.apply_role.clone() };
    row.run.pinned = Some(pinned);
    row.run.plan_order = Some(order);
    row.run.plan_ordered_at = Some(now);
    row.token = None;
    let event = EventKind::PlanOrdered { order, workspace_etag: etag, roles };
    let mut writes = row.put_with_event(&store, now, &Actor::gate("prepare"), event).await?;
    writes.push(lock.check());
    writes.extend(pin_policy);
    Ok(Attempt::Write(writes, (row.run, policy)))
}

/// Writes the plan order of a run. A repeated call writes the same bytes.
async fn put_plan_order(context: &StepContext<'_>, run: &Run, policy: &Policy) -> Result<TaskParameters, Error> {
    let invalid = |error: &str| Error::RecordInvalid { what: "a work order for a plan", error: error.to_owned() };
    let (Some(pinned), Some(digest), Some(at)) = (&run.pinned, run.plan_order, run.plan_ordered_at) else {
        return Err(invalid("part of it is missing from the run's record"));
    };
    orders::put(context.objects, run, Phase::Plan, &digest, &plan_order(context, run, pinned, policy, at).await?)
        .await?;
    Ok(TaskParameters::of(run, &pinned.spec, Phase::Plan))
}

async fn plan_order(
    context: &StepContext<'_>,
    run: &Run,
    pinned: &PinnedWorkspace,
    policy: &Policy,
    at: Timestamp,
) -> Result<Vec<u8>, Error> {
    let expires_at = at.plus_seconds(PLAN_ORDER_SECONDS);
    let mut order = orders::unapproved(context.objects, run, pinned, Phase::Plan, at, expires_at).await?;
    order.withhold.clone_from(&policy.withhold);
    order.public_values.clone_from(&policy.public_values);
    if let Some(approved) = run.checked_run() {
        order.skip_refresh = RunRow::load(context.store, approved).await?.run.has_skipped_refresh();
    }
    orders::bytes(&order)
}
