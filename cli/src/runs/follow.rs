//! Follows a run until it ends or waits for approval, and prints its outcome.

use std::time::{Duration, Instant};

use plangate_api::{RunAnswer, RunView, either};
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;
use plangate_records::settings::DocumentKind;
use plangate_terminal::style::{Paint, Tone};

use crate::api::Api;
use crate::api::settings::document;
use crate::clock;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{actor, age, inert, moment, span, time_of_day};
use crate::output::console::Console;
use crate::output::interrupt::Interruptible;
use crate::runs::log_tail::LogTail;
use crate::runs::{change, confirmation, engine_error, projection, state_lock, waiting};

/// How far a run is followed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Until {
    /// Until it waits in the queue or for approval, or ends.
    Queued,
    /// Until it waits for approval or ends.
    Decision,
    /// Until it ends.
    End,
}

impl Until {
    /// The end of the run with `--to-end`, otherwise its decision.
    pub(crate) const fn of(to_end: bool) -> Self {
        if to_end { Self::End } else { Self::Decision }
    }

    /// How far the flags of a proposal ask to follow its run, if at all.
    pub(crate) fn from_flags(watch: bool, to_end: bool) -> Option<Self> {
        (watch || to_end).then(|| Self::of(to_end))
    }

    pub(crate) fn is_reached(self, run: &Run) -> bool {
        let status = run.status;
        let waits = match status {
            Status::Queued => self == Self::Queued,
            Status::Proposed => self == Self::Queued && !run.after.is_empty(),
            Status::AwaitingApproval => self != Self::End,
            _ => false,
        };
        waits || status.is_terminal()
    }
}

/// Reads a run every `interval` seconds until it has come as far as `until`. Prints each new status, and what the run waits for.
/// If plangate ends it as outdated, this goes on with the run that plans it again.
///
/// # Errors
/// The API refuses or does not respond after several attempts.
pub(crate) fn follow(
    api: &Api<'_>,
    console: &Console,
    view: RunView,
    until: Until,
    interval: f64,
) -> Result<RunView, CliError> {
    let mut view = view;
    let mut printed_status = None;
    let mut printed_obstacles = Obstacles::default();
    let mut log = LogTail::default();
    let began = Instant::now();
    let interrupt = Interruptible::new();
    loop {
        let run = &view.run;
        interrupt.update(how_to_continue(run));
        let now = clock::now()?;
        if printed_status != Some(run.status) {
            printed_status = Some(run.status);
            let status = console.err_paint.tone(Tone::of(run.status), run.status.as_str());
            let time = console.err_paint.tone(Tone::Dim, &time_of_day(run.updated_at));
            console.note(&format!("{time}  {status}{}", status_detail(&view, now)));
        }
        let obstacles = Obstacles::of(&view);
        if obstacles != printed_obstacles {
            // Below the status, behind the time.
            waiting::causes(&view, now).iter().for_each(|cause| console.note(&format!("          {cause}")));
            printed_obstacles = obstacles;
        }
        if let Some((fresh, cause)) = run.fresh_run().zip(run.why_outdated()) {
            console.note(&format!("          {fresh} plans the change again, because {cause}"));
            view = api.run(fresh)?;
            (printed_status, log) = (None, LogTail::default());
            continue;
        }
        if until.is_reached(run) {
            console.clear_status();
            return Ok(view);
        }
        if console.shows_status() {
            log.update(api, &run.id, run.status);
        }
        pause(console, run, &log, began, Duration::from_secs_f64(interval));
        view = api.run(&run.id).map_err(|error| error.while_following(how_to_continue(run)))?;
    }
}

/// Returns `view`, or the run that plans its change again if an upgrade has ended it.
///
/// # Errors
/// The API refuses or does not respond.
pub(crate) fn after_upgrades(api: &Api<'_>, console: &Console, mut view: RunView) -> Result<RunView, CliError> {
    while let Some(fresh) = view.run.fresh_run()
        && view.run.outdated() == Some(Outdated::Upgraded)
    {
        console.note(&format!("{fresh} plans the change again, because {}", Outdated::Upgraded.clause()));
        view = api.run(fresh)?;
    }
    Ok(view)
}

