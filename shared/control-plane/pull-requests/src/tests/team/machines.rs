//! The machines that follow what people do: the pipeline, the stream of the table, the state machine and the runner.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use async_trait::async_trait;
use plangate_api::{
    ProposeRequest, PullRequestCommit, PullRequestReport, Push, PushOrigin, ReportedResult, ReportedWorkspace,
};
use plangate_auto_approval::rules::{Acceptance, AcceptanceEngine};
use plangate_automated_reviewer::{Reviewer, Rules};
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::outputs::{Head, Outputs, Publication};
use plangate_base::purpose::{CommitId, Purpose};
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, LockFile, Phase, PlanExit, StoredObject};
use plangate_control::access::Caller;
use plangate_control::actions::propose::propose;
use plangate_control::actions::report::put_report;
use plangate_control::memory::MemoryTasks;
use plangate_control::memory::trials::LocalTrials;
use plangate_control::ports::objects::{Objects, artifact_key, document_key, order_key, receipt_key};
use plangate_control::ports::reviewers::Reviewers;
use plangate_control::ports::signer::Signer;
use plangate_control::ports::store::{Store, Write};
use plangate_control::ports::workflow::WorkflowError;
use plangate_control::pull_requests::pushes::origin_of_report;
use plangate_control::pull_requests::uploads::{planned_on_merge, uploads};
use plangate_control::steps::{
    admit, ask_reviewer, authorize, conclude, guard, intake, prepare, project, request_approval,
};
use plangate_control::{Error, StepContext};
use plangate_policy::CustomRules;
use plangate_policy_checks::{Installation, NoRuleEngine};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::{outputs_head_key, outputs_key};
use plangate_records::protocol::order::{Signature, SignatureAlgorithm, WorkOrder};
use plangate_records::protocol::receipt::{
    Applied, Isolation, OrphanedLock, PhaseFailure, Planned, Receipt, ReceiptAudience, ReceiptSchema, StateLockEvidence,
};
use plangate_records::pull_request::PullRequestId;
use plangate_records::rule_sets::ReviewRules;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Origin, Proposer, Run, failure};
use plangate_records::settings::reviewer::ReviewerBinding;
use plangate_records::state::StateIdentity;
use serde_json::{Value, json};

use super::gate::{BRANCH_JOB, BegunApply, Mishap, PULL_REQUEST_JOB, STAGING, Team};
use super::repository::{Pull, REVERT_IN_PRODUCTION, REVERT_IN_STAGING, Resources, Withheld};
use super::shop::Change;
use crate::reconciler::Worker;
use crate::tests::world::{id, workspace};

struct OrderKey;

#[async_trait]
impl Signer for OrderKey {
    async fn sign(&self, digest: &Digest) -> Result<Signature, WorkflowError> {
        Ok(Signature { key_id: "k".into(), algorithm: SignatureAlgorithm::EcdsaSha256, signature: digest.hex() })
    }
}

/// A reviewer that accepts every resource, so that only plangate's own findings ask a person.
#[derive(Debug)]
struct AcceptsAll(Vec<String>);

impl AcceptanceEngine for AcceptsAll {
    fn accepted(&self, _: &CustomRules, _: &[u8]) -> Option<Vec<Acceptance>> {
        Some(
            self.0
                .iter()
                .map(|address| Acceptance { address: Some(address.clone()), ..Acceptance::default() })
                .collect(),
        )
    }
}

impl Reviewers for AcceptsAll {
    fn of<'a>(&'a self, _: &WorkspaceId, _: &RunId, _: &ReviewerBinding) -> Box<dyn Reviewer + 'a> {
        Box::new(Rules { engine: self, rules: ReviewRules::default() })
    }
}

/// What a runner says in its receipt.
#[derive(Default)]
pub(super) struct Report {
    pub(super) planned: Option<Planned>,
    pub(super) applied: Option<Applied>,
    pub(super) failure: Option<PhaseFailure>,
    pub(super) orphan: Option<OrphanedLock>,
}

