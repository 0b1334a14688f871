//! `plangate repo plan` and `plangate repo propose`

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use plangate_base::types::{Kind, PlanOptions};
use plangate_bundle::{Limits, SETTINGS_FILE_NAMES, STACK_FOLDER, Source, configuration_folders};
use plangate_records::config::repository::{RepositorySettings, fits, plain};
use plangate_records::pull_request::status::observing_notice;
use plangate_records::run::Origin;
use plangate_wire::{ProposeRequest, ReportedResult, RunView};

use super::change::Changeset;
use super::order::Order;
use super::other_branches;
use super::public_env;
use super::report;
use super::results::{self, PlannedWorkspace, Results};
use super::uploads::{self, Progress};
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
use crate::proposals::terragrunt::generate_stacks;
use crate::repository::settings::SettingsFile;
use crate::repository::{assigned_values, included, top};

/// A checkout with its change.
struct Checkout {
    top: PathBuf,
    change: Changeset,
    /// Its own settings.
    settings: Option<SettingsFile>,
    /// The settings that count. What a pull request itself assigns has no effect before people have merged it.
    assigning: RepositorySettings,
    workspaces: Vec<RepositoryWorkspace>,
}

impl Checkout {
    fn read(api: &Api<'_>, console: &Console, args: &RepoPlan) -> Result<Self, CliError> {
        let top = top()?;
        let change = Changeset::find(&top, args)?;
        let mut settings = SettingsFile::read(&top)?;
        if change.settings.is_none() && settings.is_none() {
            let [name, _] = SETTINGS_FILE_NAMES;
            let next = "this file assigns directories to workspaces; see docs/guides/workspaces.md#assign-directories-to-workspaces";
            return Err(CliError::Usage(format!("the repository has no `{name}`: {next}")));
        }
        let assigning = change.settings.as_ref().map(|file| file.settings.clone()).unwrap_or_default();
        if let Some(own) = settings.as_mut().filter(|_| !change.is_merged) {
            public_env::restrict(console, &mut own.settings, &assigning, |name| std::env::var_os(name).is_some());
        }
        generate_stacks(&stack_units(&top, &assigning)?, console)?;
        let workspaces = workspaces::find(api, &top, &assigning, &change)?;
        Ok(Self { top, change, settings, assigning, workspaces })
    }

    /// Prints and returns what people should know.
    fn introduce(&self, console: &Console) -> Vec<String> {
        let notices = notices(&self.top, &self.change, self.settings.as_ref(), &self.assigning, &self.workspaces);
        notices.iter().for_each(|notice| console.note(notice));
        let affected = self.workspaces.iter().filter(|workspace| workspace.is_affected).count();
        console.note(&format!("the change touches {affected} of {}", count(self.workspaces.len() as u64, "workspace")));
        notices
    }

    fn partition(&self) -> (Vec<&RepositoryWorkspace>, Vec<&RepositoryWorkspace>) {
        self.workspaces.iter().partition(|workspace| workspace.is_affected)
    }

    /// Uploads the bundle of a workspace. Returns the request that creates its run.
    fn upload(
        &self,
        api: &Api<'_>,
        console: &Console,
        workspace: &RepositoryWorkspace,
        (kind, background): (Kind, &Background),
        args: &RepoPlan,
    ) -> Result<ProposeRequest, CliError> {
        let id = workspace.id.as_ref().map_err(|reason| CliError::Usage(reason.clone()))?;
        if workspace.is_deleted {
            return Err(CliError::Usage(
                "the workspace's directory was deleted, but its resources still exist. Destroy them and delete the workspace, or, if the \
                 directory was renamed, assign the new directory to the workspace in `plangate.yaml`".to_owned(),
            ));
        }
        let include = self.settings.iter().flat_map(|file| included(&file.settings));
        let source = Source::of_repository(&self.top, &workspace.folder, &Limits::default())?.including(include);
        let source = self.settings.iter().fold(source, |source, file| source.with_settings(&file.settings));
        let values = assigned_values(&source, &workspace.assignment)?;
        let proposal = Proposal {
            source: source.with_values(values).with_env(workspace.assignment.env.clone()),
            workspace: proposed_workspace(api, id.as_str())?,
            kind,
            origin: if kind == Kind::PlanOnly || args.on_behalf_of.is_some() { Origin::Ci } else { Origin::Person },
            options: PlanOptions::default(),
            message: None,
            on_behalf_of: args.on_behalf_of.clone(),
            derived_from: None,
        };
        proposal.upload(api, &console.about(&inert(workspace.name())), background)
    }
}

