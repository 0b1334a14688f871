//! The card about runs on which nobody can decide now: a title, and what has become of them.

use std::collections::BTreeMap;

use plangate_api::ChangeState;
use plangate_base::display::{capital, count, inert, list_some, truncate};
use plangate_overview::SeverityCounts;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::wording::State;
use plangate_records::run::{DecisionRecord, Run};
use serde_json::Value;

use crate::checklist::StateLine;
use crate::facts::{rich_text, text};
use crate::{card, failure_reason, on_merge};

const MAX_LINES: usize = 6;
const MAX_NAMED_WORKSPACES: usize = 5;
const MAX_NAME_CHARS: usize = 60;
const MAX_REASON_CHARS: usize = 300;

/// A run, and what people call its workspace.
pub(crate) type NamedRun<'a> = (&'a Run, &'a str);

/// The run that gives a card its title. A failed preview has that of its commit, and a side run can have one of its own.
pub(crate) fn leading<'a>(runs: &[NamedRun<'a>]) -> Option<&'a Run> {
    runs.iter().map(|(run, _)| *run).min_by_key(|run| (run.is_side_run(), run.pull_request().is_none()))
}

/// Returns the block with the title of the runs, or else `fallback`, and the results of all. `end` follows on their last line, and
/// then comes the next step. `deferred` is the line about workspaces that cannot be planned yet.
pub(crate) fn block(
    runs: &[NamedRun<'_>],
    deferred: Option<String>,
    fallback: &str,
    end: Vec<Value>,
    state: &StateLine,
) -> Value {
    let has = |test: fn(&Run) -> bool| runs.iter().any(|(run, _)| test(run));
    let sign = match (
        has(has_failed),
        deferred.is_some() || has(|run| !run.status.is_terminal() || (run.has_preview() && run.outdated().is_none())),
        has(on_merge::is_set_aside),
    ) {
        (true, ..) => "❌ ",
        (_, true, _) => "⏳ ",
        (_, _, true) => "➖ ",
        _ if state.heading.state().is_up_to_date() || state.heading.state() == ChangeState::PlanOnly => "✅ ",
        _ if state.checklist.first_open().is_some() => "⏳ ",
        _ => "➖ ",
    };

    let heading = leading(runs).map_or_else(|| vec![text(fallback)], |run| card::heading(run, fallback));
    let mut lines = lines(runs);
    lines.extend(deferred);
    let next = state.to_line(lines.first().map_or("", String::as_str));
    let lines = lines.into_iter().map(|line| text(&format!("\n{line}")));
    rich_text(&[vec![text(sign)], heading, lines.collect(), end, next].concat())
}

/// Returns one line for all runs with the same result: `Applied in a, b. bob accepted 2 critical findings.`
pub(crate) fn lines(runs: &[NamedRun<'_>]) -> Vec<String> {
    let mut groups = BTreeMap::<_, Vec<NamedRun<'_>>>::new();
    for &(run, name) in runs {
        // What went wrong comes first, so it is not cut.
        let special = on_merge::status(run).map(|(status, cause)| (status.to_owned(), cause));
        let (status, cause) = special.unwrap_or_else(|| (status(run), cause(run)));
        let key = (!has_failed(run), status, cause, approvers(run));
        groups.entry(key).or_default().push((run, name));
    }

    let more: usize = groups.values().skip(MAX_LINES).map(Vec::len).sum();
    let lines = groups.into_iter().take(MAX_LINES).map(|((_, status, cause, approvers), runs)| {
        let names = runs.iter().map(|(_, name)| truncate(&inert(name), MAX_NAME_CHARS));
        let approval = approvers.map(|approvers| approval(&approvers, &runs)).unwrap_or_default();
        format!("{} in {}{cause}.{approval}", capital(&status), list_some(names, MAX_NAMED_WORKSPACES))
    });
    lines.chain((more > 0).then(|| format!("And {}.", count(more as u64, "more run")))).collect()
}

/// Whether *See why* has something to show.
pub(crate) fn has_errors(run: &Run) -> bool {
    run.status == Status::Failed && run.fresh_run().is_none()
}

fn has_failed(run: &Run) -> bool {
    run.status.state() == State::Failed && !on_merge::is_set_aside(run) || on_merge::is_forbidden(run)
}

fn status(run: &Run) -> String {
    run.qualified(match run.status {
        _ if run.rejected_by().is_some() => Status::Rejected.in_words(),
        Status::Proposed if !run.after.is_empty() => "waiting for an upstream workspace",
        Status::Expired if run.renewed_as.is_some() => "expired and planned again",
        Status::Queued => Status::Queued.in_words(),
        Status::Failed if run.interruption().is_some() => "apply interrupted",
        Status::Failed if run.decision.is_some() => "apply failed",
        Status::Failed if run.guardrails.is_none() && run.after.is_empty() => "plan failed",
        Status::Approved => "waiting for the apply",
        // A run that awaits approval is here only while the other plans of its pull request are made.
        status if status <= Status::AwaitingApproval => Status::Planning.in_words(),
        status => status.in_words(),
    })
}

/// Who or what has ended the run. The words of a person are only for those who may read the run.
fn cause(run: &Run) -> String {
    let because = |reason: String| format!(": {}", truncate(reason.trim_end_matches('.'), MAX_REASON_CHARS));
    match (run.status, &run.decision, &run.cancel, &run.failure) {
        (Status::Rejected, Some(decision), ..) => format!(" by {}", decision.by.name()),
        (Status::Canceled, _, Some(cancel), _) => match (cancel.by.person(), &cancel.reason) {
            (Some(person), _) => format!(" by {person}"),
            (None, reason) => reason.as_deref().map(inert).map(because).unwrap_or_default(),
        },
        (.., Some(failure)) => failure_reason::in_short(run, failure).map(because).unwrap_or_default(),
        _ => String::new(),
    }
}

/// The people who have approved the run, who are none if it was auto-approved.
fn approvers(run: &Run) -> Option<Vec<String>> {
    let is_void = run.rejected_by().is_some() || run.status == Status::Failed || run.outdated().is_some();
    let is_decided = run.decision.is_some() && !is_void;
    let name = |approval: &DecisionRecord| {
        let is_review = run.on_merge.iter().flat_map(|one| &one.reviews).any(|review| review.decision == *approval);
        Some(format!("{}{}", approval.by.person()?, if is_review { " (review)" } else { "" }))
    };
    let approvals = run.approvals().map(|one| &one.decision).chain(&run.decision);
    (is_decided || run.is_ready_for_merge()).then(|| approvals.filter_map(name).collect())
}

fn approval(approvers: &[String], runs: &[NamedRun<'_>]) -> String {
    let people = approvers.join(" and ");
    let findings =
        runs.iter().filter_map(|(run, _)| run.severities).fold(SeverityCounts::default(), SeverityCounts::plus);
    match findings.highest() {
        _ if approvers.is_empty() => " Auto-approved.".to_owned(),
        // Several runs can share a finding, which their card has counted once.
        Some((worst, _)) if runs.len() > 1 => format!(" {people} accepted {} findings.", worst.code()),
        Some((worst, number)) => {
            format!(" {people} accepted {}.", count(number, &format!("{} finding", worst.code())))
        }
        None => format!(" Approved by {people}."),
    }
}
