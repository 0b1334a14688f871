//! Giving a document another source. The document itself stays as it is.

use plangate_api::{Document, ErrorCode, TransferRequest};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::source::{Channel, Source};

use crate::access::Caller;
use crate::context::StepContext;
use crate::documents::StoredDocument;
use crate::error::{Error, Refusal};
use crate::limits;
use crate::settings::configure::change::Change;
use crate::settings::configure::{answered_meanwhile, first_answer, indexes, recorded};
use crate::settings::configure_rights::WriteRight;
use crate::settings::document_write::{ConfigurationRules, Writer};
use crate::settings::revision::RevisionRow;
use crate::table::requests::IdempotentRequest;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// Gives a document another source on behalf of `caller`, who may change it at once. Pipelines whose changes wait for a person cannot do this.
pub async fn transfer(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    caller: &Caller,
    kind: DocumentKind,
    id: &str,
    request: &TransferRequest,
) -> Result<Document, Error> {
    let StepContext { store, now, .. } = *context;
    let source = checked(&request.source)?;
    let body = ("transfer", kind, id, request);
    let idempotent = IdempotentRequest::new(caller.person(), &request.request_id, &body, now)?;
    let transferred = commit(store, id, async || {
        let revision = RevisionRow::load(store).await?;
        if let Some(document) = first_answer(store, &idempotent).await? {
            return Ok(Attempt::Done(document));
        }
        let mut change = Change::read(store, (kind, id), None).await?;
        change.after = change.before().map(|before| StoredDocument { source: source.clone(), ..before.clone() });
        if change.authorize(store, Writer::Caller(caller)).await? != WriteRight::Direct {
            let message =
                "your changes to this configuration document must be accepted by an administrator, so only an \
                 administrator can transfer it to another source";
            return Err(Refusal::new(ErrorCode::InvalidRequest, message).into());
        }
        change.check_etag(Some(&request.etag))?;
        let (write, document) = change.write()?;
        let mut writes = vec![write, revision.raise()?, limits::count_writes(store, caller.person(), 1, now).await?];
        writes.push(idempotent.write(&rows::write("a document", &document)?)?);
        writes.extend(indexes(store, rules, &change, caller.actor()).await?);
        writes.extend(recorded(context, &change, &document, Writer::Caller(caller)).await?);
        Ok(Attempt::Write(writes, document))
    })
    .await;
    match transferred {
        Err(Error::Refused(refusal)) => answered_meanwhile(store, &idempotent, refusal).await,
        transferred => transferred,
    }
}

/// A source that documents can have: that of `put`, or a folder with a name.
fn checked(source: &Source) -> Result<Source, Refusal> {
    match source.channel {
        Channel::Single if source.is_default() => Ok(source.clone()),
        Channel::Single => {
            let message = "a configuration document that is written on its own must have the source `default`";
            Err(Refusal::new(ErrorCode::InvalidRequest, message))
        }
        Channel::Folder => {
            Source::folder(&source.name).map_err(|error| Refusal::new(ErrorCode::InvalidRequest, error.to_string()))
        }
    }
}
