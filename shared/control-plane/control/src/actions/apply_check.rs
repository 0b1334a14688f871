//! A plan misses whatever has changed in the cloud since it was made. So before an older one, or one from before its merge, is applied, a
//! plan-only run has to show the same changes. Only an approved run gets a check, so that begins after the merge and under the lock.
//!
//! That run can only prevent the apply. What is applied is still the plan file that people approved (`R9`).

use plangate_base::display::{list_some, truncate};
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;
use plangate_records::run::{Actor, Origin, Proposer, Run};

use crate::actions::propose::{record_with, start};
use crate::context::StepContext;
use crate::error::Error;
use crate::runs::open::{Proposal, id_after};
use crate::runs::terminate::{Termination, terminate};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;
use crate::waiting::apply_check::{ApplyCheck, CheckResult, awaits_check, causes};
use crate::waiting::apply_hours::run_must_wait;
use crate::waiting::queue::wake;

/// The reason of a cancel has at most 1000 characters.
const MAX_NAMED_ADDRESSES: usize = 3;
const MAX_NAMED_CHANGE_CHARS: usize = 280;

/// What has become of an approved run.
enum Progress {
    /// Its plan is recent, or has passed a check.
    MayApply,
    Waits,
    /// This check is proposed.
    Proposed(Box<Run>),
    /// It has ended, and its execution waits with this token.
    Ended(Box<Run>, Option<String>),
}

/// Whether the apply of an approved run may begin. Otherwise this proposes the check, waits for it, or replaces the run by a fresh one.
pub(crate) async fn advance(context: &StepContext<'_>, run: &Run, function: &str) -> Result<bool, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    if !run.needs_check(now) {
        return Ok(true);
    }

    let actor = Actor::gate(function);
    match commit(store, run.id.as_str(), async || Box::pin(attempt(context, &run.id, &actor)).await).await? {
        Progress::MayApply => return Ok(true),
        Progress::Waits => {}
        Progress::Proposed(check) => start(workflow, &check).await,
        Progress::Ended(ended, token) => {
            // Its execution reads the status, and resumes the runs that have waited for this one.
            if let Some(token) = token {
                wake(workflow, &ended.id, &token).await;
            }
            if let Some(fresh) = ended.fresh_run() {
                start(workflow, &RunRow::load(store, fresh).await?.run).await;
            }
        }
    }
    Ok(false)
}

/// Advances the check that a run waits for, unless it waits for something else too. A run that waits for GitHub or GitLab is left to
/// the reconciler, so that no check runs out while its CI is still busy. `function` names the caller in the audit.
pub(crate) async fn follow(context: &StepContext<'_>, approved: &RunId, function: &str) -> Result<(), Error> {
    let StepContext { store, workflow, now, .. } = *context;
    let RunRow { run, token, .. } = RunRow::load(store, approved).await?;
    let is_due = run.status == Status::Approved
        && !run.awaits_forge(now)
        && awaits_check(store, &run, now).await?
        && !run_must_wait(store, &run, now).await?;
    if is_due
        && advance(context, &run, function).await?
        && let Some(token) = token
    {
        wake(workflow, &run.id, &token).await;
    }
    Ok(())
}

async fn attempt(context: &StepContext<'_>, id: &RunId, actor: &Actor) -> Result<Attempt<Progress>, Error> {
    let StepContext { store, now, .. } = *context;
    let row = RunRow::load(store, id).await?;
    if row.run.status != Status::Approved || row.run.plan_expired(now) {
        return Ok(Attempt::Done(Progress::Waits));
    }
    let Some(last) = ApplyCheck::find(store, id).await? else { return propose(context, row, None, actor).await };
    if last.is_valid(now) {
        return Ok(Attempt::Done(Progress::MayApply));
    }
    if matches!(last.result, Some(CheckResult::Passed { .. })) {
        return propose(context, row, Some(&last), actor).await;
    }

    // `guard` ends the check and records its result at once, so a result that is still missing afterwards never comes.
    let check = RunRow::load(store, &last.run).await?.run;
    if !check.status.is_terminal() {
        return Ok(Attempt::Done(Progress::Waits));
    }
    let (cause, note) = why_outdated(&row.run, &check, last.result.as_ref());
    let token = row.token.clone();
    let mut termination = Termination { note: Some(note), ..Termination::outdated(&row.run, cause, actor.clone()) };
    // The result can have come between the two reads.
    termination.writes.push(last.put(id)?);
    let ended = Box::pin(terminate(store, row, termination, context)).await?;
    Ok(ended.map(|ended| Progress::Ended(Box::new(ended.run), token)))
}

/// The cause, and a clause for people that can follow "because".
fn why_outdated(run: &Run, check: &Run, result: Option<&CheckResult>) -> (Outdated, String) {
    if check.plan.as_ref().zip(run.plan.as_ref()).is_some_and(|(new, old)| new.state != old.state) {
        return (Outdated::OtherState, Outdated::OtherState.clause().to_owned());
    }
    let what = match result {
        Some(CheckResult::OtherChanges { addresses, total, changed_in_cloud }) if !addresses.is_empty() => {
            let causes = causes(changed_in_cloud);
            let named = addresses.iter().take(MAX_NAMED_ADDRESSES).map(|address| match causes.get(address) {
                Some(cause) => truncate(&format!("{address} ({cause})"), MAX_NAMED_CHANGE_CHARS),
                None => address.clone(),
            });
            let more = total.saturating_sub(MAX_NAMED_ADDRESSES as u64);
            let more = if more > 0 { format!(", and for {more} more") } else { String::new() };
            format!("has another change for {}{more}", list_some(named, MAX_NAMED_ADDRESSES))
        }
        Some(CheckResult::NewFinding) => "has a new critical, high or forbidden finding".to_owned(),
        _ if check.status == Status::NoChanges => "has no changes".to_owned(),
        _ if check.status == Status::Planned => "could not be compared".to_owned(),
        _ => "did not finish".to_owned(),
    };
    (Outdated::OtherChanges, format!("the check before the apply, {}, {what}", check.id))
}

async fn propose(
    context: &StepContext<'_>,
    mut row: RunRow,
    last: Option<&ApplyCheck>,
    actor: &Actor,
) -> Result<Attempt<Progress>, Error> {
    let id = id_after(last.map_or(&row.run.id, |last| &last.run), "recheck", context.now);
    row.run.recheck = Some(id.clone());
    if let Some(on_merge) = &mut row.run.on_merge {
        on_merge.recheck = Some(id.clone());
    }
    let writes = vec![row.put()?, ApplyCheck::new(id.clone(), last).put(&row.run.id)?];

    let run = &row.run;
    let proposal = Proposal {
        workspace: &run.workspace,
        kind: Kind::PlanOnly,
        on_merge: None,
        bundle: run.bundle.digest,
        origin: Origin::Ci,
        derived_from: Some(&run.id),
        options: &run.options,
        // It names the pull request, so the end of the check wakes the reconciler.
        purpose: run.purpose.as_deref(),
        provenance: None,
        after: &[],
        proposer: &Proposer::apply_check(),
        actor,
    };
    let proposed = record_with(context, &proposal, run.bundle.clone(), &id, writes).await?;
    Ok(proposed.map(|check| Progress::Proposed(Box::new(check))))
}
