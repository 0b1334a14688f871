//! What people do.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{DecisionRequest, DocumentPut, ErrorCode, FreezeRequest, ProposeRequest, Push};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_control::access::{Caller, identify_forge};
use plangate_control::actions::decide::decide;
use plangate_control::actions::{freeze, propose};
use plangate_control::background::sweep::sweep;
use plangate_control::memory::MemoryTasks;
use plangate_control::ports::store::Key;
use plangate_control::pull_requests::events::{wake, wake_for_check};
use plangate_control::settings::{change_document, configure};
use plangate_control::table::rows::RunRow;
use plangate_control::{Error, documents};
use plangate_git_hosts::{Checks, Comment};
use plangate_overview::{RunContext, RunSummary};
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Proposer, Run, Surface};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::repository::{Host, Method, Resources, account};
use super::shop::{PLACES, Shop};
use super::witness::Witness;
use crate::tests::world::{APP, NETWORK, World, id, workspace};
use plangate_control::memory::fixture::administrator;

pub(super) struct Team {
    pub(super) world: World,
    pub(super) host: Host,
    /// The resources that exist.
    pub(super) estate: Resources,
    /// Each apply, with the resources before and after it.
    pub(super) applies: Vec<(Run, Resources, Resources)>,
    /// The resources of the workspace that comes before, if there is one.
    pub(super) staging: Option<Resources>,
    /// The resources of further workspaces.
    pub(super) further: BTreeMap<WorkspaceId, Resources>,
    /// All resources that it has ever had.
    pub(super) tried: Resources,
    /// What goes wrong in the next apply of a workspace.
    pub(super) mishaps: BTreeMap<WorkspaceId, Mishap>,
    /// Whether an apply has begun to change the outputs, and has not published them.
    pub(super) blocks_readers: bool,
    /// The runs that have not ended.
    pub(super) open: BTreeSet<RunId>,
    pub(super) loses_webhooks: bool,
    pub(super) lost_webhooks: usize,
    /// Whether the pipeline cannot plan staging.
    pub(super) cannot_plan_staging: bool,
    /// Whether applicable runs move only by [`Team::step`].
    pub(super) is_stepping: bool,
    /// Each apply that was ordered, in any workspace.
    pub(super) begun: Vec<BegunApply>,
    /// Whether applies take their time.
    pub(super) holds_applies: bool,
    /// Whether ordered applies get no task.
    pub(super) lacks_capacity: bool,
    /// The runs that have waited for a task, and so go to `authorize` again.
    pub(super) refused: BTreeSet<RunId>,
    /// Whether the job of a merge hands its bundles over, as jobs do since 0.4.
    pub(super) plans_once: bool,
    /// Whether the job of a pull request merges the target branch into its files, as jobs do since 0.7.
    pub(super) previews_merges: bool,
    /// A resource that the jobs of pull requests upload although no commit has it.
    pub(super) smuggled: Option<(u64, usize)>,
    /// Whether every change also updates one shared resource, as releases of a service do.
    pub(super) has_service: bool,
    /// Which resources the rules accept.
    pub(super) is_routine: fn(&(u64, usize)) -> bool,
    /// The `change` of the shared resource, if it is not that of a release.
    pub(super) service_change: Option<Value>,
    /// An entry of `resource_changes` that each plan with changes has besides.
    pub(super) further_change: Option<Value>,
    /// The people whose signatures the runner requires, as it reports them.
    pub(super) signers: Option<Value>,
    /// Whether the first workspace comes after staging.
    pub(super) has_order: bool,
    /// The resources of staging at each apply in `applies`.
    pub(super) staging_at_applies: Vec<Option<Resources>>,
    /// Whether the forge becomes unreachable when the next run of the first workspace is evaluated.
    pub(super) goes_down_at_approval: bool,
    /// Whether the message of a merge commit names its pull request.
    pub(super) names_merges: bool,
    /// The longest plan expiry of the installation, in seconds.
    pub(super) longest_expiry: u32,
    /// Who proposes the plans of commits.
    pub(super) planner: &'static str,
    /// Whether the jobs have the two roles that the installer creates, and not one with `propose`.
    pub(super) has_job_roles: bool,
    pub(super) versions: BTreeMap<Key, u64>,
    /// The serial of each state.
    pub(super) serials: BTreeMap<WorkspaceId, usize>,
    /// When somebody changed a resource of the first workspace by hand that no plan changes, until its next apply.
    pub(super) drifted_at: Option<Timestamp>,
    /// When somebody changed its shared resource by hand, each time since then.
    pub(super) fixed_by_hand: Vec<Timestamp>,
    /// Whether the checks before applies take their time.
    pub(super) holds_checks: bool,
    /// Whether the job of a pull request reports which commit of the target branch it has merged.
    pub(super) reports_base: bool,
    /// The cloud of the workspaces with values. They take the place of all others.
    pub(super) shop: Option<Shop>,
    pub(super) witness: Witness,
    /// The approvals and rejections that plangate has taken, oldest first, each with its run as it was before.
    pub(super) decisions: Vec<(Choice, Run, Timestamp)>,
    requests: u32,
}

