//! Approvals of runs for which the policy asks for several people or for a group. The approval that completes the number is the
//! decision (`R46`); those before it are agreements. So are all approvals before a merge, because the decision is made after it.
//!
//! The API answers an agreement with the error `approvals-missing`, so that a client which takes HTTP 200 for "decided"
//! keeps waiting. To take an agreement back, its author cancels or rejects the run, which needs no further state.

use plangate_api::ErrorCode;
use plangate_auto_approval::is_auto_approved;
use plangate_base::ids::{DocumentId, Person};
use plangate_base::time::Timestamp;
use plangate_records::audit::{EventKind, ShownFindings};
use plangate_records::run::approval_rights::{ApprovalRights, Approver};
use plangate_records::run::approvers::{MissingApproval, in_words};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Agreement, DecisionRecord, Run};
use plangate_records::settings::grant::Action;

use crate::access::{Caller, may_still_approve};
use crate::approvals::candidates;
use crate::approvals::candidates::Groups;
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::{agreement_key, review_key};
use crate::table::retry::Attempt;
use crate::table::rows;
use crate::table::rows::RunRow;

/// A new approval of a run, together with the earlier ones.
pub(crate) struct Count {
    /// The earlier approvals that still count: of people who may still approve the run, with their present groups.
    pub(crate) earlier: Vec<Agreement>,
    /// The new one.
    approval: Agreement,
    /// The people who are missing after it.
    pub(crate) missing: Vec<MissingApproval>,
}

impl Count {
    /// Counts the approvals of a run after `decision`.
    pub(crate) async fn of(
        store: &dyn Store,
        run: &Run,
        decision: &DecisionRecord,
        rights: ApprovalRights<'_>,
    ) -> Result<Self, Error> {
        let groups = Groups::load(store, run).await?;
        let others = run.agreements.iter().filter(|one| one.decision.by.person() != decision.by.person());
        let earlier = standing_in(&groups, store, run, others.collect(), rights, decision.at).await?;
        let approval = groups.with(decision);
        let missing = rights.missing(people(earlier.iter().chain([&approval])));
        Ok(Self { earlier, approval, missing })
    }

    /// The transaction that records the approval while people are missing, with its signature if it has one. A repeated approval changes
    /// nothing.
    pub(crate) async fn record(
        self,
        store: &dyn Store,
        mut row: RunRow,
        signature: Option<Write>,
        shown: Option<ShownFindings>,
        now: Timestamp,
    ) -> Result<Attempt<(Run, Vec<MissingApproval>)>, Error> {
        let Self { mut earlier, mut approval, missing } = self;
        let decision = approval.decision.clone();
        let Some(person) = decision.by.person() else {
            return Err(Error::RecordInvalid { what: "an approval", error: "it has no approver".to_owned() });
        };
        let key = agreement_key(&row.run.id, person);
        let stored = store.get(&key).await?;
        if let Some(item) = &stored {
            approval.decision = rows::read(item)?;
        }
        earlier.push(approval);
        earlier.sort_by(|one, other| {
            (one.decision.at, one.decision.by.name()).cmp(&(other.decision.at, other.decision.by.name()))
        });
        if row.run.agreements == earlier {
            return Ok(Attempt::Done((row.run, missing)));
        }
        row.run.agreements = earlier;
        row.run.updated_at = now;
        let actor = decision.by.clone();
        let mut writes = Vec::new();
        if stored.is_none() {
            writes.push(Write::Put(Item::new(key, rows::write("an approval", &decision)?)));
            writes.extend(signature);
        }
        let event = EventKind::Agreed { decision, missing: missing.clone(), shown };
        writes.extend(row.put_with_event(store, now, &actor, event).await?);
        Ok(Attempt::Write(writes, (row.run, missing)))
    }
}

/// Those of the approvals whose people may still approve the run, with their present groups.
pub(crate) async fn standing<'a>(
    store: &dyn Store,
    run: &Run,
    approvals: impl Iterator<Item = &'a Agreement>,
    rights: ApprovalRights<'_>,
    now: Timestamp,
) -> Result<Vec<Agreement>, Error> {
    let approvals = Vec::from_iter(approvals);
    standing_in(&Groups::load(store, run).await?, store, run, approvals, rights, now).await
}

async fn standing_in(
    groups: &Groups,
    store: &dyn Store,
    run: &Run,
    approvals: Vec<&Agreement>,
    rights: ApprovalRights<'_>,
    now: Timestamp,
) -> Result<Vec<Agreement>, Error> {
    let mut standing = Vec::new();
    for Agreement { decision, .. } in approvals {
        if decision.by.person().is_some_and(|person| rights.allow(Approver::human(person)))
            && may_still_approve(store, &decision.by, &run.workspace, now).await?
        {
            standing.push(groups.with(decision));
        }
    }
    Ok(standing)
}

