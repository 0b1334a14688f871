//! Whether an upstream workspace, such as staging, has the change of one of its runs applied at present.

use plangate_base::ids::RunId;
use plangate_records::run::Run;

use crate::error::Error;
use crate::ports::objects::Objects;
use crate::ports::store::Store;
use crate::table::rows::RunRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::branch_facts::BranchFacts;
use crate::workspaces::plan_comparison::{Touched, is_carried_out, undoes};
use crate::workspaces::state_origin::has_ended_after;
use crate::workspaces::state_tracker::StateTrackerRow;
use crate::workspaces::upstream_changes::UpstreamChange;

/// What has become of a change.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum UpstreamState {
    /// It is applied.
    Applied,
    /// This run rolled it back, reverted it or destroyed it.
    RolledBack(RunId),
    /// This run changed the same resources, and is not known to contain it.
    Overwritten(RunId),
    /// This run noticed a later write of the state outside plangate.
    WrittenOutside(RunId),
    /// No apply is known to have made it, or too many applies have followed.
    Unconfirmed,
}

/// Replays the applies that have followed the run `id` in its workspace.
pub async fn upstream_state(store: &dyn Store, objects: &dyn Objects, id: &RunId) -> Result<UpstreamState, Error> {
    replay(store, objects, id, false).await
}

/// The same for a merge that the reconciler has listed.
pub(crate) async fn state_of_change(
    store: &dyn Store,
    objects: &dyn Objects,
    change: &UpstreamChange,
) -> Result<UpstreamState, Error> {
    match &change.run {
        Some(run) => replay(store, objects, run, change.is_in_applied_commit).await,
        None => Ok(UpstreamState::Unconfirmed),
    }
}

async fn replay(
    store: &dyn Store,
    objects: &dyn Objects,
    id: &RunId,
    is_in_applied_commit: bool,
) -> Result<UpstreamState, Error> {
    let Some(RunRow { run: earlier, .. }) = RunRow::find(store, id).await? else {
        return Ok(UpstreamState::Unconfirmed);
    };
    let (later, is_complete) = later_applies(store, &earlier).await?;
    let is_confirmed = earlier.has_succeeded() && (is_complete || is_in_applied_commit);
    let mut state = if is_confirmed { UpstreamState::Applied } else { UpstreamState::Unconfirmed };
    // A commit can contain a merge together with its revert, and then no apply shows either.
    let was_skipped =
        earlier.apply.is_none() && earlier.projection.is_some() && !is_carried_out(objects, &earlier, &later).await;

    // Without changes of its own, the run relied on everything that was applied before.
    let touched = match earlier.projection.is_some() && !earlier.makes_current() && !later.is_empty() {
        true => Touched::by_run(objects, &earlier).await,
        false => Touched::Unknown,
    };
    for run in &later {
        if run.has_configuration_of(&earlier) && run.options.destroy == earlier.options.destroy {
            if run.was_fully_applied() {
                state = UpstreamState::Applied;
            }
        } else if !touched.may_overlap(&Touched::by_run(objects, run).await) {
            continue;
        } else if run.options.destroy || undoes(objects, &earlier, run).await {
            state = UpstreamState::RolledBack(run.id.clone());
        } else if run.was_fully_applied()
            && !was_skipped
            && (is_in_applied_commit && state == UpstreamState::Unconfirmed
                || contains_merge(store, run, &earlier).await?)
        {
            state = UpstreamState::Applied;
        } else if run.is_rollback() {
            state = UpstreamState::RolledBack(run.id.clone());
        } else if run.pull_request().is_none() && state == UpstreamState::Applied {
            // The run of a pull request is a rollback unless it contains the apply before it.
            state = UpstreamState::Overwritten(run.id.clone());
        }
    }

    let last_full = later.iter().rfind(|run| run.was_fully_applied()).unwrap_or(&earlier);
    match StateTrackerRow::load(store, &earlier.workspace).await?.tracker.external_change {
        Some(change) if state == UpstreamState::Applied && !has_ended_after(last_full, &change) => {
            Ok(UpstreamState::WrittenOutside(change.after.run))
        }
        _ => Ok(state),
    }
}

/// Returns the applies after `earlier`, oldest first, and whether these are all.
async fn later_applies(store: &dyn Store, earlier: &Run) -> Result<(Vec<Run>, bool), Error> {
    let history = ApplyHistory::load(store, &earlier.workspace).await?;
    let mut later = Vec::new();
    for id in history.newest_first() {
        if *id == earlier.id {
            return Ok((later, true));
        }
        let run = RunRow::load(store, id).await?.run;
        // A run without a fence never held the lock.
        let is_later =
            if earlier.fence > 0 { run.fence > earlier.fence } else { run.ended_at >= Some(earlier.proposed_at) };
        if !is_later {
            return Ok((later, true));
        }
        later.insert(0, run);
    }
    Ok((later, !history.is_truncated()))
}

/// Whether the commit of `earlier` is among the merges that `run` brought to the workspace.
async fn contains_merge(store: &dyn Store, run: &Run, earlier: &Run) -> Result<bool, Error> {
    let facts = BranchFacts::find(store, run).await?.unwrap_or_default();
    Ok(facts.included.iter().any(|change| Some(&change.commit) == earlier.commit()))
}
