//! The findings of a decision in words. Severities, codes and addresses are the event's, and the judgement only adds headlines.

use plangate_base::display::{count, list_some};
use plangate_findings::{Severity, SeverityCounts};
use plangate_overview::{Finding, Judged, Judgement, explain};
use plangate_page::evidence::FindingRow;
use plangate_records::audit::{AuditEvent, EventKind, ShownFinding, ShownFindings};

const MAX_NAMED_ADDRESSES: usize = 20;

/// Returns the findings down to the severity `lowest`. `judgement` are the verified bytes.
pub(super) fn rows(
    shown: &ShownFindings,
    judgement: Option<&[u8]>,
    events: &[AuditEvent],
    lowest: Severity,
) -> Vec<FindingRow> {
    let judgement =
        judgement.and_then(|bytes| Judgement::read_untrusted(&mut serde_json::Deserializer::from_slice(bytes)).ok()?);
    let mut stored = Vec::from_iter(judgement.iter().flat_map(|judgement| judgement.findings()).cloned());
    let mut late = late_findings(events);

    let mut rows = Vec::from_iter(shown.findings.iter().map(|finding| {
        // The event has them in the same order.
        let candidates = if finding.late { &mut late } else { &mut stored };
        let place = candidates.iter().position(|one| one.severity == finding.severity && one.reasons == finding.codes);
        let headline =
            place.map_or_else(|| "The headline is not recorded".to_owned(), |place| candidates.remove(place).headline);
        FindingRow { severity: finding.severity, headline, detail: codes_and_addresses(finding) }
    }));
    let listed = SeverityCounts::from_iter(shown.findings.iter().map(|finding| finding.severity));
    rows.extend(shown.severities.beyond(listed).nonzero().map(|(severity, number)| FindingRow {
        severity,
        headline: count(number, "further finding"),
        detail: String::new(),
    }));
    rows.retain(|row| row.severity.is_at_least(lowest));
    rows
}

fn late_findings(events: &[AuditEvent]) -> Vec<Finding> {
    let mut evaluations = events.iter().filter_map(|event| match &event.what {
        EventKind::GuardrailsEvaluated { outcome, .. } => Some(&outcome.findings),
        _ => None,
    });
    let Some((first, last)) = evaluations.next().zip(evaluations.next_back()) else { return Vec::new() };
    explain(&Vec::from_iter(last.iter().filter(|record| !first.contains(record)).cloned()), &Judged::default())
}

/// For example `access-widened in aws_security_group.web`.
pub(super) fn codes_and_addresses(finding: &ShownFinding) -> String {
    let mut text = finding.codes.join(", ");
    if !finding.addresses.is_empty() {
        text += &format!(" in {}", list_some(&finding.addresses, MAX_NAMED_ADDRESSES));
    }
    text.extend(finding.more_addresses.then_some(" (not all addresses are recorded)"));
    text.extend(finding.late.then_some(" (added after the plan)"));
    text
}
