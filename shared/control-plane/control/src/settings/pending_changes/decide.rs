//! The decision of a person about a change.

use plangate_api::{ChangeChoice, ChangeDecisionRequest, ChangeStatus, ChangeView, ErrorCode};
use plangate_base::ids::ChangeId;

use crate::access::{Caller, not_permitted};
use crate::context::StepContext;
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Write};
use crate::settings::document_write::ConfigurationRules;
use crate::settings::pending_changes::present::moved;
use crate::settings::pending_changes::record::{ChangeDecision, ChangeRow};
use crate::settings::pending_changes::second_person::{may_administer, may_read, require_second_person};
use crate::settings::pending_changes::view::view;
use crate::table::keys::change_decision_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;
use crate::written_text::to_words;

/// Records a person's decision about a change. The first decision counts. [`carry_out`](super::carry_out) does the rest.
pub async fn decide(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    caller: &Caller,
    id: &ChangeId,
    request: &ChangeDecisionRequest,
) -> Result<ChangeView, Error> {
    let StepContext { store, now, .. } = *context;
    let ChangeDecisionRequest { decision: choice, digest, reason } = request;
    let reason = match reason {
        Some(reason) => Some(to_words("reason", reason)?),
        None if *choice == ChangeChoice::Reject => {
            return Err(Refusal::new(ErrorCode::InvalidRequest, "a rejection needs a `reason`").into());
        }
        None => None,
    };
    let decision = ChangeDecision { decision: *choice, by: caller.actor().clone(), digest: *digest, reason, at: now };
    commit(store, caller.identity(), async || attempt(context, rules, caller, id, &decision).await).await
}

async fn attempt(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    caller: &Caller,
    id: &ChangeId,
    decision: &ChangeDecision,
) -> Result<Attempt<ChangeView>, Error> {
    let StepContext { store, now, .. } = *context;
    let ChangeDecision { decision: choice, digest, .. } = decision;
    let row = ChangeRow::find(store, id).await?.ok_or_else(not_permitted)?;
    let (change, documents) = (&row.change, row.documents(store).await?);
    if !may_read(caller, change, &documents) {
        return Err(not_permitted().into());
    }
    let (decided, version) = row.decision(store).await?;
    if let Some(decided) = &decided {
        if decided.by.person() == Some(caller.person()) && decided.decision == *choice && decided.digest == *digest {
            return Ok(Attempt::Done(view(change, &documents, Some(decided))));
        }
        return Err(already_decided(decided).into());
    }
    if change.status != ChangeStatus::Waiting || now >= change.until {
        return Err(Refusal::new(
            ErrorCode::ChangeMoved,
            format!("the change `{id}` is no longer waiting for a decision"),
        )
        .into());
    }
    if change.digest != *digest {
        return Err(Refusal::new(
            ErrorCode::ChangeMoved,
            format!("the digest does not match the change `{id}`, so it is not the change that you reviewed"),
        )
        .into());
    }
    if *choice == ChangeChoice::Accept {
        if !may_administer(caller, &documents) {
            return Err(not_permitted().into());
        }
        if let Some(moved) = moved(store, &documents).await? {
            return Err(Refusal::new(
                ErrorCode::ChangeMoved,
                format!("{moved}, so the change `{id}` has lapsed and can no longer be accepted"),
            )
            .into());
        }
        require_second_person(context, rules, caller, change, &documents).await?;
    }
    let mut item = Item::new(change_decision_key(id), rows::write("a decision", decision)?);
    item.version = version;
    Ok(Attempt::Write(vec![Write::Put(item)], view(change, &documents, Some(decision))))
}

fn already_decided(decision: &ChangeDecision) -> Refusal {
    let (by, at) = (decision.by.name(), decision.at);
    let choice = if decision.decision == ChangeChoice::Accept { "accepted" } else { "rejected" };
    Refusal::new(ErrorCode::ChangeMoved, format!("`{by}` {choice} this change at {at}"))
}