/// An apply at the moment of its order.
pub(super) struct BegunApply {
    pub(super) run: Run,
    pub(super) before: Resources,
    pub(super) after: Resources,
    pub(super) staging: Option<Resources>,
}

pub(super) const PULL_REQUEST_JOB: &str = "pull-request-job";
pub(super) const BRANCH_JOB: &str = "branch-job";

/// The number of the workspace that comes before the first.
pub(super) const STAGING: u8 = 2;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Mishap {
    /// The engine fails, and changes nothing.
    Fails,
    /// The task is killed before it changes anything.
    KilledEarly,
    /// The task is killed when it has saved the state.
    KilledLate,
}

/// What an approver reads about a run.
pub(super) fn told(run: &Run) -> String {
    let facts = RunSummary::new(run, None, RunContext::default()).facts;
    facts.iter().map(|fact| format!("{}: {} {}{}\n", fact.label, fact.text, fact.resources, fact.detail)).collect()
}

impl Team {
    pub(super) async fn new(rules: Value) -> Self {
        let (host, estate, applies, open, loses_webhooks, versions, requests) = Default::default();
        Self {
            world: World::new(1, rules).await,
            staging: None,
            further: BTreeMap::new(),
            cannot_plan_staging: false,
            tried: Resources::new(),
            is_stepping: false,
            begun: Vec::new(),
            holds_applies: false,
            lacks_capacity: false,
            refused: BTreeSet::new(),
            plans_once: true,
            previews_merges: false,
            smuggled: None,
            goes_down_at_approval: false,
            has_service: false,
            is_routine: |_| true,
            service_change: None,
            signers: None,
            further_change: None,
            has_order: true,
            staging_at_applies: Vec::new(),
            mishaps: BTreeMap::new(),
            blocks_readers: false,
            serials: BTreeMap::new(),
            names_merges: false,
            longest_expiry: 3600,
            planner: "pipeline",
            has_job_roles: false,
            drifted_at: None,
            fixed_by_hand: Vec::new(),
            holds_checks: false,
            reports_base: false,
            lost_webhooks: 0,
            shop: None,
            witness: Witness::default(),
            decisions: Vec::new(),
            host,
            estate,
            applies,
            open,
            loses_webhooks,
            versions,
            requests,
        }
    }

    /// The workspaces that the jobs report, in their order.
    pub(super) fn places(&self) -> Vec<WorkspaceId> {
        if self.shop.is_some() {
            return PLACES.map(workspace).into();
        }
        self.staging.is_some().then(|| workspace(STAGING)).into_iter().chain([workspace(1)]).collect()
    }

    /// Those that the jobs report under its `after`.
    pub(super) fn upstream_of(&self, place: &WorkspaceId) -> Vec<WorkspaceId> {
        let pair = if self.shop.is_some() { (NETWORK, APP) } else { (STAGING, 1) };
        let (upstream, downstream) = (workspace(pair.0), workspace(pair.1));
        let further =
            self.shop.iter().flat_map(|shop| &shop.further_order).filter(|(_, later)| workspace(*later) == *place);
        let usual = (*place == downstream && self.places().contains(&upstream)).then_some(upstream);
        usual.into_iter().chain(further.map(|(earlier, _)| workspace(*earlier))).collect()
    }

    /// Adds the workspace that comes before the first.
    pub(super) async fn adds_staging(&mut self, rules: Value) {
        self.world.assign(STAGING, rules).await;
        self.staging = Some(Resources::new());
    }