const SERVICE: &str = "terraform_data.service";

pub(super) fn state(serial: usize) -> StateIdentity {
    StateIdentity::Present {
        lineage: "l".into(),
        serial: serial as u64,
        version_id: serial.to_string(),
        digest: Digest::of(&serial.to_be_bytes()),
    }
}

pub(super) fn address(resource: &(u64, usize)) -> String {
    format!("terraform_data.r{}", resource.1)
}

impl Team {
    pub(super) async fn job(&mut self, commit: CommitId, number: Option<u64>, push: Option<Push>) {
        let only_in_production = self.host.get().only_in_production();
        let commits: Vec<&CommitId> = push.iter().flat_map(|push| &push.earlier).chain([&commit]).collect();
        let is_changed = |pull: &Pull| match number {
            Some(number) => pull.facts.number == number,
            None => pull.facts.merged_as.as_ref().is_some_and(|merged| commits.contains(&merged)),
        };
        let changed: Resources =
            self.host.get().pulls.values().filter(|pull| is_changed(pull)).flat_map(|pull| pull.own.clone()).collect();
        let is_push = self.host.get().authors.contains_key(&commit);
        let affects_staging =
            is_push || changed.difference(&only_in_production).any(|(author, _)| *author != REVERT_IN_PRODUCTION);
        let affects_production = changed.is_empty() || changed.iter().any(|(author, _)| *author != REVERT_IN_STAGING);
        let merged = self.host.get().pulls.values().find(|pull| is_changed(pull)).map(|pull| pull.facts.number);
        let named = if self.names_merges { number.or(merged) } else { number };
        let address = named.and_then(|number| self.host.get().pull(number).facts.address.as_ref()?.parse().ok());
        let purpose = Some(Purpose { commit: Some(commit.clone()), pull_request: address, ..Purpose::default() });
        let (mut workspaces, mut requests) = (Vec::<ReportedWorkspace>::new(), BTreeMap::new());
        for place in self.places() {
            let after = if self.has_order { self.upstream_of(&place) } else { Vec::new() };
            let is_staging = place == workspace(STAGING);
            let bundle = if self.shop.is_some() {
                self.host.get().bundle(&place, &commits, number)
            } else {
                let is_affected = if is_staging { affects_staging } else { affects_production };
                is_affected.then(|| self.bundle(&commit, number, is_staging))
            };
            let is_affected = bundle.is_some();
            let bundle = if is_staging && self.cannot_plan_staging { None } else { bundle };
            let Some(bundle) = bundle else {
                let failed = ReportedResult::Failed { message: "no lock file".to_owned(), left_state: None };
                let result = if is_affected { failed } else { ReportedResult::Unaffected {} };
                workspaces.push(ReportedWorkspace { workspace: place, folder: String::new(), result, after });
                continue;
            };
            let (request, world) = (self.request(), &self.world);
            let request = ProposeRequest {
                kind: Kind::PlanOnly,
                origin: Origin::Ci,
                purpose: purpose.clone(),
                ..world.proposal(request, place.clone(), bundle.as_bytes())
            };
            requests.insert(place.clone(), (request, world.now()));
            workspaces.push(ReportedWorkspace {
                workspace: place,
                folder: String::new(),
                result: ReportedResult::Waiting {},
                after,
            });
        }
        let pull_request = number.map(|number| PullRequestId { number, ..id() });
        let target = number.map(|number| self.host.get().pull(number).facts.target_branch.clone());
        let mut report = PullRequestReport {
            pull_request,
            push,
            commit,
            target,
            workspaces,
            unknown_folders: Vec::new(),
            base: (self.reports_base && number.is_some()).then(|| self.host.get().tip()),
            caveats: Vec::new(),
            root_modules: plangate_api::RootModules::default(),
        };
        if self.has_job_roles {
            self.planner = if number.is_some() { PULL_REQUEST_JOB } else { BRANCH_JOB };
        }
        let pipeline = self.world.with_role(if self.has_job_roles { self.planner } else { "pipeline" }).await;
        for workspace in planned_on_merge(&self.world.context(), &pipeline, &report).await.unwrap() {
            let (request, _) = requests.get_mut(&workspace).unwrap();
            let (pull_request, commit) = (report.pull_request.clone().unwrap(), report.commit.clone());
            (request.kind, request.on_merge) = (Kind::Applicable, Some(PullRequestCommit { pull_request, commit }));
        }
        let mut undecided = Vec::new();
        if self.plans_once && Box::pin(self.awaits_origin(&pipeline, &report)).await {
            undecided = uploads(&self.world.context(), &pipeline, &report).await.unwrap().undecided;
        }
        for one in &mut report.workspaces {
            let Some((request, at)) = requests.get(&one.workspace) else { continue };
            one.result = match undecided.contains(&one.workspace) {
                true => ReportedResult::Uploaded { bundle: request.bundle, purpose: purpose.clone().map(Box::new) },
                false => self.plans(request, *at).await,
            };
        }
        put_report(&self.world.context(), &pipeline, &report).await.unwrap();
        self.settle().await;
        let answer = uploads(&self.world.context(), &pipeline, &report).await.unwrap();
        assert_eq!(answer.undecided, [], "the job would wait in vain");
        undecided.retain(|workspace| !answer.proposed.contains_key(workspace));
        if !undecided.is_empty() {
            for one in report.workspaces.iter_mut().filter(|one| undecided.contains(&one.workspace)) {
                let (request, at) = &requests[&one.workspace];
                one.result = self.plans(request, *at).await;
            }
            put_report(&self.world.context(), &pipeline, &report).await.unwrap();
            self.settle().await;
        }
    }

