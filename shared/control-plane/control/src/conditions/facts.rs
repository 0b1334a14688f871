//! Reads the facts of the rule from the table and from stored redacted plans.

use std::collections::BTreeSet;

use futures_util::future::try_join_all;
use plangate_base::types::Kind;
use plangate_records::migration::MigrationStatus;
use plangate_records::run::Run;

use super::rule::{RecordedFacts, Violation, violations};
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::Store;
use crate::table::keys::{apply_history_key, migration_key, state_tracker_key, upstream_changes_key};
use crate::table::prefetch::PrefetchedStore;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::branch_facts::BranchFacts;
use crate::workspaces::migration::MigrationRow;
use crate::workspaces::state_origin::{StateOrigin, state_origin};
use crate::workspaces::state_tracker::StateTrackerRow;
use crate::workspaces::unread_outputs;
use crate::workspaces::upstream::state_of_change;
use crate::workspaces::upstream_changes::{self, UpstreamChange};
use crate::workspaces::{output_authors, outputs};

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
    let mut keys = vec![history_key.clone(), state_tracker_key(&run.workspace), migration_key(&run.workspace)];
    if run.is_from_forge()
        && let Some(commit) = run.commit()
    {
        keys.push(upstream_changes_key(&run.workspace, commit));
    }
    let prefetched = PrefetchedStore::of(store, &keys).await?;
    let tracker = StateTrackerRow::load(&prefetched, &run.workspace).await?.tracker;
    let history = ApplyHistory::of(prefetched.get(&history_key).await?.as_ref(), Some(&tracker))?;
    let migration = MigrationRow::load(&prefetched, &run.workspace).await?.migration;
    let state = match state_origin(store, run, &tracker, &history).await? {
        // A new adoption can follow full applies.
        StateOrigin::Plangate if migration.is(MigrationStatus::Adopted) => StateOrigin::Unknown,
        origin => origin,
    };

    let awaited = run.after.iter().map(|earlier| UpstreamChange {
        name: earlier.name.clone(),
        run: Some(earlier.run.clone()),
        is_in_applied_commit: false,
    });
    let mut listed = upstream_changes::find(&prefetched, run).await?;
    listed.retain(|change| run.after.iter().all(|earlier| change.run.as_ref() != Some(&earlier.run)));
    let mut upstream = Vec::new();
    for changes in Vec::from_iter(awaited.chain(listed)).chunks(MAX_CONCURRENT_READS) {
        let reads = Vec::from_iter(changes.iter().map(|change| state_of_change(store, objects, change)));
        for found in changes.iter().map(|change| change.name.clone()).zip(try_join_all(reads).await?) {
            if !upstream.contains(&found) {
                upstream.push(found);
            }
        }
    }

    let is_merge = run.pull_request().is_some_and(|source| source.merged);
    let branch = BranchFacts::find(store, run).await?.or_else(|| is_merge.then(BranchFacts::default));
    // Only a run with a recorded pull request is checked again before its apply.
    let is_waiting =
        run.pull_request().is_some() && branch.as_ref().is_some_and(|facts| facts.awaited(run, now).is_some());
    let outside_outputs = outputs::written_outside(store, run).await?;
    let outputs_of_others = Box::pin(outputs_of_others(store, run)).await?;
    Ok(RecordedFacts { state, outside_outputs, outputs_of_others, upstream, branch, is_waiting })
}

/// A side run needs a person anyway.
async fn outputs_of_others(store: &dyn Store, run: &Run) -> Result<Vec<String>, Error> {
    let is_own_change = (run.is_from_forge() || run.on_merge.is_some()) && !run.is_side_run();
    if !is_own_change {
        return Ok(Vec::new());
    }
    let Some(own) = run.pull_request_id() else { return Ok(Vec::new()) };
    let unread = unread_outputs::in_plan(store, run).await?;
    let of_others = unread.iter().filter(|apply| output_authors::is_of_other(apply, &own));
    let names: BTreeSet<&str> = of_others.map(Run::workspace_name).collect();
    Ok(names.into_iter().map(str::to_owned).collect())
}
