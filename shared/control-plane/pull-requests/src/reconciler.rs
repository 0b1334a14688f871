//! One reconciliation of a pull request: computes what has to be done, and does it. The next reconciliation finds the same state and has nothing to do. After
//! a crash at any point, it finds what is left.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use plangate_api::{DecisionSettings, RateLimited};
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::RepositoryName;
use plangate_base::time::Timestamp;
use plangate_control::access::Caller;
use plangate_control::actions::pull_request_runs::{end_replaced, end_reservation, verify};
use plangate_control::conditions::show_late_findings;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::credentials::{self, Service};
use plangate_control::ports::objects::Objects;
use plangate_control::ports::store::{MOST_KEYS, Store};
use plangate_control::ports::workflow::Workflow;
use plangate_control::pull_requests::records::{
    LeasedPullRequest, PullRequestRecord, concerns_approved_run, keep, lease, release,
};
use plangate_control::pull_requests::shown_plans::ShownPlans;
use plangate_control::rate_limits;
use plangate_control::runs::claims::has_begun;
use plangate_control::runs::page_links::PageLinks;
use plangate_control::runs::unmerged;
use plangate_control::table::keys::run_key;
use plangate_control::table::metered::emit;
use plangate_control::table::reports::{find_push_report, find_stored_report};
use plangate_control::table::rows::RunRow;
use plangate_control::workspaces::branch_facts::{Arrival, BranchFacts};
use plangate_control::workspaces::stops::note_merge;
use plangate_control::{Error, StepContext};
use plangate_git_hosts::{Account, CallError, GitHost, PullRequestFacts, RateLimit, is_credential_refused};
use plangate_records::audit::measure::{Measurement, Metric};
use plangate_records::pull_request::accepted::{AcceptedCommand, Action, Source};
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::Outcome;
use plangate_records::pull_request::{CommandAnswer, PullRequestId};
use plangate_records::run::Run;
use plangate_records::run::instance_keys::without_credential_keys;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::approval_places::ApprovalPlaces;
use crate::branch_files::BranchFilesKeeper;
use crate::checklist::Offers;
use crate::commands::{CommandInterpreter, CommandMessage, CommandResponse};
use crate::display::{Condensing, PullRequestView, is_report_due};
use crate::executor::{CommandExecutor, branch_basis};
use crate::git_hosts::GitHosts;
use crate::held_back::{self, MERGE_COMMAND};
use crate::inbox::{self, Inbox};
use crate::next_steps::follow_renewals;
use crate::on_merge::UnmergedRunKeeper;
use crate::pauses::resume_workspaces;
use crate::planned_uses::adopt_planned_uses;
use crate::progress::{LastReadings, Occasion, Reading};
use crate::publish::{Publisher, renew};
use crate::replacement::Replacer;
use crate::repository_workspaces::RepositoryWorkspaces;
use crate::requeue::requeue_at;
use crate::reverts::notice_reverts;
use crate::side_runs::SideKeeper;
use crate::situation::{Situation, Survey, is_open, is_planning, reported_runs};
use crate::slack_cards::SlackCards;
use crate::stops::StopKeeper;
use crate::survey::{ReconcileError, Surveyor};
use crate::targets::{ReportMismatch, seen};
use crate::unread_withdrawals::UnreadWithdrawals;
use crate::withdrawal::Withdrawer;
use crate::{changes, second_reads, shown_plans, uploads};

/// How long a record is leased, in seconds: longer than the function can run.
const LEASE_SECONDS: u32 = 300;

/// How long a merge can propose its apply, in seconds. A new setting must not apply old pull requests.
const MAX_MERGE_AGE_SECONDS: u32 = 7 * 24 * 3600;

/// How many answers are kept.
const MAX_ANSWERS: usize = 10;

/// When a forge is called again that does not say it, in seconds.
const RETRY_AFTER_FAILURE_SECONDS: u32 = 60;

/// When a call is tried again that the forge refuses for good, in seconds. Somebody may have corrected the settings.
const RETRY_AFTER_REFUSAL_SECONDS: u32 = 3600;

/// The longest pause that a forge can ask for within one reconciliation, in seconds.
const MAX_INLINE_BACKOFF_SECONDS: u32 = 5;

/// How long a wide pull request waits between two writes that only show progress, in seconds.
const PROGRESS_SECONDS: u32 = 300;

/// The code of a call that is not made, because the forge has asked for a pause.
const PAUSED: &str = "paused";

/// What every reconciliation is made with.
#[derive(Clone, Copy)]
pub struct Worker<'a> {
    pub store: &'a dyn Store,
    pub objects: &'a dyn Objects,
    pub workflow: &'a dyn Workflow,
    /// The name of the exchange bucket.
    pub bucket: &'a str,
    pub forges: &'a dyn GitHosts,
    pub workspaces: &'a RepositoryWorkspaces,
    pub readings: &'a LastReadings,
    /// Makes links to pages, unless this installation has none.
    pub pages: Option<PageLinks<'a>>,
    pub console: Option<ConsoleUrls<'a>>,
    /// Where people may approve.
    pub decisions: DecisionSettings<'a>,
    pub condensing: Condensing,
    /// A name that is unique for each process.
    pub by: &'a str,
    /// The pauses before a call of the forge is repeated that has failed for a moment.
    pub pauses: &'a [Duration],
}

