//! Carrying out an accepted command. Each of its actions can be repeated: a crash leads to no second run and no second decision.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{CancelRequest, DecisionRequest, ErrorCode, PullRequestCommit, ReportedResult};
use plangate_base::digest::Digest;
use plangate_base::ids::{RequestId, RunId, WorkspaceId};
use plangate_base::purpose::{Message, Purpose};
use plangate_base::types::PlanOptions;
use plangate_control::access::{Caller, is_pipeline};
use plangate_control::actions::cancel::cancel;
use plangate_control::actions::decide::decide;
use plangate_control::actions::on_merge::MergedPlan;
use plangate_control::actions::propose::permit;
use plangate_control::actions::pull_request_runs::{
    ApplyRequest, Basis, apply, end_reservation, plan_again, plan_for_merge, plan_only, remove_state_lock,
};
use plangate_control::renewals::renew;
use plangate_control::table::metered::emit;
use plangate_control::table::reports::find_uploader;
use plangate_control::table::rows::RunRow;
use plangate_control::{Error, Refusal, StepContext};
use plangate_records::audit::measure::Measurement;
use plangate_records::pull_request::accepted::{AcceptedCommand, Action, BranchBundle, Source};
use plangate_records::pull_request::command::{Command, Verb, listed};
use plangate_records::pull_request::{CommandAnswer, PullRequestId};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::merges::{IncludedMerge, counted_separately};
use plangate_records::run::provenance::{Provenance, PullRequestSource, RepeatedRun};
use plangate_records::run::{Choice, Run, Surface};

use crate::commands::{sentence, with_names};
use crate::inbox::identify_author;
use crate::side_runs::SideProposal;
use crate::situation::{Situation, is_open, reported_runs};
use crate::survey::contents::Contents;

/// What commands are carried out with.
pub(crate) struct CommandExecutor<'a> {
    pub(crate) context: StepContext<'a>,
    /// The name of the exchange bucket.
    pub(crate) bucket: &'a str,
    pub(crate) id: &'a PullRequestId,
    /// What each apply of the command brings.
    pub(crate) contents: &'a BTreeMap<WorkspaceId, Contents>,
    /// The files of each action that has newer ones than the pull request.
    pub(crate) bases: BTreeMap<WorkspaceId, Basis>,
    /// The side runs that can be proposed.
    pub(crate) sides: &'a BTreeMap<WorkspaceId, SideProposal>,
    /// Where a bot may propose the merge of its pull request: the facts of the branch make a person decide, or a person has merged for it.
    pub(crate) own_merges: BTreeSet<WorkspaceId>,
}

/// An apply that a command asks for.
struct RequestedApply<'a> {
    basis: Basis,
    /// Whether a plan has found no changes in it.
    has_no_changes: bool,
    /// The workspaces that come before it.
    earlier: &'a [WorkspaceId],
    request: RequestId,
}