    pub(super) async fn adds_job_roles(&mut self) {
        for (job, action) in [(PULL_REQUEST_JOB, "plan-pull-request"), (BRANCH_JOB, "report-push")] {
            let principal = json!({ "person": job, "bot": true, "iam": [{ "account": "111122223333", "role": job }] });
            self.world.put(DocumentKind::Principal, job, principal).await;
            let grant = json!({ "person": job, "workspaces": ["*"], "actions": ["read", action] });
            self.world.put(DocumentKind::Grant, job, grant).await;
        }
        self.has_job_roles = true;
    }

    /// Sets fields in the document of a workspace.
    pub(super) async fn configures(&mut self, number: u8, fields: Value) {
        let id = workspace(number).to_string();
        let mut spec = documents::get(&self.world.store, DocumentKind::Workspace, &id).await.unwrap().unwrap().spec;
        spec.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        self.put(DocumentKind::Workspace, &id, spec).await;
    }

    /// `by` opens a pull request, and merges it after the review of `reviewer`.
    pub(super) async fn lands(&mut self, by: u64, reviewer: u64) -> u64 {
        let number = self.opens(by).await;
        self.reviews(number, reviewer).await;
        self.merges(&[number], by, Method::Squash).await;
        number
    }

    pub(super) async fn caller(&self, account: u64) -> Caller {
        identify_forge(&self.world.store, "github.com", account, self.world.now()).await.unwrap()
    }

    /// A person proposes resources from the command line. `edit` changes the request.
    pub(super) async fn proposes(
        &mut self,
        by: u64,
        (place, resources): (&WorkspaceId, &Resources),
        edit: impl FnOnce(&mut ProposeRequest),
    ) -> Result<RunId, Error> {
        self.proposes_bundle(by, (place, json!(resources).to_string().as_bytes()), edit).await
    }

    pub(super) async fn proposes_bundle(
        &mut self,
        by: u64,
        (place, bundle): (&WorkspaceId, &[u8]),
        edit: impl FnOnce(&mut ProposeRequest),
    ) -> Result<RunId, Error> {
        let (number, caller) = (self.request(), self.caller(by).await);
        let mut request = self.world.proposal(number, place.clone(), bundle);
        edit(&mut request);
        let proposer = Proposer { person: caller.person().clone(), arn: "arn".to_owned(), ..Proposer::drift() };
        propose::permit(&caller, place, &request.options)?;
        if request.kind == Kind::Applicable {
            let spec = documents::known_workspace(&self.world.store, place).await?;
            propose::require_allowed(place, &spec, &proposer, false)?;
        }
        let id = RunId::new(self.world.now(), [2; 10]);
        Box::pin(propose::propose(&self.world.context(), "exchange", &request, &proposer, &[], &id)).await?;
        self.settle().await;
        Ok(id)
    }

    /// A person proposes the bundle of a run again.
    pub(super) async fn repeats(&mut self, by: u64, run: &Run, rollback: bool) -> Result<RunId, Error> {
        let bundle = self.read_object(&run.bundle.key).await;
        let edit = |request: &mut ProposeRequest| {
            (request.rollback, request.derived_from) = (rollback, Some(run.id.clone()));
            request.purpose = run.purpose.as_deref().cloned();
        };
        self.proposes_bundle(by, (&run.workspace, &bundle), edit).await
    }

    pub(super) async fn opens(&mut self, by: u64) -> u64 {
        let number = self.host.get().open(by);
        if number == 1 {
            self.reports_no_change().await;
        }
        self.pushes(number, by).await;
        number
    }

    pub(super) async fn pushes(&mut self, number: u64, by: u64) {
        self.host.get().push(number, by);
        let head = self.host.get().pull(number).facts.head.clone();
        self.job(head, Some(number), None).await;
    }

    pub(super) async fn reviews(&mut self, number: u64, by: u64) {
        let head = self.host.get().pull(number).facts.head.clone();
        self.world.wait(1);
        let at = self.world.now();
        self.host.get().pull(number).approval = Some((by, head));
        self.host.get().pull(number).approved_at = Some(at);
        self.host.get().pull(number).changes_requested = false;
        self.witness.note_review(by, self.host.get().pull(number), at);
        self.webhook(number).await;
    }

