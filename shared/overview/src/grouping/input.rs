//! What grouping needs of a run, or of a plan without one.

use plangate_findings::{ChangeVerdicts, FindingRecord};
use plangate_projection::ProjectionView;

use crate::fact::Fact;
use crate::findings::Finding;
use crate::model::Overview;
use crate::plan_summary::PlanSummary;
use crate::run_summary::RunSummary;
use crate::unchecked::UncheckedChange;

pub(super) struct GroupInput<'a> {
    pub(super) workspace: &'a str,
    pub(super) plan: Option<&'a ProjectionView<'a>>,
    pub(super) overview: Option<&'a Overview>,
    pub(super) records: &'a [FindingRecord],
    pub(super) effects: &'a [Finding],
    pub(super) facts: &'a [Fact],
    pub(super) verdicts: &'a ChangeVerdicts,
    pub(super) unchecked: &'a [UncheckedChange],
}

impl<'a> GroupInput<'a> {
    pub(super) fn from_run(summary: &'a RunSummary<'a>) -> Self {
        let RunSummary { run, workspace, overview, facts, verdicts, effects, unchecked, plan, .. } = summary;
        Self {
            workspace,
            plan: *plan,
            overview: overview.as_ref(),
            records: run.findings(),
            effects,
            facts,
            verdicts,
            unchecked,
        }
    }

    pub(super) fn from_plan(summary: &'a PlanSummary<'a>) -> Self {
        let PlanSummary { name, overview, facts, verdicts, explanation, unchecked, records, plan, .. } = summary;
        let effects = &explanation.effects;
        Self {
            workspace: name,
            plan: Some(plan),
            overview: Some(overview),
            records,
            effects,
            facts,
            verdicts,
            unchecked,
        }
    }
}
