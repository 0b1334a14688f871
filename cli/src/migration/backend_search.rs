//! Finds what completes the backend of a root module. What is certain is used, and what is only likely is proposed.

use std::path::{Path, PathBuf};

use plangate_bundle::{DEFAULT_WORKSPACE, Git, Unlocated};
use plangate_records::settings::repository::Assignment;
use relative_path::RelativePath;

use super::hints::Hints;
use super::left_out::{LeftOut, Retry};
use super::local_workspace::{LocalWorkspace, Setup, with_remedy};
use super::state_bucket;
use super::value_files::{
    environment_of, environment_of_backend, is_backend_file, is_sample, is_variable_file, relative, value_files,
};
use crate::repository::files;

pub(super) fn read(
    top: &Path,
    folder: &str,
    assignment: Assignment,
    engine_workspace: &str,
) -> Result<LocalWorkspace, String> {
    let setup = Setup::of_engine_workspace(engine_workspace);
    LocalWorkspace::read(top, folder, assignment, setup).map_err(|error| error.to_string())
}

/// Reads the folder again with one backend file, which is relative to the top.
fn with_backend_file(top: &Path, default: &LocalWorkspace, file: &Path) -> Result<LocalWorkspace, String> {
    let assignment = Assignment { backend_config: vec![relative(&default.folder, file)], ..default.assignment.clone() };
    read(top, &default.folder, assignment, DEFAULT_WORKSPACE)
}

/// One set of settings for the backend of a folder.
pub(super) struct Backend {
    /// The environment in the path of the file with the settings. Empty without such a file.
    pub(super) environment: String,
    /// The folder with these settings, in the default engine workspace.
    pub(super) workspace: LocalWorkspace,
}

impl Backend {
    /// The file that was found for it, relative to the top.
    pub(super) fn file(&self) -> Option<PathBuf> {
        let entry = self.workspace.assignment.backend_config.last()?;
        Some(RelativePath::new(&self.workspace.folder).join_normalized(entry).into_string().into())
    }
}

/// The backends of a folder: one for each file that completes its settings, or else the one that it has already.
pub(super) fn backends(
    top: &Path,
    default: LocalWorkspace,
    hints: &Hints,
    is_named: bool,
) -> Result<Vec<Backend>, LeftOut> {
    let default = if hints.keeps_states { with_env_of_its_path(top, default, is_named)? } else { default };
    // The backend of a unit is read from Terragrunt when its state is adopted.
    if default.unit_sources.is_none() {
        if !default.root.backend.has_block && !is_named {
            require_no_added_block(top, &default, hints)?;
        }
        if default.assignment.backend_config.is_empty() && default.root.backend.kind != "local" {
            let found = backends_in_files(top, &default)?;
            if !found.is_empty() {
                return Ok(found);
            }
        }

        let missing = missing_backend_setting(&default);
        let is_open = missing.is_some() || (!is_named && hints.engine_workspaces.is_empty());
        let retries = if is_open { states_of_variable_files(top, &default, hints)? } else { Vec::new() };
        if let Some(cause) = missing {
            let retries = if retries.is_empty() { states_of_shared_files(top, &default, hints) } else { retries };
            let own = if retries.is_empty() { cause_in_own_file(top, &default) } else { None };
            let cause = own.unwrap_or_else(|| with_remedy(&cause));
            let cause = format!("cannot locate the root module's state, because {cause}");
            return Err(LeftOut { cause, retries });
        }
        if !retries.is_empty() {
            let cause = "a variable file can move its state: pass the directory with each `--var-file` that you use. If you \
                 also apply without one, pass the directory alone";
            return Err(LeftOut { cause: cause.to_owned(), retries });
        }
    }
    Ok(vec![Backend { environment: environment_of_backend(&default.assignment), workspace: default }])
}

/// Leaves out a root module to which a pipeline seems to add the backend. Without its state, an apply creates everything again.
fn require_no_added_block(top: &Path, default: &LocalWorkspace, hints: &Hints) -> Result<(), LeftOut> {
    if default.has_s3_backend() {
        let cause =
            "it has no `backend` block. If your pipeline adds one with these settings, also pass this directory";
        return Err(cause.to_owned().into());
    }
    if !hints.keeps_states || !default.assignment.backend_config.is_empty() {
        return Ok(());
    }

    let mut retries = Vec::new();
    for backend in backends_in_files(top, default)?.iter().filter(|backend| backend.workspace.has_s3_backend()) {
        retries.push(Retry {
            backend_file: backend.file(),
            no_lock: backend.workspace.lacks_lock(),
            ..Retry::default()
        });
    }
    let file = RelativePath::new(&default.folder).join("backend.tf");
    if retries.is_empty() && Git::new(top).ask(&["check-ignore", "--", file.as_str()]).is_none() {
        return Ok(());
    }
    let sign = if retries.is_empty() { "git ignores its `backend.tf`" } else { "it has a backend file" };
    let cause = format!(
        "it has no `backend` block, but {sign}. If your pipeline adds the block, pass the directory, and the block's settings \
         with `--backend-config`. Otherwise pass the directory alone"
    );
    Err(LeftOut { cause, retries })
}

