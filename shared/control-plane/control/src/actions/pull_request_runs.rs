//! The runs of pull requests: proposed by their commands, and ended when a new push replaces them.

use plangate_api::{ErrorCode, ProposeRequest, PullRequestCommit};
use plangate_base::digest::Digest;
use plangate_base::ids::{Person, RequestId, RunId, WorkspaceId};
use plangate_base::purpose::{PullRequest, Purpose};
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, PlanOptions};
use plangate_records::audit::EventKind;
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;
use plangate_records::run::provenance::Provenance;
use plangate_records::run::{Actor, Origin, Proposer, Run};
use plangate_records::settings::grant::Action;

use crate::access::Caller;
use crate::actions::apply_check;
use crate::actions::cancel::cancel_if_open;
use crate::actions::on_merge::{self, Merge, MergeResult, MergedPlan};
use crate::actions::propose::{Channel, earlier, permit, permit_urgent, propose_as, require_engine, require_own_state};
use crate::approvals::candidates::Candidates;
use crate::context::StepContext;
use crate::documents::known_workspace;
use crate::error::{Error, Refusal};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, RunRow};
use crate::waiting::apply_hours::run_must_wait;
use crate::waiting::queue::wake;
use crate::workspaces::apply_history::ApplyHistory;

/// Proposes a plan-only run from the bundle of an earlier one.
pub async fn plan_again(
    context: &StepContext<'_>,
    bucket: &str,
    caller: &Caller,
    plan: &Run,
    request: &RequestId,
) -> Result<Run, Error> {
    plan_only(context, bucket, caller, &Basis::of(plan), request).await
}

/// Proposes a plan-only run from a bundle of the pipeline.
pub async fn plan_only(
    context: &StepContext<'_>,
    bucket: &str,
    caller: &Caller,
    basis: &Basis,
    request: &RequestId,
) -> Result<Run, Error> {
    let proposal = BundleProposal {
        kind: Kind::PlanOnly,
        request,
        after: &[],
        proposer: caller.to_proposer(),
        provenance: Provenance::default(),
        merged_plan: None,
    };
    propose_bundle_of(context, bucket, caller, basis, proposal).await
}

/// What a run of a pull request plans: a bundle that the pipeline has uploaded.
#[derive(Debug, Clone)]
pub struct Basis {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The digest of the bundle.
    pub bundle: Digest,
    /// The options of the plan.
    pub options: PlanOptions,
    /// The reason and the commit.
    pub purpose: Option<Purpose>,
    /// The run that had this bundle before. The first apply of a merge can have none.
    pub derived_from: Option<RunId>,
}

impl Basis {
    fn of(run: &Run) -> Self {
        Self {
            workspace: run.workspace.clone(),
            bundle: run.bundle.digest,
            options: run.options.clone(),
            purpose: run.purpose.as_deref().cloned(),
            derived_from: Some(run.id.clone()),
        }
    }

    /// The basis of a finished plan-only run, or of an apply that a merge has proposed without one and that has ended.
    ///
    /// # Errors
    /// It is another run.
    pub fn to_apply(run: &Run) -> Result<Self, Refusal> {
        let is_finished = run.has_preview() || run.status == Status::NoChanges || run.lacks_outputs();
        let is_usable = match run.is_preview() {
            // An option is the way out if the ordinary plan fails.
            true => is_finished || !run.options.is_default(),
            false => run.is_from_forge() && (run.status.is_terminal() || run.cancel.is_some()),
        };
        if is_usable {
            return Ok(Self::of(run));
        }
        let message = format!("`{}` is not a finished plan-only run: its status is `{}`", run.id, run.status);
        Err(Refusal::new(ErrorCode::InvalidRequest, message))
    }
}

/// What an applicable run is made of.
#[derive(Debug, Clone)]
pub struct ApplyRequest {
    /// What is planned and applied.
    pub basis: Basis,
    /// The people behind the change, as far as they have principals.
    pub changed_by: Vec<Person>,
    /// Whether one of them has no principal.
    pub has_unknown_person: bool,
    /// The same request again returns the same run.
    pub request: RequestId,
    /// The pull request, and what the run repeats.
    pub provenance: Provenance,
    /// The runs that have to succeed first.
    pub after: Vec<RunId>,
    /// The run of the pull request that a merge applies in place of a new one, if it can.
    pub merged_plan: Option<MergedPlan>,
}

/// Proposes an applicable run from a bundle of the pipeline. The people behind the change count as proposers. If one of them has no
/// principal, two people must approve.
pub async fn apply(
    context: &StepContext<'_>,
    bucket: &str,
    caller: &Caller,
    request: &ApplyRequest,
) -> Result<Run, Error> {
    let mut changed_by = request.changed_by.clone();
    changed_by.sort();
    changed_by.dedup();
    let proposer = Proposer { unknown_person: request.has_unknown_person, changed_by, ..caller.to_proposer() };
    let proposal = BundleProposal {
        kind: Kind::Applicable,
        request: &request.request,
        after: &request.after,
        proposer,
        provenance: request.provenance.clone(),
        merged_plan: request.merged_plan.as_ref(),
    };
    propose_bundle_of(context, bucket, caller, &request.basis, proposal).await
}