impl CommandExecutor<'_> {
    /// Does what the command wants, and returns the answer to it. The runs that it proposes become the newest ones.
    ///
    /// # Errors
    /// AWS does not answer. The same command has to be carried out again.
    pub(crate) async fn execute(
        &self,
        command: &AcceptedCommand,
        situation: &mut Situation,
    ) -> Result<CommandAnswer, Error> {
        let mut done: BTreeMap<String, Vec<String>> = BTreeMap::new();
        let mut refused = command.refused.clone();
        let caller =
            match identify_author(self.context.store, self.id, &command.source, command.user, self.context.now).await {
                Ok(caller) if matches!(command.source, Source::Merge {} | Source::Outputs { .. }) => {
                    Ok(caller.for_own_merge(self.own_merges.clone()))
                }
                Ok(caller) => Ok(caller),
                Err(Error::Refused(refusal)) => Err(refusal),
                Err(error) => return Err(error),
            };
        let applies =
            command.actions.values().any(|action| action.is_apply() || matches!(action, Action::Renew { .. }));
        let (sides, own): (Vec<_>, Vec<_>) =
            command.actions.keys().partition(|id| command.actions.get(*id).is_some_and(Action::is_side));
        let unordered = |ids: &[&WorkspaceId]| Vec::from_iter(ids.iter().map(|id| ((*id).clone(), Vec::new())));
        let order = if applies { situation.order(own.iter().copied()) } else { Ok(unordered(&own)) };
        let mut order = order.unwrap_or_else(|cycle| {
            refused.insert(sentence(&cycle), own.iter().map(|id| situation.name(id).to_owned()).collect());
            Vec::new()
        });
        // A side run waits for no other run: it is proposed only when those before it have ended.
        order.extend(unordered(&sides));
        for (workspace, earlier) in &order {
            let Some(action) = command.actions.get(workspace) else { continue };
            let name = situation.name(workspace).to_owned();
            // Newer files have merges that an upstream workspace may lack, whatever this pull request has applied there.
            let lacking = self.contents.get(workspace).into_iter().flat_map(|contents| &contents.lacking_upstream);
            let gets_them = |id: &&WorkspaceId| {
                situation.awaitable(id).is_some_and(is_open) && situation.superseded_by(id).is_none()
            };
            let missing = earlier.iter().find(|earlier| situation.awaitable(earlier).is_none());
            let missing = missing.or(lacking.clone().find(|id| !gets_them(id))).map(|id| situation.name(id));
            if let Some(missing) = missing.or(self.sides.get(workspace).and_then(SideProposal::awaited)) {
                let text = format!("The workspace depends on {}, which must be applied first.", listed(&[missing]));
                refused.entry(text).or_default().push(name);
                continue;
            }
            let earlier = &Vec::from_iter(earlier.iter().chain(lacking).cloned().collect::<BTreeSet<_>>());
            let result = match &caller {
                Ok(caller) => Box::pin(self.act(caller, command, (workspace, earlier), action, situation)).await,
                Err(refusal) => Err(refusal.clone().into()),
            };
            match result {
                Ok(run) => {
                    done.entry(text(command, action, run.as_ref()).to_owned()).or_default().push(name);
                    match run {
                        Some(run) if action.is_side() => situation.add_side_run(run),
                        Some(run) => situation.add(run),
                        None => situation.release(workspace, self.id),
                    }
                }
                // The approval is recorded, and other people must approve, too.
                Err(Error::Refused(refusal)) if refusal.reason == ErrorCode::ApprovalsMissing => {
                    done.entry(refusal_text(&refusal)).or_default().push(name);
                }
                Err(Error::Refused(refusal)) => {
                    tracing::info!(%workspace, reason = %refusal.reason, "an action of a command was refused");
                    emit(&Measurement::refusal(refusal.reason.code()));
                    refused.entry(refusal_text(&refusal)).or_default().push(name);
                }
                Err(error) if error.name() == "Unavailable" => return Err(error),
                // A corrupt record must not keep the pull request from everything else.
                Err(error) => {
                    tracing::error!(%workspace, %error, "an action of a command has failed");
                    refused
                        .entry("The command failed. Ask an administrator to check the log.".to_owned())
                        .or_default()
                        .push(name);
                }
            }
        }
        let is_done = refused.is_empty();
        let texts = [with_names(&done), with_names(&refused)];
        let text = texts.into_iter().filter(|text| !text.is_empty()).collect::<Vec<_>>().join(" ");
        Ok(CommandAnswer {
            by: command.by.clone(),
            command: command.command.clone(),
            at: command.at,
            done: is_done,
            text,
        })
    }

    async fn act(
        &self,
        caller: &Caller,
        command: &AcceptedCommand,
        (workspace, earlier): (&WorkspaceId, &[WorkspaceId]),
        action: &Action,
        situation: &Situation,
    ) -> Result<Option<Run>, Error> {
        let Self { context, bucket, .. } = self;
        let request = self.request_id(command, workspace)?;
        let run = match action {
            Action::Unlock {} => {
                return end_reservation(context, workspace, self.id, Some(caller)).await.map(|()| None);
            }
            Action::RemoveStateLock { lock } => {
                let asked_in = situation.facts.address.as_ref().and_then(|url| url.parse().ok());
                Box::pin(remove_state_lock(context, bucket, caller, (workspace, lock), asked_in, &request)).await
            }
            Action::Plan { bundle_of } => {
                let plan = self.plan(bundle_of, command, situation).await?;
                Box::pin(self.plan_again(caller, &plan, &request, situation)).await
            }
            Action::Apply { bundle_of } => {
                let plan = self.plan(bundle_of, command, situation).await?;
                let wanted = RequestedApply {
                    basis: Basis::to_apply(&plan)?,
                    has_no_changes: plan.status == Status::NoChanges,
                    earlier,
                    request,
                };
                apply(context, bucket, caller, &self.apply_request(caller, wanted, command, situation).await?).await
            }
            Action::ApplyUpload { bundle } => {
                let wanted = RequestedApply {
                    basis: uploaded(situation, workspace, *bundle),
                    has_no_changes: false,
                    earlier,
                    request,
                };
                apply(context, bucket, caller, &self.apply_request(caller, wanted, command, situation).await?).await
            }
            Action::PlanBranch { .. } => {
                plan_only(context, bucket, caller, &self.basis_of_branch(workspace, command)?, &request).await
            }
            Action::ApplyBranch { .. } => {
                let basis = self.basis_of_branch(workspace, command)?;
                let wanted = RequestedApply { basis, has_no_changes: false, earlier, request };
                apply(context, bucket, caller, &self.apply_request(caller, wanted, command, situation).await?).await
            }
            Action::PlanSide { .. } | Action::ApplySide { .. } => {
                let unknown =
                    || Refusal::new(ErrorCode::BundleMissing, "the newest files of the workspace are not known");
                Box::pin(self.sides.get(workspace).ok_or_else(unknown)?.propose(context, bucket, caller, request)).await
            }
            Action::Renew { run } => Box::pin(renew(context, caller, run)).await.map(|renewed| renewed.run),
            // Releases before 0.7 stored such commands.
            Action::Cancel { run } => {
                let reason = Some(format!("canceled in the pull request {}", self.id));
                cancel(context, caller, run, &CancelRequest { reason }).await
            }
            Action::Approve { run, projection } => {
                let reason = approval_reason(command);
                let request =
                    DecisionRequest { decision: Choice::Approve, projection: *projection, reason, signed: None };
                self.decide(caller, command, run, &request).await
            }
            Action::Reject { run, projection, reason } => {
                let reason = Some(reason.clone());
                let request =
                    DecisionRequest { decision: Choice::Reject, projection: *projection, reason, signed: None };
                self.decide(caller, command, run, &request).await
            }
        };
        run.map(Some)
    }

    /// The newer files of a workspace, with the options of the command.
    fn basis_of_branch(&self, workspace: &WorkspaceId, command: &AcceptedCommand) -> Result<Basis, Error> {
        let invalid = |error| Error::RecordInvalid { what: "a command", error };
        let options = Command::parse(&command.command).map_err(invalid)?.options;
        Ok(Basis { options, ..self.bases.get(workspace).ok_or(Error::Contended)?.clone() })
    }

    /// Plans the bundle of `plan` again, for the merge if that can apply it.
    async fn plan_again(
        &self,
        caller: &Caller,
        plan: &Run,
        request: &RequestId,
        situation: &Situation,
    ) -> Result<Run, Error> {
        let Self { context, bucket, id, .. } = self;
        let is_for_merge = situation.takes_plan_for_merge(&plan.workspace)
            && plan.options.is_default()
            && is_pipeline(context.store, &plan.proposer).await?;
        if !is_for_merge || caller.is_bot() {
            return plan_again(context, bucket, caller, plan, request).await;
        }
        permit(caller, &plan.workspace, &plan.options)?;
        let commit = PullRequestCommit { pull_request: (*id).clone(), commit: situation.facts.head.clone() };
        plan_for_merge(context, bucket, caller.actor(), plan, commit, request).await
    }

    /// The run of the pull request that its merge may apply in place of a new one with this `basis`.
    async fn merged_plan(
        &self,
        basis: &Basis,
        command: &AcceptedCommand,
        situation: &Situation,
    ) -> Result<Option<MergedPlan>, Error> {
        let workspace = &basis.workspace;
        // A job can add a run between two attempts of the command, which must both choose the same one.
        let taken = situation.runs_for_merge(workspace).find(|run| run.has_merged_plan());
        let last = || situation.runs_for_merge(workspace).rfind(|run| run.proposed_at <= command.at);
        let Some(run) = taken.or_else(last) else { return Ok(None) };
        let uploaded_by = match situation.reported(workspace).map(|one| &one.result) {
            Some(ReportedResult::Planned { run }) => {
                let plan = situation.runs.get(run).filter(|plan| plan.bundle.digest == basis.bundle);
                plan.map(|plan| plan.proposer.person.clone())
            }
            _ => {
                let push = (&self.id.repository, situation.facts.target_branch.as_str(), situation.commit());
                find_uploader(self.context.store, push, workspace, basis.bundle).await?
            }
        };
        let has_other_merges = self.contents.get(workspace).is_none_or(|contents| contents.has_others);
        Ok(Some(MergedPlan { run: run.id.clone(), uploaded_by, has_other_merges }))
    }

    /// Adds to an apply where it comes from, and who is behind it.
    async fn apply_request(
        &self,
        caller: &Caller,
        wanted: RequestedApply<'_>,
        command: &AcceptedCommand,
        situation: &Situation,
    ) -> Result<ApplyRequest, Error> {
        let RequestedApply { basis, has_no_changes, earlier, request } = wanted;
        let workspace = &basis.workspace;
        let commit = basis.purpose.as_ref().and_then(|purpose| purpose.commit.as_ref());
        let Contents { people, earlier: earlier_merges, includes, rejected, .. } =
            self.contents.get(workspace).ok_or(Error::Contended)?;
        let is_repeated = |run: &&Run| !run.is_preview() && run.bundle.digest == basis.bundle;
        let first = situation.newest_run(workspace).filter(is_repeated);
        // A push or the merge can lie between an interrupted command and its completion.
        let is_newer = self.bases.contains_key(workspace);
        let is_outdated = !is_newer
            && commit.is_some_and(|commit| commit != situation.commit())
            && !reported_runs(situation.report.as_ref())
                .filter_map(|(_, run)| situation.runs.get(run))
                .any(|run| run.bundle.digest == basis.bundle);
        let merged = situation.facts.merged_as.is_some() && !is_outdated;

        let mut own = IncludedMerge::new(format!("#{}", self.id.number), people.clone());
        own.people.extend(first.map(|run| run.proposer.person.clone()));
        if let (Some(first), Source::Console { .. }) = (first, &command.source) {
            // Whoever has proposed an earlier attempt stays a proposer.
            match first.pull_request().and_then(|source| source.merges.iter().find(|merge| merge.name == own.name)) {
                Some(merge) => own.people.extend(merge.people.iter().cloned()),
                None => own.people.extend(first.proposer.people().cloned()),
            }
        }
        let changed_by = earlier_merges.iter().chain([&own]).flat_map(|merge| merge.people.clone()).collect();
        let has_unknown_person = earlier_merges.iter().chain([&own]).any(|merge| merge.unknown_person);
        own.people.insert(caller.person().clone());
        let merges = counted_separately(earlier_merges.iter().cloned().chain([own]).collect());

        let finished_upstream = situation.finished_upstream(workspace, earlier);

        let source = PullRequestSource {
            finished_upstream,
            merges,
            id: self.id.clone(),
            commit: if is_outdated || is_newer { commit } else { None }.unwrap_or(situation.commit()).clone(),
            branch: situation.facts.target_branch.clone(),
            merged,
            includes: if is_outdated { Vec::new() } else { includes.clone() },
            reviewed: situation.survey.reviewed.get(workspace).cloned(),
            difference: None,
            outdated: None,
            verified_at: None,
            partly_reverted_by: None,
            is_side_run: false,
        };
        let parsed = Command::parse(&command.command).ok();
        let accepts = parsed.as_ref().is_some_and(|command| command.verb == Verb::Accept);
        let urgency = parsed.and_then(|command| command.urgency);
        // Newer files still have what was rejected here.
        let own_rejected = if is_newer { situation.newest_run(workspace).map(RepeatedRun::of) } else { None };
        let own_rejected =
            own_rejected.filter(|run| run.rejected_by.is_some()).map(|run| RepeatedRun { since: situation.now, ..run });
        let provenance = Provenance {
            pull_request: Some(source),
            repeats: first.map(RepeatedRun::of).or(own_rejected).or_else(|| rejected.clone()),
            makes_current: accepts && has_no_changes,
            rollback: false,
            differs_from: None,
            undoes_drift: false,
            cancels_waiting: urgency.as_ref().is_some_and(|urgency| urgency.cancels_waiting),
            urgent: urgency.map(|urgency| urgency.reason),
            renewal: None,
        };
        let after = earlier.iter().filter_map(|one| Some(situation.awaitable(one)?.id.clone())).collect();
        let merged_plan = match merged && command.source == (Source::Merge {}) {
            true => self.merged_plan(&basis, command, situation).await?,
            false => None,
        };
        Ok(ApplyRequest { basis, changed_by, has_unknown_person, request, provenance, after, merged_plan })
    }

    /// A plan with the options of the command, and with this pull request in its purpose. The job of a merge does not know it.
    async fn plan(&self, run: &RunId, command: &AcceptedCommand, situation: &Situation) -> Result<Run, Error> {
        let mut plan = RunRow::load(self.context.store, run).await?.run;
        let invalid = |error| Error::RecordInvalid { what: "a command", error };
        plan.options = match command.source {
            Source::Merge {} => PlanOptions::default(),
            _ => Command::parse(&command.command).map_err(invalid)?.options,
        };
        if let Some(address) = situation.facts.address.as_ref().and_then(|address| address.parse().ok()) {
            let purpose = plan.purpose.get_or_insert_default();
            purpose.pull_request = Some(address);
            purpose.message = Message::shortened(&situation.facts.title);
        }
        Ok(plan)
    }

    async fn decide(
        &self,
        caller: &Caller,
        command: &AcceptedCommand,
        run: &RunId,
        request: &DecisionRequest,
    ) -> Result<Run, Error> {
        match decide(&self.context, caller, run, request, Surface::PullRequest).await {
            Ok((run, _)) => Ok(run),
            Err(Error::Refused(refusal)) if refusal.reason == ErrorCode::AlreadyDecided => {
                // This may be the decision that an earlier attempt has made.
                let run = RunRow::load(self.context.store, run).await?.run;
                let is_own = run.decision.as_ref().is_some_and(|decision| {
                    decision.by == *caller.actor() && decision.choice == request.decision && decision.at >= command.at
                });
                if is_own { Ok(run) } else { Err(refusal.into()) }
            }
            Err(error) => Err(error),
        }
    }

    /// The id of the request that an action makes. It is the same in each attempt.
    fn request_id(&self, command: &AcceptedCommand, workspace: &WorkspaceId) -> Result<RequestId, Error> {
        let name = format!("{}\n{}\n{workspace}", self.id, command.source);
        let digest = Digest::of(name.as_bytes()).hex();
        let id = format!("pull-request-{}", digest.get(..40).unwrap_or(&digest));
        id.parse().map_err(|_| Error::RecordInvalid { what: "a request", error: id })
    }
}

