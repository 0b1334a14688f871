//! The output of `--json`. cli/review/README.md lists its fields.

use plangate_files::FileError;
use plangate_findings::{FindingRecord, ForbidMatch};
use plangate_overview::{Finding, PlanSummary, ReviewSummary, SeverityCounts, SharedFinding};
use plangate_policy_checks::cost::CostEstimate;
use plangate_redacted_plan::Shown;
use serde::Serialize;
use serde_json::value::RawValue;
use serde_json::{Value, json};

use crate::diagnostics::Diagnostic;
use crate::judge::JudgedPlan;

/// The verdict on a plan, the best first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
enum Verdict {
    Routine,
    NeedsReview,
    Forbidden,
}

#[derive(Serialize)]
struct JsonReview<'a> {
    notice: &'static str,
    verdict: Verdict,
    /// Why the review fails `--fail-on`.
    #[serde(skip_serializing_if = "Option::is_none")]
    failure: Option<&'a str>,
    severities: SeverityCounts,
    findings: Vec<Value>,
    /// The first error, where every other command has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<Value>,
    errors: Vec<Value>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    diagnostics: &'a [Diagnostic],
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    failed_units: &'a [String],
    plans: Vec<JsonPlan<'a>>,
}

#[derive(Serialize)]
struct JsonPlan<'a> {
    name: &'a str,
    file: String,
    verdict: Verdict,
    changes: Value,
    /// What changes, in at most three lines.
    summary: Vec<&'a String>,
    /// Only with `--prices`.
    #[serde(skip_serializing_if = "Option::is_none")]
    cost: Option<&'a CostEstimate>,
    /// Also true for what `changes` does not count, such as outputs, moves and imports.
    has_changes: bool,
    unreviewable: bool,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    unreviewable_changes: Vec<Value>,
    notes: Vec<&'a str>,
    severities: SeverityCounts,
    findings: Vec<Value>,
    unchecked: Vec<Value>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    expected: Vec<Value>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    forbid: &'a [ForbidMatch],
    records: &'a [FindingRecord],
    projection: Option<&'a RawValue>,
}

pub(crate) fn write(
    review: &ReviewSummary<'_>,
    plans: &[JudgedPlan],
    errors: &[FileError],
    diagnostics: &[Diagnostic],
    failed_units: &[String],
    failure: Option<&str>,
) -> String {
    let plans = Vec::from_iter(review.plans.iter().zip(plans).map(|(summary, plan)| to_plan(summary, plan)));
    let best = if errors.is_empty() && !plans.is_empty() { Verdict::Routine } else { Verdict::NeedsReview };
    let output = JsonReview {
        notice: ReviewSummary::NOTICE,
        verdict: plans.iter().map(|plan| plan.verdict).fold(best, Verdict::max),
        failure,
        severities: review.group.verdict.severities,
        findings: review.group.findings.iter().map(|shared| to_shared_finding(shared, review)).collect(),
        error: errors.first().map(to_error),
        errors: errors.iter().map(to_error).collect(),
        diagnostics,
        failed_units,
        plans,
    };
    serde_json::to_string(&output).unwrap_or_default() + "\n"
}

/// Writes an error that ends the review before any plan is read.
pub(crate) fn write_error(error: &FileError) -> String {
    format!("{}\n", json!({ "verdict": Verdict::NeedsReview, "error": to_error(error) }))
}

fn to_error(error: &FileError) -> Value {
    json!({ "reason": error.reason(), "message": error.to_string(), "details": null })
}

fn to_plan<'a>(summary: &'a PlanSummary<'_>, plan: &'a JudgedPlan) -> JsonPlan<'a> {
    let (counts, line) = (summary.overview.counts, summary.judgement.verdict);
    JsonPlan {
        name: &summary.name,
        file: plan.path.to_string_lossy().into_owned(),
        verdict: match summary.is_routine {
            _ if plan.assessment.forbid.iter().any(ForbidMatch::is_blocking) => Verdict::Forbidden,
            true => Verdict::Routine,
            false => Verdict::NeedsReview,
        },
        changes: json!({ "add": counts.add, "change": counts.change, "destroy": counts.destroy }),
        summary: summary.judgement.what_changes.lines().collect(),
        cost: plan.assessment.cost.as_ref(),
        has_changes: line.resources.is_none_or(|resources| (resources + line.outputs + line.others).total() > 0),
        unreviewable: !summary.unreviewable.is_empty(),
        unreviewable_changes: Vec::from_iter(summary.unreviewable.iter().map(|(address, change)| {
            json!({ "address": address, "id": change.id, "accepted": to_accepted(change.acceptance.as_deref()) })
        })),
        notes: summary.facts.iter().filter(|fact| fact.needs_attention()).map(|fact| fact.text.as_str()).collect(),
        severities: summary.severities(),
        findings: summary.findings().map(to_finding).collect(),
        unchecked: summary
            .verdicts
            .unchecked
            .iter()
            .map(|one| json!({ "address": one.address, "path": one.path }))
            .collect(),
        expected: to_expected(summary),
        forbid: &plan.assessment.forbid,
        records: &plan.records,
        projection: serde_json::from_slice(plan.projection.as_slice()).ok(),
    }
}

/// A prediction that is redacted as a whole is left out.
fn to_expected(summary: &PlanSummary<'_>) -> Vec<Value> {
    let all = summary.plan.resources.iter().flat_map(|one| one.attributes.iter().map(move |part| (&one.address, part)));
    let expected = all.filter(|(_, part)| part.is_expected()).filter_map(|(address, part)| {
        let value = match (&part.after, &part.outline) {
            (Some(Shown::Known(value)), _) => value,
            (_, Some(outline)) if outline.is_partly_readable() => outline.after.as_ref()?,
            _ => return None,
        };
        Some(json!({ "address": address, "path": part.path, "value": serde_json::from_str::<Value>(&value.to_json()).ok()? }))
    });
    expected.collect()
}

fn to_shared_finding(shared: &SharedFinding, review: &ReviewSummary<'_>) -> Value {
    let plans = shared.runs.iter().filter_map(|position| Some(&review.plans.get(*position)?.name));
    json!({ "severity": shared.finding.severity, "headline": shared.finding.headline, "plans": Vec::from_iter(plans) })
}

fn to_accepted(reason: Option<&str>) -> Option<Value> {
    reason.map(|reason| json!({ "reason": reason }))
}

fn to_finding(finding: &Finding) -> Value {
    let resources = finding.subjects.iter().map(|subject| {
        let (file, line) = subject.source.as_ref().map(|source| (&source.file, source.line)).unzip();
        json!({ "address": subject.address, "path": subject.path, "file": file, "line": line })
    });
    json!({
        "id": finding.ids.first().map(|one| &one.id),
        "accepted": to_accepted(finding.acceptance.as_deref()),
        "severity": finding.severity,
        "headline": finding.headline,
        "details": finding.details,
        "remedy": finding.remedy,
        "reasons": finding.reasons,
        "resources": Vec::from_iter(resources),
    })
}
