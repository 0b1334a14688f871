//! `plangate rollback`, `drift` and `state unlock`. Each ends in an ordinary run.

use http::Method;
use plangate_base::digest::Digest;
use plangate_base::display::shell_word;
use plangate_base::purpose::{Message, Purpose};
use plangate_base::types::{Kind, PlanOptions};
use plangate_records::config::DocumentKind;
use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Origin, Run};
use plangate_wire::{ProposeRequest, RunView};

use crate::api::configuration::{document, proposed_workspace, workspace_id};
use crate::api::random_ids;
use crate::api::{Api, RetryPolicy};
use crate::args::recovery::{AcceptDrift, CheckDrift, Recovery, Rollback};
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{inert, moment};
use crate::output::console::Console;
use crate::proposals::again::repetition;
use crate::proposals::proposal::{self, Proposal};
use crate::proposals::propose::{report, submit};
use crate::proposals::proposed_values::{assignment, proposed_values};
use crate::proposals::purpose::Background;
use crate::repository::Repository;
use crate::runs::find_run::{Candidates, find};
use crate::runs::follow::{Until, follow, print_outcome};
use crate::runs::run_list::{self, RunFilter};

/// Among how many applied and failed runs the default of a rollback is searched.
const SEARCHED: usize = 100;
const VALUES: &str = "note: if the last apply was proposed with `--var` or `--var-file`, this command needs them too";

/// Proposes the configuration of an earlier apply.
///
/// # Errors
/// There is no such apply, its bundle was deleted, or the API refuses.
pub(crate) fn rollback(api: &Api<'_>, console: &Console, args: &Rollback) -> Result<Exit, CliError> {
    let workspace = workspace_id(api, &args.recovery.workspace)?;
    let id = match &args.to {
        Some(run) => find(api, console, Some(run), Candidates::Newest)?,
        None => {
            let statuses = [Status::Applied, Status::Failed].map(|status| status.as_str().to_owned()).to_vec();
            let filter = RunFilter { workspace: Some(workspace.clone()), statuses, ..RunFilter::default() };
            let runs = run_list::list(api, &filter, SEARCHED)?.runs;
            previous(runs.into_iter().map(|view| view.run).collect(), &args.recovery.workspace)?.id
        }
    };
    let view = api.run(&id)?;
    if view.run.workspace != workspace || !has_set_configuration(&view.run) {
        let name = inert(&args.recovery.workspace);
        return Err(CliError::Usage(format!(
            "{id} has not applied a configuration in `{name}`; {}",
            choose(&args.recovery.workspace)
        )));
    }
    let at = view.run.ended_at.map(moment).unwrap_or_default();
    console.note(&format!("rolling back to the configuration of {id}, which was applied at {at}"));
    let request = request(api, &view, &args.recovery, &format!("Roll back to {id}"))?;
    send(api, console, ProposeRequest { rollback: true, ..request }, &args.recovery)
}

fn has_set_configuration(run: &Run) -> bool {
    run.was_fully_applied() && !run.options.destroy && !run.options.refresh_only && !run.unlocks()
}

fn choose(workspace: &str) -> String {
    let workspace = shell_word(&inert(workspace));
    format!("choose a run from `plangate runs -w {workspace} --status applied`, and pass it with `--to`")
}

/// The last successful apply with another configuration than the last apply, which may have failed.
fn previous(mut runs: Vec<Run>, workspace: &str) -> Result<Run, CliError> {
    if runs.len() < SEARCHED && runs.iter().all(|run| run.status != Status::Applied) {
        return Err(CliError::Usage(
            "no run was applied in this workspace, so there is nothing to roll back to; use `plangate propose`"
                .to_owned(),
        ));
    }
    // A run that failed before its engine began has changed nothing.
    let has_applied = |run: &Run| {
        let began = run.apply.as_ref().is_some_and(|apply| apply.state_after.is_some());
        began || run.failure.as_ref().is_some_and(|failure| failure.reason == FailureReason::ApplyOutcomeUnknown)
    };
    runs.retain(|run| has_applied(run) && !run.options.refresh_only);
    runs.retain(|run| !run.unlocks());
    // An urgent run is applied before older ones.
    runs.sort_by_key(|run| run.fence);
    let refuse = |problem: &str| CliError::Usage(format!("{problem}; {}", choose(workspace)));
    let last = runs.pop().ok_or_else(|| refuse("no recent run was applied"))?;
    let is_other = |run: &Run| last.options.destroy || !run.has_configuration_of(&last);
    if last.is_proposed_as_rollback() {
        // The default would be the configuration that was just given up.
        return Err(refuse(&format!("the last apply, {}, was a rollback itself", last.id)));
    }
    let found = runs.into_iter().rfind(|run| has_set_configuration(run) && is_other(run));
    found.ok_or_else(|| refuse("no recent apply had a different configuration to roll back to"))
}