/// Sets the environment variable that locates a unit's state, if just one name in the unit's path is a value that works, as `live` is
/// for `read_tfvars_file("${get_env("STAGE")}.tfvars")` in `live/shop`. Passing the directory confirms it.
fn with_env_of_its_path(top: &Path, default: LocalWorkspace, is_named: bool) -> Result<LocalWorkspace, LeftOut> {
    let values: Vec<&str> = default.folder.split('/').collect();
    // With one name, nothing shows that another value would not work too.
    if default.location().is_ok() || values.len() < 2 {
        return Ok(default);
    }

    let mut found = Vec::new();
    for (name, value) in default.unset_env.iter().flat_map(|name| values.iter().map(move |value| (name, *value))) {
        let mut assignment = default.assignment.clone();
        assignment.env.insert(name.clone(), value.to_owned());
        let located =
            read(top, &default.folder, assignment, DEFAULT_WORKSPACE).ok().filter(|one| one.location().is_ok());
        found.extend(located.map(|workspace| (format!("{name}={value}"), workspace)));
    }
    let Ok([(setting, workspace)]) = <[_; 1]>::try_from(found) else { return Ok(default) };
    if is_named {
        return Ok(workspace);
    }
    let cause = format!(
        "the unit's state depends on an environment variable that is not set. If your pipeline sets `{setting}`, pass the \
         directory, which writes that to `env` in `plangate.yaml`"
    );
    Err(LeftOut { cause, retries: vec![Retry { no_lock: workspace.lacks_lock(), ..Retry::default() }] })
}

/// One run for each backend file of a neighboring root module that completes this one's backend, and leaves it its own key.
fn states_of_shared_files(top: &Path, default: &LocalWorkspace, hints: &Hints) -> Vec<Retry> {
    if !hints.keeps_states || !default.assignment.backend_config.is_empty() {
        return Vec::new();
    }
    let Some(parent) = Path::new(&default.folder).parent() else { return Vec::new() };

    let mut found = Vec::new();
    let near = files::all(&top.join(parent)).into_iter().map(|file| parent.join(file));
    for file in near.filter(|file| is_backend_file(file) && !is_sample(file)) {
        let Ok(workspace) = with_backend_file(top, default, &file) else { continue };
        if workspace.s3_object().is_some() && !workspace.root.backend.given.contains("key") {
            found.push((state_bucket::engine_workspaces(&workspace).unwrap_or_default(), file, workspace));
        }
    }
    // A root module need not exist in every environment.
    if found.iter().any(|(stored, ..)| !stored.is_empty()) {
        found.retain(|(stored, ..)| !stored.is_empty());
    }

    let retry = |(mut stored, file, workspace): (Vec<String>, PathBuf, LocalWorkspace)| {
        let environment = environment_of_backend(&workspace.assignment);
        let mut values = value_files(top, parent);
        values.retain(|one| is_variable_file(one) && environment_of(one, parent) == environment);
        if stored == [DEFAULT_WORKSPACE] {
            stored.clear();
        }
        Retry {
            backend_file: Some(file),
            var_file: <[_; 1]>::try_from(values).ok().map(|[only]| only),
            engine_workspaces: stored,
            no_lock: workspace.lacks_lock(),
        }
    };
    found.into_iter().map(retry).collect()
}

/// One run for each variable file of the folder that gives it another state. Nothing tells which of them a pipeline uses.
fn states_of_variable_files(top: &Path, default: &LocalWorkspace, hints: &Hints) -> Result<Vec<Retry>, String> {
    let mut retries = Vec::new();
    if !default.root.backend.uses_variables || !default.assignment.var_files.is_empty() {
        return Ok(retries);
    }

    let mut locations = vec![default.location()];
    for file in value_files(top, Path::new(&default.folder)).into_iter().filter(|file| is_variable_file(file)) {
        let assignment = Assignment { var_files: vec![relative(&default.folder, &file)], ..default.assignment.clone() };
        let workspace = read(top, &default.folder, assignment, DEFAULT_WORKSPACE)?;
        if workspace.location().is_ok() && !locations.contains(&workspace.location()) {
            locations.push(workspace.location());
            let no_lock = hints.keeps_states && workspace.has_s3_backend() && workspace.lacks_lock();
            retries.push(Retry { var_file: Some(file), no_lock, ..Retry::default() });
        }
    }
    Ok(retries)
}

/// The backends in the files of the nearest folder that has any.
fn backends_in_files(top: &Path, default: &LocalWorkspace) -> Result<Vec<Backend>, String> {
    // The folders above are searched only if the block is incomplete.
    let levels = if missing_backend_setting(default).is_some() { usize::MAX } else { 1 };
    let mut found = Vec::new();
    for level in Path::new(&default.folder).ancestors().take(levels) {
        for file in value_files(top, level).iter().filter(|file| is_backend_file(file)) {
            let workspace = with_backend_file(top, default, file)?;
            if missing_backend_setting(&workspace).is_none() {
                found.push(Backend { environment: environment_of(file, level), workspace });
            }
        }
        if !found.is_empty() {
            break;
        }
    }
    Ok(found)
}

/// What the backend still lacks with the first backend file of the root module, which can have the setting that its block lacks.
fn cause_in_own_file(top: &Path, default: &LocalWorkspace) -> Option<String> {
    if !default.assignment.backend_config.is_empty() {
        return None;
    }
    let file = value_files(top, Path::new(&default.folder)).into_iter().find(|file| is_backend_file(file))?;
    let cause = missing_backend_setting(&with_backend_file(top, default, &file).ok()?)?;
    Some(format!("even with `{}`, {}", file.display(), with_remedy(&cause)))
}

/// The setting without which the backend names no state.
pub(super) fn missing_backend_setting(workspace: &LocalWorkspace) -> Option<Unlocated> {
    match workspace.location() {
        Err(cause @ (Unlocated::Setting(_) | Unlocated::Variable { .. })) => Some(cause),
        _ => None,
    }
}