impl Worker<'_> {
    /// Reconciles a pull request, unless another process does it. If its forge does not answer, the record says when to look again.
    pub(crate) async fn reconcile(
        &self,
        id: &PullRequestId,
        mut occasion: Occasion,
        now: Timestamp,
    ) -> Result<(), Error> {
        let workspaces = self.workspaces.load(self.store, &id.repository).await?;
        if workspaces.is_empty() && occasion != Occasion::Due {
            // A GitHub App or the webhook of a group can send events of many other repositories.
            return Ok(());
        }
        while let Some(mut leased) = lease(self.store, id, self.by, now, LEASE_SECONDS).await? {
            let looked = match self.require_no_pause(&id.repository) {
                Err(error) => Err(error.into()),
                Ok(()) => self.repeat(&mut leased, &workspaces, occasion, now).await,
            };
            let record = &mut leased.record;
            let failed = match looked {
                Ok(()) => self.record_success(id).await.err(),
                Err(ReconcileError::Forge(error)) => {
                    let after = match &error {
                        CallError::Later { after, .. } => after.unwrap_or(RETRY_AFTER_FAILURE_SECONDS),
                        CallError::Never { .. } => RETRY_AFTER_REFUSAL_SECONDS,
                    };
                    let limit = RateLimit::of(&error);
                    self.pause_if_asked(&id.repository, &error);
                    tracing::warn!(code = error.code(), after, "the forge does not answer as expected");
                    let until = now.plus_seconds(after);
                    // All but the write was done, and may need another look before the limit ends.
                    let next = if limit == Some(RateLimit::Writes) {
                        record.next.map_or(until, |next| next.min(until))
                    } else {
                        until
                    };
                    (record.next, record.ended) = (Some(next), false);
                    self.record_failure(id, &error, workspaces.keys().cloned().collect(), now, until).await.err()
                }
                Err(ReconcileError::Control(error)) => {
                    (record.next, record.ended) = (Some(now), false);
                    Some(error)
                }
            };
            let released = release(self.store, leased, now).await;
            if let Some(error) = failed {
                return Err(error);
            }
            if !released? {
                break;
            }
            // Another process has left its occasion to this one.
            occasion = Occasion::Event;
        }
        Ok(())
    }

    /// Fails during a pause. A forge has one limit for all pull requests.
    pub(crate) fn require_no_pause(&self, repository: &RepositoryName) -> Result<(), CallError> {
        match self.forges.pause(repository).seconds_left(Instant::now()) {
            Some(left) => Err(CallError::Later { code: PAUSED.to_owned(), after: Some(left) }),
            None => Ok(()),
        }
    }

    /// Begins the pause that a forge asks for with `error`, unless it still takes reads.
    pub(crate) fn pause_if_asked(&self, repository: &RepositoryName, error: &CallError) {
        let allows_reads = matches!(RateLimit::of(error), Some(RateLimit::Writes | RateLimit::Reserve));
        // What is left of a pause is rounded up, so each attempt would prolong it.
        if let CallError::Later { after: Some(after), code } = error
            && code != PAUSED
            && !allows_reads
        {
            self.forges.pause(repository).begin(Instant::now(), *after);
        }
    }

    async fn record_success(&self, id: &PullRequestId) -> Result<(), Error> {
        credentials::record_accepted(self.store, Service::Repository(&id.repository)).await?;
        rate_limits::record_served(self.store, id).await
    }

    /// Tells the readers of the `affected` workspaces about a failure that lasts.
    async fn record_failure(
        &self,
        id: &PullRequestId,
        error: &CallError,
        affected: BTreeSet<WorkspaceId>,
        now: Timestamp,
        until: Timestamp,
    ) -> Result<(), Error> {
        if let Some(limit) = RateLimit::of(error) {
            let (service, code) = (id.repository.to_string(), limit.code().to_owned());
            let limited = RateLimited { service, delays_applies: limit == RateLimit::Requests, code, until };
            return rate_limits::record_delayed(self.store, id, limited, affected).await;
        }
        if is_credential_refused(error) {
            let service = Service::Repository(&id.repository);
            return credentials::record_refused(self.store, service, error.code(), &affected, now).await;
        }
        if matches!(error, CallError::Never { .. }) {
            emit(&Measurement::of(Metric::NotificationsFailed, 1.0));
        }
        Ok(())
    }

    /// Repeats a reconciliation while the forge fails for a moment. The future of a reconciliation is on the heap, because it is too large for some stacks.
    async fn repeat(
        &self,
        leased: &mut LeasedPullRequest,
        workspaces: &BTreeMap<WorkspaceId, WorkspaceSpec>,
        occasion: Occasion,
        now: Timestamp,
    ) -> Result<(), ReconcileError> {
        for pause in self.pauses {
            match Box::pin(self.once(leased, workspaces, occasion, now)).await {
                Err(ReconcileError::Forge(CallError::Later { after, code }))
                    if after.is_none_or(|after| after <= MAX_INLINE_BACKOFF_SECONDS) =>
                {
                    tracing::info!(code, "the forge has failed for a moment");
                    let asked = Duration::from_secs(after.unwrap_or_default().into());
                    tokio::time::sleep(asked.max(*pause)).await;
                }
                looked => return looked,
            }
        }
        Box::pin(self.once(leased, workspaces, occasion, now)).await
    }

    async fn once(
        &self,
        leased: &mut LeasedPullRequest,
        workspaces: &BTreeMap<WorkspaceId, WorkspaceSpec>,
        occasion: Occasion,
        now: Timestamp,
    ) -> Result<(), ReconcileError> {
        let id = leased.record.id.clone();
        let last = self.readings.take(&id);
        let forge = if workspaces.is_empty() { None } else { self.forges.client(&id.repository).await? };
        let found = match &forge {
            Some(forge) => {
                // A comment on a merge can withdraw it from any run, also from one of the command line.
                if let Some(after) = forge.reserved_for()
                    && !leased.record.merged
                    && !concerns_approved_run(self.store, &leased.record, now).await?
                {
                    return Err(RateLimit::Reserve.error(after).into());
                }
                let inbox =
                    Inbox::read(self.store, forge.as_ref(), &leased.record, self.console.is_some(), now).await?;
                let pause = self.pauses.first().copied().unwrap_or_default();
                second_reads::pull_request(forge.as_ref(), id.number, pause).await?.map(|facts| (inbox, facts))
            }
            None => None,
        };
        let (Some(forge), Some((inbox, facts))) = (forge, found) else {
            (leased.record.next, leased.record.ended) = (None, true);
            return Ok(());
        };
        let context = StepContext { store: self.store, objects: self.objects, workflow: self.workflow, now };
        let mut situation = self.read(&leased.record, facts, workspaces.clone(), now).await?;
        // A cancel holds for the commit that is the newest one now, and the runs of any other one end.
        let has_command = situation.stage() == Stage::Open && inbox.has_news(&leased.record);
        if (has_command || second_reads::may_miss_push(&situation, &leased.record))
            && let Some(facts) = forge.pull_request(id.number).await?.filter(|facts| *facts != situation.facts)
        {
            situation = self.read(&leased.record, facts, workspaces.clone(), now).await?;
        }
        self.note_merge(&leased.record, &situation.facts, now).await?;
        let (mut surveyor, mut reused_from) = (Surveyor::new(&context, forge.as_ref(), &id, &situation), None);
        if let Some(last) = last
            && occasion == Occasion::Progress
            && last.suffices(self.store, leased, &inbox, &situation).await?
        {
            (surveyor, reused_from) = (surveyor.reusing(last.responses), Some(last.at));
        }
        for run in situation.runs.values().filter(|run| run.status == Status::Applying) {
            // Without news from the forge, there is nothing that could stop an apply.
            let is_assumed = reused_from.is_some() && run.state_lock_wait().is_none();
            if is_assumed || has_begun(self.objects, run).await? {
                situation.survey.claimed.insert(run.id.clone());
            }
        }
        if let Some(batch) = Box::pin(surveyor.merge_batch(&situation)).await? {
            situation.join_batch(batch);
        }
        let (repository, branch) = (&id.repository, situation.facts.target_branch.as_str());
        let files = BranchFilesKeeper { store: self.store, forge: forge.as_ref(), repository, branch, workspaces, now };
        Box::pin(files.record_merge(&situation, &mut leased.record)).await?;
        let mut reconciler = Reconciler {
            worker: self,
            context,
            forge: forge.as_ref(),
            surveyor,
            is_reusing: reused_from.is_some(),
            situation,
            kept_plans: leased.record.shown_plans.clone(),
            leased,
            id: &id,
            look_again_at: None,
        };
        reconciler.run_steps(inbox).await?;

        // Last, so that people see the result of all steps. A write that has to wait loses nothing, because the record has the work.
        let published = Box::pin(reconciler.publish()).await;
        if published.as_ref().err().is_none_or(ReconcileError::only_delays_writes) {
            Box::pin(reconciler.record_what_is_left()).await?;
        }
        let Reconciler { surveyor, situation, leased, .. } = reconciler;
        let (lease, at, responses) = (leased.number(), reused_from.unwrap_or(now), surveyor.into_responses());
        self.readings.keep(Reading { id, lease, facts: situation.facts, at, responses });
        published
    }

    async fn read(
        &self,
        record: &PullRequestRecord,
        facts: PullRequestFacts,
        workspaces: BTreeMap<WorkspaceId, WorkspaceSpec>,
        now: Timestamp,
    ) -> Result<Situation, Error> {
        let mut report = None;
        if let Some(commit) = &facts.merged_as {
            report = find_push_report(self.store, &record.id.repository, &facts.target_branch, commit).await?;
        }
        let mut is_preview = false;
        if report.is_none()
            && let Some(stored) = find_stored_report(self.store, &record.id, facts.newest_commit()).await?
        {
            is_preview = stored.is_preview;
            report = Some(stored.report);
        }
        let (runs, newest) = (BTreeMap::new(), BTreeMap::new());
        let mismatch = report.as_ref().and_then(|report| ReportMismatch::find(report, &facts, record));
        // In any mode, because an administrator can change it while a run collects approvals.
        let listed: Vec<_> = workspaces.keys().collect();
        let survey = Survey {
            mismatch,
            unmerged: unmerged::find(self.store, &record.id, &listed).await?,
            shown_plans: record.shown_plans.clone(),
            cancels: record.cancels.clone(),
            ..Survey::default()
        };
        let mut situation = Situation { facts, report, workspaces, runs, newest, now, survey };
        let awaits_branch_job = is_preview && situation.stage() == Stage::Merged;
        if situation.is_from_fork() || situation.survey.mismatch.is_some() || awaits_branch_job {
            situation.report = None;
        }
        let reported = reported_runs(situation.report.as_ref()).map(|(_, run)| run);
        let ids = BTreeSet::from_iter(record.runs.values().chain(reported));
        let keys = Vec::from_iter(ids.into_iter().map(run_key));
        for keys in keys.chunks(MOST_KEYS) {
            for item in self.store.get_all(keys).await?.iter().flatten() {
                // A run can have moved on since its list was read, and a reconciliation must see it in one state only.
                situation.refresh(RunRow::from_item(item)?.run);
            }
        }
        Ok(situation)
    }
}

