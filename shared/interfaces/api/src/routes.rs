//! The table of routes. The functions find a request's route in it, and `docs/openapi.json` is generated from it.

pub(crate) mod operation;

use plangate_base::ids::{Person, RequestId, RunId, WorkspaceId};
use plangate_base::schema::{Schema, SchemaGenerator, json_schema, reference};
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;

use self::operation::{HTML, JSON, Operation, TEXT, iam, id_of, list_of, of, with_kind, without_iam};
use crate::error_code::ErrorCode::*;
use crate::{
    audit, baselines, bundles, decision_places, decisions, documents, freezes, locks, logs, pull_requests, resources,
    reviewer_test, runs, settings, sign_in, state, stops, trial, whoami,
};

/// The most bytes of a request's body, unless its route names another limit.
pub const BODY_LIMIT: usize = 256 * 1024;
/// How many runs a page has by default.
pub const RUNS_OF_A_PAGE: usize = 20;
/// The most runs of a page.
pub const MOST_RUNS_OF_A_PAGE: usize = 100;
/// The most ids in a request for runs. API Gateway takes 10,240 bytes for an address and its headers.
pub const MOST_RUN_IDS: usize = 250;

const CURSOR: &str = "The `cursor` from the previous page's response.";

plangate_base::coded_enum! {
    /// A route. The first sentence of its comment is the summary.
    pub enum Route => fn(DocumentKind) -> Operation {
        /// Returns a presigned URL for uploading a configuration bundle with the given digest and size, at most 100
        /// MiB.
        PlaceBundle = "POST /v1/bundles" => |_| iam("runs", "the `propose`, `plan-pull-request` or `report-push` permission")
            .takes(of::<bundles::BundleRequest>)
            .answers(200, of::<bundles::BundleAnswer>)
            .refuses(&[NotFound, BundleTooLarge]),
        /// Proposes a run. For a day, a request with the same `request_id` returns the same run.
        ProposeRun = "POST /v1/runs" => |_| iam("runs", "the `propose` permission, and also `destroy` for `options.destroy`. For a plan-only run without options, `plan-pull-request` or `report-push` is enough")
            .takes(of::<runs::ProposeRequest>)
            .answers(201, of::<runs::RunAnswer>)
            .refuses(&[StateLockInUse, NotFound, RequestIdReused, BundleMissing, LimitReached]),
        /// Lists runs, newest first. See docs/guides/api.md#page-through-lists.
        ListRuns = "GET /v1/runs" => |_| iam("runs", "the `read` permission")
            .query("workspace", of::<WorkspaceId>, "Only runs of this workspace.")
            .query("status", list_of::<Status>, "Only runs with one of these statuses, separated by commas.")
            .query("proposer", of::<Person>, "Only runs that this person proposed, directly or through a bot. `me` is the caller.")
            .query("id", list_of::<RunId>, "Only runs with these ids, at most 250, separated by commas. The answer has one page, whatever `limit` says, and leaves out what does not fit.")
            .query("cursor", of::<RunId>, CURSOR)
            .query("limit", page_size, "The maximum number of runs per page.")
            .answers(200, of::<runs::RunsAnswer>),
        /// Returns the record of a run, and what the run is waiting for. See docs/guides/api.md#read-a-run.
        GetRun = "GET /v1/runs/{run}" => |_| iam("runs", "the `read` permission")
            .answers(200, of::<runs::RunAnswer>)
            .refuses(&[NoSuchRoute]),
        /// Returns the exact bytes of the run's redacted plan (projection), and their digest. Above 3 MB, it returns a
        /// presigned URL instead. See docs/guides/api.md#approve-a-run.
        GetProjection = "GET /v1/runs/{run}/projection" => |_| iam("runs", "the `read` permission")
            .query("format", |_, _| json_schema!({ "enum": ["1", "2"], "default": "2" }), "The format of the redacted plan. Format 1 is only a view, whose digest approves nothing. It is refused for a plan of which it would omit a change, and above 3 MB. A run without `whole_projection` has only format 1, which is then the default.")
            .answers(200, of::<runs::RedactedPlanAnswer>)
            .refuses(&[NoSuchRoute, NotThereYet, Purged]),
        /// Returns the log of the run's `plan` or `apply` phase, while the phase runs or afterward.
        ReadLog = "GET /v1/runs/{run}/log/{phase}" => |_| iam("runs", "the `read-logs` permission")
            .query("cursor", |_, _| json_schema!({ "type": "string", "pattern": "^(line|live):.+$" }), CURSOR)
            .answers(200, of::<logs::LogAnswer>)
            .refuses(&[NoSuchRoute, Purged]),
        /// Returns the run's audit events, with their exact bytes and digests.
        ReadAudit = "GET /v1/runs/{run}/audit" => |_| iam("runs", "the `read` permission")
            .query("cursor", |_, _| json_schema!({ "type": "integer", "minimum": 1, "maximum": i64::MAX }), CURSOR)
            .answers(200, of::<audit::AuditAnswer>)
            .refuses(&[NoSuchRoute]),
        /// Returns who can approve the run now, and where each person can do that.
        ListApprovers = "GET /v1/runs/{run}/approvers" => |_| iam("runs", "the `read` permission")
            .answers(200, of::<decision_places::ApproversAnswer>)
            .refuses(&[NoSuchRoute]),
        /// Approves or rejects a run. The request must include the digest of the redacted plan that the approver read,
        /// and a rejection needs a reason. For `signed`, see docs/guides/api.md#sign-an-approval.
        Decide = "POST /v1/runs/{run}/decision" => |_| iam("runs", "the `approve` permission")
            .takes(of::<decisions::DecisionRequest>)
            .answers(200, of::<decisions::DecisionAnswer>)
            .refuses(&[DistinctApproverRequired, NoSuchRoute, RunPlanOnly, AlreadyDecided, ApprovalsMissing])
            .refuses(&[SignatureRequired, SignatureInvalid, NotAwaitingApproval, RunEnded, PlanExpired])
            .refuses(&[ProjectionMismatch, Frozen, OutsideHours]),
        /// Cancels a run whose apply has not started.
        CancelRun = "POST /v1/runs/{run}/cancel" => |_| iam("runs", "the `approve` or `administer` permission, or for the caller's own run the permission to propose it")
            .takes(of::<runs::CancelRequest>)
            .answers(200, of::<runs::RunAnswer>)
            .refuses(&[NoSuchRoute, RunEnded, AlreadyApplying]),
        /// Interrupts a running apply, or cancels the run if its apply has not started. See
        /// docs/operate/interrupt.md.
        InterruptRun = "POST /v1/runs/{run}/interrupt" => |_| iam("runs", "the `approve` or `administer` permission")
            .takes(of::<runs::InterruptRequest>)
            .answers(200, of::<runs::RunAnswer>)
            .refuses(&[NoSuchRoute, RunEnded]),
        /// Plans an expired run again, keeping its original proposers. A repeated request returns the same new run. See
        /// docs/guides/renew.md.
        RenewRun = "POST /v1/runs/{run}/renew" => |_| iam("runs", "the `propose` or `approve` permission")
            .answers(201, of::<runs::RenewAnswer>)
            .refuses(&[NoSuchRoute, NotRenewable, BundleMissing, LimitReached]),
        /// Starts a drift check now. If a drift check is already in progress, returns that run. See
        /// docs/guides/drift.md.
        CheckDrift = "POST /v1/workspaces/{workspace}/drift-check" => |_| iam("runs", "the `read` and `propose` permissions")
            .answers(201, of::<runs::RunAnswer>)
            .refuses(&[InvalidRequest, NotFound, NoSuchRoute, BundleMissing, LimitReached]),
        /// Dismisses the run's stopped (rejected, canceled or rolled-back) change, so that later runs get no finding
        /// for bringing it back. A failed plan is cleared from the workspace's problems. See docs/guides/stops.md.
        DismissStop = "POST /v1/runs/{run}/dismiss-stop" => |_| iam("runs", "the `approve` permission")
            .takes(of::<stops::DismissRequest>)
            .answers(200, of::<stops::DismissAnswer>)
            .refuses(&[NoSuchRoute, DistinctApproverRequired]),
        /// Dismisses one cause of the workspace's pause, and the stopped change that belongs to it. Other workspaces
        /// stay paused. See docs/guides/pause.md.
        DismissCause = "POST /v1/workspaces/{workspace}/dismiss" => |_| iam("runs", "the `approve` permission")
            .takes(of::<stops::DismissCauseRequest>)
            .answers(200, of::<stops::DismissCauseAnswer>)
            .refuses(&[NoSuchRoute, DistinctApproverRequired]),
        /// Deletes all versions of a finished run's uploaded configuration. The run's record keeps the digest, and who
        /// deleted the upload, when and why. See docs/operate/purge.md.
        PurgeBundle = "POST /v1/runs/{run}/purge-bundle" => |_|
            iam("runs", "the IAM role in the stack parameter `AdministratorRoleArn`")
            .takes(of::<bundles::PurgeRequest>)
            .answers(200, of::<runs::RunAnswer>)
            .refuses(&[NotFound, NoSuchRoute, BundleInUse]),
        /// Checks the plan of a past run against a different policy. Nothing is recorded. See
        /// docs/guides/policy-tests.md#try-a-policy-on-past-runs.
        TryPolicy = "POST /v1/runs/{run}/trial" => |_| iam("runs", "the `administer` permission on all workspaces (`*`)")
            .takes(of::<trial::TrialRequest>)
            .answers(200, of::<trial::TrialAnswer>)
            .refuses(&[InvalidDocument, NotFound, NoSuchRoute]),
        /// Adds a note to a run's audit log, even after the run has finished. `corrects` is the number of an audit
        /// event that the note corrects.
        AnnotateRun = "POST /v1/runs/{run}/annotations" => |_| iam("runs", "the `approve` or `administer` permission; not allowed for bots")
            .takes(of::<audit::AnnotateRequest>)
            .answers(201, of::<audit::AnnotationAnswer>)
            .refuses(&[NoSuchRoute, RequestIdReused, TooManyAnnotations]),
        /// Reports which workspaces a commit of a pull request affects. A later report for the same commit replaces an
        /// earlier one. Each workspace must specify the repository in `pull_requests`. The body can have at most 4 MiB.
        /// See docs/guides/api.md#report-a-commit-from-ci.
        ReportPullRequest = "PUT /v1/pull-requests" => |_| iam("runs", "in each reported workspace, the `plan-pull-request` permission, or `report-push` for a push. `propose` includes both")
            .takes(of::<pull_requests::PullRequestReport>)
            .answers(200, of::<pull_requests::PullRequestAnswer>)
            .refuses(&[InvalidDocument]),
        /// Creates, updates and deletes the configuration documents that a source manages, so that they match the
        /// documents in the request. If any document has a problem, nothing is written. If time runs out, send the same
        /// request again to continue. The body can have at most 4 MiB. See docs/guides/api.md#change-configuration-documents.
        ApplyConfiguration = "POST /v1/configuration" => |_|
            iam("configuration", "the `administer` or `configure` permission for each document")
            .takes(of::<settings::ConfigurationRequest>)
            .answers(200, of::<settings::ConfigurationAnswer>)
            .refuses(&[ChangeMoved, LimitReached]),
        /// Lists the configuration changes that are waiting for a second administrator, oldest first, and those that
        /// finished in the last week. The content of their documents is omitted. See
        /// docs/guides/second-administrator.md.
        ListChanges = "GET /v1/configuration/changes" => |_|
            iam("configuration", "the `administer` permission for every document in the change, or being the change's author")
            .answers(200, of::<settings::ChangesAnswer>)
            .refuses(&[InvalidRequest]),
        /// Returns a configuration change with its effects, its digest, and its documents before and after.
        GetChange = "GET /v1/configuration/changes/{change}" => |_|
            iam("configuration", "the `administer` permission for every document in the change, or being the change's author")
            .answers(200, of::<settings::ChangeAnswer>),
        /// Accepts or rejects a configuration change that is waiting for a second administrator. The first decision
        /// counts, and a rejection needs a reason. If an accepted change cannot be written before the response is due,
        /// its status is `accepted` and plangate continues in the background.
        DecideChange = "POST /v1/configuration/changes/{change}/decision" => |_|
            iam("configuration", "the `administer` permission for every document in the change; the change's author can reject it \
                 without that permission")
            .takes(of::<settings::ChangeDecisionRequest>)
            .answers(200, of::<settings::ChangeAnswer>)
            .refuses(&[DistinctApproverRequired, ChangeMoved]),
        /// Lifts a workspace's quarantine, once a person has checked the infrastructure after an apply with an unknown
        /// result. Also accepts a refused state, or discards an unsaved one. `steps` in the response lists what is left to do.
        Acknowledge = "POST /v1/workspaces/{workspace}/acknowledge" => |_| iam("configuration", "the `administer` permission")
            .takes(of::<locks::AcknowledgeRequest>)
            .answers(200, of::<locks::LockView>)
            .refuses(&[NoSuchRoute, RequestIdReused, NothingToAcknowledge]),
        /// Confirms plans without changes as the baselines of their workspaces. Each run has its own result. See
        /// docs/guides/baseline.md.
        ConfirmBaselines = "POST /v1/baselines" => |_|
            iam("configuration", "being a person, with the `administer` permission for each run's workspace")
            .takes(of::<baselines::BaselineRequest>)
            .answers(200, of::<baselines::BaselineAnswer>)
            .refuses(&[DistinctApproverRequired, EtagMismatch, LimitReached]),
        /// Starts migrating an existing state into the workspace. The response has the IAM role with which the caller
        /// can upload the state file. See docs/guides/migrate-by-hand.md.
        Adopt = "POST /v1/workspaces/{workspace}/adopt" => |_| iam("configuration", "the `administer` permission")
            .takes(of::<state::AdoptRequest>)
            .answers(200, of::<state::AdoptAnswer>)
            .refuses(&[NotFound, NoSuchRoute, RequestIdReused, NotAdoptable]),
        /// Returns the stage of the workspace's migration from another tool. See docs/guides/migrating.md#migration-status.
        GetMigration = "GET /v1/workspaces/{workspace}/migration" => |_| iam("configuration", "the `read` permission")
            .answers(200, of::<state::MigrationAnswer>)
            .refuses(&[NotFound, NoSuchRoute]),
        /// Records that the workspace starts empty, that its old state is retired, or that it leaves plangate. See
        /// docs/guides/migrating.md#migration-status.
        RecordMigration = "POST /v1/workspaces/{workspace}/migration" => |_| iam("configuration", "the `administer` permission")
            .takes(of::<state::MigrationRequest>)
            .answers(200, of::<state::MigrationAnswer>)
            .refuses(&[NotFound, NoSuchRoute, RequestIdReused, WrongMigrationStatus]),
        /// Returns the outputs and resource addresses that the workspace's last apply published. See
        /// docs/guides/find-a-resource.md#look-up-outputs-and-resource-addresses.
        GetOutputs = "GET /v1/workspaces/{workspace}/outputs" => |_| iam("configuration", "the `read-outputs` permission")
            .answers(200, of::<state::OutputsAnswer>)
            .refuses(&[NotFound, NoSuchRoute, NotThereYet]),
        /// Returns a resource's id and ARN, what uses it, and the runs that changed it, newest first. See
        /// docs/guides/find-a-resource.md.
        GetResource = "GET /v1/workspaces/{workspace}/resource" => |_| iam("configuration", "the `read` and `read-outputs` permissions")
            .requires("query", "address", |_, _| json_schema!({ "type": "string", "minLength": 1 }), "The address of the resource.")
            .query("cursor", |_, _| json_schema!({ "type": "string", "pattern": "^run-[0-7][0-9a-hjkmnp-tv-z]{25}:.+$" }), CURSOR)
            .answers(200, of::<resources::ResourceAnswer>)
            .refuses(&[NotFound, NoSuchRoute]),
        /// Freezes the workspace, so that no run is planned, approved or applied. See docs/guides/freeze.md.
        FreezeWorkspace = "POST /v1/workspaces/{workspace}/freeze" => |_| iam("freezes", "the `administer` permission")
            .takes(of::<freezes::FreezeRequest>)
            .answers(200, of::<locks::LockView>)
            .refuses(&[NotFound, NoSuchRoute, RequestIdReused, AlreadyFrozen]),
        /// Lifts the freeze of the workspace.
        UnfreezeWorkspace = "POST /v1/workspaces/{workspace}/unfreeze" => |_| iam("freezes", "the `administer` permission")
            .takes(of::<freezes::FreezeRequest>)
            .answers(200, of::<locks::LockView>)
            .refuses(&[NoSuchRoute, RequestIdReused, NotFrozen]),
        /// Tests the workspace's automated reviewer on a sample plan. The model has 20 seconds to respond. Requests are
        /// limited to one per second. See docs/guides/language-model.md#test-the-connection-to-the-model.
        TestReviewer = "POST /v1/workspaces/{workspace}/test-reviewer" => |_| iam("configuration", "the `administer` permission")
            .query("size", |_, _| json_schema!({ "enum": ["small", "largest"], "default": "small" }), "The size of the sample plan. `largest` is almost 128 KiB.")
            .answers(200, of::<reviewer_test::ReviewerTest>)
            .refuses(&[NotFound, NoSuchRoute]),
        /// Freezes the whole installation, so that no run is planned, approved or applied in any workspace.
        FreezeGate = "POST /v1/freeze" => |_| iam("freezes", "the `administer` permission on all workspaces (`*`)")
            .takes(of::<freezes::FreezeRequest>)
            .answers(200, of::<freezes::GateAnswer>)
            .refuses(&[RequestIdReused, AlreadyFrozen]),
        /// Lifts the installation-wide freeze. Freezes of individual workspaces stay in place.
        UnfreezeGate = "POST /v1/unfreeze" => |_| iam("freezes", "the `administer` permission on all workspaces (`*`)")
            .takes(of::<freezes::FreezeRequest>)
            .answers(200, of::<freezes::GateAnswer>)
            .refuses(&[RequestIdReused, NotFrozen]),
        /// Returns the installation-wide freeze, if there is one.
        GetGate = "GET /v1/gate" => |_| iam("freezes", "the `read` permission on all workspaces (`*`)")
            .answers(200, of::<freezes::GateAnswer>),
        /// Returns the caller's IAM identity, principal and grants. If the caller has no principal, `iam` shows the
        /// entry that a principal needs to match this identity.
        Whoami = "GET /v1/whoami" => |_| iam("configuration", "an assumed IAM role, but no permission")
            .answers(200, of::<whoami::WhoamiAnswer>),
        /// Returns a link that signs the caller in to the console. The link works once, and expires after a minute. See
        /// docs/guides/console.md.
        MakeSignInLink = "POST /v1/sign-in-links" => |_| iam("configuration", "a principal that is not a bot")
            .answers(201, of::<sign_in::SignInLink>)
            .refuses(&[NotFound]),
        /// Returns the user to whom the console has shown a sign-in code. A code works once, and expires after 30
        /// minutes. See docs/guides/single-sign-on.md#link-a-person.
        RedeemSignInCode = "POST /v1/sign-in-codes" => |_| iam("configuration", "the `administer` permission on all workspaces (`*`)")
            .takes(of::<sign_in::SignInCodeRequest>)
            .answers(200, of::<sign_in::SignedInUser>)
            .refuses(&[NotFound]),
        /// Lists the configuration documents of this kind that the caller is allowed to read, sorted by id.
        ListDocuments = "GET /v1/{kind}" => list_documents,
        /// Returns one configuration document. For a workspace, the response also has its status and the runner's
        /// `platform`. See docs/guides/api.md#read-a-workspace.
        GetDocument = "GET /v1/{kind}/{id}" => |kind| on_documents(kind, "get<Kind>", "the `read` permission")
            .answers(200, document_answer)
            .refuses(&[NotFound, NoSuchRoute]),
        /// Creates or updates a configuration document. An update must include the `etag` of the version that the
        /// caller read. See docs/guides/api.md#change-configuration-documents.
        PutDocument = "PUT /v1/{kind}/{id}" => |kind| write_document(kind, "put<Kind>")
            .takes(|_, kind| reference(&with_kind("api.<Kind>Put", kind)))
            .refuses(&[InvalidDocument])
            .refuses(match kind {
                DocumentKind::Workspace => &[NotUnique, MissingReference, InUse],
                DocumentKind::Policy | DocumentKind::Grant | DocumentKind::Profile => &[MissingReference],
                DocumentKind::Principal => &[NotUnique],
                DocumentKind::Group => &[],
            }),
        /// Deletes a configuration document, and returns its last version. See docs/guides/api.md#change-configuration-documents.
        DeleteDocument = "DELETE /v1/{kind}/{id}" => |kind| write_document(kind, "delete<Kind>")
            .requires("query", "etag", of::<String>, "The etag of the version that the caller read.")
            .requires("query", "request_id", of::<RequestId>, "An idempotency key. For a day, a request that is sent again gets the first response.")
            .query("validate_only", |_, _| json_schema!({ "type": "boolean", "default": false }), "Validates the request without deleting anything.")
            .refuses(&[NotFound, InUse]),
        /// Transfers a configuration document to another source, which then manages it. The content does not change.
        /// See docs/guides/configuration-repository.md#choose-where-each-document-is-managed.
        TransferDocument = "POST /v1/{kind}/{id}/transfer" => |_|
            iam("configuration", "the `administer` permission in the workspace, or on all workspaces (`*`) for other kinds of documents")
            .takes(of::<documents::TransferRequest>)
            .answers(200, any_document_answer)
            .refuses(&[NotFound, NoSuchRoute, RequestIdReused, EtagMismatch, LimitReached]),
        /// Shows a run's redacted plan as a web page. The run's `page` field has the whole link. See
        /// docs/guides/page-links.md.
        ReadPage = "GET /page/{run}" => |_| without_iam("runs", "link", "the signature in the link, instead of IAM")
            .responds(200, HTML, "The page.")
            .responds(404, HTML, "The link is not valid.")
            .responds(410, HTML, "The plan has expired, or the run has finished.")
            .responds(413, HTML, "The plan is too large for a link. The page shows the command that writes the plan to a file."),
        /// Receives button clicks and form submissions from Slack. See docs/guides/slack.md#cards-and-buttons.
        Interact = "POST /slack/interactions" => |_| without_iam("slack", "slack", "Slack's signature instead of IAM")
            .requires("header", "X-Slack-Request-Timestamp", digits, "When Slack signed the request, in seconds since 1970.")
            .takes_as("application/x-www-form-urlencoded", slack_form)
            .responds(200, Some((JSON, slack_errors)), "Received. If there is a body, it lists the errors in a submitted form.")
            .responds(400, None, "The message cannot be read, or refers to nothing in this installation.")
            .responds(401, None, "The message has no valid Slack signature from the last five minutes.")
            .responds(409, None, "The message was received before.")
            .responds(503, None, "plangate is unavailable. Slack shows an error to the user."),
        /// Receives GitHub webhooks about pull requests. plangate treats a webhook only as a signal that something has
        /// changed, except that it stores a button press with the numeric id of the account. See
        /// docs/guides/ci.md.
        ReceiveGitHubEvent = "POST /github/events" => |_|
            webhook("github", "GitHub's signature instead of IAM", "X-GitHub-Event"),
        /// Receives GitLab webhooks about merge requests. plangate treats a webhook only as a signal that something has
        /// changed. See docs/guides/ci.md.
        ReceiveGitLabEvent = "POST /gitlab/events" => |_|
            webhook("gitlab", "GitLab's token instead of IAM", "X-Gitlab-Event"),
    }
}

