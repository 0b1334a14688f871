//! The routes that read, write and delete one workspace, policy, grant, principal, group or profile.

use plangate_api::{
    AcknowledgeRequest, AdoptRequest, Document, DocumentAnswer, DocumentDelete, DocumentPut, ErrorCode,
    MigrationAnswer, MigrationRequest, TransferRequest,
};
use plangate_base::ids::{RequestId, WorkspaceId};
use plangate_control::Error;
use plangate_control::Refusal;
use plangate_control::access::{Caller, not_permitted};
use plangate_control::actions::{acknowledge, adopt, migrate};
use plangate_control::approvals::approval_budget;
use plangate_control::documents;
use plangate_control::runs::shadow_reviews;
use plangate_control::settings::change_document;
use plangate_control::settings::configure;
use plangate_control::settings::document_write::Outcome;
use plangate_control::settings::revocation;
use plangate_control::settings::{configure_rights, deletion_effects, grant_warnings, too_few_approvers};
use plangate_control::waiting::apply_hours;
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_control::workspaces::baseline;
use plangate_control::workspaces::last_applied::last_applied;
use plangate_control::workspaces::migration::MigrationRow;
use plangate_control::workspaces::standing;
use plangate_control::workspaces::state_tracker::StateTrackerRow;
use plangate_records::migration::MigrationStatus;
use plangate_records::run::freeze::FreezeCause;
use plangate_records::settings::grant::Action;
use plangate_records::settings::{DocumentKind, published_schema};

use crate::api::context::RequestContext;
use crate::api::rule_check;
use crate::api::workspace_status;
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// Whether the caller may do `action` on this document. Only workspaces have permissions of their own.
fn may(caller: &Caller, action: Action, kind: DocumentKind, id: &str) -> bool {
    match kind {
        DocumentKind::Workspace => id.parse().is_ok_and(|id: WorkspaceId| caller.may(action, Some(&id))),
        // Other documents affect all workspaces, so only global administrators read and change them.
        _ => caller.may(Action::Administer, None),
    }
}

/// `GET /v1/{kind}s/{id}`.
pub(crate) async fn get(
    context: &RequestContext<'_>,
    caller: &Caller,
    kind: DocumentKind,
    id: &str,
) -> Result<HttpAnswer, Error> {
    Ok(HttpAnswer::of(200, &read(context, caller, kind, id).await?)?)
}

/// A document that the caller may read. A workspace comes with its state.
pub(crate) async fn read(
    context: &RequestContext<'_>,
    caller: &Caller,
    kind: DocumentKind,
    id: &str,
) -> Result<DocumentAnswer, Error> {
    if !may(caller, Action::Read, kind, id) {
        return Err(not_permitted().into());
    }
    let Some(mut document) = documents::get(context.store, kind, id).await? else {
        return Err(Refusal::new(ErrorCode::NotFound, format!("there is no {} `{id}`", kind.as_str())).into());
    };
    let (mut platform, mut reassembly) = (None, None);
    let mut console = None;
    if let (DocumentKind::Workspace, Ok(workspace)) = (kind, id.parse()) {
        platform = Some(context.platform.to_owned()).filter(|platform| !platform.is_empty());
        console = context.console_urls().map(|urls| urls.workspace(&workspace));
        let spec = documents::workspace_spec(document.spec.clone())?;
        let known = StateTrackerRow::load(context.store, &workspace).await?.tracker;
        let mut lock = workspace_status::lock(context, &workspace).await?;
        let policy = documents::readable_policy(context.store, &spec.policy).await?;
        lock.apply_hours = policy.as_ref().and_then(|policy| apply_hours::view_in(policy, context.now));
        if spec.pull_requests.is_some() {
            let histories = ApplyHistory::load_all(context.store, &[&workspace]).await?;
            lock.reserved_for = histories.first().and_then(|history| history.reserved_for(&spec)).cloned();
        }
        let has_left = lock.frozen.iter().any(|freeze| freeze.cause == Some(FreezeCause::Left));
        let migration = MigrationRow::load(context.store, &workspace).await?;
        document.migration = migration.status(spec.beside.is_some(), has_left, &known);
        let has_other_tool = matches!(document.migration, Some(MigrationStatus::Beside | MigrationStatus::Left));
        if spec.pull_requests.is_some() && !has_other_tool {
            document.standing = standing::find(context.store, &workspace).await?;
        }
        document.lock = Some(lock);
        reassembly = policy.and_then(|policy| policy.reassembly);
        document.drift = workspace_status::drift(context, &workspace, &spec, &known).await?;
        document.baseline = baseline::view(context.store, &spec, &known).await?;
        let current = last_applied(context.store, &workspace).await?;
        document.known = workspace_status::known(known, current, &workspace, &spec);
        if spec.automatic_approval_budget.is_some() {
            document.automatic_approvals = Some(approval_budget::spent(context.store, &workspace, context.now).await?);
        }
        if spec.shadow_review {
            document.shadow_reviews = Some(shadow_reviews::comparison(context.store, &workspace, &spec).await?);
        }
    }
    let warnings = grant_warnings(context, &document).await;
    let effective = Some(published_schema::with_defaults(kind, &document.spec));
    Ok(DocumentAnswer { warnings, platform, reassembly, effective, console, ..DocumentAnswer::of(document) })
}