/// A reconciliation of a pull request whose record this process has leased.
struct Reconciler<'a> {
    worker: &'a Worker<'a>,
    context: StepContext<'a>,
    forge: &'a dyn GitHost,
    surveyor: Surveyor<'a>,
    /// Whether the surveyor has the responses of an earlier reconciliation.
    is_reusing: bool,
    situation: Situation,
    leased: &'a mut LeasedPullRequest,
    id: &'a PullRequestId,
    /// What the stored record says that the comment has shown.
    kept_plans: Option<ShownPlans>,
    /// Set if an apply or a write was put off.
    look_again_at: Option<Timestamp>,
}

impl<'a> Reconciler<'a> {
    /// Everything that can stop an apply comes before anything that starts one.
    async fn run_steps(&mut self, inbox: Inbox) -> Result<(), ReconcileError> {
        // Which runs count. Renewals and an interrupted command come first, so that a newer commit replaces their runs too.
        Box::pin(follow_renewals(self.worker.store, &mut self.leased.record, &mut self.situation)).await?;
        Box::pin(self.complete_accepted()).await?;
        Box::pin(self.end_replaced()).await?;

        // What the git host says about those runs: reviews, checks, the branch and reverts.
        let Self { context, surveyor, leased, situation, .. } = self;
        Box::pin(surveyor.survey(situation)).await?;
        Box::pin(shown_plans::update(surveyor, &mut leased.record, situation)).await?;
        Box::pin(notice_reverts(context, surveyor, &mut leased.record, situation)).await?;
        Box::pin(Replacer { context, surveyor, situation, record: &mut leased.record }.update()).await?;

        // The plans that await the merge follow the survey, and applies whose approval has lapsed end. `allowed` only notes the others.
        Box::pin(self.keeper().update()).await?;
        let allowed = Box::pin(self.follow_up()).await?;
        let Self { worker, context, surveyor, leased, situation, .. } = self;
        Box::pin(
            SideKeeper {
                forges: worker.forges,
                workspaces: worker.workspaces,
                context,
                situation,
                record: &mut leased.record,
            }
            .update(surveyor),
        )
        .await?;

        // Withdrawals, first the known ones and then those in new comments.
        Box::pin(self.withdrawer().carry_out_held_cancels()).await?;
        Box::pin(self.update_stops()).await?;
        Box::pin(self.answer_commands(inbox)).await?;

        // Only now, so that no apply overtakes a cancellation that is already written.
        Box::pin(self.release_applies(allowed)).await?;
        Box::pin(self.propose_uploaded()).await?;
        Box::pin(self.propose_merged()).await?;
        Box::pin(self.advance_side_runs()).await?;
        if self.is_recent_merge() {
            self.situation.note_turns(&self.leased.record);
        }

        // Last, so that Slack is not told of an obstacle that this pass has removed.
        if self.is_recent_merge() {
            held_back::announce(&self.context, &self.situation, &self.leased.record).await?;
        }
        Ok(())
    }

