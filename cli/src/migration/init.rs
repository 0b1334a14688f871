//! `plangate repo init`

mod accounts;
mod in_place;
mod locations;
mod new_roots;
mod plan_reads;
mod programs;
mod report;
mod survey;
mod unused;

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::RepositoryName;
use plangate_bundle::{Backend, Git, SETTINGS_FILE_NAMES, Source};
use plangate_files::yaml;
use plangate_records::settings::repository::Assignment;

use self::survey::{Inputs, Survey};
use super::assignments;
use super::deployment::{Common, Deployment};
use super::hints::Hints;
use super::layers::Layers;
use super::local_workspace::LocalWorkspace;
use super::readers::Readers;
use super::selection::{Selection, in_repository};
use crate::args::repo::RepoInit;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::text_file::{invalid, read_text};
use crate::format::inert;
use crate::output::console::Console;
use crate::repository::settings::{self, SettingsFile};
use crate::repository::shown;
use crate::repository::top;

/// Writes the workspaces of the repository around the current folder into `plangate.yaml` and the settings of the deployment.
///
/// # Errors
/// One of the files is invalid or cannot be written.
pub(crate) fn init(console: &Console, args: &RepoInit) -> Result<Exit, CliError> {
    let (top, [name, _]) = (top()?, SETTINGS_FILE_NAMES);
    let file = SettingsFile::read(&top)?.map_or_else(|| SettingsFile::parse(name, b""), Ok)?;
    let (deployment, selection) = (Deployment::read(&args.settings)?, Selection::new(&top, &args.folders)?);
    if (args.end_beside || args.seal_state) && !deployment.has_workspaces() {
        let path = inert(&args.settings.to_string_lossy());
        return Err(CliError::Usage(format!(
            "`{path}` has no workspaces: pass the settings file of your installation with `--settings`"
        )));
    }
    let repository: Option<RepositoryName> =
        Git::new(&top).text(&["ls-remote", "--get-url"]).and_then(|address| address.parse().ok());
    let hints = hints(&top, args)?;
    let inputs =
        Inputs { top: &top, file: &file, deployment: &deployment, selection: &selection, hints: &hints, args, console };
    let own = Source::alone(&top).own_top_folder();
    let own = repository.as_ref().and_then(|name| name.as_str().rsplit('/').next()).unwrap_or(&own);
    let survey = Survey::of(&inputs, own)?;

    let workspaces = [survey.assigned.as_slice(), &survey.new].concat();
    let keeps_state =
        |one: &LocalWorkspace| one.kept.is_some() || (deployment.backend(one.name()).is_some() && !args.seal_state);
    let mut readers = Readers::of(&workspaces, keeps_state);
    readers.notes.extend(programs::note(&inputs, &survey));
    readers.notes.extend(survey.notes.iter().cloned());
    readers.notes.extend(accounts::notes(&workspaces, &deployment, &selection));
    // The settings have workspaces by name. One that is assigned by its id exists, and is written elsewhere.
    let (by_id, by_name): (Vec<&LocalWorkspace>, Vec<&LocalWorkspace>) =
        workspaces.iter().partition(|workspace| workspace.name().parse::<WorkspaceId>().is_ok());
    let graph = readers.graph();
    for (name, sources) in by_id.iter().filter_map(|workspace| graph.get_key_value(workspace.name())) {
        if !sources.is_empty() || graph.values().any(|sources| sources.contains(name)) {
            let note = format!(
                "`{name}` is assigned by its id, so `repo init` cannot update its settings: add `reads` and `output_readers` to the workspace yourself"
            );
            readers.notes.insert((file.name.clone(), note));
        }
    }
    readers.notes.extend(Layers::of(graph).cycles.into_iter().map(|cycle| ("reads".to_owned(), cycle)));

    let is_missed =
        |one: &&&LocalWorkspace| args.beside && selection.covers(&one.folder) && deployment.can_apply(one.name());
    for workspace in by_name.iter().filter(is_missed) {
        let note = format!(
            "`{}` is already in the settings file, so `--beside` does not make it plan-only and it can still apply",
            workspace.name()
        );
        readers.notes.insert((shown(&workspace.folder).to_owned(), note));
    }

    let mut unused = unused::options(&inputs, &survey);
    let is_complete = survey.left_out.is_empty() && unused.is_empty();
    let mut parameters = Vec::new();
    for (option, parameter, arns) in
        [("--apply-policy", "ApplyPolicyArns", &args.apply_policy), ("--adopter", "AdoptPrincipalArns", &args.adopter)]
    {
        if !arns.is_empty() {
            let value = arns.join(",");
            unused.extend(unused::parameter(&inputs, &survey, option, parameter, &value));
            parameters.push((parameter, value));
        }
    }
    unused.extend(unused::of_atlantis(&survey));
    unused.extend(unused::value_files(&inputs, &survey));

    let roots = new_roots::find(&inputs, &by_name);
    let are_new = if args.dry_run { None } else { new_roots::ask(console, &roots)? };
    for root in &roots {
        readers.notes.insert((shown(&root.folder).to_owned(), new_roots::note(are_new).to_owned()));
    }

    let plan_reads = plan_reads::fill(&inputs, &by_name, &mut readers);
    let common = Common {
        plan_reads: &plan_reads,
        are_new,
        top: &top,
        corrections: &survey.corrections,
        repository: repository.as_ref(),
        parameters,
        selection: &selection,
        engines: &survey.engines,
        args,
    };
    let settings = deployment.with(&by_name, &readers, &common)?;
    let files =
        [(top.join(&file.name), assignments_text(&top, &file, &survey.new)?), (args.settings.clone(), settings)];
    let changed = files.into_iter().filter_map(|(path, text)| Some((path, text?)));
    let written = if args.dry_run { Vec::new() } else { write_all(changed)? };
    report::Report::new(&inputs, &survey, &readers, &plan_reads, &unused, &written).print(
        console,
        args,
        deployment.is_complete(),
    )?;
    Ok(if is_complete { Exit::Success } else { Exit::Refused })
}