/// Whether a function in which people decide has stored this approval. The record of the run alone does not prove one.
pub(crate) async fn is_stored(store: &dyn Store, run: &Run, approval: &DecisionRecord) -> Result<bool, Error> {
    let Some(person) = approval.by.person() else { return Ok(false) };
    let mut reviews = run.on_merge.iter().flat_map(|on_merge| &on_merge.reviews);
    let is_review = reviews.any(|review| review.decision == *approval);
    let key = if is_review { review_key(&run.id, person) } else { agreement_key(&run.id, person) };
    let stored: Option<DecisionRecord> = store.get(&key).await?.as_ref().map(rows::read).transpose()?;
    Ok(stored.as_ref() == Some(approval))
}

/// Removes from a waiting run the approvals of people who may not approve any more. Returns whether there was one.
pub async fn drop_lapsed(store: &dyn Store, run: &mut Run, now: Timestamp) -> Result<bool, Error> {
    if run.status != Status::AwaitingApproval {
        return Ok(false);
    }
    let mut kept = Vec::new();
    for agreement in &run.agreements {
        if may_still_approve(store, &agreement.decision.by, &run.workspace, now).await? {
            kept.push(agreement.clone());
        }
    }
    let has_dropped = kept.len() < run.agreements.len();
    run.agreements = kept;
    Ok(has_dropped)
}

pub(crate) fn people<'a>(
    agreements: impl Iterator<Item = &'a Agreement>,
) -> impl Iterator<Item = (&'a Person, &'a [DocumentId])> {
    agreements.filter_map(|one| Some((one.decision.by.person()?, one.groups.as_slice())))
}

/// Whether the approvals of an approved run are still enough: people may have lost a right, an identity or a group since.
///
/// # Errors
/// The record has an approval that was never given, or the table does not answer.
pub(crate) async fn are_enough(store: &dyn Store, run: &Run, now: Timestamp) -> Result<bool, Error> {
    let invalid = |error: &str| Error::RecordInvalid { what: "an approved run", error: error.to_owned() };
    for Agreement { decision, .. } in &run.agreements {
        let same_projection = run.decision.as_ref().is_some_and(|last| last.projection == decision.projection);
        if !is_stored(store, run, decision).await? || !same_projection {
            return Err(invalid("an approval was never stored, or is for another redacted plan"));
        }
    }
    let mut persons = Vec::new();
    for decision in run.decision.iter().chain(run.agreements.iter().map(|one| &one.decision)) {
        if may_still_approve(store, &decision.by, &run.workspace, now).await? {
            persons.extend(decision.by.person());
        }
    }
    if persons.is_empty() {
        return Ok(is_auto_approved(run));
    }
    let groups = Groups::load(store, run).await?;
    let persons: Vec<(&Person, Vec<DocumentId>)> =
        persons.into_iter().map(|person| (person, groups.of(person))).collect();
    let given = persons.iter().map(|(person, groups)| (*person, groups.as_slice()));
    Ok(ApprovalRights::recorded(run).missing(given).is_empty())
}

/// The answer to an approval that was recorded and is not the decision. It names the people who can complete the number, if the
/// caller may read the workspace.
pub(crate) async fn refusal(
    store: &dyn Store,
    caller: &Caller,
    run: &Run,
    missing: &[MissingApproval],
) -> Result<Refusal, Error> {
    if run.awaits_merge() && (missing.is_empty() || run.has_enough_approvals()) {
        let message =
            "your approval is recorded for the merge of the pull request, whose comment lists what else that needs";
        let details = serde_json::json!({ "missing": [], "awaits_merge": true });
        return Ok(Refusal::new(ErrorCode::ApprovalsMissing, message).with(details));
    }
    let mut message = format!("your approval is recorded, and the run still needs approval by {}", in_words(missing));
    if run.proposer.has_unknown_author() {
        message += ", because its pull request has a contributor without a principal, or a bot that writes on request";
    } else if !run.merges().is_empty() {
        message += "; the run includes several merges, and an approval does not count for a merge that the approver contributed to";
    }
    let mut details = serde_json::json!({ "missing": missing });
    if caller.may(Action::Read, Some(&run.workspace)) {
        let persons = candidates::awaited(store, run, caller.identified_at()).await?;
        if persons.is_empty() {
            message +=
                ", and nobody else can give that approval: ask an administrator to change the group or the grants";
        }
        details = serde_json::json!({ "missing": missing, "approvers": persons });
    }
    Ok(Refusal::new(ErrorCode::ApprovalsMissing, message).with(details))
}
