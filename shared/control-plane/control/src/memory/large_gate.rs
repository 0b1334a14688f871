//! A gate of any size in memory, for measurements: workspaces, recorded runs and queued runs. Its items are written by the code that
//! writes those of a real gate, and its runs have the content of the published examples.

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, StoredObject};
use plangate_policy::Policy;
use plangate_records::audit::{Chain, EventKind, PolicyChecksStatus};
use plangate_records::run::drift::{Drift, LastLook};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::{Actor, Proposer, Run};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::source::Source;
use serde_json::json;

use super::{MemoryObjects, MemoryStore, MemoryWorkflow, locked};
use crate::documents::{StoredDocument, list_workspace};
use crate::error::Error;
use crate::ports::objects::bundle_key;
use crate::ports::store::{Item, Store as _, Write};
use crate::ports::workflow::Execution;
use crate::table::keys::{config_key, config_list, drift_key, policy_key, unique_key};
use crate::table::rows::{ChainRow, LockRow, RunRow, write};
use crate::waiting::queue::QueueEntry;
use crate::workspaces::drift_results::DriftCheckRow;
use crate::workspaces::state_tracker::StateTrackerRow;
use crate::workspaces::workspace_overview::note_run;

/// The published examples of runs.
const EXAMPLES: &str = include_str!("../../../../../docs/schemas/examples/run.v1.json");
/// How many people propose.
pub const PEOPLE: u32 = 50;
/// How many runs wait for a decision.
pub const WAITING: u32 = 5;
/// How many workspaces are due for a drift check.
pub const DUE: u32 = 5;
/// The seconds between two proposals.
const INTERVAL: u32 = 600;
/// How long ago the queue began to wait, in seconds.
const QUEUED: u32 = 10 * 86_400;
const HOUR: u32 = 3_600;

/// What was filled in.
#[derive(Debug)]
pub struct LargeGate {
    /// All workspaces. The first one has the queue.
    pub workspaces: Vec<WorkspaceId>,
    /// The run that holds the lock of the first workspace, and waits for a decision.
    pub holder: RunId,
    /// The last run in its queue.
    pub last_queued: RunId,
    /// The newest run that has ended.
    pub ended: RunId,
}

/// The name of the workspace with this number.
pub fn workspace_name(number: u32) -> String {
    format!("workspace-{number}")
}

