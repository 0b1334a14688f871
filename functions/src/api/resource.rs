//! The route that returns one resource. Its history comes from the redacted plans of the workspace's applies.

use std::collections::BTreeSet;

use futures_util::future::join_all;
use plangate_api::{ErrorCode, ResourceAnswer, ResourceHistoryEntry, SomeNames};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::outputs::PublishedResource;
use plangate_control::access::Caller;
use plangate_control::documents::known_workspace;
use plangate_control::ports::objects::ObjectError;
use plangate_control::runs::projections;
use plangate_control::settings::document_pages::Listed;
use plangate_control::workspaces::inventory;
use plangate_control::{Error, Refusal};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action;
use plangate_redacted_plan::RedactedPlanView;
use serde_json::value::RawValue;

use crate::api::context::RequestContext;
use crate::api::document_list;
use crate::api::run_list::{self, Filter};
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// The most runs that one page reads the plans of, and how many of them at once.
const SCANNED_RUNS: usize = 100;
const CONCURRENT_READS: usize = 10;
/// A page ends once it has read this many bytes of plans.
const SCANNED_BYTES: u64 = 32_000_000;
/// A page ends once it has this many changes, or this many bytes of them.
const MOST_CHANGES: usize = 20;
const MOST_SHOWN_BYTES: usize = 500_000;

/// `GET /v1/workspaces/{id}/resource`.
pub(crate) async fn get(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    id: &str,
) -> Result<HttpAnswer, Error> {
    let query = event.query()?;
    let field = |name: &str| query.get(name).map_or("", String::as_str);
    Ok(HttpAnswer::of(200, &read(context, caller, id, field("address"), field("cursor")).await?)?)
}

/// A resource, if the caller may read it. The first page has an empty `cursor`.
pub(crate) async fn read(
    context: &RequestContext<'_>,
    caller: &Caller,
    id: &str,
    address: &str,
    cursor: &str,
) -> Result<ResourceAnswer, Error> {
    let workspace: WorkspaceId = id
        .parse()
        .map_err(|_| Refusal::new(ErrorCode::NoSuchRoute, "the path does not contain a valid workspace id"))?;
    if !may_read_resources(caller, &workspace) {
        let message = "you do not have the `read` and `read-outputs` permissions, or the workspace does not exist";
        return Err(Refusal::new(ErrorCode::NotPermitted, message).into());
    }
    if address.is_empty() {
        return Err(Refusal::new(ErrorCode::InvalidRequest, "`address` is required").into());
    }
    let workspace_name = known_workspace(context.store, &workspace).await?.name;

    let published = inventory::read(context.objects, &workspace).await?.and_then(|inventory| {
        Some((inventory.resources.into_iter().find(|one| one.address == address)?, inventory.run))
    });
    let (resource, published_by) = published.unzip();
    let history = History::read(context, caller, &workspace, address, cursor).await?;
    if resource.is_none() && cursor.is_empty() && history.is_empty() {
        let message = "the workspace has no resource with this address, and no apply has changed one. `plangate state list` prints all addresses";
        return Err(Refusal::new(ErrorCode::NotFound, message).into());
    }

    let resource = resource.unwrap_or_default();
    Ok(ResourceAnswer {
        address: address.to_owned(),
        workspace_name,
        published_by,
        used_in: other_users(context, caller, &workspace, &resource).await?,
        used_by: SomeNames { names: resource.used_by, unnamed: resource.more_users.unwrap_or(0) },
        id: resource.id,
        arn: resource.arn,
        changes: history.changes,
        unread: history.unread,
        cursor: history.stopped_at.map(|run| format!("{run}:{}", history.address)),
    })
}

/// Whether the caller may see the resources of a workspace, and so find them.
pub(crate) fn may_read_resources(caller: &Caller, workspace: &WorkspaceId) -> bool {
    [Action::Read, Action::ReadOutputs].into_iter().all(|action| caller.may(action, Some(workspace)))
}

async fn other_users(
    context: &RequestContext<'_>,
    caller: &Caller,
    workspace: &WorkspaceId,
    resource: &PublishedResource,
) -> Result<SomeNames, Error> {
    let users = inventory::other_users(context.store, context.objects, workspace, resource).await?;
    let (readable, hidden): (BTreeSet<_>, BTreeSet<_>) =
        users.into_iter().partition(|user| caller.may(Action::Read, Some(user)));
    let documents = document_list::all(context, Listed::Workspaces(&readable)).await?;
    let names = BTreeSet::from_iter(documents.iter().map(|document| document.name().to_owned()));
    Ok(SomeNames { names: names.into_iter().collect(), unnamed: hidden.len() as u64 })
}