    /// Merges with one push, as a merge queue does if there are several.
    pub(super) async fn merges(&mut self, numbers: &[u64], by: u64, method: Method) {
        let before = self.host.get().main.len();
        for number in numbers {
            self.host.get().merge(*number, by, method);
            self.webhook(*number).await;
        }
        let mut earlier = self.host.get().main[before..].to_vec();
        let commit = earlier.pop().unwrap();
        self.job(commit, None, Some(Push { repository: id().repository, branch: "main".parse().unwrap(), earlier }))
            .await;
    }

    /// Pushes a new resource to the main branch, and runs the job.
    pub(super) async fn pushes_directly(&mut self, by: u64) -> Resources {
        let added = self.host.get().new_resource(by);
        let commit = self.host.get().push_directly(by, added.clone());
        self.repeats_job_of_merge(commit).await;
        added
    }

    /// Pushes the removal of a resource to the main branch. Its job has not run yet.
    pub(super) fn pushes_revert(&mut self, by: u64, resource: (u64, usize)) -> CommitId {
        let mut repository = self.host.get();
        repository.withdrawn.insert(resource);
        repository.push_directly(by, Resources::new())
    }

    /// Pushes a commit to the main branch that affects no workspace.
    pub(super) async fn pushes_readme(&mut self, by: u64) {
        self.host.get().push_directly(by, Resources::new());
        self.reports_no_change().await;
    }

    /// Adds a resource with the break-glass script.
    pub(super) fn breaks_glass(&mut self, by: u64) {
        let fix = (by, 5_000 + self.request() as usize);
        self.estate.insert(fix);
        *self.serials.entry(workspace(1)).or_default() += 1;
    }

    /// A check of a pull request starts or ends. Its event names no pull request.
    pub(super) async fn checks(&mut self, number: u64, checks: Checks) {
        let head = self.host.get().pull(number).facts.head.clone();
        self.host.get().pull(number).checks = checks;
        self.check_ends_on(&head).await;
    }

    pub(super) async fn check_ends_on(&mut self, commit: &CommitId) {
        if !self.loses_webhooks {
            wake_for_check(&self.world.store, commit, self.world.now()).await.unwrap();
        }
        self.settle().await;
    }

    /// Adds a principal with a forge account and no grant.
    pub(super) async fn adds_account(&mut self, person: &str, account: u64, is_bot: bool) {
        let spec = json!({ "person": person, "bot": is_bot, "forge": [{ "host": "github.com", "user": account }] });
        self.world.put(DocumentKind::Principal, person, spec).await;
    }

    /// Deletes a principal, as `plangate people remove` does.
    pub(super) async fn removes(&mut self, person: &str) {
        for kind in [DocumentKind::Grant, DocumentKind::Principal] {
            let Some(old) = documents::get(&self.world.store, kind, person).await.unwrap() else { continue };
            let request = json!({ "etag": old.etag, "request_id": format!("request-{}", self.request()) });
            let caller = administrator(&self.world.store).await;
            Box::pin(change_document::delete(
                &self.world.context(),
                &Default::default(),
                &caller,
                kind,
                person,
                &serde_json::from_value(request).unwrap(),
            ))
            .await
            .unwrap();
        }
    }

    /// Somebody starts the job of an earlier commit of the main branch again.
    pub(super) async fn repeats_job_of_merge(&mut self, commit: CommitId) {
        let push = Push { repository: id().repository, branch: "main".parse().unwrap(), earlier: Vec::new() };
        self.job(commit, None, Some(push)).await;
    }

    /// A person proposes a rollback to the first commit, which has no resources.
    pub(super) async fn rolls_back_everything(&mut self, person: &str) {
        let request = self.request();
        let world = &self.world;
        let request = ProposeRequest { rollback: true, ..world.proposal(request, workspace(1), b"[]") };
        Box::pin(world.propose(person, &request, &RunId::new(world.now(), [1; 10]), world.now())).await;
        self.settle().await;
    }

    pub(super) async fn says(&mut self, number: u64, by: u64, verb: &str) {
        let (id, text) = (self.request().into(), format!("/plangate {verb}"));
        self.host.get().pull(number).comments.push(Comment {
            id,
            author: account(by),
            text,
            at: self.world.now(),
            is_edited: false,
        });
        // A comment that plangate reads too late has no effect.
        if verb == "cancel" && !self.loses_webhooks {
            self.witness.note_cancel(by, self.host.get().pull(number));
        }
        self.webhook(number).await;
    }

