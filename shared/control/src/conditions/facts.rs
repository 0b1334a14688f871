//! Reads the facts of the rule from the table and from stored redacted plans.

use futures_util::future::try_join_all;
use plangate_base::types::Kind;
use plangate_records::run::Run;

use super::rule::{RecordedFacts, Violation, violations};
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::Store as _;
use crate::table::keys::{apply_history_key, state_tracker_key};
use crate::table::prefetch::PrefetchedStore;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::branch_facts::BranchFacts;
use crate::workspaces::state_origin::state_origin;
use crate::workspaces::state_tracker::StateTrackerRow;
use crate::workspaces::upstream::upstream_state;

const MAX_CONCURRENT_READS: usize = 25;

/// Evaluates the rule for a planned run.
pub(crate) async fn current_violations(context: &StepContext<'_>, run: &Run) -> Result<Vec<Violation>, Error> {
    if run.kind != Kind::Applicable || run.unlocks() {
        return Ok(Vec::new());
    }
    Ok(violations(&Box::pin(load(context, run)).await?))
}

async fn load(context: &StepContext<'_>, run: &Run) -> Result<RecordedFacts, Error> {
    let StepContext { store, objects, now, .. } = *context;

    let history_key = apply_history_key(&run.workspace);
    let prefetched = PrefetchedStore::of(store, &[history_key.clone(), state_tracker_key(&run.workspace)]).await?;
    let tracker = StateTrackerRow::load(&prefetched, &run.workspace).await?.tracker;
    let history = ApplyHistory::of(prefetched.get(&history_key).await?.as_ref(), tracker.applied.clone())?;
    let state = state_origin(store, run, &tracker, &history).await?;

    let mut upstream = Vec::new();
    for runs in run.after.chunks(MAX_CONCURRENT_READS) {
        let reads = Vec::from_iter(runs.iter().map(|earlier| upstream_state(store, objects, &earlier.run)));
        let states = try_join_all(reads).await?;
        upstream.extend(runs.iter().map(|earlier| earlier.name.clone()).zip(states));
    }

    let is_merge = run.pull_request().is_some_and(|source| source.merged);
    let branch = BranchFacts::find(store, run).await?.or_else(|| is_merge.then(BranchFacts::default));
    // Only a run with a recorded pull request is checked again before its apply.
    let is_waiting =
        run.pull_request().is_some() && branch.as_ref().is_some_and(|facts| facts.awaited(run, now).is_some());
    Ok(RecordedFacts { state, upstream, branch, is_waiting })
}