    fn bundle(&self, commit: &CommitId, number: Option<u64>, is_staging: bool) -> String {
        let repository = self.host.get();
        let mut files = match number {
            Some(number) if self.previews_merges => repository.configuration_of_merge(number, is_staging),
            _ => repository.configuration(commit, is_staging),
        };
        if number.is_some() || repository.withheld == Some(Withheld::MergedFiles) {
            files.extend(self.smuggled);
        }
        json!(files).to_string()
    }

    /// A job waits until plangate knows whether its push is a merge. Returns false if it gives up.
    async fn awaits_origin(&mut self, job: &Caller, report: &PullRequestReport) -> bool {
        let pending = Some(PushOrigin::Pending {});
        if origin_of_report(&self.world.store, report).await.unwrap() == pending {
            put_report(&self.world.context(), job, report).await.unwrap();
            self.settle().await;
        }
        origin_of_report(&self.world.store, report).await.unwrap() != pending
    }

    /// The job of the newest commit of the main branch finds no affected workspace.
    pub(super) async fn reports_no_change(&mut self) {
        let workspaces = Vec::from_iter(self.places().into_iter().map(|id| {
            let after = self.upstream_of(&id);
            json!({ "workspace": id, "folder": "", "result": { "kind": "unaffected" }, "after": after })
        }));
        let push = json!({ "repository": id().repository, "branch": "main", "earlier": [] });
        let report = json!({ "push": push, "commit": self.host.get().tip(), "workspaces": workspaces });
        put_report(&self.world.context(), &self.world.pipeline().await, &serde_json::from_value(report).unwrap())
            .await
            .unwrap();
        self.settle().await;
    }

    pub(super) async fn plans(&self, request: &ProposeRequest, now: Timestamp) -> ReportedResult {
        let arn = format!("arn:aws:sts::111122223333:assumed-role/{}/job", self.planner);
        let proposer = Proposer { person: self.planner.parse().unwrap(), arn, ..Proposer::drift() };
        let (context, id) = (StepContext { now, ..self.world.context() }, RunId::new(now, [0; 10]));
        let run = Box::pin(propose(&context, "exchange", request, &proposer, &[], &id)).await.unwrap();
        ReportedResult::Planned { run: run.id }
    }

