//! The workspaces of a repository, and which of them a change touches.

use std::collections::BTreeSet;
use std::path::Path;

use plangate_api::Document;
use plangate_bundle::{
    EnvironmentValues, Limits, STACK_FILE, STACK_FOLDER, Source, UsageReader, configuration_folders,
};
use plangate_records::migration::MigrationStatus;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::repository::{Assignment, RepositorySettings, plain};
use plangate_terragrunt::read_usage;
use relative_path::RelativePath;

use super::change::Changeset;
use super::new_roots::{folder_of, is_added, is_configuration};
use super::own_settings::Ignored;
use super::repository_workspace::RepositoryWorkspace;
use crate::api::Api;
use crate::api::settings;
use crate::error::CliError;
use crate::format::inert;
use crate::repository::settings::SettingsFile;
use crate::repository::version_files::requested_engines;
use crate::repository::{assigned_values, included};

/// Finds the workspaces of the checkout at `top`, in the order of their folders. `ignored` gets what they lack of its own settings.
///
/// # Errors
/// A folder fits two patterns, or the API does not respond.
pub(super) fn find(
    api: &Api<'_>,
    top: &Path,
    settings: &RepositorySettings,
    change: &Changeset,
    ignored: &mut Ignored,
) -> Result<Vec<RepositoryWorkspace>, CliError> {
    let limits = Limits::default();
    let mut folders: BTreeSet<String> = configuration_folders(top, &limits)?.into_iter().collect();
    let present = folders.clone();
    let removed = change.paths.iter().filter(|path| is_configuration(path) && !top.join(path).exists());
    let removed = removed.map(|path| folder_of(path).to_owned());
    let deleted: BTreeSet<String> = removed.filter(|folder| !present.contains(folder)).collect();
    folders.extend(deleted.iter().cloned());
    // The change can have deleted a folder. Its workspace still has a status.
    folders.extend(
        settings.folders.keys().map(|folder| plain(folder)).filter(|folder| !folder.contains('*')).map(str::to_owned),
    );
    let mut assigned = Vec::new();
    for folder in folders {
        let rule = settings.rule(&folder).map_err(|error| CliError::Usage(error.to_string()))?;
        // A merge can take the entry away with the directory, and leave the workspace with its resources.
        let former = if change.is_merged && deleted.contains(&folder) { change.former.as_ref() } else { None };
        let rule = rule.or_else(|| former?.settings.rule(&folder).ok()?);
        let assignments = rule.into_iter().flat_map(|rule| rule.assignments);
        assigned.extend(assignments.map(|assignment| (folder.clone(), assignment)));
    }
    let documents = documents(api)?;
    let mut found: Vec<RepositoryWorkspace> =
        assigned.into_iter().map(|(folder, assignment)| named(&documents, folder, assignment)).collect();
    if change.paths.iter().any(|path| path.ends_with(STACK_FILE)) {
        found.extend(without_units(&documents, settings, &found));
    }
    let next = SettingsFile::read(top)?.map(|file| file.settings).unwrap_or_default();
    if !change.is_merged && change.settings.is_some() {
        follow_new_entries(api, (top, change), &mut found, &assigned_to(&documents, &present, &next));
    }
    let after_merge = existing(&documents, &present, &next);
    if next.folders != settings.folders {
        // A pattern of the target branch can give a new folder a name that the change corrects.
        found.retain(|one| one.id.is_ok() || after_merge.iter().all(|other| other.folder != one.folder));
    }
    let mut found = follow_renames(found, &deleted, &after_merge);
    if change.is_merged {
        mark_affected(&mut found, top, change)?;
    } else {
        let former = change.former.as_ref().map(|file| file.settings.clone()).unwrap_or_default();
        let [before, after] = [&former, &next].map(|settings| assigned_to(&documents, &present, settings));
        ignored.adopt_values(top, &mut found, &before, &after);
        mark_affected(&mut found, top, change)?;
        ignored.note_removed(&found, &before, &after);
    }
    for workspace in found.iter_mut().filter(|one| deleted.contains(&one.folder)) {
        (workspace.is_affected, workspace.is_deleted) = (workspace.id.is_ok(), true);
    }
    Ok(found)
}

