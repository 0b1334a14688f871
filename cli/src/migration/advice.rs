//! What to tell a person about an obstacle. Each text leads to a command that gets further.

use plangate_records::migration::MigrationStatus;

use super::differences::Differences;
use super::handover::Obstacle;
use super::manual_steps;
use super::outcome::{Outcome, Status};
use super::own_state::NOTHING_TO_ADOPT;
use super::s3_backend::S3Backend;
use super::workspaces::Workspace;
use crate::format::{inert, shell_word};
use crate::output::console::Console;

/// Prints the obstacle of a workspace with the way out of it.
pub(super) fn report(console: &Console, workspace: &Workspace, obstacle: Obstacle) -> Outcome {
    let mut outcome = workspace.outcome(Status::Failed, message(workspace, &obstacle));
    match obstacle {
        Obstacle::Diverged(differences) => {
            outcome.details = list_differences(&differences);
            outcome.steps = manual_steps::reconcile(workspace, differences.old_serial);
            outcome.differences = Some(differences);
        }
        Obstacle::Unreadable(_) => outcome.steps = manual_steps::adopt(workspace),
        _ => {}
    }
    outcome.print(console)
}

fn message(workspace: &Workspace, obstacle: &Obstacle) -> String {
    let (from, directory) = (workspace.old_location(), &workspace.directory);
    let adopt = format!("plangate repo adopt {directory}");
    let start_empty = match workspace.record.is(MigrationStatus::AwaitingState) {
        true if S3Backend::supported_object(&workspace.local).is_ok() => format!("run `{adopt} --empty`"),
        true => format!("run `plangate state adopt {} --empty`", shell_word(workspace.name())),
        false => "run `plangate propose`".to_owned(),
    };

    match obstacle {
        Obstacle::Beside => {
            "the workspace is in side-by-side mode: end that first (docs/guides/migrating.md#1-create-the-workspaces)"
                .to_owned()
        }
        Obstacle::Locked => {
            format!(
                "`{from}` is locked: wait until the old tool has finished, keep it from applying again, and repeat the command"
            )
        }
        Obstacle::NoOldState if workspace.record.is_verified() => format!(
            "there is no state at `{from}`: correct the backend settings, or run `plangate state retire {}` if you have removed it",
            shell_word(workspace.name())
        ),
        Obstacle::NoOldState => format!(
            "there is no state at `{from}`: correct the backend settings, or {start_empty} if the root module was never applied"
        ),
        Obstacle::EmptyOldState => format!("{NOTHING_TO_ADOPT}: {start_empty} instead"),
        Obstacle::Unreadable(cause) => format!("{cause}. Fix this, or copy the state yourself:"),
        Obstacle::ForeignMarker(other) => {
            format!("the state at `{from}` was retired after it was migrated to another workspace, {other}")
        }
        Obstacle::Unsupported => format!("plangate cannot write to `{from}`"),
        Obstacle::NotGivenBack => format!(
            "only plangate has the current state, and it has stopped applying. To write the state to `{from}`, run `plangate repo leave {directory}`. \
             To continue with plangate, then run `{adopt} --replace --verify`"
        ),
        Obstacle::NoOwnState => {
            "the workspace's state is missing: restore an earlier version of the state (docs/operate/restore.md#where-the-data-is-stored)"
                .to_owned()
        }
        Obstacle::OutOfDate => format!(
            "the state at `{from}` is different from or newer than plangate's copy. Stop the old tool from applying, and run \
             `{adopt} --replace --verify`, which overwrites nothing that plangate has changed"
        ),
        Obstacle::HasLeft => {
            format!(
                "the workspace has left plangate, and `{from}` is its live state. To come back, run `{adopt} --replace --verify`"
            )
        }
        Obstacle::NotVerified => {
            format!("the workspace's migrated state is not verified yet: run `{adopt} --verify` first")
        }
        Obstacle::Diverged(_) => {
            format!(
                "`{from}` and plangate's state have diverged, so neither was overwritten. To keep the resources of both:"
            )
        }
        Obstacle::Refused(cause) | Obstacle::Failed(cause) => cause.clone(),
    }
}

/// One line for each resource that differs.
pub(super) fn list_differences(differences: &Differences) -> Vec<String> {
    let Differences { only_in_old_state, only_in_plangate, changed, unreadable, .. } = differences;
    let groups = [
        ("only in the old state", only_in_old_state),
        ("only in plangate", only_in_plangate),
        ("in both, but different", changed),
    ];
    let lines =
        groups.iter().flat_map(|(side, all)| all.iter().map(move |address| format!("{side}: {}", inert(address))));

    match Vec::from_iter(lines) {
        _ if *unreadable => {
            vec!["a state is encrypted or damaged: compare the output of `state list` yourself".to_owned()]
        }
        lines if lines.is_empty() => vec!["both states have the same resources".to_owned()],
        lines => lines,
    }
}
