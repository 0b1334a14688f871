//! What people do, and the machines that follow: the pipeline, the stream of the table, the state machine and the runner.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use async_trait::async_trait;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::purpose::{CommitId, Purpose};
use plangate_base::types::{Kind, LockFile, Phase, PlanExit, StoredObject};
use plangate_control::access::identify_forge;
use plangate_control::actions::decide::decide;
use plangate_control::actions::freeze;
use plangate_control::background::sweep::sweep;
use plangate_control::configuration::configure;
use plangate_control::memory::MemoryTasks;
use plangate_control::ports::objects::{Objects, artifact_key, claim_key, document_key, order_key, receipt_key};
use plangate_control::ports::signer::Signer;
use plangate_control::ports::store::{Key, Store, Write};
use plangate_control::ports::workflow::WorkflowError;
use plangate_control::pull_requests::events::wake;
use plangate_control::pull_requests::reports::put_report;
use plangate_control::steps::{admit, authorize, conclude, guard, intake, prepare, project, request_approval};
use plangate_control::table::rows::RunRow;
use plangate_control::{Error, documents};
use plangate_forge::Comment;
use plangate_guardrails::{Installation, NoRuleEngine};
use plangate_overview::{Judged, Waiting, explain, facts};
use plangate_records::config::DocumentKind;
use plangate_records::protocol::order::{Signature, SignatureAlgorithm, WorkOrder};
use plangate_records::protocol::receipt::{
    Applied, Claim, ClaimHolder, ClaimSchema, Isolation, Planned, Receipt, ReceiptAudience, ReceiptSchema,
    StateLockEvidence,
};
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Origin, Run, Surface};
use plangate_records::state::StateIdentity;
use plangate_wire::{
    DecisionRequest, DocumentPut, FreezeRequest, ProposeRequest, PullRequestReport, Push, ReportedResult,
    ReportedWorkspace,
};
use serde_json::{Value, json};

use super::repository::{Host, Method, Resources, Withheld, account};
use crate::pull_requests::answer;
use crate::pull_requests::reconciler::Worker;
use crate::pull_requests::tests::world::{World, id, workspace};
use crate::testing::administrator;

pub(super) struct Team {
    pub(super) world: World,
    pub(super) host: Host,
    /// The resources that exist.
    pub(super) estate: Resources,
    /// Each apply, with the resources before and after it.
    pub(super) applies: Vec<(Run, Resources, Resources)>,
    /// The runs that have not ended.
    open: BTreeSet<RunId>,
    pub(super) loses_webhooks: bool,
    /// Who proposes the plans of commits.
    pub(super) planner: &'static str,
    versions: BTreeMap<Key, u64>,
    requests: u32,
}

/// What an approver reads about a run.
pub(super) fn told(run: &Run) -> String {
    let facts = facts(run, None, &explain(run.findings(), &Judged::default()), Waiting::default());
    facts.iter().map(|fact| format!("{}: {}\n", fact.label, fact.text)).collect()
}

struct OrderKey;

#[async_trait]
impl Signer for OrderKey {
    async fn sign(&self, digest: &Digest) -> Result<Signature, WorkflowError> {
        Ok(Signature { key_id: "k".into(), algorithm: SignatureAlgorithm::EcdsaSha256, signature: digest.hex() })
    }
}

impl Team {
    pub(super) async fn new(rules: Value) -> Self {
        let (host, estate, applies, open, loses_webhooks, versions, requests) = Default::default();
        Self {
            world: World::new(1, rules).await,
            planner: "pipeline",
            host,
            estate,
            applies,
            open,
            loses_webhooks,
            versions,
            requests,
        }
    }

    pub(super) async fn opens(&mut self, by: u64) -> u64 {
        let number = self.host.get().open(by);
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
        self.host.get().pull(number).approval = Some((by, head));
        self.host.get().pull(number).changes_requested = false;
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
        self.webhook(number).await;
    }

