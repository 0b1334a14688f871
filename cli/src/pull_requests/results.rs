//! The results of `plangate repo plan`: follows the runs, and prints what they would change.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use plangate_api::{Caveat, ChangeState, Checklist, Procedure, RootModules, RunView, Step};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::types::Kind;
use plangate_comment::{PullRequestComment, Section, SectionContent, of_pull_request};
use plangate_overview::{GroupSummary, RunContext, RunSummary};
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::RedactedPlanView;
use plangate_terminal::sheet::Sheet;
use plangate_terminal::style::Tone;
use serde::Serialize;

use super::change::Changeset;
use super::polling;
use super::repository_workspace::RepositoryWorkspace;
use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::args::repo::RepoPlan;
use crate::clock;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert, table};
use crate::output::console::Console;
use crate::repository::shown;
use crate::runs::follow::{Until, after_upgrades};
use crate::runs::projection::VerifiedRedactedPlan;
use crate::runs::{engine_error, facts, projection, waiting};

/// A workspace that the change touches, with its run.
#[derive(Debug)]
pub(super) struct PlannedWorkspace<'a> {
    pub(super) workspace: &'a RepositoryWorkspace,
    /// The names of the workspaces of the change that come before it, in backticks.
    earlier: String,
    run: Result<RunView, CliError>,
    /// Whether the job has only asked for a plan.
    only_plans: bool,
    /// Whether another tool applies the workspace, so that its plan must not fail the job.
    only_observes: bool,
    projection: Option<VerifiedRedactedPlan>,
    /// The engine's first error.
    engine_error: Option<String>,
}

impl<'a> PlannedWorkspace<'a> {
    pub(super) fn new(
        workspace: &'a RepositoryWorkspace,
        earlier: Vec<&RepositoryWorkspace>,
        run: Result<RunView, CliError>,
    ) -> Self {
        let earlier = Vec::from_iter(earlier.into_iter().map(|one| format!("`{}`", inert(one.name())))).join(", ");
        Self { workspace, earlier, run, only_plans: false, only_observes: false, projection: None, engine_error: None }
    }

    /// The same for a job that has only asked for a plan.
    pub(super) fn of_plan(
        workspace: &'a RepositoryWorkspace,
        earlier: Vec<&RepositoryWorkspace>,
        run: Result<RunView, CliError>,
    ) -> Self {
        Self { only_plans: true, only_observes: workspace.is_beside(), ..Self::new(workspace, earlier, run) }
    }

    /// Whether the run is an apply that a merge has proposed, perhaps while the job was waiting. Only its plan concerns the job.
    fn is_of_merge(&self) -> bool {
        self.only_plans && self.run.as_ref().is_ok_and(|view| !view.run.is_preview())
    }

    /// The run that a later workspace waits for.
    pub(super) fn awaitable(&self) -> Result<RunId, CliError> {
        let missing = |_| {
            CliError::Usage(format!(
                "this workspace depends on `{}`, which was not proposed",
                inert(self.workspace.name())
            ))
        };
        self.run.as_ref().map(|view| view.run.id.clone()).map_err(missing)
    }

    /// Whether it lacks outputs that an earlier workspace of the change can bring.
    fn is_deferred(&self) -> bool {
        !self.earlier.is_empty() && self.run.as_ref().is_ok_and(|view| view.run.lacks_outputs())
    }

    fn change(&self) -> Result<Option<RedactedPlanView<'_>>, CliError> {
        self.projection.as_ref().map(VerifiedRedactedPlan::view).transpose()
    }

    /// The result in a few words.
    fn summary(&self, change: Option<&RedactedPlanView<'_>>) -> String {
        let Ok(view) = &self.run else { return "not planned".to_owned() };
        if let Some(entry) = view.run.forbidden_by() {
            return format!("forbidden by policy rule `{}`", inert(&entry.name));
        }
        match (status_of(&view.run), change) {
            _ if self.is_deferred() => format!("planned after the apply of {}", self.earlier),
            (Status::Proposed, _) if !view.run.after.is_empty() => format!("waits for {}", self.earlier),
            (Status::Planned, Some(change)) => {
                let summary = plangate_overview::summary(change);
                summary.trim_start_matches("Plan: ").trim_end_matches('.').to_owned()
            }
            (Status::NoChanges, _) => "no changes".to_owned(),
            (status, _) if self.is_of_merge() && (!status.is_terminal() || view.run.fresh_run().is_some()) => {
                "apply proposed".to_owned()
            }
            (Status::Failed, _) => {
                let reason = view.run.failure.as_ref().map_or("", |failure| failure.reason.code());
                format!("failed: {reason}")
            }
            (status, _) => status.to_string(),
        }
    }
}

