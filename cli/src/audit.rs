//! `plangate audit`: lists the events of a run and verifies their chain on this machine (`R52`).

pub(crate) mod access;
mod approvals;
mod chains;
mod decisions;
pub(crate) mod evidence;
mod evidence_files;
mod evidence_pages;
mod exception_rows;
mod exceptions;
pub(crate) mod export;
mod export_folder;
mod judgements;
mod ledgers;
mod objects;
mod outside_changes;
mod projections;
mod receipt_comparison;
mod relaxed_spans;
pub(crate) mod report;
mod resource_search;
mod rights;
mod signed_approvals;
mod signed_receipts;
pub(crate) mod verify;

use plangate_api::EventView;
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_records::audit::{AuditEvent, ChainHead, EventKind};
use plangate_records::run::approvers::in_words;
use plangate_records::run::change_counts::ChangeCounts;
use plangate_records::run::{Actor, Choice, DecisionRecord, Surface};
use plangate_terminal::style::{Paint, Tone};
use serde::Serialize;

use crate::api::Api;
use crate::args::run::RunName;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert, moment, table};
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};
use crate::runs::run_events;

/// The output of `audit RUN --json`.
#[derive(Serialize)]
struct AuditOutput<'a> {
    events: &'a [EventView],
    verified: bool,
    head: Option<&'a ChainHead>,
}

/// Lists the events of `run` and verifies their chain.
pub(crate) fn audit(api: &Api<'_>, console: &Console, run: Option<&RunName>) -> Result<Exit, CliError> {
    let run = find(api, console, run, Candidates::Newest)?;
    // The record is read first, because new events meanwhile only make the chain longer.
    let view = api.run(&run)?;
    let events = run_events::fetch(api, &run)?;
    let verified = run_events::verify(&view.run, &events);
    if console.json {
        if let Ok(head) = &verified {
            console.out_json(&AuditOutput { events: &events, verified: true, head: head.as_ref() })?;
        }
    } else {
        console.out(&events_table(&events, console.paint))?;
    }
    let head = verified?;
    if !console.json {
        let length = count(head.as_ref().map_or(0, |head| head.seq), "event");
        let good = console.paint.tone(Tone::Good, "verified");
        let end = head.map_or(String::new(), |head| format!(", ends in {}", head.digest));
        console.out(&format!("chain of {length} {good} on this machine{end}\n"))?;
    }
    Ok(Exit::Success)
}

fn events_table(events: &[EventView], paint: Paint) -> String {
    let rows: Vec<Vec<String>> = events
        .iter()
        .enumerate()
        .map(|(index, view)| match run_events::read(view) {
            // An event of a later release is printed as it is, because a substitute is not what the chain proves.
            Ok(event) if serde_json::from_str::<AuditEvent>(view.event.get()).is_err() => {
                let exact: serde_json::Value = serde_json::from_str(view.event.get()).unwrap_or_default();
                let what = exact.get("what").map(ToString::to_string).unwrap_or_default();
                vec![event.seq.to_string(), moment(event.at), actor(&event.actor), inert(&what)]
            }
            Ok(event) => {
                vec![event.seq.to_string(), moment(event.at), actor(&event.actor), description(&event.what, moment)]
            }
            Err(_) => vec![(index + 1).to_string(), "?".to_owned(), "?".to_owned(), "cannot be read".to_owned()],
        })
        .collect();
    table(&["#", "AT", "WHO", "WHAT"], &rows, |_, _, cell| cell.to_owned(), |name| paint.tone(Tone::Dim, name))
}

fn actor(actor: &Actor) -> String {
    match actor {
        Actor::Person { person, .. }
        | Actor::Slack { person, .. }
        | Actor::Forge { person, .. }
        | Actor::Oidc { person, .. } => person.to_string(),
        Actor::Gate { function } => format!("plangate/{}", inert(function)),
        Actor::Automatic => "automatic".to_owned(),
    }
}

