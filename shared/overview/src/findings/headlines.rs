//! Shows a record for which the plan has no sentence.

use plangate_base::display::inert;
use plangate_findings::{Detail, FindingRecord, Headline, Reason, Severity};
use plangate_guardrails::ExceededLimit;

use super::model::{Finding, Judged};
use crate::places::attribute_place;

pub(super) fn from_record(record: &FindingRecord, judged: &Judged<'_>) -> Finding {
    let mut finding = Finding::new(Severity::Medium, inert(&record.reason));
    finding.reasons.push(inert(&record.reason));
    // A newer release knows more reasons.
    let Some(found) = record.to_real_finding() else {
        finding.resources.extend(place(record.address.as_deref(), record.path.as_deref()));
        return finding;
    };

    let Headline { severity, text, cause, remedy, names_address, names_detail } = Headline::new(&found);
    finding.severity = severity;
    finding.headline = text;
    finding.details.extend(cause.map(|cause| format!("Cause: {cause}")));
    finding.remedy = remedy.map(str::to_owned);
    finding.settings.extend(found.reason.setting().map(str::to_owned));
    if let Some(Detail::Rule(id)) = &found.detail {
        finding.custom_rule = Some(id.clone());
    }
    let address = record.address.as_deref().filter(|_| !names_address);
    finding.resources.extend(place(address, record.path.as_deref().filter(|_| !names_detail)));

    if judged.hidden.is_some_and(|hidden| hidden.is_guessed_credential(record))
        || judged.completion.is_some_and(|completion| completion.is_guessed_credential(record))
    {
        finding.severity = Severity::Medium;
        "A value with the name of a credential is written in plain text".clone_into(&mut finding.headline);
    }
    if let Some((setting, headline)) = exceeded_limit(found.reason, judged) {
        finding.headline = headline;
        finding.settings = vec![setting.to_owned()];
    }
    finding
}

fn place(address: Option<&str>, path: Option<&str>) -> Option<String> {
    address.map(|address| attribute_place(address, path.unwrap_or_default())).or_else(|| path.map(inert))
}

/// Joins the two findings of a run without changes on a state that plangate did not write. Together they have one meaning.
pub(super) fn join_verification(findings: &mut Vec<Finding>, records: &[FindingRecord]) {
    let outside = Reason::StateWrittenOutside.code();
    let position = |findings: &[Finding], code| findings.iter().position(|finding| finding.reasons == [code]);
    let is_migrated = records.iter().any(|record| record.detail() == Some(Detail::UnknownStateOrigin));
    let made_current = position(findings, Reason::MadeCurrent.code());

    if let Some((state, made_current)) = position(findings, outside).zip(made_current).filter(|_| is_migrated) {
        if let Some(finding) = findings.get_mut(state) {
            "No resource changes. A person must confirm this migrated or repaired state"
                .clone_into(&mut finding.headline);
            finding.reasons.push(Reason::MadeCurrent.code().to_owned());
        }
        findings.remove(made_current);
    }
}

/// Returns the setting of the first exceeded limit, and a headline with the numbers.
fn exceeded_limit(reason: Reason, judged: &Judged<'_>) -> Option<(&'static str, String)> {
    let limits = judged.limits?;
    let over =
        |what: &str, count: String, max: u64| format!("{what} ({count}) is over the policy's threshold of {max}");

    match reason {
        Reason::ProjectionOverBudget => {
            let max = limits.projection_budget_bytes;
            let bytes = judged.bytes.filter(|bytes| *bytes > max)?;
            Some((reason.setting()?, over("The plan's size in bytes", bytes.to_string(), max)))
        }
        Reason::ChangeCountExceeded => {
            let limit = ExceededLimit::in_projection(judged.change?, limits)?;
            let tags = if limit.counts_tags_once { ", with all tag updates as one" } else { "" };
            let count = format!("{}{tags}", limit.count);
            Some((limit.setting, over(&format!("The number of {}", limit.subject), count, limit.max)))
        }
        _ => None,
    }
}