    fn withdrawer(&mut self) -> Withdrawer<'_, 'a> {
        let Self { context, surveyor, situation, leased, .. } = self;
        Withdrawer { context, surveyor, situation, record: &mut leased.record }
    }

    fn keeper(&mut self) -> UnmergedRunKeeper<'_, 'a> {
        let Self { worker, context, surveyor, situation, leased, .. } = self;
        let (bucket, takes_decisions) = (worker.bucket, worker.decisions.pull_requests);
        UnmergedRunKeeper { context, bucket, takes_decisions, surveyor, situation, leased }
    }

    fn side_keeper(&mut self) -> SideKeeper<'_, 'a> {
        let Self { worker, context, situation, leased, .. } = self;
        SideKeeper {
            forges: worker.forges,
            workspaces: worker.workspaces,
            context,
            situation,
            record: &mut leased.record,
        }
    }

    /// Lets the approved side runs go on, and proposes those of the readers whose turn it is.
    async fn advance_side_runs(&mut self) -> Result<(), ReconcileError> {
        let is_reusing = self.is_reusing;
        let is_put_off = Box::pin(self.side_keeper().follow_up(is_reusing)).await?;
        let (commands, has_more) = self.side_keeper().due_commands().await?;
        for command in commands {
            Box::pin(self.accept(command)).await?;
        }
        if is_put_off || has_more {
            self.look_again_at = Some(self.context.now);
        }
        Ok(())
    }

    /// Carries out the command at which an earlier process was interrupted. Only then is it known which runs a newer commit replaces.
    async fn complete_accepted(&mut self) -> Result<(), ReconcileError> {
        let Some(command) = self.leased.record.accepted.clone() else { return Ok(()) };
        self.situation.newest = self.leased.record.runs.clone();
        self.situation.survey.reviewed = self.surveyor.plans_of(&self.situation.facts).await?;
        self.situation.defer();
        self.execute(&command).await
    }

    /// Ends the runs of older commits and other targets, and determines which runs count.
    async fn end_replaced(&mut self) -> Result<(), Error> {
        for (run, why) in self.situation.replaced(&self.leased.record) {
            tracing::info!(%run, why, "a replaced run is ended");
            end_replaced(&self.context, &run, why).await?;
            let run: Run = RunRow::load(self.context.store, &run).await?.run;
            self.situation.refresh(run);
        }
        self.situation.determine_newest(&self.leased.record);
        let record = &mut self.leased.record;
        record.runs = self.situation.newest.clone();
        shown_plans::begin(record, &self.situation);
        record.newest = Some(seen(record, &self.situation.facts, self.situation.now));
        Ok(())
    }

    /// Ends reservations after the merge, and asks again whether each proposed apply is allowed. Returns the approved ones that can go on.
    async fn follow_up(&mut self) -> Result<Vec<RunId>, ReconcileError> {
        let now = self.situation.now;
        let mut allowed = Vec::new();
        for workspace in self.situation.workspaces.keys().cloned().collect::<Vec<_>>() {
            // If only an earlier commit was applied, the reservation makes the job of the merge plan the workspace.
            let awaits_plan = matches!(self.situation.outcome(&workspace), Outcome::Expected);
            if self.situation.stage() == Stage::Merged && self.situation.holds(&workspace) && !awaits_plan {
                end_reservation(&self.context, &workspace, self.id, None).await?;
                self.situation.release(&workspace, self.id);
            }
            let Some(run) = self.situation.pending_apply(&workspace) else { continue };
            let Some(lapses) = self.situation.lapse(&workspace) else {
                allowed.extend(Box::pin(self.check_branch(&workspace)).await?);
                continue;
            };
            end_replaced(&self.context, &run.id, &lapses.chars().take(500).collect::<String>()).await?;
            let run = RunRow::load(self.context.store, &run.id).await?.run;
            if !is_open(&run) {
                let text = format!("{}: The apply was canceled. {lapses}", listed(&[self.situation.name(&workspace)]));
                self.remember(CommandAnswer {
                    by: "plangate".to_owned(),
                    command: "/plangate cancel".to_owned(),
                    at: now,
                    done: true,
                    text,
                });
            }
            self.situation.add(run);
        }
        Ok(allowed)
    }