/// Fills a gate with `size` workspaces, `size` runs in the queue of one workspace, and `recorded` runs that have ended, one every ten
/// minutes until `now`. Each workspace has at least one of these.
pub async fn fill(
    store: &MemoryStore,
    objects: &MemoryObjects,
    workflow: &MemoryWorkflow,
    size: u32,
    recorded: u32,
    now: Timestamp,
) -> Result<LargeGate, Error> {
    let invalid = |error: &str| Error::RecordInvalid { what: "an example", error: error.to_owned() };
    let examples: Vec<Run> = serde_json::from_str(EXAMPLES).map_err(|error| invalid(&error.to_string()))?;
    let example = |status, kind| {
        let found = examples.iter().find(|run| run.status == status && run.kind == kind);
        found.cloned().ok_or_else(|| invalid("there is no run with this status"))
    };
    let applied = example(Status::Applied, Kind::Applicable)?;
    let (planned, failed) = (example(Status::Planned, Kind::PlanOnly)?, example(Status::Failed, Kind::Applicable)?);
    let queued = example(Status::Queued, Kind::Applicable)?;
    let workspaces: Vec<WorkspaceId> = (0..size).map(|number| WorkspaceId::new(noise(1, number))).collect();
    let busy = workspaces.first().ok_or_else(|| invalid("a gate has a workspace"))?.clone();

    let mut writes = Vec::new();
    let ended = |number: u32, workspace| {
        let at = now.minus_seconds((number + 1) * INTERVAL);
        let template = match number {
            number if number % 20 == 3 => &failed,
            number if number % 4 == 1 => &planned,
            _ => &applied,
        };
        let run = like(template, workspace, at, number);
        run_writes(&run, at.plus_seconds(INTERVAL / 2)).map(|writes| (run, writes))
    };
    for (number, workspace) in (size..recorded).zip(workspaces.iter().cycle()) {
        writes.extend(ended(number, workspace)?.1);
    }
    let mut last = None;
    for (number, workspace) in (0..).zip(&workspaces) {
        writes.extend(workspace_writes(store, number, workspace).await?);
        let (run, of_run) = ended(number, workspace)?;
        writes.extend(of_run);
        let at = run.proposed_at;
        let mut ledger = ChainRow::fresh(Chain::Workspace(workspace.clone()));
        ledger.append(at, &Actor::gate("api"), EventKind::RunOpened { run: run.id.clone(), partial: false })?;
        note_run(&mut ledger, &run);
        writes.extend(ledger.writes()?);
        objects.replace(&run.bundle.key, b"bundle");

        // Each workspace was checked for drift by its run, an hour ago or a day before.
        let is_due = (10..10 + DUE).contains(&number);
        let looked = now.minus_seconds(if is_due { 25 * HOUR } else { HOUR });
        let check = LastLook { run: run.id.clone(), at: looked };
        writes.push(DriftCheckRow::load(store, workspace).await?.put(workspace, &check)?);
        let (drift, _) = Drift::after(None, workspace, &run.id, None, looked.plus_seconds(60));
        writes.push(Write::Put(Item::new(drift_key(workspace), write("the drift of a workspace", &drift)?)));
        let mut state = StateTrackerRow::load(store, workspace).await?;
        state.tracker.applied = Some(run.id.clone());
        writes.push(state.put()?);
        last = last.or(Some(run.id));
    }

    // The sweep reads the policy of a waiting run when it adds a finding.
    let text = r#"{"schema":"plangate.policy.v1"}"#;
    let policy = Policy::parse_untrusted(text.as_bytes()).map_err(|_| invalid("a policy"))?.digest();
    if store.get(&policy_key(&policy)).await?.is_none() {
        writes.push(Write::Put(Item::new(policy_key(&policy), text.to_owned())));
    }

    let mut holder = None;
    for number in 0..size.min(WAITING) {
        let Some(workspace) = workspaces.get(number as usize) else { continue };
        let mut run = like(&applied, workspace, now.minus_seconds(QUEUED + HOUR), recorded + number);
        (run.status, run.apply, run.decision, run.ended_at, run.fence) =
            (Status::AwaitingApproval, None, None, None, 1);
        // The approvers of the example are no people of this gate.
        run.agreements.clear();
        if let Some(pinned) = &mut run.pinned {
            pinned.policy = policy;
        }
        let mut lock = LockRow::load(store, workspace).await?;
        lock.lock.fence = 1;
        lock.lock.lock = LockState::Held { run: run.id.clone() };
        lock.lock.tail = if *workspace == busy { u64::from(size) } else { 0 };
        writes.push(lock.put()?);
        writes.extend(run_writes(&run, run.proposed_at)?);
        locked(&workflow.executions).insert(run.id.clone(), Execution::Running);
        holder = holder.or(Some(run.id));
    }

    let mut last_queued = None;
    for number in 0..size {
        let position = u64::from(number) + 1;
        let at = now.minus_seconds(QUEUED).plus_seconds(number);
        let run = Run { queued_as: Some(position), ..like(&queued, &busy, at, number) };
        writes.extend(run_writes(&run, at)?);
        writes.push(QueueEntry::append(&run, position)?);
        locked(&workflow.executions).insert(run.id.clone(), Execution::Running);
        last_queued = Some(run.id);
    }
    for writes in writes.chunks(100) {
        store.transact(writes.to_vec()).await?;
    }
    let missing = || invalid("a gate has a run");
    let (holder, last_queued) = (holder.ok_or_else(missing)?, last_queued.ok_or_else(missing)?);
    Ok(LargeGate { workspaces, holder, last_queued, ended: last.ok_or_else(missing)? })
}

