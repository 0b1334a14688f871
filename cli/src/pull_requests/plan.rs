//! `plangate repo plan` and `plangate repo propose`

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use plangate_api::{Caveat, CaveatCause, ProposeRequest, PullRequestCommit, ReportedResult, RootModules, RunView};
use plangate_base::types::{Kind, PlanOptions};
use plangate_bundle::{Limits, SETTINGS_FILE_NAMES, STACK_FOLDER, Source, configuration_folders};
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::status::observing_notice;
use plangate_records::run::Origin;
use plangate_records::settings::repository::{RepositorySettings, fits, plain};

use super::built_inputs;
use super::change::Changeset;
use super::merge::{MergeFailure, MergedCheckout};
use super::new_roots;
use super::on_merge;
use super::order::Order;
use super::other_branches;
use super::own_settings::Ignored;
use super::public_env;
use super::remote_modules;
use super::report;
use super::repository_workspace::{RepositoryWorkspace, Upload};
use super::results::{self, PlannedWorkspace, Results};
use super::root_modules;
use super::uploads::{self, Progress};
use super::workspaces;
use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::api::settings::{proposed_workspace, workspaces_with_status};
use crate::args::repo::RepoPlan;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert};
use crate::output::console::Console;
use crate::proposals::proposal::{self, Proposal};
use crate::proposals::purpose::Background;
use crate::proposals::terragrunt::generate_stacks;
use crate::repository::settings::SettingsFile;
use crate::repository::{assigned_values, included, shown, top};

/// A checkout with its change.
struct Checkout {
    /// The top of the files that are planned: that of `merge`, if there is one.
    top: PathBuf,
    merge: Option<MergedCheckout>,
    background: Background,
    /// The kind for which its bundles are built. The jobs of a pull request and of its merge have to build the same ones.
    kind: Kind,
    change: Changeset,
    /// Its own settings.
    settings: Option<SettingsFile>,
    workspaces: Vec<RepositoryWorkspace>,
    /// The new root modules that no settings mention.
    unassigned: Vec<String>,
    caveats: Vec<Caveat>,
}

impl Checkout {
    fn read(api: &Api<'_>, console: &Console, args: &RepoPlan, kind: Kind) -> Result<Self, CliError> {
        let original = top()?;
        let mut change = Changeset::find(&original, args)?;
        // An apply is of the files that its proposer has checked out.
        let merge = (kind == Kind::PlanOnly && change.is_behind()).then(|| merge_target(&original, &change, console));
        let (merge, mut caveats) = match merge.transpose() {
            Ok(merge) => (merge, Vec::new()),
            Err(caveat) => (None, vec![caveat]),
        };
        let top = merge.as_ref().map_or(&original, |merge| &merge.top).clone();
        if merge.is_some() {
            change.follow_merge(&top)?;
        }

        let mut settings = SettingsFile::read(&top)?;
        if change.settings.is_none() && settings.is_none() {
            let [name, _] = SETTINGS_FILE_NAMES;
            let next = "this file assigns directories to workspaces; see docs/guides/directories.md";
            return Err(CliError::Usage(format!("the repository has no `{name}`: {next}")));
        }
        // The workspaces that a pull request itself assigns have no effect before people have merged it.
        let assigning = change.settings.as_ref().map(|file| file.settings.clone()).unwrap_or_default();
        let mut ignored = Ignored::default();
        if !change.is_merged
            && let Some(own) = &mut settings
        {
            ignored.withhold_public(&mut own.settings, &assigning);
            public_env::restrict(console, &mut own.settings, &assigning, |name| std::env::var_os(name).is_some());
        }
        generate_stacks(&stack_units(&top, &assigning)?, console)?;
        let mut workspaces = workspaces::find(api, &top, &assigning, &change, &mut ignored)?;
        // These take a download and a request for each workspace, which a change of modules alone is spared.
        if !change.paths.iter().all(|path| new_roots::is_configuration(path)) {
            remote_modules::mark_readers(console, &change, &mut workspaces);
            built_inputs::doubt_earlier_builds(api, &top, &mut workspaces);
        }

        // The pull request that adds the settings has no previews at all, and says so.
        let mut unassigned = Vec::new();
        if change.settings.is_some() {
            let all = Vec::from_iter(settings.iter().map(|file| &file.settings).chain([&assigning]));
            caveats.extend(Caveat::about(CaveatCause::WithheldSettings, &ignored.entries));
            caveats.extend(Caveat::about(CaveatCause::Reassigned, ignored.folders.iter().map(|folder| shown(folder))));
            unassigned = new_roots::unassigned(&top, &change, &all)?;
            caveats.extend(Caveat::about(CaveatCause::NoWorkspace, unassigned.iter().map(|folder| shown(folder))));
        }
        let background = Background::of_copy(&original, &top);
        Ok(Self { top, merge, background, kind, change, settings, workspaces, unassigned, caveats })
    }