/// The results, once they are there, unless the arguments ask not to wait.
///
/// # Errors
/// The API does not respond, or a projection has another digest than expected.
pub(super) fn awaited<'a>(
    api: &Api<'_>,
    console: &Console,
    mut planned: Vec<PlannedWorkspace<'a>>,
    args: &RepoPlan,
) -> Result<Vec<PlannedWorkspace<'a>>, CliError> {
    if !args.no_wait {
        follow(api, console, &mut planned, args.interval)?;
    }
    read(api, planned)
}

/// The status of a run for the job. What people decide about a plan before its merge is no result of the job.
fn status_of(run: &Run) -> Status {
    if run.has_preview() { Status::Planned } else { run.status }
}

fn has_failed_to_plan(view: &RunView) -> bool {
    view.run.status == Status::Failed && view.run.projection.is_none()
}

/// Whether a run is about to change. One that comes after others rests only while one of them is open.
fn any_moves(planned: &[PlannedWorkspace<'_>]) -> bool {
    let runs = || planned.iter().filter_map(|planned| Some(&planned.run.as_ref().ok()?.run));
    let ended: BTreeMap<&RunId, bool> =
        runs().filter(|run| run.status.is_terminal()).map(|run| (&run.id, run.has_succeeded())).collect();
    let mut followed =
        planned.iter().filter_map(|planned| Some((&planned.run.as_ref().ok()?.run, planned.is_of_merge())));
    followed.any(|(run, is_of_merge)| match run.awaited() {
        [] if is_of_merge => run.projection.is_none() && !Until::Queued.is_reached(run),
        [] => !Until::Queued.is_reached(run),
        _ if is_of_merge => false,
        earlier => {
            let ends = || earlier.iter().map(|earlier| ended.get(&earlier.run));
            ends().all(|end| end.is_some()) || ends().any(|end| end == Some(&false))
        }
    })
}

/// Reads the runs until each has ended, or waits for people or for another run. Prints each end, and once what a run waits for.
fn follow(
    api: &Api<'_>,
    console: &Console,
    planned: &mut [PlannedWorkspace<'_>],
    interval: f64,
) -> Result<(), CliError> {
    let is_open = |view: &&RunView| !status_of(&view.run).is_terminal();
    let mut explained: BTreeSet<RunId> = BTreeSet::new();
    let continuing = |error: CliError| {
        error.while_following(
            "the runs continue; `plangate runs` lists them, and `plangate watch RUN` follows one".to_owned(),
        )
    };
    let current = |name: &str, view| after_upgrades(api, &console.about(name), view).map_err(continuing);
    // A proposal that was repeated after an upgrade can return a run from before it.
    for planned in planned.iter_mut() {
        if let Ok(view) = &mut planned.run {
            *view = current(&inert(planned.workspace.name()), view.clone())?;
        }
    }

    while any_moves(planned) {
        std::thread::sleep(Duration::from_secs_f64(interval));
        let open = Vec::from_iter(planned.iter().filter_map(|planned| planned.run.as_ref().ok()).filter(is_open));
        let mut read = polling::refresh(api, &open).map_err(continuing)?;
        let now = clock::now()?;
        for planned in planned.iter_mut() {
            let Some(view) = planned.run.as_ref().ok().and_then(|view| read.remove(&view.run.id)) else { continue };
            let name = inert(planned.workspace.name());
            let view = current(&name, view)?;
            let causes = waiting::causes(&view, now);
            if view.run.lacks_outputs() && !planned.earlier.is_empty() {
                console.note(&format!("{name}: waits for outputs"));
            } else if status_of(&view.run).is_terminal() {
                console.note(&format!("{name}: {}", status_of(&view.run)));
            } else if !causes.is_empty() && explained.insert(view.run.id.clone()) {
                causes.iter().for_each(|cause| console.note(&format!("{name}: {cause}")));
            }
            planned.run = Ok(view);
        }
    }
    Ok(())
}

/// Reads what the runs would change, and why they have failed.
fn read<'a>(api: &Api<'_>, planned: Vec<PlannedWorkspace<'a>>) -> Result<Vec<PlannedWorkspace<'a>>, CliError> {
    let details = in_parallel(&planned, |planned| -> Result<_, CliError> {
        match &planned.run {
            Ok(view) if !planned.is_deferred() => {
                Ok((projection::fetch_if_present(api, view)?, engine_error::of(api, view)))
            }
            _ => Ok((None, None)),
        }
    });
    let joined = planned.into_iter().zip(details);
    joined
        .map(|(planned, details)| {
            details.map(|(projection, engine_error)| PlannedWorkspace { projection, engine_error, ..planned })
        })
        .collect()
}

/// What the command prints.
#[derive(Debug)]
pub(super) struct Results<'a> {
    pub(super) change: &'a Changeset,
    /// Whether plangate itself shows the result in the pull request.
    pub(super) is_published: bool,
    pub(super) planned: Vec<PlannedWorkspace<'a>>,
    pub(super) unaffected: Vec<&'a RepositoryWorkspace>,
    pub(super) notices: Vec<String>,
    pub(super) caveats: &'a [Caveat],
    pub(super) root_modules: RootModules,
    /// Whether the command has waited for the results.
    pub(super) is_awaited: bool,
}

/// The output of `repo plan --json`.
#[derive(Debug, Serialize)]
struct Output<'a> {
    /// The pull request, as `github.com/acme/infrastructure#42`.
    pull_request: Option<String>,
    commit: &'a str,
    /// Whether plangate itself shows the result in the pull request. Otherwise the pipeline writes `comment`.
    published: bool,
    workspaces: Vec<WorkspaceOutput<'a>>,
    /// Why the plans can differ from what the merge does.
    caveats: &'a [Caveat],
    /// The root modules that the change adds without a workspace, and those that it removes.
    #[serde(skip_serializing_if = "RootModules::is_empty")]
    root_modules: RootModules,
    comment: Option<String>,
}