/// What a run of a pull request has besides its [`Basis`].
struct BundleProposal<'a> {
    kind: Kind,
    request: &'a RequestId,
    after: &'a [RunId],
    proposer: Proposer,
    provenance: Provenance,
    merged_plan: Option<&'a MergedPlan>,
}

/// Proposes a run on this basis.
async fn propose_bundle_of(
    context: &StepContext<'_>,
    bucket: &str,
    caller: &Caller,
    basis: &Basis,
    proposal: BundleProposal<'_>,
) -> Result<Run, Error> {
    let BundleProposal { kind, request, after, proposer, mut provenance, merged_plan } = proposal;
    permit(caller, &basis.workspace, &basis.options)?;
    if caller.is_bot() && !caller.proposes_own_merge(&basis.workspace) {
        let message = format!("`{}` is a bot, and only people can propose runs in a pull request", caller.person());
        return Err(Refusal::new(ErrorCode::InvalidRequest, message).into());
    }
    let workspace = known_workspace(context.store, &basis.workspace).await?;
    if workspace.pull_requests.is_none() {
        let message = format!("the workspace `{}` no longer has `pull_requests` in its settings", workspace.name);
        return Err(Refusal::new(ErrorCode::InvalidRequest, message).into());
    }
    require_engine(&workspace, &basis.options)?;
    if kind == Kind::Applicable {
        require_own_state(&workspace)?;
    }
    let needs_second_person = workspace.distinct_approver && !workspace.approves_automatically();
    if kind == Kind::Applicable && (needs_second_person || provenance.urgent.is_some()) {
        let people = Candidates::load(context.store, context.now).await?.of(context.store, &basis.workspace).await?;
        let lacks_approver = match provenance.pull_request.as_ref().filter(|source| !source.merges.is_empty()) {
            Some(source) => source.merges.iter().any(|merge| people.is_subset(&merge.people)),
            None => people.iter().all(|person| proposer.includes(person)),
        };
        if lacks_approver {
            let commands_only = people.contains(caller.person()) && !proposer.changed_by.contains(caller.person());
            let way_out = match commands_only {
                true => "Someone else has to post the command, such as an author of the pull request",
                false => "Add another approver, or revert the merge that nobody can approve",
            };
            let message = format!("nobody would be allowed to approve an apply proposed by {proposer}. {way_out}");
            return Err(Refusal::new(ErrorCode::DistinctApproverRequired, message).into());
        }
    }
    let proposal = ProposeRequest {
        request_id: request.clone(),
        workspace: basis.workspace.clone(),
        kind,
        bundle: basis.bundle,
        origin: Origin::Ci,
        derived_from: basis.derived_from.clone(),
        on_behalf_of: None,
        options: basis.options.clone(),
        // The pull request's title does not say that everything is destroyed.
        purpose: basis.purpose.clone().map(|purpose| match basis.options.destroy {
            true => Purpose { message: None, ..purpose },
            false => purpose,
        }),
        make_current: provenance.makes_current,
        rollback: false,
        undo_drift: false,
        urgent: provenance.urgent.clone(),
        cancel_waiting: provenance.cancels_waiting,
        after: after.to_vec(),
        on_merge: None,
    };
    permit_urgent(caller, &proposal, &proposer)?;
    let after = earlier(context, caller, &proposal).await?;
    // Only now, so that such a merge has passed every check that any other one does.
    if let Some(plan) = merged_plan {
        let merge = Merge {
            request: &proposal,
            provenance: &provenance,
            proposer: &proposer,
            actor: caller.actor(),
            after: &after,
        };
        match Box::pin(on_merge::propose_merge(context, plan, &merge)).await? {
            MergeResult::Proposed(run) => return Ok(*run),
            MergeResult::NeedsFreshRun(cause) => {
                if cause.is_some()
                    && let Some(source) = &mut provenance.pull_request
                {
                    source.reviewed = Some(plan.run.clone());
                    source.outdated = cause;
                }
            }
        }
    }
    let channel = Channel::PullRequest { bucket, provenance: &provenance };
    let run = id_of_request(caller.person(), request, context.now);
    propose_as(context, channel, &proposal, (&proposer, caller.actor()), &after, &run).await
}

/// A request has one id for each person, so the run's id is as unique.
fn id_of_request(person: &Person, request: &RequestId, now: Timestamp) -> RunId {
    let name = format!("{person}/{}", request.as_str());
    RunId::new(now, Digest::of(name.as_bytes()).raw().first_chunk().copied().unwrap_or_default())
}