    fn root_modules(&self) -> Result<RootModules, CliError> {
        root_modules::describe(&self.top, &self.change, &self.workspaces, &self.unassigned)
    }

    /// Leaves out the workspaces whose built inputs prove to be unchanged, and completes the caveats for those that remain.
    fn settle_doubts(&mut self, api: &Api<'_>, console: &Console, args: &RepoPlan) {
        let is_in_doubt = |one: &RepositoryWorkspace| one.is_affected && one.is_in_doubt;
        // Without an answer nothing is proven, and a bundle that fails here fails again with its result.
        let documents = match self.workspaces.iter().any(is_in_doubt) {
            true => workspaces_with_status(api).unwrap_or_default(),
            false => Vec::new(),
        };
        let compared = in_parallel(&self.workspaces, |workspace| {
            if !is_in_doubt(workspace) {
                return None;
            }
            let id = workspace.id.as_ref().ok()?;
            documents.iter().find(|document| document.id == id.as_str() && built_inputs::is_settled(document))?;
            let upload = self.bundle(api, console, workspace, args).ok()?;
            let is_unchanged = built_inputs::is_unchanged(api, workspace, &upload, self.change.branch());
            Some((upload, is_unchanged.unwrap_or(false)))
        });
        for (workspace, compared) in self.workspaces.iter_mut().zip(compared) {
            if let Some((upload, is_unchanged)) = compared {
                (workspace.uploaded, workspace.is_affected) = (Some(upload), !is_unchanged);
            }
            if is_in_doubt(workspace) {
                let cause = match workspace.built_inputs.first() {
                    Some(file) => format!("reads `{file}`, which git does not track and which may have changed"),
                    None => {
                        "a recent run may have had a file that git does not track, and that this job lacks".to_owned()
                    }
                };
                console.note(&inert(&format!("{}: {cause}", workspace.name())));
            }
        }

        let affected = Vec::from_iter(self.workspaces.iter().filter(|one| one.is_affected));
        if affected.is_empty() {
            self.caveats.retain(|caveat| !matches!(caveat.cause, CaveatCause::Conflict | CaveatCause::NotMerged));
        }
        if self.merge.is_some() {
            let built = BTreeSet::from_iter(affected.iter().flat_map(|one| &one.built_inputs));
            self.caveats.extend(Caveat::about(CaveatCause::BuiltBeforeMerge, built));
        }
    }

    /// Prints what people should know, and returns the notices among it.
    fn introduce(&self, console: &Console) -> Vec<String> {
        warn(console, &self.caveats);
        let notices = notices(&self.top, &self.change, self.settings.as_ref(), &self.workspaces);
        notices.iter().for_each(|notice| console.note(notice));
        let affected = self.workspaces.iter().filter(|workspace| workspace.is_affected).count();
        console.note(&format!("the change touches {affected} of {}", count(self.workspaces.len() as u64, "workspace")));
        notices
    }

    fn partition(&self) -> (Vec<&RepositoryWorkspace>, Vec<&RepositoryWorkspace>) {
        self.workspaces.iter().partition(|workspace| workspace.is_affected)
    }

    /// Uploads the bundle of a workspace, unless that is done.
    fn upload(
        &self,
        api: &Api<'_>,
        console: &Console,
        workspace: &RepositoryWorkspace,
        args: &RepoPlan,
    ) -> Result<Upload, CliError> {
        workspace.uploaded.clone().map_or_else(|| self.bundle(api, console, workspace, args), Ok)
    }

    /// The same, always anew.
    fn bundle(
        &self,
        api: &Api<'_>,
        console: &Console,
        workspace: &RepositoryWorkspace,
        args: &RepoPlan,
    ) -> Result<Upload, CliError> {
        let kind = self.kind;
        let id = workspace.id.as_ref().map_err(|reason| CliError::Usage(reason.clone()))?;
        if workspace.is_deleted {
            return Err(CliError::Usage(
                "the change deletes its directory, and a merge destroys nothing. If the directory was renamed, assign the new one to \
                 the workspace in `plangate.yaml`".to_owned(),
            ));
        }
        let include = self.settings.iter().flat_map(|file| included(&file.settings));
        let source = Source::of_repository(&self.top, &workspace.folder, &Limits::default())?.including(include);
        let source = self.settings.iter().fold(source, |source, file| source.with_settings(&file.settings));
        let values = assigned_values(&source, &workspace.assignment)?;
        let proposal = Proposal {
            source: source.clone().with_values(values).with_env(workspace.assignment.env.clone()),
            workspace: proposed_workspace(api, id.as_str())?,
            kind,
            origin: if kind == Kind::PlanOnly || args.on_behalf_of.is_some() { Origin::Ci } else { Origin::Person },
            options: PlanOptions::default(),
            message: None,
            on_behalf_of: args.on_behalf_of.clone(),
            derived_from: None,
        };
        let (request, bundle) =
            proposal.upload_bundle(api, &console.about(&inert(workspace.name())), &self.background)?;

        let is_for_merge =
            kind == Kind::PlanOnly && self.change.open_pull_request().is_some() && workspace.applies_on_merge();
        let caveats =
            if is_for_merge { on_merge::foresee(&self.change, workspace.name(), &source, &bundle) } else { Vec::new() };
        Ok(Upload { request, configuration: bundle.configuration_digest(), caveats })
    }
}

