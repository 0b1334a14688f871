//! Changes of the configuration that wait for a second person.
//!
//! [`hold`] stores a change. [`decide`] only writes the decision of a person, so the function for Slack needs no right to change the
//! configuration. [`carry_out`] does everything else, and can be repeated at any time.

mod carry_out;
mod decide;
mod present;
mod record;
mod second_person;
mod view;

use plangate_api::{ChangeStatus, ChangeView, ErrorCode};
use plangate_base::digest::Digest;
use plangate_base::ids::{ChangeId, Person};
use plangate_records::audit::{Chain, ChangedDocument, EventKind};
use plangate_records::settings::effect::Effect;

use crate::access::{Caller, not_permitted};
use crate::context::StepContext;
use crate::error::{Error, Refusal};
use crate::limits;
use crate::settings::document_write::{ConfigurationRules, DocumentWrite, Outcome};
use crate::settings::pending_changes::present::{moved, with_present_content};
use crate::settings::pending_changes::record::{Change, ChangeRow, PendingDocument};
use crate::settings::pending_changes::second_person::{alone_at, may_read, person_behind};
use crate::settings::pending_changes::view::{effects, view, view_of};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, ChainRow};

pub use carry_out::{ExecutedChanges, carry_out, carry_out_due};
pub use decide::decide;

/// How long a change waits, in seconds.
const LIFE: u32 = 7 * 24 * 3600;
/// The most changes that wait at the same time.
const MOST_WAITING: usize = 200;
/// How many changes one transaction replaces. Each takes two writes, and DynamoDB takes 100.
const REPLACED_TOGETHER: usize = 40;
/// The most effects that an event has. The change itself has all of them.
const EFFECTS_IN_EVENT: usize = 300;

/// Stores a change that waits for a second person. The same change again finds the first one. Another change of the same documents by the
/// same author replaces it.
pub async fn hold(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    caller: &Caller,
    on_behalf_of: Option<&Person>,
    writes: Vec<(DocumentWrite, Vec<Effect>)>,
) -> Result<ChangeView, Error> {
    let store = context.store;
    let on_behalf_of = person_behind(store, rules, caller, on_behalf_of).await?;
    let id = id_of(&writes)?;
    commit(store, id.as_str(), async || attempt_hold(context, rules, caller, on_behalf_of.as_ref(), &id, &writes).await)
        .await
}

async fn attempt_hold(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    caller: &Caller,
    on_behalf_of: Option<&Person>,
    id: &ChangeId,
    writes: &[(DocumentWrite, Vec<Effect>)],
) -> Result<Attempt<ChangeView>, Error> {
    let StepContext { store, now, .. } = *context;
    let documents = with_present_content(store, writes).await?;
    let open: Vec<ChangeRow> = ChangeRow::all(store).await?.into_iter().filter(|row| row.change.is_open()).collect();
    if let Some(row) = open.iter().find(|row| row.change.id == *id && now < row.change.until)
        && (row.change.status == ChangeStatus::Accepted || row.documents(store).await? == documents)
    {
        return Ok(Attempt::Done(view_of(store, row, &documents).await?));
    }
    if open.len() >= MOST_WAITING {
        let message = format!(
            "{MOST_WAITING} configuration changes are already waiting for a second administrator; accept or reject some of them"
        );
        return Err(Refusal::new(ErrorCode::LimitReached, message).into());
    }
    let former = ChangeRow::find(store, id).await?;
    let mut chain = ChainRow::load(store, Chain::Gate).await?;
    let change = Change {
        id: id.clone(),
        status: ChangeStatus::Waiting,
        by: caller.actor().clone(),
        bot: caller.is_bot(),
        on_behalf_of: on_behalf_of.cloned(),
        at: now,
        until: now.plus_seconds(LIFE),
        alone_at: alone_at(store, rules, caller, on_behalf_of, &documents, now).await?,
        digest: Digest::of(b""),
        round: String::new(),
        parts: 0,
        decided_by: None,
        reason: None,
    };
    let (row, mut writes) = ChangeRow::new(change, former.as_ref(), &documents)?;
    writes.push(row.put()?);
    let mut replacements = Vec::new();
    for mut replaced in open.into_iter().filter(|row| row.change.id != *id) {
        if replacements.len() == REPLACED_TOGETHER {
            replacements.extend(chain.writes()?);
            return Ok(Attempt::WriteAndRepeat(replacements));
        }
        if replaced.is_replaced_by(store, caller.person(), &documents).await? {
            let reason = format!("its author replaced the change with {id}");
            chain.append(now, caller.actor(), replaced.change.dropped(&reason))?;
            (replaced.change.status, replaced.change.reason) = (ChangeStatus::Lapsed, Some(reason));
            replacements.push(replaced.put()?);
        }
    }
    writes.extend(replacements);
    let person = on_behalf_of.cloned();
    chain.append(now, caller.actor(), held(id, &documents, person))?;
    writes.extend(chain.writes()?);
    Ok(Attempt::Write(writes, view(&row.change, &documents, None)))
}

