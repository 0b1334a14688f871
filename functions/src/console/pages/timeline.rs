//! The audit events of a run that matter to people.

use plangate_base::display::{capital, inert};
use plangate_control::Error;
use plangate_page::Time;
use plangate_records::audit::{AuditEvent, Chain, EventKind};
use plangate_records::automated_review::verdict::Judgement;
use plangate_records::run::{Choice, DecisionRecord, Origin, Run};

use crate::console::visit::Visit;
use crate::console::words::{name, place};

/// The most events that are read.
const EVENTS: usize = 300;

pub(super) struct Moment {
    pub(super) at: Time,
    pub(super) text: String,
    /// The words of a person.
    pub(super) quote: Option<String>,
}

/// The timeline of a run that the person may read.
pub(super) async fn of(visit: &Visit<'_>, run: &Run) -> Result<Vec<Moment>, Error> {
    let stored = visit.api.store.events(&Chain::Run(run.id.clone()), 1, EVENTS).await?;
    let mut moments = Vec::new();
    let mut is_merged = false;
    for (number, one) in (1..).zip(&stored) {
        let event: AuditEvent = serde_json::from_str(&one.bytes)
            .map_err(|error| Error::RecordInvalid { what: "an event", error: error.to_string() })?;
        is_merged |= matches!(event.what, EventKind::MergeProposed { .. });
        let words = if number == EVENTS {
            Some((format!("For later events, run plangate audit {}", run.id), None))
        } else {
            words(&event, run, is_merged)
        };
        moments.extend(words.map(|(text, quote)| Moment {
            at: Time::utc(event.at),
            text: inert(&text),
            quote: quote.map(|words| inert(words)),
        }));
    }
    Ok(moments)
}

/// `is_merged` is whether a merge has proposed the run before this event.
fn words<'e>(event: &'e AuditEvent, run: &Run, is_merged: bool) -> Option<(String, Option<&'e String>)> {
    let by = name(&event.actor);
    let plain = |text: &str| (text.to_owned(), None);
    Some(match &event.what {
        EventKind::RunProposed { renews: Some(_), .. } => (format!("Renewed by {by}"), None),
        EventKind::RunProposed { origin: Origin::Drift, .. } => (format!("Drift check started by {by}"), None),
        EventKind::RunProposed { proposer, on_merge: true, .. } => {
            (format!("Proposed for the open pull request by {proposer}"), None)
        }
        EventKind::RunProposed { proposer, .. } => (format!("Proposed by {proposer}"), None),
        EventKind::ReviewsRecorded { reviews } if reviews.is_empty() => plain("No review counts any more"),
        EventKind::ReviewsRecorded { reviews } => (format!("Reviewed in the pull request by {}", names(reviews)), None),
        EventKind::MergeProposed { proposer, .. } => (format!("Merged, and so proposed by {proposer}"), None),
        EventKind::GuardrailsEvaluated { .. } if is_merged => plain("Checked again"),
        EventKind::ApprovalsCounted { approvals } if approvals.is_empty() => {
            plain("No approval from before the merge counts")
        }
        EventKind::ApprovalsCounted { approvals } => (format!("Approvals counted: {}", names(approvals)), None),
        EventKind::Decided { decision, .. } if decision.by.person().is_some() && event.actor.person().is_none() => {
            plain("Approved with the approvals from before the merge")
        }
        EventKind::RunQueued { .. } => plain("Queued"),
        EventKind::PlanOrdered { .. } => plain("Plan started"),
        EventKind::GuardrailsEvaluated { outcome, .. } if outcome.findings_total == 0 => {
            plain("Planned, with no findings")
        }
        EventKind::GuardrailsEvaluated { .. } => plain("Planned, with findings"),
        EventKind::Reviewed { review } if review.decision == Judgement::Approve => {
            plain("The automated reviewer agreed")
        }
        EventKind::Reviewed { .. } => plain("The automated reviewer required manual approval"),
        EventKind::ApprovalRequested { .. } => plain("Approval requested"),
        EventKind::Agreed { decision, .. } | EventKind::Decided { decision, .. } => {
            (decided(decision), decision.reason.as_ref())
        }
        EventKind::DecisionWithoutEffect { decision, reason } => {
            (format!("{}, without effect: {reason}", decided(decision)), decision.reason.as_ref())
        }
        EventKind::ApprovalRevoked { approvals, .. } => {
            (format!("Approval by {} revoked by {by}", names(approvals)), None)
        }
        EventKind::ApplyOrdered { .. } | EventKind::ApplyResumed { .. } => plain("Apply started"),
        EventKind::ApplyRecalled { state_lock: None, .. } => plain("Apply stopped before it changed anything"),
        EventKind::ApplyRecalled { state_lock: Some(lock), .. } => {
            (format!("Apply waits for the state lock: {}", lock.holder()), None)
        }
        EventKind::CancelRequested { note } => (format!("Asked to stop by {by}"), note.as_ref()),
        EventKind::RunAnnotated { note, .. } => (format!("Note by {by}"), Some(note)),
        EventKind::RunDismissed { note, ended } => (format!("{by} {ended}"), Some(note)),
        EventKind::BundlePurged { reason, shown: true, .. } => {
            (format!("Configuration, plan and logs purged by {by}"), Some(reason))
        }
        EventKind::BundlePurged { reason, .. } => (format!("Configuration purged by {by}"), Some(reason)),
        EventKind::RunEnded { note, .. } if run.outdated().is_some() => ("Outdated".to_owned(), note.as_ref()),
        EventKind::RunEnded { .. } if run.has_found_drift() => plain("Drift found"),
        EventKind::RunEnded { status, note, .. } => (capital(status.in_words()), note.as_ref()),
        _ => return None,
    })
}

fn names(approvals: &[DecisionRecord]) -> String {
    Vec::from_iter(approvals.iter().map(|one| name(&one.by))).join(", ")
}

fn decided(decision: &DecisionRecord) -> String {
    let choice = if decision.choice == Choice::Approve { "Approved" } else { "Rejected" };
    match decision.by.person() {
        Some(person) => format!("{choice} by {person} {}", place(decision.surface)),
        None => format!("{choice} automatically"),
    }
}
