//! What grouping needs of a run, or of a plan without one.

use plangate_findings::FindingRecord;
use plangate_projection::ProjectionView;

use crate::fact::Fact;
use crate::findings::Finding;
use crate::model::Overview;
use crate::plan_summary::PlanSummary;
use crate::run_summary::RunSummary;

pub(super) struct GroupInput<'a> {
    pub(super) workspace: &'a str,
    pub(super) plan: Option<&'a ProjectionView<'a>>,
    pub(super) overview: Option<&'a Overview>,
    pub(super) records: &'a [FindingRecord],
    pub(super) effects: &'a [Finding],
    pub(super) facts: &'a [Fact],
}

impl<'a> GroupInput<'a> {
    pub(super) fn from_run(summary: &'a RunSummary<'a>) -> Self {
        let RunSummary { run, workspace, overview, facts, effects, plan, .. } = summary;
        Self { workspace, plan: *plan, overview: overview.as_ref(), records: run.findings(), effects, facts }
    }

    pub(super) fn from_plan(summary: &'a PlanSummary<'a>) -> Self {
        let PlanSummary { name, overview, facts, effects, records, plan } = summary;
        Self { workspace: name, plan: Some(plan), overview: Some(overview), records, effects, facts }
    }
}
