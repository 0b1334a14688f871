//! When to look at a pull request again if no event comes: webhooks can be lost.

use plangate_base::time::Timestamp;
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::Run;

use crate::display::REPORT_SECONDS;
use crate::situation::{Situation, is_open};

/// The longest pause, in seconds. The schedule comes every five minutes, so there is no shorter one than that.
const MAX_INTERVAL_SECONDS: u32 = 3600;

/// How long after its merge a pull request is looked at without an event, in seconds.
const POLL_AFTER_MERGE_SECONDS: u32 = 24 * 3600;

/// The same for one that was applied and closed.
const POLL_AFTER_CLOSING_SECONDS: u32 = 30 * POLL_AFTER_MERGE_SECONDS;

/// An open pull request rests after so many seconds without a change, if the changes of its repository are listed.
const QUIET_SECONDS: u32 = 3600;

/// A rest takes one to five days, by the number of the pull request, so that many of them are not read in the same hour.
const SHORTEST_REST_SECONDS: u32 = 24 * 3600;
pub(crate) const LONGEST_REST_SECONDS: u32 = 5 * SHORTEST_REST_SECONDS;

fn rest_seconds(number: u64) -> u32 {
    let hours = (LONGEST_REST_SECONDS - SHORTEST_REST_SECONDS) / 3600;
    SHORTEST_REST_SECONDS + u32::try_from(number % u64::from(hours)).unwrap_or_default() * 3600
}

/// The time of the next reconciliation: the longer nothing has happened, the later. `None` if only an event can change something.
/// `is_listed` is whether the schedule asks the repository for its changed pull requests.
pub(crate) fn requeue_at(situation: &Situation, record: &PullRequestRecord, is_listed: bool) -> Option<Timestamp> {
    let (stage, now) = (situation.stage(), situation.now);
    let runs = || record.shown_runs().filter_map(|(_, run)| situation.runs.get(run));
    let since = record.newest.as_ref().map(|newest| newest.since);
    let answered = record.answers.last().map(|answer| answer.at);
    let last = runs().map(|run| run.updated_at).chain(since).chain(answered).max().unwrap_or(now);
    let quiet = last.seconds_until(now);
    let may_change = match stage {
        Stage::Open => true,
        Stage::Merged => quiet < POLL_AFTER_MERGE_SECONDS,
        Stage::Closed => false,
    };
    if !may_change && !runs().any(is_open) {
        let is_applied = |id| {
            matches!(situation.outcome(id), Outcome::Run(run) if run.apply.is_some())
                && quiet < POLL_AFTER_CLOSING_SECONDS
        };
        // The authors of a merge count until it is applied, and a closed pull request says when what it has applied is undone.
        let is_left = |id| {
            situation.holds(id)
                || record.unplanned.contains_key(id)
                || stage == Stage::Closed && is_applied(id)
                || stage == Stage::Merged && situation.is_unapplied(id)
        };
        let awaits_reader = stage == Stage::Merged && record.side_runs.values().any(|entry| entry.is_behind);
        return (awaits_reader || situation.workspaces.keys().any(is_left))
            .then(|| now.plus_seconds(POLL_AFTER_MERGE_SECONDS));
    }
    // No event tells this pull request that another one has given up a workspace.
    if situation.newest.keys().any(|id| situation.holder(id).is_some() && !situation.holds(id)) {
        return Some(now);
    }
    // The end of a check does not count as a change of its pull request.
    let is_moving = |run: &Run| is_open(run) && !run.collects_approvals();
    let is_busy = runs().any(is_moving) || situation.newest.keys().any(|id| situation.has_running_checks(id));
    if is_listed && stage == Stage::Open && quiet >= QUIET_SECONDS && !is_busy {
        return Some(now.plus_seconds(rest_seconds(record.id.number)));
    }
    let next = now.plus_seconds((quiet / 4).min(MAX_INTERVAL_SECONDS));
    if situation.report.is_some() {
        return Some(next);
    }
    let report_due = since.map(|since| since.plus_seconds(REPORT_SECONDS));
    Some(report_due.filter(|due| *due > now).map_or(next, |due| due.min(next)))
}