/// Stores the change of one document that `write` did not write, because a second person must accept it.
pub(crate) async fn hold_one(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    caller: &Caller,
    mut wanted: DocumentWrite,
    outcome: Outcome,
) -> Result<Outcome, Error> {
    let StepContext { store, now, .. } = *context;
    commit(store, caller.identity(), async || {
        Ok(Attempt::Write(vec![limits::count_writes(store, caller.person(), 1, now).await?], ()))
    })
    .await?;
    outcome.document.iter().for_each(|document| wanted.expect(document));
    let change = hold(context, rules, caller, None, vec![(wanted, outcome.effects.clone())]).await?;
    Ok(Outcome { change: Some(change.id), ..outcome })
}

/// A change with its documents.
pub async fn find(context: &StepContext<'_>, id: &ChangeId) -> Result<Option<ChangeView>, Error> {
    let Some(row) = ChangeRow::find(context.store, id).await? else { return Ok(None) };
    Ok(Some(view_of(context.store, &row, &row.documents(context.store).await?).await?))
}

/// A change with its documents, if the caller may read it.
///
/// # Errors
/// The caller may not read it, or it does not exist, or the table does not answer.
pub async fn read(context: &StepContext<'_>, caller: &Caller, id: &ChangeId) -> Result<ChangeView, Error> {
    let row = ChangeRow::find(context.store, id).await?.ok_or_else(not_permitted)?;
    let documents = row.documents(context.store).await?;
    if !may_read(caller, &row.change, &documents) {
        return Err(not_permitted().into());
    }
    present_view(context, &row, &documents).await
}

/// A change with its present status. It can have lapsed before [`carry_out`] records that.
async fn present_view(
    context: &StepContext<'_>,
    row: &ChangeRow,
    documents: &[PendingDocument],
) -> Result<ChangeView, Error> {
    let view = view_of(context.store, row, documents).await?;
    if view.status != ChangeStatus::Waiting {
        return Ok(view);
    }
    let late = (context.now >= view.until).then(|| "nobody accepted the change within a week".to_owned());
    Ok(match moved(context.store, documents).await?.or(late) {
        Some(reason) => ChangeView { status: ChangeStatus::Lapsed, reason: Some(reason), ..view },
        None => view,
    })
}

/// The changes that the caller may read, without the content of their documents: first those that wait, oldest first, then those that
/// ended and were asked for in the last week.
pub async fn list(context: &StepContext<'_>, caller: &Caller) -> Result<Vec<ChangeView>, Error> {
    let StepContext { store, now, .. } = *context;
    let mut found = Vec::new();
    for row in ChangeRow::all(store).await? {
        if !row.change.is_open() && now >= row.change.until {
            continue;
        }
        let documents = row.documents(store).await?;
        if may_read(caller, &row.change, &documents) {
            let mut view = present_view(context, &row, &documents).await?;
            for document in &mut view.documents {
                (document.before, document.after) = (None, None);
            }
            found.push(view);
        }
    }
    found.sort_by_key(|view| (view.status != ChangeStatus::Waiting, view.at, view.id.clone()));
    Ok(found)
}

/// The id of a change: the same writes of the same versions have the same one.
fn id_of(writes: &[(DocumentWrite, Vec<Effect>)]) -> Result<ChangeId, Error> {
    let writes: Vec<&DocumentWrite> = writes.iter().map(|(write, _)| write).collect();
    let digest = Digest::of(rows::write("a change", &writes)?.as_bytes()).hex();
    let id = format!("chg-{}", digest.get(..16).unwrap_or_default());
    id.parse().map_err(|error| Error::RecordInvalid { what: "a change", error: format!("{error}") })
}

fn held(id: &ChangeId, documents: &[PendingDocument], on_behalf_of: Option<Person>) -> EventKind {
    // Nothing is compared with an event, and its size is limited.
    let effects = effects(documents).into_iter().take(EFFECTS_IN_EVENT).map(Effect::without_code).collect();
    let document =
        |document: &PendingDocument| ChangedDocument { kind: document.write.kind, id: document.write.id.clone() };
    EventKind::ChangeHeld {
        change: id.clone(),
        documents: documents.iter().map(document).collect(),
        effects,
        on_behalf_of,
    }
}
