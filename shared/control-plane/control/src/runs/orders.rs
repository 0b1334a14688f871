//! The work orders for the runner, which `prepare` and `authorize` write.

use plangate_base::digest::Digest;
use plangate_base::outputs::{Offer, Offered, Outputs};
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_records::protocol::order::{OrderAudience, OrderSchema, RELEASE, Roles, Sealed, Source, WorkOrder};
use plangate_records::run::{PinnedWorkspace, Run};
use plangate_records::settings::workspace::WorkspaceSpec;
use serde::Serialize;

use crate::error::Error;
use crate::ports::objects::{Objects, order_key, put_same};
use crate::table::rows::write;
use crate::workspaces::outputs;

/// What the state machine needs to start the task of a phase. The runner reads everything else from its order.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct TaskParameters {
    /// The task's role.
    pub task_role: String,
    /// The workspace.
    pub workspace: String,
    /// The run.
    pub run: String,
    /// The number of the claim that the task of an apply asks for, unless it is the first.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub claim: Option<u32>,
    /// How long the task may exist, in seconds.
    pub task_seconds: u32,
    /// The size of the task, if the workspace sets it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub overrides: Option<SizeOverrides>,
}

/// The fields of ECS that replace the size in the task definition.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "PascalCase")]
pub struct SizeOverrides {
    /// Units of CPU.
    pub cpu: String,
    /// Memory in MiB.
    pub memory: String,
}

impl TaskParameters {
    pub(crate) fn of(run: &Run, spec: &WorkspaceSpec, phase: Phase) -> Self {
        let role = match phase {
            Phase::Plan => &spec.plan_role,
            Phase::Apply => &spec.apply_role,
        };
        Self {
            task_role: role.clone(),
            workspace: run.workspace.to_string(),
            run: run.id.to_string(),
            claim: run.recalls.is_some().then(|| run.claim_number()),
            task_seconds: spec.task_seconds(phase),
            overrides: spec
                .task_size
                .map(|size| SizeOverrides { cpu: size.cpu.to_string(), memory: size.memory.to_string() }),
        }
    }
}

/// An order for a run, without the approved plan that an apply order has.
pub(crate) async fn unapproved(
    objects: &dyn Objects,
    run: &Run,
    pinned: &PinnedWorkspace,
    phase: Phase,
    issued_at: Timestamp,
    expires_at: Timestamp,
) -> Result<WorkOrder, Error> {
    let mut order = without_outputs(run, pinned, phase, issued_at, expires_at);
    for (source, offer) in order.sources.iter_mut().zip(&run.sources) {
        if let Offered::Published(version) = &offer.outputs {
            source.outputs = Offered::Published(outputs::read(objects, &offer.workspace, version).await?);
        }
    }
    Ok(order)
}

fn source(offer: &Offer, spec: &WorkspaceSpec) -> Source {
    let reads = spec.reads.iter().filter(|read| read.workspace == offer.workspace);
    Source {
        workspace: offer.workspace.clone(),
        name: offer.name.clone(),
        remote_states: reads.filter_map(|read| read.remote_state.clone()).collect(),
        outputs: offer.outputs.with(|_| Outputs::default()),
        live: offer.live.clone(),
    }
}

fn without_outputs(
    run: &Run,
    pinned: &PinnedWorkspace,
    phase: Phase,
    issued_at: Timestamp,
    expires_at: Timestamp,
) -> WorkOrder {
    let spec = &pinned.spec;
    WorkOrder {
        schema: OrderSchema::V1,
        audience: OrderAudience::Runner,
        release: Some(RELEASE.to_owned()),
        run: run.id.clone(),
        workspace: run.workspace.clone(),
        kind: run.kind,
        on_merge: run.on_merge.is_some(),
        phase,
        attempt: 1,
        fence: run.fence,
        issued_at,
        expires_at,
        roles: Roles { plan: spec.plan_role.clone(), apply: spec.apply_role.clone() },
        estate: spec.estate.clone(),
        aws_roles: spec.aws_roles.clone(),
        environment: spec.environment.clone(),
        bundle: run.bundle.clone(),
        engine: spec.engine.clone(),
        state: spec.applied_state(),
        backend: spec.backend.clone(),
        beside: spec.beside.clone(),
        default_region: spec.default_region.clone(),
        secrets: spec.secrets.clone(),
        phase_seconds: spec.phase_seconds(phase),
        parallelism: spec.parallelism,
        engine_workspace: spec.engine_workspace.clone(),
        variables: spec.variables.clone(),
        var_files: spec.var_files.clone(),
        commit: if phase == Phase::Plan { run.commit().cloned() } else { None },
        options: run.options.clone(),
        skip_refresh: false,
        withhold: Vec::new(),
        public_values: Vec::new(),
        unsaved: if phase == Phase::Plan && spec.beside.is_none() { run.unsaved_state.clone() } else { None },
        providers: spec.providers.clone(),
        sources: run.sources.iter().map(|offer| source(offer, spec)).collect(),
        sealed: Sealed { bucket: spec.sealed_bucket.clone(), key_arn: spec.sealed_key.clone() },
        approved: None,
    }
}

/// The bytes of an order, whose digest is recorded.
pub(crate) fn bytes(order: &WorkOrder) -> Result<Vec<u8>, Error> {
    write("an order", order).map(String::into_bytes)
}

/// Writes an order, after checking that it has the recorded digest. A repeated call finds the same bytes.
pub(crate) async fn put(
    objects: &dyn Objects,
    run: &Run,
    phase: Phase,
    recorded: &Digest,
    bytes: &[u8],
) -> Result<(), Error> {
    let what = match phase {
        Phase::Plan => "a work order for a plan",
        Phase::Apply => "a work order for an apply",
    };
    let invalid = |error: &str| Err(Error::RecordInvalid { what, error: error.to_owned() });
    if Digest::of(bytes) != *recorded {
        return invalid("its digest is not the recorded one");
    }
    if !put_same(objects, &order_key(&run.workspace, &run.id, phase), bytes).await? {
        return invalid("the bucket has a different work order under its key");
    }
    Ok(())
}