/// Gives the directories that a pull request adds the workspaces of its `own` settings, if none of those has anything to lose: each
/// has no other directory, and no state. The values of such an entry count as far as those of any other.
fn follow_new_entries(
    api: &Api<'_>,
    (top, change): (&Path, &Changeset),
    found: &mut Vec<RepositoryWorkspace>,
    own: &[RepositoryWorkspace],
) {
    for entry in own.chunk_by(|one, next| one.folder == next.folder) {
        let Some(RepositoryWorkspace { folder, .. }) = entry.first() else { continue };
        if entry.iter().all(|one| one.among(found).is_some()) || !is_added(top, change, folder) {
            continue;
        }
        let is_free = |one: &RepositoryWorkspace| {
            found.iter().all(|other| other.id != one.id || other.folder == *folder) && is_empty(api, change, one)
        };
        if !entry.iter().all(is_free) {
            continue;
        }

        found.retain(|one| one.folder != *folder);
        found.extend(entry.iter().map(|one| {
            let Assignment { workspace, backend_config, .. } = one.assignment.clone();
            let assignment = Assignment { workspace, backend_config, ..Assignment::default() };
            named(one.document.as_slice(), folder.clone(), assignment)
        }));
    }
}

/// Whether a workspace does not exist yet, or has no state but what this pull request has applied.
fn is_empty(api: &Api<'_>, change: &Changeset, workspace: &RepositoryWorkspace) -> bool {
    let Ok(id) = &workspace.id else { return true };
    settings::document(api, DocumentKind::Workspace, id.as_str()).is_ok_and(|answer| {
        let Document { known, lock, migration, .. } = answer.document;
        let has_state = known.and_then(|known| known.seen?.state.digest()).is_some();
        let holder = lock.and_then(|lock| lock.reserved_for);
        let is_own = holder.zip(change.open_pull_request()).is_some_and(|(holder, own)| holder.is_same(own));
        is_own || (!has_state && matches!(migration, None | Some(MigrationStatus::Beside)))
    })
}

/// The workspaces that the first `settings` of a repository name. They have no folder before the merge.
pub(super) fn upcoming(
    api: &Api<'_>,
    top: &Path,
    settings: &RepositorySettings,
) -> Result<Vec<RepositoryWorkspace>, CliError> {
    let folders = configuration_folders(top, &Limits::default())?.into_iter().collect();
    let workspaces = existing(&documents(api)?, &folders, settings).into_iter();
    Ok(workspaces.map(|workspace| RepositoryWorkspace { folder: String::new(), ..workspace }).collect())
}

fn documents(api: &Api<'_>) -> Result<Vec<Document>, CliError> {
    match settings::all(api, DocumentKind::Workspace) {
        // The caller may propose without the permission to read.
        Err(CliError::Refused(_)) => Ok(Vec::new()),
        documents => documents,
    }
}

/// The workspaces that `settings` assign to `folders`, as far as they exist.
fn existing(
    documents: &[Document],
    folders: &BTreeSet<String>,
    settings: &RepositorySettings,
) -> Vec<RepositoryWorkspace> {
    assigned_to(documents, folders, settings).into_iter().filter(|workspace| workspace.id.is_ok()).collect()
}

/// The workspaces that `settings` assign to `folders`.
fn assigned_to(
    documents: &[Document],
    folders: &BTreeSet<String>,
    settings: &RepositorySettings,
) -> Vec<RepositoryWorkspace> {
    let mut found = Vec::new();
    for folder in folders {
        let assignments = settings.rule(folder).ok().flatten().into_iter().flat_map(|rule| rule.assignments);
        found.extend(assignments.map(|assignment| named(documents, folder.clone(), assignment)));
    }
    found
}

