//! `plangate repo adopt --verify`: proposes the first run of each workspace, layer by layer. It keeps no progress of its own, so a
//! repeated command finds the runs that are open.
//!
//! The control plane never auto-approves the first run on an adopted state.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use plangate_api::{ApproversAnswer, DecisionPlace, ErrorCode, LockStatus, ProposeRequest, RunView};
use plangate_base::digest::Digest;
use plangate_base::types::{Kind, PlanOptions};
use plangate_bundle::{Limits, Source};
use plangate_records::run::lifecycle::Status as RunStatus;
use plangate_records::run::{Origin, Run};

use super::handover::Obstacle;
use super::layers::Layers;
use super::old_state::OldBackend;
use super::outcome::{Outcome, Status};
use super::own_state::OwnState;
use super::workspaces::{Migration, Workspace};
use super::{advice, handover, own_state};
use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::api::settings::proposed_workspace;
use crate::args::repo::RepoAdopt;
use crate::error::CliError;
use crate::format::{count, inert};
use crate::operations::state::RemoteWorkspace;
use crate::output::console::Console;
use crate::proposals::again::repetition;
use crate::proposals::proposal;
use crate::proposals::proposal::Proposal;
use crate::proposals::purpose::Background;
use crate::repository::{assigned_values, included};
use crate::runs::follow::after_upgrades;
use crate::runs::run_list::RunFilter;
use crate::runs::{run_list, who_approves};

/// The message of a verifying run.
const MESSAGE: &str = "Verify the migrated state";

pub(super) struct Verifier<'a> {
    api: &'a Api<'a>,
    console: &'a Console,
    migration: &'a Migration,
    args: &'a RepoAdopt,
    background: Background,
}

impl<'a> Verifier<'a> {
    pub(super) fn new(api: &'a Api<'a>, console: &'a Console, migration: &'a Migration, args: &'a RepoAdopt) -> Self {
        Self { api, console, migration, args, background: Background::of(&migration.repository.top) }
    }

    /// Verifies the `adopted` workspaces, and returns their outcomes after the `others`.
    pub(super) fn verify(&self, adopted: &[&Workspace], others: Vec<Outcome>) -> Vec<Outcome> {
        let graph =
            self.migration.dependencies(&adopted.iter().map(|workspace| workspace.name()).collect::<BTreeSet<_>>());
        let Layers { layers, cycles } = Layers::of(graph.clone());
        cycles.iter().for_each(|cycle| self.console.note(&format!("note: {}", inert(cycle))));

        let mut outcomes: BTreeMap<String, Outcome> = BTreeMap::new();
        for (number, layer) in (1..).zip(&layers) {
            let mut ready = Vec::new();
            for workspace in adopted.iter().copied().filter(|one| layer.iter().any(|name| name == one.name())) {
                let status = |source: &String| outcomes.get(source).map(|outcome| outcome.status);
                let mut sources = graph.get(workspace.name()).into_iter().flatten();
                let Some(source) = sources.find(|source| status(source) != Some(Status::Complete)) else {
                    ready.push(workspace);
                    continue;
                };
                let status = status(source).unwrap_or(Status::Failed);
                let outcome = workspace.report(
                    self.console,
                    Ok((status, format!("this workspace reads the outputs of `{source}`, which is not verified yet"))),
                );
                outcomes.insert(outcome.workspace.clone(), outcome);
            }
            if !ready.is_empty() {
                self.console.note(&format!(
                    "\nStep {number} of {}, in dependency order: verifying {}",
                    layers.len(),
                    count(ready.len() as u64, "workspace")
                ));
                outcomes
                    .extend(self.verify_layer(&ready).into_iter().map(|outcome| (outcome.workspace.clone(), outcome)));
            }
        }
        let outcomes = [others, outcomes.into_values().collect()].concat();

        // Approvals can take hours, in which the old tool may have applied in a workspace that was finished earlier.
        let has_waited = outcomes.iter().any(|outcome| outcome.run.is_some() && outcome.status == Status::Complete);
        in_parallel(&outcomes, |outcome| {
            let workspace = self.migration.workspaces.iter().find(|one| one.name() == outcome.workspace);
            let is_verified = |one: &&Workspace| {
                outcome.status == Status::Complete && (one.record.is_verified() || outcome.run.is_some())
            };
            if has_waited
                && let Some(workspace) = workspace.filter(is_verified)
                && let Err(obstacle) = self.confirm(workspace)
            {
                advice::report(self.console, workspace, obstacle)
            } else {
                outcome.clone()
            }
        })
    }