/// What Ctrl-C and errors report: they end this program and not the run.
fn how_to_continue(run: &Run) -> String {
    let id = &run.id;
    if run.status == Status::Applying {
        format!("the apply of {id} continues; follow it with `plangate watch {id}`")
    } else {
        format!("{id} continues; follow it with `plangate watch {id}`, or cancel it with `plangate cancel {id}`")
    }
}

/// What a run waits for, without the time that has passed. A change is worth a message.
#[derive(Debug, Default, PartialEq, Eq)]
struct Obstacles {
    freezes: usize,
    earlier: usize,
    hours: Option<String>,
    lacks_task: bool,
    check: Option<RunId>,
    is_quarantined: bool,
    holder: Option<(RunId, Status)>,
    position: Option<u64>,
    length: u64,
}

impl Obstacles {
    fn of(view: &RunView) -> Self {
        let queue = view.queue.as_ref();
        let holder = queue.and_then(|queue| queue.holder.as_ref());
        Self {
            freezes: view.frozen.len(),
            earlier: view.run.awaited().len(),
            hours: waiting::hours(view),
            lacks_task: waiting::missing_task(view).is_some(),
            check: view.run.pending_check().cloned(),
            is_quarantined: queue.is_some_and(|queue| queue.quarantine.is_some()),
            holder: holder.map(|holder| (holder.run.clone(), holder.status)),
            position: queue.and_then(|queue| queue.position),
            length: queue.map_or(0, |queue| queue.length),
        }
    }
}

/// Waits for `interval` and updates the status line meanwhile.
fn pause(console: &Console, run: &Run, log: &LogTail, began: Instant, interval: Duration) {
    let until = Instant::now() + interval;
    loop {
        let left = until.saturating_duration_since(Instant::now());
        if left.is_zero() {
            return;
        }
        if !console.shows_status() {
            std::thread::sleep(left);
            return;
        }
        let passed = u32::try_from(began.elapsed().as_secs()).unwrap_or(u32::MAX);
        console.status(&format!("{} · {}{}", run.status, span(passed), log.text(&run.id)));
        std::thread::sleep(left.min(Duration::from_millis(100)));
    }
}

/// What follows the name of a status in its line.
fn status_detail(view: &RunView, now: Timestamp) -> String {
    let run = &view.run;
    let text = match run.status {
        Status::Queued if view.queue.is_none() => "behind other runs".to_owned(),
        Status::Planning if run.is_preview() => "needs no lock".to_owned(),
        Status::Planning => "holds the workspace's lock".to_owned(),
        _ if run.is_ready_for_merge() => view.state_in_words(),
        Status::AwaitingApproval => {
            run.plan.as_ref().map_or(String::new(), |plan| match now.seconds_until(plan.expires_at) {
                0 => format!("until {}", moment(plan.expires_at)),
                left => format!("until {} (for {})", moment(plan.expires_at), age(left)),
            })
        }
        Status::Failed => run.failure.as_ref().map_or(String::new(), |failure| failure.reason.code().to_owned()),
        _ => String::new(),
    };
    if text.is_empty() { text } else { format!("  {text}") }
}

