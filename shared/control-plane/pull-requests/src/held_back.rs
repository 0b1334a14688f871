//! Tells Slack of a merge whose apply should have been proposed, and will not be. Slack otherwise hears only of runs.

use plangate_api::Step;
use plangate_base::ids::WorkspaceId;
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_control::workspaces::news::announce_held_back;
use plangate_control::{Error, StepContext};
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::lifecycle::Status;

use crate::situation::Situation;

/// How the answer to a merge names its command.
pub(crate) const MERGE_COMMAND: &str = "merge";

/// Announces the workspaces in which the merge is held back, once.
pub(crate) async fn announce(
    context: &StepContext<'_>,
    situation: &Situation,
    record: &PullRequestRecord,
) -> Result<(), Error> {
    let with_slack = situation.workspaces.iter().filter(|(_, spec)| spec.slack.is_some());
    let held = with_slack.filter_map(|(id, _)| Some((id.clone(), reason(situation, record, id)?)));
    let (workspaces, reasons): (Vec<_>, Vec<_>) = held.unzip();

    match reasons.into_iter().next() {
        Some(reason) => announce_held_back(context.store, &record.id, workspaces, reason, context.now).await,
        None => Ok(()),
    }
}

fn reason(situation: &Situation, record: &PullRequestRecord, workspace: &WorkspaceId) -> Option<String> {
    let is_expected = situation.proposes_on_merge(workspace)
        && !situation.is_beside(workspace)
        && situation.other_target(workspace).is_none()
        && situation.withdrawn_by(workspace).is_none();
    let is_proposed = record.proposed.contains(workspace);

    // The errors of a plan stay in the pull request, whose readers can be others than the channel's.
    let failed = || (!is_proposed).then(|| "The plan of the merged commit has failed.".to_owned());
    match situation.outcome(workspace) {
        _ if !is_expected => None,
        Outcome::NotPlanned(_) => failed(),
        Outcome::Run(run) if !run.is_preview() => None,
        Outcome::Run(run) if run.status == Status::Failed => failed(),
        _ if !situation.is_unapplied(workspace) => None,
        _ if is_proposed => {
            let answer = record.answers.last().filter(|answer| answer.command == MERGE_COMMAND && !answer.done);
            answer.map(|answer| answer.text.clone())
        }
        _ => Some(Step::to_refusal(&situation.lasting_obstacles(workspace))).filter(|text| !text.is_empty()),
    }
}
