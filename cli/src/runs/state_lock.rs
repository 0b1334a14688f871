//! The lock of another process on the state, for people.

use plangate_base::time::Timestamp;
use plangate_records::protocol::receipt::OrphanedLock;
use plangate_records::run::Run;
use plangate_records::run::recall::MAX_STATE_LOCK_WAIT_SECONDS;

use crate::format::{inert, moment, span};

/// The holder of a lock, its age and its operation.
pub(crate) fn holder(lock: &OrphanedLock, now: Timestamp) -> String {
    let since = match lock.since() {
        Some(since) => format!("{} ({})", moment(since), span(since.seconds_until(now))),
        None => inert(&lock.created),
    };
    format!("{} since {since}, id {}", inert(&lock.operation), inert(&lock.id))
}

/// Why an apply of the run would fail, and how to prevent it. `None` if the plan found no lock.
pub(crate) fn warning(run: &Run, now: Timestamp) -> Option<String> {
    Some(advice(run, run.held_state_lock()?, now))
}

/// The same for a run that has ended with its plan, as a paragraph. Empty if it found no lock that people may remove.
pub(crate) fn found(run: &Run, now: Timestamp) -> String {
    run.found_state_lock().map_or(String::new(), |lock| format!("\n{}", advice(run, lock, now)))
}

fn advice(run: &Run, lock: &OrphanedLock, now: Timestamp) -> String {
    let command = run.remove_lock_command(lock).unwrap_or_else(|| "plangate state unlock WORKSPACE ID".to_owned());
    let wait = if run.kept_backend().is_some() { span(MAX_STATE_LOCK_WAIT_SECONDS) } else { "one minute".to_owned() };
    format!(
        "Another process has locked the state: {}\nAn apply waits {wait} for this lock, then it fails. If the process has \
         ended, remove the lock with:\n  {}\n",
        holder(lock, now),
        inert(&command)
    )
}
