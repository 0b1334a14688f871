//! What the end of a run does to the stops: it can end or narrow those that it has shown, and can make one.

use plangate_base::time::Timestamp;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Run};

use super::findings::{ComparedStop, Overlap, contains_fix, is_of_later_merge, shown_overlap};
use super::stop::{Cause, Stop, UpstreamGap};
use super::withdrawn::WithdrawnChange;
use super::{Compared, Stops};
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::Write;
use crate::table::rows::RunRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::branch_facts::{BranchFacts, BranchHead};
use crate::workspaces::plan_comparison::is_full;

/// The write for the transaction in which `by` ends `run`. `rolled_back_in` is an upstream workspace that has rolled its change back.
pub(crate) async fn record_end(
    context: &StepContext<'_>,
    run: &Run,
    by: &Actor,
    compared: &Compared,
    rolled_back_in: Option<&str>,
) -> Result<Option<Write>, Error> {
    let StepContext { store, now, .. } = *context;
    let is_rejected = run.rejected_by().is_some();
    if (run.is_preview() && !is_rejected) || run.unlocks() {
        return Ok(None);
    }
    let before = Stops::load(store, &run.workspace).await?;
    let mut stops = before.clone();

    if is_rejected {
        stops.rejected.add(run, by, now);
    } else if overrules(run) {
        stops.rejected.overrule(&compared.rejections);
    }
    if run.is_preview() {
        return stops.put(&run.workspace).map(Some);
    }
    let compared = &compared.stops;
    Box::pin(stops.follow_moves(context, run)).await?;

    if run.has_succeeded() {
        let brings_merge = run.has_delivered() && run.pull_request().is_some_and(|source| source.merged);
        stops.end(|stop| stop.is_renewed_by(run) || (brings_merge && contains_fix(run, stop)));
    }

    let mut approved_head = None;
    if overrules(run) {
        let facts = BranchFacts::find(store, run).await?;
        approved_head = facts.clone().filter(|facts| facts.head == BranchHead::Same);
        let ended = stops.end(|stop| match shown_overlap(run, compared, stop) {
            _ if is_of_later_merge(facts.as_ref(), stop) => false,
            Overlap::Nothing => false,
            Overlap::Part(_) => approved_head.as_ref().is_some_and(|facts| has_ended_pull_request(facts, stop)),
            Overlap::Whole => true,
        });
        for stop in &ended {
            stops.withdrawn.add(overruled(stop, run, compared, now));
        }
        for stop in stops.stored.open.iter_mut().filter(|stop| stop.pull_request.is_none()) {
            if let Overlap::Part(Some(remaining)) = shown_overlap(run, compared, stop) {
                stop.remaining = Some(remaining.clone());
            }
        }
    }

    match (Cause::of(run, by), rolled_back_in) {
        (Some(Cause::RolledBack), _) => {
            let undone = match ApplyHistory::load(store, &run.workspace).await?.latest() {
                Some(latest) => RunRow::find(store, latest).await?.map(|row| row.run),
                None => None,
            };
            let stop = Stop::of_run(run, Cause::RolledBack, by, undone.as_ref(), now);
            // What the head of the branch has undone is not on the branch, so only an open pull request can bring it back.
            if !approved_head.is_some_and(|facts| stop.pull_request.is_none() || has_ended_pull_request(&facts, &stop))
            {
                stops.add(stop);
            } else {
                stops.withdrawn.add(WithdrawnChange::of_stop(&stop, None, now));
            }
        }
        (Some(cause), _) => stops.add(Stop::of_run(run, cause, by, None, now)),
        (None, Some(name)) if !run.has_succeeded() => {
            let mut stop = Stop::of_run(run, Cause::EarlierRunFailed, by, None, now);
            stop.by = UpstreamGap { name: name.to_owned(), run: None, was_rolled_back: true }.to_string();
            stops.add(stop);
        }
        (None, _) => {}
    }
    if stops == before { Ok(None) } else { stops.put(&run.workspace).map(Some) }
}

/// What is remembered of a stop that ends because people approved `run`.
pub(super) fn overruled(stop: &Stop, run: &Run, compared: &[ComparedStop], now: Timestamp) -> WithdrawnChange {
    let was_whole = *shown_overlap(run, compared, stop) == Overlap::Whole;
    WithdrawnChange::of_stop(stop, was_whole.then_some(run), now)
}

/// Whether people approved the whole configuration, and it was applied.
pub(crate) fn overrules(run: &Run) -> bool {
    run.status == Status::Applied
        && is_full(run)
        && run.decision.as_ref().is_some_and(|decision| decision.by.person().is_some())
}

fn has_ended_pull_request(facts: &BranchFacts, stop: &Stop) -> bool {
    stop.pull_request.as_ref().is_some_and(|id| facts.ended_pull_requests.contains(id))
}