/// The route of a request, with the values in its path.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RouteMatch<'a> {
    /// The route.
    pub route: Route,
    /// The value of `{kind}`, or `Workspace` if the route has none.
    pub kind: DocumentKind,
    /// The other values in their order, followed by empty texts.
    pub values: [&'a str; 2],
}

impl RouteMatch<'_> {
    /// The parameters that the query can have.
    pub fn query_names(&self) -> Vec<&'static str> {
        let parameters = self.route.operation(self.kind).parameters;
        parameters.iter().filter(|each| each.location == "query").map(|each| each.name).collect()
    }
}

impl Route {
    /// The route with this method and these segments of a path.
    pub fn find<'a>(method: &str, path: &[&'a str]) -> Option<RouteMatch<'a>> {
        Self::ALL.iter().find_map(|route| route.matches(method, path))
    }

    fn matches<'a>(self, method: &str, path: &[&'a str]) -> Option<RouteMatch<'a>> {
        let template = self.code().strip_prefix(method)?.strip_prefix(" /")?;
        let mut found = RouteMatch { route: self, kind: DocumentKind::Workspace, values: [""; 2] };
        let (mut segments, mut values) = (path.iter().copied(), found.values.iter_mut());
        for expected in template.split('/') {
            let segment = segments.next()?;
            if expected == "{kind}" {
                found.kind = DocumentKind::ALL.into_iter().find(|kind| kind.plural() == segment)?;
            } else if expected.starts_with('{') {
                *values.next()? = segment;
            } else if expected != segment {
                return None;
            }
        }
        segments.next().is_none().then_some(found)
    }

    pub(crate) fn operation(self, kind: DocumentKind) -> Operation {
        self.value()(kind)
    }
}

