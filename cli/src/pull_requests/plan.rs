//! `plangate repo plan`

use std::path::Path;

use plangate_bundle::{Limits, SETTINGS_FILE_NAMES, Source};
use plangate_core::config::repository::RepositorySettings;
use plangate_core::run::Origin;
use plangate_core::types::{Kind, PlanOptions};
use plangate_wire::RunView;

use super::change::Changeset;
use super::report;
use super::results::{self, PlannedWorkspace, Results};
use super::workspaces::{self, RepositoryWorkspace};
use crate::api::Api;
use crate::api::configuration::proposed_workspace;
use crate::api::parallel::in_parallel;
use crate::args::repo::RepoPlan;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert};
use crate::output::console::Console;
use crate::proposals::proposal::{self, Proposal};
use crate::proposals::purpose::Background;
use crate::repository::settings::SettingsFile;
use crate::repository::{assigned_values, included, top};

/// Plans the workspaces that a change touches, and reports the result to the pull request.
///
/// # Errors
/// The change cannot be found, or the API does not respond. A workspace that cannot be planned is a part of the result.
pub(crate) fn plan(api: &Api<'_>, console: &Console, args: &RepoPlan) -> Result<Exit, CliError> {
    let top = top()?;
    let change = Changeset::find(&top, args)?;
    let checked_out = SettingsFile::read(&top)?;
    if change.settings.is_none() && checked_out.is_none() {
        let [name, _] = SETTINGS_FILE_NAMES;
        let next = "it assigns folders to workspaces; see docs/guides/repositories.md";
        return Err(CliError::Usage(format!("the repository has no `{name}`: {next}")));
    }
    // What the pull request itself assigns has no effect before people have merged it.
    let assigning = change.settings.as_ref().map(|file| file.settings.clone()).unwrap_or_default();
    let mut workspaces = workspaces::find(api, &top, &assigning, &change)?;
    // The pull request shows at once what will be planned.
    let (affected, unaffected): (Vec<_>, Vec<_>) = workspaces.iter().partition(|workspace| workspace.is_affected);
    let mut answer = report::send(api, console, &change, (&affected, &unaffected), &[])?;
    for workspace in &mut workspaces {
        workspace.is_affected |=
            answer.iter().flat_map(|answer| &answer.applied).any(|id| workspace.id.as_ref() == Ok(id));
    }
    let (affected, unaffected): (Vec<_>, Vec<_>) = workspaces.iter().partition(|workspace| workspace.is_affected);
    let notices = notices(&top, &change, checked_out.as_ref(), &assigning, &workspaces);
    notices.iter().for_each(|notice| console.note(notice));
    console.note(&format!("the change touches {} of {}", affected.len(), count(workspaces.len() as u64, "workspace")));

    let background = Background::of(&top);
    let include: Vec<String> = checked_out.iter().flat_map(|file| included(&file.settings)).collect();
    let runs = in_parallel(&affected, |workspace| {
        let result = propose(api, console, (&top, &include), workspace, &background, args);
        if let Err(error) = &result {
            console.note(&format!("{}: {error}", inert(workspace.name())));
        }
        result
    });
    if !affected.is_empty() {
        answer = report::send(api, console, &change, (&affected, &unaffected), &runs)?;
    }
    let mut planned: Vec<PlannedWorkspace<'_>> =
        affected.into_iter().zip(runs).map(|(workspace, run)| PlannedWorkspace::new(workspace, run)).collect();
    if !args.no_wait {
        results::follow(api, console, &mut planned, args.interval)?;
    }
    let planned = results::read(api, planned)?;
    let is_published = answer.is_some_and(|answer| answer.published);
    Results { change: &change, is_published, planned, unaffected, notices, is_awaited: !args.no_wait }.print(console)
}

/// Proposes a plan-only run. `repository` is its top, and what every bundle includes.
fn propose(
    api: &Api<'_>,
    console: &Console,
    repository: (&Path, &[String]),
    workspace: &RepositoryWorkspace,
    background: &Background,
    args: &RepoPlan,
) -> Result<RunView, CliError> {
    let id = workspace.id.as_ref().map_err(|reason| CliError::Usage(reason.clone()))?;
    let console = console.about(&inert(workspace.name()));
    let (top, include) = repository;
    if workspace.is_deleted {
        return Err(CliError::Usage(
            "its folder is gone, and it keeps its resources. Destroy them and delete the workspace, or assign the renamed folder to it in `plangate.yaml`".to_owned(),
        ));
    }
    let source = Source::of_repository(top, &workspace.folder, &Limits::default())?.including(include.iter().cloned());
    let values = assigned_values(&source, &workspace.assignment)?;
    let proposal = Proposal {
        source: source.with_values(values),
        workspace: proposed_workspace(api, id.as_str())?,
        kind: Kind::PlanOnly,
        origin: Origin::Ci,
        options: PlanOptions::default(),
        message: None,
        on_behalf_of: args.on_behalf_of.clone(),
        derived_from: None,
    };
    let request = proposal.upload(api, &console, background)?;
    Ok(proposal::send(api, &console, request)?.run)
}

/// What people should know about the settings.
fn notices(
    top: &Path,
    change: &Changeset,
    checked_out: Option<&SettingsFile>,
    assigning: &RepositorySettings,
    workspaces: &[RepositoryWorkspace],
) -> Vec<String> {
    let mut notices = Vec::new();
    if !change.is_merged && checked_out.is_some_and(|file| file.settings.folders != assigning.folders) {
        let name = checked_out.map_or("plangate.yaml", |file| &file.name);
        notices
            .push(format!("`folders` in `{name}` differs from the target branch, and counts as soon as it is merged."));
    }
    let deleted = workspaces.iter().filter(|workspace| workspace.is_deleted || !top.join(&workspace.folder).is_dir());
    notices.extend(deleted.map(|workspace| {
        let (folder, name) = (inert(&workspace.folder), inert(workspace.name()));
        let doubt = if workspace.id.is_ok() { "" } else { ", if it still exists" };
        format!(
            "The folder `{folder}` does not exist, and its workspace `{name}` keeps its resources{doubt}. To destroy them, check out a commit with the folder and use `plangate propose --destroy`. A renamed folder keeps the workspace with `NEW-FOLDER: {name}` under `folders` in `plangate.yaml`."
        )
    }));
    notices
}
