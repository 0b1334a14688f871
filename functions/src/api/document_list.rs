//! The routes that list configuration documents.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{Document, DocumentsAnswer, ErrorCode};
use plangate_base::ids::{DocumentId, WorkspaceId};
use plangate_control::access::Caller;
use plangate_control::advice;
use plangate_control::documents;
use plangate_control::settings::document_pages::{self, Listed, PageSize};
use plangate_control::{Error, Refusal};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;

use crate::api::context::RequestContext;
use crate::api::reading::{ANSWER_BYTES, within};
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// The size of a page. Most lists have one.
const PAGE: PageSize = PageSize { documents: 1_000, bytes: ANSWER_BYTES };
/// How many ids a request can name.
const NAMED: usize = 100;

/// `GET /v1/{kind}s`: the documents that the caller may read. The cursor does not reveal the others either.
pub(crate) async fn list(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    kind: DocumentKind,
) -> Result<HttpAnswer, Error> {
    let invalid = |message: &str| Refusal::new(ErrorCode::InvalidRequest, message);
    let query = event.query()?;
    let after = query.get("cursor").map(String::as_str);
    let is_id = |id: &str| match kind {
        DocumentKind::Workspace => id.parse::<WorkspaceId>().is_ok(),
        _ => id.parse::<DocumentId>().is_ok(),
    };
    if after.is_some_and(|id| !is_id(id)) {
        return Err(invalid("`cursor` is invalid").into());
    }
    let wants_status = match query.get("status").map(String::as_str) {
        None | Some("false") => false,
        Some("true") => true,
        Some(_) => return Err(invalid("`status` must be `true` or `false`").into()),
    };
    let some = match kind {
        DocumentKind::Workspace => named_workspaces(context, query, caller).await?,
        // Other documents affect all workspaces, so only global administrators read them.
        _ if caller.may(Action::Administer, None) => None,
        _ => Some(BTreeSet::new()),
    };
    let listed = some.as_ref().map_or(Listed::All(kind), Listed::Workspaces);
    let mut page = document_pages::page(context.store, listed, after, PAGE).await?;
    if wants_status {
        add_status(context, caller, &mut page.documents).await?;
    }
    let fits = within(&page.documents, PAGE.documents);
    let has_next = page.has_next || fits < page.documents.len();
    page.documents.truncate(fits);
    let cursor = if has_next { page.documents.last().map(|document| document.id.clone()) } else { None };
    Ok(HttpAnswer::of(200, &DocumentsAnswer { documents: page.documents, cursor, revision: Some(page.revision) })?)
}

/// All workspaces that the caller may read, without their status.
pub(crate) async fn workspaces(context: &RequestContext<'_>, caller: &Caller) -> Result<Vec<Document>, Error> {
    let some = caller.workspaces(Action::Read);
    all(context, some.as_ref().map_or(Listed::All(DocumentKind::Workspace), Listed::Workspaces)).await
}

/// All pages of a list. It checks no permission.
pub(crate) async fn all(context: &RequestContext<'_>, listed: Listed<'_>) -> Result<Vec<Document>, Error> {
    let mut all: Vec<Document> = Vec::new();
    loop {
        let after = all.last().map(|last| last.id.as_str());
        let page = document_pages::page(context.store, listed, after, PAGE).await?;
        let is_last = !page.has_next || page.documents.is_empty();
        all.extend(page.documents);
        if is_last {
            return Ok(all);
        }
    }
}

/// Adds the status to workspaces that the caller may read.
pub(crate) async fn add_status(
    context: &RequestContext<'_>,
    caller: &Caller,
    documents: &mut [Document],
) -> Result<(), Error> {
    let ids: Vec<WorkspaceId> = documents.iter().filter_map(|document| document.id.parse().ok()).collect();
    let mut statuses: BTreeMap<String, _> = advice::statuses(context.store, caller, &ids)
        .await?
        .into_iter()
        .map(|(id, status)| (id.to_string(), status))
        .collect();
    for document in documents {
        document.status = statuses.remove(&document.id);
    }
    Ok(())
}

/// The workspaces that the caller may read, as far as the request names them, or `None` if these are all.
async fn named_workspaces(
    context: &RequestContext<'_>,
    query: &BTreeMap<String, String>,
    caller: &Caller,
) -> Result<Option<BTreeSet<WorkspaceId>>, Error> {
    let (name, ids) = (query.get("name"), query.get("id"));
    if name.is_none() && ids.is_none() {
        return Ok(caller.workspaces(Action::Read));
    }
    let ids = ids.map(|ids| ids.split(',').map(str::parse).collect::<Result<BTreeSet<WorkspaceId>, _>>());
    let ids = ids.transpose().ok().filter(|ids| ids.as_ref().is_none_or(|ids| ids.len() <= NAMED));
    let invalid = || Refusal::new(ErrorCode::InvalidRequest, "`id` must list 1 to 100 workspace ids");
    let mut found = ids.ok_or_else(invalid)?;
    if let Some(name) = name {
        let named = documents::workspace_named(context.store, name).await?;
        let is_wanted = |id: &WorkspaceId| found.as_ref().is_none_or(|ids| ids.contains(id));
        found = Some(named.into_iter().filter(is_wanted).collect());
    }
    Ok(found.map(|ids| ids.into_iter().filter(|id| caller.may(Action::Read, Some(id))).collect()))
}