/// The bundle that the job of the merge has uploaded. A repetition of the job can have replaced its report since.
fn uploaded(situation: &Situation, workspace: &WorkspaceId, bundle: Digest) -> Basis {
    let mut purpose = match situation.reported(workspace).map(|one| &one.result) {
        Some(ReportedResult::Uploaded { purpose: Some(purpose), .. }) => Purpose::clone(purpose),
        _ => Purpose::default(),
    };
    purpose.commit = Some(situation.commit().clone());
    purpose.pull_request = situation.facts.address.as_ref().and_then(|address| address.parse().ok());
    // The job knows only the last commit of its push.
    purpose.message = Message::shortened(&situation.facts.title);
    Basis {
        workspace: workspace.clone(),
        bundle,
        options: PlanOptions::default(),
        purpose: Some(purpose),
        derived_from: None,
    }
}

/// The files of the branch that `situation` is about, under the title of the pull request that asks for their run.
pub(crate) fn branch_basis(situation: &Situation, workspace: &WorkspaceId, files: &BranchBundle) -> Basis {
    let mut basis = uploaded(situation, workspace, files.bundle);
    let plan = files.plan.as_ref().and_then(|plan| situation.runs.get(plan));
    let of_job = plan.and_then(|plan| plan.purpose.as_deref().cloned()).or(basis.purpose.clone()).unwrap_or_default();
    basis.purpose = basis.purpose.map(|own| Purpose {
        message: Message::shortened(&situation.facts.title),
        author: situation.facts.author.login.parse().ok(),
        commit: own.commit,
        pull_request: own.pull_request,
        ..of_job
    });
    basis.derived_from.clone_from(&files.plan);
    basis
}