    /// Lets approved runs go on, unless they may contain a merge that somebody has just withdrawn.
    async fn release_applies(&mut self, allowed: Vec<RunId>) -> Result<(), ReconcileError> {
        let mut withdrawals = UnreadWithdrawals::default();
        for run in allowed.iter().filter_map(|run| self.situation.runs.get(run)) {
            // A run can be approved during a reconciliation. That is an event of its own, which reads everything.
            if self.is_reusing || withdrawals.hold(&self.context, self.forge, self.id, run).await? {
                self.look_again_at = Some(self.context.now);
            } else {
                verify(&self.context, &run.id, self.situation.stage() == Stage::Merged).await?;
            }
        }
        Ok(())
    }

    /// Updates the facts about the branch, and shows approvers what is new. Returns an approved run, unless it waits for CI.
    async fn check_branch(&mut self, workspace: &WorkspaceId) -> Result<Option<RunId>, ReconcileError> {
        let Self { context, surveyor, situation, .. } = self;
        let Some(run) = situation.pending_apply(workspace) else { return Ok(None) };
        let is_merged = situation.stage() == Stage::Merged;

        // The bundle of an open pull request lacks what has reached the branch since.
        let recorded =
            if is_merged { None } else { Some(BranchFacts::find(context.store, run).await?.unwrap_or_default()) };
        let facts = match recorded.filter(|facts| facts.pending_since.is_none()) {
            Some(facts) => facts,
            None if let Some(commit) = situation.later_commit_of(run) => {
                let view = surveyor.at_commit(situation, workspace, commit).await?;
                surveyor.record_branch_facts(&view, workspace).await?
            }
            None => surveyor.record_branch_facts(situation, workspace).await?,
        };

        let awaited = facts.awaited(run, context.now).cloned();
        let awaits_own_checks = run.renewal().is_some() && situation.has_running_checks(workspace);
        let allowed = if run.awaits_forge(context.now) && awaited.is_none() && !awaits_own_checks {
            Some(run.id.clone())
        } else {
            None
        };
        if let Some(run) = show_late_findings(context, run, "pull-requests").await? {
            situation.add(run);
        }
        situation.survey.awaited.extend(awaited.map(|change| (workspace.clone(), change)));
        Ok(allowed)
    }

    /// Records what `plangate status` lists, and which events and times need another reconciliation.
    async fn record_what_is_left(&mut self) -> Result<(), ReconcileError> {
        let Self { context, surveyor, situation, id, .. } = self;
        let record = &mut self.leased.record;
        if situation.stage() == Stage::Merged
            && let Some(reviewers) = surveyor.reviewers(situation, !record.merged).await?
        {
            record.reviewers = reviewers;
        }
        if situation.stage() == Stage::Merged && !record.reviewers.is_empty() {
            adopt_planned_uses(context, surveyor, situation).await?;
        }
        record.merged = situation.stage() == Stage::Merged;
        record.unapplied = situation.unapplied();
        if record.merged && is_report_due(record, context.now) {
            record.unplanned = surveyor.unplanned(situation).await?;
        }
        let depends_on_checks = situation.newest.keys().any(|workspace| situation.depends_on_checks(workspace));
        let own = if depends_on_checks { Some(id.number) } else { None };
        let awaited = situation.survey.awaited.values().filter_map(|change| change.pull_request).chain(own);
        record.awaited_checks = awaited.flat_map(|number| surveyor.checked_commits(number)).collect();
        let forecasts = situation.survey.branch_forecasts.values();
        record.awaited_reports = forecasts.flat_map(|forecast| forecast.commits.iter().cloned()).collect();

        let is_listed =
            situation.stage() == Stage::Open && changes::are_listed(context.store, &id.repository, context.now).await?;
        record.next = requeue_at(situation, record, is_listed).into_iter().chain(self.look_again_at).min();
        record.ended = record.next.is_none();
        Ok(())
    }

    async fn update_stops(&mut self) -> Result<(), ReconcileError> {
        let Self { context, surveyor, situation, id, .. } = self;
        StopKeeper { context, surveyor, situation, id }.update().await?;
        Box::pin(resume_workspaces(context, surveyor, situation)).await
    }

    fn is_recent_merge(&self) -> bool {
        let newest = self.leased.record.newest.as_ref();
        self.situation.stage() == Stage::Merged
            && newest.is_some_and(|newest| newest.since.seconds_until(self.situation.now) < MAX_MERGE_AGE_SECONDS)
    }

    /// Whether the merge asks for an apply in a workspace.
    fn merge_proposes(&self, workspace: &WorkspaceId) -> bool {
        self.situation.is_own_to_propose(workspace) && self.is_recent_merge()
    }

