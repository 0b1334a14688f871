//! Carrying out what was decided about changes, and what their time brings.

use plangate_api::{ChangeChoice, ChangeStatus, ChangeView, ErrorCode};
use plangate_base::ids::ChangeId;
use plangate_base::time::Timestamp;
use plangate_records::audit::measure::{Measurement, Metric};
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::Actor;
use plangate_records::settings::WORDS_LIMIT;
use serde::Serialize;

use crate::access::not_permitted;
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::Store;
use crate::settings::configure::{WriteMode, cancel_runs, write};
use crate::settings::document_write::{ConfigurationRules, Writer};
use crate::settings::pending_changes::present::moved;
use crate::settings::pending_changes::record::{Change, ChangeDecision, ChangeRow, PendingDocument};
use crate::settings::pending_changes::second_person::is_alone;
use crate::settings::pending_changes::view::view;
use crate::table::keys::change_written_key;
use crate::table::metered::emit;
use crate::table::requests::IdempotentRequest;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::ChainRow;
use crate::workspaces::baseline;

/// What [`carry_out_due`] has done.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct ExecutedChanges {
    /// The changes that still wait.
    pub waiting: u32,
    /// The changes that were written.
    pub written: u32,
    /// The changes that ended without effect.
    pub dropped: u32,
}

/// Does what is due for every change.
///
/// # Errors
/// The table does not answer, or a change is corrupt. The others were processed nevertheless.
pub async fn carry_out_due(context: &StepContext<'_>, rules: &ConfigurationRules) -> Result<ExecutedChanges, Error> {
    let (mut done, mut failed) = (ExecutedChanges::default(), None);
    for row in ChangeRow::each(context.store).await? {
        let change = match row {
            Ok(row) if row.change.is_open() => row.change,
            Ok(_) => continue,
            Err(error) => {
                tracing::error!(%error, "a change of the configuration cannot be read");
                failed = failed.or(Some(error));
                continue;
            }
        };
        match carry_out(context, rules, &change.id).await.map(|view| view.status) {
            Ok(ChangeStatus::Waiting | ChangeStatus::Accepted) => done.waiting += 1,
            Ok(ChangeStatus::Written) => done.written += 1,
            Ok(ChangeStatus::Rejected | ChangeStatus::Lapsed) => done.dropped += 1,
            Err(error) => {
                tracing::error!(change = %change.id, %error, "a change was not carried out");
                failed = failed.or(Some(error));
            }
        }
    }
    emit(&Measurement::of(Metric::ChangesWaiting, f64::from(done.waiting)));
    failed.map_or(Ok(done), Err)
}

/// Does what is due for a change: it writes the documents of one that was accepted, and ends one that was rejected or has lapsed.
///
/// # Errors
/// There is no such change, or AWS does not answer.
pub async fn carry_out(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    id: &ChangeId,
) -> Result<ChangeView, Error> {
    let StepContext { store, now, .. } = *context;
    let (change, documents) = commit(store, id.as_str(), async || settle(context, rules, id).await).await?;
    if change.status != ChangeStatus::Accepted {
        return Ok(view(&change, &documents, None));
    }
    let refused = if documents.iter().any(|document| document.write.baseline.is_some()) {
        Box::pin(record_baselines(context, &change, &documents)).await?
    } else {
        write_documents(context, rules, &change, &documents).await?
    };
    let change = commit(store, id.as_str(), async || end(store, id, refused.as_deref(), now).await).await?;
    Ok(view(&change, &documents, None))
}

/// Gives a waiting change its next status, if one is due.
async fn settle(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    id: &ChangeId,
) -> Result<Attempt<(Change, Vec<PendingDocument>)>, Error> {
    let StepContext { store, now, .. } = *context;
    let mut row = ChangeRow::find(store, id).await?.ok_or_else(not_permitted)?;
    let documents = row.documents(store).await?;
    if row.change.status != ChangeStatus::Waiting {
        return Ok(Attempt::Done((row.change, documents)));
    }
    let decision = row.decision(store).await?.0;
    let Some(next) = Transition::of(context, rules, &row.change, &documents, decision).await? else {
        return Ok(Attempt::Done((row.change, documents)));
    };
    let Transition { status, by, reason } = next;
    let event = match status {
        ChangeStatus::Accepted => {
            let is_other = by.person().is_some_and(|person| !row.change.includes(person));
            EventKind::ChangeAccepted { change: id.clone(), alone: rules.second_person && !is_other }
        }
        _ => row.change.dropped(reason.as_deref().unwrap_or_default()),
    };
    row.change.status = status;
    row.change.decided_by = by.person().map(|_| by.clone());
    row.change.reason = reason;
    let mut chain = ChainRow::load(store, Chain::Gate).await?;
    chain.append(now, &by, event)?;
    let mut writes = vec![row.put()?];
    writes.extend(chain.writes()?);
    Ok(Attempt::Write(writes, (row.change, documents)))
}

/// The next status of a waiting change, who has brought it about, and the reason.
struct Transition {
    status: ChangeStatus,
    by: Actor,
    reason: Option<String>,
}

