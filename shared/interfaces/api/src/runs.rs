//! Runs: proposing, reading and cancelling them.

use plangate_base::digest::Digest;
use plangate_base::ids::{Person, RequestId, RunId, WorkspaceId};
use plangate_base::purpose::{CommitId, Message, PullRequestId, Purpose};
use plangate_base::types::{Kind, PlanOptions};
use plangate_base::{schema, schema_type};
use plangate_overview::{Judgement, Waiting};
use plangate_policy::Limits;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::approvers::MissingApproval;
use plangate_records::run::upstream_comparison::UpstreamComparison;
use plangate_records::run::{Origin, PurgeRecord, Run};
use plangate_redacted_plan::FORMAT;
use schemars::{JsonSchema, json_schema};
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;

use crate::credentials::RefusedCredential;
use crate::{
    AdvisedWorkspace, ApplyHoursView, Checklist, ConfirmationView, FreezeView, MOST_WORKSPACES, NextStep, QueueView,
    StepReader, UnfinishedApply, either,
};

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
    /// An idempotency key. A request that is sent again returns the same run.
    pub request_id: RequestId,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// Whether the run can ever be applied.
    pub kind: Kind,
    /// The digest of the bundle, which must already be uploaded. With `options.unlock`, the digest of an empty input.
    pub bundle: Digest,
    /// What is proposing the run. Only plangate itself can use the origin `drift`.
    #[serde(default)]
    #[schemars(with = "String", extend("enum" = [Origin::Person, Origin::Ci, Origin::Reassembly]))]
    pub origin: Origin,
    /// The run that this run is derived from.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub derived_from: Option<RunId>,
    /// The person on whose behalf a bot proposes the run.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub on_behalf_of: Option<Person>,
    /// The options of the plan.
    #[serde(skip_serializing_if = "PlanOptions::is_default", default)]
    pub options: PlanOptions,
    /// Why the run is proposed.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub purpose: Option<Purpose>,
    /// Makes the bundle of `derived_from`, a run that finished without changes, the workspace's current configuration.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub make_current: bool,
    /// Whether the configuration is older than the workspace's current one. The run then requires manual approval.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub rollback: bool,
    /// Whether the run repeats `derived_from` to undo drift. The run then requires manual approval.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub undo_drift: bool,
    /// Makes the run urgent, with this reason. An urgent run needs the `urgent` permission and an approver other than
    /// the proposer. It goes to the front of the queue, and ignores the policy's `apply_hours`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub urgent: Option<Message>,
    /// Lets the urgent run cancel the run that holds the workspace lock, if that run is not urgent and is only waiting
    /// for approval or for `apply_hours`.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub cancel_waiting: bool,
    /// Runs in other workspaces that must succeed before this run is planned. They cannot be plan-only. This run holds
    /// no lock until then.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_WORKSPACES))]
    pub after: Vec<RunId>,
    /// Plans a commit of an open pull request, so that only its merge can apply the run. This needs a workspace with
    /// `pull_requests.apply: on-merge`, a bot with the `plan-pull-request` permission, the kind `applicable`, and no options.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub on_merge: Option<PullRequestCommit>,
}

/// A commit of a pull request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.OnMergeRequest")]
pub struct PullRequestCommit {
    /// The pull request.
    pub pull_request: PullRequestId,
    /// Its newest commit, as in the report.
    pub commit: CommitId,
}

