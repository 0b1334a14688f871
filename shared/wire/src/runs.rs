//! Runs: proposing, reading and cancelling them.

use plangate_base::digest::Digest;
use plangate_base::ids::{Person, RequestId, RunId, WorkspaceId};
use plangate_base::purpose::{Message, Purpose};
use plangate_base::schema;
use plangate_base::schema_type;
use plangate_base::types::{Kind, PlanOptions};
use plangate_guardrails::policy::Limits;
use plangate_overview::Waiting;
use plangate_projection::FORMAT;
use plangate_records::advice::NextStep;
use plangate_records::run::approvers::MissingApproval;
use plangate_records::run::upstream_comparison::UpstreamComparison;
use plangate_records::run::{Origin, PurgeRecord, Run};
use schemars::{JsonSchema, json_schema};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use crate::credentials::RefusedCredential;
use crate::{ApplyHoursView, ConfirmationView, FreezeView, MOST_WORKSPACES, QueueView};

/// `POST /v1/runs`: a proposal.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.ProposeRequest")]
#[schemars(extend("if" = { "required": ["options"], "properties": { "options": { "required": ["unlock"] } } }))]
#[schemars(extend("then" = { "properties": {
    "kind": { "const": "applicable" }, "bundle": { "const": Digest::of(b"") }, "derived_from": { "type": "null" },
    "make_current": { "const": false }, "rollback": { "const": false }, "undo_drift": { "const": false }, "after": { "maxItems": 0 },
} }))]
pub struct ProposeRequest {
    /// Sent again, the same request gives the same run.
    pub request_id: RequestId,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// Whether the run may ever be applied (`R7`).
    pub kind: Kind,
    /// The bundle's digest; it was uploaded before. With `options.unlock`, the digest of no bytes.
    pub bundle: Digest,
    /// What the run came from. Only the control plane proposes runs of the origin `drift`.
    #[serde(default)]
    #[schemars(with = "String", extend("enum" = [Origin::Person, Origin::Ci, Origin::Reassembly]))]
    pub origin: Origin,
    /// The run that it was derived from.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub derived_from: Option<RunId>,
    /// The person whom a bot speaks for.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub on_behalf_of: Option<Person>,
    /// The options of the plan.
    #[serde(skip_serializing_if = "PlanOptions::is_default", default)]
    pub options: PlanOptions,
    /// Why the run is proposed, for people. The answer has no purpose if the gate does not record it yet.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub purpose: Option<Purpose>,
    /// Whether the run makes the bundle of `derived_from`, which has ended without changes, the current configuration.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub make_current: bool,
    /// Whether the configuration is older than the workspace's current one. A person then decides.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub rollback: bool,
    /// Whether the run repeats `derived_from` to undo drift. A person then decides.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub undo_drift: bool,
    /// The reason for an urgent run. It needs the action `urgent` and another approver, comes first in the queue, and ignores the hours of applies.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub urgent: Option<Message>,
    /// Whether the urgent run cancels a holder of the lock that only waits for a decision or for the hours, and is not urgent itself.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub cancel_waiting: bool,
    /// Applicable runs of other workspaces that have to succeed before this one is planned. It holds no lock until then.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_WORKSPACES))]
    pub after: Vec<RunId>,
}

/// A run, with what to do about a failure.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Run")]
pub struct RunView {
    /// The record.
    #[serde(flatten)]
    #[schemars(with = "RunFields")]
    pub run: Run,
    /// What to do next, where the run ended badly.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub next_step: Option<String>,
    /// What the caller can do next, if the run has ended badly or is urgent and waits. Lists do not have it.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub next_steps: Vec<NextStep>,
    /// The name of the workspace, until the record has it in `pinned`. Lists do not have it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub workspace_name: Option<String>,
    /// The freezes that the run waits behind; told of one run that is asked for, and not in lists.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub frozen: Vec<FreezeView>,
    /// The hours in which the workspace allows applies, if its policy limits them and the run may be applied. Lists have
    /// them for queued runs only.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub apply_hours: Option<ApplyHoursView>,
    /// The queue of the workspace, if the run waits in it or if other runs wait for this one. Lists do not have it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub queue: Option<QueueView>,
    /// The credential that keeps plangate from checking the run's pull request before the apply. Lists do not have it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub refused_credential: Option<RefusedCredential>,
    /// The limits of the run's policy, for texts about findings; told of one run that is asked for, and not in lists.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub limits: Option<Limits>,
    /// Who still has to approve, if the run waits for approval by several people or by a group.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub missing_approvals: Vec<MissingApproval>,
    /// The projection in its newest format, if that is not the format of `projection`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub whole_projection: Option<WholeProjection>,
    /// When and why the run's bundle was purged, if it was. Lists do not have it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub bundle_purged: Option<PurgeRecord>,
    /// Whether a plan-only run has confirmed the apply, if the workspace asks for that.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub confirmation: Option<ConfirmationView>,
    /// The other workspaces that own objects of the plan, as far as the caller may read them. Lists do not have it.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub other_owners: Vec<OtherOwner>,
    /// How the plan differs from what upstream workspaces have applied, as far as the caller may read them. Lists do not have it.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub upstream: Vec<UpstreamComparison>,
    /// A link to the change as a page for browsers, which ends with the plan. Whoever has it can read the page. Lists do not have it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(extend("format" = "uri"))]
    pub page: Option<String>,
    /// The permanent URL of the run, if the console is on. Lists do not have it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(extend("format" = "uri"))]
    pub console: Option<String>,
}

