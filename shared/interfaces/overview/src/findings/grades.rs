//! Gives a finding about a predicted or a hidden value the severity of that value.

use plangate_findings::{FindingCode, FindingRecord, Severity, Text, text};
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_policy_checks::predictions::Reassessment;
use plangate_policy_checks::{Sentence, name_target, say};
use plangate_redacted_plan::{ResourceChange, Shown};

use super::draft::Draft;
use super::model::Judged;

pub(super) fn decided_by_hidden_value() -> Sentence {
    say!("hidden-value", "The redacted value was checked~, and decides this severity")
}

/// The draft is what the redacted plan says about `record`, and has that as its one subject.
pub(super) fn apply(
    Draft { finding, object, headline, details, .. }: &mut Draft,
    record: &FindingRecord,
    resource: &ResourceChange<'_, Value<'_>>,
    judged: &Judged<'_>,
) {
    let Some(subject) = finding.subjects.first_mut() else { return };
    let attribute = record.attribute();
    let reassessed = judged.assessment.predicted.reassess(record);
    let is_complete = matches!(reassessed, Some(Reassessment::Graded { is_unreviewable: false, .. }));
    let grade = match reassessed {
        Some(Reassessment::Unfounded) => {
            (subject.is_unreviewable, finding.is_vague, finding.severity) = (false, true, Severity::Medium);
            return;
        }
        Some(Reassessment::Graded { severity, is_unreviewable, .. }) => {
            subject.is_unreviewable &= is_unreviewable;
            severity
        }
        None => None,
    };

    let parts = resource
        .attributes
        .iter()
        .filter(|part| attribute.as_deref().is_none_or(|name| [name, ""].contains(&part.name())));
    let is_redacted =
        parts.flat_map(|part| part.before.iter().chain(&part.after)).any(|side| *side == Shown::Sensitive);
    let ungraded = (subject.is_unreviewable && is_redacted).then_some(Severity::High);
    let Some(severity) = Severity::highest(grade.into_iter().chain(ungraded)) else { return };

    if !finding.is_vague && severity.is_at_most(finding.severity) {
        // The headline has assumed the worst of what it cannot see.
        if severity.is_below(finding.severity) && is_complete {
            finding.severity = severity;
            details.insert(0, decided_by_hidden_value());
        }
        return;
    }

    let is_graded = grade == Some(severity);
    // Its headline already says what cannot be checked.
    if !is_graded && !finding.is_vague {
        finding.severity = severity;
        return;
    }
    let target = Text::from(object.insert(name_target(resource)).clone());
    let place =
        attribute.map_or_else(|| target.clone(), |name| text!("{name} of {target}", name = Text::name(&name), target));
    let reason = if is_graded { record.to_real_finding().map(|real| real.reason) } else { None };
    // What can be seen is not the cause of this severity, so it becomes a detail.
    let effect = effect(reason);
    let mut visible =
        std::mem::replace(headline, say!("redacted", "A redacted change to {place} {effect}", place, effect));
    // Of a new resource, it still says best what happens.
    if !finding.is_vague && resource.actions == Actions::Create {
        for text in visible.texts_mut() {
            *text = text!("{visible}, and a redacted value {effect}", visible = std::mem::take(text), effect);
        }
        (headline.words, headline.briefs) = (std::mem::take(&mut visible.words), std::mem::take(&mut visible.briefs));
    }
    if finding.is_vague {
        details.clear();
    } else {
        details.insert(0, visible);
    }
    details.insert(
        0,
        if is_graded {
            decided_by_hidden_value()
        } else {
            say!("unchecked-value", "The redacted value cannot be checked")
        },
    );
    (finding.severity, finding.is_vague) = (severity, false);
}

/// Says no more than the code does.
const fn effect(reason: Option<FindingCode>) -> &'static str {
    match reason {
        Some(FindingCode::AccessWidened) => "widens access",
        Some(FindingCode::AccessLost) => "takes access away",
        Some(FindingCode::SafeguardRemoved) => "removes a safeguard",
        Some(FindingCode::ServiceStopped) => "stops a service",
        Some(FindingCode::ServiceDisrupted) => "disrupts a service",
        Some(FindingCode::MonitoringReduced) => "reduces monitoring",
        _ => "may widen access",
    }
}
