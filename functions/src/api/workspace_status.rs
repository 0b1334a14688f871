//! The status of a workspace: its lock, its last recorded state and its drift. For a quarantined lock, also the commands that release it.

use plangate_api::{
    CurrentView, DriftView, Evidence, KnownView, LockStatus, LockView, OutsideView, RefusedView, SuggestedCommand,
    UnsavedView,
};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::types::StoredObject;
use plangate_control::Error;
use plangate_control::ports::objects::claim_key;
use plangate_control::table::rows::{LockRow, RunRow};
use plangate_control::waiting::{freeze_state, queue};
use plangate_control::workspaces::drift_results::{is_conclusive, last_check, last_result};
use plangate_control::workspaces::state_tracker::StateTrackerRow;
use plangate_records::protocol::keys::errored_state_key;
use plangate_records::run::Run;
use plangate_records::run::lock::LockState;
use plangate_records::run::state_tracker::{StateTracker, accept_command};
use plangate_records::settings::workspace::WorkspaceSpec;
use plangate_records::state::UnsavedState;

use crate::api::context::RequestContext;
use crate::api::trail;

/// A workspace's lock, the run that holds it and the length of the queue. If the lock cannot be granted any more, also the reason,
/// the evidence, and the commands that release it, in their order.
pub(crate) async fn lock(context: &RequestContext<'_>, workspace: &WorkspaceId) -> Result<LockView, Error> {
    let row = LockRow::load(context.store, workspace).await?;
    let frozen = freeze_state::views(context.store, &row).await?;
    let (waiting, _) = queue::count(context.store, &row.lock, None).await?;
    let mut view = LockView { state: LockStatus::Free, fence: row.lock.fence, waiting, frozen, ..LockView::default() };
    match row.lock.lock {
        LockState::Free => {}
        LockState::Held { run } => {
            view.state = LockStatus::Held;
            let record = RunRow::find(context.store, &run).await?.map(|row| row.run);
            view.run = Some(run.clone());
            // An ended run holds a lock only if the table was edited outside plangate.
            if let Some(ended_at) = record.as_ref().and_then(|run| run.ended_at) {
                view.since = Some(ended_at);
                view.reason = Some("held-by-an-ended-run".to_owned());
                view.detail = Some(format!(
                    "`{run}` has finished but still holds the workspace's lock, because the lock was edited directly in DynamoDB"
                ));
                add_release(&mut view, context, workspace, &run, record.as_ref());
            }
        }
        LockState::Quarantined { run, since } => {
            view.state = LockStatus::Quarantined;
            let record = RunRow::find(context.store, &run).await?.map(|row| row.run);
            let failure = record.as_ref().and_then(|run| run.failure.as_ref());
            view.run = Some(run.clone());
            view.since = Some(since);
            view.reason = failure.map(|failure| failure.reason.code().to_owned());
            view.detail = failure.map(|failure| failure.detail.clone());
            add_release(&mut view, context, workspace, &run, record.as_ref());

            let tracker = StateTrackerRow::load(context.store, workspace).await?.tracker;
            let has_copy = tracker.unsaved.is_some_and(|unsaved| unsaved.run == run && unsaved.digest.is_some());
            if has_copy && let Some(pinned) = record.and_then(|run| run.pinned) {
                view.steps.insert(2, download_step(&pinned.spec, &run));
            }
        }
    }
    Ok(view)
}

/// Adds the evidence and the commands that release a lock.
fn add_release(
    view: &mut LockView,
    context: &RequestContext<'_>,
    workspace: &WorkspaceId,
    run: &RunId,
    record: Option<&Run>,
) {
    view.evidence = record.map(|run| evidence(context, run)).unwrap_or_default();
    let step = |what: &str, command: String| SuggestedCommand { what: what.to_owned(), command };
    view.steps = vec![
        step("see the planned changes and the result of the run", format!("plangate show {run}")),
        step("read the OpenTofu/Terraform log of the apply", format!("plangate log {run} apply")),
        step(
            "check the infrastructure and repair it if necessary; then read the current state with a plan-only run",
            format!("plangate propose FOLDER --workspace {workspace} --plan-only --watch"),
        ),
        step(
            "release the lock with the id of the plan-only run and a note on what you found; the next run in the queue then starts",
            format!("plangate workspace acknowledge {workspace} --run RUN --note TEXT"),
        ),
    ];
    view.next_step = Some(format!(
        "plangate does not know which changes `{run}` applied: check the infrastructure, propose a plan-only run, \
         then run `plangate workspace acknowledge {workspace} --run RUN --note TEXT`"
    ));
    if view.state == LockStatus::Held {
        view.next_step = Some(format!(
            "`{run}` has finished but still holds the workspace's lock: check the infrastructure, propose a \
             plan-only run, then run `plangate workspace acknowledge {workspace} --run RUN --note TEXT`"
        ));
    }
}

fn download_step(spec: &WorkspaceSpec, run: &RunId) -> SuggestedCommand {
    let what = "under the break-glass role, download the state that could not be saved, and push it \
                (docs/operate/recovery.md#recover-a-state-that-was-not-saved)";
    let (bucket, key) = (&spec.sealed_bucket, errored_state_key(run));
    let command = format!("aws s3api get-object --bucket {bucket} --key {key} errored.tfstate");
    SuggestedCommand { what: what.to_owned(), command }
}