/// The warnings about a grant. An answer does not fail without them.
async fn grant_warnings(context: &RequestContext<'_>, document: &Document) -> Vec<String> {
    grant_warnings::warnings(context.store, document, context.now).await.unwrap_or_else(|error| {
        tracing::warn!(%error, "the warnings about a grant are missing");
        Vec::new()
    })
}

/// `PUT /v1/{kind}s/{id}`.
pub(crate) async fn put(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    kind: DocumentKind,
    id: &str,
) -> Result<HttpAnswer, Error> {
    let request: DocumentPut = event.json()?;
    if !configure_rights::may_write_some(caller, kind) {
        return Err(not_permitted().into());
    }
    configure::check_plan_expiry(kind, &request.spec, context.longest_plan_expiry)?;
    let stored = match rule_check::rules_in(kind, &request.spec) {
        Some(_) => documents::get(context.store, kind, id).await?,
        None => None,
    };
    // The response must not tell anybody else which rules are stored.
    let stored = stored.filter(|document| {
        may(caller, Action::Administer, kind, id) || configure_rights::configures(caller, kind, &document.namespace)
    });
    let mut warnings = rule_check::check(kind, &request.spec, stored.as_ref().map(|document| &document.spec))?;
    let outcome = change_document::put(&context.step(), &context.rules, caller, kind, id, &request).await?;
    let Outcome { document: Some(document), committed, change, .. } = outcome else {
        return Err(Refusal::new(ErrorCode::Internal, "the configuration document is missing").into());
    };
    warnings.extend(configure::engine_warning(&document, context.engines));
    warnings.extend(configure::reviewer_warning(&document));
    warnings.extend(configure::account_warning(&document, context.administrator));
    warnings.extend(grant_warnings(context, &document).await);
    if let Ok(known) = grant_warnings::KnownPeople::load(context.store, &[kind]).await {
        warnings.extend(known.warning(&document));
    }
    if committed && kind == DocumentKind::Group && request.etag.is_some() {
        warnings.extend(after_removal(context, caller, kind).await);
    }
    match too_few_approvers::warnings(context.store, Some(&document), context.now).await {
        Ok(found) => warnings.extend(found),
        // The document is written, so the answer must not fail.
        Err(error) => tracing::warn!(%error, "it is not known whether there are enough approvers"),
    }
    let answer = DocumentAnswer { committed, change, warnings, ..DocumentAnswer::of(document) };
    Ok(HttpAnswer::of(200, &answer)?)
}

/// `DELETE /v1/{kind}s/{id}`. The answer has the last version of the document.
pub(crate) async fn delete(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    kind: DocumentKind,
    id: &str,
) -> Result<HttpAnswer, Error> {
    let request = deletion(event)?;
    // Afterwards, its runs have ended. A caller who may not delete it gets only the refusal.
    let effects = if kind == DocumentKind::Workspace
        && let Ok(workspace) = id.parse::<WorkspaceId>()
    {
        deletion_effects::of_workspace(&context.step(), caller, &workspace).await?
    } else {
        None
    };
    let outcome = change_document::delete(&context.step(), &context.rules, caller, kind, id, &request).await?;
    let document =
        outcome.document.ok_or_else(|| Refusal::new(ErrorCode::Internal, "the configuration document is missing"))?;
    let mut warnings = Vec::new();
    if outcome.committed && matches!(kind, DocumentKind::Grant | DocumentKind::Principal) {
        warnings = after_removal(context, caller, kind).await;
    }
    let answer = DocumentAnswer {
        committed: outcome.committed,
        change: outcome.change,
        warnings,
        deletion: effects,
        ..DocumentAnswer::of(document)
    };
    Ok(HttpAnswer::of(200, &answer)?)
}

