//! Approving and rejecting a run: one function for the API and for Slack, and one for every approval, automatic ones included
//! (`R45`-`R48`, `R51`).

use plangate_api::{DecisionRequest, ErrorCode};
use plangate_auto_approval::{AutomaticApproval, is_auto_approved};
use plangate_base::digest::Digest;
use plangate_base::display::list_some;
use plangate_base::ids::{DocumentId, RunId};
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_records::audit::{ChainHead, EventKind, ShownFindings};
use plangate_records::protocol::approvers::SignedApproval;
use plangate_records::run::approval_rights::{ApprovalRights, Approver};
use plangate_records::run::approvers::MissingApproval;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;
use plangate_records::run::{Actor, CancelRecord, Choice, DecisionRecord, Run, Surface};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::access::{Caller, hide_missing_run};
use crate::actions::cancel::cancel_unless_begun;
use crate::approvals::agreements::Count;
use crate::approvals::{agreements, candidates, shown_findings, signed_approvals};
use crate::context::StepContext;
use crate::documents::workspace_and_check;
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Store, Write};
use crate::runs::terminate::{Termination, terminate};
use crate::table::keys::{config_key, decision_key, global_freeze_key, lock_key, shown_findings_key};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;
use crate::table::rows::{ChainRow, LockRow, RunRow};
use crate::waiting::apply_hours::applies_from;
use crate::waiting::freeze_state;
use crate::waiting::freeze_state::active_freeze;
use crate::waiting::queue::wake;
use crate::written_text::to_words;

/// Decides on a run on behalf of `caller`. The first decision that the table accepts is effective (`R46`); a later one is
/// recorded and refused, except that a rejection cancels an approved run until its apply has begun. If the policy asks for several people, the approval that completes their number is the decision, and those
/// before it are recorded and refused with `approvals-missing`. So is each approval of a run that awaits its merge.
pub async fn decide(
    context: &StepContext<'_>,
    caller: &Caller,
    run: &RunId,
    request: &DecisionRequest,
    surface: Surface,
) -> Result<(Run, DecisionRecord), Error> {
    let decision = decision(caller, request, surface, context.now)?;
    decide_with(context, caller, run, decision, request.signed.as_ref()).await
}

/// The record of a decision that was made at `at`.
pub(crate) fn decision(
    caller: &Caller,
    request: &DecisionRequest,
    surface: Surface,
    at: Timestamp,
) -> Result<DecisionRecord, Refusal> {
    let (choice, projection) = (request.decision, request.projection);
    let reason = match &request.reason {
        Some(text) => Some(to_words("reason", text)?),
        None if choice == Choice::Reject => {
            return Err(Refusal::new(ErrorCode::InvalidRequest, "a rejection needs a `reason`"));
        }
        None => None,
    };
    if choice == Choice::Approve && request.signed.is_some() && reason != request.reason {
        let message = "the `reason` of this signed approval contains a credential: remove it, and approve again";
        return Err(Refusal::new(ErrorCode::InvalidRequest, message));
    }
    Ok(DecisionRecord { choice, by: caller.actor().clone(), surface, projection, reason, signed_with: None, at })
}

/// What one call has done with the run.
enum Taken {
    /// The decision is effective. With the token, the execution of the run can be woken.
    Decided(Run, Option<String>),
    /// The approval is recorded, and further people must approve.
    Agreed { run: Run, missing: Vec<MissingApproval> },
}

/// As [`decide`]. The time of `decision` may be earlier than the call: Slack may deliver the same action again.
pub(crate) async fn decide_with(
    context: &StepContext<'_>,
    caller: &Caller,
    run: &RunId,
    decision: DecisionRecord,
    signed: Option<&SignedApproval>,
) -> Result<(Run, DecisionRecord), Error> {
    let StepContext { store, workflow, .. } = *context;
    let attempt = async || try_decision(context, caller, run, &decision, signed).await;
    let taken = commit(store, caller.identity(), attempt).await.map_err(hide_missing_run)?;
    let (decided, token) = match taken {
        Taken::Decided(run, token) => (run, token),
        Taken::Agreed { run, missing } => {
            return Err(agreements::refusal(store, caller, &run, &missing).await?.into());
        }
    };
    if let Some(token) = &token {
        wake(workflow, run, token).await;
    }
    let decision = decided.decision.clone().filter(|stored| stored.choice == decision.choice).unwrap_or(decision);
    Ok((decided, decision))
}