/// Prints caveats beside the JSON output. The text output begins with them anyway.
fn warn(console: &Console, caveats: &[Caveat]) {
    if console.json {
        for caveat in caveats {
            console.note(&format!("warning: {}", caveat.explain()));
        }
    }
}

/// Merges the target branch into a copy of the checkout at `top`. The error is what people have to know without that.
fn merge_target(top: &Path, change: &Changeset, console: &Console) -> Result<MergedCheckout, Caveat> {
    console.step("merging the target branch into a copy of the checkout");
    let not_merged = Caveat { cause: CaveatCause::NotMerged, names: Vec::new() };
    MergedCheckout::new(top, &change.tip).map_err(|failure| match failure {
        MergeFailure::Conflict(files) => Caveat::about(CaveatCause::Conflict, files).unwrap_or(not_merged),
        MergeFailure::Other(cause) => {
            console.note(&format!("the target branch cannot be merged: {}", inert(&cause)));
            not_merged
        }
    })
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
    let mut checkout = Checkout::read(api, console, args, Kind::PlanOnly)?;
    other_branches::prefer_own(&checkout.change, &mut checkout.workspaces);
    if let Some(push) = &checkout.change.push {
        other_branches::leave_out(api, push, &mut checkout.workspaces)?;
    }
    checkout.settle_doubts(api, console, args);
    // Without a report, the check of the pull request that adds the settings would never end.
    let upcoming = match (&checkout.change.settings, &checkout.settings) {
        (None, Some(first)) if !checkout.change.is_merged => workspaces::upcoming(api, &checkout.top, &first.settings)?,
        _ => Vec::new(),
    };
    let root_modules = checkout.root_modules()?;
    let report = |checkout: &Checkout, caveats: &[Caveat], results: &[ReportedResult]| {
        let ((affected, mut unaffected), order) = (checkout.partition(), Order::of(&checkout.workspaces)?);
        unaffected.extend(&upcoming);
        order.of_change()?;
        report::send(
            api,
            console,
            (&checkout.change, caveats, &root_modules),
            &order,
            (&affected, &unaffected),
            results,
        )
    };
    // The pull request shows at once what will be planned.
    let mut answer = uploads::await_origin(args, console, || report(&checkout, &checkout.caveats, &[]))?;
    let origin = answer.as_ref().and_then(|answer| answer.origin);
    // After a push, the number is from the commit's subject, where anybody can write any.
    let is_guess = |id: &PullRequestId| origin.is_some_and(|origin| origin.merged() != Some(id.number));
    let has_guessed = checkout.change.pull_request.take_if(|id| is_guess(id)).is_some();
    for workspace in &mut checkout.workspaces {
        workspace.is_affected |=
            answer.iter().flat_map(|answer| &answer.applied).any(|id| workspace.id.as_ref() == Ok(id));
    }
    let notices = checkout.introduce(console);
    let (affected, unaffected) = checkout.partition();
    let undecided = match &answer {
        Some(answer) if uploads::is_wanted(args) => answer.undecided.as_slice(),
        _ => &[],
    };
    let progress = in_parallel(&affected, |workspace| {
        let mut upload = checkout.upload(api, console, workspace, args);
        if has_guessed && let Some(purpose) = upload.as_mut().ok().and_then(|one| one.request.purpose.as_mut()) {
            purpose.pull_request = None;
        }
        let caveats = upload.as_ref().map(|upload| upload.caveats.clone()).unwrap_or_default();
        let progress = match upload.map(|upload| upload.request) {
            Ok(request) if undecided.contains(&request.workspace) => Progress::Uploaded(Box::new(request)),
            request => {
                let commit =
                    request.as_ref().ok().and_then(|one| on_merge::commit(&checkout.change, answer.as_ref(), one));
                Progress::Planned(Box::new(send(api, console, workspace, request, commit)))
            }
        };
        (progress, caveats)
    });
    let (progress, foreseen): (Vec<Progress>, Vec<Vec<Caveat>>) = progress.into_iter().unzip();
    let foreseen = on_merge::joined(foreseen.iter().flatten());
    warn(console, &foreseen);
    let caveats = [checkout.caveats.clone(), foreseen].concat();
    let mut results: Vec<ReportedResult> = progress.iter().map(Progress::result).collect();
    let applies = match progress.iter().any(|one| matches!(one, Progress::Uploaded(_))) {
        true => uploads::await_applies(args, || report(&checkout, &caveats, &results))?,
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
                    let run = send(api, console, workspace, Ok(*request), None);
                    *result = report::result(&run);
                    run
                }
            },
        });
    }
    if !affected.is_empty() {
        answer = report(&checkout, &caveats, &results)?;
    }
    let order = Order::of(&checkout.workspaces)?.of_change()?;
    let earlier = |workspace: &RepositoryWorkspace| {
        let places = order.iter().filter(|(one, _)| std::ptr::eq(*one, workspace)).flat_map(|(_, earlier)| earlier);
        places.filter_map(|place| Some(order.get(*place)?.0)).collect()
    };
    let planned = affected.into_iter().zip(runs).map(|(one, run)| PlannedWorkspace::of_plan(one, earlier(one), run));
    let planned = results::awaited(api, console, planned.collect(), args)?;
    let is_published = answer.is_some_and(|answer| answer.published);
    Results {
        change: &checkout.change,
        is_published,
        planned,
        unaffected,
        notices,
        caveats: &caveats,
        root_modules,
        is_awaited: !args.no_wait,
    }
    .print(console)
}