#[derive(Debug, Serialize)]
struct WorkspaceOutput<'a> {
    name: &'a str,
    id: Option<&'a WorkspaceId>,
    folder: &'a str,
    affected: bool,
    run: Option<&'a RunId>,
    /// `applicable` if the merge has proposed its apply. Until then, a run with `on_merge` reads as `plan-only`.
    kind: Option<Kind>,
    /// Whether the run is one that the pull request's merge can apply.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    on_merge: bool,
    status: Option<Status>,
    summary: Option<String>,
    /// Why there is no run.
    error: Option<String>,
}

impl<'a> WorkspaceOutput<'a> {
    fn unaffected(workspace: &'a RepositoryWorkspace) -> Self {
        Self {
            name: workspace.name(),
            id: workspace.id.as_ref().ok(),
            folder: &workspace.folder,
            affected: false,
            run: None,
            kind: None,
            on_merge: false,
            status: None,
            summary: None,
            error: None,
        }
    }
}

impl Results<'_> {
    /// Prints the results, and returns the exit code: that of the first workspace without a plan, if there is one.
    pub(super) fn print(&self, console: &Console) -> Result<Exit, CliError> {
        let changes = self.planned.iter().map(PlannedWorkspace::change).collect::<Result<Vec<_>, _>>()?;
        if console.json {
            self.procedures().iter().for_each(|procedure| console.note(procedure.to_string().trim_end()));
            console.out_json(&self.output(&changes))?;
        } else {
            console.out(&self.text(&changes, console))?;
        }
        let mut exits = self.planned.iter().map(|planned| match &planned.run {
            _ if planned.only_observes => Exit::Success,
            Err(error) => error.exit(),
            Ok(view) if planned.is_deferred() || !view.run.awaited().is_empty() => Exit::Success,
            // What people decide about a merge is no result of its job.
            Ok(view) if planned.is_of_merge() && !has_failed_to_plan(view) => Exit::Success,
            Ok(view) if view.run.forbidden_by().is_some() => Exit::Failed,
            Ok(view) if view.run.status.is_terminal() || self.is_awaited => Exit::of(status_of(&view.run)),
            Ok(_) => Exit::Success,
        });
        Ok(exits.find(|exit| *exit != Exit::Success).unwrap_or(Exit::Success))
    }

    fn has_workspace(&self, name: &str) -> bool {
        let mut all = self.planned.iter().map(|planned| planned.workspace).chain(self.unaffected.iter().copied());
        all.any(|workspace| workspace.id.is_ok() && workspace.name() == name)
    }

    fn warnings(&self) -> Vec<String> {
        let unmanaged = self.root_modules.warning(|name| self.has_workspace(name));
        unmanaged.into_iter().chain(self.caveats.iter().map(Caveat::explain)).collect()
    }

    fn procedures(&self) -> Vec<Procedure> {
        let pushed = self.change.push.as_ref().map(|push| &push.repository);
        let repository = pushed.or(self.change.pull_request.as_ref().map(|id| &id.repository));
        repository.map(|name| self.root_modules.procedures(name, |name| self.has_workspace(name))).unwrap_or_default()
    }

    fn output(&self, changes: &[Option<RedactedPlanView<'_>>]) -> Output<'_> {
        let planned = self.planned.iter().zip(changes).map(|(planned, change)| {
            let view = planned.run.as_ref().ok();
            WorkspaceOutput {
                affected: true,
                run: view.map(|view| &view.run.id),
                kind: view.map(|view| if view.run.is_preview() { Kind::PlanOnly } else { view.run.kind }),
                on_merge: view.is_some_and(|view| view.run.on_merge.is_some()),
                status: view.map(|view| status_of(&view.run)),
                summary: Some(planned.summary(change.as_ref())),
                error: planned.run.as_ref().err().map(ToString::to_string),
                ..WorkspaceOutput::unaffected(planned.workspace)
            }
        });
        let unaffected = self.unaffected.iter().map(|workspace| WorkspaceOutput::unaffected(workspace));
        Output {
            pull_request: self.change.pull_request.as_ref().map(ToString::to_string),
            commit: self.change.commit.as_str(),
            published: self.is_published,
            workspaces: planned.chain(unaffected).collect(),
            caveats: self.caveats,
            root_modules: self.root_modules.clone(),
            comment: self.comment(changes),
        }
    }

    fn text(&self, changes: &[Option<RedactedPlanView<'_>>], console: &Console) -> String {
        let paint = console.paint;
        let mut text = String::from_iter(self.warnings().iter().map(|warning| format!("Warning: {warning}\n\n")));
        text.extend(self.procedures().iter().map(|procedure| format!("{procedure}\n")));
        let errors =
            self.planned.iter().filter_map(|planned| Some((planned.workspace.name(), planned.engine_error.as_ref()?)));
        text.extend(errors.map(|(name, error)| format!("{}\n{error}\n", paint.tone(Tone::Strong, &inert(name)))));
        let rows: Vec<Vec<String>> = self
            .planned
            .iter()
            .zip(changes)
            .map(|(planned, change)| {
                let run = planned.run.as_ref().map_or("-".to_owned(), |view| view.run.id.to_string());
                let folder = inert(shown(&planned.workspace.folder));
                vec![inert(planned.workspace.name()), folder, run, planned.summary(change.as_ref())]
            })
            .collect();
        if !rows.is_empty() {
            let cell = |_: usize, _: usize, cell: &str| cell.to_owned();
            text +=
                &table(&["WORKSPACE", "DIRECTORY", "RUN", "RESULT"], &rows, cell, |name| paint.tone(Tone::Dim, name));
        }

        // A plan with changes says so in its summary.
        for planned in &self.planned {
            let run = planned.run.as_ref().ok().map(|view| &view.run).filter(|run| run.status == Status::NoChanges);
            if let Some(notice) = run.and_then(Run::engine_notice) {
                text += &format!("\n{}: {notice}.\n", inert(planned.workspace.name()));
            }
        }

        let planned = self.planned.iter().zip(changes);
        let summaries = Vec::from_iter(planned.filter_map(|(planned, change)| {
            let view = planned.run.as_ref().ok()?;
            // Whoever reads the job's log may not be allowed to see the comparison with other runs.
            let context = RunContext { upstream: &[], directory: Some(&planned.workspace.folder), ..view.context() };
            let mut summary = RunSummary::new(&view.run, change.as_ref(), context);
            summary.verdict()?;
            summary.workspace = inert(planned.workspace.name());
            Some(summary)
        }));
        let mut sheet = Sheet::new(paint, facts::LABELS);
        let group = GroupSummary::new(&Vec::from_iter(&summaries));
        group.facts.iter().filter(|fact| fact.is_prose()).for_each(|fact| sheet.add_fact(fact));
        text += &sheet.into_text();

        let untouched = count(self.unaffected.len() as u64, "workspace");
        text += &format!("{untouched} without a change\n");
        text.extend((!summaries.is_empty()).then(|| format!("{}\n", group.verdict)));
        text
    }

    /// The comment for the pull request.
    fn comment(&self, changes: &[Option<RedactedPlanView<'_>>]) -> Option<String> {
        if self.change.pull_request.is_none() || self.is_published {
            return None;
        }
        let errors: Vec<Option<String>> =
            self.planned.iter().map(|planned| planned.run.as_ref().err().map(ToString::to_string)).collect();
        let checklists = Vec::from_iter(self.planned.iter().map(|planned| match &planned.run {
            Ok(_) if planned.is_deferred() => Checklist::from_steps(Vec::new(), ChangeState::PlanOnly),
            Ok(view) => Checklist::from_run(&view.run, &[]),
            Err(_) if planned.workspace.is_deleted => {
                Checklist::from_steps(vec![Step::remove_root()], ChangeState::Blocked)
            }
            Err(_) => Checklist::from_steps(vec![Step::fix_pipeline()], ChangeState::PlanFailed),
        }));
        let all = self.planned.iter().zip(changes).zip(errors.iter().zip(&checklists));
        let sections = all.map(|((planned, change), (error, checklist))| {
            let content = match &planned.run {
                Ok(_) if planned.is_deferred() => SectionContent::NoRun,
                Ok(view) => SectionContent::Run { view, change: change.as_ref() },
                Err(_) => SectionContent::Failed(error.as_deref().unwrap_or_default()),
            };
            let remark = if planned.is_deferred() { Outcome::Deferred(&planned.earlier).remark() } else { None };
            Section {
                folder: &planned.workspace.folder,
                remark,
                ..Section::new(planned.workspace.name(), content, checklist.state)
            }
        });
        let mut sections: Vec<Section<'_>> = sections.collect();
        sections.sort_by_key(|section| section.name);
        let notice = self.notices.join(" ");
        let exists = |name: &str| self.has_workspace(name);
        let mut checklist =
            Checklist::combine(self.planned.iter().map(|planned| planned.workspace.name()).zip(&checklists));
        if let Some(step) = self.root_modules.step_of_added(exists) {
            checklist = Checklist::from_steps(vec![step], ChangeState::Blocked);
        } else if checklist.state == ChangeState::NoChanges && self.root_modules.unmanaged(exists).is_some() {
            checklist = Checklist::of_unmanaged(!self.change.is_merged);
        }
        Some(of_pull_request(&PullRequestComment {
            console: None,
            help: None,
            some_lack_credentials: false,
            has_review_links: false,
            commit: &self.change.commit,
            checklist: &checklist,
            workspaces: &sections,
            answers: &[],
            shows_last_answer: false,
            takes_commands: false,
            notice: Some(notice.as_str()).filter(|notice| !notice.is_empty()),
            warnings: &self.warnings(),
            procedures: &self.procedures(),
            other_readers: &[],
        }))
    }
}
