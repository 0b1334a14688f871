//! `plangate repo retire`: replaces each old S3 state with a marker, so that only one state is live.

use std::collections::{BTreeMap, BTreeSet};

use plangate_records::migration::MigrationStatus;

use super::handover::{self, Obstacle, OldHolder as _, OldState};
use super::local_workspace::LocalWorkspace;
use super::location::location;
use super::old_state::OldBackend;
use super::outcome::{LeftBehind, Outcome, Status, confirm, summarize};
use super::own_state::OwnState;
use super::s3_backend::S3Backend;
use super::shared_outputs::{in_any_workspace, own_state, read_roots};
use super::workspaces::{Migration, TO_SEAL, Workspace};
use super::{advice, manual_steps};
use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::args::repo::RepoRetire;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert};
use crate::output::console::Console;
use crate::repository::shown;

/// Retires the old states of the verified workspaces.
///
/// # Errors
/// The repository assigns no workspace, or nobody can confirm. A workspace that fails is a part of the result.
pub(crate) fn retire(api: &Api<'_>, console: &Console, args: &RepoRetire) -> Result<Exit, CliError> {
    let migration = Migration::read(api, console, &args.folders)?;
    let retire_one = |workspace: &&Workspace| retire_one(api, console, &migration, workspace);

    // Only a state that plangate overwrites needs a confirmation.
    let (ready, others): (Vec<_>, Vec<_>) = migration.chosen().into_iter().partition(|workspace| {
        workspace.kept_state().is_none()
            && handover::check_retirement(&workspace.record).is_ok()
            && S3Backend::supported_object(&workspace.local).is_ok()
    });
    let mut outcomes = migration.failures.clone();
    outcomes.extend(in_parallel(&others, retire_one));
    let left_behind = LeftBehind::find(console, &migration);

    if !ready.is_empty() {
        console.note(&preview(&migration, &ready));
        if !confirm(console, &format!("Retire {}?", count(ready.len() as u64, "state")), args.yes)? {
            return Ok(Exit::Canceled);
        }
    }
    outcomes.extend(in_parallel(&ready, retire_one));
    summarize(
        console,
        &outcomes,
        &left_behind,
        (Status::Retired, "retired"),
        match migration.chosen().iter().all(|workspace| workspace.kept_state().is_some()) {
            true => "There is no state to retire.",
            false => "Only plangate can use these states now. To move them back, run `plangate repo leave`.",
        },
    )
}

fn retire_one(api: &Api<'_>, console: &Console, migration: &Migration, workspace: &Workspace) -> Outcome {
    if let Some(outcome) = workspace.skip_kept(console, TO_SEAL) {
        return outcome;
    }
    let old = OldBackend::new(console, &migration.repository.top, workspace);
    let from = workspace.old_location();

    let (status, message) = match handover::retire(&OwnState::new(api, console, &workspace.remote), &old) {
        Ok(()) => match old.backup.get() {
            Some(backup) => (Status::Retired, format!("retired `{from}`; its backup is `{backup}`")),
            None => (Status::Retired, format!("`{from}` is retired")),
        },
        Err(Obstacle::Unsupported) if workspace.record.is(MigrationStatus::Retired) => {
            (Status::Retired, format!("`{from}` was retired by hand"))
        }
        Err(Obstacle::Unsupported) => {
            let cause = S3Backend::supported_object(&workspace.local).err().unwrap_or_default();
            let outcome = workspace.outcome(Status::Manual, format!("{cause}. Retire the old state manually:"));
            return Outcome { steps: manual_steps::retire(workspace), ..outcome }.print(console);
        }
        Err(Obstacle::NotVerified) if has_nothing_to_retire(migration, workspace, &old) => {
            (Status::Skipped, format!("skipped, because there is no state to retire at `{from}`"))
        }
        Err(obstacle) => return advice::report(console, workspace, obstacle),
    };
    workspace.report(console, Ok((status, message)))
}

/// Whether `repo adopt` has nothing to do in a workspace either.
fn has_nothing_to_retire(migration: &Migration, workspace: &Workspace, old: &OldBackend<'_>) -> bool {
    let may_lack_state = workspace.is_live()
        || workspace.starts_empty(&migration.repository.top)
        || migration.is_spare_default(workspace);
    may_lack_state
        && old.read().is_ok_and(|found| match found {
            OldState::Missing => true,
            OldState::Marker => false,
            OldState::Present(state) => state.is_empty(),
        })
}

fn preview(migration: &Migration, ready: &[&Workspace]) -> String {
    let readers = unmigrated_readers(migration, ready);
    let mut text = match readers.is_empty() {
        true => "No unmigrated root module in this repository reads these states.".to_owned(),
        false => "These root modules read the old states and are not migrated, so their plans will fail afterwards:"
            .to_owned(),
    };
    text.extend(readers.iter().map(|reader| format!("\n  {}", inert(reader))));
    text += "\nOther repositories and remote modules that read these states were not checked.\n\nEach of these states will be backed up, \
     and then made unreadable:";
    text.extend(
        ready
            .iter()
            .filter_map(|workspace| workspace.local.location().ok())
            .map(|state| format!("\n  {}", inert(&state))),
    );
    text
}

fn unmigrated_readers(migration: &Migration, ready: &[&Workspace]) -> BTreeSet<String> {
    let repository = &migration.repository;
    let assigned = BTreeSet::from_iter(migration.workspaces.iter().map(|workspace| &workspace.local.folder));
    let others = repository.folders.iter().filter(|folder| !assigned.contains(folder));
    let others = Vec::from_iter(others.flat_map(|folder| read_roots(&repository.top, &repository.settings, folder)));
    let exact = BTreeMap::from_iter(ready.iter().filter_map(|one| Some((one.local.location().ok()?, *one))));
    let loose = BTreeMap::from_iter(ready.iter().filter_map(|one| Some((own_state(&one.local)?, *one))));

    let mut lines = BTreeSet::new();
    let mut add = |reader: &LocalWorkspace, workspace: Option<&Workspace>| {
        let states = || reader.root.remote_states.iter().flat_map(|block| &block.states);
        let by_block = states().flatten().filter_map(|state| match workspace {
            Some(_) => exact.get(&location(state, &reader.folder)),
            None => loose.get(&in_any_workspace(state, reader)),
        });
        let by_unit = ready
            .iter()
            .filter(|source| reader.unit_sources.as_ref().is_some_and(|all| all.contains(&source.local.folder)));
        let mapped = workspace.filter(|one| one.is_live()).map_or(&[][..], |one| &one.remote.spec.reads);

        for source in
            by_block.chain(by_unit).filter(|source| mapped.iter().all(|read| read.workspace != source.remote.id))
        {
            lines.insert(format!("{} reads `{}`", shown(&reader.folder), source.name()));
        }
        if states().any(Result::is_err) && reader.root.backend.kind != "local" {
            lines.insert(format!(
                "{} may be affected: it reads a state whose location is not known",
                shown(&reader.folder)
            ));
        }
    };
    migration.workspaces.iter().for_each(|workspace| add(&workspace.local, Some(workspace)));
    others.iter().for_each(|root| add(root, None));
    lines
}
