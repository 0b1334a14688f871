//! `plangate repo adopt --verify`: proposes the first run of each workspace, layer by layer. It keeps no progress of its own, so a
//! repeated command finds the runs that are open.
//!
//! The control plane never auto-approves the first run on an adopted state.

use std::collections::BTreeMap;
use std::time::Duration;

use plangate_base::types::{Kind, PlanOptions};
use plangate_bundle::{Limits, Source};
use plangate_records::run::lifecycle::Status as RunStatus;
use plangate_records::run::{Origin, Run};
use plangate_records::state::StateIdentity;
use plangate_wire::{ProposeRequest, RunView};

use super::layers::Layers;
use super::migration::{Migration, Workspace};
use super::outcome::{Outcome, Status};
use crate::api::Api;
use crate::api::configuration::proposed_workspace;
use crate::api::parallel::in_parallel;
use crate::args::repo::RepoAdopt;
use crate::error::CliError;
use crate::format::{count, inert};
use crate::output::console::Console;
use crate::proposals::again::repetition;
use crate::proposals::proposal::{self, Proposal};
use crate::proposals::purpose::Background;
use crate::repository::{assigned_values, included};
use crate::runs::run_list::{self, RunFilter};

/// The message of a verifying run.
const MESSAGE: &str = "Verify the migrated state";
pub(super) const OUT_OF_DATE: &str = "Stop the old tool from applying. Until plangate's first apply, you can copy the state again with `--replace` \
 (docs/guides/migrating.md#if-the-old-tool-applies-again)";

