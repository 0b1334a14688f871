//! `plangate rollback`, `drift` and `state unlock`. Each ends in an ordinary run.

use http::Method;
use plangate_api::{ProposeRequest, RunView};
use plangate_base::digest::Digest;
use plangate_base::purpose::{Message, Purpose};
use plangate_base::types::{Kind, PlanOptions};
use plangate_records::run::Origin;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::rollback::UNREVIEWED;
use plangate_records::settings::DocumentKind;

use crate::api::random_ids;
use crate::api::settings::{document, proposed_workspace, workspace_id};
use crate::api::{Api, RetryPolicy};
use crate::args::recovery::{AcceptDrift, CheckDrift, Recovery, Rollback};
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;
use crate::proposals::again::repetition;
use crate::proposals::proposal::{self, Proposal};
use crate::proposals::propose::{report, submit};
use crate::proposals::proposed_values::{assignment, proposed_values};
use crate::proposals::purpose::Background;
use crate::proposals::rollback_target;
use crate::repository::Repository;
use crate::runs::follow::{Until, follow, print_outcome};

const VALUES: &str = "note: if the last apply was proposed with `--var` or `--var-file`, this command needs them too";

/// Proposes a configuration that matched the infrastructure before.
///
/// # Errors
/// There is no such configuration, its bundle was deleted, or the API refuses.
pub(crate) fn rollback(api: &Api<'_>, console: &Console, args: &Rollback) -> Result<Exit, CliError> {
    let recovery = &args.recovery;
    let target = rollback_target::choose(api, console, args)?;
    let request = request(api, &target, recovery, &format!("Roll back to {}", target.run.id))?;

    let answer = proposal::send(api, &ProposeRequest { rollback: true, ..request })?;
    if answer.run.run.returns_to_unreviewed() {
        console.note(&format!("note: {UNREVIEWED}. In a team of two, that person has to start it"));
    }
    let followed =
        Until::from_flags(recovery.watch, recovery.follow.to_end).map(|until| (until, recovery.follow.interval));
    Ok(report(api, console, answer, followed)?.1)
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
    let check = proposal::send(api, &check.upload(api, console, &background)?)?;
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
        on_merge: None,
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
        on_merge: None,
        on_behalf_of: args.on_behalf_of.clone(),
        ..request
    })
}

fn send(api: &Api<'_>, console: &Console, request: ProposeRequest, args: &Recovery) -> Result<Exit, CliError> {
    let followed = Until::from_flags(args.watch, args.follow.to_end).map(|until| (until, args.follow.interval));
    Ok(submit(api, console, request, followed)?.1)
}
