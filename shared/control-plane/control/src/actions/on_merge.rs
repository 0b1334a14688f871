//! What the reconciler does to a run that only its merge can apply. `plangate_records::run::on_merge` shows the way of such a run.

mod merge;
mod reviews;

use std::collections::BTreeSet;

use plangate_base::ids::{Person, RunId};
use plangate_findings::{Finding, FindingRecord};
use plangate_policy_checks::add_required_approvals;
use plangate_records::run::approvers::add_people;
use plangate_records::run::merges::{IncludedMerge, counted_separately};
use plangate_records::run::on_merge::{ExpectedMerges, Outdated};
use plangate_records::run::{Actor, Run};

pub use self::merge::MergedPlan;
pub(super) use self::merge::{Merge, MergeResult, propose_merge};
pub use self::reviews::record_reviews;
use crate::actions::propose::start;
use crate::context::StepContext;
use crate::documents::pinned_policy;
use crate::error::Error;
use crate::runs::claims::terminate_unless_begun;
use crate::runs::terminate::Termination;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;
use crate::waiting::queue::wake;

fn reconciler() -> Actor {
    Actor::gate("pull-requests")
}

/// Ends a run that collects approvals, which end with it. Returns the run as it is then: any other one stays as it is.
pub async fn set_aside(context: &StepContext<'_>, run: &RunId, cause: Outdated) -> Result<Run, Error> {
    end_if(context, run, cause, Run::collects_approvals).await
}

/// Ends a run that waits as outdated, if its current record is `meant` and its apply has not begun.
async fn end_if(
    context: &StepContext<'_>,
    run: &RunId,
    cause: Outdated,
    meant: impl Fn(&Run) -> bool,
) -> Result<Run, Error> {
    let StepContext { store, workflow, .. } = *context;
    let (run, token) = commit(store, run.as_str(), async || {
        let row = RunRow::load(store, run).await?;
        if !meant(&row.run) {
            return Ok(Attempt::Done((row.run, None)));
        }
        let (token, termination) = (row.token.clone(), Termination::outdated(&row.run, cause, reconciler()));
        Ok(match terminate_unless_begun(store, row.clone(), termination, context).await? {
            Some(ended) => ended.map(|ended| (ended.run, token)),
            None => Attempt::Done((row.run, None)),
        })
    })
    .await?;

    // Its execution reads the status, and resumes the runs that have waited for this one.
    if let Some(token) = token {
        wake(workflow, &run.id, &token).await;
    }
    Ok(run)
}

/// Starts the execution of a fresh run. `guard` and `conclude` are not allowed to, and the sweeper would come minutes later.
pub async fn start_fresh_run(context: &StepContext<'_>, run: &Run) {
    start(context.workflow, run).await;
}

/// Records the authors of an open pull request and the `earlier` merges that its merge will apply too, so that the run asks the people
/// whom it will need. `None` has no principal. The merge determines all of that anew, so no decision rests on this. It also confirms
/// the run as the plan that the pull request shows.
pub async fn record_authors(
    context: &StepContext<'_>,
    run: &Run,
    authors: &BTreeSet<Option<Person>>,
    earlier: &[IncludedMerge],
) -> Result<Run, Error> {
    let Some(on_merge) = &run.on_merge else { return Ok(run.clone()) };
    let own = IncludedMerge::new(format!("#{}", on_merge.pull_request.number), authors.clone());
    let all = || earlier.iter().chain([&own]);
    let expected = (!earlier.is_empty()).then(|| ExpectedMerges {
        names: earlier.iter().map(|merge| merge.name.clone()).collect(),
        counted: counted_separately(all().cloned().collect()),
        authors: own.people.iter().cloned().collect(),
    });

    let with_authors = |run: &Run| {
        let mut proposer = run.proposer.clone();
        proposer.changed_by = BTreeSet::from_iter(all().flat_map(|merge| merge.people.clone())).into_iter().collect();
        proposer.unknown_person =
            all().any(|merge| merge.unknown_person) || (proposer.unknown_person && proposer.on_behalf_of.is_some());
        let is_news = proposer != run.proposer || run.is_only_claimed() || run.expected_merges() != expected.as_ref();
        (is_news && run.awaits_merge() && !run.status.is_terminal()).then_some(proposer)
    };
    if with_authors(run).is_none() {
        return Ok(run.clone());
    }

    commit(context.store, run.id.as_str(), async || {
        let mut row = RunRow::load(context.store, &run.id).await?;
        let Some(proposer) = with_authors(&row.run) else { return Ok(Attempt::Done(row.run)) };
        // A repeated job keeps this run, so nothing else would notice that an administrator has registered the account.
        let has_become_known = row.run.proposer.has_unknown_author() && !proposer.has_unknown_author();
        row.run.proposer = proposer;
        if has_become_known && let Some(pinned) = &row.run.pinned {
            let policy = pinned_policy(context.store, &pinned.policy).await?;
            let findings: Vec<Finding> = row.run.findings().iter().filter_map(FindingRecord::to_finding).collect();
            row.run.required_approvals.retain(|one| one.group.is_some());
            add_required_approvals(&policy, &findings, &mut row.run.required_approvals);
        }
        if let Some(on_merge) = &mut row.run.on_merge {
            on_merge.confirmed = true;
            on_merge.expected_merges.clone_from(&expected);
        }
        let mut required = row.run.required_approvals.clone();
        add_people(&mut required, &row.run);
        row.run.required_approvals = required;
        row.run.updated_at = context.now;
        Ok(Attempt::Write(vec![row.put()?], row.run))
    })
    .await
}