fn hints(top: &Path, args: &RepoInit) -> Result<Hints, CliError> {
    let mut hints =
        Hints { engine_workspaces: args.engine_workspace.clone(), keeps_states: args.keep_state, ..Hints::default() };
    hints.engine_workspaces.sort();
    hints.engine_workspaces.dedup();
    hints.var_files = args.var_file.iter().map(|file| in_repository(top, file)).collect::<Result<_, _>>()?;
    for entry in &args.backend_config {
        match entry.split_once('=') {
            None => hints.backend_files.push(in_repository(top, Path::new(entry))?),
            Some((name, _)) if Backend::is_public(name) => hints.backend_settings.push(entry.clone()),
            Some((name, _)) => {
                let next =
                    "put it in a backend configuration file, or set it in the environment when you run `repo adopt`";
                return Err(CliError::Usage(format!(
                    "the backend setting `{}` could be a credential, so it is not written to `plangate.yaml`: {next}",
                    inert(name)
                )));
            }
        }
    }
    Ok(hints)
}

/// The text of `plangate.yaml` with the `new` workspaces, if there are any.
fn assignments_text(top: &Path, file: &SettingsFile, new: &[LocalWorkspace]) -> Result<Option<String>, CliError> {
    if new.is_empty() {
        return Ok(None);
    }
    let mut folders: BTreeMap<String, Vec<Assignment>> = BTreeMap::new();
    for workspace in new {
        folders.entry(shown(&workspace.folder).to_owned()).or_default().push(workspace.assignment.clone());
    }
    let path = top.join(&file.name);
    let text = if path.exists() { read_text(&path, settings::LIMIT)? } else { Vec::new() };
    let text = yaml::utf8(text).map_err(|error| invalid(&path, error))?;
    assignments::added(file, &text, folders).map(Some)
}

/// Replaces files. All are prepared first, so that an error leaves them as they were.
fn write_all(files: impl Iterator<Item = (PathBuf, String)>) -> Result<Vec<PathBuf>, CliError> {
    let failed = |path: &Path, source| CliError::Write { path: inert(&path.to_string_lossy()), source };
    let prepare = |path: &Path, text: &str| {
        let real = fs::canonicalize(path).or_else(|_| std::path::absolute(path))?;
        let permissions =
            fs::metadata(&real).map_or_else(|_| PermissionsExt::from_mode(0o644), |file| file.permissions());
        let fresh = tempfile::Builder::new().permissions(permissions).tempfile_in(real.parent().unwrap_or(&real))?;
        fs::write(&fresh, text).map(|()| (fresh, real))
    };
    let prepared = files.map(|(path, text)| Ok((prepare(&path, &text).map_err(|error| failed(&path, error))?, path)));
    let prepared = prepared.collect::<Result<Vec<_>, CliError>>()?.into_iter();
    prepared
        .map(|((fresh, real), path)| fresh.persist(real).map_err(|error| failed(&path, error.error)).map(|_| path))
        .collect()
}
