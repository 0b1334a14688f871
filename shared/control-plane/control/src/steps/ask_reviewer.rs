//! Step `review`: an automatic reviewer checks an eligible run. Its answer can prevent an automatic approval, and nothing else
//! (`R36`-`R44`).
//!
//! The answer of a reviewer is untrusted text, which is parsed strictly here (`R40`). Unless it is a clean approval, a person
//! decides. If it is one, the run is approved by the same function that records people's approvals.

mod ask_once;
mod eligible_plan;
pub mod warning;

use std::num::NonZeroU32;
use std::time::{Duration, Instant};

use plangate_auto_approval::AutomaticApproval;
use plangate_automated_reviewer::{Question, Report, Submission};
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_plan::provider_target::common_account;
use plangate_policy_checks::Eligible;
use plangate_records::audit::EventKind;
use plangate_records::automated_review::verdict::{Judgement, Verdict};
use plangate_records::automated_review::{Cause, ModelRecord, ReviewRecord};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};
use plangate_redacted_plan::RedactedPlanView;

use crate::actions::decide::{AutomaticGround, approve_automatically};
use crate::approvals::approval_budget;
use crate::context::StepContext;
use crate::documents::workspace_and_check;
use crate::error::Error;
use crate::ports::reviewers::Reviewers;
use crate::ports::store::{Store, Write};
use crate::runs::shadow_reviews;
use crate::steps::guard::{Guarded, Route};
use crate::table::keys::{lock_key, pause_key};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{LockRow, RunRow};
use crate::waiting::freeze_state::active_freeze;
use crate::workspaces::pauses;
use crate::workspaces::pauses::WorkspacePause;
use ask_once::ask_once;
use eligible_plan::EligiblePlan;
pub(crate) use eligible_plan::PROJECTION_LIMIT;

/// Asks the workspace's reviewer about an eligible run, records the answer, and approves the run if nothing else is missing.
/// Called again after its answer was lost, it returns the recorded result and does not ask again.
/// In shadow mode, the answer is only recorded, whatever the status of the run is. `most_per_day` limits the automatic approvals of all
/// workspaces together.
///
/// # Errors
/// The run is not eligible or has another status, or AWS does not answer. After any error, the state machine asks a person.
pub async fn review(
    context: &StepContext<'_>,
    reviewers: &dyn Reviewers,
    run: &RunId,
    most_per_day: Option<NonZeroU32>,
) -> Result<Guarded, Error> {
    let StepContext { store, objects, now, .. } = *context;
    let row = RunRow::load(store, run).await?;
    let in_shadow = row.run.is_reviewed_in_shadow();
    let route = if in_shadow {
        shadow_reviews::is_done(store, &row.run).await?.then_some(Route::Ask)
    } else {
        recorded_route(&row.run)?
    };
    if let Some(route) = route {
        return Ok(Guarded::by(route, &row.run, now));
    }
    let EligiblePlan { eligible, spec, projection } = EligiblePlan::load(objects, &row.run).await?;

    let started = Instant::now();
    let reviewer = reviewers.of(&row.run.workspace, run, &spec.reviewer);
    let account = common_account(&row.run.providers, row.run.account());
    let submission =
        Submission { projection: &projection, policy: &spec.review_policy, account, question: Question::Verdict };
    let report = ask_once(store, &*reviewer, &row.run, &eligible, submission, now).await?;
    // A model takes seconds. The time of the record is the time after its answer.
    let now = after(now, started.elapsed());
    let (mut record, verdict) = record_of(reviewer.binding(), report, submission, now);
    record.rules = spec.reviewer.rules().map(|rules| rules.digest());

    if in_shadow {
        shadow_reviews::record(store, &row.run, record).await?;
        return Ok(Guarded::by(Route::Ask, &row.run, now));
    }
    commit(store, run.as_str(), async || {
        let mut row = RunRow::load(store, run).await?;
        if let Some(route) = recorded_route(&row.run)? {
            return Ok(Attempt::Done(Guarded::by(route, &row.run, now)));
        }
        let ground = match &verdict {
            Some(verdict) => {
                ground(&StepContext { now, ..*context }, &row.run, &eligible, verdict, most_per_day).await?
            }
            None => Ground::AskPerson(Cause::Escalated),
        };
        let mut record = record.clone();
        if let (None, Ground::AskPerson(cause)) = (record.cause, &ground) {
            record.cause = Some(*cause);
        }
        row.run.review = Some(record.clone());
        row.run.updated_at = now;
        let event = EventKind::Reviewed { review: record };
        match ground {
            Ground::Approve(ground, spent) => {
                let approved = approve_automatically(store, row, *ground, event, now).await?;
                Ok(approved.with(spent).map(|run| Guarded::by(Route::Approved, &run, now)))
            }
            Ground::AskPerson(_) => {
                let writes = row.put_with_event(store, now, &Actor::gate("review"), event).await?;
                Ok(Attempt::Write(writes, Guarded::by(Route::Ask, &row.run, now)))
            }
        }
    })
    .await
}

