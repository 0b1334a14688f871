//! What the step `guard` stores for display, so that lists and messages need no plan. No decision depends on it.

use plangate_base::record_format::Feature;
use plangate_findings::{FindingRecord, SeverityCounts};
use plangate_overview::{Judged, explain, severities};
use plangate_plan::document::PlanDocument;
use plangate_projection::Projection;
use plangate_records::run::Run;
use plangate_records::run::upstream_comparison::UpstreamComparison;

use crate::context::StepContext;
use crate::error::Error;
use crate::workspaces::upstream_comparisons;

/// Parsing a redacted plan takes several times its size in memory.
const MAX_PLAN_BYTES: usize = 16 * 1024 * 1024;

#[derive(Default)]
pub(super) struct StoredSummary {
    pub(super) severities: Option<SeverityCounts>,
    pub(super) kept_replacements: Option<u64>,
    pub(super) upstream: Vec<UpstreamComparison>,
}

impl StoredSummary {
    /// `previous` is the last apply of the workspace.
    pub(super) async fn new(
        context: &StepContext<'_>,
        run: &Run,
        previous: Option<&Run>,
        plan: Option<(&PlanDocument<'_>, &Projection)>,
        findings: &[FindingRecord],
        account: Option<&str>,
    ) -> Result<Self, Error> {
        let Some((document, projection)) = plan.filter(|_| context.format.allows(Feature::Summaries)) else {
            return Ok(Self::default());
        };
        let kept = plangate_guardrails::kept_replacements(document);
        let mut summary = Self { kept_replacements: (kept > 0).then_some(kept), ..Self::default() };

        let is_needed = !findings.is_empty() || run.upstream_runs().next().is_some();
        if is_needed
            && projection.bytes().len() <= MAX_PLAN_BYTES
            && let Ok(view) = projection.view()
        {
            let judged = Judged { change: Some(&view), account, ..Judged::default() };
            summary.severities = (!findings.is_empty()).then(|| severities(&explain(findings, &judged)));
            summary.upstream = upstream_comparisons::compare(context, run, &view, previous).await?;
        }
        Ok(summary)
    }
}
