//! Works out the workspaces of a root module: one for each project of Atlantis, or else for each backend and each engine workspace.

use std::path::Path;

use plangate_bundle::DEFAULT_WORKSPACE;
use plangate_records::settings::repository;

use super::atlantis::Project;
use super::backend_search::{Backend, backends, missing_backend_setting, read};
use super::hints::Hints;
use super::left_out::{LeftOut, Retry};
use super::local_workspace::{LocalWorkspace, listed};
use super::location::LOCAL_WORKSPACES;
use super::state_bucket;
use super::value_files::{has_siblings, names_in, variable_files_of};

/// The workspaces of the root module in `folder`. Each is named only by the suffix that distinguishes it.
///
/// # Errors
/// What is not known, and how to give it.
pub(super) fn workspaces(
    top: &Path,
    folder: &str,
    projects: &[&Project],
    hints: &Hints,
    is_named: bool,
) -> Result<Vec<LocalWorkspace>, LeftOut> {
    if repository::plain(folder) != folder || folder.contains('*') {
        return Err("`plangate.yaml` cannot list a directory whose name contains `*` or starts or ends with a space: rename the directory".to_owned().into());
    }
    let is_overruled = is_named && hints.name_states();
    if !projects.is_empty() && !is_overruled {
        let found = of_projects(top, projects, hints)?;
        // Otherwise a workflow on the server completes the backend, perhaps with files that can be found.
        if found.iter().all(|one| one.unit_sources.is_some() || missing_backend_setting(one).is_none()) {
            return Ok(found);
        }
    }
    let default = read(top, folder, hints.assignment(folder), DEFAULT_WORKSPACE)?;
    let backends = backends(top, default, hints, is_named)?;
    let names = engine_workspaces_of_each(top, &backends, hints, is_named)?;
    let mut found = Vec::new();
    for (backend, engine_workspaces) in backends.iter().zip(names) {
        for engine_workspace in engine_workspaces {
            let mut assignment = backend.workspace.assignment.clone();
            for file in variable_files_of(top, folder, &[&backend.environment, &engine_workspace]) {
                if !assignment.var_files.contains(&file) {
                    assignment.var_files.push(file);
                }
            }
            let mut name = Vec::new();
            if backends.len() > 1 || hints.backend_files.last().is_some_and(|file| has_siblings(top, file)) {
                name.push(backend.environment.as_str());
            }
            if engine_workspace != DEFAULT_WORKSPACE {
                name.push(engine_workspace.as_str());
            }
            assignment.workspace = name.join("-");
            found.push(read(top, folder, assignment, &engine_workspace)?);
        }
    }
    Ok(found)
}

/// One workspace for each project.
pub(super) fn of_projects(top: &Path, projects: &[&Project], hints: &Hints) -> Result<Vec<LocalWorkspace>, String> {
    let mut found = Vec::new();
    for project in projects {
        if project.has_unknown_backend {
            return Err(format!(
                "the workflow of the Atlantis project `{}` has a `-backend-config` that is computed or is not a file in the repository: run \
                 `plangate repo init DIRECTORY` for this project with `--backend-config`",
                project.label()
            ));
        }
        let mut assignment = hints.assignment(&project.folder);
        assignment.var_files.retain(|file| !project.var_files.contains(file));
        assignment.var_files.splice(0..0, project.var_files.iter().cloned());
        if !project.backend_config.is_empty() {
            assignment.backend_config.clone_from(&project.backend_config);
        }
        if project.engine_workspace != DEFAULT_WORKSPACE {
            assignment.workspace.clone_from(&project.engine_workspace);
        }
        found.push(read(top, &project.folder, assignment, &project.engine_workspace)?);
    }
    Ok(found)
}