/// Documents of other kinds belong to no workspace, so `for_workspaces` is not enough for them.
fn on_documents(kind: DocumentKind, id: &'static str, for_workspaces: &'static str) -> Operation {
    let needs = if kind == DocumentKind::Workspace {
        for_workspaces
    } else {
        "the `administer` permission on all workspaces (`*`)"
    };
    iam("configuration", needs).for_each_kind(id)
}

fn list_documents(kind: DocumentKind) -> Operation {
    let list = on_documents(kind, "list<Kinds>", "the `read` permission")
        .query("cursor", |_, kind| id_of(kind), CURSOR)
        .answers(200, |_, kind| reference(&with_kind("api.<Kinds>Answer", kind)));
    if kind != DocumentKind::Workspace {
        return list;
    }
    list.query(
        "name",
        |_, _| json_schema!({ "type": "string", "minLength": 1, "maxLength": 128 }),
        "Only the workspace with this name.",
    )
    .query(
        "id",
        |_, kind| json_schema!({ "type": "array", "minItems": 1, "maxItems": 100, "items": id_of(kind) }),
        "Only workspaces with these ids, separated by commas.",
    )
    .query("status", of::<bool>, "Includes each workspace's lock, freezes and last run.")
}

fn write_document(kind: DocumentKind, id: &'static str) -> Operation {
    let refusals = [DistinctApproverRequired, NoSuchRoute, RequestIdReused, OwnedElsewhere, EtagMismatch, LimitReached];
    on_documents(kind, id, "the `administer` permission").answers(200, document_answer).refuses(&refusals)
}