/// The workspaces that fit a pattern for the units of a stack, and that have no folder. No diff shows that a stack has lost a unit.
fn without_units(
    documents: &[Document],
    settings: &RepositorySettings,
    found: &[RepositoryWorkspace],
) -> Vec<RepositoryWorkspace> {
    let mut missing = Vec::new();
    let patterns = settings.folders.keys().map(|pattern| plain(pattern));
    for pattern in patterns.filter(|pattern| pattern.contains(STACK_FOLDER) && pattern.matches('*').count() == 1) {
        // As a folder, the pattern keeps its `*` in the names of its workspaces.
        for assignment in settings.rule(pattern).ok().flatten().into_iter().flat_map(|rule| rule.assignments) {
            let Some((start, end)) = assignment.workspace.split_once('*') else { continue };
            for name in documents.iter().filter_map(|document| document.spec.get("name")?.as_str()) {
                let Some(unit) = name.strip_prefix(start).and_then(|rest| rest.strip_suffix(end)) else { continue };
                let assignment = Assignment { workspace: name.to_owned(), ..Assignment::default() };
                missing.push(named(documents, pattern.replace('*', unit), assignment));
            }
        }
    }
    missing.retain(|workspace| found.iter().all(|other| other.id != workspace.id && other.folder != workspace.folder));
    missing.retain(|workspace| {
        settings.rule(&workspace.folder).ok().flatten().is_some_and(|rule| !rule.assignments.is_empty())
    });
    missing
}

/// Moves the workspaces of `deleted` folders to those that the change assigns to them.
///
/// Other assignments of a change count only after its merge. These give it nothing that it could not get by writing the same files
/// into the old folder. The order stays that of the target branch.
fn follow_renames(
    mut found: Vec<RepositoryWorkspace>,
    deleted: &BTreeSet<String>,
    after_merge: &[RepositoryWorkspace],
) -> Vec<RepositoryWorkspace> {
    let gone: Vec<_> = found.extract_if(.., |one| deleted.contains(&one.folder)).collect();
    for mut workspace in gone {
        // With several folders, it stays deleted: none of them is known to be meant.
        if let [renamed] = Vec::from_iter(after_merge.iter().filter(|one| one.id == workspace.id)).as_slice() {
            if found.iter().any(|one| one.id == renamed.id && one.folder == renamed.folder) {
                continue;
            }
            workspace.former_folder = Some(std::mem::replace(&mut workspace.folder, renamed.folder.clone()));
        }
        found.push(workspace);
    }
    found.sort_by(|one, other| one.folder.cmp(&other.folder));
    found
}

fn named(documents: &[Document], folder: String, assignment: Assignment) -> RepositoryWorkspace {
    let name = assignment.workspace.as_str();
    let has_name = |document: &&Document| document.spec.get("name").and_then(|name| name.as_str()) == Some(name);
    let document = documents.iter().find(|document| document.id == name).or_else(|| documents.iter().find(has_name));
    let id = match document {
        Some(document) => document.id.parse().map_err(|_| "plangate's API returned an invalid ID for this workspace, so it cannot be planned. Your files are not the cause: report this to your plangate administrators".to_owned()),
        None => name.parse().map_err(|_| {
            format!(
                "workspace `{}` does not exist, or the pipeline is not allowed to read it; see `plangate workspace list`",
                inert(name)
            )
        }),
    };
    RepositoryWorkspace {
        folder,
        id,
        document: document.cloned(),
        assignment,
        dependencies: BTreeSet::new(),
        remote_callers: Vec::new(),
        is_affected: false,
        built_inputs: BTreeSet::new(),
        is_in_doubt: false,
        uploaded: None,
        is_deleted: false,
        is_of_other_branch: false,
        former_folder: None,
    }
}

/// Whether the change alters the `backend_config` of a folder. In side-by-side mode, the other tool then applies to another state.
fn changes_backend(folder: &str, change: &Changeset, before: &RepositorySettings, after: &RepositorySettings) -> bool {
    let [before, after] = [before, after].map(|settings| {
        let assignments = settings.rule(folder).ok().flatten().into_iter().flat_map(|rule| rule.assignments);
        Vec::from_iter(assignments.flat_map(|assignment| assignment.backend_config))
    });
    let mut files = after.iter().map(|entry| RelativePath::new(folder).join_normalized(entry).into_string());
    before != after || files.any(|file| change.paths.contains(&file))
}

