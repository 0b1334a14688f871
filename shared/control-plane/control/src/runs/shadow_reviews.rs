//! Reviews in shadow mode. They are stored beside the run's record, which approvers read: nobody sees a verdict before the decision.
//!
//! An approver who has read a verdict often follows it, which would spoil the comparison. For the same reason a shadow
//! verdict is not an audit event.

use plangate_base::ids::WorkspaceId;
use plangate_records::automated_review::ReviewRecord;
use plangate_records::run::Run;
use plangate_records::run::shadow_review::{ShadowComparison, ShadowReview};
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::error::Error;
use crate::ports::store::{Item, MOST_KEYS, Store, Write};
use crate::table::keys::{run_key, shadow_review_key, shadow_reviews_list};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{RunRow, read, write};

/// How many reviews are compared with decisions.
const COMPARED: usize = MOST_KEYS;

/// Whether a review of `run` would tell nothing more: there is one, or the run has ended without a decision.
pub(crate) async fn is_done(store: &dyn Store, run: &Run) -> Result<bool, Error> {
    let undecided = run.status.is_terminal() && run.decision.is_none();
    Ok(undecided || store.get(&shadow_review_key(&run.id)).await?.is_some())
}

/// Records the review of `run`, unless an earlier call has recorded one.
pub(crate) async fn record(store: &dyn Store, run: &Run, review: ReviewRecord) -> Result<(), Error> {
    let invalid = || Error::RecordInvalid { what: "an auto-approvable run", error: "it was not prepared".to_owned() };
    let spec = &run.pinned.as_ref().ok_or_else(invalid)?.spec;
    let review = write("a review", &ShadowReview::new(run.id.clone(), spec, review))?;
    let key = shadow_review_key(&run.id);
    commit(store, run.id.as_str(), async || {
        if store.get(&key).await?.is_some() {
            return Ok(Attempt::Done(()));
        }
        let mut item = Item::new(key.clone(), review.clone());
        item.lists = Some((shadow_reviews_list(&run.workspace), run.id.to_string()));
        Ok(Attempt::Write(vec![Write::Put(item)], ()))
    })
    .await
}

/// Compares the newest reviews of a workspace with the decisions of people.
pub async fn comparison(
    store: &dyn Store,
    workspace: &WorkspaceId,
    spec: &WorkspaceSpec,
) -> Result<ShadowComparison, Error> {
    let items = store.list(&shadow_reviews_list(workspace), None, true, COMPARED).await?;
    let reviews: Vec<ShadowReview> = items.iter().map(read).collect::<Result<_, _>>()?;
    let keys: Vec<_> = reviews.iter().map(|review| run_key(&review.run)).collect();
    let rows = if keys.is_empty() { Vec::new() } else { store.get_all(&keys).await? };
    let runs: Vec<Run> =
        rows.iter().flatten().map(|item| Ok(RunRow::from_item(item)?.run)).collect::<Result<_, Error>>()?;
    Ok(ShadowComparison::of(spec, &reviews, &runs))
}