    /// Decides once about each bundle that the job of the merge has uploaded. The job plans those that get no apply here.
    async fn propose_uploaded(&mut self) -> Result<(), ReconcileError> {
        let record = &self.leased.record;
        let mut bundles = uploads::uploaded(&self.situation);
        bundles.retain(|workspace, _| !record.decided_uploads.contains(workspace));
        let decided: Vec<WorkspaceId> = bundles.keys().cloned().collect();
        bundles.retain(|workspace, _| !record.proposed.contains(workspace) && self.merge_proposes(workspace));
        if !bundles.is_empty() {
            let actions =
                uploads::applies(self.context.store, &mut self.surveyor, &mut self.situation, &bundles).await?;
            self.propose_for_merger(actions).await?;
        }
        self.leased.record.decided_uploads.extend(decided);
        Ok(())
    }

    /// Proposes the applies that the merge asks for, once each, as soon as nothing keeps them back.
    async fn propose_merged(&mut self) -> Result<(), ReconcileError> {
        let situation = &self.situation;
        // Another tool applies this merge and the later ones, so its apply could undo those when side-by-side mode has ended.
        let is_left_to_other_tool = |id: &&WorkspaceId| {
            situation.stage() == Stage::Merged
                && situation.is_beside(id)
                && situation.is_affected(id)
                && situation.proposes_on_merge(id)
        };
        self.leased.record.proposed.extend(situation.workspaces.keys().filter(is_left_to_other_tool).cloned());

        let record = &self.leased.record;
        let plan = |workspace| situation.newest_run(workspace).filter(|run| run.is_preview());
        // The runs begin together, so that they can be approved together.
        if situation.newest.keys().filter_map(plan).any(is_planning) {
            return Ok(());
        }
        let (mut actions, mut ahead) = (BTreeMap::new(), BTreeMap::new());
        for workspace in situation.newest.keys().filter(|workspace| !record.proposed.contains(workspace)) {
            if let Some(plan) = plan(workspace)
                && self.merge_proposes(workspace)
                && plan.options.is_default()
                && situation.proposes_on_merge(workspace)
                && situation.is_unapplied(workspace)
                && !situation.survey.carried_by.contains_key(workspace)
                && situation.obstacles(workspace).is_empty()
            {
                // An earlier run is either approved or about to be replaced. Only its end tells what is left to apply, and who may approve.
                match self.surveyor.contents(situation, workspace).await?.ahead {
                    Some(run) => drop(ahead.insert(workspace.clone(), run)),
                    None => drop(actions.insert(workspace.clone(), Action::Apply { bundle_of: plan.id.clone() })),
                }
            }
        }
        self.situation.survey.ahead.extend(ahead);
        self.propose_for_merger(actions).await
    }

    /// Proposes the applies of a merge.
    async fn propose_for_merger(&mut self, mut actions: BTreeMap<WorkspaceId, Action>) -> Result<(), ReconcileError> {
        let situation = &self.situation;
        // A later workspace is held back with the one before it. The answer to the merge names a cycle.
        for (workspace, earlier) in situation.order(actions.keys()).unwrap_or_default() {
            if earlier.iter().any(|one| !actions.contains_key(one) && situation.awaitable(one).is_none()) {
                actions.remove(&workspace);
            }
        }
        if actions.is_empty() {
            return Ok(());
        }
        let workspaces = Vec::from_iter(actions.keys());
        let Account { id: user, login: by } = Box::pin(self.surveyor.proposer_of_merge(situation, &workspaces)).await?;
        self.leased.record.proposed.extend(actions.keys().cloned());
        let (command, at) = (MERGE_COMMAND.to_owned(), self.situation.now);
        self.accept(AcceptedCommand {
            source: Source::Merge {},
            user,
            by,
            command,
            at,
            actions,
            refused: BTreeMap::new(),
        })
        .await
    }

    /// Carries out the commands in new comments and of pressed buttons, one after another.
    async fn answer_commands(&mut self, inbox: Inbox) -> Result<(), ReconcileError> {
        for message in self.messages(inbox).await? {
            let caller = self.identify(&message.source, &message.author).await?;
            if caller.is_some() && message.is_apply() {
                self.surveyor.requirements(&mut self.situation).await?;
            }
            if caller.is_some() && message.runs_files() && self.situation.stage() == Stage::Merged {
                let affected = self.situation.workspaces.keys().filter(|id| self.situation.is_affected(id));
                for workspace in affected.cloned().collect::<Vec<_>>() {
                    Box::pin(self.surveyor.read_newer_files(&mut self.situation, &workspace)).await?;
                }
            }
            if caller.is_some() && message.runs_files() {
                let situation = &self.situation;
                let mut named = message.named(situation);
                named.retain(|id| !situation.is_affected(id) || situation.side(id).is_some());
                Box::pin(self.side_keeper().survey_named(&named)).await?;
            }
            let places = if caller.is_some() && message.is_decision() {
                Box::pin(self.approval_places()).await?
            } else {
                ApprovalPlaces::default()
            };
            let response = CommandInterpreter {
                situation: &self.situation,
                host: self.id.repository.host(),
                caller: caller.as_ref(),
                has_decisions: self.worker.decisions.pull_requests,
                places: &places,
            }
            .respond(&message);
            // Before the comment counts as read, so that an error has it read again.
            let response = match (response, &caller) {
                (CommandResponse::Withdraw(named), Some(caller)) => {
                    Box::pin(self.cancel(caller, &message.author, named)).await?
                }
                (response, _) => response,
            };
            let CommandMessage { source, author, line: command, at, .. } = message;
            let record = &mut self.leased.record;
            match &source {
                Source::Comment { id } => record.seen_comment = *id,
                Source::Button { delivery } => record.seen_presses.push(delivery.clone()),
                Source::Console { request } => record.seen_presses.push(request.clone()),
                Source::Merge {} | Source::Outputs { .. } => {}
            }
            match response {
                CommandResponse::Answer { done, text } => {
                    tracing::info!(%source, account = author.id, done, "a command was answered");
                    // The answer is stored, and quotes the command.
                    let command = without_credential_keys(command);
                    self.answer(&source, CommandAnswer { by: author.login, command, at, done, text }).await;
                }
                CommandResponse::Withdraw(_) => {}
                CommandResponse::Accept { actions, refused } => {
                    tracing::info!(%source, account = author.id, actions = actions.len(), "a command was accepted");
                    let (user, by) = (author.id, author.login);
                    self.accept(AcceptedCommand { source, user, by, command, at, actions, refused }).await?;
                }
            }
        }
        Ok(())
    }