    /// Delivers changed partition keys. Without any, it is the schedule.
    pub(super) async fn deliver(&self, keys: &[String]) {
        self.host.get().now = Some(self.world.now());
        let deadline = Instant::now() + Duration::from_secs(3600);
        let changed = Vec::from_iter(keys.iter().map(String::as_str).enumerate());
        Box::pin(self.world.with_worker(async |worker| {
            let worker = Worker { forges: &self.host, ..*worker };
            if changed.is_empty() {
                worker.reconcile_due(self.world.now(), deadline).await.unwrap();
            } else {
                assert_eq!(worker.reconcile_changed(&changed, self.world.now(), deadline).await.unwrap(), None);
            }
        }))
        .await;
    }

    /// Lets the machines work until they wait for people or for the time.
    pub(super) async fn settle(&mut self) {
        for _ in 0..50 {
            for run in self.open.clone() {
                match Box::pin(self.advance(&run)).await {
                    Ok(()) | Err(Error::Frozen | Error::NotApproved | Error::NotAdmitted) => {}
                    Err(Error::Ended { .. }) => {
                        self.open.remove(&run);
                        Box::pin(self.calls_drift_function(Some(&run))).await;
                    }
                    Err(error) => panic!("{run}: {error}"),
                }
            }
            let mut records = Vec::new();
            for item in self.world.store.table.items() {
                let is_followed = ["RUN#", "EVENT#", "REPORT#"].iter().any(|kind| item.key.pk.starts_with(kind));
                if is_followed && self.versions.insert(item.key.clone(), item.version) != Some(item.version) {
                    self.open.extend(item.key.pk.strip_prefix("RUN#").map(|id| id.parse::<RunId>().unwrap()));
                    records.push(item.key.pk);
                }
            }
            if records.is_empty() {
                return;
            }
            self.deliver(&records).await;
        }
        panic!("the machines never rest");
    }

    /// While the team `is_stepping`, lets the first of `runs` that can do so make one step. Returns whether there was one.
    pub(super) async fn step(&mut self, runs: Vec<Run>) -> bool {
        for run in runs {
            match Box::pin(self.next_step(&run)).await {
                Ok(()) | Err(Error::Frozen | Error::NotApproved | Error::Ended { .. }) => {}
                Err(error) => panic!("{}: {error}", run.id),
            }
            if self.run(&run.id).await.status != run.status {
                self.settle().await;
                return true;
            }
        }
        false
    }

    /// The next steps of a run, up to one that the reconciler sees before the run goes on.
    async fn advance(&mut self, id: &RunId) -> Result<(), Error> {
        let mut run = self.run(id).await;
        if self.is_stepping && !run.is_preview() && !run.status.is_terminal() {
            return Ok(());
        }
        if self.holds_checks && run.checked_run().is_some() && !run.status.is_terminal() {
            return Ok(());
        }
        // A step that opens a fresh run cannot start its execution.
        let is_fresh = run.status == Status::Proposed && run.pull_request().is_some_and(|one| one.outdated.is_some());
        if is_fresh && !self.world.workflow.executions.lock().unwrap().contains_key(id) {
            return Ok(());
        }
        loop {
            Box::pin(self.next_step(&run)).await?;
            let before = std::mem::replace(&mut run, self.run(id).await).status;
            let goes_on = matches!(run.status, Status::Evaluating | Status::Reviewing | Status::Applying);
            if !goes_on || run.status == before {
                return Ok(());
            }
        }
    }