/// A workspace, and the identity of the state in its old backend.
pub(super) struct CopiedState<'a> {
    pub(super) workspace: &'a Workspace,
    pub(super) lineage: String,
    pub(super) serial: u64,
}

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

    pub(super) fn verify(&self, copies: &[CopiedState<'_>]) -> Vec<Outcome> {
        let graph = self.migration.dependencies();
        let Layers { layers, cycles } = Layers::of(graph.clone());
        cycles.iter().for_each(|cycle| self.console.note(&format!("note: {}", inert(cycle))));

        let mut outcomes: BTreeMap<String, Outcome> = BTreeMap::new();
        for (number, layer) in (1..).zip(&layers) {
            let mut ready = Vec::new();
            for copy in copies.iter().filter(|copy| layer.iter().any(|name| name == copy.workspace.name())) {
                let status = |source: &String| outcomes.get(source).map(|outcome| outcome.status);
                let mut sources = graph.get(copy.workspace.name()).into_iter().flatten();
                let Some(source) = sources.find(|source| status(source) != Some(Status::Complete)) else {
                    ready.push(copy);
                    continue;
                };
                let status = status(source).unwrap_or(Status::Failed);
                let outcome = copy.workspace.report(
                    self.console,
                    Ok((status, format!("this workspace reads the outputs of `{source}`, which is not verified yet"))),
                );
                outcomes.insert(outcome.workspace.clone(), outcome);
            }
            if !ready.is_empty() {
                self.console.note(&format!(
                    "\nLayer {number} of {}: verifying {}",
                    layers.len(),
                    count(ready.len() as u64, "workspace")
                ));
                outcomes
                    .extend(self.verify_layer(&ready).into_iter().map(|outcome| (outcome.workspace.clone(), outcome)));
            }
        }
        outcomes.into_values().collect()
    }

    fn verify_layer(&self, layer: &[&CopiedState<'_>]) -> Vec<Outcome> {
        let mut latest = in_parallel(layer, |copy| (*copy, self.start(copy.workspace)));
        let mut outcomes = Vec::new();
        let mut has_asked = false;
        loop {
            let mut open = Vec::new();
            for (copy, view) in latest {
                match view.map(|view| (result_of(copy, &view.run), view)) {
                    Ok((None, view)) => open.push((copy, view)),
                    Ok((Some(result), view)) => outcomes.push(self.report(copy, &view.run, result)),
                    Err(error) => outcomes.push(copy.workspace.report(self.console, Err(error.to_string()))),
                }
            }
            if open.is_empty() {
                return outcomes;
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
            latest = in_parallel(&open, |(copy, view)| (*copy, self.advance(view)));
        }
    }

    fn report(&self, copy: &CopiedState<'_>, run: &Run, result: Result<(Status, String), String>) -> Outcome {
        let mut outcome = copy.workspace.report(self.console, result);
        outcome.run = Some(run.id.clone());
        outcome
    }

    /// Runs with changes are left out of the common command, so that nobody approves one by accident.
    fn ask_for_approval(&self, open: &[(&CopiedState<'_>, RunView)]) -> Vec<Outcome> {
        let outcomes = Vec::from_iter(open.iter().map(|(copy, RunView { run, .. })| {
            let message = match run.makes_current() {
                true => "no changes; awaiting approval".to_owned(),
                false => {
                    format!("the verification plan has CHANGES, and approving the run would apply them. Review them: plangate show {}", run.id)
                }
            };
            self.report(copy, run, Ok((Status::Waiting, message)))
        }));

        let unchanged = Vec::from_iter(
            open.iter().filter(|(_, view)| view.run.makes_current()).map(|(_, view)| view.run.id.as_str()),
        );
        if !unchanged.is_empty() {
            self.console.note(&format!(
                "Another person can approve the runs without changes together:\n  plangate approve {}",
                unchanged.join(" ")
            ));
        }
        outcomes
    }

    /// Returns the open verifying run of a workspace, or proposes one.
    fn start(&self, Workspace { local, remote, .. }: &Workspace) -> Result<RunView, CliError> {
        if !remote.lock.frozen.is_empty() || remote.lock.state == "quarantined" {
            return Err(CliError::Usage(format!(
                "the workspace is frozen or quarantined: see `plangate workspace get {}`",
                remote.id
            )));
        }
        let filter =
            RunFilter { workspace: Some(remote.id.clone()), statuses: run_list::open(), ..RunFilter::default() };
        let open = run_list::list(self.api, &filter, usize::MAX)?.runs;
        // Any full run verifies the state, and a further one would wait behind it.
        if let Some(view) =
            open.into_iter().rfind(|view| view.run.kind == Kind::Applicable && view.run.cancel.is_none())
        {
            return match view.run.options.is_default() {
                true => Ok(view),
                false => Err(CliError::Usage(format!(
                    "{} is still in progress in this workspace: finish or cancel that run first",
                    view.run.id
                ))),
            };
        }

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
        let console = self.console.about(&inert(local.name()));
        Ok(proposal::send(self.api, &console, proposal.upload(self.api, &console, &self.background)?)?.run)
    }

    /// Reads a run again. One without changes is repeated for approval, because only an apply publishes outputs.
    fn advance(&self, view: &RunView) -> Result<RunView, CliError> {
        if view.run.status != RunStatus::NoChanges {
            return self.api.run(&view.run.id);
        }
        let request = ProposeRequest { make_current: true, ..repetition(self.api, view, None)? };
        Ok(proposal::send(self.api, self.console, request)?.run)
    }
}

/// Returns how a verification has ended, if it has.
fn result_of(copy: &CopiedState<'_>, run: &Run) -> Option<Result<(Status, String), String>> {
    // A verifying run that failed halfway has raised the serial.
    let is_copy = |state: &StateIdentity| matches!(state, StateIdentity::Present { lineage, serial, .. } if *lineage == copy.lineage && *serial >= copy.serial);
    if run.plan.as_ref().is_some_and(|plan| !is_copy(&plan.state)) {
        return Some(Err(format!(
            "the state in the old backend is different from or newer than plangate's copy, so do not approve {}. {OUT_OF_DATE}",
            run.id
        )));
    }

    match run.status {
        RunStatus::Applied => Some(Ok((Status::Complete, format!("verified by {}", run.id)))),
        RunStatus::NoChanges => None,
        status => status.is_terminal().then(|| {
            let cause = run
                .failure
                .as_ref()
                .map_or_else(|| format!("the verification run ended as `{status}`"), |failure| failure.detail.clone());
            Err(format!("{cause}. See: plangate show {}", run.id))
        }),
    }
}