/// An event in one line. `moment` writes a time.
fn description(event: &EventKind, moment: fn(Timestamp) -> String) -> String {
    match event {
        EventKind::RunProposed { kind, bundle, derived_from, on_merge, .. } => {
            let source = derived_from.as_ref().map_or(String::new(), |run| format!(", derived from {run}"));
            let kind = match kind {
                Kind::PlanOnly => " as plan-only",
                Kind::Applicable if *on_merge => " for an open pull request",
                Kind::Applicable => "",
            };
            format!("proposed{kind}, configuration {bundle}{source}")
        }
        EventKind::ReviewsRecorded { reviews } if reviews.is_empty() => "no review counts any more".to_owned(),
        EventKind::ReviewsRecorded { reviews } => {
            format!("approving reviews by {}", Vec::from_iter(reviews.iter().map(|one| one.by.name())).join(", "))
        }
        EventKind::MergeProposed { proposer, pull_request, uploaded_by } => {
            let id = inert(&pull_request.id.to_string());
            format!("proposed by {proposer} with the merge of {id}, whose files {uploaded_by} uploaded again")
        }
        EventKind::ApprovalsCounted { approvals } if approvals.is_empty() => {
            "no approval from before the merge counts".to_owned()
        }
        EventKind::ApprovalsCounted { approvals } => {
            format!("the approvals by {} count", Vec::from_iter(approvals.iter().map(|one| one.by.name())).join(", "))
        }
        EventKind::RunMerged { run } => format!("{run} proposed by its merge"),
        EventKind::RunQueued { place } => format!("queued with number {place}"),
        EventKind::RunAdmitted { fence: 0 } => "started, without the workspace lock".to_owned(),
        EventKind::RunAdmitted { .. } => "started, holds the workspace lock".to_owned(),
        EventKind::PlanOrdered { order, .. } => format!("plan requested, request {order}"),
        EventKind::PlanReceived { plan } => format!("plan received, plan file {}", plan.artifact.digest),
        EventKind::PlanProjected { projection, counts, .. } => {
            format!("plan redacted, {}, digest {projection}", ChangeCounts::new(*counts, 0))
        }
        EventKind::ProvidersRecorded { providers } => {
            providers.iter().map(crate::format::provider).collect::<Vec<_>>().join("; ")
        }
        EventKind::GuardrailsEvaluated { outcome, .. } if outcome.eligible => "policy checks: passed".to_owned(),
        EventKind::GuardrailsEvaluated { outcome, .. } => {
            let is_forbidden = outcome.forbid.iter().any(|entry| entry.is_blocking());
            let effect = if is_forbidden { "; the policy forbids the change" } else { " for a person to review" };
            format!("policy checks: {}{effect}", count(outcome.findings_total, "finding"))
        }
        EventKind::Agreed { decision, missing, .. } if missing.is_empty() => {
            format!("approved{} before the merge, redacted plan {}", key(decision), decision.projection)
        }
        EventKind::Agreed { decision, missing, .. } => {
            format!("approved{}, still needs approval by {}", key(decision), in_words(missing))
        }
        EventKind::Reviewed { review } => {
            let cause = review.cause.map_or(String::new(), |cause| format!(", {cause}"));
            let doubt = review.doubt.map(|doubt| format!(", {doubt}"));
            let plan =
                review.reviewed_plan.as_ref().map(|plan| format!(", as {} approved {}", plan.reviewers(), plan.run));
            format!("reviewed: {}{cause}{}", review.decision.as_str(), plan.or(doubt).unwrap_or_default())
        }
        EventKind::ApprovalRequested { expires_at, .. } => format!("approval requested until {}", moment(*expires_at)),
        EventKind::Decided { decision, shown } => {
            let worst = shown.as_ref().and_then(|shown| shown.severities.highest());
            let worst = worst.map_or(String::new(), |(severity, number)| {
                format!(" with {}", count(number, &format!("{severity} finding")))
            });
            format!("{}{worst}{}, redacted plan {}", past_tense(decision.choice), key(decision), decision.projection)
        }
        EventKind::ApprovalRevoked { approvals, note } => {
            let why = note.as_ref().map_or(String::new(), |note| format!(": {}", inert(note)));
            format!(
                "revoked the approval by {}{why}",
                Vec::from_iter(approvals.iter().map(|one| one.by.name())).join(", ")
            )
        }
        EventKind::DecisionWithoutEffect { decision, reason } => {
            format!("{} without effect: {}", past_tense(decision.choice), inert(reason))
        }
        EventKind::ApplyOrdered { artifact, .. } => format!("apply requested, plan file {artifact}"),
        EventKind::ApplyRecalled { state_lock: None, .. } => "apply stopped before it changed anything".to_owned(),
        EventKind::ApplyRecalled { state_lock: Some(lock), .. } => {
            format!("apply postponed, because the state is locked: {}", inert(&lock.holder()))
        }
        EventKind::ApplyResumed { .. } => "apply requested again".to_owned(),
        EventKind::ApplyReceived { apply } => apply
            .exit_code
            .map_or_else(|| "apply ended".to_owned(), |code| format!("apply ended with exit code {code}")),
        EventKind::NotificationFailed { surface: Surface::Slack, problem } => {
            format!("message to Slack failed: {}", inert(problem))
        }
        EventKind::NotificationFailed {
            surface: Surface::Api | Surface::PullRequest | Surface::Console | Surface::Automatic,
            problem,
        } => {
            format!("notification failed: {}", inert(problem))
        }
        EventKind::CancelRequested { .. } => "cancellation requested".to_owned(),
        EventKind::RunAnnotated { note, corrects } => {
            let corrects = corrects.map_or(String::new(), |place| format!(", corrects event {place}"));
            format!("annotated{corrects}: {}", inert(note))
        }
        EventKind::RunDismissed { note, ended } => format!("{ended}: {}", inert(note)),
        EventKind::BundlePurged { bundle, reason, shown } => {
            let more = if *shown { ", with the run's redacted plan, summary and logs" } else { "" };
            format!("bundle {bundle} purged{more}: {}", inert(reason))
        }
        EventKind::RunEnded { status, failure, .. } => {
            let why = failure.as_ref().map_or(String::new(), |failure| format!(": {}", failure.reason.code()));
            format!("ended {status}{why}")
        }
        EventKind::RunOpened { run, partial: false } => format!("{run} opened"),
        EventKind::RunOpened { run, partial: true } => format!("{run} opened, with a partial plan"),
        EventKind::RunClosed { run, status, .. } => format!("{run} closed, {status}"),
        EventKind::LockQuarantined { run, reason } => format!("lock quarantined by {run}: {}", reason.code()),
        EventKind::LockAcknowledged { run, accepted: Some(digest), .. } => {
            format!("state {digest} accepted, which {run} has read")
        }
        EventKind::LockAcknowledged { run, discarded: Some(digest), .. } => {
            format!("unsaved state {digest} of {run} discarded")
        }
        EventKind::LockAcknowledged { run, .. } => format!("quarantine lifted after the check by {run}"),
        EventKind::ReservationEnded { pull_request, merged } => {
            let how = if *merged { "merged" } else { "unlocked" };
            format!("no longer reserved for {}: {how}", inert(&pull_request.to_string()))
        }
        EventKind::PauseCauseAdded { cause, .. } => format!("auto-approval paused: {}", inert(cause)),
        EventKind::PauseCauseEnded { note, remaining: 0 } => format!("pause ended: {}", inert(note)),
        EventKind::PauseCauseEnded { note, .. } => format!("one cause of the pause dismissed: {}", inert(note)),
        EventKind::StopEnded { run, note } => format!("stopped change of {run} cleared: {}", inert(note)),
        EventKind::StateUnlocked { run, lock } => format!("state lock {} removed by {run}", inert(lock)),
        EventKind::BaselineConfirmed { run, commit, state, .. } => {
            format!(
                "baseline confirmed, as {run} has planned it: commit {}; {}",
                commit.short(),
                inert(&state.to_string())
            )
        }
        EventKind::StateAdopted { lineage, serial, .. } => {
            format!("state adopted: serial {serial} of lineage {}", inert(lineage))
        }
        EventKind::MigrationRecorded { migration } => {
            format!("migration: {}", migration.map_or("started empty", |status| status.in_words()))
        }
        EventKind::ChangedOutsideGate { run, before, after } => {
            let (before, after) = (inert(&before.state.to_string()), inert(&after.state.to_string()));
            format!("state changed outside plangate, detected by {run}: was {before}; is {after}")
        }
        EventKind::ResourcesChangedOutside { run, total, unclear, .. } => {
            let perhaps = if *unclear { "perhaps " } else { "" };
            format!("{} {perhaps}changed outside plangate, detected by {run}", count(*total, "resource"))
        }
        EventKind::DriftFound { run, projection, .. } => format!("drift found by {run}, redacted plan {projection}"),
        EventKind::DriftNotSeen { run, reason } => format!("drift check by {run} failed: {}", reason.code()),
        EventKind::DriftGone { run, .. } => format!("drift gone, detected by {run}"),
        EventKind::Frozen { reason } => format!("frozen: {}", inert(reason)),
        EventKind::FreezeLifted { reason } => format!("freeze lifted: {}", inert(reason)),
        EventKind::AutomaticApprovalSwitchedOn { .. } => "auto-approval turned on".to_owned(),
        EventKind::StrangerRefused { asked, reason, .. } => {
            format!("unauthorized caller refused: {} ({})", inert(asked), inert(reason))
        }
        EventKind::StrangersLeftOut { at_least, .. } => {
            format!("at least {at_least} more refusals of unauthorized callers")
        }
        EventKind::DocumentChanged { document, id, .. } => format!("{} {} changed", document.as_str(), inert(id)),
        EventKind::DocumentDeleted { document, id, .. } => format!("{} {} deleted", document.as_str(), inert(id)),
        EventKind::DocumentTransferred { document, id, to, .. } => {
            format!("{} {} is now managed by {}", document.as_str(), inert(id), inert(&to.to_string()))
        }
        EventKind::ChangeHeld { change, documents, .. } => {
            format!("{change} is waiting for a second administrator, {}", count(documents.len() as u64, "document"))
        }
        EventKind::ChangeAccepted { change, alone: false } => format!("{change} accepted"),
        EventKind::ChangeAccepted { change, alone: true } => {
            format!("{change} took effect without a second administrator")
        }
        EventKind::ChangeDropped { change, reason } => format!("{change} dropped: {}", inert(reason)),
    }
}

/// The key with which an approval is signed.
fn key(decision: &DecisionRecord) -> String {
    decision.signed_with.as_ref().map_or(String::new(), |key| format!(", signed with {}", inert(key)))
}

const fn past_tense(choice: Choice) -> &'static str {
    match choice {
        Choice::Approve => "approved",
        Choice::Reject => "rejected",
    }
}