fn noise(kind: u8, number: u32) -> [u8; 10] {
    let [a, b, c, d] = number.to_be_bytes();
    [kind, 0, 0, 0, 0, 0, a, b, c, d]
}

/// A run with the content of `template`.
fn like(template: &Run, workspace: &WorkspaceId, at: Timestamp, number: u32) -> Run {
    let bundle = Digest::of(b"bundle");
    let key = bundle_key(workspace, &bundle);
    let bundle = StoredObject { bucket: "exchange".to_owned(), key, version_id: None, digest: bundle, bytes: 6 };
    let person = format!("person-{}", number % PEOPLE).parse().unwrap_or_else(|_| template.proposer.person.clone());
    let proposer = Proposer {
        person,
        on_behalf_of: None,
        unknown_person: false,
        changed_by: Vec::new(),
        ..template.proposer.clone()
    };
    let (id, workspace) = (RunId::new(at, noise(2, number)), workspace.clone());
    Run { id, workspace, proposer, bundle, derived_from: None, proposed_at: at, updated_at: at, ..template.clone() }
}

/// The writes of a run, with the first and the last event of its chain.
fn run_writes(run: &Run, changed_at: Timestamp) -> Result<Vec<Write>, Error> {
    let mut run = run.clone();
    run.updated_at = changed_at;
    let mut chain = ChainRow::fresh(Chain::Run(run.id.clone()));
    let (kind, bundle, proposer, origin) = (run.kind, run.bundle.digest, run.proposer.clone(), run.origin);
    let proposed = EventKind::RunProposed {
        renews: None,
        on_merge: false,
        kind,
        bundle,
        proposer,
        origin,
        purpose: run.purpose.clone(),
        derived_from: None,
        pull_request: None,
        urgent: None,
    };
    chain.append(run.proposed_at, &Actor::gate("api"), proposed)?;
    if run.status.is_terminal() {
        run.ended_at = Some(changed_at);
        let (status, guardrails) = (run.status, PolicyChecksStatus::Eligible);
        let ended = EventKind::RunEnded { status, failure: None, guardrails, note: None, failed_plan: None };
        chain.append(changed_at, &Actor::gate("conclude"), ended)?;
    }
    chain.list(&run);
    let row = RunRow { run, version: 0, token: None, token_at: None };
    let mut writes = vec![row.put()?];
    writes.extend(chain.writes()?);
    Ok(writes)
}

/// The writes of a workspace's document, and of what belongs to it.
async fn workspace_writes(store: &MemoryStore, number: u32, id: &WorkspaceId) -> Result<Vec<Write>, Error> {
    let name = workspace_name(number);
    let spec = json!({
        "name": name, "engine": { "name": "opentofu", "version": "1.11.6" },
        "state": { "bucket": format!("plangate-{id}"), "key": "state/terraform.tfstate", "region": "eu-central-1" },
        "plan_role": format!("arn:aws:iam::111122223333:role/plangate/plan/{id}-plan"),
        "apply_role": format!("arn:aws:iam::111122223333:role/plangate/apply/{id}-apply"),
        "sealed_bucket": format!("plangate-{id}"), "sealed_key": "arn:aws:kms:eu-central-1:111122223333:key/1",
        "policy": "default", "drift_hours": 24, "slack": { "channel": "C024BE91L" },
        "review_policy": "Tags and descriptions may change.\nNothing that holds data may be replaced.",
    });
    let (namespace, owner) = ("default".to_owned(), "platform".to_owned());
    let document = StoredDocument {
        kind: DocumentKind::Workspace,
        id: id.to_string(),
        namespace,
        owner,
        spec,
        source: Source::default(),
        profile: None,
        retired: false,
    };
    let mut item = Item::new(config_key(DocumentKind::Workspace, id.as_str()), write("a document", &document)?);
    item.lists = Some((config_list(DocumentKind::Workspace), id.to_string()));
    let reserved = Item::new(unique_key("name", &name), write("a unique value", &id)?);
    let mut writes = vec![Write::Put(item), Write::Put(reserved)];
    writes.extend(list_workspace(store, id.as_str()).await?);
    Ok(writes)
}