/// Rounds down, as the clock does. Otherwise the next step could record an earlier time than the decision.
pub(crate) fn after(now: Timestamp, elapsed: Duration) -> Timestamp {
    now.plus_seconds(u32::try_from(elapsed.as_secs()).unwrap_or(u32::MAX))
}

/// The next state of a run whose review is recorded already.
fn recorded_route(run: &Run) -> Result<Option<Route>, Error> {
    match run.status {
        Status::Approved => Ok(Some(Route::Approved)),
        Status::Reviewing => Ok(run.review.is_some().then_some(Route::Ask)),
        status => Err(Error::not_ready(status)),
    }
}

/// The record of a report, and the verdict if the report has a valid one. The names and texts of the report are untrusted.
pub(crate) fn record_of(
    binding: &str,
    report: Report,
    submission: Submission<'_>,
    now: Timestamp,
) -> (ReviewRecord, Option<Verdict>) {
    let projection = Digest::of(submission.projection);
    let mut record = ReviewRecord::escalated(binding, Cause::Escalated, projection, now);
    if report.prompt.is_some() {
        record.policy = Some(Digest::of(submission.policy.as_bytes()));
        record.attempts = Some(report.attempts);
        record.milliseconds = Some(report.milliseconds);
    }
    record.model = report.model.map(ModelRecord::bounded);
    record.prompt = report.prompt;
    record.tokens = report.tokens;
    if let Some(message) = &report.provider_message {
        record.add_provider_message(message);
    }
    let parse = |text: String| {
        let view = RedactedPlanView::parse(submission.projection).map_err(|_| Cause::SubmissionMalformed)?;
        let addresses = view.resources.iter().map(|resource| resource.address.as_ref());
        Verdict::parse_untrusted(text.as_bytes(), addresses).map_err(|error| Cause::from(&error))
    };
    match report.answer.and_then(parse) {
        Ok(verdict) => {
            record.take(&verdict);
            (record, Some(verdict))
        }
        Err(cause) => {
            record.cause = Some(cause);
            (record, None)
        }
    }
}

/// Whether a reviewed run is approved automatically.
enum Ground {
    /// With the writes that count the approval, on condition that no pause has begun.
    Approve(Box<AutomaticGround>, Vec<Write>),
    AskPerson(Cause),
}

/// Checks everything that an automatic approval needs.
async fn ground(
    context: &StepContext<'_>,
    run: &Run,
    eligible: &Eligible,
    verdict: &Verdict,
    most_per_day: Option<NonZeroU32>,
) -> Result<Ground, Error> {
    let StepContext { store, now, .. } = *context;
    if verdict.decision() != Judgement::Approve {
        return Ok(Ground::AskPerson(Cause::Escalated));
    }
    if run.plan_expired(now) {
        return Ok(Ground::AskPerson(Cause::PlanExpired));
    }
    let (workspace, unchanged) = workspace_and_check(store, &run.workspace).await?;
    let Some(proof) = AutomaticApproval::of(eligible, verdict, workspace.approves_automatically()) else {
        return Ok(Ground::AskPerson(Cause::AutomaticApprovalOff));
    };
    let store: &dyn Store = &PrefetchedStore::of(store, &[lock_key(&run.workspace), pause_key(&run.workspace)]).await?;
    let lock = LockRow::load(store, &run.workspace).await?;
    if active_freeze(store, &lock).await?.is_some() {
        return Ok(Ground::AskPerson(Cause::Frozen));
    }
    // The plan, the guardrails and the review used the pinned configuration.
    if run.pinned.as_ref().is_none_or(|pinned| !pinned.spec.plans_like(&workspace)) {
        return Ok(Ground::AskPerson(Cause::ConfigurationChanged));
    }
    let pause = WorkspacePause::load(store, &run.workspace).await?;
    if pauses::why_not_auto_approved(store, &pause, run).await?.is_some() {
        return Ok(Ground::AskPerson(Cause::Paused));
    }
    let Some(mut writes) = approval_budget::spend(store, run, &workspace, most_per_day, now).await? else {
        return Ok(Ground::AskPerson(Cause::BudgetUsed));
    };
    writes.push(pause.check());
    Ok(Ground::Approve(Box::new(AutomaticGround { proof, unchanged: [unchanged, lock.check()] }), writes))
}
