//! Shows a record for which the plan has no sentence.

use plangate_base::display::inert;
use plangate_findings::{Detail, FindingCode, FindingRecord, Headline, Severity, Text, text};
use plangate_policy_checks::{ExceededLimit, Sentence, say};

use super::draft::Draft;
use super::model::{Finding, Judged};
use crate::places::attribute_place;

pub(super) fn from_record(record: &FindingRecord, judged: &Judged<'_>) -> Draft {
    let mut draft = Draft::new(Severity::Medium, say!("unknown-reason", "{code}", code = Text::name(&record.reason)));
    let finding = &mut draft.finding;
    finding.reasons.push(inert(&record.reason));
    // A newer release knows more reasons.
    let Some(found) = record.to_real_finding() else {
        finding.resources.extend(place(record.address.as_deref(), record.path.as_deref()));
        return draft;
    };

    let Headline { severity, text, cause, remedy, names_address, names_detail } = Headline::new(&found);
    finding.severity = severity;
    finding.is_over_budget = found.detail == Some(Detail::OverBudget);
    let named = [
        (&record.address, names_address),
        (&found.detail.as_ref().map(|detail| detail.to_path().into_owned()), names_detail),
    ];
    let [address, detail] =
        named.map(|(text, is_named)| if is_named { text.as_deref().unwrap_or_default() } else { "" });
    draft.headline = Sentence::new(found.reason.code(), &[&address, &detail], text);
    draft.detail.clone_from(&found.detail);
    draft.details.extend(cause.map(|cause| say!("cause", "Cause: {cause}", cause)));
    draft.remedies.extend(remedy.map(|remedy| Sentence::new(found.reason.code(), &[], remedy)));
    finding.settings.extend(found.reason.setting().map(str::to_owned));
    if let Some(Detail::Rule(id)) = &found.detail {
        finding.custom_rule = Some(id.clone());
    }
    let address = if names_address { None } else { record.address.as_deref() };
    let path = if names_detail { None } else { record.path.as_deref() };
    finding.resources.extend(place(address, path));

    if judged.assessment.hidden.is_guessed_credential(record)
        || judged.assessment.predicted.is_guessed_credential(record)
    {
        finding.severity = Severity::Medium;
        draft.headline = say!("guessed-credential", "A value with the name of a credential is written in plain text");
    }
    if let Some((setting, headline)) = exceeded_limit(found.reason, judged) {
        draft.headline = headline;
        finding.settings = vec![setting.to_owned()];
    }
    draft
}

fn place(address: Option<&str>, path: Option<&str>) -> Option<String> {
    address.map(|address| attribute_place(address, path.unwrap_or_default())).or_else(|| path.map(inert))
}

/// Joins the two findings of a run without changes on a state that plangate did not write. Together they have one meaning.
pub(super) fn join_verification(findings: &mut Vec<Draft>, records: &[FindingRecord]) {
    let outside = FindingCode::StateWrittenOutside.code();
    let position = |findings: &[Draft], code| findings.iter().position(|one| one.finding.reasons == [code]);
    let is_migrated = records.iter().any(|record| record.detail() == Some(Detail::UnknownStateOrigin));
    let made_current = position(findings, FindingCode::MadeCurrent.code());

    if is_migrated
        && let Some(state) = position(findings, outside)
        && let Some(made_current) = made_current
    {
        if let Some(Draft { finding, headline, .. }) = findings.get_mut(state) {
            *headline =
                say!("confirm-state", "No resource changes~. A person must confirm this migrated or repaired state");
            finding.reasons.push(FindingCode::MadeCurrent.code().to_owned());
        }
        findings.remove(made_current);
    }
}

/// Whether a finding with this detail is part of the row of a first apply, if the run has that row.
pub(crate) const fn follows_first_apply(detail: Option<&Detail>) -> bool {
    matches!(detail, Some(Detail::UnknownHistory | Detail::OutsideOutputs(_)))
}

/// Joins the findings that a first apply has about its state, the outputs that it reads and its commits. One approval answers all.
pub(super) fn join_first_apply(findings: &mut Vec<Draft>) {
    let is_about_state = |draft: &Draft| draft.detail == Some(Detail::UnknownStateOrigin);
    if !findings.iter().any(is_about_state) {
        return;
    }
    let others: Vec<Draft> = findings.extract_if(.., |draft| follows_first_apply(draft.detail.as_ref())).collect();
    let Some(first) = findings.iter_mut().find(|draft| is_about_state(draft)) else { return };

    let mut joined = vec![first.finding.clone()];
    for other in others {
        first.details.push(other.headline);
        joined.push(other.finding);
    }
    if let Some(finding) = Finding::union(joined) {
        first.finding = finding;
    }
}

/// Returns the setting of the first exceeded limit, and a headline with the numbers.
fn exceeded_limit(reason: FindingCode, judged: &Judged<'_>) -> Option<(&'static str, Sentence)> {
    let limits = judged.assessment.limits?;
    let over = |what: &str, count: String, max: u64| {
        say!("over-limit", "{what}~ ({count}) is over the policy's threshold of {max}", what, count, max)
    };

    match reason {
        FindingCode::ProjectionOverBudget => {
            let max = limits.projection_budget_bytes;
            let bytes = judged.assessment.bytes.filter(|bytes| *bytes > max)?;
            Some((reason.setting()?, over("The plan's size in bytes", bytes.to_string(), max)))
        }
        FindingCode::ChangeCountExceeded => {
            let limit = ExceededLimit::in_projection(judged.change?, limits)?;
            let mut headline = over(&format!("The number of {}", limit.subject), limit.count.to_string(), limit.max);
            if limit.counts_tags_once {
                headline.words.append(&text!("~: all tag updates count as one"));
            }
            Some((limit.setting, headline))
        }
        _ => None,
    }
}