fn approval_reason(command: &AcceptedCommand) -> Option<String> {
    Command::parse(&command.command).ok()?.approval_reason()
}

/// What an action has done.
fn text(command: &AcceptedCommand, action: &Action, run: Option<&Run>) -> &'static str {
    match action {
        _ if action.is_apply() && run.is_some_and(Run::has_merged_plan) => "The apply of this plan was proposed.",
        Action::Plan { .. }
            if run.is_some_and(|run| run.on_merge.as_ref().is_some_and(|one| one.earlier.is_some())) =>
        {
            "Started a new plan. If it is the same, the earlier run and its approvals stay."
        }
        Action::Plan { .. } => "Started a new plan.",
        Action::Apply { .. } | Action::ApplyUpload { .. } => "An apply was proposed. It starts with a fresh plan.",
        Action::PlanBranch { .. } | Action::PlanSide { .. } => "Started a plan of the branch's newest files.",
        Action::ApplyBranch { .. } | Action::ApplySide { .. } => {
            "An apply of the branch's newest files was proposed. It starts with a fresh plan."
        }
        Action::Renew { .. } => "Planning the apply again. It will require manual approval.",
        Action::Unlock {} => "The workspace is no longer reserved. Applied changes stay live until the next apply.",
        Action::RemoveStateLock { .. } => "The removal of the state lock was proposed. It requires manual approval.",
        Action::Cancel { .. } => "The apply was canceled.",
        Action::Approve { .. }
            if run.is_some_and(Run::may_have_critical_finding) && approval_reason(command).is_none() =>
        {
            "The run was approved, but its critical findings were accepted without a reason. Next time, add one after the digest."
        }
        Action::Approve { .. } => "The run was approved.",
        Action::Reject { .. } => "The run was rejected.",
    }
}

/// A refusal in words, with the next step.
fn refusal_text(refusal: &Refusal) -> String {
    format!("{} {}", sentence(&refusal.message), sentence(refusal.reason.next_step_for(&refusal.details)))
}