/// Proposes the current configuration again.
///
/// # Errors
/// The workspace has none, its bundle was deleted, or the API refuses.
pub(crate) fn undo_drift(api: &Api<'_>, console: &Console, args: &Recovery) -> Result<Exit, CliError> {
    let workspace = workspace_id(api, &args.workspace)?;
    let known = document(api, DocumentKind::Workspace, workspace.as_str())?.document.known;
    let current = known.and_then(|known| known.current).ok_or_else(|| {
        CliError::Usage(format!(
            "`{}` has no applied configuration to restore: run `plangate propose` on its directory",
            inert(&args.workspace)
        ))
    })?;
    let request = request(api, &api.run(&current.run)?, args, "Undo drift")?;
    send(api, console, ProposeRequest { undo_drift: true, ..request }, args)
}

/// Starts a drift check.
///
/// # Errors
/// The API refuses or does not respond.
pub(crate) fn check_drift(api: &Api<'_>, console: &Console, args: &CheckDrift) -> Result<Exit, CliError> {
    let workspace = workspace_id(api, &args.workspace)?;
    let path = ["v1", "workspaces", workspace.as_str(), "drift-check"];
    let answer = api.send(&Method::POST, &path, &serde_json::json!({}), RetryPolicy::Idempotent)?;

    let followed = Until::from_flags(args.watch, args.follow.to_end).map(|until| (until, args.follow.interval));
    Ok(report(api, console, answer, followed)?.1)
}

/// Plans a folder. If it matches the infrastructure, proposes to make it the current configuration.
///
/// # Errors
/// The folder cannot be bundled, or the API refuses.
pub(crate) fn accept_drift(api: &Api<'_>, console: &Console, args: &AcceptDrift) -> Result<Exit, CliError> {
    let recovery = &args.recovery;
    let repository = Repository::of(&args.folder)?;
    let workspace = proposed_workspace(api, &recovery.workspace)?;
    let assignment = assignment(api, &repository.assignments, &recovery.workspace, &workspace.id)?;
    let values = proposed_values(&repository.source, assignment, &args.values)?;
    let check = Proposal {
        source: repository.source.with_values(values),
        workspace,
        kind: Kind::PlanOnly,
        origin: Origin::Person,
        options: PlanOptions::default(),
        message: recovery.message.clone(),
        on_behalf_of: recovery.on_behalf_of.clone(),
        derived_from: None,
    };
    let background = Background::of(&check.source.planned());
    let check = proposal::send(api, console, check.upload(api, console, &background)?)?;
    let view = follow(api, console, check.run, Until::End, recovery.follow.interval)?;
    match view.run.status {
        Status::NoChanges => {
            let request = request(api, &view, recovery, "Accept drift")?;
            send(api, console, ProposeRequest { make_current: true, ..request }, recovery)
        }
        Status::Planned => {
            print_outcome(api, console, &view)?;
            console.note(
                "drift not accepted: the configuration still differs from the infrastructure. Edit the configuration until the plan has no changes",
            );
            console.note(VALUES);
            Ok(Exit::Refused)
        }
        // A variable without a value fails the plan.
        Status::Failed => print_outcome(api, console, &view).inspect(|_| console.note(VALUES)),
        _ => print_outcome(api, console, &view),
    }
}

/// Proposes to remove the lock with this id from the state.
///
/// # Errors
/// No lock can have this id, or the API refuses.
pub(crate) fn unlock(api: &Api<'_>, console: &Console, args: &Recovery, lock: &str) -> Result<Exit, CliError> {
    let options = PlanOptions::unlocking(lock);
    options.check().map_err(|problem| CliError::Usage(problem.to_owned()))?;
    let request = ProposeRequest {
        request_id: random_ids::request_id()?,
        workspace: workspace_id(api, &args.workspace)?,
        kind: Kind::Applicable,
        bundle: Digest::of(b""),
        origin: Origin::Person,
        derived_from: None,
        on_behalf_of: args.on_behalf_of.clone(),
        options,
        purpose: args.message.clone().map(|message| Purpose { message: Some(message), ..Purpose::default() }),
        make_current: false,
        rollback: false,
        undo_drift: false,
        urgent: args.urgent.clone(),
        cancel_waiting: args.cancel_waiting,
        after: Vec::new(),
    };
    send(api, console, request, args)
}

/// The proposal of a run's configuration. A replacement that the run asked for is not repeated.
fn request(api: &Api<'_>, view: &RunView, args: &Recovery, default: &str) -> Result<ProposeRequest, CliError> {
    let request = repetition(api, view, args.message.clone().or_else(|| Message::shortened(default)))?;
    Ok(ProposeRequest {
        kind: Kind::Applicable,
        options: PlanOptions::default(),
        urgent: args.urgent.clone(),
        cancel_waiting: args.cancel_waiting,
        on_behalf_of: args.on_behalf_of.clone(),
        ..request
    })
}

fn send(api: &Api<'_>, console: &Console, request: ProposeRequest, args: &Recovery) -> Result<Exit, CliError> {
    let followed = Until::from_flags(args.watch, args.follow.to_end).map(|until| (until, args.follow.interval));
    Ok(submit(api, console, request, followed)?.1)
}
