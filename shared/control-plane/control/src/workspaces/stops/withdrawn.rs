//! Withdrawn changes that the target branch does not have. Another branch can still have one, with a review from before the withdrawal.

use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_records::run::Run;
use serde::{Deserialize, Serialize};

use super::Stops;
use super::findings::planned;
use super::stop::Stop;
use crate::context::StepContext;
use crate::error::Error;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::branch_facts::BranchFacts;
use crate::workspaces::plan_comparison::{ComparablePlan, Moves, PlanBytes, StoppedPlan, StoppedSide, Touched, undoes};

const MAX_REMEMBERED_CHANGES: usize = 50;

/// A change that must not return on the strength of an older review.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WithdrawnChange {
    /// The run whose plan has the change. Without one, it can be any change.
    run: Option<RunId>,
    side: StoppedSide,
    pull_request: Option<u64>,
    /// Whether it is the preview of a pull request that was canceled while it was open.
    is_preview: bool,
    at: Timestamp,
    /// The run in which people were shown the whole stop. That has either accepted or corrected the change.
    approved_in: Option<RunId>,
    description: String,
}

impl WithdrawnChange {
    /// A merge that the later merge or commit `by` has reverted before its apply.
    pub fn reverted(number: u64, plan: &RunId, by: &str, now: Timestamp) -> Self {
        Self::of_plan(number, plan, format!("#{number}, which {by} reverted ({})", now.day()), now)
    }

    /// An open pull request that `by` has canceled.
    pub fn canceled(number: u64, plan: &RunId, by: &Person, now: Timestamp) -> Self {
        let description = format!("#{number}, which {by} canceled ({})", now.day());
        Self { is_preview: true, ..Self::of_plan(number, plan, description, now) }
    }

    fn of_plan(number: u64, plan: &RunId, description: String, at: Timestamp) -> Self {
        Self {
            run: Some(plan.clone()),
            side: StoppedSide::After,
            pull_request: Some(number),
            is_preview: false,
            at,
            approved_in: None,
            description,
        }
    }

    /// A stop that ends `now`. Until then the branch had the change, so a reviewer need not have seen it as new.
    pub(super) fn of_stop(stop: &Stop, approved_in: Option<&Run>, now: Timestamp) -> Self {
        Self {
            run: (!stop.has_older).then(|| stop.run.clone()),
            side: stop.side(),
            pull_request: stop.pull_request.as_ref().map(|id| id.number),
            is_preview: false,
            at: now,
            approved_in: approved_in.map(|run| run.id.clone()),
            description: stop.to_string(),
        }
    }

    /// Whether a stop has taken the place of this cancel.
    fn has_become(&self, stops: &[Stop]) -> bool {
        self.is_preview && self.pull_request.is_some_and(|number| stops.iter().any(|stop| stop.cancels(number)))
    }

    async fn may_return_in(
        &self,
        context: &StepContext<'_>,
        moves: &Moves,
        plan: &ComparablePlan<'_>,
    ) -> Result<bool, Error> {
        let StepContext { store, objects, .. } = *context;
        let Some(id) = &self.run else { return Ok(true) };
        let Some(withdrawn) = planned(store, id).await? else {
            return Ok(!self.is_preview && self.approved_in.is_none());
        };
        let bytes = PlanBytes::read(objects, &withdrawn).await;
        let withdrawn = StoppedPlan::new(bytes.parse(), self.side, moves, self.at);
        if !withdrawn.may_return_in(plan) {
            return Ok(false);
        }

        // Without the moves, every approved plan would seem to have accepted the change.
        if let Some(approved) = &self.approved_in
            && withdrawn.has_known_moves()
            && let Some(approved) = planned(store, approved).await?
        {
            let approved = PlanBytes::read(objects, &approved).await;
            return Ok(!withdrawn.may_return_in(&approved.parse()));
        }
        Ok(true)
    }
}

/// Those of a workspace, oldest first.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct WithdrawnChanges(Vec<WithdrawnChange>);

impl WithdrawnChanges {
    /// Beyond the limit, the oldest entry stands for any change. So a review from before it never counts.
    pub(super) fn add(&mut self, change: WithdrawnChange) {
        self.0.retain(|known| known.run != change.run);
        self.0.push(change);
        if self.0.len() > MAX_REMEMBERED_CHANGES {
            self.0.remove(0);
            if let Some(oldest) = self.0.first_mut() {
                oldest.run = None;
                oldest.pull_request = None;
                oldest.description = format!("a change that was withdrawn on {} or earlier", oldest.at.day());
            }
        }
    }

    /// The addresses of each change that has a plan.
    pub(super) async fn touched(&self, context: &StepContext<'_>) -> Result<Vec<Touched>, Error> {
        let mut all = Vec::new();
        for id in self.0.iter().filter_map(|change| change.run.as_ref()) {
            if let Some(run) = planned(context.store, id).await? {
                all.push(Touched::by_run(context.objects, &run).await);
            }
        }
        Ok(all)
    }

