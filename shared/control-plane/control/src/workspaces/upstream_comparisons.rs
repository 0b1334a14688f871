//! Compares a plan with what its upstream workspaces have applied. The result has values of those workspaces, so it is stored beside
//! the run, and each reader gets only what they are allowed to see. No decision depends on it.

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_findings::FindingCode;
use plangate_overview::{already_followed, upstream_differences};
use plangate_records::run::upstream_comparison::UpstreamComparison;
use plangate_records::run::{EarlierRun, Run};
use plangate_redacted_plan::RedactedPlanView;

use crate::context::StepContext;
use crate::error::Error;
use crate::ports::objects::read_to_compare;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::upstream_comparisons_key;
use crate::table::rows;
use crate::table::rows::RunRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::plan_comparison::Touched;

/// How many workspaces a run is compared with.
pub const MAX_UPSTREAM_WORKSPACES: usize = 3;
const MAX_NAMED_DIFFERENCES: usize = 4;
/// For all compared plans of one upstream workspace.
const MAX_COMPARED_BYTES: u64 = 8 * 1024 * 1024;
const KEPT_SECONDS: i64 = 30 * 24 * 3600;

/// Compares the `plan` of `run`. `previous` is the last apply of its own workspace.
pub(crate) async fn compare(
    context: &StepContext<'_>,
    run: &Run,
    plan: &RedactedPlanView<'_>,
    previous: Option<&Run>,
) -> Result<Vec<UpstreamComparison>, Error> {
    let mut comparisons = Vec::new();
    for earlier in run.upstream_runs().take(MAX_UPSTREAM_WORKSPACES) {
        let Some(RunRow { run: followed, .. }) = RunRow::find(context.store, &earlier.run).await? else { continue };
        // A workspace whose outputs this one reads is a lower layer, and not a copy.
        let is_layer = run.reads().iter().any(|read| read.workspace == followed.workspace);
        if followed.has_succeeded() && !is_layer {
            let applies = applies_since(context.store, &followed, previous).await?;
            let is_first = previous.is_some_and(|previous| last_followed(previous, &followed).is_none());
            comparisons.extend(compare_with(context, run, plan, earlier, &applies, is_first).await);
        }
    }
    Ok(comparisons)
}

/// Returns the run in the workspace of `upstream` that `previous` has followed.
fn last_followed<'r>(previous: &'r Run, upstream: &Run) -> Option<&'r EarlierRun> {
    previous.upstream_runs().find(|one| one.name == upstream.workspace_name())
}

/// Returns the upstream applies that the workspace has not followed yet, up to `followed`, oldest first.
async fn applies_since(store: &dyn Store, followed: &Run, previous: Option<&Run>) -> Result<Vec<Run>, Error> {
    let history = ApplyHistory::load(store, &followed.workspace).await?;
    let ids = Vec::from_iter(history.newest_first());
    // A run without changes is not in the history, and its id tells where it would be.
    let position = |run: &RunId| {
        ids.iter().position(|id| *id == run).unwrap_or_else(|| ids.iter().take_while(|id| **id > run).count())
    };
    let known = previous.and_then(|previous| last_followed(previous, followed));
    let end = known.map_or(ids.len(), |known| position(&known.run));
    let since = if known.is_none() { previous.map(|previous| previous.proposed_at) } else { None };

    let mut applies = Vec::new();
    for (index, id) in ids.iter().enumerate().skip(position(&followed.id)) {
        let Some(RunRow { run: apply, .. }) = RunRow::find(store, id).await? else { break };
        if apply.id != followed.id && (index >= end || apply.ended_at < since) {
            break;
        }
        applies.extend(apply.has_succeeded().then_some(apply));
    }
    applies.reverse();
    Ok(applies)
}

/// Returns `None` if the plans cannot be read, or have no resource in common with this one.
async fn compare_with(
    context: &StepContext<'_>,
    run: &Run,
    plan: &RedactedPlanView<'_>,
    earlier: &EarlierRun,
    applies: &[Run],
    is_first_comparison: bool,
) -> Option<UpstreamComparison> {
    let stored = Vec::from_iter(applies.iter().filter_map(|apply| Some((apply, &apply.projection.as_ref()?.object))));
    if stored.iter().map(|(_, object)| object.bytes).sum::<u64>() > MAX_COMPARED_BYTES {
        return None;
    }
    let mut files = Vec::new();
    for (apply, object) in stored {
        files.push((apply, read_to_compare(context.objects, object).await?));
    }

    let touched = Touched::by_plan(plan);
    let mut runs = Vec::new();
    let mut plans = Vec::new();
    let mut has_overlap = false;
    for (apply, bytes) in &files {
        let applied = RedactedPlanView::parse(bytes).ok()?;
        let overlaps = Touched::by_plan(&applied).may_overlap(&touched);
        has_overlap |= overlaps;
        if overlaps || apply.id == earlier.run {
            runs.push(*apply);
            plans.push(applied);
        }
    }

    if is_first_comparison {
        let followed = already_followed(plan, &plans);
        runs.drain(..followed);
        plans.drain(..followed);
    }

    if !has_overlap {
        return None;
    }
    let workspace = runs.first()?.workspace.clone();
    let is_same_repository = |apply: &&Run| {
        apply
            .pull_request()
            .zip(run.pull_request())
            .is_some_and(|(one, own)| one.id.repository.is_same(&own.id.repository))
    };
    let differences = upstream_differences(plan, &plans);
    Some(UpstreamComparison {
        workspace,
        name: earlier.name.clone(),
        from_same_repository: runs.iter().all(is_same_repository),
        runs: runs.iter().map(|apply| apply.id.clone()).collect(),
        differences_total: differences.len() as u64,
        differences: differences.into_iter().take(MAX_NAMED_DIFFERENCES).collect(),
    })
}

pub(crate) fn put(run: &RunId, comparisons: &[UpstreamComparison], now: Timestamp) -> Result<Option<Write>, Error> {
    if comparisons.is_empty() {
        return Ok(None);
    }
    let mut item = Item::new(upstream_comparisons_key(run), rows::write("the comparisons of a run", &comparisons)?);
    item.ttl = Some(now.unix_seconds() + KEPT_SECONDS);
    Ok(Some(Write::Put(item)))
}

/// Returns all comparisons of a run. The caller drops those that its reader is not allowed to see.
pub async fn find(store: &dyn Store, run: &Run) -> Result<Vec<UpstreamComparison>, Error> {
    // What an upstream workspace once applied says nothing after it has lost the change.
    let is_outdated = run.findings().iter().any(|finding| finding.reason == FindingCode::UpstreamChanged.code());
    if is_outdated || run.upstream_runs().next().is_none() || run.projection.is_none() {
        return Ok(Vec::new());
    }
    Ok(store.get(&upstream_comparisons_key(&run.id)).await?.as_ref().map(rows::read).transpose()?.unwrap_or_default())
}
