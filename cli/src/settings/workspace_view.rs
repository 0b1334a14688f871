//! The state of a workspace for people: its lock, its last recorded state identity and its drift.

use plangate_api::{
    AdvisedWorkspace, ApplyHoursView, BaselineView, Document, DriftView, KnownView, LockStatus, LockView, Standing,
    Step, SuggestedCommand,
};
use plangate_records::run::change_counts::ChangeCounts;
use plangate_records::run::state_tracker::ObservedState;
use plangate_records::state::StateIdentity;
use plangate_terminal::sheet::Sheet;
use plangate_terminal::style::Tone;

use crate::format;
use crate::format::{inert, moment};
use crate::settings::automatic_approval_view;

/// Adds what the document contains besides configuration.
pub(crate) fn add_status(sheet: &mut Sheet, document: &Document) {
    let workspace = AdvisedWorkspace::of(document);
    if let Some(lock) = &document.lock {
        add_lock(sheet, lock);
        if let (Some(holder), Some(workspace)) = (&lock.reserved_for, &workspace) {
            sheet.row("reserved", &format!("for #{}, which was applied but not merged", holder.number));
            add_next(sheet, &workspace.end_reservation(holder));
        }
    }
    if let Some(standing) = &document.standing {
        let tone = if *standing == Standing::UpToDate { Tone::Good } else { Tone::Bad };
        let text = sheet.tone(tone, &inert(&standing.to_string()));
        sheet.row("branch", &text);
    }
    if let Some(status) = document.migration {
        sheet.row("migration", status.in_words());
    }
    if document.spec.get("backend").is_some() {
        sheet.row("migration", "none: the state stays in your own backend");
    }
    if let Some(known) = &document.known {
        add_state(sheet, known);
    }
    match &document.baseline {
        Some(BaselineView::Confirmed { run, commit, .. }) => {
            sheet.row("baseline", &format!("commit {}, as {run} has planned it", commit.short()));
        }
        Some(BaselineView::Missing) => {
            sheet.row("baseline", "none, so the first apply needs an approval (docs/guides/baseline.md)")
        }
        None => {}
    }
    if let Some(drift) = &document.drift {
        add_drift(sheet, drift);
    }
    if let Some(spent) = &document.automatic_approvals {
        automatic_approval_view::add_budget(sheet, spent, &document.spec);
    }
    if let Some(comparison) = &document.shadow_reviews {
        automatic_approval_view::add_comparison(sheet, comparison);
    }
}

fn add_next(sheet: &mut Sheet, step: &Step) {
    sheet.row("next", &inert(&step.to_sentences()));
}

/// Numbered steps, each with its command on a line of its own.
fn add_steps(sheet: &mut Sheet, steps: &[SuggestedCommand]) {
    for (number, step) in (1..).zip(steps) {
        sheet.row("", &format!("{number}. {}:", inert(&step.what)));
        sheet.row("", &format!("   {}", inert(&step.command)));
    }
}

fn add_lock(sheet: &mut Sheet, lock: &LockView) {
    let blocked = lock.reason.is_some() || lock.state == LockStatus::Quarantined;
    let tone = if blocked { Tone::Bad } else { Tone::Good };
    let holder = lock.run.as_ref().map_or(String::new(), |run| format!(" by {run}"));
    let waiting = if lock.waiting > 0 { format!(", {} waiting", lock.waiting) } else { String::new() };
    let state = sheet.tone(tone, lock.state.code());
    sheet.row("lock", &format!("{state}{holder}{waiting}, fence {}", lock.fence));
    for freeze in &lock.frozen {
        let text = sheet.tone(Tone::Bad, &format::freeze(freeze));
        sheet.row("frozen", &text);
        if let Some(lift) = &freeze.lift {
            sheet.row("", &format!("lift it with `{}`", inert(lift)));
        }
    }
    if let Some(hours) = &lock.apply_hours {
        sheet.row("applies", &apply_hours(hours));
    }
    if let Some(since) = lock.since {
        sheet.row("since", &moment(since));
    }
    if let Some(reason) = &lock.reason {
        let detail = lock.detail.as_ref().map_or(String::new(), |detail| format!(": {}", inert(detail)));
        sheet.row("reason", &format!("{}{detail}", inert(reason)));
    }
    for evidence in &lock.evidence {
        sheet.row("evidence", &format!("{}: {}", inert(&evidence.what), inert(&evidence.value)));
    }
    if let Some(next) = &lock.next_step {
        sheet.row("next", &inert(next));
    }
    add_steps(sheet, &lock.steps);
}