/// Checks the conditions of a decision, in this order.
async fn try_decision(
    context: &StepContext<'_>,
    caller: &Caller,
    run: &RunId,
    decision: &DecisionRecord,
    signed: Option<&SignedApproval>,
) -> Result<Attempt<Taken>, Error> {
    let now = context.now;
    let (store, mut row) = PrefetchedStore::load_run(context.store, run).await?;

    // First, because every later refusal tells something about the run, and is written to its audit log.
    caller.require(Action::Approve, Some(&row.run.workspace))?;

    let token = row.token.clone();
    let (projection, unseen_findings) = named_plan(&row.run, decision);
    let mut decision = DecisionRecord { projection, ..decision.clone() };
    let verified = signed_approvals::verify(&row.run, caller, &decision, signed, now);
    decision.signed_with = verified.as_ref().ok().cloned().flatten();

    // An earlier attempt was committed, and its answer was lost. The next step would refuse it as `already-decided`.
    if row.run.decision.as_ref() == Some(&decision) {
        return Ok(Attempt::Done(Taken::Decided(row.run, token)));
    }

    if decision.choice == Choice::Reject
        && let Some(canceled) =
            Box::pin(cancel_approved(&StepContext { store: &store, ..*context }, &row, &decision)).await?
    {
        return Ok(canceled.map(|run| Taken::Decided(run, token)));
    }

    // The present settings say who can approve, so a change of them counts at once.
    let workspace = row.run.workspace.clone();
    let settings = config_key(DocumentKind::Workspace, workspace.as_str());
    store.prefetch(&[lock_key(&workspace), settings, shown_findings_key(run)]).await?;
    let (spec, unchanged) = workspace_and_check(&store, &workspace).await?;
    let rights = ApprovalRights::of(&row.run, Some(&spec));

    // The decision must name this plan with all its findings, and come from somebody who can make it.
    let unseen = || unseen_refusal(&row.run, caller, &decision, unseen_findings);
    if let Some(refusal) = refusal(&row.run, caller, &decision, rights, now).or_else(unseen).or(verified.err()) {
        record_without_effect(&store, &row.run, &decision, refusal.reason, now).await?;
        return Err(with_approvers(&store, caller, &row.run, refusal).await?.into());
    }

    // Before the remaining conditions: stopping a change is safe even during a freeze.
    let shown = shown_findings::load(&store, &row.run, unseen_findings).await?;
    if decision.choice == Choice::Reject {
        row.run.decision = Some(decision.clone());
        let mut termination = Termination::new(Status::Rejected, decision.by.clone());
        termination.events.push(EventKind::Decided { decision: decision.clone(), shown });
        termination.writes.extend([put_decision(run, &decision)?, unchanged]);
        return Ok(terminate(&store, row, termination, context).await?.map(|ended| Taken::Decided(ended.run, token)));
    }

    // Before it is counted, so that a refused approval never helps to complete a later one.
    let lock = LockRow::load(&store, &workspace).await?;
    if let Some(refusal) = why_not_approvable(&store, &row.run, &spec, &lock, now).await? {
        record_without_effect(&store, &row.run, &decision, refusal.reason, now).await?;
        return Err(refusal.into());
    }

    // Only the approval that completes the required number decides. Before a merge, none does.
    let signature = signed_approvals::write(&store, run, &decision, signed).await?;
    if row.run.counts_approvals() || row.run.awaits_merge() {
        let count = Count::of(&store, &row.run, &decision, rights).await?;
        if !count.missing.is_empty() || row.run.awaits_merge() {
            let agreed = count.record(&store, row, signature, shown, now).await?;
            return Ok(agreed.map(|(run, missing)| Taken::Agreed { run, missing }));
        }
        row.run.agreements = count.earlier;
    }

    let unchanged = [unchanged, lock.check()];
    let approval = Approval { decision: &decision, signature, shown, reviewed: None, unchanged };
    Ok(approve(&store, row, approval, now).await?.map(|run| Taken::Decided(run, token)))
}