/// Prints the outcome of a run that was followed, and returns its exit code.
pub(crate) fn print_outcome(api: &Api<'_>, console: &Console, view: &RunView) -> Result<Exit, CliError> {
    let exit = Exit::of(view.run.status);
    if console.json {
        console.out_json(&RunAnswer { run: view.clone() })?;
        return Ok(exit);
    }
    let run = &view.run;
    match run.status {
        Status::AwaitingApproval | Status::Planned => {
            if let Some(projection) = projection::fetch_if_present(api, view)? {
                change::print_planned(api, console, view, &projection)?;
            }
        }
        _ => {
            if let Some(line) = ended(run, console.paint) {
                console.out(&format!("{line}\n"))?;
            }
            if run.status == Status::NoChanges {
                if let Some(warnings) = &run.engine_warnings {
                    console.note(&format!("warnings: {}", inert(&warnings.to_string())));
                }
                if let Some(notice) = run.engine_notice() {
                    console.out(&format!("{notice}\n"))?;
                }
            }
            if run.status == Status::NoChanges && run.is_proposed_as_rollback() {
                console.note("nothing was rolled back; to return to another configuration, pass its run to `plangate rollback --to`");
            } else if can_become_current(run) && is_not_current(api, run) {
                console.note(&format!(
                    "this run had no changes, so drift checks and break-glass do not use its configuration yet; to change that, run `plangate \
                     propose --again {} --make-current`",
                    run.id
                ));
            }
            if run.status == Status::Applied {
                console.out(&change::applied(api, view).unwrap_or_default())?;
                if let Some((tone, text)) = confirmation::line(view) {
                    console.out(&format!("{}\n", console.paint.tone(tone, &text)))?;
                }
            }
        }
    }
    console.out(&state_lock::found(run, clock::now()?))?;
    let error = engine_error::of(api, view);
    if let Some(error) = &error {
        console.forget_citations();
        console.out(error)?;
    }
    // The engine's own message is printed above, so the next step is not the log.
    let has_known_cause = run.failure.as_ref().is_some_and(|failure| failure.known_cause().is_some());
    let next = match either(&view.next_steps) {
        _ if error.is_none() || has_known_cause || view.checklist.is_some() => view.next_step.as_deref().map(inert),
        // Repeating a failed plan reuses its files, which helps only if the cause was elsewhere.
        Some(steps) if run.apply.is_none() => Some(format!(
            "fix the error and propose again. Only if the cause was outside the configuration (a missing permission, an outage), \
             retry the same files: {steps}"
        )),
        Some(steps) => Some(format!("fix the error and propose again; to continue without a fix: {steps}")),
        None => Some("fix the error and propose again".to_owned()),
    };
    if let Some(next) = next {
        console.out(&format!("next: {next}\n"))?;
    }
    Ok(exit)
}

/// `--make-current` is refused in side-by-side mode, and a workspace that follows a branch uses its newest files.
fn can_become_current(run: &Run) -> bool {
    let rules = run.pinned.as_ref().and_then(|pinned| pinned.spec.pull_requests.as_ref());
    let takes_proposals = !run.is_beside() && rules.is_none();
    run.status == Status::NoChanges && run.options.is_default() && takes_proposals
}

/// Whether the workspace is known to have another current configuration, or none.
fn is_not_current(api: &Api<'_>, run: &Run) -> bool {
    let known =
        document(api, DocumentKind::Workspace, run.workspace.as_str()).ok().and_then(|answer| answer.document.known);
    known.is_some_and(|known| {
        known
            .current
            .is_none_or(|current| current.configuration.unwrap_or(current.bundle) != run.configuration_digest())
    })
}

/// The end of a run in one line.
fn ended(run: &Run, paint: Paint) -> Option<String> {
    let status = paint.tone(Tone::of(run.status), &run.qualified(run.status.as_str()));
    Some(match run.status {
        Status::Applied if run.unlocks() => format!("{status}: the state is unlocked"),
        Status::Applied => status,
        Status::NoChanges if run.options.is_partial() => {
            format!(
                "{status}: this was a partial plan. Resource addresses that do not exist are ignored, so check the spelling"
            )
        }
        Status::NoChanges => format!("{status}: the infrastructure matches the configuration"),
        Status::Failed => {
            let failure = run.failure.as_ref()?;
            format!("{}: {}", paint.tone(Tone::Bad, failure.reason.code()), inert(&failure.detail))
        }
        _ if let Some((by, reason)) = run.rejection() => {
            let status = paint.tone(Tone::of(Status::Rejected), &run.qualified(Status::Rejected.as_str()));
            format!("{status} by {}{}", actor(by), after_colon(reason))
        }
        Status::Canceled => match &run.cancel {
            Some(cancel) => format!("{status} by {}{}", actor(&cancel.by), after_colon(cancel.reason.as_deref())),
            None => status,
        },
        Status::Expired => {
            let plan = run.plan.as_ref()?;
            let cause =
                plan.expires_with.as_ref().map(|source| format!(", when the token of {} expired", inert(source)));
            format!("{status}: not approved before {}{}", moment(plan.expires_at), cause.unwrap_or_default())
        }
        _ => return None,
    })
}

fn after_colon(reason: Option<&str>) -> String {
    reason.map_or(String::new(), |reason| format!(": {}", inert(reason)))
}
