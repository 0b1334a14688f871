//! The locations of the old states: each belongs to one workspace, and `repo init DIRECTORY` corrects the one in the settings.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::WorkspaceId;
use plangate_bundle::STACK_FOLDER;
use plangate_records::migration::is_unique_location;
use plangate_records::settings::repository::plain;

use super::survey::{Inputs, Survey};
use crate::api::parallel::in_parallel;
use crate::format::some_of;
use crate::migration::deployment::RecordedLocation;
use crate::migration::local_workspace::{LocalWorkspace, ONCE_PER_ACCOUNT, Setup, by_location, listed};
use crate::proposals::terragrunt::local_terragrunt;
use crate::repository::shown;

/// The locations in the settings, by the names of their workspaces.
type Recorded = BTreeMap<String, RecordedLocation>;

impl Inputs<'_> {
    /// Whether the command line asks to correct the location of `workspace`.
    pub(super) fn corrects(&self, workspace: &LocalWorkspace) -> bool {
        self.selection.is_limited() && self.selection.covers(&workspace.folder)
    }

    /// Whether the command would add a workspace of `plangate.yaml` to the settings. One that is assigned by its id exists.
    pub(super) fn lacks(&self, workspace: &LocalWorkspace) -> bool {
        self.deployment.engine(workspace.name()).is_none() && workspace.name().parse::<WorkspaceId>().is_err()
    }
}

impl Survey {
    /// Finds the locations, corrects the recorded ones, and leaves out each folder that could get a second copy of a state.
    pub(super) fn settle_locations(&mut self, inputs: &Inputs<'_>) {
        let mut recorded = inputs.deployment.locations();
        self.locate_units(inputs, &recorded);
        self.leave_out_shared_states();
        self.correct(inputs, &mut recorded);
        self.leave_out_taken(inputs, &recorded);
        self.leave_out_possibly_moved(inputs);
    }

    /// Asks Terragrunt for the backends that a unit's files do not show, as `repo adopt` does.
    fn locate_units(&mut self, inputs: &Inputs<'_>, recorded: &Recorded) {
        let (is_beside, keeps_states) = (inputs.args.beside, self.keeps_states(inputs));
        let is_unknown = |one: &LocalWorkspace| {
            // A backend that is kept also needs its key and its locks.
            let is_incomplete = one.beside().is_err() || (!is_beside && !one.root.backend.unknown.is_empty());
            one.unit_sources.is_some() && inputs.selection.covers(&one.folder) && is_incomplete
        };
        let is_wanted = |one: &LocalWorkspace| match recorded.get(one.name()) {
            _ if Self::reads_backend(inputs, one, keeps_states) => true,
            // Whoever ends the trial need not have the credentials of the unit's account.
            Some(location) => {
                let ends = inputs.args.end_beside || inputs.args.seal_state;
                inputs.corrects(one) && !ends && location.url().starts_with("s3://") && one.beside().is_err()
            }
            None => is_beside && inputs.deployment.engine(one.name()).is_none(),
        };
        let mut units: Vec<_> = self.assigned.iter_mut().filter(|one| is_wanted(one)).collect();
        if is_beside || keeps_states {
            units.extend(&mut self.new);
        }
        units.retain(|one| is_unknown(one));

        let rendered = in_parallel(&units, |unit| {
            let setup = Setup::of_engine_workspace(unit.engine_workspace()).with_terragrunt(local_terragrunt());
            LocalWorkspace::read(inputs.top, &unit.folder, unit.assignment.clone(), setup)
        });
        for (unit, result) in units.into_iter().zip(rendered) {
            let cause = unit.beside().err().unwrap_or_else(|| "a backend setting is not known".to_owned());
            match result {
                Ok(located) => *unit = located,
                Err(error) if is_beside || keeps_states => {
                    self.left_out.insert(unit.folder.clone(), format!("{cause}. Terragrunt could not tell: {error}"));
                }
                Err(error) => {
                    let note = format!(
                        "the location of its state was not checked, because Terragrunt could not tell: {error}"
                    );
                    self.notes.insert((shown(&unit.folder).to_owned(), note));
                }
            }
        }
    }