fn webhook(scheme: &'static str, needs: &'static str, header: &'static str) -> Operation {
    without_iam("pull requests", scheme, needs)
        .requires("header", header, of::<String>, "The event type. Unknown types are ignored.")
        .takes_as(JSON, |_, _| json_schema!({ "type": "object" }))
        .responds(200, None, "Received.")
        .responds(400, TEXT, "The message cannot be read.")
        .responds(401, TEXT, "The signature or the token does not match the secret of the webhook.")
        .responds(413, TEXT, "The message is larger than 5 MB.")
        .responds(503, None, "The message was not stored. plangate notices the change later.")
}

fn document_answer(_: &mut SchemaGenerator, kind: DocumentKind) -> Schema {
    reference(&with_kind("api.<Kind>Answer", kind))
}

fn any_document_answer(generator: &mut SchemaGenerator, _: DocumentKind) -> Schema {
    // `Shapes` takes the first alternative, and that of workspaces has all fields.
    let mut kinds = DocumentKind::ALL;
    kinds.sort();
    json_schema!({ "anyOf": kinds.map(|kind| document_answer(generator, kind)) })
}

fn page_size(_: &mut SchemaGenerator, _: DocumentKind) -> Schema {
    json_schema!({ "type": "integer", "minimum": 1, "maximum": MOST_RUNS_OF_A_PAGE, "default": RUNS_OF_A_PAGE })
}

