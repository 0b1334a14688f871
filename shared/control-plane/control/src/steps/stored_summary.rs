//! What the step `guard` stores for display, so that lists and messages need no plan. No decision depends on it.

use plangate_auto_approval::routine;
use plangate_auto_approval::rules::AcceptanceEngine;
use plangate_findings::{ChangeVerdicts, FindingRecord, PolicyChecksRecord, SeverityCounts};
use plangate_overview::{Judged, Judgement};
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_policy_checks::index::IndexSupplement;
use plangate_policy_checks::predictions::{EvaluatedPlan, PredictedPlan};
use plangate_policy_checks::{GuardContext, HiddenValues, Outcome, cost};
use plangate_records::audit::ShownFindings;
use plangate_records::run::Run;
use plangate_records::run::apply_warnings::ApplyWarnings;
use plangate_records::run::upstream_comparison::UpstreamComparison;
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};

use crate::approvals::shown_findings;
use crate::context::StepContext;
use crate::error::Error;
use crate::runs::judgements;
use crate::steps::apply_warnings;
use crate::table::reports;
use crate::workspaces::upstream_comparisons;

/// A larger redacted plan is not given to the rule sets, and is not compared with others. Its findings are the same.
const MAX_PLAN_BYTES: usize = 16 * 1024 * 1024;

#[derive(Default)]
pub(super) struct StoredSummary {
    pub(super) severities: Option<SeverityCounts>,
    pub(super) findings: Option<ShownFindings>,
    pub(super) verdicts: Option<ChangeVerdicts>,
    pub(super) kept_replacements: Option<u64>,
    pub(super) upstream: Vec<UpstreamComparison>,
    pub(super) apply_warnings: Option<ApplyWarnings>,
}

/// A plan, and what the guardrails have found in it.
pub(super) struct JudgedPlan<'p, 'd> {
    pub(super) document: &'p PlanDocument<'d>,
    pub(super) projection: &'p RedactedPlan,
    pub(super) outcome: &'p Outcome,
    pub(super) record: &'p PolicyChecksRecord,
    pub(super) context: &'p GuardContext,
    pub(super) policy: &'p Policy,
}

impl StoredSummary {
    /// Stores the judgement, and returns what the record keeps. `previous` is the last apply of the workspace.
    pub(super) async fn new(
        context: &StepContext<'_>,
        engine: &dyn AcceptanceEngine,
        run: &Run,
        previous: Option<&Run>,
        plan: Option<JudgedPlan<'_, '_>>,
    ) -> Result<Self, Error> {
        let Some((plan, view)) = plan.and_then(|plan| plan.projection.view().ok().map(|view| (plan, view))) else {
            return Ok(Self::default());
        };
        // Comments and cards show the judgement.
        let view = view.for_public();
        // The object comes before the record, so that whoever sees the findings there finds it.
        let (mut judgement, verdicts) = plan.judge(engine, run, &view);
        if judgement.findings().any(|finding| finding.subjects.iter().any(|subject| subject.source.is_some())) {
            planned_directory(context, run, plan.document)
                .await?
                .iter()
                .for_each(|directory| judgement.root_at(directory));
        }
        let records =
            plan.record.findings.iter().cloned().chain(plan.outcome.findings().iter().map(FindingRecord::from));
        let judgement = judgement.into_stored(plan.projection.digest(), records);
        let digest = judgements::put(context.objects, run, &judgement).await;

        let kept = plangate_policy_checks::kept_replacements(plan.document);
        Ok(Self {
            severities: (!plan.record.findings.is_empty()).then_some(judgement.verdict.severities),
            findings: Some(shown_findings::from_judgement(&judgement, digest)),
            verdicts: Some(verdicts),
            kept_replacements: (kept > 0).then_some(kept),
            upstream: match plan.is_small() {
                true => upstream_comparisons::compare(context, run, &view, previous).await?,
                false => Vec::new(),
            },
            apply_warnings: Some(apply_warnings::of_plan(run, plan.document, Some(&view))),
        })
    }
}

impl JudgedPlan<'_, '_> {
    fn is_small(&self) -> bool {
        self.projection.bytes().len() <= MAX_PLAN_BYTES
    }

    fn judge(
        &self,
        engine: &dyn AcceptanceEngine,
        run: &Run,
        view: &RedactedPlanView<'_>,
    ) -> (Judgement, ChangeVerdicts) {
        let sets = run.pinned.as_ref().map_or(&[][..], |pinned| pinned.spec.reviewer.sets());
        let account = self.context.account.as_deref();
        let rules = || match self.is_small() {
            true => routine::accepted(engine, sets, view, account.unwrap_or_default()),
            false => Vec::new(),
        };

        let findings = self.outcome.findings();
        let Self { document, projection, policy, context, .. } = *self;
        let completion =
            PredictedPlan::new(EvaluatedPlan { document, projection, findings, policy, context, gaps: None });
        let withhold = self.policy.withhold().unwrap_or_default();
        let judged = Judged {
            limits: Some(self.policy.limits()),
            bytes: Some(self.projection.bytes().len() as u64),
            account,
            hidden: Some(&HiddenValues::new(self.document, self.projection, &withhold, findings, account)),
            completion: Some(&completion),
            supplement: Some(&IndexSupplement::new(document, projection, &withhold)),
            ..Judged::default()
        };
        // These are all findings, also those that do not fit into the record.
        let records = Vec::from_iter(findings.iter().map(FindingRecord::with_whole_address));
        let (mut judgement, verdicts) = Judgement::new(view, &records, judged, rules);
        judgement
            .locate(view, |address, path| self.document.setup()?.source_lines.locate_argument(address, path).cloned());
        judgement.cost = context.prices.as_ref().map(|prices| cost::estimate(document, projection, &withhold, prices));
        (judgement, verdicts)
    }
}

/// A bundle with only one directory has lost its path. The pipeline of a pull request has reported it.
async fn planned_directory(
    context: &StepContext<'_>,
    run: &Run,
    plan: &PlanDocument<'_>,
) -> Result<Option<String>, Error> {
    let of_bundle = plan.setup().and_then(|setup| setup.directory.clone());
    let (None, Some(id), Some(commit)) = (&of_bundle, run.pull_request_id(), run.commit()) else {
        return Ok(of_bundle);
    };

    let report = match (
        reports::find_stored_report(context.store, &id, commit).await?.map(|stored| stored.report),
        run.pull_request(),
    ) {
        (None, Some(source)) => {
            reports::find_push_report(context.store, &id.repository, &source.branch, commit).await?
        }
        (report, _) => report,
    };
    let mut reported = report.into_iter().flat_map(|report| report.workspaces);
    Ok(reported.find(|one| one.workspace == run.workspace).map(|one| one.folder))
}
