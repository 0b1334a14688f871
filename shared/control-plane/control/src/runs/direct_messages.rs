//! Who hears of the end of a run in a direct message. `notify` sends them, and the comment of a pull request says so.

use std::collections::BTreeSet;

use plangate_base::ids::Person;
use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::error::Error;
use crate::ports::store::Store;
use crate::principals::slack_users;

/// The person behind a bot, otherwise the proposer.
pub fn proposer(run: &Run) -> &Person {
    run.proposer.on_behalf_of.as_ref().unwrap_or(&run.proposer.person)
}

/// The people to inform, as far as they have a Slack user and may read the workspace.
pub fn recipients(run: &Run) -> BTreeSet<&Person> {
    if let Some(by) = run.rejected_by() {
        // The proposer of a pull request's run is a job, or whoever has merged.
        let authors = match run.expected_merges() {
            Some(expected) => expected.authors.as_slice(),
            None if run.pull_request().is_some() || run.awaits_merge() => run.proposer.changed_by.as_slice(),
            None => &[],
        };
        return authors.iter().chain([proposer(run)]).filter(|person| by.person() != Some(*person)).collect();
    }
    if run.has_made_way() {
        return run.proposer.changed_by.iter().chain([proposer(run)]).collect();
    }
    // A preview fails where it was proposed: in a terminal or a pull request. An outdated plan has its fresh run.
    let has_failed = run.status == Status::Failed && !run.is_preview() && run.fresh_run().is_none();
    has_failed.then(|| proposer(run)).into_iter().collect()
}

/// Whether the workspace sends such messages.
pub fn are_enabled(workspace: &WorkspaceSpec) -> bool {
    workspace.slack.as_ref().is_some_and(|slack| slack.private_messages)
}

/// Those of the [`recipients`] who have a Slack user, and may read the workspace.
pub async fn reachable(store: &dyn Store, run: &Run, now: Timestamp) -> Result<Vec<Person>, Error> {
    let mut people = Vec::new();
    for person in recipients(run) {
        if !slack_users(store, person, &run.workspace, now).await?.is_empty() {
            people.push(person.clone());
        }
    }
    Ok(people)
}
