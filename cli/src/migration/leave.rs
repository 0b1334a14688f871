//! `plangate repo leave`: ends all applies in the workspaces, and writes each state back to the S3 backend of its root module.

use std::time::Duration;

use plangate_records::migration::MigrationStatus;

use super::handover::{self, Obstacle, OldHolder as _, OldState};
use super::old_state::OldBackend;
use super::outcome::{LeftBehind, Outcome, Status, confirm, summarize};
use super::own_state::{OwnState, refuse_quarantined};
use super::s3_backend::S3Backend;
use super::workspaces::{Migration, Workspace};
use super::{advice, manual_steps};
use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::args::repo::RepoLeave;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert, shell_word};
use crate::operations::state_roles::BreakGlassUser;
use crate::output::console::Console;

/// Gives the states of the repository's workspaces back.
///
/// # Errors
/// The repository assigns no workspace, or nobody can confirm. A workspace that fails is a part of the result.
pub(crate) fn leave(api: &Api<'_>, console: &Console, args: &RepoLeave) -> Result<Exit, CliError> {
    let migration = Migration::read(api, console, &args.folders)?;
    let old = |workspace| OldBackend::new(console, &migration.repository.top, workspace);
    let mut outcomes = migration.failures.clone();
    let mut ready = Vec::new();
    for workspace in migration.chosen() {
        if let Some(outcome) = workspace.skip_kept(console, "To leave plangate, delete the workspace") {
            outcomes.push(outcome);
        } else if workspace.record.is(MigrationStatus::Beside) && workspace.has_only_copy {
            // Release 0.6 let the mode begin after a migration.
            outcomes.push(advice::report(console, workspace, Obstacle::Beside));
        } else if workspace.record.is(MigrationStatus::Beside) {
            let message = "this workspace is in side-by-side mode, so plangate has no state to give back";
            outcomes.push(workspace.report(console, Ok((Status::Present, message.to_owned()))));
        } else if let Err(cause) = S3Backend::supported_object(&workspace.local) {
            outcomes.push(leave_by_hand(console, workspace, &old(workspace), &cause));
        } else {
            ready.push(workspace);
        }
    }

    if let Some(first) = ready.first() {
        console.note(&preview(&ready));
        if !confirm(console, &format!("Give back {}?", count(ready.len() as u64, "state")), args.yes)? {
            return Ok(Exit::Canceled);
        }
        let user = BreakGlassUser::sign_in(console, &args.login, &first.remote.spec.state.region)?;
        let interval = Duration::from_secs_f64(args.interval);
        let own = |remote| OwnState { user: Some(&user), interval, ..OwnState::new(api, console, remote) };

        // All have left before the first wait, so that no further apply begins.
        let begun = in_parallel(&ready, |workspace| {
            let allowed = refuse_quarantined(&workspace.remote).map_err(Obstacle::Failed);
            (*workspace, allowed.and_then(|()| handover::begin_leave(&own(&workspace.remote), &old(workspace))))
        });
        outcomes.extend(in_parallel(&begun, |(workspace, begun)| {
            match begun.clone().and_then(|()| handover::finish_leave(&own(&workspace.remote), &old(workspace))) {
                Ok(()) => workspace.report(console, Ok(returned(workspace))),
                Err(Obstacle::Unreadable(cause)) => workspace.report(console, Err(cause)),
                Err(obstacle) => advice::report(console, workspace, obstacle),
            }
        }));
    }
    let next = if outcomes.iter().all(|outcome| outcome.status == Status::Present) {
        "To stop a side-by-side trial, remove its CI job."
    } else if outcomes.iter().any(|outcome| outcome.status == Status::Skipped) {
        "Your own tool can apply. Delete the workspaces: docs/guides/leave.md#if-the-states-are-in-your-own-backend"
    } else {
        "Your own tool can apply again, and plangate cannot. You can delete the workspaces."
    };
    summarize(console, &outcomes, &LeftBehind::default(), (Status::Returned, "given back"), next)
}

fn returned(workspace: &Workspace) -> (Status, String) {
    (Status::Returned, format!("has left plangate; its live state is at `{}`", workspace.old_location()))
}

/// Prints the steps, unless they would overwrite something that the old tool has applied.
fn leave_by_hand(console: &Console, workspace: &Workspace, old: &OldBackend<'_>, cause: &str) -> Outcome {
    let record = &workspace.record;
    match old.read() {
        Ok(OldState::Present(state)) if !old.has_digest(&state, record.adopted) => {
            let (name, directory) = (shell_word(workspace.name()), &workspace.directory);
            let unknown = format!(
                "the old state has changed. If you have moved plangate's state there, run `plangate state leave {name} --moved`. \
                 Otherwise `plangate repo adopt {directory} --replace` compares the two"
            );
            return match (record.is(MigrationStatus::Left), record.replaceable.is_empty()) {
                (true, false) => workspace.report(console, Ok(returned(workspace))),
                (true, true) => workspace.report(console, Err(unknown)),
                (false, _) => advice::report(console, workspace, Obstacle::OutOfDate),
            };
        }
        Ok(_) | Err(Obstacle::Unreadable(_)) => {}
        Err(obstacle) => return advice::report(console, workspace, obstacle),
    }

    let outcome = workspace.outcome(Status::Manual, format!("{cause}. Move the state back manually:"));
    Outcome { steps: manual_steps::leave(workspace), ..outcome }.print(console)
}

fn preview(ready: &[&Workspace]) -> String {
    let mut text = "These workspaces will stop applying, and their states will be written back:".to_owned();
    for workspace in ready {
        text += &format!("\n  {}", inert(&format!("{}: {}", workspace.name(), workspace.old_location())));
        if workspace
            .remote
            .spec
            .output_readers
            .iter()
            .any(|reader| ready.iter().all(|other| other.remote.id != *reader))
        {
            text += " (warning: a workspace that stays in plangate reads this workspace's outputs, which will no longer be updated)";
        }
    }
    text
}