    /// Plans and checks a run, reviews it, orders its apply, or applies it.
    async fn next_step(&mut self, run: &Run) -> Result<(), Error> {
        self.forget_withheld().await;
        let (id, context) = (&run.id, self.world.context());
        match run.status {
            status if status.is_terminal() => Err(Error::Ended { status }),
            _ if run.cancel.is_some() => {
                conclude::conclude(&context, &MemoryTasks::default(), id, None, "conclude").await.map(drop)
            }
            Status::Proposed | Status::Queued | Status::Planning => Box::pin(self.plan(run)).await,
            Status::Evaluating | Status::Reviewing => {
                if run.status == Status::Reviewing && self.shop.is_some() {
                    let accepted = self.changes_of(run).await.iter().map(Change::address).collect();
                    ask_reviewer::review(&context, &AcceptsAll(accepted), id, None).await?;
                } else if run.status == Status::Reviewing {
                    let changed = &self.resources_of(run).await ^ self.estate_of(&run.workspace);
                    let accepted = changed
                        .iter()
                        .filter(|one| (self.is_routine)(one))
                        .map(address)
                        .chain(self.has_service.then(|| SERVICE.to_owned()));
                    ask_reviewer::review(&context, &AcceptsAll(accepted.collect()), id, None).await?;
                }
                self.asks_for_approval(id).await
            }
            Status::Applying if self.lacks_capacity => {
                self.refused.insert(id.clone());
                Ok(())
            }
            Status::Applying if self.shop.is_some() => Box::pin(self.applies_in_shop(run)).await,
            Status::Approved if self.waits_after_recall(run) => Ok(()),
            Status::Applying => {
                if self.refused.remove(id) {
                    authorize::authorize(&context, &OrderKey, &LocalTrials(context), id).await?;
                }
                let is_current = run.plan.as_ref().unwrap().state == self.state_of(&run.workspace);
                if is_current && !self.world.runner_claims(run).await {
                    let ended =
                        conclude::conclude_apply(&context, &MemoryTasks::default(), id, run.claim_number()).await;
                    assert!(matches!(ended, Err(Error::Recalled)), "{ended:?}");
                    return Ok(());
                }
                if self.holds_applies { Ok(()) } else { Box::pin(self.apply(run.clone())).await }
            }
            _ => {
                let ordered = authorize::authorize(&context, &OrderKey, &LocalTrials(context), id).await;
                if matches!(ordered, Err(Error::Frozen)) {
                    Box::pin(request_approval::request_approval(&context, id, "ask")).await?;
                }
                ordered?;
                if self.shop.is_some() {
                    return Ok(());
                }
                let (before, after) = (self.estate_of(&run.workspace).clone(), self.resources_of(run).await);
                // The runner refuses any other.
                if run.plan.as_ref().unwrap().state == self.state_of(&run.workspace) {
                    self.judge_order(run, &before, &after);
                }
                self.begun.push(BegunApply { run: run.clone(), before, after, staging: self.staging.clone() });
                Ok(())
            }
        }
    }

    async fn plan(&self, run: &Run) -> Result<(), Error> {
        let (id, context) = (&run.id, self.world.context());
        if admit::admit(&context, id, "admit").await? == admit::Admission::Parked {
            return Ok(());
        }
        let has_changes = match prepare::prepare(&context, id).await {
            Err(Error::AlreadyPlanned) => true,
            ordered => {
                ordered?;
                if self.shop.is_some() {
                    Box::pin(self.plans_in_shop(run)).await;
                } else {
                    self.runner(run, Phase::Plan, None).await;
                }
                intake::intake(&context, id, self.longest_expiry).await?;
                project::project(&context, id).await? == project::Projected::Changes
            }
        };
        if has_changes {
            self.forget_withheld().await;
            let installation = Installation::new("plangate", &["arn:aws:kms:eu-central-1:111122223333:key/0f0f"]);
            guard::guard(&context, &NoRuleEngine, &installation, id).await?;
        }
        Ok(())
    }

    /// What the state machine does after the review, or when the reviewer fails.
    pub(super) async fn asks_for_approval(&mut self, id: &RunId) -> Result<(), Error> {
        if self.run(id).await.workspace == workspace(1) {
            self.host.get().is_down |= std::mem::take(&mut self.goes_down_at_approval);
        }
        let context = self.world.context();
        if let Err(error) = request_approval::request_approval(&context, id, "ask").await {
            conclude::conclude(&context, &MemoryTasks::default(), id, Some(error.name()), "conclude").await?;
        }
        Ok(())
    }

