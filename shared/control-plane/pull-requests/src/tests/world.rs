//! An installation in memory: a repository with workspaces, its people, its pipeline, and the function that looks at a pull request.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use plangate_api::{DecisionSettings, ProposeRequest, PullRequestReport, ReportedResult, ReportedWorkspace};
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::{CommitId, Purpose};
use plangate_base::types::Kind;
use plangate_control::Error;
use plangate_control::access::{Caller, CallerIdentity, identify};
use plangate_control::actions::report::put_report;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::ports::objects::{Objects as _, claim_key};
use plangate_control::pull_requests::records::{PullRequestRecord, due, lease, release};
use plangate_control::runs::claims::has_begun;
use plangate_control::table::rows::RunRow;
use plangate_records::protocol::receipt::{Claim, ClaimHolder, ClaimSchema};
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use super::fake_git_host::FakeGitHost;
use super::fuse::FusedStore;
use crate::display::Condensing;
use crate::progress::{LastReadings, Occasion};
use crate::reconciler::Worker;
use crate::repository_workspaces::RepositoryWorkspaces;
use plangate_control::memory::fixture::{ADMINISTRATOR, Fixture, edit_run, workspace_spec};

/// The accounts of people: `ana` is the author, `eve` has no grants, and the last one has no principal.
pub(super) const ANA: u64 = 1;
pub(super) const BOB: u64 = 2;
pub(super) const EVE: u64 = 3;
pub(super) const CLEO: u64 = 4;
pub(super) const DAN: u64 = 5;
pub(super) const BOT: u64 = 1000;
pub(super) const RENOVATE: u64 = 1001;
pub(super) const STRANGER: u64 = 9;

pub(super) struct World {
    pub(super) fixture: Fixture<FusedStore>,
    pub(super) forge: FakeGitHost,
    pub(super) decisions: DecisionSettings<'static>,
    pub(super) condensing: Condensing,
    /// All workers share them, as the calls of a warm function do.
    pub(super) readings: LastReadings,
    processes: Cell<u32>,
    proposals: Cell<u32>,
    /// The runs by their stored text, because parsing them takes most of a simulation's time.
    parsed: RefCell<BTreeMap<String, Run>>,
}

/// The workspaces of the team's shop.
pub(super) const NETWORK: u8 = 201;
pub(super) const APP: u8 = 202;
pub(super) const BILLING: u8 = 203;

/// The workspace with this number: 1 is `test`, 2 `production`.
pub(super) fn workspace(number: u8) -> WorkspaceId {
    WorkspaceId::new([number; 10])
}

pub(super) fn id() -> PullRequestId {
    PullRequestId { repository: "github.com/acme/shop".parse().unwrap(), number: 42 }
}

pub(super) fn name(number: u8) -> String {
    match number {
        1 => "test".to_owned(),
        2 => "production".to_owned(),
        NETWORK => "network".to_owned(),
        APP => "app".to_owned(),
        BILLING => "billing".to_owned(),
        number => format!("shop-{number}"),
    }
}

/// The document of a workspace of the repository.
pub(super) fn spec(number: u8, rules: &Value) -> Value {
    let mut pull_requests = json!({ "repository": "github.com/Acme/shop" });
    pull_requests.as_object_mut().unwrap().extend(rules.as_object().unwrap().clone());
    let mut spec = workspace_spec(workspace(number).as_str(), &name(number));
    spec["pull_requests"] = pull_requests;
    spec
}

impl std::ops::Deref for World {
    type Target = Fixture<FusedStore>;

    fn deref(&self) -> &Self::Target {
        &self.fixture
    }
}

