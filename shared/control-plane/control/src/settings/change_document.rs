//! A person or a pipeline changes one document. The change is written, or it waits for a second person.

use plangate_api::{DocumentDelete, DocumentPut};
use plangate_records::settings::DocumentKind;

use crate::access::Caller;
use crate::context::StepContext;
use crate::documents;
use crate::error::Error;
use crate::settings::configure::{WriteMode, cancel_runs, write};
use crate::settings::document_write::{ConfigurationRules, DocumentWrite, Outcome, Writer};
use crate::settings::pending_changes::hold_one;
use crate::settings::{new_bots, revocation};
use crate::table::requests::IdempotentRequest;

/// Writes a document on behalf of `caller`.
pub async fn put(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    caller: &Caller,
    kind: DocumentKind,
    id: &str,
    request: &DocumentPut,
) -> Result<Outcome, Error> {
    let idempotent = IdempotentRequest::new(caller.person(), &request.request_id, &(kind, id, request), context.now)?;
    let mut wanted = DocumentWrite::put(kind, id, request);
    if let (DocumentKind::Principal, Some(content)) = (kind, &mut wanted.content) {
        let stored = documents::get(context.store, kind, id).await?;
        new_bots::fill_in(kind, &mut content.spec, stored.as_ref().map(|stored| &stored.spec));
    }
    write_or_hold(context, rules, caller, &wanted, request.validate_only, &idempotent).await
}

/// Deletes a document on behalf of `caller`.
pub async fn delete(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    caller: &Caller,
    kind: DocumentKind,
    id: &str,
    request: &DocumentDelete,
) -> Result<Outcome, Error> {
    let body = ("delete", kind, id, request);
    let idempotent = IdempotentRequest::new(caller.person(), &request.request_id, &body, context.now)?;
    let wanted = DocumentWrite::delete(kind, id, request);
    let outcome = write_or_hold(context, rules, caller, &wanted, request.validate_only, &idempotent).await?;
    if outcome.committed {
        cancel_runs(context, &wanted, caller.actor()).await;
    }
    Ok(outcome)
}

async fn write_or_hold(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    caller: &Caller,
    wanted: &DocumentWrite,
    validate_only: bool,
    idempotent: &IdempotentRequest,
) -> Result<Outcome, Error> {
    let mode = WriteMode::new(validate_only);
    let outcome = write(context, rules, Writer::Caller(caller), wanted, mode, Some(idempotent)).await?;
    outcome.end_runs(context, &wanted.id).await;
    if outcome.waits && !validate_only {
        let Some((first, written)) = revocation::write_first(context, rules, caller, wanted).await? else {
            return hold_one(context, rules, caller, wanted.clone(), outcome).await;
        };
        let rest =
            DocumentWrite { etag: first.content.and(written.document).map(|document| document.etag), ..wanted.clone() };
        let outcome = write(context, rules, Writer::Caller(caller), &rest, WriteMode::ValidateOnly, None).await?;
        return hold_one(context, rules, caller, rest, outcome).await;
    }
    Ok(outcome)
}