    /// The task of an apply that is ordered, and the end of its run.
    async fn apply(&mut self, run: Run) -> Result<(), Error> {
        let (mishap, wanted) = (self.mishaps.remove(&run.workspace), self.resources_of(&run).await);
        if run.plan.as_ref().unwrap().state != self.state_of(&run.workspace) {
            self.runner(&run, Phase::Apply, None).await;
            let context = self.world.context();
            return conclude::conclude(&context, &MemoryTasks::default(), &run.id, None, "conclude").await.map(drop);
        }
        let is_killed = matches!(mishap, Some(Mishap::KilledEarly | Mishap::KilledLate));
        self.runner(&run, Phase::Apply, mishap).await;
        if run.workspace == workspace(1) && mishap != Some(Mishap::Fails) {
            self.publish(&run, is_killed);
        }
        let error = is_killed.then_some("States.TaskFailed");
        let run =
            conclude::conclude(&self.world.context(), &MemoryTasks::default(), &run.id, error, "conclude").await?;
        assert_eq!(run.status == Status::Applied, mishap.is_none(), "{:?}", run.failure);
        if matches!(mishap, Some(Mishap::Fails | Mishap::KilledEarly)) {
            return Ok(());
        }
        *self.serials.entry(run.workspace.clone()).or_default() += 1;
        if let Some(estate) = self.further.get_mut(&run.workspace) {
            *estate = wanted;
            return Ok(());
        }
        if run.workspace == workspace(STAGING) {
            self.tried.extend(&wanted);
            self.staging = Some(wanted);
            return Ok(());
        }
        self.drifted_at = None;
        self.fixed_by_hand.clear();
        self.host.get().applied = run.commit().cloned();
        if self.host.get().withheld == Some(Withheld::Reservations) {
            self.edit_history("reserved_for", Value::Null).await;
        }
        self.staging_at_applies.push(self.staging.clone());
        self.applies.push((run, std::mem::replace(&mut self.estate, wanted.clone()), wanted));
        Ok(())
    }

    /// Publishes the outputs. A killed task leaves its mark, for which readers wait.
    fn publish(&mut self, run: &Run, is_killed: bool) {
        let outputs = Outputs { salt: "s".into(), values: BTreeMap::new(), withheld: BTreeMap::new() };
        let is_marked = is_killed && self.host.get().withheld != Some(Withheld::Interruptions);
        let current = Publication { run: run.id.clone(), digest: outputs.digest() };
        let head = Head { current, changing: is_marked.then(|| run.id.clone()), state: None };
        self.world.objects.replace(&outputs_key(&run.workspace, &run.id), &outputs.bytes());
        self.world.objects.replace(&outputs_head_key(&run.workspace), &serde_json::to_vec(&head).unwrap());
        self.blocks_readers = is_killed;
    }

    async fn forget_withheld(&self) {
        let Some(withheld) = self.host.get().withheld else { return };
        let partition = if withheld == Withheld::RejectedRuns { "PULL#" } else { "WS#" };
        for mut item in self.world.store.table.items().into_iter().filter(|item| item.key.pk.starts_with(partition)) {
            let mut body: Value = serde_json::from_str(&item.body).unwrap_or_default();
            match withheld {
                Withheld::Stops(causes) if item.key.sk == "STOPS" => {
                    body["open"]
                        .as_array_mut()
                        .unwrap()
                        .retain(|stop| !causes.iter().any(|cause| stop["cause"] == json!(cause)));
                }
                Withheld::Withdrawals if item.key.sk == "STOPS" => {
                    body["open"] = json!([]);
                    item.attributes.clear();
                }
                Withheld::Withdrawals if item.key.sk == "PAUSE" => body["causes"] = json!([]),
                Withheld::BranchFacts if item.key.sk.starts_with("BRANCH#") => {
                    (body["included"], body["later"]) = (json!([]), json!([]))
                }
                Withheld::RejectedRuns if let Some(held) = item.attributes.get_mut("cancels") => {
                    let mut cancels: Vec<serde_json::Map<String, Value>> = serde_json::from_str(held).unwrap();
                    if cancels.iter_mut().filter_map(|cancel| cancel.remove("rejected")).count() == 0 {
                        continue;
                    }
                    *held = json!(cancels).to_string();
                }
                Withheld::ReviewTimes if item.key.sk.starts_with("BRANCH#") => item.attributes.clear(),
                Withheld::OutsideWrites if body.get("outside").is_some() => body["outside"] = Value::Null,
                _ => continue,
            }
            item.body = body.to_string();
            self.world.store.transact(vec![Write::Put(item)]).await.unwrap();
        }
    }