impl World {
    /// A repository with so many workspaces, whose documents have `rules` besides the name of the repository.
    pub(super) async fn new(workspaces: u8, rules: Value) -> Self {
        let fixture = Fixture::<FusedStore>::default();
        let world = Self {
            forge: FakeGitHost::new(fixture.store.fuse.clone()),
            fixture,
            decisions: DecisionSettings { pull_requests: true, ..DecisionSettings::default() },
            condensing: Condensing::Never,
            readings: LastReadings::new(),
            processes: Cell::new(0),
            proposals: Cell::new(0),
            parsed: RefCell::default(),
        };
        world.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1" })).await;
        for number in 1..=workspaces {
            world.assign(number, rules.clone()).await;
        }
        for (person, account) in
            [("ana", ANA), ("bob", BOB), ("eve", EVE), ("cleo", CLEO), ("dan", DAN), ("pipeline", BOT)]
        {
            let iam = json!([{ "account": "111122223333", "role": person }]);
            let forge = json!([{ "host": "github.com", "user": account }]);
            let spec = json!({ "person": person, "bot": person == "pipeline", "iam": iam, "forge": forge });
            world.put(DocumentKind::Principal, person, spec).await;
            if person != "eve" {
                let grant = json!({ "person": person, "workspaces": ["*"], "actions": ["read", "propose", "approve"] });
                world.put(DocumentKind::Grant, person, grant).await;
            }
        }
        world
    }

    /// Creates a workspace of the repository.
    pub(super) async fn assign(&self, number: u8, rules: Value) {
        self.put(DocumentKind::Workspace, workspace(number).as_str(), spec(number, &rules)).await;
    }

    pub(super) async fn pipeline(&self) -> Caller {
        self.with_role("pipeline").await
    }

    pub(super) async fn with_role(&self, role: &str) -> Caller {
        let arn = format!("arn:aws:sts::111122223333:assumed-role/{role}/1");
        identify(&self.store, &CallerIdentity::parse(&arn, None).unwrap(), ADMINISTRATOR, self.now()).await.unwrap()
    }

    /// The pipeline reports a commit: the first `planned` workspaces have a plan, and it does not affect the others.
    pub(super) async fn reports(&self, commit: &CommitId, planned: u8, all: u8) {
        let mut workspaces = Vec::new();
        for number in 1..=all {
            let result = if number <= planned {
                ReportedResult::Planned { run: self.proposes(number, commit).await }
            } else {
                ReportedResult::Unaffected {}
            };
            workspaces.push(ReportedWorkspace {
                workspace: workspace(number),
                folder: name(number),
                result,
                after: Vec::new(),
            });
        }
        self.report(commit, workspaces).await;
    }

    pub(super) async fn report(&self, commit: &CommitId, workspaces: Vec<ReportedWorkspace>) {
        let report = PullRequestReport {
            pull_request: Some(id()),
            push: None,
            target: None,
            unknown_folders: Vec::new(),
            base: None,
            caveats: Vec::new(),
            root_modules: plangate_api::RootModules::default(),
            commit: commit.clone(),
            workspaces,
        };
        put_report(&self.context(), &self.pipeline().await, &report).await.unwrap();
    }

    /// The pipeline proposes a plan-only run.
    pub(super) async fn proposes(&self, number: u8, commit: &CommitId) -> RunId {
        self.proposals.set(self.proposals.get() + 1);
        let purpose = Purpose {
            commit: Some(commit.clone()),
            pull_request: Some("https://github.com/Acme/shop/pull/42".parse().unwrap()),
            ..Purpose::default()
        };
        let request = self.proposal(self.proposals.get(), workspace(number), commit.as_str().as_bytes());
        let request = ProposeRequest { kind: Kind::PlanOnly, purpose: Some(purpose), ..request };
        let randomness = Digest::of(&self.proposals.get().to_be_bytes()).raw().first_chunk().copied().unwrap();
        let run = RunId::new(self.now(), randomness);
        self.propose("pipeline", &request, &run, self.now()).await;
        run
    }

    /// All runs, by their ids.
    pub(super) fn runs(&self) -> Vec<Run> {
        let (items, mut parsed) = (self.store.table.items(), self.parsed.borrow_mut());
        let mut runs: Vec<Run> = items
            .iter()
            .filter(|item| item.key.pk.starts_with("RUN#"))
            .map(|item| parsed.entry(item.body.clone()).or_insert_with(|| RunRow::from_item(item).unwrap().run).clone())
            .collect();
        runs.sort_by(|one, other| one.id.cmp(&other.id));
        runs
    }

