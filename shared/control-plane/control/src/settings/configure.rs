//! Writing and deleting configuration documents. Each change names the etag that the caller read, may be a dry run (`validate_only`), and is
//! audited with the spec before and after (`R1`, `R34`).

mod change;
mod in_use;
mod old_states;
mod related;
mod reservations;
pub(crate) mod retirement;
mod shared_roles;
mod spec;
mod transfer;
mod warnings;

use plangate_api::{Document, ErrorCode};
use plangate_records::run::Actor;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::effect::Effect;

use crate::access::namespaces;
use crate::actions::backend_change::BackendChange;
use crate::context::StepContext;
use crate::documents::{StoredDocument, live_workspaces};
use crate::error::{Error, Refusal};
use crate::limits;
use crate::ports::store::{Store, Write};
use crate::settings::configure::change::Change;
use crate::settings::configure::spec::checked;
use crate::settings::configure_rights::WriteRight;
use crate::settings::document_write::{ConfigurationRules, Content, DocumentWrite, Outcome, Writer};
use crate::settings::profiles::Expanded;
use crate::settings::revision::RevisionRow;
use crate::settings::{administrators, loosening, profiles, source_documents};
use crate::table::requests::IdempotentRequest;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;
use crate::table::rows::ChainRow;

pub use spec::check_plan_expiry;
pub use transfer::transfer;
pub use warnings::{account_warning, engine_warning, reviewer_warning};

