//! What the step `guard` stores for display, so that lists and messages need no plan. No decision depends on it.

use plangate_auto_approval::rules::{self, AcceptanceEngine, Circumstances};
use plangate_base::record_format::Feature;
use plangate_findings::{ChangeVerdicts, FindingRecord, GuardrailRecord, SeverityCounts};
use plangate_guardrails::Outcome;
use plangate_overview::{Judged, PlanVerdicts, explain, severities};
use plangate_plan::document::PlanDocument;
use plangate_projection::Projection;
use plangate_records::rule_sets::ReviewRules;
use plangate_records::run::Run;
use plangate_records::run::apply_warnings::ApplyWarnings;
use plangate_records::run::upstream_comparison::UpstreamComparison;

use crate::context::StepContext;
use crate::error::Error;
use crate::steps::apply_warnings;
use crate::workspaces::upstream_comparisons;

/// Parsing a redacted plan takes several times its size in memory.
const MAX_PLAN_BYTES: usize = 16 * 1024 * 1024;

#[derive(Default)]
pub(super) struct StoredSummary {
    pub(super) severities: Option<SeverityCounts>,
    pub(super) verdicts: Option<ChangeVerdicts>,
    pub(super) kept_replacements: Option<u64>,
    pub(super) upstream: Vec<UpstreamComparison>,
    pub(super) apply_warnings: Option<ApplyWarnings>,
}

/// A plan, and what the guardrails have found in it.
pub(super) struct JudgedPlan<'p, 'd> {
    pub(super) document: &'p PlanDocument<'d>,
    pub(super) projection: &'p Projection,
    pub(super) outcome: &'p Outcome,
    pub(super) record: &'p GuardrailRecord,
    pub(super) account: &'p str,
}

impl StoredSummary {
    /// `previous` is the last apply of the workspace.
    pub(super) async fn new(
        context: &StepContext<'_>,
        engine: &dyn AcceptanceEngine,
        run: &Run,
        previous: Option<&Run>,
        plan: Option<JudgedPlan<'_, '_>>,
    ) -> Result<Self, Error> {
        let Some(plan) = plan.filter(|_| context.format.allows(Feature::Summaries)) else {
            return Ok(Self::default());
        };
        let kept = plangate_guardrails::kept_replacements(plan.document);
        let mut summary = Self { kept_replacements: (kept > 0).then_some(kept), ..Self::default() };

        let view = (plan.projection.bytes().len() <= MAX_PLAN_BYTES).then(|| plan.projection.view().ok()).flatten();
        summary.apply_warnings = context
            .format
            .allows(Feature::ApplyWarnings)
            .then(|| apply_warnings::of_plan(run, plan.document, view.as_ref()));
        if let Some(view) = view {
            let judged = Judged { change: Some(&view), account: Some(plan.account), ..Judged::default() };
            let findings = &plan.record.findings;
            summary.severities = (!findings.is_empty()).then(|| severities(&explain(findings, &judged)));
            summary.verdicts = context.format.allows(Feature::Verdicts).then(|| plan.verdicts(engine, run, &judged));
            summary.upstream = upstream_comparisons::compare(context, run, &view, previous).await?;
        }
        Ok(summary)
    }
}

impl JudgedPlan<'_, '_> {
    fn verdicts(&self, engine: &dyn AcceptanceEngine, run: &Run, judged: &Judged<'_>) -> ChangeVerdicts {
        let sets = run.pinned.as_ref().map_or(&[][..], |pinned| pinned.spec.reviewer.sets());
        let circumstances = Circumstances { policy: "", account: self.account };
        let rules = || rules::evaluate(engine, &ReviewRules::for_routine(sets), self.projection.bytes(), circumstances);

        // A change is not routine just because its finding did not fit into the record.
        let records = Vec::from_iter(self.outcome.findings().iter().map(FindingRecord::with_whole_address));
        PlanVerdicts::new(&records, judged, || rules().unwrap_or_default()).summary().into_record()
    }
}