    /// The applicable runs.
    pub(super) fn applies(&self) -> Vec<Run> {
        self.runs().into_iter().filter(|run| run.kind == Kind::Applicable).collect()
    }

    /// Gives all open runs of a kind this status, as their steps would.
    pub(super) async fn all_become(&self, kind: Kind, status: Status) {
        for run in self.runs().into_iter().filter(|run| run.kind == kind && !run.status.is_terminal()) {
            self.becomes(&run.id, status).await;
        }
    }

    pub(super) async fn becomes(&self, run: &RunId, status: Status) {
        edit_run(&self.store.table, run, |run| {
            (run.status, run.updated_at) = (status, self.now());
            run.ended_at = status.is_terminal().then(|| self.now());
            let object =
                json!({ "bucket": "exchange", "key": "projections/p", "digest": Digest::of(b"p"), "bytes": 1 });
            let projection =
                json!({ "object": object, "counts": { "create": 1, "update": 0, "delete": 0, "replace": 0 } });
            run.projection = Some(serde_json::from_value(projection).unwrap());
        })
        .await;
    }

    /// Whether the runner has the claim, or gets it now.
    pub(super) async fn runner_claims(&self, run: &Run) -> bool {
        let claim = Claim {
            schema: ClaimSchema::V1,
            run: run.id.clone(),
            workspace: run.workspace.clone(),
            holder: ClaimHolder::Runner,
            fence: run.fence,
            state_lock: None,
            at: self.now(),
        };
        let key = claim_key(&run.workspace, &run.id, run.claim_number());
        self.objects.put_new(&key, serde_json::to_vec(&claim).unwrap()).await.unwrap();
        has_begun(&self.objects, run).await.unwrap()
    }

    /// Another process of the function looks at the pull request, as after an event.
    pub(super) async fn reconcile(&self) -> Result<(), Error> {
        self.look_at(false).await
    }

    async fn look_at(&self, is_due: bool) -> Result<(), Error> {
        let occasion = if is_due { Occasion::Due } else { Occasion::Event };
        self.with_worker(async |worker| worker.reconcile(&id(), occasion, self.now()).await).await
    }

    pub(super) async fn with_worker<T>(&self, work: impl AsyncFnOnce(&Worker<'_>) -> T) -> T {
        self.processes.set(self.processes.get() + 1);
        let (by, workspaces) = (format!("process-{}", self.processes.get()), RepositoryWorkspaces::new());
        let worker = Worker {
            store: &self.store,
            objects: &self.objects,
            workflow: &self.workflow,
            bucket: "exchange",
            forges: &self.forge,
            workspaces: &workspaces,
            pages: None,
            console: ConsoleUrls::new("https://console.example"),
            decisions: self.decisions,
            condensing: self.condensing,
            readings: &self.readings,
            by: &by,
            pauses: &[],
        };
        work(&worker).await
    }

    /// The schedule comes every five minutes for so many seconds.
    pub(super) async fn schedule(&self, seconds: u32) {
        for _ in 0..seconds / 300 {
            self.wait(300);
            for found in due(&self.store, self.now(), 10).await.unwrap() {
                assert_eq!(found, id());
                self.look_at(true).await.unwrap();
            }
        }
    }

    pub(super) async fn record(&self) -> PullRequestRecord {
        let leased = lease(&self.store, &id(), "test", self.now(), 1).await.unwrap().unwrap();
        let record = leased.record.clone();
        release(&self.store, leased, self.now()).await.unwrap();
        record
    }

    /// The last answer: whether the command was done, and the text.
    pub(super) async fn answer(&self) -> (bool, String) {
        let answer = self.record().await.answers.pop().unwrap();
        (answer.done, answer.text)
    }
}