    pub(super) fn forget_cancels_of(&mut self, ended: &[Stop]) {
        self.0.retain(|change| !change.has_become(ended));
    }
}

/// Remembers a withdrawn change that has no stop.
pub async fn remember_withdrawn(
    context: &StepContext<'_>,
    workspace: &WorkspaceId,
    change: &WithdrawnChange,
) -> Result<(), Error> {
    commit(context.store, workspace.as_str(), async || {
        let mut stops = Stops::load(context.store, workspace).await?;
        // The end of a stop also says who stopped the change.
        if !change.is_preview && stops.withdrawn.0.iter().any(|known| known.run == change.run && !known.is_preview) {
            return Ok(Attempt::Done(()));
        }
        stops.withdrawn.add(change.clone());
        Ok(Attempt::Write(vec![stops.put(workspace)?], ()))
    })
    .await
}

/// Returns a finding for each change that was withdrawn after a review of `run`, and that the run may bring back.
pub(crate) async fn findings_of_older_review(
    context: &StepContext<'_>,
    stops: &Stops,
    history: &ApplyHistory,
    run: &Run,
) -> Result<Vec<Finding>, Error> {
    let of_forge = BranchFacts::find(context.store, run).await?.and_then(|facts| facts.oldest_review);
    // An approval from before the merge is as old as such a review.
    let Some(reviewed_at) = of_forge.into_iter().chain(run.approvals().map(|one| one.decision.at)).min() else {
        return Ok(Vec::new());
    };
    let mut changes = withdrawn_since(context, stops, run, reviewed_at).await?;
    if changes.is_empty() {
        changes.extend(Box::pin(applied_and_reverted_since(context, history, run, reviewed_at)).await?);
    }
    let finding = |change| Finding::plan(FindingCode::StoppedChange).with(Detail::RepeatsStopped(change));
    Ok(changes.into_iter().map(finding).collect())
}

/// Describes the remembered changes that `run` may bring back.
async fn withdrawn_since(
    context: &StepContext<'_>,
    stops: &Stops,
    run: &Run,
    reviewed_at: Timestamp,
) -> Result<Vec<String>, Error> {
    // Open stops and rejections have findings of their own.
    let is_open = |change: &WithdrawnChange| {
        let has_own = |run: &RunId| stops.rejected.has(run) || stops.open().iter().any(|stop| stop.run == *run);
        change.has_become(stops.open()) || change.run.as_ref().is_some_and(has_own)
    };
    let later = Vec::from_iter(stops.withdrawn.0.iter().filter(|change| change.at >= reviewed_at && !is_open(change)));
    if later.is_empty() {
        return Ok(Vec::new());
    }

    let bytes = PlanBytes::read(context.objects, run).await;
    let plan = bytes.parse();
    let mut named = Vec::new();
    let mut changes = Vec::new();
    for change in later.into_iter().rev() {
        if change.pull_request.is_none_or(|number| !named.contains(&number))
            && Box::pin(change.may_return_in(context, &stops.moves, &plan)).await?
        {
            named.extend(change.pull_request);
            changes.push(change.description.clone());
        }
    }
    Ok(changes)
}

/// Describes an applied change whose revert `run` takes back. Nobody has stopped such a change, so only the applies tell of it.
async fn applied_and_reverted_since(
    context: &StepContext<'_>,
    history: &ApplyHistory,
    run: &Run,
    reviewed_at: Timestamp,
) -> Result<Option<String>, Error> {
    let StepContext { store, objects, .. } = *context;
    let mut taken_back: Vec<(u64, Run)> = Vec::new();
    for id in history.newest_first() {
        let Some(RunRow { run: applied, .. }) = RunRow::find(store, id).await? else { continue };
        for (number, revert) in &taken_back {
            if undoes(objects, &applied, revert).await {
                return Ok(Some(format!("a change that #{number} reverted ({})", revert.proposed_at.day())));
            }
        }
        if applied.proposed_at < reviewed_at {
            if taken_back.is_empty() {
                break;
            }
        } else if let Some(number) = applied.pull_request().map(|one| one.id.number)
            && undoes(objects, &applied, run).await
        {
            taken_back.push((number, applied));
        }
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn beyond_the_limit_one_entry_stands_for_all_that_are_forgotten() {
        let at = |second| Timestamp::EPOCH.plus_seconds(second);
        let mut changes = WithdrawnChanges::default();
        for second in 0..60 {
            changes.add(WithdrawnChange::reverted(second.into(), &RunId::new(at(second), [0; 10]), "#99", at(second)));
        }
        let for_anything = Vec::from_iter(changes.0.iter().filter(|one| one.run.is_none()).map(|one| one.at));
        assert_eq!((changes.0.len(), for_anything), (MAX_REMEMBERED_CHANGES, vec![at(10)]));
    }
}