    /// The run that waits for approval.
    pub(super) async fn waiting(&self) -> Option<Run> {
        for id in &self.open {
            let run = self.run(id).await;
            if run.status == Status::AwaitingApproval {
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
        let caller = identify_forge(&self.world.store, "github.com", by, self.world.now()).await.unwrap();
        let request = DecisionRequest {
            decision,
            projection: run.projection.unwrap().object.digest,
            reason: Some("I have read it".to_owned()),
            signed: None,
        };
        let decided = Box::pin(decide(&self.world.context(), &caller, &run.id, &request, Surface::Api)).await;
        self.settle().await;
        decided.is_ok()
    }

    pub(super) async fn may_approve(&mut self, person: &str, may: bool) {
        let actions = if may { json!(["read", "propose", "approve"]) } else { json!(["read"]) };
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
        self.deliver(json!({})).await;
        self.settle().await;
    }

    pub(super) async fn webhook(&mut self, number: u64) {
        if !self.loses_webhooks {
            wake(&self.world.store, &PullRequestId { number, ..id() }, self.world.now()).await.unwrap();
        }
        self.settle().await;
    }

    pub(super) async fn run(&self, id: &RunId) -> Run {
        RunRow::load(&self.world.store, id).await.unwrap().run
    }

    fn request(&mut self) -> u32 {
        self.world.wait(2);
        self.requests += 1;
        self.requests
    }

    async fn job(&mut self, commit: CommitId, number: Option<u64>, push: Option<Push>) {
        let (request, bundle) = (self.request(), json!(self.host.get().resources(&commit)).to_string());
        let address = number.and_then(|number| self.host.get().pull(number).facts.address.as_ref()?.parse().ok());
        let purpose = Some(Purpose { commit: Some(commit.clone()), pull_request: address, ..Purpose::default() });
        let world = &self.world;
        let request = ProposeRequest {
            kind: Kind::PlanOnly,
            origin: Origin::Ci,
            purpose,
            ..world.proposal(request, workspace(1), bundle.as_bytes())
        };
        let run =
            Box::pin(world.propose(self.planner, &request, &RunId::new(world.now(), [0; 10]), world.now())).await.id;
        let workspaces = vec![ReportedWorkspace {
            workspace: workspace(1),
            folder: String::new(),
            result: ReportedResult::Planned { run },
            after: Vec::new(),
        }];
        let pull_request = number.map(|number| PullRequestId { number, ..id() });
        let target = number.map(|number| self.host.get().pull(number).facts.target_branch.clone());
        let report = PullRequestReport { pull_request, push, commit, target, workspaces, unknown_folders: Vec::new() };
        put_report(&world.context(), &world.pipeline().await, &report).await.unwrap();
        self.settle().await;
    }

    async fn deliver(&self, event: Value) {
        let (event, until) = (serde_json::from_value(event).unwrap(), Instant::now() + Duration::from_secs(3600));
        let answered = self.world.with_worker(async |worker| {
            answer(&Worker { forges: &self.host, ..*worker }, &event, self.world.now(), until).await
        });
        let answered = json!(Box::pin(answered).await.unwrap());
        assert!(answered["batchItemFailures"].as_array().is_none_or(Vec::is_empty));
    }

    /// Lets the machines work until they wait for people or for the time.
    async fn settle(&mut self) {
        for _ in 0..50 {
            for run in self.open.clone() {
                match Box::pin(self.advance(&run)).await {
                    Ok(()) | Err(Error::Frozen | Error::NotApproved) => {}
                    Err(Error::Ended { .. }) => drop(self.open.remove(&run)),
                    Err(error) => panic!("{run}: {error}"),
                }
            }
            let mut records = Vec::new();
            for item in self.world.store.table.items() {
                let is_followed = ["RUN#", "EVENT#", "REPORT#"].iter().any(|kind| item.key.pk.starts_with(kind));
                if is_followed && self.versions.insert(item.key.clone(), item.version) != Some(item.version) {
                    self.open.extend(item.key.pk.strip_prefix("RUN#").map(|id| id.parse::<RunId>().unwrap()));
                    let keys = json!({ "pk": { "S": item.key.pk }, "sk": { "S": item.key.sk } });
                    records.push(json!({ "eventName": "MODIFY", "dynamodb": { "Keys": keys, "SequenceNumber": "1" } }));
                }
            }
            if records.is_empty() {
                return;
            }
            self.deliver(json!({ "Records": records })).await;
        }
        panic!("the machines never rest");
    }

    /// The next steps of a run.
    async fn advance(&mut self, id: &RunId) -> Result<(), Error> {
        if self.host.get().withheld == Some(Withheld::Stops) {
            let items = self.world.store.table.items().into_iter().filter(|item| item.key.sk == "STOPS");
            for item in items {
                self.world.store.transact(vec![Write::Delete(item.key, item.version)]).await.unwrap();
            }
        }
        let (run, context, tasks) = (self.run(id).await, self.world.context(), MemoryTasks::default());
        match run.status {
            status if status.is_terminal() => Err(Error::Ended { status }),
            _ if run.cancel.is_some() => conclude::conclude(&context, &tasks, id, None, "conclude").await.map(drop),
            Status::Proposed | Status::Queued | Status::Planning => {
                if admit::admit(&context, id, "admit").await? == admit::Admission::Parked {
                    return Ok(());
                }
                prepare::prepare(&context, id).await?;
                self.runner(&run, Phase::Plan).await;
                intake::intake(&context, id, 3600).await?;
                if project::project(&context, id).await? == project::Projected::Changes {
                    guard::guard(
                        &context,
                        &NoRuleEngine,
                        &Installation::new("plangate", &["arn:aws:kms:eu-central-1:111122223333:key/0f0f"]),
                        id,
                    )
                    .await?;
                    if let Err(error) = request_approval::request_approval(&context, id, "ask").await {
                        conclude::conclude(&context, &tasks, id, Some(error.name()), "conclude").await?;
                    }
                }
                Ok(())
            }
            _ => {
                authorize::authorize(&context, &OrderKey, id).await?;
                let wanted = self.runner(&run, Phase::Apply).await;
                let run = conclude::conclude(&context, &tasks, id, None, "conclude").await?;
                assert_eq!(run.status, Status::Applied, "{:?}", run.failure);
                self.host.get().applied = run.commit().cloned();
                if self.host.get().withheld == Some(Withheld::Reservations) {
                    self.edit_history("reserved_for", Value::Null).await;
                }
                self.applies.push((run, std::mem::replace(&mut self.estate, wanted.clone()), wanted));
                Ok(())
            }
        }
    }

    pub(super) async fn edit_history(&self, field: &str, value: Value) {
        let mut item = self.world.store.table.items().into_iter().find(|item| item.key.sk == "APPLIES").unwrap();
        let mut body: Value = serde_json::from_str(&item.body).unwrap();
        body[field] = value;
        item.body = body.to_string();
        self.world.store.transact(vec![Write::Put(item)]).await.unwrap();
    }

    /// Writes what the runner leaves of a phase. Returns the resources of the bundle.
    async fn runner(&self, run: &Run, phase: Phase) -> Resources {
        let (objects, now, Run { id, workspace, .. }) = (&self.world.objects, self.world.now(), run);
        let read = async |key: &str| Objects::get(objects, key, None, 1 << 20).await.unwrap().unwrap().bytes;
        let wanted: Resources = serde_json::from_slice(&read(&run.bundle.key).await).unwrap();
        let bytes = read(&order_key(workspace, id, phase)).await;
        let order = WorkOrder::parse_untrusted(&bytes).unwrap();
        let state = |serial: usize| StateIdentity::Present {
            lineage: "l".into(),
            serial: serial as u64,
            version_id: serial.to_string(),
            digest: Digest::of(&serial.to_be_bytes()),
        };
        let (mut planned, mut applied, before) = (None, None, state(self.applies.len()));
        if phase == Phase::Plan {
            let rows = wanted.symmetric_difference(&self.estate).map(|one| {
                let change = match wanted.contains(one) {
                    true => json!({ "actions": ["create"], "before": null, "after": {} }),
                    false => json!({ "actions": ["delete"], "before": {}, "after": null }),
                };
                json!({ "address": format!("terraform_data.r{}", one.1), "mode": "managed", "type": "terraform_data", "change": change })
            });
            let document = json!({ "plangate_plan": { "projection": 2 }, "format_version": "1.2", "resource_changes": Vec::from_iter(rows) }).to_string();
            objects.replace(&document_key(workspace, id), document.as_bytes());
            let object = |bucket: &str, key| StoredObject {
                bucket: bucket.into(),
                key,
                version_id: Some("0".into()),
                digest: Digest::of(document.as_bytes()),
                bytes: document.len() as u64,
            };
            planned = Some(Planned {
                exit_code: if wanted == self.estate { PlanExit::NoChanges } else { PlanExit::Changes },
                artifact: object(&order.sealed.bucket, artifact_key(id)),
                document: object("exchange", document_key(workspace, id)),
                plan_format: "1.2".into(),
                lock_file: LockFile::None,
                state: before,
                approvers: None,
                reads: Vec::new(),
            });
        } else {
            let claim = Claim {
                schema: ClaimSchema::V1,
                run: id.clone(),
                workspace: workspace.clone(),
                holder: ClaimHolder::Runner,
                fence: order.fence,
                at: now,
            };
            objects.replace(&claim_key(workspace, id), &serde_json::to_vec(&claim).unwrap());
            applied = Some(Applied {
                exit_code: 0,
                state_before: before,
                state_after: state(self.applies.len() + 1),
                errored_state: None,
            });
        }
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
            state_lock: StateLockEvidence { locking: phase == Phase::Apply, orphan: None },
            started_at: now,
            finished_at: now,
            log: None,
            planned,
            applied,
            failure: None,
            lock_file: None,
        };
        objects.replace(&receipt_key(workspace, id, phase), &serde_json::to_vec(&receipt).unwrap());
        wanted
    }
}
