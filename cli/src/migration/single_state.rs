//! `plangate state adopt`, `state retire` and `state leave`: the migration of one workspace, without a repository.

use std::path::Path;

use plangate_api::{AdoptRequest, ErrorCode};
use plangate_base::digest::Digest;
use plangate_base::display::shell_word;
use plangate_base::ids::WorkspaceId;
use plangate_records::migration::{MigrationStatus, MigrationStep};

use super::advice::list_differences;
use super::handover::{self, NewHolder as _, Obstacle};
use super::own_state::{self, NOTHING_TO_ADOPT, OwnState, not_written, refuse_quarantined};
use crate::api::Api;
use crate::api::s3_object::PutOutcome;
use crate::api::settings::workspace_id;
use crate::args::documents::StateAdopt;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::state_file::StateFile;
use crate::files::text_file::{PLAN_DOCUMENT_LIMIT, invalid, read_text};
use crate::format::{count, inert};
use crate::operations::state::RemoteWorkspace;
use crate::operations::state_roles::BreakGlassUser;
use crate::output::console::Console;

/// Makes the state in a file that of a workspace, or lets the workspace start without one.
///
/// # Errors
/// The file is no state, the API refuses, or the state cannot be written.
pub(crate) fn adopt(api: &Api<'_>, console: &Console, args: &StateAdopt) -> Result<Exit, CliError> {
    let Some(file) = &args.file else {
        let done = "starts empty: its first run creates everything, whatever the old state has";
        return record(api, console, &args.workspace, MigrationStep::StartEmpty {}, done);
    };
    let state = read_state(file, args.encrypted)?;
    let id = workspace_id(api, &args.workspace)?;
    // Adopting needs no permission to read the workspace.
    let remote = RemoteWorkspace::read(api, id.as_str());
    let warning = remote.as_ref().ok().and_then(|remote| remote.account_warning(&state));

    let version = if args.by_hand {
        own_state::announce(api, &id, &AdoptRequest { by_hand: true, ..own_state::announcement(&state)? })?;
        None
    } else if args.replace {
        replace(api, console, &remote?, &state, args)?
    } else {
        create(api, &id, remote.ok().as_ref(), &state)?
    };

    warning.iter().for_each(|warning| console.note(warning));
    let StateFile { lineage, serial, resources, bytes, .. } = &state;
    if console.json {
        console.out_json(&serde_json::json!({
            "workspace": id, "lineage": lineage, "serial": serial, "resources": resources, "digest": Digest::of(bytes), "version_id": version
        }))?;
    }
    let resources = resources.map_or("an encrypted state".to_owned(), |number| count(number as u64, "resource"));
    let name = shell_word(&inert(&args.workspace));
    let how = if args.by_hand { " by hand" } else { "" };
    console.note(&format!("{name} has adopted {resources}{how}, serial {serial} of lineage {}", inert(lineage)));
    console.note("plangate cannot read the old state again: make sure that nothing applies it any more");
    console.note(&format!(
        "next: `plangate propose DIRECTORY --workspace {name} --plan-only --watch` shows whether anything would change"
    ));
    Ok(Exit::Success)
}

/// Records that the old state of a workspace was retired by hand.
pub(crate) fn retire(api: &Api<'_>, console: &Console, workspace: &str) -> Result<Exit, CliError> {
    record(api, console, workspace, MigrationStep::Retire {}, "has finished its migration: its old state is retired")
}

/// Stops a workspace from applying, so that its state can be moved back by hand. Afterwards, `is_moved` records that.
///
/// # Errors
/// The API refuses or does not respond, or the workspace is quarantined.
pub(crate) fn leave(api: &Api<'_>, console: &Console, workspace: &str, is_moved: bool) -> Result<Exit, CliError> {
    let remote = RemoteWorkspace::read(api, workspace)?;
    refuse_quarantined(&remote).map_err(not_written)?;
    if is_moved && !own_state::migration(api, &remote.id)?.is(MigrationStatus::Left) {
        let next = "run the command without `--moved` first, and then move the state";
        return Err(CliError::Usage(format!("plangate can still apply in this workspace: {next}")));
    }
    own_state::record(api, &remote.id, MigrationStep::Leave { exported: None })?;
    OwnState::new(api, console, &remote).wait_for_apply().map_err(to_error)?;

    let (exported, done) = match is_moved {
        true => (remote.seen_digest(), "has left plangate with its state"),
        false => (None, "applies nothing any more. Move its state now, and then repeat the command with `--moved`"),
    };
    record(api, console, workspace, MigrationStep::Leave { exported }, done)
}