/// `None` for an apply that has stored no copy.
fn unsaved_view(known: &StateTracker, unsaved: &UnsavedState, spec: &WorkspaceSpec) -> Option<UnsavedView> {
    // The steps of a quarantine have the download already.
    let download = (known.unsettled.as_ref() != Some(&unsaved.run)).then(|| download_step(spec, &unsaved.run));
    let discard = SuggestedCommand {
        what: "if you do not want to recover it, an administrator discards it".to_owned(),
        command: unsaved.discard_command(&known.workspace)?,
    };
    let steps = download.into_iter().chain([discard]).collect();
    Some(UnsavedView { run: unsaved.run.clone(), digest: unsaved.digest?, steps })
}

/// The facts about an apply: its claim, and the states before and after it.
fn evidence(context: &RequestContext<'_>, run: &Run) -> Vec<Evidence> {
    let mut found = Vec::new();
    let mut add = |what: &str, value: String| found.push(Evidence { what: what.to_owned(), value });
    let Some(apply) = &run.apply else { return found };
    add("apply ordered at", apply.ordered_at.to_string());
    add(
        "apply claim (identifies the only process allowed to apply)",
        format!("s3://{}/{}", context.bucket, claim_key(&run.workspace, &run.id, run.claim_number())),
    );
    if let Some(plan) = &run.plan {
        add("state that the plan was made from", plan.state.to_string());
    }
    if let Some(state) = &apply.state_after {
        add("state after the apply", state.to_string());
    }
    if let Some(code) = apply.exit_code {
        add("exit code of OpenTofu/Terraform", code.to_string());
    }
    if let Some(object) = &apply.errored_state {
        let partial = "partial state after OpenTofu/Terraform crashed (never push it)";
        let whole = "state that OpenTofu/Terraform could not save";
        add(if apply.errored_state_is_partial() { partial } else { whole }, address(object));
    }
    if let Some(orphan) = run.remaining_state_lock() {
        let (id, operation, created) = (&orphan.id, &orphan.operation, &orphan.created);
        add("lock that remains on the state", format!("{id}, {operation}, {created}"));
    }
    found
}

fn address(object: &StoredObject) -> String {
    let version = object.version_id.as_ref().map_or(String::new(), |version| format!(", version {version}"));
    format!("s3://{}/{}{version}", object.bucket, object.key)
}

/// The last recorded state of a workspace; `None` before its first plan.
pub(crate) fn known(
    known: StateTracker,
    current: Option<Run>,
    workspace: &WorkspaceId,
    spec: &WorkspaceSpec,
) -> Option<KnownView> {
    if known.seen.is_none() && known.unsettled.is_none() {
        return None;
    }
    let unsaved = known.unsaved_states().filter_map(|unsaved| unsaved_view(&known, unsaved, spec)).collect();
    let refused = known.refused.map(|found| {
        let what = "if it is the right state, an administrator accepts it (docs/operate/recovery.md#restore-or-accept-a-state)";
        let accept = SuggestedCommand { what: what.to_owned(), command: accept_command(workspace, &found.state) };
        RefusedView { found, steps: vec![accept] }
    });
    let outside = known.external_change.map(|change| OutsideView {
        who: trail::queries(workspace, spec, change.before.from, change.after.to),
        before: change.before,
        after: change.after,
    });
    let current = current.map(|run| CurrentView {
        commit: run.commit().cloned(),
        pull_request: run.pull_request().map(|source| source.id.clone()),
        bundle: run.bundle.digest,
        configuration: run.repository_files.and_then(|files| files.configuration()),
        run: run.id,
    });
    Some(KnownView { seen: known.seen, unsettled: known.unsettled, outside, current, refused, unsaved })
}

/// The drift of a workspace; `None` if it was never checked and is not scheduled.
pub(crate) async fn drift(
    context: &RequestContext<'_>,
    workspace: &WorkspaceId,
    spec: &WorkspaceSpec,
    known: &StateTracker,
) -> Result<Option<DriftView>, Error> {
    let last = last_check(context.store, workspace).await?;
    let result = last_result(context.store, workspace).await?;
    if spec.drift_hours.is_none() && last.is_none() {
        return Ok(None);
    }
    let run = match &last {
        Some(last) => RunRow::find(context.store, &last.run).await?.map(|row| row.run),
        None => None,
    };
    let due = match (&last, &run, spec.drift_hours) {
        (Some(last), Some(run), Some(hours)) if run.status.is_terminal() => Some(last.next(hours, is_conclusive(run))),
        _ => None,
    };
    let note = (spec.drift_hours.is_some() && known.applied.is_none()).then(|| {
        "no configuration has been applied yet, so there is nothing to compare the infrastructure with".to_owned()
    });
    Ok(Some(DriftView {
        hours: spec.drift_hours,
        run: run.as_ref().map(|run| run.id.clone()),
        status: run.as_ref().map(|run| run.status),
        failure: run.as_ref().and_then(|run| run.failure.as_ref()).map(|failure| failure.reason.code().to_owned()),
        due,
        looked_at: result.as_ref().and_then(|drift| drift.looked_at),
        behind: result.as_ref().and_then(|drift| drift.behind.clone()),
        finding: result.and_then(|drift| drift.finding),
        note,
    }))
}