/// Whether applies may begin, and when that changes.
fn apply_hours(hours: &ApplyHoursView) -> String {
    match (hours.open, hours.until.map(moment)) {
        (true, None) => "allowed".to_owned(),
        (true, Some(until)) => format!("allowed until {until}"),
        (false, until) => format!("not before {}", until.unwrap_or_default()),
    }
}

fn add_state(sheet: &mut Sheet, known: &KnownView) {
    if let Some(current) = &known.current {
        let commit = current.commit.as_ref().map_or(String::new(), |commit| format!(", commit {}", commit.short()));
        sheet.row("current", &format!("the configuration of {}{commit}", current.run));
    }
    if let Some(seen) = &known.seen {
        sheet.row("state", &identity(seen));
        sheet.row("", &format!("recorded by {} at {}", seen.run, moment(seen.to)));
    }
    if let Some(run) = &known.unsettled {
        let text = sheet.tone(Tone::Bad, &format!("unsettled: the outcome of the apply of {run} is unknown"));
        sheet.row("", &text);
    }
    for unsaved in &known.unsaved {
        let text = format!("only plangate has the state that the apply of {} could not save", unsaved.run);
        sheet.row("unsaved", &sheet.tone(Tone::Bad, &text));
        add_steps(sheet, &unsaved.steps);
    }
    if let Some(refused) = &known.refused {
        let text = format!("plans fail with the state that {} has found", refused.found.run);
        sheet.row("refused", &sheet.tone(Tone::Bad, &text));
        sheet.row("", &identity(&refused.found));
        add_steps(sheet, &refused.steps);
    }
    let Some(change) = &known.outside else { return };
    let text = sheet.tone(Tone::Bad, &format!("changed outside plangate, detected by {}", change.after.run));
    sheet.row("outside", &text);
    sheet.row("", &format!("was {}", identity(&change.before)));
    sheet.row("", &format!("is  {}", identity(&change.after)));
    let (from, to) = (moment(change.before.from), moment(change.after.to));
    sheet.row("", &format!("between {from} and {to}; to find out who changed the state:"));
    add_steps(sheet, &change.who);
}

fn add_drift(sheet: &mut Sheet, drift: &DriftView) {
    let schedule = drift.hours.map_or("not checked regularly".to_owned(), |hours| format!("checked every {hours} h"));
    let due = drift.due.map_or(String::new(), |due| format!(", next due {}", moment(due)));
    sheet.row("drift", &format!("{schedule}{due}"));
    if let Some(note) = &drift.note {
        sheet.row("", &inert(note));
    }
    if let (Some(run), Some(status)) = (&drift.run, drift.status) {
        let failure = drift.failure.as_ref().map_or(String::new(), |reason| format!(", {}", inert(reason)));
        let status = sheet.tone(Tone::of(status), status.as_str());
        sheet.row("", &format!("last check by {run}: {status}{failure}"));
    }
    match (&drift.finding, drift.looked_at) {
        (Some(finding), _) => {
            let counts = ChangeCounts::new(finding.counts, 0);
            let since = moment(finding.since);
            let text = sheet.tone(
                Tone::Bad,
                &format!("drifted since {since}: {counts}; `plangate show {}` has the next step", finding.run),
            );
            sheet.row("", &text);
        }
        (None, Some(at)) => sheet.row("", &format!("none at {}", moment(at))),
        (None, None) => {}
    }
    if let Some(behind) = &drift.behind {
        let counts = ChangeCounts::new(behind.counts, 0);
        sheet.row("", &format!("behind since {}: {counts}; `plangate show {}`", moment(behind.since), behind.run));
    }
}

fn identity(observed: &ObservedState) -> String {
    match &observed.state {
        StateIdentity::None => "no state".to_owned(),
        present => inert(&present.to_string()),
    }
}