/// The transaction with which a rejection stops a run that somebody has approved before. The approval stays the run's decision (`R46`),
/// so the run ends as canceled. `None` if the run is not approved, or its apply has begun.
async fn cancel_approved(
    context: &StepContext<'_>,
    row: &RunRow,
    rejection: &DecisionRecord,
) -> Result<Option<Attempt<Run>>, Error> {
    let cancel =
        CancelRecord { by: rejection.by.clone(), reason: rejection.reason.clone(), at: rejection.at, rejects: true };
    // An earlier attempt was committed, and its answer was lost.
    if row.run.decision.is_some() && row.run.cancel.as_ref() == Some(&cancel) {
        return Ok(Some(Attempt::Done(row.run.clone())));
    }
    if !matches!(row.run.status, Status::Approved | Status::Applying) {
        return Ok(None);
    }

    let ended = cancel_unless_begun(context, row.clone(), cancel).await?;
    Ok(ended.map(|ended| ended.map(|ended| ended.run)))
}

/// Why the workspace takes no approval of this run now, from anybody.
async fn why_not_approvable(
    store: &PrefetchedStore<'_>,
    run: &Run,
    spec: &WorkspaceSpec,
    lock: &LockRow,
    now: Timestamp,
) -> Result<Option<Refusal>, Error> {
    // Permissions in the workspace are about its present infrastructure.
    if run.pinned.as_ref().is_some_and(|pinned| pinned.spec.state != spec.state) {
        let message = "the workspace's `state` setting has changed since this plan was made";
        return Ok(Some(Refusal::new(ErrorCode::PlanExpired, message)));
    }

    // The global freeze is read after the lock, because the transaction checks the lock, but not that freeze.
    store.prefetch(&[global_freeze_key(), config_key(DocumentKind::Policy, spec.policy.as_str())]).await?;
    if let Some(freeze) = active_freeze(store, lock).await? {
        return Ok(Some(freeze_state::refusal(&freeze)));
    }
    never_applied(store, run, &spec.policy, now).await
}

/// The refusal of an approval that could have no effect, because the plan expires before applies are allowed again.
async fn never_applied(
    store: &dyn Store,
    run: &Run,
    policy: &DocumentId,
    now: Timestamp,
) -> Result<Option<Refusal>, Error> {
    let Some(from) =
        applies_from(store, policy, now).await?.filter(|from| run.keeps_hours() && run.plan_expired(*from))
    else {
        return Ok(None);
    };
    let expires_at = run.plan.as_ref().map(|plan| plan.expires_at);
    let message = format!("this workspace allows no apply before {from}, and the plan expires before then");
    let details = serde_json::json!({ "applies_from": from, "expires_at": expires_at });
    Ok(Some(Refusal::new(ErrorCode::OutsideHours, message).with(details)))
}

/// The redacted plan that `decision` names, and how many late findings of the run it does not cover.
fn named_plan(run: &Run, decision: &DecisionRecord) -> (Digest, u64) {
    let named = decision.projection;
    match run.projection.as_ref().zip(run.findings_unseen_with(named)) {
        Some((projection, unseen)) => (projection.object.digest, unseen),
        None => (named, 0),
    }
}

/// The refusal of an approval that does not cover the newest `unseen` findings. It shows them, and the command that does.
fn unseen_refusal(run: &Run, caller: &Caller, decision: &DecisionRecord, unseen: u64) -> Option<Refusal> {
    const MAX_NAMED_FINDINGS: usize = 3;
    if unseen == 0 || decision.choice == Choice::Reject {
        return None;
    }
    let mut message = "the run has a new finding that your approval does not cover".to_owned();
    if !caller.may(Action::Read, Some(&run.workspace)) {
        message += "; approve from the updated Slack message or pull request comment";
        return Some(Refusal::new(ErrorCode::ProjectionMismatch, message));
    }

    let findings = run.findings().iter().take(usize::try_from(unseen).unwrap_or(usize::MAX));
    let texts = findings.map(|one| format!("`{}`: {}", one.reason, one.path.as_deref().unwrap_or_default()));
    let command = format!("plangate approve {} --projection {}", run.id, run.digest_to_approve(decision.projection));
    let version = if run.approvers().is_some() { " with CLI 0.6 or newer" } else { "" };
    message += &format!(" ({}). To approve it anyway, run `{command}`{version}", list_some(texts, MAX_NAMED_FINDINGS));
    Some(Refusal::new(ErrorCode::ProjectionMismatch, message).with(serde_json::json!({ "command": command })))
}

