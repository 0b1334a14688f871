//! What grouping needs of a run, or of a plan without one.

use plangate_base::display::inert;
use plangate_base::hashing::{HashMap, HashSet};
use plangate_findings::FindingRecord;
use plangate_redacted_plan::PredictedView;

use crate::fact::Fact;
use crate::group::split;
use crate::judgement::Judgement;
use crate::model::{Effect, Overview};
use crate::plan_summary::PlanSummary;
use crate::run_summary::RunSummary;

pub(super) struct GroupInput<'a> {
    pub(super) workspace: &'a str,
    pub(super) plan: Option<PredictedView<'a>>,
    pub(super) overview: Option<&'a Overview>,
    pub(super) records: &'a [FindingRecord],
    pub(super) judgement: &'a Judgement,
    pub(super) facts: &'a [Fact],
    /// How many resources the plan destroys or replaces.
    pub(super) destroyed: u64,
}

impl<'a> GroupInput<'a> {
    pub(super) fn from_run(summary: &'a RunSummary<'a>) -> Self {
        let RunSummary { run, workspace, overview, facts, judgement, plan, .. } = summary;
        let plan = plan.map(|plan| plan.with_expected(&judgement.expected));
        let destroyed = overview.as_ref().map_or_else(|| run.change_counts().unwrap_or_default().destroy, destroyed_in);
        Self { workspace, plan, overview: overview.as_ref(), records: run.findings(), judgement, facts, destroyed }
    }

    pub(super) fn from_plan(summary: &'a PlanSummary<'a>) -> Self {
        let PlanSummary { name, overview, facts, judgement, records, plan, .. } = summary;
        Self {
            workspace: name,
            plan: Some(PredictedView::Planned(plan)),
            overview: Some(overview),
            records,
            judgement,
            facts,
            destroyed: destroyed_in(overview),
        }
    }

    /// The names of the items that get a redacted or unknown value, as [`crate::items::Item::name`] has them.
    pub(super) fn uncompared_items(&self) -> HashSet<String> {
        let Some(Overview { unreadable, unknown, .. }) = self.overview else { return HashSet::default() };
        let redacted =
            unreadable.iter().map(|value| value.address.clone().unwrap_or_else(|| format!("output.{}", value.path)));
        let unknown = unknown.unreviewable.iter().map(|value| &value.location).chain(&unknown.others);
        redacted.chain(unknown.map(|location| location.address.clone())).map(|name| inert(&name)).collect()
    }
}

fn destroyed_in(overview: &Overview) -> u64 {
    (overview.resources(Effect::Destroy).count() + overview.resources(Effect::Replace).count()) as u64
}

/// Groups the positions of the plans that share an address, also through others. Only these are worth comparing.
pub(super) fn related(runs: &[GroupInput<'_>]) -> Vec<Vec<usize>> {
    let plans =
        Vec::from_iter(runs.iter().enumerate().filter_map(|(position, run)| Some((position, run.plan.as_deref()?))));
    let mut first_with = HashMap::<&str, usize>::default();
    // A union-find, in which each position leads to a smaller one of its group.
    let mut parents = HashMap::<usize, usize>::default();
    let root = |parents: &HashMap<_, _>, start| {
        std::iter::successors(Some(start), |at| parents.get(at).copied()).min().unwrap_or(start)
    };

    for &(position, plan) in &plans {
        // Any two root modules have an output `id`.
        let outputs = if plan.resources.is_empty() { plan.outputs.as_slice() } else { &[] };
        let outputs = outputs.iter().map(|one| &one.name);
        for address in plan.resources.iter().chain(&plan.plan.drift).map(|one| &one.address).chain(outputs) {
            let [one, other] = [position, *first_with.entry(address).or_insert(position)].map(|at| root(&parents, at));
            parents.extend((one != other).then_some((one.max(other), one.min(other))));
        }
    }
    split(plans.iter().map(|(position, _)| *position).collect(), |position| root(&parents, *position))
}