/// The engine workspaces of each backend of a folder. If one has to be confirmed, the whole folder waits.
fn engine_workspaces_of_each(
    top: &Path,
    backends: &[Backend],
    hints: &Hints,
    is_named: bool,
) -> Result<Vec<Vec<String>>, LeftOut> {
    let mut cause = None;
    let mut all = Vec::new();
    for backend in backends {
        all.push(match engine_workspaces(top, &backend.workspace, hints, is_named) {
            Ok(names) => names,
            Err(left_out) if left_out.retries.is_empty() => return Err(left_out),
            Err(left_out) => {
                cause = Some(left_out.cause);
                left_out.retries.into_iter().flat_map(|retry| retry.engine_workspaces).collect()
            }
        });
    }
    let Some(cause) = cause else { return Ok(all) };

    let are_alike = all.iter().all(|names| Some(names) == all.first());
    let retries = backends.iter().zip(all).map(|(backend, engine_workspaces)| Retry {
        backend_file: if are_alike { None } else { backend.file() },
        var_file: None,
        engine_workspaces,
        no_lock: backends.iter().any(|one| one.workspace.lacks_lock()),
    });
    let mut retries: Vec<Retry> = retries.collect();
    retries.dedup();
    Err(LeftOut { cause, retries })
}

/// The engine workspaces of a folder. Only its backend has their list, unless that is `local`.
pub(super) fn engine_workspaces(
    top: &Path,
    workspace: &LocalWorkspace,
    hints: &Hints,
    is_named: bool,
) -> Result<Vec<String>, LeftOut> {
    let backend = &workspace.root.backend;
    let folder = top.join(&workspace.folder);
    let mut names = if backend.kind == "local" { names_in(&folder.join(LOCAL_WORKSPACES)) } else { Vec::new() };
    names.retain(|name| folder.join(LOCAL_WORKSPACES).join(name).is_dir());
    let has_several = workspace.root.reads_workspace
        || !names.is_empty()
        || backend.config.contains_key("workspace_key_prefix")
        || backend.config.get("workspaces").is_some_and(|workspaces| workspaces.get("name").is_none());
    // With one backend, `env/staging.tfvars` and `env/production.tfvars` show that these are meant for this folder.
    let has_values = |name: &String| !variable_files_of(top, &workspace.folder, &[name]).is_empty();
    let mut others = hints.engine_workspaces.iter().filter(|name| *name != DEFAULT_WORKSPACE).peekable();
    let has_files = workspace.assignment.backend_config.is_empty() && others.peek().is_some() && others.all(has_values);
    let is_meant = !hints.engine_workspaces.is_empty() && (has_several || has_files || is_named);
    let stored =
        if hints.keeps_states && !(is_meant && is_named) { state_bucket::engine_workspaces(workspace) } else { None };
    // The options of a directory also reach those below it, which can have other workspaces.
    let has_others =
        |stored: &Vec<String>| !stored.is_empty() && hints.engine_workspaces.iter().any(|name| !stored.contains(name));
    if is_meant && !stored.as_ref().is_some_and(has_others) {
        return Ok(hints.engine_workspaces.clone());
    }
    // With a prefix for the others, `default` is hardly meant.
    if let Some(stored) =
        stored.filter(|stored| !stored.is_empty() || !backend.config.contains_key("workspace_key_prefix"))
    {
        return of_bucket(stored, has_several);
    }
    if has_several && names.is_empty() {
        let next = "pass `--engine-workspace NAME` for each one that has a state, including `default` (`terraform workspace list` or `tofu \
             workspace list` shows them)";
        return Err(format!("the root module uses OpenTofu/Terraform workspaces: {next}").into());
    }
    if names.is_empty() || folder.join("terraform.tfstate").exists() {
        names.insert(0, DEFAULT_WORKSPACE.to_owned());
    }
    Ok(names)
}

/// Decides by the engine workspaces that have a state. Some can be short-lived, so a person confirms any but the default.
fn of_bucket(stored: Vec<String>, has_several: bool) -> Result<Vec<String>, LeftOut> {
    let default = vec![DEFAULT_WORKSPACE.to_owned()];
    if stored == default || (!has_several && (stored.is_empty() || stored.starts_with(&default))) {
        return Ok(default);
    }

    let (found, engine_workspaces) = if stored.is_empty() {
        ("none has a state yet".to_owned(), default)
    } else {
        (format!("these have a state: {}", listed(stored.iter().map(String::as_str))), stored)
    };
    let cause = format!(
        "the root module uses OpenTofu/Terraform workspaces, and {found}. Pass `--engine-workspace NAME` for each that plangate is to apply"
    );
    Err(LeftOut { cause, retries: vec![Retry { engine_workspaces, ..Retry::default() }] })
}