/// The folders of `settings` that can be units of a stack. A fresh checkout does not have them.
fn stack_units(top: &Path, settings: &RepositorySettings) -> Result<Vec<PathBuf>, CliError> {
    let named = Vec::from_iter(settings.folders.keys().filter_map(|folder| plain(folder).split_once(STACK_FOLDER)));
    if named.is_empty() {
        return Ok(Vec::new());
    }
    let mut stacks = configuration_folders(top, &Limits::default())?;
    stacks.retain(|folder| named.iter().any(|(stack, _)| fits(plain(stack), folder)));
    Ok(stacks.iter().map(|stack| top.join(stack).join(STACK_FOLDER)).collect())
}

/// Plans the workspaces that a change touches, and reports the result to the pull request.
///
/// # Errors
/// The change cannot be found, its order has a cycle, or the API does not respond. A workspace that cannot be planned is a part of the result.
pub(crate) fn plan(api: &Api<'_>, console: &Console, args: &RepoPlan) -> Result<Exit, CliError> {
    let mut checkout = Checkout::read(api, console, args)?;
    if let Some(push) = &checkout.change.push {
        other_branches::leave_out(api, push, &mut checkout.workspaces)?;
    }
    // Without a report, the check of the pull request that adds the settings would never end.
    let upcoming = match (&checkout.change.settings, &checkout.settings) {
        (None, Some(first)) if !checkout.change.is_merged => workspaces::upcoming(api, &checkout.top, &first.settings)?,
        _ => Vec::new(),
    };
    let report = |checkout: &Checkout, results: &[ReportedResult]| {
        let ((affected, mut unaffected), order) = (checkout.partition(), Order::of(&checkout.workspaces)?);
        unaffected.extend(&upcoming);
        order.of_change()?;
        report::send(api, console, &checkout.change, &order, (&affected, &unaffected), results)
    };
    // The pull request shows at once what will be planned.
    let mut answer = report(&checkout, &[])?;
    for workspace in &mut checkout.workspaces {
        workspace.is_affected |=
            answer.iter().flat_map(|answer| &answer.applied).any(|id| workspace.id.as_ref() == Ok(id));
    }
    let notices = checkout.introduce(console);
    let ((affected, unaffected), background) = (checkout.partition(), Background::of(&checkout.top));
    let undecided = answer.as_ref().filter(|_| uploads::is_wanted(args)).map_or(&[][..], |answer| &answer.undecided);
    let progress = in_parallel(&affected, |workspace| {
        match checkout.upload(api, console, workspace, (Kind::PlanOnly, &background), args) {
            Ok(request) if undecided.contains(&request.workspace) => Progress::Uploaded(Box::new(request)),
            request => Progress::Planned(Box::new(send(api, console, workspace, request))),
        }
    });
    let mut results: Vec<ReportedResult> = progress.iter().map(Progress::result).collect();
    let applies = match progress.iter().any(|one| matches!(one, Progress::Uploaded(_))) {
        true => uploads::await_applies(args, || report(&checkout, &results))?,
        false => BTreeMap::new(),
    };
    let mut runs = Vec::new();
    for ((workspace, progress), result) in affected.iter().zip(progress).zip(&mut results) {
        runs.push(match progress {
            Progress::Planned(run) => *run,
            Progress::Uploaded(request) => match uploads::apply_of(api, &applies, &request)? {
                Some(apply) => {
                    console.note(&format!(
                        "{}: the merge already started a run that can be applied, {}",
                        inert(workspace.name()),
                        apply.run.id
                    ));
                    Ok(apply)
                }
                None => {
                    let run = send(api, console, workspace, Ok(*request));
                    *result = report::result(&run);
                    run
                }
            },
        });
    }
    if !affected.is_empty() {
        answer = report(&checkout, &results)?;
    }
    let order = Order::of(&checkout.workspaces)?.of_change()?;
    let earlier = |workspace: &RepositoryWorkspace| {
        let places = order.iter().filter(|(one, _)| std::ptr::eq(*one, workspace)).flat_map(|(_, earlier)| earlier);
        places.filter_map(|place| Some(order.get(*place)?.0)).collect()
    };
    let planned = affected.into_iter().zip(runs).map(|(one, run)| PlannedWorkspace::of_plan(one, earlier(one), run));
    let planned = results::awaited(api, console, planned.collect(), args)?;
    let is_published = answer.is_some_and(|answer| answer.published);
    Results { change: &checkout.change, is_published, planned, unaffected, notices, is_awaited: !args.no_wait }
        .print(console)
}

