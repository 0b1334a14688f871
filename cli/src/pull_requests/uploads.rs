//! The job of a push learns whether that is a merge. If so, it hands its bundles to plangate, which proposes their applies without a plan-only run
//! where it can.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use plangate_api::{ProposeRequest, PullRequestAnswer, PushOrigin, ReportedResult, RunView};
use plangate_base::ids::{RunId, WorkspaceId};

use super::report;
use crate::api::Api;
use crate::args::repo::RepoPlan;
use crate::error::CliError;
use crate::output::console::Console;

/// How long the job waits for an answer of plangate. Then it plans by itself, as after a direct push.
const PATIENCE: Duration = Duration::from_secs(120);

/// The longest pause between two questions, in seconds.
const PAUSE: f64 = 0.5;

/// Whether the job can do without plan-only runs of a merge.
pub(super) fn is_wanted(args: &RepoPlan) -> bool {
    args.plan_once || std::env::var("PLANGATE_PLAN_ONCE").is_ok_and(|value| value == "true")
}

/// How far the job has come in an affected workspace.
pub(super) enum Progress {
    /// The bundle is uploaded. The request would create its plan-only run.
    Uploaded(Box<ProposeRequest>),
    /// The job has proposed the plan-only run, or could not.
    Planned(Box<Result<RunView, CliError>>),
}

impl Progress {
    pub(super) fn result(&self) -> ReportedResult {
        match self {
            Self::Uploaded(request) => {
                ReportedResult::Uploaded { bundle: request.bundle, purpose: request.purpose.clone().map(Box::new) }
            }
            Self::Planned(run) => report::result(run),
        }
    }
}

/// Repeats a report until plangate knows whether its push is a merge. Without that answer, it is a direct push.
pub(super) fn await_origin(
    args: &RepoPlan,
    console: &Console,
    report: impl Fn() -> Result<Option<PullRequestAnswer>, CliError>,
) -> Result<Option<PullRequestAnswer>, CliError> {
    let is_known = |answer: &PullRequestAnswer| answer.origin != Some(PushOrigin::Pending {});
    let answer = repeat(report, is_known, pause(args), PATIENCE)?;
    if answer.as_ref().is_some_and(|answer| !is_known(answer)) {
        console.note(
            "GitHub or GitLab has not told plangate whether this push merged a pull request, so the job plans it as a direct \
             push. plangate keeps asking.",
        );
    }
    Ok(answer.map(without_pending_origin))
}

fn without_pending_origin(answer: PullRequestAnswer) -> PullRequestAnswer {
    if answer.origin != Some(PushOrigin::Pending {}) {
        return answer;
    }
    PullRequestAnswer { origin: Some(PushOrigin::Direct {}), undecided: Vec::new(), ..answer }
}

/// Repeats a report until plangate has decided about each upload. Returns the applies that the merge has proposed.
pub(super) fn await_applies(
    args: &RepoPlan,
    report: impl Fn() -> Result<Option<PullRequestAnswer>, CliError>,
) -> Result<BTreeMap<WorkspaceId, RunId>, CliError> {
    let answer = repeat(report, |answer| answer.undecided.is_empty(), pause(args), PATIENCE)?;
    Ok(answer.map(|answer| answer.proposed).unwrap_or_default())
}

fn pause(args: &RepoPlan) -> Duration {
    Duration::from_secs_f64(args.interval.min(PAUSE))
}

/// Returns the first answer that `is_final`, or the last one within `patience`.
fn repeat(
    report: impl Fn() -> Result<Option<PullRequestAnswer>, CliError>,
    is_final: impl Fn(&PullRequestAnswer) -> bool,
    pause: Duration,
    patience: Duration,
) -> Result<Option<PullRequestAnswer>, CliError> {
    let deadline = Instant::now() + patience;
    loop {
        let answer = report()?;
        if answer.as_ref().is_none_or(&is_final) || Instant::now() >= deadline {
            return Ok(answer);
        }
        std::thread::sleep(pause);
    }
}

/// The apply that the merge has proposed from the bundle of `request`, if there is one.
pub(super) fn apply_of(
    api: &Api<'_>,
    applies: &BTreeMap<WorkspaceId, RunId>,
    request: &ProposeRequest,
) -> Result<Option<RunView>, CliError> {
    let view = applies.get(&request.workspace).map(|run| api.run(run)).transpose()?;
    Ok(view.filter(|view| view.run.bundle.digest == request.bundle))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_push_without_an_answer_in_time_is_a_direct_one_and_uploads_nothing() {
        let pending =
            json!({ "published": true, "origin": { "kind": "pending" }, "undecided": [WorkspaceId::new([1; 10])] });
        let report = || Ok(serde_json::from_value(pending.clone()).unwrap());
        let last = repeat(report, |_| false, Duration::ZERO, Duration::ZERO).unwrap().unwrap();
        let answer = without_pending_origin(last);
        assert_eq!((answer.origin, answer.undecided), (Some(PushOrigin::Direct {}), Vec::new()));
    }
}