/// One page of a resource's history.
#[derive(Default)]
struct History {
    /// The address that the resource had before the runs that were read.
    address: String,
    changes: Vec<ResourceHistoryEntry>,
    unread: Vec<RunId>,
    stopped_at: Option<RunId>,
}

impl History {
    async fn read(
        context: &RequestContext<'_>,
        caller: &Caller,
        workspace: &WorkspaceId,
        address: &str,
        cursor: &str,
    ) -> Result<Self, Error> {
        let (before, address) = match cursor.split_once(':').map(|(run, address)| (run.parse::<RunId>(), address)) {
            Some((Ok(run), address)) => (Some(run), address),
            _ if cursor.is_empty() => (None, address),
            _ => return Err(Refusal::new(ErrorCode::InvalidRequest, "`cursor` is invalid").into()),
        };
        let statuses = vec![Status::Applied, Status::Failed];
        let filter = Filter { workspace: Some(workspace.clone()), statuses, ..Filter::default() };
        let (mut runs, stopped_at) = run_list::records(context, caller, &filter, before.as_ref(), SCANNED_RUNS).await?;
        runs.retain(|run| run.apply.is_some() && run.projection.is_some());

        let mut history = Self { address: address.to_owned(), stopped_at, ..Self::default() };
        let size = |run: &Run| run.projection.as_ref().map_or(0, |projection| projection.object.bytes);
        let mut bytes = 0;
        let fits = |run: &&Run| {
            bytes += size(run).min(SCANNED_BYTES);
            bytes <= SCANNED_BYTES
        };
        let scanned = Vec::from_iter(runs.iter().take_while(fits));

        for some in scanned.chunks(CONCURRENT_READS) {
            let plans = join_all(Vec::from_iter(some.iter().map(|run| read_plan(context, run)))).await;
            for (run, plan) in some.iter().zip(plans) {
                history.add(run, plan?.as_deref());
                let is_last_scanned = scanned.last().is_some_and(|last| last.id == run.id);
                if (history.is_full() || is_last_scanned) && runs.last().is_some_and(|last| last.id != run.id) {
                    return Ok(Self { stopped_at: Some(run.id.clone()), ..history });
                }
            }
        }
        Ok(history)
    }

    fn add(&mut self, run: &Run, plan: Option<&[u8]>) {
        let Some(mut view) = plan.and_then(|bytes| RedactedPlanView::of_resource(bytes, &self.address).ok()) else {
            return self.unread.push(run.id.clone());
        };
        if view.resources.iter().all(|change| change.actions.only_reads()) {
            return;
        }
        let mut own = view.resources.iter().filter(|change| change.address == self.address);
        if let Some(former) = own.find_map(|change| change.details.previous_address.as_ref()) {
            self.address = former.to_string();
        }

        view.drop_generated_values();
        let text = String::from_utf8(view.canonical_bytes()).ok().filter(|text| text.len() <= MOST_SHOWN_BYTES);
        let decisions = run.agreements.iter().map(|agreement| &agreement.decision).chain(&run.decision);
        let approvers = BTreeSet::from_iter(decisions.filter_map(|decision| decision.by.person()).cloned());
        self.changes.push(ResourceHistoryEntry {
            run: run.id.clone(),
            status: run.status,
            at: run.ended_at.unwrap_or(run.updated_at),
            message: run.title().map(str::to_owned),
            pull_request: run.listed_pull_request(),
            proposer: run.proposer.to_string(),
            approvers: approvers.into_iter().collect(),
            projection: text.and_then(|text| RawValue::from_string(text).ok()),
        });
    }

    fn is_full(&self) -> bool {
        let shown = self.changes.iter().filter_map(|change| change.projection.as_ref()).map(|plan| plan.get().len());
        self.changes.len() >= MOST_CHANGES || shown.sum::<usize>() >= MOST_SHOWN_BYTES
    }

    const fn is_empty(&self) -> bool {
        self.changes.is_empty() && self.unread.is_empty() && self.stopped_at.is_none()
    }
}

/// `None` if the plan is too large, or no longer stored.
async fn read_plan(context: &RequestContext<'_>, run: &Run) -> Result<Option<Vec<u8>>, Error> {
    let Some(stored) = run.projection.as_ref().map(|projection| &projection.object) else { return Ok(None) };
    match projections::read(context.objects, stored, SCANNED_BYTES).await {
        Err(Error::RecordInvalid { .. } | Error::Objects(ObjectError::TooLarge { .. })) => Ok(None),
        other => other.map(Some),
    }
}
