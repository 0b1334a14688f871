//! Notes to a run: corrections, and what was found out later, also after its end. A note is one more event of the run's chain;
//! the run's record does not change (`R6`).

use plangate_api::{AnnotateRequest, AnnotationView, ErrorCode};
use plangate_base::ids::RunId;
use plangate_base::untrusted;
use plangate_records::audit::{AuditEvent, Chain, EVENT_LIMIT, EventKind};
use plangate_records::settings::grant::Action;

use crate::access::{Caller, hide_missing_run, not_permitted};
use crate::context::StepContext;
use crate::error::{Error, Refusal};
use crate::ports::store::{Store, StoreError, StoredEvent};
use crate::table::requests::IdempotentRequest;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, RunRow, events_until};
use crate::written_text::to_words;

/// How many notes a run may have.
pub const ANNOTATIONS: usize = 50;

/// Adds a note to `run` on behalf of `caller`, a person who may approve or administer.
pub async fn annotate(
    context: &StepContext<'_>,
    caller: &Caller,
    run: &RunId,
    request: &AnnotateRequest,
) -> Result<AnnotationView, Error> {
    let StepContext { store, now, .. } = *context;
    let row = RunRow::load(store, run).await.map_err(hide_missing_run)?;
    let workspace = Some(&row.run.workspace);
    // Notes are statements of people, so bots are refused.
    if caller.is_bot() || !(caller.may(Action::Approve, workspace) || caller.may(Action::Administer, workspace)) {
        return Err(not_permitted().into());
    }
    let note = to_words("note", &request.note)?;
    let actor = caller.actor().clone();
    let idempotent = IdempotentRequest::new(caller.person(), &request.request_id, &(run, request), now)?;
    commit(store, caller.identity(), async || {
        if let Some(seq) = idempotent.first_answer(store).await? {
            return Ok(Attempt::Done(stored_note(store, run, &seq).await?));
        }
        // The head is read first: the transaction fails if a note is appended after the notes were counted.
        let mut chain = ChainRow::of_run(store, run).await?;
        let end = chain.head().map_or(0, |head| head.seq);
        if request.corrects.is_some_and(|seq| !(1..=end).contains(&seq)) {
            let message = format!("`corrects` must be the number of an event of this run, from 1 to {end}");
            return Err(Refusal::new(ErrorCode::InvalidRequest, message).into());
        }
        let events = events_until(store, &Chain::Run(run.clone()), end).await?;
        if events.iter().filter_map(note_in).count() >= ANNOTATIONS {
            let message = format!("a run can have at most {ANNOTATIONS} annotations");
            return Err(Refusal::new(ErrorCode::TooManyAnnotations, message).into());
        }
        let (note, corrects) = (note.clone(), request.corrects);
        chain.append(now, &actor, EventKind::RunAnnotated { note: note.clone(), corrects })?;
        let seq = chain.head().map_or(0, |head| head.seq);
        let mut writes = chain.writes()?;
        writes.push(idempotent.write(&seq.to_string())?);
        Ok(Attempt::Write(writes, AnnotationView { seq, by: actor.clone(), at: now, note, corrects }))
    })
    .await
}

/// The note that an earlier request with the same id has added.
async fn stored_note(store: &dyn Store, run: &RunId, seq: &str) -> Result<AnnotationView, Error> {
    let invalid = || Error::from(StoreError::Corrupt(format!("stored note of {run}")));
    let seq = seq.parse().map_err(|_| invalid())?;
    let events = store.events(&Chain::Run(run.clone()), seq, 1).await?;
    events.first().and_then(note_in).ok_or_else(invalid)
}

fn note_in(stored: &StoredEvent) -> Option<AnnotationView> {
    let event: AuditEvent = untrusted::parse("audit event", stored.bytes.as_bytes(), EVENT_LIMIT).ok()?;
    let EventKind::RunAnnotated { note, corrects } = event.what else { return None };
    Some(AnnotationView { seq: event.seq, by: event.actor, at: event.at, note, corrects })
}
