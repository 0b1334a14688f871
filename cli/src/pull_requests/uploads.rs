//! The job of a merge hands its bundles to plangate, which proposes their applies without a plan-only run where it can.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use plangate_api::{ProposeRequest, PullRequestAnswer, ReportedResult, RunView};
use plangate_base::ids::{RunId, WorkspaceId};

use super::report;
use crate::api::Api;
use crate::args::repo::RepoPlan;
use crate::error::CliError;

/// How long the job waits for plangate's decision. Then it plans by itself.
const PATIENCE: Duration = Duration::from_secs(60);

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

/// Repeats a report until plangate has decided about each upload. Returns the applies that the merge has proposed.
pub(super) fn await_applies(
    args: &RepoPlan,
    report: impl Fn() -> Result<Option<PullRequestAnswer>, CliError>,
) -> Result<BTreeMap<WorkspaceId, RunId>, CliError> {
    let deadline = Instant::now() + PATIENCE;
    while let Some(answer) = report()? {
        if answer.undecided.is_empty() || Instant::now() >= deadline {
            return Ok(answer.proposed);
        }
        std::thread::sleep(Duration::from_secs_f64(args.interval.min(PAUSE)));
    }
    Ok(BTreeMap::new())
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