/// Writes a document for a test, as in an installation where nothing waits for a second person. Returns the new document, and whether it was
/// written.
#[cfg(any(test, feature = "memory"))]
pub async fn put(
    context: &StepContext<'_>,
    caller: &crate::access::Caller,
    kind: DocumentKind,
    id: &str,
    request: &plangate_api::DocumentPut,
) -> Result<(Document, bool), Error> {
    let idempotent = IdempotentRequest::new(caller.person(), &request.request_id, &(kind, id, request), context.now)?;
    let (rules, wanted) = (ConfigurationRules::default(), DocumentWrite::put(kind, id, request));
    let by = Writer::Caller(caller);
    let outcome = write(context, &rules, by, &wanted, WriteMode::new(request.validate_only), Some(&idempotent)).await?;
    outcome.end_runs(context, id).await;
    let document =
        outcome.document.ok_or_else(|| Refusal::new(ErrorCode::Internal, "the configuration document is missing"))?;
    Ok((document, outcome.committed))
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum WriteMode {
    Commit,
    ValidateOnly,
}

impl WriteMode {
    pub(crate) fn new(validate_only: bool) -> Self {
        if validate_only { Self::ValidateOnly } else { Self::Commit }
    }
}

/// Writes or deletes a document. Every change of the configuration goes through this function, except [`transfer`].
///
/// After a deletion was written, call [`cancel_runs`], and after another change [`Outcome::end_runs`].
///
/// The order of the checks is: rights, source, etag, validation, uniqueness and references, and whether a second person must accept the change.
pub(crate) async fn write(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    writer: Writer<'_>,
    wanted: &DocumentWrite,
    mode: WriteMode,
    idempotent: Option<&IdempotentRequest>,
) -> Result<Outcome, Error> {
    let attempt = async || attempt(context, rules, writer, wanted, mode, idempotent).await;
    match (commit(context.store, &wanted.id, attempt).await, idempotent) {
        (Err(Error::Refused(refusal)), Some(idempotent)) => {
            Ok(written_before(answered_meanwhile(context.store, idempotent, refusal).await?))
        }
        (outcome, _) => outcome,
    }
}

async fn attempt(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    writer: Writer<'_>,
    wanted: &DocumentWrite,
    mode: WriteMode,
    idempotent: Option<&IdempotentRequest>,
) -> Result<Attempt<Outcome>, Error> {
    let StepContext { store, now, .. } = *context;
    let validate_only = mode == WriteMode::ValidateOnly;
    // The revision is read first: if a document changes that is read after it, the transaction fails.
    let mut revision = RevisionRow::load(store).await?;
    if let Some(idempotent) = idempotent
        && let Some(document) = first_answer(store, idempotent).await?
    {
        return Ok(Attempt::Done(written_before(document)));
    }
    let (after, unchanged) = match &wanted.content {
        Some(content) => {
            let (document, unchanged) = new_document(store, wanted, content).await?;
            (Some(document), unchanged)
        }
        None => (None, Ok(None)),
    };
    let change = Change::read(store, (wanted.kind, &wanted.id), after).await?;
    let right = change.authorize(store, writer).await?;
    let unchanged = unchanged?;
    if !wanted.take_over {
        change.check_source(&wanted.source)?;
    }
    change.check_etag(wanted.etag.as_deref())?;
    let spec = change.after.as_ref().map(checked).transpose()?;

    let needs_effects = validate_only || rules.second_person || right == WriteRight::WithSecondPerson;
    let effects = match needs_effects {
        true => loosening::effects(store, change.stored.as_ref(), change.after.as_ref(), now).await?,
        false => Vec::new(),
    };
    if let Writer::Accepted { effects: accepted, .. } = writer {
        require_accepted(accepted, &effects)?;
    }
    if let (Some(seen), Some(after)) = (&wanted.whole_spec, &change.after)
        && after.content().spec != *seen
    {
        return Err(Refusal::new(
            ErrorCode::ChangeMoved,
            "the workspace's profile has changed, so the workspace would now get different settings",
        )
        .into());
    }
    let waits = right == WriteRight::WithSecondPerson
        || rules.second_person && !effects.is_empty() && matches!(writer, Writer::Caller(_));
    if !validate_only && !waits {
        let corrections = namespaces::corrections(store, change.before(), change.after.as_ref()).await?;
        if !corrections.is_empty() {
            return Ok(Attempt::WriteAndRepeat(corrections));
        }
    }

    let mut writes = match &spec {
        Some(spec) => related::of_change(store, &change, spec, now).await?,
        None => related::of_deletion(store, &change, writer.actor(), now).await?,
    };
    writes.extend(indexes(store, rules, &change, writer.actor()).await?);
    writes.extend(unchanged);
    revision.count(change.kind, change.before().is_some(), change.after.is_some())?;
    writes.push(revision.raise()?);
    let (write, document) = change.write()?;
    writes.push(write);
    let outcome = Outcome { document: Some(document.clone()), committed: false, waits, effects, ..Outcome::default() };
    if validate_only || waits {
        return Ok(Attempt::Done(outcome));
    }
    // A folder counts the documents that it writes together.
    if let (Writer::Caller(caller), Some(_)) = (writer, idempotent) {
        writes.push(limits::count_writes(store, caller.person(), 1, now).await?);
    }
    if let Some(idempotent) = idempotent {
        writes.push(idempotent.write(&rows::write("a document", &document)?)?);
    }
    writes.extend(recorded(context, &change, &document, writer).await?);
    let backend =
        BackendChange::between(change.before().map(|one| &one.spec), change.after.as_ref().map(|one| &one.spec));
    Ok(Attempt::Write(writes, Outcome { committed: true, backend, ..outcome }))
}

/// Requires that a document makes nothing possible that was not accepted.
fn require_accepted(accepted: &[Effect], effects: &[Effect]) -> Result<(), Refusal> {
    match effects.iter().find(|effect| !accepted.iter().any(|known| known.covers(effect))) {
        Some(effect) => Err(Refusal::new(
            ErrorCode::ChangeMoved,
            format!("the change would now have an effect that was not accepted: {}", effect.text),
        )),
        None => Ok(()),
    }
}

/// The document that the same request has got before, if it has.
async fn first_answer(store: &dyn Store, idempotent: &IdempotentRequest) -> Result<Option<Document>, Error> {
    let Some(first) = idempotent.first_answer(store).await? else { return Ok(None) };
    let invalid = |error: serde_json::Error| Error::RecordInvalid { what: "a request", error: error.to_string() };
    serde_json::from_str(&first).map(Some).map_err(invalid)
}

/// The document that the same request has got from another process since this one looked for it, or else the refusal: the document is then not
/// any more what the request expects.
async fn answered_meanwhile(
    store: &dyn Store,
    idempotent: &IdempotentRequest,
    refusal: Refusal,
) -> Result<Document, Error> {
    Ok(first_answer(store, idempotent).await?.ok_or(refusal)?)
}

fn written_before(document: Document) -> Outcome {
    Outcome { document: Some(document), committed: true, ..Outcome::default() }
}

/// The document that `content` makes, and the condition that its profile does not change, or why the profile does not allow it.
async fn new_document(
    store: &dyn Store,
    wanted: &DocumentWrite,
    content: &Content,
) -> Result<(StoredDocument, Result<Option<Write>, Refusal>), Error> {
    let Expanded { spec, profile, unchanged } = profiles::expand(store, wanted.kind, &wanted.id, content).await?;
    let document = StoredDocument {
        kind: wanted.kind,
        id: wanted.id.clone(),
        namespace: content.namespace.clone(),
        owner: content.owner.clone(),
        spec,
        source: wanted.source.clone(),
        profile,
        retired: false,
    };
    Ok((document, unchanged))
}

/// The writes that keep the lists of documents up to date.
async fn indexes(
    store: &dyn Store,
    rules: &ConfigurationRules,
    change: &Change,
    writer: &Actor,
) -> Result<Vec<Write>, Error> {
    let (before, after) = (change.before(), change.after.as_ref());
    let mut writes = namespaces::writes(store, change.stored.as_ref(), change.kept().as_ref()).await?;
    writes.extend(administrators::writes(store, rules, writer, before, after).await?);
    writes.extend(source_documents::writes(store, before, after).await?);
    writes.extend(live_workspaces::remember(store, before, after).await?);
    Ok(writes)
}

/// The writes that record a change in its audit chain. `document` is its new version.
async fn recorded(
    context: &StepContext<'_>,
    change: &Change,
    document: &Document,
    writer: Writer<'_>,
) -> Result<Vec<Write>, Error> {
    let mut chain = ChainRow::load(context.store, change.chain()).await?;
    for event in change.events(&document.etag, writer) {
        chain.append(context.now, writer.actor(), event)?;
    }
    chain.writes()
}

/// Cancels the open runs of a deleted workspace. The sweeper cancels those that are left.
pub(crate) async fn cancel_runs(context: &StepContext<'_>, deleted: &DocumentWrite, actor: &Actor) {
    if deleted.kind == DocumentKind::Workspace
        && let Ok(workspace) = deleted.id.parse()
        && let Err(error) = retirement::cancel_runs(context, &workspace, actor).await
    {
        tracing::warn!(%workspace, %error, "runs of the deleted workspace were not canceled; the sweeper will cancel them");
    }
}