impl Transition {
    async fn of(
        context: &StepContext<'_>,
        rules: &ConfigurationRules,
        change: &Change,
        documents: &[PendingDocument],
        decision: Option<ChangeDecision>,
    ) -> Result<Option<Self>, Error> {
        let StepContext { store, now, .. } = *context;
        let lapsed =
            |reason: String| Some(Self { status: ChangeStatus::Lapsed, by: configure(), reason: Some(reason) });
        if let Some(ChangeDecision { decision: ChangeChoice::Reject, by, reason, .. }) = decision {
            return Ok(Some(Self { status: ChangeStatus::Rejected, by, reason }));
        }
        if let Some(moved) = moved(store, documents).await? {
            return Ok(lapsed(moved));
        }
        let Some(ChangeDecision { by, reason, .. }) = decision else {
            if now >= change.until {
                return Ok(lapsed("nobody accepted the change within a week".to_owned()));
            }
            // A pipeline's change always needs a person.
            let is_due = !change.bot && change.alone_at.is_some_and(|alone_at| alone_at <= now);
            let takes_effect = is_due && is_alone(store, change, documents, now).await?;
            return Ok(takes_effect.then(|| Self { status: ChangeStatus::Accepted, by: configure(), reason: None }));
        };
        let accepts_alone = rules.second_person && by.person().is_some_and(|person| change.includes(person));
        if accepts_alone && !is_alone(store, change, documents, now).await? {
            return Ok(lapsed(
                "a second administrator is now available to accept the change, so submit it again".to_owned(),
            ));
        }
        Ok(Some(Self { status: ChangeStatus::Accepted, by, reason }))
    }
}

/// Writes the documents, each in a transaction of its own. Documents that an earlier call has written stay as they are. Returns why a
/// document was refused, if one was.
async fn write_documents(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    change: &Change,
    documents: &[PendingDocument],
) -> Result<Option<String>, Error> {
    for (number, PendingDocument { write: wanted, effects, .. }) in documents.iter().enumerate() {
        let key = change_written_key(&change.id, &change.round, number);
        let idempotent = IdempotentRequest::of_change(key, change.digest, context.now);
        let writer = Writer::Accepted { by: &change.by, effects };
        match write(context, rules, writer, wanted, WriteMode::Commit, Some(&idempotent)).await {
            Ok(_) if wanted.content.is_none() => cancel_runs(context, wanted, &change.by).await,
            Ok(outcome) => outcome.end_runs(context, &wanted.id).await,
            Err(Error::Refused(refusal)) if refusal.reason != ErrorCode::Unavailable => {
                let (kind, id, all) = (wanted.kind.as_str(), &wanted.id, documents.len());
                let before =
                    if number == 0 { String::new() } else { format!("{number} of {all} documents were written; ") };
                let reason = format!("{before}the {kind} `{id}` was refused: {refusal}");
                return Ok(Some(reason.chars().take(WORDS_LIMIT).collect()));
            }
            Err(error) => return Err(error),
        }
    }
    Ok(None)
}

/// Records the baselines of a change. One whose state has changed meanwhile does not keep the others back. Returns the refusals.
async fn record_baselines(
    context: &StepContext<'_>,
    change: &Change,
    documents: &[PendingDocument],
) -> Result<Option<String>, Error> {
    let mut refusals = Vec::new();
    for run in documents.iter().filter_map(|document| document.write.baseline.as_ref()) {
        let refusal = match baseline::record(context.store, run, &change.by, Some(&change.id), context.now).await {
            Ok(refusal) => refusal.map(|refusal| refusal.message().to_owned()),
            Err(Error::Refused(refusal)) if refusal.reason != ErrorCode::Unavailable => Some(refusal.to_string()),
            Err(error) => return Err(error),
        };
        refusals.extend(refusal.map(|why| format!("{run} was refused: {why}")));
    }
    let (all, recorded) = (documents.len(), documents.len() - refusals.len());
    let reason = format!("{recorded} of {all} baselines were confirmed; {}", refusals.join("; "));
    Ok((recorded < all).then(|| reason.chars().take(WORDS_LIMIT).collect()))
}

/// Ends an accepted change whose documents were written, or refused for a reason.
async fn end(
    store: &dyn Store,
    id: &ChangeId,
    refused: Option<&str>,
    now: Timestamp,
) -> Result<Attempt<Change>, Error> {
    let mut row = ChangeRow::find(store, id).await?.ok_or_else(not_permitted)?;
    if row.change.status != ChangeStatus::Accepted {
        return Ok(Attempt::Done(row.change));
    }
    let mut writes = Vec::new();
    row.change.status = ChangeStatus::Written;
    if let Some(reason) = refused {
        (row.change.status, row.change.reason) = (ChangeStatus::Lapsed, Some(reason.to_owned()));
        let mut chain = ChainRow::load(store, Chain::Gate).await?;
        chain.append(now, &configure(), row.change.dropped(reason))?;
        writes.extend(chain.writes()?);
    }
    writes.push(row.put()?);
    Ok(Attempt::Write(writes, row.change))
}

/// The function of the control plane that ends a change on which nobody has decided.
fn configure() -> Actor {
    Actor::gate("configure")
}