/// Prints whether the state has to be given back before the workspace or the installation is deleted.
pub(crate) fn show_holder(api: &Api<'_>, console: &Console, workspace: &str) -> Result<Exit, CliError> {
    let holder = own_state::holder(api, &workspace_id(api, workspace)?)?;
    if console.json {
        console.out_json(&holder)?;
    } else {
        let answer = if holder.only_copy == Some(false) { "does not hold" } else { "may hold" };
        console.out(&format!("{}: plangate {answer} the only current copy of a state\n", inert(workspace)))?;
    }
    Ok(Exit::Success)
}

fn record(api: &Api<'_>, console: &Console, name: &str, step: MigrationStep, done: &str) -> Result<Exit, CliError> {
    let answer = own_state::record(api, &workspace_id(api, name)?, step)?;
    if console.json {
        console.out_json(&answer)?;
    }
    console.note(&format!("{} {done}", inert(name)));
    Ok(Exit::Success)
}

fn read_state(file: &Path, is_encrypted: bool) -> Result<StateFile, CliError> {
    StateFile::parse(read_text(file, PLAN_DOCUMENT_LIMIT)?, is_encrypted).map_err(|detail| invalid(file, detail))
}

/// Returns the version that was written.
fn create(
    api: &Api<'_>,
    id: &WorkspaceId,
    remote: Option<&RemoteWorkspace>,
    state: &StateFile,
) -> Result<Option<String>, CliError> {
    if own_state::is_empty(api, id, state)? {
        return Err(to_error(Obstacle::EmptyOldState));
    }
    let engine = state.engine.filter(|engine| remote.is_none_or(|remote| *engine != remote.spec.engine.name));

    match own_state::create(api, id, state, &AdoptRequest { engine, ..own_state::announcement(state)? })? {
        PutOutcome::Written(version) => Ok(version),
        PutOutcome::ConditionFailed => Err(not_written(
            "the workspace already has a state, which was not changed. Until plangate applies a change, you can replace it with `--replace`"
                .to_owned(),
        )),
    }
}

/// Returns the version that was written.
fn replace(
    api: &Api<'_>,
    console: &Console,
    remote: &RemoteWorkspace,
    state: &StateFile,
    args: &StateAdopt,
) -> Result<Option<String>, CliError> {
    let user = BreakGlassUser::sign_in(console, &args.login, &remote.spec.state.region)?;
    let own = OwnState { user: Some(&user), ..OwnState::new(api, console, remote) };

    match handover::replace(&own, &own_state::migration(api, &remote.id)?, state) {
        Ok(true) => Ok(own.version.into_inner().flatten()),
        Ok(false) => Err(not_written(
            "the workspace already has a state, which was not changed. That state is identical to this file".to_owned(),
        )),
        Err(Obstacle::Diverged(differences)) => {
            list_differences(&differences).iter().for_each(|line| console.note(&inert(line)));
            let message = "the workspace's state has changes of its own, so it was not replaced \
                (docs/guides/old-tool.md)";
            Err(CliError::refused(ErrorCode::NotAdoptable, message.to_owned()))
        }
        Err(obstacle) => Err(to_error(obstacle)),
    }
}

fn to_error(obstacle: Obstacle) -> CliError {
    not_written(match obstacle {
        Obstacle::EmptyOldState => {
            format!("{NOTHING_TO_ADOPT}: run `plangate propose` instead, after `--empty` if it awaits its state")
        }
        Obstacle::Failed(cause) | Obstacle::Refused(cause) => cause,
        other => format!("the state cannot be moved ({other:?})"),
    })
}
