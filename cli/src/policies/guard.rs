//! `plangate guard`

use std::collections::BTreeSet;

use plangate_files::policy_file::read_policy;
use plangate_findings::{
    Finding, FindingCode, FindingRecord, Grade, PolicyChecksRecord, RequiredApproval, Severity, SeverityCounts,
};
use plangate_overview::{Judged, UnreviewableWarning};
use plangate_plan::provider_target::Setting;
use plangate_policy::{CustomRules, UNNAMED_RULE, never_applies};
use plangate_policy_checks::index::WorkspaceIndex;
use plangate_policy_checks::objects::moved_blocks;
use plangate_policy_checks::{Described, GuardContext, ParsedPlan, describe, judge, providers};
use plangate_records::run::approvers::{in_words, missing};
use plangate_redacted_plan::{Proof, RedactedPlan, RedactedPlanView};
use plangate_rego::{ExplainingEngine, Explanation};
use plangate_terminal::sheet::Sheet;
use plangate_terminal::style::Tone;
use serde::Serialize;

use crate::args::offline::Guard;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::plan_file::read_plan;
use crate::files::text_file::invalid;
use crate::format::{count, inert, provider};
use crate::output::console::Console;

/// Evaluates the guardrails of a policy on a plan document. The control plane also knows which resources the workspace
/// manages; rules about that have no effect here.
pub(crate) fn guard(console: &Console, args: &Guard) -> Result<Exit, CliError> {
    let policy = read_policy(&args.policy)?;
    if let Some(problem) = never_applies(&policy) {
        return Err(invalid(&args.policy, problem));
    }
    let file = read_plan(console, &args.file, args.configuration.as_deref())?;
    let redactions = policy.withhold().map_err(|error| invalid(&args.policy, error))?;
    let analyzed = file.analyze(&redactions);
    if let Err(error) = &analyzed {
        console.note(&format!("{} {}", console.err_paint.tone(Tone::Bad, "error:"), file.explain(error)));
    }
    let redacted =
        analyzed.as_ref().map(|(document, search)| (document, RedactedPlan::new(search, document, &redactions)));
    let plan = redacted.as_ref().map(|(document, redacted)| ParsedPlan { document, redacted }).map_err(|error| *error);
    let document = plan.map(|plan| plan.document);
    let projection = plan.ok().map(|plan| plan.redacted);
    let engine = ExplainingEngine::default();
    // Only the control plane knows the last applied run. An unknown role is a finding whatever that was.
    let targets = document.map(|document| providers::targets(document, &redactions, None)).unwrap_or_default();
    let mut provider_findings = providers::findings(&targets, &targets);
    if let Some(why) = document.ok().and_then(|document| file.why_unread(document)) {
        console.note(&format!("note: {why}"));
        provider_findings.push(Finding::plan(FindingCode::GuardrailError).attribute("configuration"));
    }
    let context = GuardContext {
        provider_findings,
        account: document.ok().and_then(|plan| plan.account().or_else(|| plan.allowed_account())),
        ..GuardContext::default()
    };
    let (outcome, assessment) = judge(&engine, plan, &policy, &context);
    let record = outcome.record(policy.digest(), policy.own_rules.as_ref().map(CustomRules::digest));
    let view =
        projection.map(RedactedPlan::view).transpose().map_err(|error| CliError::Projection(error.to_string()))?;
    let judged = Judged { change: view, assessment: &assessment };
    let warning = view.and_then(UnreviewableWarning::from_plan);
    let notes = record.forbid.iter().map(ToString::to_string).chain(warning.map(|warning| warning.to_note()));
    let warning: String = notes.chain(record.rule_warnings.to_sentences()).map(|note| format!("  {note}\n")).collect();
    let findings = plangate_overview::explain_all(&record.findings, &judged);
    if console.json {
        let approvals = Some(outcome.approvals()).filter(|approvals| !approvals.is_empty());
        let mut described =
            describe(&record.findings, judged.change.map(WorkspaceIndex::new).as_ref(), context.account.as_deref());
        described.sort_by_key(Described::rank);
        let described = described.into_iter().filter_map(|one| {
            let severity = one.severity();
            let description = one.description?;
            Some(Effect { finding: one.finding, text: description.to_line(), severity, grades: description.grades })
        });
        let severities = (!findings.is_empty()).then(|| plangate_overview::severities(&findings));
        console.out_json(&Judgement { record: &record, approvals, severities, described: described.collect() })?;
    } else if record.eligible {
        console.out(&format!("{}\n{warning}", console.paint.tone(Tone::Good, "Can be auto-approved: no findings")))?;
    } else {
        let approvals = match outcome.approvals() {
            required if required.is_empty() || record.forbidden_by().is_some() => String::new(),
            required => format!("  needs approval by {}\n", in_words(&missing(required, std::iter::empty()))),
        };
        let outcome = match record.forbidden_by() {
            Some(_) => console.paint.tone(Tone::Bad, "Forbidden by the policy"),
            None => console
                .paint
                .tone(Tone::Wait, &format!("Requires manual approval: {}", count(record.findings_total, "finding"))),
        };
        let mut sheet = Sheet::new(console.paint, "CRITICAL ".len()).within(console.width());
        for finding in &findings {
            sheet.add_fact(&finding.to_fact());
            sheet.row("", &console.paint.tone(Tone::Dim, &finding.codes()));
        }
        let findings = sheet.into_text();
        let more = record.findings_total.saturating_sub(record.findings.len() as u64);
        let more = if more > 0 { format!("  and {}\n", count(more, "more finding")) } else { String::new() };
        let moves = view.iter().flat_map(|view| moved_blocks(&record.findings, view));
        let moves: String = moves.map(|block| format!("\n{block}")).collect();
        console.out(&format!("{outcome}\n{warning}{findings}{more}{approvals}{moves}"))?;
    }
    if view.is_some_and(|view| lacks_proof(&record.findings, view)) {
        console.note(
            "some unknown values refer to other resources in this plan; `--configuration DIRECTORY` may resolve them",
        );
    }
    targets.iter().for_each(|target| console.note(&provider(target)));
    if targets.iter().any(|target| matches!(target.role, Setting::Known(_))) {
        console.note("in a real run, these provider roles also require manual approval unless the workspace's last applied run used them");
    }
    let redact = |text: &str| projection.map_or_else(|| text.to_owned(), |projection| projection.redact_message(text));
    explain(&engine.into_explanation().redacted(redact)).iter().for_each(|message| console.note(&inert(message)));
    console.note(&console.err_paint.tone(Tone::Dim, &format!("policy {}", record.policy)));
    Ok(if record.eligible { Exit::Success } else { Exit::Refused })
}