/// Proposes to apply the workspaces that a change touches. Each run comes after those of the workspaces before it.
///
/// # Errors
/// As [`plan`].
pub(crate) fn propose(api: &Api<'_>, console: &Console, args: &RepoPlan) -> Result<Exit, CliError> {
    let checkout = Checkout::read(api, console, args)?;
    let order = Order::of(&checkout.workspaces)?.of_change()?;
    let (notices, background) = (checkout.introduce(console), Background::of(&checkout.top));
    let requests =
        in_parallel(&order, |(one, _)| checkout.upload(api, console, one, (Kind::Applicable, &background), args));
    let mut planned: Vec<PlannedWorkspace<'_>> = Vec::new();
    for ((workspace, places), request) in order.iter().zip(requests) {
        let earlier = places.iter().filter_map(|place| planned.get(*place));
        let after = earlier.clone().map(PlannedWorkspace::awaitable).collect::<Result<_, _>>();
        let run =
            send(api, console, workspace, request.and_then(|request| Ok(ProposeRequest { after: after?, ..request })));
        planned.push(PlannedWorkspace::new(workspace, earlier.map(|one| one.workspace).collect(), run));
    }
    let (planned, (_, unaffected)) = (results::awaited(api, console, planned, args)?, checkout.partition());
    // The comment of a pull request is about its plans.
    Results { change: &checkout.change, is_published: true, planned, unaffected, notices, is_awaited: !args.no_wait }
        .print(console)
}

/// Creates the run of a workspace, or prints why there is none.
fn send(
    api: &Api<'_>,
    console: &Console,
    workspace: &RepositoryWorkspace,
    request: Result<ProposeRequest, CliError>,
) -> Result<RunView, CliError> {
    let name = inert(workspace.name());
    let answer = request.and_then(|request| proposal::send(api, &console.about(&name), request));
    answer.map(|answer| answer.run).inspect_err(|error| console.note(&format!("{name}: {error}")))
}

/// What people should know about the settings.
fn notices(
    top: &Path,
    change: &Changeset,
    checked_out: Option<&SettingsFile>,
    assigning: &RepositorySettings,
    workspaces: &[RepositoryWorkspace],
) -> Vec<String> {
    let observed = workspaces.iter().filter(|one| one.is_affected && one.is_beside()).map(RepositoryWorkspace::name);
    let mut notices = Vec::from_iter(observing_notice(&Vec::from_iter(observed)));
    if !change.is_merged && checked_out.is_some_and(|file| file.settings.folders != assigning.folders) {
        let name = checked_out.map_or("plangate.yaml", |file| &file.name);
        notices.push(match change.settings {
            None => format!("The target branch has no `{name}` yet, so plans begin after this merge."),
            Some(_) => format!(
                "`folders` in `{name}` differs from the target branch. The new assignments take effect after the merge."
            ),
        });
    }
    for workspace in workspaces {
        if let Some(former) = &workspace.former_folder {
            let (name, former, folder) = (inert(workspace.name()), inert(former), inert(&workspace.folder));
            notices.push(format!(
                "The change moves the workspace `{name}` from `{former}` to `{folder}`. The plan uses the new directory."
            ));
        }
    }
    let deleted = workspaces.iter().filter(|workspace| workspace.is_deleted || !top.join(&workspace.folder).is_dir());
    notices.extend(deleted.map(|workspace| {
        let (folder, name) = (inert(&workspace.folder), inert(workspace.name()));
        let doubt = if workspace.id.is_ok() { "" } else { ", if it still exists" };
        format!(
            "The directory `{folder}` does not exist, and its workspace `{name}` keeps its resources{doubt}. To destroy them, check out a \
             commit with the directory and use `plangate propose --destroy`. If the directory was renamed, add `NEW-DIRECTORY: {name}` \
             under `folders` in `plangate.yaml`."
        )
    }));
    notices
}