/// The workspace behind findings `same-object`.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.OtherOwner")]
pub struct OtherOwner {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// Its name, or its id if it was deleted.
    pub name: String,
    /// The resources of the run that name its objects.
    pub addresses: Vec<String>,
}

impl From<Run> for RunView {
    /// The record for clients. Its `projection` has format 1, which every client can read.
    fn from(mut run: Run) -> Self {
        let next_step = run.failure.as_ref().map(|failure| failure.reason.next_step().to_owned());
        let mut whole_projection = None;
        if let Some(projection) = &mut run.projection
            && let Some(former) = projection.format_1.take()
        {
            let whole = std::mem::replace(&mut projection.object, former.object);
            whole_projection = Some(WholeProjection { format: FORMAT, digest: whole.digest, bytes: whole.bytes });
        }
        let missing_approvals = run.missing_approvals().unwrap_or_default();
        run.options = run.options.for_readers();
        Self {
            run,
            next_step,
            next_steps: Vec::new(),
            workspace_name: None,
            missing_approvals,
            frozen: Vec::new(),
            apply_hours: None,
            queue: None,
            refused_credential: None,
            limits: None,
            whole_projection,
            bundle_purged: None,
            confirmation: None,
            other_owners: Vec::new(),
            upstream: Vec::new(),
            page: None,
            console: None,
        }
    }
}

impl RunView {
    /// What the workspace waits for, if the run was asked for by itself.
    #[must_use]
    pub fn waiting(&self) -> Waiting {
        Waiting {
            hours: self.apply_hours.map(|hours| hours.status()),
            queued: Some(self.queue.as_ref().map_or(0, |queue| queue.length)),
            frozen: !self.frozen.is_empty(),
        }
    }

    /// The digest that a decision should name, if there is a projection.
    #[must_use]
    pub fn projection_digest(&self) -> Option<Digest> {
        let whole = self.whole_projection.as_ref().map(|whole| whole.digest);
        whole.or_else(|| self.run.projection.as_ref().map(|projection| projection.object.digest))
    }

    /// The size of the projection that the guardrails have judged.
    #[must_use]
    pub fn projection_bytes(&self) -> Option<u64> {
        let whole = self.whole_projection.as_ref().map(|whole| whole.bytes);
        whole.or_else(|| self.run.projection.as_ref().map(|projection| projection.object.bytes))
    }
}

/// A projection in a newer format than 1.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WholeProjection {
    /// The format.
    #[schemars(extend("const" = 2))]
    pub format: u32,
    /// The digest of the exact bytes. A decision should name this one.
    pub digest: Digest,
    /// The size in bytes.
    pub bytes: u64,
}

/// The answer that holds one run.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.RunAnswer")]
pub struct RunAnswer {
    /// The run.
    pub run: RunView,
}

/// The answer to a renewal.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.RenewAnswer")]
pub struct RenewAnswer {
    /// The new run.
    pub run: RunView,
    /// The renewals of the runs that came after the expired one.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub later: Vec<RunId>,
}

/// A page of runs, newest first.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.RunsAnswer")]
pub struct RunsAnswer {
    /// Newest first. With filters a page can have fewer runs than `limit`, or none, although there is a next one.
    pub runs: Vec<RunView>,
    /// Where the next page begins; none: this was the last.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "Option<RunId>")]
    pub cursor: Option<String>,
}

/// A projection: its exact bytes, or where to fetch them when they are many.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.ProjectionAnswer")]
#[schemars(extend("oneOf" = [{ "required": ["projection"] }, { "required": ["url"] }]))]
pub struct ProjectionAnswer {
    /// The digest over the exact bytes; a decision names it.
    pub digest: Digest,
    /// How many bytes.
    pub bytes: u64,
    /// The bytes.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "AnyProjection")]
    pub projection: Option<Box<RawValue>>,
    /// A presigned address, for more than five million bytes.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub url: Option<String>,
}

/// `POST /v1/runs/{id}/cancel`.
#[derive(Debug, Clone, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.CancelRequest")]
pub struct CancelRequest {
    /// Why.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 1000), pattern(schema::LINE_OR_EMPTY))]
    pub reason: Option<String>,
}

/// `POST /v1/runs/{id}/interrupt`.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.InterruptRequest")]
pub struct InterruptRequest {
    /// Why.
    #[schemars(with = "schema::Words")]
    pub reason: String,
}

schema_type!(struct RunFields = "RunFields", |generator| generator.subschema_for::<Run>());

schema_type!(struct AnyProjection = "AnyProjection", |_| json_schema!({
    "oneOf": [schema::reference("projection.v1"), schema::reference("projection.v2")],
}));