    /// Cancels the side runs and withdraws the change, in the `named` workspaces or in all.
    async fn cancel(
        &mut self,
        caller: &Caller,
        account: &Account,
        mut named: Vec<WorkspaceId>,
    ) -> Result<CommandResponse, ReconcileError> {
        let sides = self.side_keeper().cancel(caller, &named).await?;
        let is_for_all = named.is_empty();
        named.retain(|workspace| !sides.workspaces.contains(workspace));
        if named.is_empty() && !is_for_all {
            return Ok(CommandResponse::Answer { done: sides.is_done, text: sides.answer });
        }

        let (done, text) = self.withdrawer().cancel(caller, account, &named).await?;
        if sides.workspaces.is_empty() {
            return Ok(CommandResponse::Answer { done, text });
        }
        Ok(CommandResponse::Answer {
            done: sides.is_done && (done || is_for_all),
            text: format!("{} {text}", sides.answer),
        })
    }

    /// The commands that nobody has answered yet.
    async fn messages(&mut self, inbox: Inbox) -> Result<Vec<CommandMessage>, ReconcileError> {
        let Inbox { comments, mut presses, mut retries } = inbox;
        let mut comments = comments?;
        let record = &mut self.leased.record;
        comments.retain(|comment| comment.id > record.seen_comment);
        record.seen_presses.retain(|seen| {
            presses.iter().any(|press| press.delivery == *seen) || retries.iter().any(|retry| retry.id == *seen)
        });
        retries.retain(|retry| !record.seen_presses.contains(&retry.id));
        presses.retain(|press| !record.seen_presses.contains(&press.delivery));
        for press in &presses {
            record.shown = None;
            match renew(self.forge, &self.situation.facts, &press.status).await.map_err(ReconcileError::Forge) {
                // The command counts, although its button cannot show that.
                Err(error) if error.only_delays_writes() => {}
                renewed => renewed?,
            }
        }
        let written = comments.into_iter().filter_map(inbox::from_comment);
        let pressed = presses.into_iter().filter_map(inbox::from_press);
        let retried = retries.into_iter().filter_map(|retry| inbox::from_retry(retry, &self.situation));
        Ok(written.chain(pressed).chain(retried).collect())
    }