/// Marks the workspaces that the change touches, or may touch through files that no diff shows.
fn mark_affected(workspaces: &mut [RepositoryWorkspace], top: &Path, change: &Changeset) -> Result<(), CliError> {
    let limits = Limits::default();
    let mut reader = UsageReader::new(top, &limits)?;
    let settings = SettingsFile::read(top)?.map(|file| file.settings).unwrap_or_default();
    let former = change.former.as_ref().map(|file| file.settings.clone()).unwrap_or_default();
    // Every bundle gets these files, and can get these values.
    let is_included_anew = settings.include != former.include || settings.public_env().ne(former.public_env());
    for workspace in workspaces {
        let folder = &workspace.folder;
        if !top.join(folder).is_dir() {
            continue;
        }
        let is_assigned_anew = change.is_merged && {
            let rule = former.rule(folder).ok().flatten();
            // These change no plan.
            let Assignment { after, backend_config, .. } = &workspace.assignment;
            let mut former = rule.into_iter().flat_map(|rule| rule.assignments);
            !former.any(|former| {
                Assignment { after: after.clone(), backend_config: backend_config.clone(), ..former }
                    == workspace.assignment
            })
        };
        let source = Source::of_repository(top, folder, &limits)?.including(included(&settings));
        let fixed = workspace
            .document
            .as_ref()
            .and_then(|document| serde_json::from_value(document.spec.get("variables")?.clone()).ok());
        let source = match assigned_values(&source, &workspace.assignment) {
            Ok(values) => source.with_values(values).with_variable_files(workspace.var_files()),
            // The change can have deleted one of the files.
            Err(_) => {
                source.with_variable_files([workspace.assignment.var_files.clone(), workspace.var_files()].concat())
            }
        };
        let source = source.with_workspace_values(fixed.unwrap_or_default());
        let source = source.with_settings(&settings).with_env(workspace.assignment.env.clone());
        // They can decide which files are read. The bundle names what is refused.
        let public = EnvironmentValues::of(&source, &[], None, &limits).unwrap_or_default();
        let source = source.with_weaker_values(public.values);
        let is_touched = match read_usage(&mut reader, &source) {
            Ok(usage) => {
                workspace.dependencies.clone_from(&usage.dependencies);
                workspace.remote_callers.clone_from(&usage.remote_callers);
                workspace.built_inputs = reader.untracked_inputs(&usage);
                let is_unit = top.join(folder).join("terragrunt.hcl").is_file();
                change.paths.iter().any(|path| usage.includes(path))
                    || is_unit && change.is_merged && settings.terragrunt != former.terragrunt
            }
            // It cannot be planned, and its bundle names the cause.
            Err(_) => !change.paths.is_empty(),
        };
        workspace.is_affected |=
            is_included_anew || is_assigned_anew || is_touched || workspace.former_folder.is_some();
        workspace.is_affected |= workspace.shares_state() && changes_backend(folder, change, &former, &settings);
        workspace.is_affected |= asks_for_other_engine(workspace, top, change);
        workspace.is_in_doubt = !workspace.is_affected && !workspace.built_inputs.is_empty();
        workspace.is_affected |= workspace.is_in_doubt;
    }
    Ok(())
}

/// Whether the change edits a version file, which then asks for another engine than the workspace's. Only a plan can say so.
fn asks_for_other_engine(workspace: &RepositoryWorkspace, top: &Path, change: &Changeset) -> bool {
    let Some(engine) = workspace.document.as_ref().and_then(|document| document.spec.get("engine")) else {
        return false;
    };
    let [name, version] =
        ["name", "version"].map(|field| engine.get(field).and_then(|one| one.as_str()).unwrap_or_default());
    let requested = requested_engines(top, &workspace.folder);
    requested.iter().any(|one| change.paths.contains(&one.file))
        && !requested.iter().any(|one| one.is_met_by(name, version))
}