/// What an automatic approval is based on.
pub(crate) struct AutomaticGround {
    /// The proof that the run is eligible, the reviewer approved it, and its workspace allows automatic approval.
    pub(crate) proof: AutomaticApproval,
    /// The conditions that the workspace's configuration and lock have not changed since the proof was made.
    pub(crate) unchanged: [Write; 2],
}

/// Approves a run automatically (`R34`). `row` has the review, and `reviewed` is its event in the same transaction.
pub(crate) async fn approve_automatically(
    store: &dyn Store,
    mut row: RunRow,
    ground: AutomaticGround,
    reviewed: EventKind,
    now: Timestamp,
) -> Result<Attempt<Run>, Error> {
    let AutomaticGround { proof: _proof, unchanged } = ground;
    let invalid = |error: &str| Error::RecordInvalid { what: "an auto-approvable run", error: error.to_owned() };
    let projection = row.run.projection.as_ref().ok_or_else(|| invalid("it has no redacted plan"))?.object.digest;
    let decision = DecisionRecord {
        choice: Choice::Approve,
        by: Actor::Automatic,
        surface: Surface::Automatic,
        projection,
        reason: None,
        signed_with: None,
        at: now,
    };
    if let Some(refusal) = not_decidable(&row.run, Status::Reviewing, projection, now) {
        return Err(refusal.into());
    }
    // Those from before a merge were too few, and have no part in this decision.
    row.run.agreements.clear();
    // `authorize` makes the same check.
    let mut after = row.run.clone();
    after.decision = Some(decision.clone());
    if !is_auto_approved(&after) {
        return Err(invalid("it does not meet the conditions for auto-approval"));
    }
    let approval = Approval { decision: &decision, signature: None, shown: None, reviewed: Some(reviewed), unchanged };
    approve(store, row, approval, now).await
}

/// The write that stores a run's only decision.
fn put_decision(run: &RunId, decision: &DecisionRecord) -> Result<Write, Error> {
    Ok(Write::Put(Item::new(decision_key(run, &decision.by), rows::write("a decision", decision)?)))
}

struct Approval<'a> {
    decision: &'a DecisionRecord,
    /// The write of the signed approval, if the run needs one.
    signature: Option<Write>,
    shown: Option<ShownFindings>,
    /// The event of the review, if the approval is automatic.
    reviewed: Option<EventKind>,
    /// The conditions that the workspace's configuration and lock have not changed.
    unchanged: [Write; 2],
}

/// The transaction that approves a run: the decision, the status and the events.
async fn approve(
    store: &dyn Store,
    mut row: RunRow,
    approval: Approval<'_>,
    now: Timestamp,
) -> Result<Attempt<Run>, Error> {
    let Approval { decision, signature, shown, reviewed, unchanged } = approval;
    row.run.decision = Some(decision.clone());
    row.run.step(Status::Approved, now)?;
    let mut chain = ChainRow::of_run(store, &row.run.id).await?;
    if let Some(event) = reviewed {
        chain.append(now, &Actor::gate("review"), event)?;
    }
    chain.append(now, &decision.by, EventKind::Decided { decision: decision.clone(), shown })?;
    chain.list(&row.run);
    let mut writes = vec![row.put()?, put_decision(&row.run.id, decision)?];
    writes.extend(signature);
    writes.extend(unchanged);
    writes.extend(chain.writes()?);
    Ok(Attempt::Write(writes, row.run))
}