fn digits(_: &mut SchemaGenerator, _: DocumentKind) -> Schema {
    json_schema!({ "type": "string", "pattern": "^[0-9]+$" })
}

fn slack_form(_: &mut SchemaGenerator, _: DocumentKind) -> Schema {
    let payload = json_schema!({ "description": "The interaction, as Slack's JSON.", "type": "string" });
    json_schema!({ "type": "object", "required": ["payload"], "properties": { "payload": payload } })
}

fn slack_errors(_: &mut SchemaGenerator, _: DocumentKind) -> Schema {
    json_schema!({
        "type": "object",
        "required": ["response_action", "errors"],
        "properties": {
            "response_action": { "const": "errors" },
            "errors": { "type": "object", "additionalProperties": { "type": "string" } },
        },
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn find(request: &str) -> Option<RouteMatch<'_>> {
        let (method, path) = request.split_once(" /").unwrap();
        Route::find(method, &path.split('/').collect::<Vec<_>>())
    }

    #[test]
    fn no_route_hides_another() {
        for route in Route::ALL {
            for kind in DocumentKind::ALL {
                assert_eq!(find(&route.code().replace("{kind}", kind.plural())).unwrap().route, *route);
            }
        }
    }

    #[test]
    fn a_match_has_the_values_of_the_path_and_the_names_of_the_query() {
        assert_eq!(find("GET /v1/runs/r/log/plan").unwrap().values, ["r", "plan"]);
        let policy = find("PUT /v1/policies/p").unwrap();
        assert_eq!((policy.kind, policy.values), (DocumentKind::Policy, ["p", ""]));
        assert_eq!(find("GET /v1/groups").unwrap().query_names(), ["cursor"]);
        assert_eq!(find("GET /v1/workspaces").unwrap().query_names(), ["cursor", "name", "id", "status"]);
    }

    #[test]
    fn method_and_whole_path_must_match() {
        for request in ["GE /v1/runs", "PUT /v1/runs", "GET /v1", "GET /v1/policy", "GET /v1/gate/x", "GET /v1/{kind}"]
        {
            assert_eq!(find(request), None, "{request}");
        }
    }
}
