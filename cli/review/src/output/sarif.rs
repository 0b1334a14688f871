//! The output of `--sarif`: SARIF 2.1.0, with the properties that GitHub code scanning requires.

use std::collections::BTreeSet;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use plangate_base::display::capital;
use plangate_base::hashing::HashSet;
use plangate_overview::{FactKind, Finding, PlanSummary, ReviewSummary, Severity, SourceLine};
use serde_json::{Value, json};

use crate::judge::JudgedPlan;
use crate::source_map::{relative_path, repository_root};

/// GitHub rejects a run with more.
const MAX_RESULTS: usize = 25_000;
const ESCAPED_IN_URI: &AsciiSet = &NON_ALPHANUMERIC.remove(b'/').remove(b'.').remove(b'-').remove(b'_');

/// A finding at one line.
struct Annotation<'a> {
    rule: &'a str,
    severity: Severity,
    text: String,
    source: SourceLine,
    finding: Option<&'a Finding>,
}

pub(crate) fn write(review: &ReviewSummary<'_>, plans: &[JudgedPlan]) -> String {
    let all = review.plans.iter().zip(plans).flat_map(|(summary, plan)| annotations(summary, plan));
    let mut all = Vec::from_iter(all);
    all.sort_by_key(|annotation| annotation.severity.sort_key());

    let mut notifications = vec![notification("note", ReviewSummary::NOTICE)];
    notifications.extend(review.errors.iter().map(|error| notification("error", error)));
    notifications.push(notification("note", &capital(&review.verdict())));
    let notes =
        review.group.facts.iter().filter(|fact| matches!(fact.kind, FactKind::Limitation | FactKind::RuleWarning));
    notifications.extend(notes.map(|fact| notification("warning", &fact.text)));
    if all.len() > MAX_RESULTS {
        notifications.push(notification(
            "warning",
            &format!("The {} least severe results are left out.", all.len() - MAX_RESULTS),
        ));
        all.truncate(MAX_RESULTS);
    }

    let rules = BTreeSet::from_iter(all.iter().map(|annotation| annotation.rule));
    let log = json!({
        "$schema": "https://json.schemastore.org/sarif-2.1.0.json",
        "version": "2.1.0",
        "runs": [{
            "tool": { "driver": {
                "name": "plangate",
                "semanticVersion": plangate_version::VERSION,
                "rules": Vec::from_iter(rules.into_iter().map(to_rule)),
            } },
            "invocations": [{ "executionSuccessful": review.errors.is_empty(), "toolExecutionNotifications": notifications }],
            "results": Vec::from_iter(all.iter().map(to_result)),
        }],
    });
    format!("{log}\n")
}

/// GitHub requires a location, so a finding without a line, such as a deletion, points at the root module, or else at its plan.
fn annotations<'a>(summary: &'a PlanSummary<'_>, plan: &JudgedPlan) -> Vec<Annotation<'a>> {
    let plan_file = || SourceLine { file: relative_path(&plan.path, &repository_root()), line: 1 };
    let fallback = plan.sources.root.clone().unwrap_or_else(plan_file);
    let mut all = Vec::new();
    let mut add = |rule, severity: Severity, text: &str, mut sources: Vec<SourceLine>, finding| {
        let mut seen = HashSet::default();
        sources.retain(|source| seen.insert(source.clone()));
        sources.extend(seen.is_empty().then(|| fallback.clone()));

        let text = format!("{} in `{}`: {text}", capital(severity.code()), summary.name);
        all.extend(sources.into_iter().map(|source| Annotation {
            rule,
            severity,
            text: text.clone(),
            source,
            finding,
        }));
    };

    for finding in summary.all_findings() {
        let mut addresses = HashSet::default();
        let subjects = finding.subjects.iter().filter(|subject| addresses.insert(&subject.address));
        let sources = subjects.filter_map(|subject| subject.source.clone()).collect();
        add(
            finding.reasons.first().map_or("", String::as_str),
            finding.severity,
            &finding.to_line(),
            sources,
            Some(finding),
        );
    }

    for entry in &plan.assessment.forbid {
        let source = entry.address.as_ref().and_then(|address| plan.sources.locate(address, None));
        let severity = if entry.is_blocking() { Severity::Critical } else { Severity::Medium };
        add("policy-forbidden", severity, &entry.to_string(), Vec::from_iter(source), None);
    }

    let warnings = summary.facts.iter().filter(|fact| fact.kind == FactKind::Unreviewable);
    let warning = Vec::from_iter(warnings.map(|fact| capital(&fact.text))).join(". ");
    if !warning.is_empty() {
        let places = summary.unreviewable_access().into_iter();
        let sources = places.filter_map(|(address, path)| plan.sources.locate(address, Some(path))).collect();
        add("cannot-be-reviewed", Severity::Medium, &warning, sources, None);
    }
    all
}

fn to_rule(id: &str) -> Value {
    let title = json!({ "text": capital(&id.replace('-', " ")) });
    let help = format!("See docs/guides/findings.md in the plangate manual. {}", ReviewSummary::NOTICE);
    json!({ "id": id, "shortDescription": title, "fullDescription": title, "help": { "text": help } })
}

fn to_result(annotation: &Annotation<'_>) -> Value {
    let Annotation { rule, severity, text, source, finding } = annotation;
    let level = match severity {
        Severity::Critical | Severity::High => "error",
        Severity::Medium => "warning",
        Severity::Low => "note",
    };
    let scheme = if source.file.starts_with('/') { "file://" } else { "" };
    let uri = format!("{scheme}{}", utf8_percent_encode(&source.file, ESCAPED_IN_URI));

    let id = finding.and_then(|finding| Some(&finding.ids.first()?.id));
    let acceptance = finding.and_then(|finding| finding.acceptance.as_ref());
    let suppression = acceptance.map(|reason| json!({ "kind": "external", "justification": reason }));

    json!({
        "ruleId": rule,
        "level": level,
        "message": message(text),
        "locations": [{ "physicalLocation": { "artifactLocation": { "uri": uri }, "region": { "startLine": source.line } } }],
        "suppressions": Vec::from_iter(suppression),
        "properties": { "severity": severity, "id": id },
    })
}

fn notification(level: &str, text: &str) -> Value {
    json!({ "level": level, "message": message(text) })
}

/// Even in plain text, SARIF reads `{0}` as a placeholder and `[text](url)` as a link.
fn message(text: &str) -> Value {
    json!({ "text": text.replace('{', "{{").replace('}', "}}").replace("](", "] (") })
}