/// What follows from taking rights away. The document is written, so the answer must not fail.
async fn after_removal(context: &RequestContext<'_>, caller: &Caller, kind: DocumentKind) -> Vec<String> {
    let found = async {
        let mut found = revocation::warnings(context.store, context.store, &context.rules, caller, context.now).await?;
        if kind == DocumentKind::Principal {
            found.extend(revocation::leftovers(context.store, caller).await?);
        }
        Ok::<_, Error>(found)
    };
    found.await.unwrap_or_else(|error| {
        tracing::warn!(%error, "it is not known which approvals have lapsed");
        vec!["plangate could not check whether this change affects pending approvals or signing keys".to_owned()]
    })
}

/// `POST /v1/{kind}s/{id}/transfer`.
pub(crate) async fn transfer(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    kind: DocumentKind,
    id: &str,
) -> Result<HttpAnswer, Error> {
    let request: TransferRequest = event.json()?;
    let document = configure::transfer(&context.step(), &context.rules, caller, kind, id, &request).await?;
    Ok(HttpAnswer::of(200, &DocumentAnswer { committed: true, ..DocumentAnswer::of(document) })?)
}

/// The request, which is in the query, because many HTTP clients send no body with `DELETE`.
fn deletion(event: &HttpRequest) -> Result<DocumentDelete, Refusal> {
    let invalid = |message: &str| Refusal::new(ErrorCode::InvalidRequest, message);
    let query = event.query()?;
    let etag = query
        .get("etag")
        .ok_or_else(|| invalid("`etag` is missing: read the configuration document first to get its etag"))?
        .clone();
    let request_id = query.get("request_id").ok_or_else(|| invalid("`request_id` is missing"))?;
    let request_id: RequestId = request_id.parse().map_err(|error| invalid(&format!("{error}")))?;
    let validate_only = match query.get("validate_only").map(String::as_str) {
        None | Some("false") => false,
        Some("true") => true,
        Some(_) => return Err(invalid("`validate_only` must be `true` or `false`")),
    };
    Ok(DocumentDelete { etag, request_id, validate_only })
}

/// `POST /v1/workspaces/{id}/adopt`.
pub(crate) async fn adopt(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    id: &str,
) -> Result<HttpAnswer, Error> {
    let request: AdoptRequest = event.json()?;
    let workspace: WorkspaceId = id.parse().map_err(|_| not_permitted())?;
    Ok(HttpAnswer::of(200, &adopt::adopt(&context.step(), caller, &workspace, &request).await?)?)
}

/// `GET /v1/workspaces/{id}/migration`.
pub(crate) async fn migration(context: &RequestContext<'_>, caller: &Caller, id: &str) -> Result<HttpAnswer, Error> {
    let workspace: WorkspaceId = id.parse().map_err(|_| not_permitted())?;
    Ok(HttpAnswer::of(200, &Box::pin(migrate::read(context.store, caller, &workspace)).await?)?)
}

/// `POST /v1/workspaces/{id}/migration`.
pub(crate) async fn record_migration(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    id: &str,
) -> Result<HttpAnswer, Error> {
    let request: MigrationRequest = event.json()?;
    let workspace: WorkspaceId = id.parse().map_err(|_| not_permitted())?;
    let migration = Box::pin(migrate::record(&context.step(), caller, &workspace, &request)).await?;
    Ok(HttpAnswer::of(200, &MigrationAnswer { migration, only_copy: None, unsaved: false, undecided: false })?)
}

/// `POST /v1/workspaces/{id}/acknowledge`.
pub(crate) async fn acknowledge(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    id: &str,
) -> Result<HttpAnswer, Error> {
    let request: AcknowledgeRequest = event.json()?;
    let workspace: WorkspaceId = id.parse().map_err(|_| not_permitted())?;
    let steps = acknowledge::acknowledge(&context.step(), caller, &workspace, &request).await?;
    let mut lock = workspace_status::lock(context, &workspace).await?;
    lock.steps.extend(steps);
    Ok(HttpAnswer::of(200, &lock)?)
}