/// Whether a finding is about a reference for which no configuration was read.
fn lacks_proof(findings: &[FindingRecord], view: &RedactedPlanView<'_>) -> bool {
    view.resources.iter().any(|resource| {
        let open = resource
            .attributes
            .iter()
            .filter(|one| one.origin.as_ref().is_some_and(|one| one.proof == Proof::NotSought));
        let paths: Vec<&str> = open.map(|attribute| attribute.path.as_str()).collect();
        let mut own = findings.iter().filter(|finding| finding.address.as_deref() == Some(&resource.address));
        own.any(|finding| paths.iter().any(|path| path.starts_with(&finding.attribute().unwrap_or_default())))
    })
}

/// The output of `guard --json`.
#[derive(Serialize)]
struct Judgement<'a> {
    #[serde(flatten)]
    record: &'a PolicyChecksRecord,
    #[serde(skip_serializing_if = "Option::is_none")]
    approvals: Option<&'a [RequiredApproval]>,
    #[serde(skip_serializing_if = "Option::is_none")]
    severities: Option<SeverityCounts>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    described: Vec<Effect<'a>>,
}

/// A finding in words.
#[derive(Serialize)]
struct Effect<'a> {
    #[serde(flatten)]
    finding: &'a FindingRecord,
    text: String,
    severity: Severity,
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    grades: BTreeSet<Grade>,
}

/// Messages for the author of the rules. The record of a run contains none of them.
fn explain(explanation: &Explanation) -> Vec<String> {
    let texts =
        explanation.denials.iter().filter_map(|one| Some(format!("text of `{}`: {}", one.rule, one.message.as_ref()?)));
    let mut messages = explanation.errors();
    messages.extend(explanation.doubts.iter().cloned().chain(texts));
    if explanation.denials.iter().any(|one| one.rule == UNNAMED_RULE && one.address.is_none() && one.message.is_some())
    {
        messages.push(
            "findings do not include `deny` message strings; to identify the rule and the resource, write `deny contains {\"id\": \
             \"NAME\", \"address\": r.address} if { ... }`"
                .to_owned(),
        );
    }
    messages
}
