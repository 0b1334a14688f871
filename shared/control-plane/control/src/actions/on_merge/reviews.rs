//! Keeps a run in step with the reviews of its pull request, which people can dismiss until a runner has claimed the apply.

use plangate_records::audit::EventKind;
use plangate_records::run::approval_rights::ApprovalRights;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;
use plangate_records::run::{Agreement, DecisionRecord, Run};

use super::{end_if, reconciler};
use crate::approvals::agreements;
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::{Item, Write};
use crate::table::keys::review_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, RunRow};

/// Records the `reviews` that can count for `run` now. Once the merge has proposed the run, reviews can only be taken away. If it was
/// approved with one of those, it ends, and a fresh run asks a person. Returns the run as it is then.
pub async fn record_reviews(context: &StepContext<'_>, run: &Run, reviews: Vec<DecisionRecord>) -> Result<Run, Error> {
    let StepContext { store, now, .. } = *context;
    let given = Vec::from_iter(reviews.into_iter().map(|decision| Agreement { decision, groups: Vec::new() }));
    let standing = agreements::standing(store, run, given.iter(), ApprovalRights::recorded(run), now).await?;
    let has_lapsed = |review: &Agreement| standing.iter().all(|one| one.decision != review.decision);
    let rests_on_lapsed = |run: &Run| {
        let approvals = || run.decision.iter().chain(run.agreements.iter().map(|one| &one.decision));
        let is_used = |review: &Agreement| approvals().any(|one| *one == review.decision);
        let is_approved = matches!(run.status, Status::Approved | Status::Applying);
        is_approved && recorded(run).iter().any(|review| has_lapsed(review) && is_used(review))
    };
    let wanted = |run: &Run| match run.collects_approvals() {
        true => standing.clone(),
        false => recorded(run).iter().filter(|review| !has_lapsed(review)).cloned().collect(),
    };
    if wanted(run) == recorded(run) {
        return Ok(run.clone());
    }

    let run = commit(store, run.id.as_str(), async || {
        let mut row = RunRow::load(store, &run.id).await?;
        let (old, new) = (recorded(&row.run).to_vec(), wanted(&row.run));
        // A review that an ordered apply does not rest on makes no difference.
        let is_settled = row.run.status == Status::Applying || row.run.status.is_terminal();
        if old == new || is_settled || rests_on_lapsed(&row.run) {
            return Ok(Attempt::Done(row.run));
        }

        // Only a new review needs the permission to write decisions, which the installation may have taken away.
        let mut writes = Vec::new();
        for Agreement { decision, .. } in
            new.iter().filter(|one| old.iter().all(|known| known.decision != one.decision))
        {
            let Some(person) = decision.by.person() else { continue };
            let item = Item::new(review_key(&run.id, person), rows::write("a review", decision)?);
            let version = store.get(&item.key).await?.map_or(0, |stored| stored.version);
            writes.push(Write::Put(Item { version, ..item }));
        }
        row.run.agreements.retain(|one| !has_lapsed(one) || old.iter().all(|review| review.decision != one.decision));
        let event = EventKind::ReviewsRecorded { reviews: new.iter().map(|one| one.decision.clone()).collect() };
        if let Some(on_merge) = &mut row.run.on_merge {
            on_merge.reviews = new;
        }
        row.run.updated_at = now;
        writes.extend(row.put_with_event(store, now, &reconciler(), event).await?);
        Ok(Attempt::Write(writes, row.run))
    })
    .await?;
    if rests_on_lapsed(&run) {
        end_if(context, &run.id, Outdated::ReviewLapsed, rests_on_lapsed).await
    } else {
        Ok(run)
    }
}

fn recorded(run: &Run) -> &[Agreement] {
    run.on_merge.as_ref().map_or(&[], |on_merge| &on_merge.reviews)
}