    /// Two workspaces with copies of one state would both manage its resources.
    fn leave_out_shared_states(&mut self) {
        let mut shared = BTreeMap::new();
        for (location, owners) in by_location(self.workspaces()) {
            if owners.len() > 1 {
                let folders = listed(owners.iter().map(|owner| shown(&owner.folder)));
                let shares = format!("`{location}` is the state of more than one workspace, in {folders}");
                let cause = match owners.iter().any(|owner| owner.has_computed_location) {
                    true => format!("{shares}. {ONCE_PER_ACCOUNT}"),
                    false => format!(
                        "{shares}: keep one directory and assign `[]` to the others in `plangate.yaml`, or correct their backends"
                    ),
                };
                shared.extend(owners.iter().map(|owner| (owner.folder.clone(), cause.clone())));
            }
        }
        for workspace in self.new.extract_if(.., |workspace| shared.contains_key(&workspace.folder)) {
            self.left_out.extend(shared.get(&workspace.folder).map(|cause| (workspace.folder, cause.clone())));
        }
    }

    /// Compares the configurations with the settings. It corrects only the directories of the command line, because a location can
    /// depend on the caller's account and environment.
    fn correct(&mut self, inputs: &Inputs<'_>, recorded: &mut Recorded) {
        let mut wanted = Vec::new();
        for workspace in &self.assigned {
            let old = recorded.get(workspace.name());
            let configured = match old {
                // Workspaces that older releases have migrated have no location, and need none.
                None if !inputs.corrects(workspace) || inputs.deployment.engine(workspace.name()).is_none() => None,
                Some(RecordedLocation::Beside(_)) => workspace.beside().ok().map(RecordedLocation::Beside),
                Some(RecordedLocation::Kept(_)) => workspace.beside().ok().map(RecordedLocation::Kept),
                Some(RecordedLocation::OldState(_)) | None => workspace
                    .old_state(inputs.top)
                    .filter(|one| is_unique_location(one))
                    .map(RecordedLocation::OldState),
            };
            let Some(configured) = configured.filter(|configured| Some(configured) != old) else { continue };
            let old = old.map_or_else(|| "none".to_owned(), RecordedLocation::url);

            if inputs.corrects(workspace) {
                wanted.push((workspace, old, configured));
            } else if inputs.selection.covers(&workspace.folder) {
                let note = format!(
                    "the workspace `{}` has the state `{old}`, but the configuration names `{}`. If the configuration is right, run the \
                     command with this directory",
                    workspace.name(),
                    configured.url()
                );
                self.notes.insert((shown(&workspace.folder).to_owned(), note));
            }
        }

        // All at once, so that two workspaces can exchange their locations.
        let mut after = recorded.clone();
        after.extend(wanted.iter().map(|(workspace, _, new)| (workspace.name().to_owned(), new.clone())));
        for (workspace, old, new) in wanted {
            let (name, url) = (workspace.name(), new.url());
            if let Some(other) = owner(&after, &url, name) {
                let next = if workspace.has_computed_location { ONCE_PER_ACCOUNT } else { "Correct the backends" };
                let cause = format!(
                    "`{name}` keeps the state `{old}`, because `{url}` would also be that of `{other}`. {next}"
                );
                self.left_out.insert(workspace.folder.clone(), cause);
                continue;
            }
            let note = match new {
                // That also needs the backend to be readable.
                RecordedLocation::Kept(_) => {
                    format!("the configuration moves the state of `{name}` from `{old}` to `{url}`")
                }
                _ => format!("corrected the state of `{name}` from `{old}` to `{url}`"),
            };
            self.notes.insert((shown(&workspace.folder).to_owned(), note));
            self.corrections.insert(name.to_owned(), new);
        }
        recorded.extend(self.corrections.clone());
    }