    /// The run that waits for approval with the lock.
    pub(super) async fn waiting(&self) -> Option<Run> {
        for id in &self.open {
            let run = self.run(id).await;
            if run.status == Status::AwaitingApproval && !run.awaits_merge() {
                return Some(run);
            }
        }
        None
    }

    /// Returns whether a run waited, and the approval was taken.
    pub(super) async fn approves(&mut self, by: u64) -> bool {
        self.decides(by, Choice::Approve).await
    }

    pub(super) async fn decides(&mut self, by: u64, decision: Choice) -> bool {
        let Some(run) = self.waiting().await else { return false };
        self.decides_on(by, run, decision).await
    }

    pub(super) async fn decides_on(&mut self, by: u64, run: Run, decision: Choice) -> bool {
        let caller = self.caller(by).await;
        let request = DecisionRequest {
            decision,
            projection: run.digest_to_approve(run.projection.as_ref().unwrap().object.digest),
            reason: Some("I have read it".to_owned()),
            signed: None,
        };
        let decided = Box::pin(decide(&self.world.context(), &caller, &run.id, &request, Surface::Api)).await;
        let is_collected = matches!(&decided, Err(Error::Refused(one)) if one.reason == ErrorCode::ApprovalsMissing);
        if decided.is_ok() || is_collected {
            self.decisions.push((decision, run.clone(), self.world.now()));
        }
        match decision {
            _ if decided.is_err() && !is_collected => {}
            Choice::Approve => self.witness.note_approval(by, run),
            Choice::Reject => self.witness.note_withdrawal(&run, &self.host.get()),
        }
        self.settle().await;
        decided.is_ok()
    }

    pub(super) async fn may_approve(&mut self, person: &str, may: bool) {
        self.witness.note_permission(person, may);
        let actions = if may { json!(["read", "propose", "approve", "urgent"]) } else { json!(["read"]) };
        self.put(DocumentKind::Grant, person, json!({ "person": person, "workspaces": ["*"], "actions": actions }))
            .await;
    }

    pub(super) async fn put(&mut self, kind: DocumentKind, id: &str, spec: Value) {
        let request_id = format!("request-{}", self.request()).parse().unwrap();
        let old = documents::get(&self.world.store, kind, id).await.unwrap().unwrap();
        let put = DocumentPut {
            etag: Some(old.etag),
            request_id,
            validate_only: false,
            namespace: old.namespace,
            owner: old.owner,
            spec,
        };
        Box::pin(configure::put(&self.world.context(), &administrator(&self.world.store).await, kind, id, &put))
            .await
            .unwrap();
    }

    pub(super) async fn freezes(&mut self, frozen: bool) {
        let request = FreezeRequest {
            request_id: format!("request-{}", self.request()).parse().unwrap(),
            reason: "a release".to_owned(),
        };
        let (context, caller) = (self.world.context(), administrator(&self.world.store).await);
        let done = match frozen {
            true => Box::pin(freeze::freeze(&context, &caller, Some(&workspace(1)), &request)).await,
            false => Box::pin(freeze::lift(&context, &caller, Some(&workspace(1)), &request)).await,
        };
        assert!(matches!(done, Ok(()) | Err(Error::Refused(_))), "{done:?}");
        self.settle().await;
    }

    /// Time passes, and the schedules come.
    pub(super) async fn waits(&mut self, minutes: u32) {
        self.world.wait(minutes * 60);
        Box::pin(sweep(&self.world.context(), &MemoryTasks::default())).await.unwrap();
        self.deliver(&[]).await;
        self.calls_drift_function(None).await;
        self.settle().await;
    }

    pub(super) async fn webhook(&mut self, number: u64) {
        self.host.get().updated.insert(number, self.world.now());
        self.lost_webhooks += usize::from(self.loses_webhooks);
        if !self.loses_webhooks {
            wake(&self.world.store, &PullRequestId { number, ..id() }, self.world.now()).await.unwrap();
        }
        self.settle().await;
    }

    pub(super) async fn run(&self, id: &RunId) -> Run {
        RunRow::load(&self.world.store, id).await.unwrap().run
    }

    pub(super) fn request(&mut self) -> u32 {
        self.world.wait(2);
        self.requests += 1;
        self.requests
    }
}

pub(super) fn has_stop(run: &Run) -> bool {
    run.findings().iter().any(|finding| finding.reason == "stopped-change")
}
