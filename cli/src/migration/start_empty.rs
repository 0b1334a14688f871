//! `plangate repo adopt --empty`: lets a workspace start without a state, once S3 itself has said that there is none.

use plangate_records::migration::{MigrationStatus, MigrationStep};

use super::location::LOCAL_WORKSPACES;
use super::outcome::{LeftBehind, Status, number_with, summarize};
use super::s3_backend::S3Backend;
use super::workspaces::{Migration, Workspace};
use super::{left_behind, own_state};
use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::state_file::StateFile;
use crate::format::shell_word;
use crate::output::console::Console;

/// Starts the chosen workspaces empty. If the directories `are_named`, each must start. Otherwise the command looks for those that can.
pub(super) fn start(
    api: &Api<'_>,
    console: &Console,
    migration: &Migration,
    are_named: bool,
) -> Result<Exit, CliError> {
    // If the team's backend has lost a state, starting again must be asked for by name.
    let is_open = |one: &&Workspace| match one.kept_state() {
        Some(_) => are_named || one.is_undecided,
        None => one.record.is(MigrationStatus::AwaitingState),
    };
    let (awaiting, others): (Vec<_>, Vec<_>) = migration.chosen().into_iter().partition(is_open);
    let proofs = in_parallel(&awaiting, |workspace| require_no_state(migration, workspace));
    let is_none_empty = proofs.iter().all(Result::is_err);

    let mut outcomes = migration.failures.clone();
    for (workspace, proof) in awaiting.iter().zip(proofs) {
        let result = match proof {
            Ok(()) => own_state::record(api, &workspace.remote.id, MigrationStep::StartEmpty {})
                .map(|_| {
                    (
                        Status::Complete,
                        format!(
                            "starts empty, because `{}` does not exist or has no resources",
                            workspace.old_location()
                        ),
                    )
                })
                .map_err(|error| error.to_string()),
            Err(cause) => {
                let is =
                    if workspace.kept_state().is_some() { "does not start empty" } else { "still awaits its state" };
                // The other workspaces of a named directory can have their states.
                if is_none_empty || (are_named && workspace.kept_state().is_none()) {
                    Err(format!("{is}: {cause}"))
                } else {
                    Ok((Status::Skipped, format!("{is}: {cause}")))
                }
            }
        };
        outcomes.push(workspace.report(console, result));
    }
    let next = match number_with(&outcomes, Status::Complete) {
        0 => "No workspace awaits a state.",
        _ => "Their first runs create everything.",
    };
    outcomes.extend(others.iter().map(|one| match one.may_be_new(&migration.repository.top) {
        true => one.report(console, Ok((Status::Skipped, format!("skipped: {}", one.new_or_elsewhere())))),
        false => one.outcome(Status::Skipped, "does not await a state".to_owned()),
    }));
    summarize(console, &outcomes, &LeftBehind::default(), (Status::Complete, "started empty"), next)
}

/// Requires proof that the root module has no state. What cannot be read proves nothing.
fn require_no_state(migration: &Migration, workspace: &Workspace) -> Result<(), String> {
    let local = &workspace.local;
    let unproven = |cause: String| {
        let name = shell_word(workspace.name());
        format!(
            "{cause}. Copy a state with `plangate repo adopt {} --verify`, using credentials that can read it. If you are sure that \
             the root module was never applied, run `plangate state adopt {name} --empty`",
            workspace.directory
        )
    };
    let kept = workspace.kept_state();
    workspace.check_location(kept.as_deref().or(workspace.record.source.as_deref()))?;

    let folder = migration.repository.top.join(&local.folder);
    // The engine leaves an empty file when it moves a state to a backend.
    if folder.join("terraform.tfstate").metadata().is_ok_and(|file| file.len() > 0)
        || folder.join(LOCAL_WORKSPACES).exists()
    {
        return Err(unproven("its directory has a local state".to_owned()));
    }

    let backend = S3Backend::open(local).map_err(unproven)?;
    let is_empty = |bytes| StateFile::parse(bytes, true).is_ok_and(|state| state.is_empty());
    let state = backend.read().map_err(unproven)?;
    if kept.is_some() && state.is_some() {
        return Err(format!("`{}` exists, and plans use it", backend.url()));
    }
    if kept.is_some()
        && let Some(name) = &local.engine_workspace
    {
        return Err(format!("create its empty state with `tofu workspace new {name}`"));
    }
    if state.is_some_and(|object| !is_empty(object.bytes)) {
        return Err(format!(
            "`{}` exists. Copy it with `plangate repo adopt {} --verify`",
            backend.url(),
            workspace.directory
        ));
    }
    if backend.is_locked().map_err(unproven)? {
        return Err(format!("`{}` is locked, so the old tool may be creating it", backend.url()));
    }

    if let Some(other) = left_behind::in_backend_of(migration, workspace).map_err(unproven)?.first() {
        return Err(format!(
            "the root module has the state `{}`. Give it a workspace with `{}`",
            other.state, other.command
        ));
    }
    Ok(())
}