    fn verify_layer(&self, layer: &[&Workspace]) -> Vec<Outcome> {
        let mut latest = in_parallel(layer, |workspace| (*workspace, self.start(workspace)));
        let mut outcomes = Vec::new();
        let mut has_asked = false;
        let mut announced = BTreeSet::new();
        loop {
            let mut open = Vec::new();
            for (workspace, view) in latest {
                match view {
                    Ok(view) if view.run.status.is_terminal() && view.run.status != RunStatus::NoChanges => {
                        outcomes
                            .push(Outcome { run: Some(view.run.id.clone()), ..self.conclude(workspace, &view.run) });
                    }
                    Ok(view) => open.push((workspace, view)),
                    Err(obstacle) => outcomes.push(advice::report(self.console, workspace, obstacle)),
                }
            }
            if open.is_empty() {
                return outcomes;
            }

            for (workspace, view) in &open {
                if announced.insert(view.run.id.clone()) {
                    self.announce(workspace, view);
                }
            }

            let waiting = open.iter().filter(|(_, view)| view.run.status == RunStatus::AwaitingApproval).count();
            if waiting == open.len() && !std::mem::replace(&mut has_asked, true) {
                let asked = self.ask_for_approval(&open);
                if self.args.no_wait {
                    return [outcomes, asked].concat();
                }
            }
            self.console.status(&format!(
                "{} done, {} running, {waiting} awaiting approval",
                outcomes.len(),
                open.len() - waiting
            ));
            std::thread::sleep(Duration::from_secs_f64(self.args.interval));
            latest = in_parallel(&open, |(workspace, view)| (*workspace, self.advance(workspace, view)));
        }
    }

    /// Names a run when it is first seen. A plan takes minutes, and only a terminal has the status line.
    fn announce(&self, workspace: &Workspace, view: &RunView) {
        let what = match view.run.status {
            RunStatus::AwaitingApproval => "continuing with its waiting run",
            _ if view.run.makes_current() => "no changes; planning again, for an approver to confirm that",
            _ => "planning",
        };
        let place = view.console.as_deref().map_or_else(|| format!("plangate watch {}", view.run.id), inert);
        self.console.note(&format!("{}: {what} ({place})", inert(workspace.name())));
    }

    /// Prints how a verification has ended.
    fn conclude(&self, workspace: &Workspace, run: &Run) -> Outcome {
        if run.status != RunStatus::Applied {
            let ended = || format!("the verification run ended as `{}`", run.status);
            let cause = run.failure.as_ref().map_or_else(ended, |failure| failure.detail.clone());
            return workspace.report(self.console, Err(format!("{cause}. See: plangate show {}", run.id)));
        }

        let message = match self.confirm(workspace) {
            Ok(None) => format!("verified by {}", run.id),
            Ok(Some(cause)) => format!("verified by {}, but the old state could not be read again: {cause}", run.id),
            Err(obstacle) => return advice::report(self.console, workspace, obstacle),
        };
        workspace.report(self.console, Ok((Status::Complete, message)))
    }

    fn confirm(&self, workspace: &Workspace) -> Result<Option<String>, Obstacle> {
        let old = OldBackend::new(self.console, &self.migration.repository.top, workspace);
        handover::confirm(&OwnState::new(self.api, self.console, &workspace.remote), &old)
    }

    /// Runs with changes are left out of the common command, so that nobody approves one by accident.
    fn ask_for_approval(&self, open: &[(&Workspace, RunView)]) -> Vec<Outcome> {
        let outcomes = Vec::from_iter(open.iter().map(|(workspace, RunView { run, .. })| {
            let message = match run.makes_current() {
                true => "no changes; awaiting approval".to_owned(),
                false => {
                    format!("the verification plan has CHANGES, and approving the run would apply them. Review them: plangate show {}", run.id)
                }
            };
            Outcome { run: Some(run.id.clone()), ..workspace.report(self.console, Ok((Status::Waiting, message))) }
        }));

        let approvers = in_parallel(open, |(_, view)| who_approves::find(self.api, &view.run.id));
        for sentence in BTreeSet::from_iter(approvers.iter().flatten().flat_map(ApproversAnswer::sentences)) {
            self.console.note(&format!("{sentence}."));
        }

        let takes_command =
            |found: &Option<ApproversAnswer>| found.as_ref().is_none_or(|one| one.offers(DecisionPlace::Cli));
        let runs =
            open.iter().zip(&approvers).filter(|((_, view), found)| view.run.makes_current() && takes_command(found));
        let unchanged = Vec::from_iter(runs.map(|((_, view), _)| view.run.id.as_str()));
        if !unchanged.is_empty() {
            self.console.note(&format!(
                "With the CLI, an approver can approve the runs without changes together:\n  plangate approve {}",
                unchanged.join(" ")
            ));
        }
        outcomes
    }