/// Plans the bundle of a pipeline's `plan` again, so that the merge of `commit` can apply it. The pipeline stays the proposer, because
/// it made the bundle. So whoever asks for the plan can still approve it.
pub async fn plan_for_merge(
    context: &StepContext<'_>,
    bucket: &str,
    actor: &Actor,
    plan: &Run,
    commit: PullRequestCommit,
    request: &RequestId,
) -> Result<Run, Error> {
    let proposal = ProposeRequest {
        request_id: request.clone(),
        workspace: plan.workspace.clone(),
        kind: Kind::Applicable,
        bundle: plan.bundle.digest,
        origin: Origin::Ci,
        derived_from: Some(plan.id.clone()),
        on_behalf_of: None,
        options: PlanOptions::default(),
        purpose: plan.purpose.as_deref().cloned(),
        make_current: false,
        rollback: false,
        undo_drift: false,
        urgent: None,
        cancel_waiting: false,
        after: Vec::new(),
        on_merge: Some(commit),
    };
    let channel = Channel::PullRequest { bucket, provenance: &Provenance::default() };
    let run = id_of_request(&plan.proposer.person, request, context.now);
    propose_as(context, channel, &proposal, (&plan.proposer, actor), &[], &run).await
}

/// Proposes the run that removes the state lock with this ID. It belongs to the workspace, so it takes the place of no run of the pull request.
pub async fn remove_state_lock(
    context: &StepContext<'_>,
    bucket: &str,
    caller: &Caller,
    (workspace, lock): (&WorkspaceId, &str),
    asked_in: Option<PullRequest>,
    request: &RequestId,
) -> Result<Run, Error> {
    let basis = Basis {
        workspace: workspace.clone(),
        bundle: Digest::of(b""),
        options: PlanOptions::unlocking(lock),
        purpose: asked_in.map(|url| Purpose { pull_request: Some(url), ..Purpose::default() }),
        derived_from: None,
    };
    let proposal = BundleProposal {
        kind: Kind::Applicable,
        request,
        after: &[],
        proposer: caller.to_proposer(),
        provenance: Provenance::default(),
        merged_plan: None,
    };
    propose_bundle_of(context, bucket, caller, &basis, proposal).await
}

/// Cancels a run that a new push or the end of its pull request has replaced. A run whose apply has begun, or that has ended, stays as it is.
pub async fn end_replaced(context: &StepContext<'_>, run: &RunId, why: &str) -> Result<(), Error> {
    if on_merge::set_aside(context, run, Outdated::Replaced).await?.status.is_terminal() {
        return Ok(());
    }
    cancel_if_open(context, &Actor::gate("pull-requests"), run, why).await
}

/// Records that the forge still allows the apply of an approved run, and resumes the run. After the merge, it reserves nothing.
pub async fn verify(context: &StepContext<'_>, run: &RunId, is_merged: bool) -> Result<(), Error> {
    let StepContext { store, workflow, now, .. } = *context;
    let token = commit(store, run.as_str(), async || {
        let mut row = RunRow::load(store, run).await?;
        // After a freeze or the hours, the answer would be old.
        if row.run.status != Status::Approved || run_must_wait(store, &row.run, now).await? {
            return Ok(Attempt::Done(None));
        }
        // The check comes first, because the answer of the forge would run out during it.
        if !Box::pin(apply_check::advance(context, &row.run, "pull-requests")).await? {
            return Ok(Attempt::Done(None));
        }
        if let Some(source) = row.run.pull_request_mut() {
            source.verified_at = Some(now);
            source.merged |= is_merged;
        }
        Ok(Attempt::Write(vec![row.put()?], row.token))
    })
    .await?;
    if let Some(token) = token {
        wake(workflow, run, &token).await;
    }
    Ok(())
}

/// Ends the reservation of a workspace for a pull request, if it has it: because `by` unlocks it, or else because of the merge.
pub async fn end_reservation(
    context: &StepContext<'_>,
    workspace: &WorkspaceId,
    id: &PullRequestId,
    by: Option<&Caller>,
) -> Result<(), Error> {
    let StepContext { store, now, .. } = *context;
    by.map(|caller| caller.require(Action::Propose, Some(workspace))).transpose()?;
    let actor = by.map_or_else(|| Actor::gate("pull-requests"), |caller| caller.actor().clone());
    commit(store, workspace.as_str(), async || {
        let mut history = ApplyHistory::load(store, workspace).await?;
        if !history.release(id) {
            return Ok(Attempt::Done(()));
        }
        let mut ledger = ChainRow::of_workspace(store, workspace).await?;
        ledger.append(now, &actor, EventKind::ReservationEnded { pull_request: id.clone(), merged: by.is_none() })?;
        let mut writes = ledger.writes()?;
        writes.push(history.put(workspace)?);
        Ok(Attempt::Write(writes, ()))
    })
    .await
}