    pub(super) fn estate_of(&self, place: &WorkspaceId) -> &Resources {
        match &self.staging {
            Some(staging) if *place == workspace(STAGING) => staging,
            _ => self.further.get(place).unwrap_or(&self.estate),
        }
    }

    fn shows_drift(&self, place: &WorkspaceId) -> bool {
        self.drifted_at.is_some() && *place == workspace(1)
    }

    /// How many fixes by hand a plan finds in the shared resource.
    fn shown_fixes(&self, place: &WorkspaceId) -> usize {
        let is_shown = *place == workspace(1) && self.host.get().withheld != Some(Withheld::FixesByHand);
        if is_shown { self.fixed_by_hand.len() } else { 0 }
    }

    fn state_of(&self, place: &WorkspaceId) -> StateIdentity {
        self.serials.get(place).map_or(StateIdentity::None, |serial| state(*serial))
    }

    /// The resources in the bundle of a run.
    pub(super) async fn resources_of(&self, run: &Run) -> Resources {
        serde_json::from_slice(&self.read_object(&run.bundle.key).await).unwrap()
    }

    pub(super) async fn read_object(&self, key: &str) -> Vec<u8> {
        Objects::get(&self.world.objects, key, None, 1 << 20).await.unwrap().unwrap().bytes
    }

    pub(super) async fn work_order(&self, run: &Run, phase: Phase) -> WorkOrder {
        WorkOrder::parse_untrusted(&self.read_object(&order_key(&run.workspace, &run.id, phase)).await).unwrap()
    }

    pub(super) async fn edit_history(&self, field: &str, value: Value) {
        let mut item = self.world.store.table.items().into_iter().find(|item| item.key.sk == "APPLIES").unwrap();
        let mut body: Value = serde_json::from_str(&item.body).unwrap();
        body[field] = value;
        item.body = body.to_string();
        self.world.store.transact(vec![Write::Put(item)]).await.unwrap();
    }

    /// Writes what the runner leaves of a phase.
    async fn runner(&self, run: &Run, phase: Phase, mishap: Option<Mishap>) {
        let workspace = &run.workspace;
        let (wanted, estate) = (self.resources_of(run).await, self.estate_of(workspace));
        let serial = self.serials.get(workspace).copied().unwrap_or_default();
        let order = self.work_order(run, phase).await;
        let (mut planned, mut applied, before) = (None, None, self.state_of(workspace));
        let mut failed = mishap.map(|_| failure(FailureReason::ApplyErrored, "`apply` failed"));
        if phase == Phase::Plan {
            let rows = wanted.symmetric_difference(estate).map(|one| {
                let change = match wanted.contains(one) {
                    true => json!({ "actions": ["create"], "before": null, "after": {} }),
                    false => json!({ "actions": ["delete"], "before": {}, "after": null }),
                };
                json!({ "address": address(one), "mode": "managed", "type": "terraform_data", "change": change })
            });
            let release = json!({ "actions": ["update"], "before": { "input": format!("{estate:?}") }, "after": { "input": format!("{wanted:?}") },
                "before_sensitive": {}, "after_sensitive": {}, "after_unknown": {} });
            let mut release = self.service_change.clone().unwrap_or(release);
            if self.shown_fixes(workspace) > 0 {
                release["before"]["fixes"] = json!(self.shown_fixes(workspace));
            }
            let service = json!({ "address": SERVICE, "mode": "managed", "type": "terraform_data", "change": release });
            let mut rows: Vec<_> = rows.collect();
            if wanted != *estate {
                if self.has_service {
                    rows.push(service);
                }
                rows.extend(self.further_change.clone());
            }
            let mut document =
                json!({ "plangate_plan": { "projection": 2 }, "format_version": "1.2", "resource_changes": rows });
            if self.shows_drift(workspace) {
                let change = json!({ "actions": ["update"], "before": { "input": "as applied" }, "after": { "input": "by hand" },
                    "before_sensitive": {}, "after_sensitive": {}, "after_unknown": {} });
                document["resource_drift"] = json!([{ "address": "terraform_data.edited", "mode": "managed", "type": "terraform_data", "change": change }]);
            }
            planned = Some(self.stores_plan(&order, &document, wanted != *estate, before));
        } else if order.approved.as_ref().unwrap().state != before {
            failed = Some(failure(FailureReason::StateIdentityMismatch, "the state has changed since the plan"));
        } else {
            let (exit_code, state_after) = match mishap {
                None => (0, state(serial + 1)),
                Some(Mishap::Fails) => (1, before.clone()),
                Some(Mishap::KilledEarly | Mishap::KilledLate) => return,
            };
            applied = Some(Applied {
                exit_code,
                state_before: before,
                state_after,
                errored_state: None,
                outside_write: None,
            });
        }
        self.writes_receipt(run, phase, Report { planned, applied, failure: failed, orphan: None }).await;
    }

