//! The table of routes. The functions find a request's route in it, and `docs/openapi.json` is generated from it.

pub(crate) mod operation;

use plangate_base::ids::{Person, RequestId, RunId, WorkspaceId};
use plangate_base::schema::{Schema, SchemaGenerator, json_schema, reference};
use plangate_records::config::DocumentKind;
use plangate_records::run::lifecycle::Status;

use self::operation::{HTML, JSON, Operation, TEXT, iam, id_of, list_of, of, with_kind, without_iam};
use crate::reason::Reason::*;
use crate::{
    audit, bundles, configuration, decisions, documents, freezes, locks, logs, pull_requests, reviewer_test, runs,
    sign_in, state, stops, trial, whoami,
};

/// The most bytes of a request's body, unless its route names another limit.
pub const BODY_LIMIT: usize = 256 * 1024;
/// How many runs a page has by default.
pub const RUNS_OF_A_PAGE: usize = 20;
/// The most runs of a page.
pub const MOST_RUNS_OF_A_PAGE: usize = 100;

const CURSOR: &str = "The `cursor` of the previous page.";

plangate_base::coded_enum! {
    /// A route. Its name is the id of its operation, and the first sentence of its comment is the summary.
    pub enum Route => fn(DocumentKind) -> Operation {
        /// Returns a presigned `PUT` for a bundle with the given digest and size, at most 100 MiB.
        PlaceBundle = "POST /v1/bundles" => |_| iam("runs", "propose")
            .takes(of::<bundles::BundleRequest>)
            .answers(200, of::<bundles::BundleAnswer>)
            .refuses(&[NotFound, BundleTooLarge]),
        /// Proposes a run. The same `request_id` gives the same run for a day.
        ProposeRun = "POST /v1/runs" => |_| iam("runs", "propose; also destroy for `options.destroy`")
            .takes(of::<runs::ProposeRequest>)
            .answers(201, of::<runs::RunAnswer>)
            .refuses(&[StateLockInUse, NotFound, RequestIdReused, BundleMissing, LimitReached]),
        /// Lists runs, newest first. See docs/guides/api.md#lists.
        ListRuns = "GET /v1/runs" => |_| iam("runs", "read")
            .query("workspace", of::<WorkspaceId>, "Only runs of this workspace.")
            .query("status", list_of::<Status>, "Only runs with one of these statuses, separated by commas.")
            .query("proposer", of::<Person>, "Only runs that this person proposed, or a bot for this person. `me` is the caller.")
            .query("cursor", of::<RunId>, CURSOR)
            .query("limit", page_size, "The most runs of a page.")
            .answers(200, of::<runs::RunsAnswer>),
        /// Returns the record of a run, and what it waits for. See docs/guides/api.md#runs.
        GetRun = "GET /v1/runs/{run}" => |_| iam("runs", "read")
            .answers(200, of::<runs::RunAnswer>)
            .refuses(&[NoSuchRoute]),
        /// Returns the exact bytes of the projection and their digest. Above 3 MB, it returns a presigned address. See
        /// docs/guides/api.md#formats-of-the-projection.
        GetProjection = "GET /v1/runs/{run}/projection" => |_| iam("runs", "read")
            .query("format", |_, _| json_schema!({ "enum": ["1", "2"], "default": "1" }), "2 if the run has a `whole_projection`.")
            .answers(200, of::<runs::ProjectionAnswer>)
            .refuses(&[NoSuchRoute, NotThereYet]),
        /// Returns the log of the phase `plan` or `apply`, live or archived.
        ReadLog = "GET /v1/runs/{run}/log/{phase}" => |_| iam("runs", "read-logs")
            .query("cursor", |_, _| json_schema!({ "type": "string", "pattern": "^(line|live):.+$" }), CURSOR)
            .answers(200, of::<logs::LogAnswer>)
            .refuses(&[NoSuchRoute]),
        /// Returns the run's chain of audit events: exact bytes and digests.
        ReadAudit = "GET /v1/runs/{run}/audit" => |_| iam("runs", "read")
            .query("cursor", |_, _| json_schema!({ "type": "integer", "minimum": 1, "maximum": i64::MAX }), CURSOR)
            .answers(200, of::<audit::AuditAnswer>)
            .refuses(&[NoSuchRoute]),
        /// Approves or rejects a run. The request has the digest of the projection that the approver has read, and a
        /// rejection needs a reason. For `signed`, see docs/guides/api.md#signed-approvals.
        Decide = "POST /v1/runs/{run}/decision" => |_| iam("runs", "approve")
            .takes(of::<decisions::DecisionRequest>)
            .answers(200, of::<decisions::DecisionAnswer>)
            .refuses(&[DistinctApproverRequired, NoSuchRoute, RunPlanOnly, AlreadyDecided, ApprovalsMissing])
            .refuses(&[SignatureRequired, SignatureInvalid, NotAwaitingApproval, RunEnded, PlanExpired])
            .refuses(&[ProjectionMismatch, Frozen, OutsideHours]),
        /// Cancels a run whose apply is not ordered yet.
        CancelRun = "POST /v1/runs/{run}/cancel" => |_| iam("runs", "propose (own runs), approve or administer")
            .takes(of::<runs::CancelRequest>)
            .answers(200, of::<runs::RunAnswer>)
            .refuses(&[NoSuchRoute, RunEnded, AlreadyApplying]),
        /// Interrupts the apply of a run, or cancels the run if its apply is not ordered yet. See
        /// docs/operate/recovery.md#interrupt-an-apply.
        InterruptRun = "POST /v1/runs/{run}/interrupt" => |_| iam("runs", "approve or administer")
            .takes(of::<runs::InterruptRequest>)
            .answers(200, of::<runs::RunAnswer>)
            .refuses(&[NoSuchRoute, RunEnded, NotInterruptible]),
        /// Plans an expired run again, with its first proposers. The same request again returns the same run. See
        /// docs/guides/approving.md#renew-an-expired-plan.
        RenewRun = "POST /v1/runs/{run}/renew" => |_| iam("runs", "propose or approve")
            .answers(201, of::<runs::RenewAnswer>)
            .refuses(&[NoSuchRoute, NotRenewable, BundleMissing, LimitReached]),
        /// Starts a drift check now. If one is in progress, it returns that run. See docs/guides/drift.md.
        CheckDrift = "POST /v1/workspaces/{workspace}/drift-check" => |_| iam("runs", "read and propose")
            .answers(201, of::<runs::RunAnswer>)
            .refuses(&[InvalidRequest, NotFound, NoSuchRoute, BundleMissing, LimitReached]),
        /// Ends the stop that a run names, so that later runs no longer show it. See docs/guides/stops.md.
        DismissStop = "POST /v1/runs/{run}/dismiss-stop" => |_| iam("runs", "approve")
            .takes(of::<stops::DismissRequest>)
            .answers(200, of::<stops::DismissAnswer>)
            .refuses(&[NoSuchRoute, DistinctApproverRequired]),
        /// Deletes all versions of the bundle of an ended run. The record keeps its digest, and who deleted it, when
        /// and why. See docs/operate/recovery.md#purge-a-bundle-with-a-secret.
        PurgeBundle = "POST /v1/runs/{run}/purge-bundle" => |_|
            iam("runs", "the role in the parameter `AdministratorRoleArn`")
            .takes(of::<bundles::PurgeRequest>)
            .answers(200, of::<runs::RunAnswer>)
            .refuses(&[NotFound, NoSuchRoute, BundleInUse]),
        /// Judges the plan of a run again, by another policy. Nothing is recorded. See
        /// docs/guides/policies.md#try-a-policy-on-past-runs.
        TryPolicy = "POST /v1/runs/{run}/trial" => |_| iam("runs", "administer on `*`")
            .takes(of::<trial::TrialRequest>)
            .answers(200, of::<trial::TrialAnswer>)
            .refuses(&[InvalidDocument, NotFound, NoSuchRoute]),
        /// Adds a note to the audit events of a run, also after its end. `corrects` is the number of an event.
        AnnotateRun = "POST /v1/runs/{run}/annotations" => |_| iam("runs", "approve or administer, and no bot")
            .takes(of::<audit::AnnotateRequest>)
            .answers(201, of::<audit::AnnotationAnswer>)
            .refuses(&[NoSuchRoute, RequestIdReused, TooManyAnnotations]),
        /// Reports what a commit of a pull request changes. A later report for the same commit replaces an earlier one.
        /// The workspaces must name the repository in `pull_requests`. At most 4 MiB. See
        /// docs/guides/api.md#reports.
        ReportPullRequest = "PUT /v1/pull-requests" => |_| iam("runs", "propose in each reported workspace")
            .takes(of::<pull_requests::PullRequestReport>)
            .answers(200, of::<pull_requests::PullRequestAnswer>)
            .refuses(&[InvalidDocument]),
        /// Makes the documents of a source those of a folder. If one has a problem, nothing is written. If the time
        /// runs out, the same request continues. At most 4 MiB. See docs/guides/api.md#documents.
        ApplyConfiguration = "POST /v1/configuration" => |_|
            iam("configuration", "administer or configure for each document")
            .takes(of::<configuration::ConfigurationRequest>)
            .answers(200, of::<configuration::ConfigurationAnswer>)
            .refuses(&[ChangeMoved, LimitReached]),
        /// Lists the changes that wait for a second person, oldest first, and those of the last week that have ended.
        /// The content of their documents is left out. See docs/guides/administration.md#a-second-person.
        ListChanges = "GET /v1/configuration/changes" => |_|
            iam("configuration", "administer for all that a change concerns, or its author")
            .answers(200, of::<configuration::ChangesAnswer>)
            .refuses(&[InvalidRequest]),
        /// Returns a change with its effects, its digest, and its documents before and after.
        GetChange = "GET /v1/configuration/changes/{change}" => |_|
            iam("configuration", "administer for all that it concerns, or its author")
            .answers(200, of::<configuration::ChangeAnswer>),
        /// Accepts or rejects a change. The first decision counts, and a rejection needs a reason. If there is no time
        /// to write an accepted change before the answer, its status is `accepted`, and the control plane continues.
        DecideChange = "POST /v1/configuration/changes/{change}/decision" => |_|
            iam("configuration", "administer for all that it concerns; its author can reject it")
            .takes(of::<configuration::ChangeDecisionRequest>)
            .answers(200, of::<configuration::ChangeAnswer>)
            .refuses(&[DistinctApproverRequired, ChangeMoved]),
        /// Releases a quarantined lock after a person has checked the infrastructure. The answer's `steps` are what is left to do.
        Acknowledge = "POST /v1/workspaces/{workspace}/acknowledge" => |_| iam("configuration", "administer")
            .takes(of::<locks::AcknowledgeRequest>)
            .answers(200, of::<locks::LockView>)
            .refuses(&[NoSuchRoute, RequestIdReused, NothingToAcknowledge]),
        /// Records that a person brings an existing state into the workspace. The answer has the role under which the
        /// person can create the state object. See docs/guides/migrating.md.
        Adopt = "POST /v1/workspaces/{workspace}/adopt" => |_| iam("configuration", "administer")
            .takes(of::<state::AdoptRequest>)
            .answers(200, of::<state::AdoptAnswer>)
            .refuses(&[NotFound, NoSuchRoute, RequestIdReused, NotAdoptable]),
        /// Returns the outputs and the addresses that the last apply has published. See docs/guides/layers.md#outputs.
        GetOutputs = "GET /v1/workspaces/{workspace}/outputs" => |_| iam("configuration", "read-outputs")
            .answers(200, of::<state::OutputsAnswer>)
            .refuses(&[NotFound, NoSuchRoute, NotThereYet]),
        /// Freezes the workspace: no run is admitted, approved or started. See docs/guides/policies.md#freezes.
        FreezeWorkspace = "POST /v1/workspaces/{workspace}/freeze" => |_| iam("freezes", "administer")
            .takes(of::<freezes::FreezeRequest>)
            .answers(200, of::<locks::LockView>)
            .refuses(&[NotFound, NoSuchRoute, RequestIdReused, AlreadyFrozen]),
        /// Lifts the freeze of the workspace.
        UnfreezeWorkspace = "POST /v1/workspaces/{workspace}/unfreeze" => |_| iam("freezes", "administer")
            .takes(of::<freezes::FreezeRequest>)
            .answers(200, of::<locks::LockView>)
            .refuses(&[NoSuchRoute, RequestIdReused, NotFrozen]),
        /// Asks the reviewer once about a made-up plan. The model gets 20 seconds. Requests are limited to one a
        /// second. See docs/guides/reviewer.md#test-a-reviewer.
        TestReviewer = "POST /v1/workspaces/{workspace}/test-reviewer" => |_| iam("configuration", "administer")
            .query("size", |_, _| json_schema!({ "enum": ["small", "largest"], "default": "small" }), "`largest` is a plan of almost 128 KiB.")
            .answers(200, of::<reviewer_test::ReviewerTest>)
            .refuses(&[NotFound, NoSuchRoute]),
        /// Freezes the whole control plane.
        FreezeGate = "POST /v1/freeze" => |_| iam("freezes", "administer on `*`")
            .takes(of::<freezes::FreezeRequest>)
            .answers(200, of::<freezes::GateAnswer>)
            .refuses(&[RequestIdReused, AlreadyFrozen]),
        /// Lifts the freeze of the control plane. Workspaces keep their own.
        UnfreezeGate = "POST /v1/unfreeze" => |_| iam("freezes", "administer on `*`")
            .takes(of::<freezes::FreezeRequest>)
            .answers(200, of::<freezes::GateAnswer>)
            .refuses(&[RequestIdReused, NotFrozen]),
        /// Returns the freeze of the whole control plane, if there is one.
        GetGate = "GET /v1/gate" => |_| iam("freezes", "read on `*`")
            .answers(200, of::<freezes::GateAnswer>),
        /// Returns the caller's identity, principal and grants. Without a principal, `iam` has the entry that a
        /// principal needs for this identity.
        Whoami = "GET /v1/whoami" => |_| iam("configuration", "nothing")
            .answers(200, of::<whoami::WhoamiAnswer>),
        /// Returns a link that signs the caller in to the console. It works once, for a minute. See docs/guides/console.md.
        MakeSignInLink = "POST /v1/sign-in-links" => |_| iam("configuration", "a principal that is no bot")
            .answers(201, of::<sign_in::SignInLink>)
            .refuses(&[NotFound]),
        /// Lists the documents that the caller may read, by id.
        ListDocuments = "GET /v1/{kind}" => list_documents,
        /// Returns a document. A workspace comes with the `platform` of the runner and with its status: see
        /// docs/guides/api.md#workspaces.
        GetDocument = "GET /v1/{kind}/{id}" => |kind| on_documents(kind, "get<Kind>", "read")
            .answers(200, document_answer)
            .refuses(&[NotFound, NoSuchRoute]),
        /// Writes a document. The request has the etag that was read. See docs/guides/api.md#documents.
        PutDocument = "PUT /v1/{kind}/{id}" => |kind| write_document(kind, "put<Kind>")
            .takes(|_, kind| reference(&with_kind("api.<Kind>Put", kind)))
            .refuses(&[InvalidDocument])
            .refuses(match kind {
                DocumentKind::Workspace => &[NotUnique, MissingReference, InUse],
                DocumentKind::Policy | DocumentKind::Grant | DocumentKind::Profile => &[MissingReference],
                DocumentKind::Principal => &[NotUnique],
                DocumentKind::Group => &[],
            }),
        /// Deletes a document. The answer has its last version. See docs/guides/api.md#documents.
        DeleteDocument = "DELETE /v1/{kind}/{id}" => |kind| write_document(kind, "delete<Kind>")
            .requires("query", "etag", of::<String>, "The etag that was read.")
            .requires("query", "request_id", of::<RequestId>, "The same request gets the first answer for a day.")
            .query("validate_only", |_, _| json_schema!({ "type": "boolean", "default": false }), "Whether nothing is deleted.")
            .refuses(&[NotFound, InUse]),
        /// Gives a document another source. Its content stays. See docs/guides/administration.md#sources.
        TransferDocument = "POST /v1/{kind}/{id}/transfer" => |_|
            iam("configuration", "administer, on `*` except for workspaces")
            .takes(of::<documents::TransferRequest>)
            .answers(200, any_document_answer)
            .refuses(&[NotFound, NoSuchRoute, RequestIdReused, EtagMismatch, LimitReached]),
        /// Shows the change of a run as a page. The field `page` of a run has the whole link. See
        /// docs/guides/approving.md#as-a-link.
        ReadPage = "GET /page/{run}" => |_| without_iam("runs", "link", "the signature of the link instead of IAM")
            .responds(200, HTML, "The page.")
            .responds(404, HTML, "The link is not valid.")
            .responds(410, HTML, "The plan has expired, or the run has ended.")
            .responds(413, HTML, "The change is too large for a link. The page names the command that writes it to a file."),
        /// Receives clicks and forms from Slack. See docs/guides/slack.md.
        Interact = "POST /slack/interactions" => |_| without_iam("slack", "slack", "Slack's signature instead of IAM")
            .requires("header", "X-Slack-Request-Timestamp", digits, "When Slack signed, in seconds since 1970.")
            .takes_as("application/x-www-form-urlencoded", slack_form)
            .responds(200, Some((JSON, slack_errors)), "Received. A body has the errors of a submitted form.")
            .responds(400, None, "The message cannot be read, or concerns nothing in this control plane.")
            .responds(401, None, "Slack has not signed the message in the last five minutes.")
            .responds(409, None, "The message was received before.")
            .responds(503, None, "The control plane is unavailable. Slack shows an error to the person."),
        /// Receives GitHub's messages about pull requests. A message only says that something has changed. A pressed
        /// button is stored with the number of the account. See docs/guides/pull-requests.md.
        ReceiveGitHubEvent = "POST /github/events" => |_|
            webhook("github", "GitHub's signature instead of IAM", "X-GitHub-Event"),
        /// Receives GitLab's messages about merge requests. A message only says that something has changed. See
        /// docs/guides/pull-requests.md.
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
    #[must_use]
    pub fn query_names(&self) -> Vec<&'static str> {
        let parameters = self.route.operation(self.kind).parameters;
        parameters.iter().filter(|each| each.location == "query").map(|each| each.name).collect()
    }
}