    /// Returns the open verifying run of a workspace, or proposes one.
    fn start(&self, workspace: &Workspace) -> Result<RunView, Obstacle> {
        // The adoption may have lifted a freeze.
        let RemoteWorkspace { id, lock, .. } = RemoteWorkspace::read(self.api, workspace.remote.id.as_str())?;
        if !lock.frozen.is_empty() || lock.state == LockStatus::Quarantined {
            return Err(format!("the workspace is frozen or quarantined: see `plangate workspace get {id}`").into());
        }
        self.join_or_propose(workspace, || self.first_request(workspace))
    }

    /// Any full run verifies the state, and a further one would wait behind it.
    fn open_run(&self, workspace: &Workspace) -> Result<Option<RunView>, Obstacle> {
        let workspace = Some(workspace.remote.id.clone());
        let filter = RunFilter { workspace, statuses: run_list::open(), ..RunFilter::default() };
        let open = run_list::list(self.api, &filter, usize::MAX)?.runs.into_iter().rev();
        let open = open.filter(|view| !view.run.is_preview() && view.run.cancel.is_none());

        match open.min_by_key(|view| (view.run.fence == 0, view.run.queued_as)) {
            Some(view) if !view.run.options.is_default() => Err(Obstacle::Failed(format!(
                "{} is still in progress in this workspace: finish or cancel that run first",
                view.run.id
            ))),
            first => Ok(first),
        }
    }

    /// The id of the request follows from the workspace's last run, so two commands at the same time get the same new run.
    fn join_or_propose(
        &self,
        workspace: &Workspace,
        request: impl Fn() -> Result<ProposeRequest, CliError>,
    ) -> Result<RunView, Obstacle> {
        let id = &workspace.remote.id;
        let filter = RunFilter { workspace: Some(id.clone()), ..RunFilter::default() };
        let last = run_list::list(self.api, &filter, 1)?.runs.pop().map(|view| view.run.id.to_string());
        if let Some(view) = self.open_run(workspace)? {
            return Ok(view);
        }

        let mut request = request()?;
        let shared_id = Digest::of(format!("verify {id} after {}", last.unwrap_or_default()).as_bytes()).hex().parse();
        let own_id = request.request_id.clone();
        request.request_id = shared_id.unwrap_or(request.request_id);

        match proposal::send(self.api, &request) {
            // The other command has sent another request.
            Err(error) if error.is(ErrorCode::RequestIdReused) => match self.open_run(workspace)? {
                Some(view) => Ok(view),
                None => Ok(proposal::send(self.api, &ProposeRequest { request_id: own_id, ..request })?.run),
            },
            answer => Ok(answer?.run),
        }
    }

    fn first_request(&self, Workspace { local, remote, .. }: &Workspace) -> Result<ProposeRequest, CliError> {
        let repository = &self.migration.repository;
        let source = Source::of_repository(&repository.top, &local.folder, &Limits::default())?;
        let source = source.including(included(&repository.settings)).with_settings(&repository.settings);
        let values = assigned_values(&source, &local.assignment)?;
        let proposal = Proposal {
            source: source.with_values(values).with_env(local.assignment.env.clone()),
            workspace: proposed_workspace(self.api, remote.id.as_str())?,
            kind: Kind::Applicable,
            origin: Origin::Person,
            options: PlanOptions::default(),
            message: MESSAGE.parse().ok(),
            on_behalf_of: None,
            derived_from: None,
        };
        proposal.upload(self.api, &self.console.about(&inert(local.name())), &self.background)
    }

    /// Reads a run again. One without changes is repeated for approval, because only an apply publishes outputs.
    fn advance(&self, workspace: &Workspace, view: &RunView) -> Result<RunView, Obstacle> {
        let console = self.console.about(&inert(workspace.name()));
        let read = || Ok(after_upgrades(self.api, &console, self.api.run(&view.run.id)?)?);
        match view.run.status {
            RunStatus::NoChanges => {
                self.require_adopted_state(workspace, &view.run)?;
                let request = || Ok(ProposeRequest { make_current: true, ..repetition(self.api, view, None)? });
                self.join_or_propose(workspace, request)
            }
            // Somebody else's run has come first.
            RunStatus::Queued => self.open_run(workspace)?.map_or_else(read, Ok),
            _ => read(),
        }
    }

    /// The control plane would refuse the next run too, but could not say which command helps.
    fn require_adopted_state(&self, workspace: &Workspace, run: &Run) -> Result<(), Obstacle> {
        let planned = run.plan.as_ref().and_then(|plan| plan.state.digest());
        own_state::migration(self.api, &workspace.remote.id)?.permit_apply(planned).map_err(|_| Obstacle::OutOfDate)
    }
}