/// Why nobody can decide on `projection`, if so. The run must have the status `from`.
fn not_decidable(run: &Run, from: Status, projection: Digest, now: Timestamp) -> Option<Refusal> {
    if run.kind == Kind::PlanOnly {
        return Some(Refusal::new(
            ErrorCode::RunPlanOnly,
            "a plan-only run is never applied, so it cannot be approved or rejected",
        ));
    }
    if let Some(decision) = &run.decision {
        let by = decision.by.name();
        let choice = if decision.choice == Choice::Approve { "approved" } else { "rejected" };
        let state = if run.status.is_terminal() { "it has finished with the status" } else { "it is" };
        let message = format!("`{by}` {choice} this run at {}, and {state} `{}`", decision.at, run.status);
        let details = serde_json::json!({ "by": by, "decision": decision.choice, "at": decision.at });
        return Some(Refusal::new(ErrorCode::AlreadyDecided, message).with(details));
    }
    if run.status.is_terminal() {
        return Some(Refusal::new(ErrorCode::RunEnded, why_ended(run)));
    }
    if run.status != from {
        return Some(Refusal::new(
            ErrorCode::NotAwaitingApproval,
            format!("the run is not awaiting approval: its status is `{}`", run.status),
        ));
    }
    if run.plan_expired(now) {
        return Some(Refusal::new(ErrorCode::PlanExpired, "the plan has expired"));
    }
    if run.projection.as_ref().map(|recorded| recorded.object.digest) != Some(projection) {
        let message = format!("the digest `{projection}` does not match the run's redacted plan");
        return Some(Refusal::new(ErrorCode::ProjectionMismatch, message));
    }
    None
}

/// The status of a run that plangate has ended itself would not tell why.
fn why_ended(run: &Run) -> String {
    let own_cancel = run.cancel.as_ref().filter(|cancel| cancel.by == Actor::gate("pull-requests"));
    match (run.outdated(), own_cancel.and_then(|cancel| cancel.reason.as_ref())) {
        (Some(Outdated::Replaced), _) => {
            "a newer plan has replaced this one, or its pull request was closed".to_owned()
        }
        (Some(cause), _) => format!("this plan is out of date, because {}", cause.clause()),
        (None, Some(reason)) => format!("plangate has ended this run: {reason}"),
        (None, None) => format!("the run has already finished with the status `{}`", run.status),
    }
}

/// Why nobody can approve or reject the plan of `run` now, if so.
pub fn why_closed(run: &Run, now: Timestamp) -> Option<Refusal> {
    let projection = run.projection.as_ref().map_or(run.bundle.digest, |recorded| recorded.object.digest);
    not_decidable(run, Status::AwaitingApproval, projection, now)
}

/// Why this decision is not effective, if so.
fn refusal(
    run: &Run,
    caller: &Caller,
    decision: &DecisionRecord,
    rights: ApprovalRights<'_>,
    now: Timestamp,
) -> Option<Refusal> {
    if let Some(refusal) = not_decidable(run, Status::AwaitingApproval, decision.projection, now) {
        return Some(refusal);
    }
    if decision.choice == Choice::Reject {
        return None;
    }
    let message = rights.refusal(Approver { person: caller.person(), is_bot: caller.is_bot() })?;
    Some(Refusal::new(ErrorCode::DistinctApproverRequired, message))
}

/// Adds the persons who may approve the run to a refusal that asks for another one, if the caller may read the workspace.
async fn with_approvers(store: &dyn Store, caller: &Caller, run: &Run, refusal: Refusal) -> Result<Refusal, Error> {
    if refusal.reason != ErrorCode::DistinctApproverRequired || !caller.may(Action::Read, Some(&run.workspace)) {
        return Ok(refusal);
    }
    let persons = candidates::awaited(store, run, caller.identified_at()).await?;
    Ok(refusal.with(serde_json::json!({ "approvers": persons })))
}

/// Appends a refused decision to the run's chain. The run's record does not change.
async fn record_without_effect(
    store: &dyn Store,
    run: &Run,
    decision: &DecisionRecord,
    reason: ErrorCode,
    now: Timestamp,
) -> Result<(), Error> {
    let mut tried: Option<ChainHead> = None;
    commit(store, run.id.as_str(), async || {
        let mut chain = ChainRow::of_run(store, &run.id).await?;
        if tried.is_some() && chain.head() == tried.as_ref() {
            // An earlier attempt was committed, and its answer was lost.
            return Ok(Attempt::Done(()));
        }
        let event = EventKind::DecisionWithoutEffect { decision: decision.clone(), reason: reason.code().to_owned() };
        chain.append(now, &decision.by, event)?;
        tried = chain.head().cloned();
        Ok(Attempt::Write(chain.writes()?, ()))
    })
    .await
}