impl Route {
    /// The route with this method and these segments of a path.
    #[must_use]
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
    let needs = if kind == DocumentKind::Workspace { for_workspaces } else { "administer on `*`" };
    iam("configuration", needs).for_each_kind(id)
}

fn list_documents(kind: DocumentKind) -> Operation {
    let list = on_documents(kind, "list<Kinds>", "read")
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
    .query("status", of::<bool>, "Whether each workspace comes with its lock, its freezes and its last run.")
}

fn write_document(kind: DocumentKind, id: &'static str) -> Operation {
    let refusals = [DistinctApproverRequired, NoSuchRoute, RequestIdReused, OwnedElsewhere, EtagMismatch, LimitReached];
    on_documents(kind, id, "administer").answers(200, document_answer).refuses(&refusals)
}

fn webhook(scheme: &'static str, needs: &'static str, header: &'static str) -> Operation {
    without_iam("pull requests", scheme, needs)
        .requires("header", header, of::<String>, "The kind of the message. Unknown kinds are ignored.")
        .takes_as(JSON, |_, _| json_schema!({ "type": "object" }))
        .responds(200, None, "Received.")
        .responds(400, TEXT, "The message cannot be read.")
        .responds(401, TEXT, "The signature or the token does not match the secret of the webhook.")
        .responds(413, TEXT, "The message has over 5 MB.")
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