/// A run, with its next steps and related information.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.Run")]
pub struct RunView {
    /// The record.
    #[serde(flatten)]
    #[schemars(with = "RunFields")]
    pub run: Run,
    /// What to do next, if the run did not succeed, has found drift, or is urgent and waiting.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub next_step: Option<String>,
    /// What the caller can do next, if the run did not succeed, or is urgent and waiting. Omitted in lists.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub next_steps: Vec<NextStep>,
    /// The state of the run's pull request in this workspace, and the steps that it needs. Absent if the run's own status says it all.
    #[serde(skip_serializing_if = "Option::is_none", default, deserialize_with = "Checklist::if_known")]
    #[schemars(with = "Option<Checklist>")]
    pub checklist: Option<Checklist>,
    /// If the run did not succeed, the applies before it that have failed partway, oldest first. Omitted in lists.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub earlier_applies: Vec<UnfinishedApply>,
    /// The name of the workspace, until the record has it in `pinned`. Omitted in lists.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub workspace_name: Option<String>,
    /// The freezes that are blocking the run. Omitted in lists.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub frozen: Vec<FreezeView>,
    /// The hours in which the policy allows applies, if it limits them and the run can be applied. In lists, only
    /// queued runs have this field.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub apply_hours: Option<ApplyHoursView>,
    /// The queue of the workspace, if the run waits in it or if other runs wait for this one. Omitted in lists.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub queue: Option<QueueView>,
    /// The refused credential that prevents plangate from checking the run's pull request before the apply. Omitted in
    /// lists.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub refused_credential: Option<RefusedCredential>,
    /// The limits in the run's policy, for describing findings. Omitted in lists.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub limits: Option<Limits>,
    /// The findings and verdicts as plangate shows them, for its own clients. The fields of this object can change in any
    /// release. In lists, only runs with findings have it, with the most severe one.
    #[serde(skip_serializing_if = "Option::is_none", default, deserialize_with = "Judgement::read_untrusted")]
    #[schemars(with = "Option<serde_json::Map<String, serde_json::Value>>")]
    pub judgement: Option<Box<Judgement>>,
    /// Whether the reader would sign an approval. Only the CLI sets this.
    #[serde(skip)]
    pub is_for_signer: bool,
    /// Who still has to approve, if the run waits for approval by several people or by a group.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub missing_approvals: Vec<MissingApproval>,
    /// The format, digest and size of `projection`. Absent if a release before 0.9 has stored the plan in format 1 alone.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub whole_projection: Option<WholeRedactedPlan>,
    /// When and why the run's bundle was purged, if it was. Omitted in lists.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub bundle_purged: Option<PurgeRecord>,
    /// Whether the configuration of the run was merged, if the run belongs to a pull request and was applied or had no
    /// changes. Omitted in lists.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub merged: Option<bool>,
    /// Whether a plan-only run has confirmed the apply, if the workspace confirms applies.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub confirmation: Option<ConfirmationView>,
    /// The other workspaces that manage AWS objects in this plan, if the caller is allowed to read them. Omitted in
    /// lists.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub other_owners: Vec<OtherWorkspace>,
    /// The other workspaces that use AWS objects which this plan destroys, replaces or disables, if the caller is
    /// allowed to read them. Omitted in lists.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub other_users: Vec<OtherWorkspace>,
    /// How the plan differs from what upstream workspaces have applied, if the caller is allowed to read them. Omitted
    /// in lists.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub upstream: Vec<UpstreamComparison>,
    /// A link to the redacted plan as a web page. Anyone with the link can read the page until the plan expires or the
    /// run finishes. Omitted in lists.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(extend("format" = "uri"))]
    pub page: Option<String>,
    /// The permanent URL of the run, if the console is on. Omitted in lists.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(extend("format" = "uri"))]
    pub console: Option<String>,
}

/// Another workspace that manages or uses objects of a plan.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.OtherWorkspace")]
pub struct OtherWorkspace {
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The workspace's name, or its id if it was deleted.
    pub name: String,
    /// The resources in this run that refer to objects which that workspace manages or uses.
    pub addresses: Vec<String>,
}

impl From<Run> for RunView {
    /// The record for clients. It has one redacted plan, also if an old release has stored two.
    fn from(mut run: Run) -> Self {
        let next_step = run.failure.as_ref().map(|failure| match run.fresh_run() {
            Some(_) => "nothing was applied, and a new run plans the merge again".to_owned(),
            None => failure.next_step().to_owned(),
        });
        let mut whole_projection = None;
        if let Some(projection) = run.projection.as_mut().filter(|projection| !projection.has_only_format_1()) {
            let (digest, bytes) = (projection.object.digest, projection.object.bytes);
            whole_projection = Some(WholeRedactedPlan { format: FORMAT, digest, bytes });
            (projection.format, projection.format_1) = (None, None);
        }
        let missing_approvals = run.missing_approvals().unwrap_or_default();
        run.options = run.options.for_readers();
        Self {
            run,
            next_step,
            next_steps: Vec::new(),
            checklist: None,
            earlier_applies: Vec::new(),
            workspace_name: None,
            missing_approvals,
            frozen: Vec::new(),
            apply_hours: None,
            queue: None,
            refused_credential: None,
            limits: None,
            judgement: None,
            is_for_signer: false,
            whole_projection,
            bundle_purged: None,
            merged: None,
            confirmation: None,
            other_owners: Vec::new(),
            other_users: Vec::new(),
            upstream: Vec::new(),
            page: None,
            console: None,
        }
    }
}

impl RunView {
    /// Whether the redacted plan, the summary and the logs of the run were purged.
    pub fn is_shown_purged(&self) -> bool {
        self.bundle_purged.as_ref().is_some_and(|purge| purge.has_purged_shown(&self.run))
    }

    /// What [`Self::earlier_applies`] have done, as a clause.
    pub fn describe_earlier_applies(&self) -> Option<String> {
        UnfinishedApply::describe(&self.earlier_applies, Some(&self.run.id))
    }