    /// Leaves out the folders whose state a workspace of the settings has.
    fn leave_out_taken(&mut self, inputs: &Inputs<'_>, recorded: &Recorded) {
        let mut is_free = |workspace: &LocalWorkspace| {
            let Some(location) = workspace.old_state(inputs.top) else { return true };
            let Some(other) = owner(recorded, &location, "") else { return true };
            let cause = format!(
                "`{location}` is the state of the workspace `{other}`. If its directory was moved here, change its entry in \
                 `plangate.yaml` to `{}: {other}`. If it has the wrong state, first run the command with its directory",
                shown(&workspace.folder)
            );
            self.left_out.insert(workspace.folder.clone(), cause);
            false
        };
        self.new.retain(&mut is_free);
        self.assigned.retain(|workspace| !inputs.lacks(workspace) || is_free(workspace));
    }

    /// A location can follow its directory, or not be recorded. So while a workspace has lost its directory, only a directory of
    /// the command line is known to be new.
    fn leave_out_possibly_moved(&mut self, inputs: &Inputs<'_>) {
        let settings = &inputs.file.settings;
        let is_gone = |folder: &&str| {
            !folder.contains('*') && !folder.contains(STACK_FOLDER) && self.folders.iter().all(|known| known != folder)
        };
        let gone = settings.folders.keys().map(|folder| plain(folder)).filter(is_gone);
        let names = gone.filter_map(|folder| settings.rule(folder).ok().flatten()).flat_map(|rule| rule.assignments);
        let is_lost =
            |name: &String| inputs.deployment.can_apply(name) && self.assigned.iter().all(|one| one.name() != name);
        let lost = BTreeSet::from_iter(names.map(|assignment| assignment.workspace).filter(is_lost));
        if lost.is_empty() {
            return;
        }

        let cause = format!(
            "the directory of the workspace {} is gone, and a second workspace would create its resources again. If it was moved \
             here, change its entry in `plangate.yaml`. Otherwise run the command with this directory",
            listed(lost.iter().map(String::as_str))
        );
        for workspace in self.new.extract_if(.., |workspace| !inputs.selection.names(&workspace.folder)) {
            self.left_out.insert(workspace.folder, cause.clone());
        }
    }

    /// Names what the locations that the command writes or checks depend on, besides the files.
    pub(super) fn note_assumptions(&mut self, inputs: &Inputs<'_>) {
        let located = Vec::from_iter(self.workspaces().filter(|one| inputs.lacks(one) || inputs.corrects(one)));
        let mut folders = BTreeMap::<Option<&String>, Vec<&str>>::new();
        for workspace in located.into_iter().filter(|workspace| workspace.location().is_ok()) {
            let causes =
                workspace.location_defaults.iter().map(Some).chain(workspace.has_computed_location.then_some(None));
            causes.for_each(|cause| folders.entry(cause).or_default().push(shown(&workspace.folder)));
        }

        let again = "run `plangate repo init DIRECTORY` with";
        let notes = folders.into_iter().map(|(variable, folders)| match (variable, some_of(&folders)) {
            (Some(name), folders) => (
                name.clone(),
                format!("not set, so its default in `get_env` locates the state of {folders}. If your pipeline sets it, {again} that value"),
            ),
            (None, folders) => (
                "Terragrunt".to_owned(),
                format!("used your AWS credentials to locate the state of {folders}. For a unit of another account, {again} its credentials"),
            ),
        });
        let notes = Vec::from_iter(notes);
        self.notes.extend(notes);
    }
}

/// The workspace other than `own` that has `location`.
fn owner<'r>(recorded: &'r Recorded, location: &str, own: &str) -> Option<&'r str> {
    if !is_unique_location(location) {
        return None;
    }
    let found = recorded.iter().find(|(name, other)| *name != own && other.url() == location);
    found.map(|(name, _)| name.as_str())
}
