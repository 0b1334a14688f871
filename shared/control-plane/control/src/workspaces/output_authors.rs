//! Who is behind the new outputs that a run brings into a reader. They count as its proposers.

use std::collections::BTreeSet;

use plangate_base::purpose::PullRequestId;
use plangate_records::run::Run;
use plangate_records::run::merges::{IncludedMerge, counted_separately};

use crate::error::Error;
use crate::ports::store::Store;
use crate::workspaces::unread_outputs;

/// Whether `apply` belongs to another pull request than `own`. That one has its own runs in the readers, with their own approvals.
pub(crate) fn is_of_other(apply: &Run, own: &PullRequestId) -> bool {
    apply.pull_request().is_some_and(|source| !source.id.is_same(own))
}

/// Those who could not approve an apply cannot approve what its outputs do either.
pub fn merges_of(apply: &Run) -> Vec<IncludedMerge> {
    if !apply.merges().is_empty() {
        return apply.merges().to_vec();
    }
    let people = BTreeSet::from_iter(apply.proposer.people().cloned());
    vec![IncludedMerge { name: apply.short_name(), people, unknown_person: apply.proposer.unknown_person }]
}

/// The merges behind those of the `unread` applies that belong to another pull request than `own`.
pub fn merges_of_others(unread: &[Run], own: &PullRequestId) -> Vec<IncludedMerge> {
    let mut merges = Vec::new();
    for apply in unread.iter().filter(|apply| is_of_other(apply, own)) {
        // A number would mean a pull request of this repository.
        let is_foreign = apply.pull_request_id().is_some_and(|id| !id.repository.is_same(&own.repository));
        merges.extend(merges_of(apply).into_iter().map(|merge| match is_foreign {
            true => IncludedMerge { name: apply.id.to_string(), ..merge },
            false => merge,
        }));
    }
    merges
}

/// Adds them to the run of a pull request that has its plan. The outputs can have changed since it was proposed.
pub(crate) async fn add_to(store: &dyn Store, run: &mut Run) -> Result<(), Error> {
    let Some(own) = run.pull_request().map(|source| source.id.clone()) else { return Ok(()) };
    let others = merges_of_others(&unread_outputs::in_plan(store, run).await?, &own);
    if others.is_empty() {
        return Ok(());
    }

    let merges = counted_separately(merges_of(run).into_iter().chain(others.clone()).collect());
    let mut people = BTreeSet::from_iter(run.proposer.changed_by.iter().cloned());
    for other in others {
        people.extend(other.people);
        run.proposer.unknown_person |= other.unknown_person;
    }
    run.proposer.changed_by = people.into_iter().collect();
    if let Some(source) = run.pull_request_mut() {
        source.merges = merges;
    }
    Ok(())
}
