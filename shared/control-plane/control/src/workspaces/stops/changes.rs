//! How stops begin and end between runs: by merges, and by applies upstream.

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::PullRequestId;
use plangate_records::audit::EventKind;
use plangate_records::run::{Actor, Run};

use super::Stops;
use super::findings::{ComparedStop, Overlap, likeness_to, shown_overlap};
use super::run_end::{overruled, overrules};
use super::stop::{Cause, Stop, StoppedMerge};
use super::withdrawn::WithdrawnChange;
use crate::context::StepContext;
use crate::error::Error;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, RunRow};
use crate::workspaces::plan_comparison::PlanBytes;
use crate::workspaces::upstream::{UpstreamState, upstream_state};

/// Notes that the merge `id` is held back in a workspace by `cause`, or with `None` that it no longer is.
pub async fn note_merge(
    context: &StepContext<'_>,
    workspace: &WorkspaceId,
    id: &PullRequestId,
    cause: Cause,
    merge: Option<&StoppedMerge>,
) -> Result<(), Error> {
    let StepContext { store, now, .. } = *context;
    let stop = merge.map(|merge| Stop::of_merge(id, cause, merge, now));
    if let Some(stop) = &stop
        && has_recovered(context, stop).await?
    {
        return Ok(());
    }
    commit(store, workspace.as_str(), async || {
        let mut stops = Stops::load(store, workspace).await?;
        let has_changed = match &stop {
            Some(stop) => stops.add_merge(stop.clone()),
            None => stops.withdraw_merge(id, cause),
        };
        Ok(if has_changed { Attempt::Write(vec![stops.put(workspace)?], ()) } else { Attempt::Done(()) })
    })
    .await
}

/// Ends those of `candidates` whose change `plan` does not have. The caller knows that it has planned the newest commit of the target branch.
pub async fn end_absent(context: &StepContext<'_>, plan: &Run, candidates: &[&Stop]) -> Result<(), Error> {
    let bytes = PlanBytes::read(context.objects, plan).await;
    let parsed = bytes.parse();
    let moves = Stops::load(context.store, &plan.workspace).await?.moves;
    let mut absent = Vec::new();
    for stop in candidates.iter().copied().filter(|stop| stop.can_end_by(plan)) {
        let (stopped, found) = Box::pin(likeness_to(context, &moves, stop, &parsed)).await?;
        if !found.changed.may_overlap(&stopped) {
            absent.push(stop.clone());
        }
    }
    if absent.is_empty() {
        return Ok(());
    }
    let note = format!("{}, the plan of the target branch, no longer contains the stopped change", plan.id);
    end(context, &plan.workspace, &Actor::gate("pull-requests"), &note, Ending::Absent, &absent).await
}

/// Ends those of `candidates` that people were shown in `run`, which has the configuration of the branch's newest commit.
pub(crate) async fn end_overruled(
    context: &StepContext<'_>,
    run: &Run,
    compared: &[ComparedStop],
    candidates: &[&Stop],
) -> Result<(), Error> {
    let shown = candidates
        .iter()
        .copied()
        .filter(|stop| overrules(run) && *shown_overlap(run, compared, stop) != Overlap::Nothing);
    let shown: Vec<Stop> = shown.cloned().collect();
    let note = format!("{} was approved manually, and has the newest configuration of the target branch", run.id);
    end(context, &run.workspace, &Actor::gate("pull-requests"), &note, Ending::Overruled(run, compared), &shown).await
}

/// Ends the stops of changes that were missing upstream and are applied there now. Returns the stops that are left.
pub async fn end_recovered(
    context: &StepContext<'_>,
    workspace: &WorkspaceId,
    stops: Stops,
    function: &str,
) -> Result<Stops, Error> {
    let mut recovered = Vec::new();
    for stop in stops.open() {
        if has_recovered(context, stop).await? {
            recovered.push(stop.clone());
        }
    }
    if recovered.is_empty() {
        return Ok(stops);
    }

    let note = "the upstream workspaces have applied the change";
    end(context, workspace, &Actor::gate(function), note, Ending::Recovered, &recovered).await?;
    Stops::load(context.store, workspace).await
}

async fn has_recovered(context: &StepContext<'_>, stop: &Stop) -> Result<bool, Error> {
    let upstream = match stop.cause {
        _ if stop.has_older => return Ok(false),
        Cause::EarlierRunFailed => {
            let row = RunRow::find(context.store, &stop.run).await?;
            row.into_iter().flat_map(|row| row.run.after).map(|earlier| earlier.run).collect()
        }
        _ => stop.upstream.clone(),
    };
    for run in &upstream {
        if Box::pin(upstream_state(context.store, context.objects, run)).await? != UpstreamState::Applied {
            return Ok(false);
        }
    }
    Ok(!upstream.is_empty())
}

/// Why stops end.
#[derive(Clone, Copy)]
enum Ending<'a> {
    /// The branch no longer has the change.
    Absent,
    /// People approved this run, which showed them.
    Overruled(&'a Run, &'a [ComparedStop]),
    /// Their cause is gone. If it returns, so does the stop of a merge.
    Recovered,
}

/// Ends the chosen stops with an event in the ledger.
async fn end(
    context: &StepContext<'_>,
    workspace: &WorkspaceId,
    by: &Actor,
    note: &str,
    ending: Ending<'_>,
    chosen: &[Stop],
) -> Result<(), Error> {
    let StepContext { store, now, .. } = *context;
    commit(store, workspace.as_str(), async || {
        let mut stops = Stops::load(store, workspace).await?;
        let ended = match ending {
            Ending::Absent | Ending::Overruled(..) => stops.end(|stop| chosen.contains(stop)),
            Ending::Recovered => stops.stored.open.extract_if(.., |stop| chosen.contains(stop)).collect(),
        };
        if ended.is_empty() {
            return Ok(Attempt::Done(()));
        }
        let mut ledger = ChainRow::of_workspace(store, workspace).await?;
        for stop in &ended {
            match ending {
                Ending::Absent => stops.withdrawn.add(WithdrawnChange::of_stop(stop, None, now)),
                Ending::Overruled(run, compared) => stops.withdrawn.add(overruled(stop, run, compared, now)),
                Ending::Recovered => {}
            }
            ledger.append(now, by, EventKind::StopEnded { run: stop.run.clone(), note: note.to_owned() })?;
        }
        let mut writes = ledger.writes()?;
        writes.push(stops.put(workspace)?);
        Ok(Attempt::Write(writes, ()))
    })
    .await
}