    /// The state of the run, and the steps that it needs.
    pub fn to_checklist(&self) -> Checklist {
        self.checklist.clone().unwrap_or_else(|| Checklist::from_run(&self.run, &[]))
    }

    /// The checklist, if people see its state in place of the run's status. Before a merge they always do, because the record cannot tell
    /// whether only the merge is missing.
    pub fn shown_checklist(&self) -> Option<Checklist> {
        (self.checklist.is_some() || self.run.collects_approvals()).then(|| self.to_checklist())
    }

    /// Where the run stands, in a few words. The text is not escaped.
    pub fn state_in_words(&self) -> String {
        self.shown_checklist().map_or_else(|| self.run.status_in_words(), |shown| shown.state.in_words().to_lowercase())
    }

    /// Adds what the run needs, and the commands of `reader` for it.
    pub fn set_steps(&mut self, checklist: Checklist, workspace: &AdvisedWorkspace, reader: &StepReader<'_>) {
        self.next_steps = reader.commands(&checklist.steps);
        if !self.run.has_ended_unwanted() {
            self.next_step = checklist.next();
        } else if workspace.follows_branch() {
            let more = self.run.failure.as_ref().and_then(PhaseFailure::more_advice).map(|more| format!(" {more}."));
            self.next_step = checklist.next().map(|next| next + &more.unwrap_or_default());
            self.checklist = Some(checklist);
        } else if let Some(commands) = either(&self.next_steps) {
            // The step has only the first sentence of the failure's advice.
            let sentences: Vec<String> = self.next_step.take().into_iter().chain([commands]).collect();
            self.next_step = Some(sentences.join("; "));
        }
    }

    /// What the workspace waits for, if the run was asked for by itself.
    pub fn waiting(&self) -> Waiting {
        Waiting {
            hours: self.apply_hours.map(|hours| hours.status()),
            queued: Some(self.queue.as_ref().map_or(0, |queue| queue.length)),
            frozen: !self.frozen.is_empty(),
        }
    }

    /// The digest that a decision should name, if there is a projection.
    pub fn projection_digest(&self) -> Option<Digest> {
        self.run.projection.as_ref().map(|projection| projection.object.digest)
    }

    /// The digest that approves the run as this view shows it.
    pub fn digest_to_approve(&self) -> Option<Digest> {
        self.projection_digest().map(|projection| self.run.digest_to_approve(projection))
    }

    /// The size of the projection that the guardrails have judged.
    pub fn projection_bytes(&self) -> Option<u64> {
        self.run.projection.as_ref().map(|projection| projection.object.bytes)
    }
}

/// A redacted plan in format 2.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct WholeRedactedPlan {
    /// The format.
    #[schemars(extend("const" = 2))]
    pub format: u32,
    /// The digest of the exact bytes. It is the same as `projection.object.digest`.
    pub digest: Digest,
    /// The size in bytes.
    pub bytes: u64,
}

/// A response with one run.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.RunAnswer")]
pub struct RunAnswer {
    /// The run.
    pub run: RunView,
}

/// The response to a renewal.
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
    /// The runs, newest first. With filters, a page can have fewer runs than `limit`, or none, even if more pages
    /// follow.
    pub runs: Vec<RunView>,
    /// The `cursor` for the next page. Absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "Option<RunId>")]
    pub cursor: Option<String>,
}

/// A redacted plan: its exact bytes, or a download URL if it is large.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.RedactedPlanAnswer")]
#[schemars(extend("oneOf" = [{ "required": ["projection"] }, { "required": ["url"] }]))]
pub struct RedactedPlanAnswer {
    /// The digest of the exact bytes. An approval or rejection must include it.
    pub digest: Digest,
    /// The size in bytes.
    pub bytes: u64,
    /// The redacted plan.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "AnyRedactedPlan")]
    pub projection: Option<Box<RawValue>>,
    /// A presigned download URL, if the redacted plan is larger than 3 MB.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub url: Option<String>,
}

/// `POST /v1/runs/{id}/cancel`.
#[derive(Debug, Clone, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.CancelRequest")]
pub struct CancelRequest {
    /// The reason for canceling the run.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 1000), pattern(schema::LINE_OR_EMPTY))]
    pub reason: Option<String>,
}

/// `POST /v1/runs/{id}/interrupt`.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.InterruptRequest")]
pub struct InterruptRequest {
    /// The reason for interrupting the apply.
    #[schemars(with = "schema::Words")]
    pub reason: String,
}

schema_type!(struct RunFields = "RunFields", |generator| generator.subschema_for::<Run>());

schema_type!(struct AnyRedactedPlan = "AnyProjection", |_| json_schema!({
    "oneOf": [schema::reference("projection.v1"), schema::reference("projection.v2")],
}));
