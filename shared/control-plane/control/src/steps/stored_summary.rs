//! What the step `guard` stores for display, so that lists and messages need no plan. No decision depends on it.

use std::borrow::Cow;

use plangate_auto_approval::routine;
use plangate_auto_approval::rules::AcceptanceEngine;
use plangate_findings::{ChangeVerdicts, FindingRecord, PolicyChecksRecord, SeverityCounts};
use plangate_overview::Judgement;
use plangate_plan::document::PlanDocument;
use plangate_policy_checks::{Assessment, ParsedPlan};
use plangate_records::audit::ShownFindings;
use plangate_records::run::Run;
use plangate_records::run::apply_warnings::ApplyWarnings;
use plangate_records::run::upstream_comparison::UpstreamComparison;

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
pub(super) struct JudgedPlan<'p> {
    pub(super) plan: ParsedPlan<'p>,
    pub(super) assessment: &'p Assessment,
    pub(super) record: &'p PolicyChecksRecord,
}

impl StoredSummary {
    /// Stores the judgement, and returns what the record keeps. `previous` is the last apply of the workspace.
    pub(super) async fn new(
        context: &StepContext<'_>,
        engine: &dyn AcceptanceEngine,
        run: &Run,
        previous: Option<&Run>,
        judged: Option<JudgedPlan<'_>>,
    ) -> Result<Self, Error> {
        let Some(JudgedPlan { plan: ParsedPlan { document, redacted }, assessment, record }) = judged else {
            return Ok(Self::default());
        };
        let Ok(view) = redacted.view() else { return Ok(Self::default()) };
        // Comments and cards show the judgement.
        let view = if view.is_public() { Cow::Borrowed(view) } else { Cow::Owned(view.clone().for_public()) };
        let is_small = redacted.bytes().len() <= MAX_PLAN_BYTES;

        let sets = run.pinned.as_ref().map_or(&[][..], |pinned| pinned.spec.reviewer.sets());
        let account = assessment.account.as_deref().unwrap_or_default();
        let rules = || if is_small { routine::accepted(engine, sets, &view, account) } else { Vec::new() };
        let (mut judgement, verdicts) = Judgement::new(&view, assessment, rules);
        judgement.locate(&view, |address, path| document.setup()?.source_lines.locate_argument(address, path).cloned());
        if judgement.findings().any(|finding| finding.subjects.iter().any(|subject| subject.source.is_some()))
            && let Some(directory) = planned_directory(context, run, document).await?
        {
            judgement.root_at(&directory);
        }

        // The object comes before the record, so that whoever sees the findings there finds it.
        let records = record.findings.iter().cloned().chain(assessment.findings.iter().map(FindingRecord::from));
        let judgement = judgement.into_stored(redacted.digest(), records);
        let digest = judgements::put(context.objects, run, &judgement).await;

        let kept = plangate_policy_checks::kept_replacements(document);
        let upstream =
            if is_small { upstream_comparisons::compare(context, run, &view, previous).await? } else { Vec::new() };
        Ok(Self {
            severities: (!record.findings.is_empty()).then_some(judgement.verdict.severities),
            findings: Some(shown_findings::from_judgement(&judgement, digest)),
            verdicts: Some(verdicts),
            kept_replacements: (kept > 0).then_some(kept),
            upstream,
            apply_warnings: Some(apply_warnings::of_plan(run, document, Some(&view))),
        })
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