    /// The author of a command, if their account has a principal.
    async fn identify(&self, source: &Source, author: &Account) -> Result<Option<Caller>, Error> {
        match inbox::identify_author(self.context.store, self.id, source, author.id, self.context.now).await {
            Ok(caller) => Ok(Some(caller)),
            Err(Error::Refused(_)) => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// Stores a command, so that a crash neither loses nor repeats it, and carries it out.
    async fn accept(&mut self, command: AcceptedCommand) -> Result<(), ReconcileError> {
        self.leased.record.accepted = Some(command.clone());
        keep(self.context.store, self.leased, self.context.now).await?;
        self.execute(&command).await
    }

    async fn execute(&mut self, command: &AcceptedCommand) -> Result<(), ReconcileError> {
        let mut contents = BTreeMap::new();
        let mut own_merges = BTreeSet::new();
        let mut bases = BTreeMap::new();
        for (workspace, action) in &command.actions {
            let mut view = None;
            if let Action::ApplyBranch { files } | Action::PlanBranch { files } = action {
                let with_files = self.surveyor.with_files(&self.situation, workspace, files).await?;
                bases.insert(workspace.clone(), branch_basis(&with_files, workspace, files));
                view = Some(with_files);
            }
            if !action.is_apply() {
                continue;
            }

            let situation = view.as_ref().unwrap_or(&self.situation);
            let found = Box::pin(self.surveyor.contents(situation, workspace)).await?;
            // The webhook of an earlier merge may be late or lost.
            for held in &found.held_back {
                note_merge(&self.context, workspace, &held.id, held.cause, Some(&held.merge)).await?;
            }
            contents.insert(workspace.clone(), found);

            let facts = Box::pin(self.surveyor.record_branch_facts(situation, workspace)).await?;
            let is_merged_by_bot = facts
                .included
                .iter()
                .any(|one| one.pull_request == Some(self.id.number) && one.arrival == Arrival::ByBot);
            let owner = Box::pin(self.surveyor.merged_for(&self.situation, workspace, &self.situation.facts)).await?;
            if is_merged_by_bot || owner.is_some_and(|owner| owner.id == command.user) {
                own_merges.insert(workspace.clone());
            }
        }
        let sides = Box::pin(self.side_keeper().prepare(command)).await?;
        own_merges.extend(sides.keys().cloned());
        let executor = CommandExecutor {
            context: self.context,
            bucket: self.worker.bucket,
            id: self.id,
            contents: &contents,
            bases,
            sides: &sides,
            own_merges,
        };
        let answer = Box::pin(executor.execute(command, &mut self.situation)).await?;
        // Only now are the runs of the upstream workspaces known. A run that comes after them cannot have begun yet.
        if contents.len() > 1 {
            for workspace in contents.keys() {
                let view = match command.actions.get(workspace) {
                    Some(Action::ApplyBranch { files }) => {
                        Some(self.surveyor.with_files(&self.situation, workspace, files).await?)
                    }
                    _ => None,
                };
                let situation = view.as_ref().unwrap_or(&self.situation);
                Box::pin(self.surveyor.record_upstream_changes(situation, workspace)).await?;
            }
        }
        let record = &mut self.leased.record;
        record.runs.extend(self.situation.newest.clone());
        record.accepted = None;
        self.side_keeper().note_result(command, &Vec::from_iter(sides.into_keys()), &answer);
        // Nobody has asked, and the answer could tell of a workspace in another repository.
        if !matches!(command.source, Source::Outputs { .. }) {
            self.answer(&command.source, answer).await;
        }
        Ok(())
    }

    fn remember(&mut self, answer: CommandAnswer) {
        let answers = &mut self.leased.record.answers;
        answers.push(answer);
        answers.drain(..answers.len().saturating_sub(MAX_ANSWERS));
    }

    /// Remembers an answer, and shows it on the comment with the command.
    async fn answer(&mut self, source: &Source, answer: CommandAnswer) {
        let done = answer.done;
        self.remember(answer);
        if let Source::Comment { id } = source
            && let Err(error) = self.forge.react(self.id.number, *id, done).await
        {
            // The answer is also in the comment of plangate.
            tracing::warn!(code = error.code(), "a command has no reaction");
        }
    }

    /// Shows what has changed since the last reconciliation.
    async fn publish(&mut self) -> Result<(), ReconcileError> {
        // Only the written comment tells whether it has room for a plan, which can change what it has to foresee.
        let mut foreseen = None;
        for _ in 0..2 {
            let Self { worker, context, surveyor, leased, situation, .. } = self;
            shown_plans::update(surveyor, &mut leased.record, situation).await?;
            Box::pin(surveyor.foresee_merges(context, situation, worker.decisions.pull_requests)).await?;
            if foreseen.replace(situation.survey.merge_forecasts.clone()).as_ref()
                != Some(&situation.survey.merge_forecasts)
            {
                Box::pin(self.write()).await?;
            }
        }
        Ok(())
    }

    async fn approval_places(&mut self) -> Result<ApprovalPlaces, Error> {
        if self.situation.waiting_runs().next().is_none() {
            return Ok(ApprovalPlaces::default());
        }
        let candidates = self.surveyor.candidates(&self.situation).await?;
        ApprovalPlaces::load(self.context.store, candidates, &self.worker.decisions, &self.situation).await
    }

    async fn write(&mut self) -> Result<(), ReconcileError> {
        let Worker { store, objects, pages, console, decisions, condensing, .. } = *self.worker;
        let record = self.leased.record.clone();
        let some_lack_credentials = decisions.issuer.is_empty()
            && !self.situation.newest.is_empty()
            && !self.surveyor.candidates(&self.situation).await?.all_have_roles();
        let places = Box::pin(self.approval_places()).await?;
        let offers = Offers {
            decisions: decisions.pull_requests,
            failure_links: decisions.slack_failure_links,
            open_console: console.is_some() && !some_lack_credentials,
            some_lack_credentials,
            places: &places,
        };
        let display = PullRequestView::new(&self.situation, &record, offers, condensing);
        let (forge, id, now) = (self.forge, self.id, self.situation.now);
        // Before the forge, which can be slow or over its limit. The card of a failed plan follows this write.
        display.checklists(&self.situation).store(store, id, now).await?;

        let cards = Box::pin(SlackCards::find(store, id, &display, now)).await?;
        if cards.is_one_due {
            self.look_again_at.get_or_insert(now);
        }
        let (has_slack, has_review_links) = (decisions.slack, decisions.slack_review_links);
        let publisher = Publisher {
            forge,
            store,
            objects,
            pages,
            console,
            some_lack_credentials,
            has_slack,
            has_review_links,
            id,
            now,
        };
        let facts = &self.situation.facts;
        if display.may_merge() {
            for head in self.forge.queued_as(facts).await? {
                publisher.statuses(&PullRequestFacts { head, ..facts.clone() }, &display).await?;
            }
        }
        let pipeline = facts.pipeline.as_ref().map(|pipeline| pipeline.id);
        let digest = Digest::of(format!("{} {:?}", display.digest(pipeline), cards.of_failures()).as_bytes());
        if record.shown == Some(digest) {
            return Ok(());
        }
        let milestone = display.milestone(pipeline);
        let unchanged = record.written.filter(|(_, written)| record.shown.is_some() && Some(*written) == milestone);
        if let Some(due) = unchanged.map(|(at, _)| at.plus_seconds(PROGRESS_SECONDS)).filter(|due| *due > now) {
            self.look_again_at.get_or_insert(due);
            return Ok(());
        }
        // If one of the writes fails, the pull request shows neither the old state nor the new one.
        self.leased.record.shown = None;
        if record.comment.is_some() || display.begins_comment() {
            shown_plans::notice_edit(&self.surveyor, &mut self.leased.record).await?;
            // Before people can read the new text, or a crash would forget an edit or a plan that they have seen.
            if self.leased.record.shown_plans != self.kept_plans {
                keep(store, self.leased, self.context.now).await?;
                self.kept_plans.clone_from(&self.leased.record.shown_plans);
            }
            if let Some((written, whole)) = publisher.comment(&display, &places, &cards, record.comment).await? {
                if self.leased.record.comment.replace(written.id) != Some(written.id) {
                    if record.comment.is_some() {
                        shown_plans::note_deletion(&mut self.leased.record);
                    }
                    keep(store, self.leased, self.context.now).await?;
                }
                shown_plans::note_written(&mut self.leased.record, &self.situation, &whole, written.at);
            }
        }
        if display.is_followed(record.comment.is_some())
            && !(display.expects_pipeline() && self.forge.awaits_pipeline(facts))
        {
            publisher.statuses(facts, &display).await?;
        }
        self.leased.record.shown = Some(digest);
        self.leased.record.written = milestone.map(|milestone| (now, milestone));
        Ok(())
    }
}