    /// Stores the plan JSON of `order`, which was made against `state`.
    pub(super) fn stores_plan(
        &self,
        order: &WorkOrder,
        document: &Value,
        has_changes: bool,
        state: StateIdentity,
    ) -> Planned {
        let (document, key) = (document.to_string(), document_key(&order.workspace, &order.run));
        self.world.objects.replace(&key, document.as_bytes());
        let object = |bucket: &str, key| StoredObject {
            bucket: bucket.into(),
            key,
            version_id: Some("0".into()),
            digest: Digest::of(document.as_bytes()),
            bytes: document.len() as u64,
        };
        Planned {
            baselines: Vec::new(),
            live_outputs: BTreeMap::new(),
            refresh_skipped: false,
            state_resources: None,
            exit_code: if has_changes { PlanExit::Changes } else { PlanExit::NoChanges },
            artifact: object(&order.sealed.bucket, artifact_key(&order.run)),
            document: object("exchange", key),
            plan_format: "1.2".into(),
            lock_file: LockFile::None,
            state,
            approvers: self.signers.clone().map(|list| serde_json::from_value(list).unwrap()),
            reads: Vec::new(),
            token: None,
            unsaved: None,
        }
    }

    pub(super) async fn writes_receipt(&self, run: &Run, phase: Phase, report: Report) {
        let (objects, now, Run { id, workspace, .. }) = (&self.world.objects, self.world.now(), run);
        let Report { planned, applied, failure, orphan } = report;
        let bytes = self.read_object(&order_key(workspace, id, phase)).await;
        let order = WorkOrder::parse_untrusted(&bytes).unwrap();
        let receipt = Receipt {
            schema: ReceiptSchema::V1,
            audience: ReceiptAudience::Gate,
            run: id.clone(),
            workspace: workspace.clone(),
            kind: order.kind,
            phase,
            attempt: 1,
            fence: order.fence,
            order: Digest::of(&bytes),
            roles: order.roles,
            caller: format!("arn:aws:sts::111122223333:assumed-role/{workspace}-{phase}/task"),
            estate_caller: None,
            engine: order.engine,
            bundle: order.bundle.digest,
            isolation: Isolation::SeparateUser,
            state_lock: StateLockEvidence { locking: phase == Phase::Apply, orphan },
            started_at: now,
            finished_at: now,
            log: None,
            planned,
            applied,
            failure,
            lock_file: None,
            state: None,
        };
        objects.replace(&receipt_key(workspace, id, phase), &serde_json::to_vec(&receipt).unwrap());
    }
}