/// Proposes to apply the workspaces that a change touches. Each run comes after those of the workspaces before it.
pub(crate) fn propose(api: &Api<'_>, console: &Console, args: &RepoPlan) -> Result<Exit, CliError> {
    let mut checkout = Checkout::read(api, console, args, Kind::Applicable)?;
    checkout.settle_doubts(api, console, args);
    let order = Order::of(&checkout.workspaces)?.of_change()?;
    let notices = checkout.introduce(console);
    let uploads = in_parallel(&order, |(one, _)| checkout.upload(api, console, one, args));
    let mut planned: Vec<PlannedWorkspace<'_>> = Vec::new();
    for ((workspace, places), upload) in order.iter().zip(uploads) {
        let earlier = places.iter().filter_map(|place| planned.get(*place));
        let after = earlier.clone().map(PlannedWorkspace::awaitable).collect::<Result<_, _>>();
        let request = upload.and_then(|upload| Ok(ProposeRequest { after: after?, ..upload.request }));
        let run = send(api, console, workspace, request, None);
        planned.push(PlannedWorkspace::new(workspace, earlier.map(|one| one.workspace).collect(), run));
    }
    let (planned, (_, unaffected)) = (results::awaited(api, console, planned, args)?, checkout.partition());
    // The comment of a pull request is about its plans.
    Results {
        change: &checkout.change,
        is_published: true,
        planned,
        unaffected,
        notices,
        caveats: &checkout.caveats,
        root_modules: checkout.root_modules()?,
        is_awaited: !args.no_wait,
    }
    .print(console)
}

/// Creates the run of a workspace, or prints why there is none. The merge of `commit` can apply it.
fn send(
    api: &Api<'_>,
    console: &Console,
    workspace: &RepositoryWorkspace,
    request: Result<ProposeRequest, CliError>,
    commit: Option<PullRequestCommit>,
) -> Result<RunView, CliError> {
    let name = inert(workspace.name());
    let answer = request.and_then(|request| match commit {
        Some(commit) => on_merge::send(api, &console.about(&name), &request, commit),
        None => proposal::send(api, &request),
    });
    answer.map(|answer| answer.run).inspect_err(|error| console.note(&format!("{name}: {error}")))
}

/// What people should know about the settings.
fn notices(
    top: &Path,
    change: &Changeset,
    checked_out: Option<&SettingsFile>,
    workspaces: &[RepositoryWorkspace],
) -> Vec<String> {
    let observed = workspaces.iter().filter(|one| one.is_affected && one.is_beside()).map(RepositoryWorkspace::name);
    let mut notices = Vec::from_iter(observing_notice(&Vec::from_iter(observed)));
    if !change.is_merged
        && change.settings.is_none()
        && let Some(file) = checked_out
    {
        notices.push(format!("The target branch has no `{}` yet, so plans begin after this merge.", file.name));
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
            "The directory `{folder}` does not exist, and its workspace `{name}` keeps its resources{doubt}. If the directory was \
             renamed, add `NEW-DIRECTORY: {name}` under `folders` in `plangate.yaml`. Otherwise see \
             docs/guides/root-modules.md#remove-a-root-module."
        )
    }));
    notices
}
