//! Proposes an ended run again: `propose --again`, `rollback` and `drift`.

use http::Method;
use plangate_api::{BundleAnswer, BundleRequest, ProposeRequest, RunView, RunsAnswer};
use plangate_base::ids::RunId;
use plangate_base::purpose::{Message, Purpose};
use plangate_base::types::Kind;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Origin, Run};

use crate::api::random_ids;
use crate::api::{Api, RetryPolicy};
use crate::args::propose::Propose;
use crate::args::run::RunName;
use crate::error::CliError;
use crate::format::{inert, moment};
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};

/// The request of `propose --again`.
///
/// # Errors
/// The run has not ended, or its bundle was deleted.
pub(super) fn request(
    api: &Api<'_>,
    console: &Console,
    run: &RunName,
    message: Option<Message>,
    args: &Propose,
) -> Result<ProposeRequest, CliError> {
    let id = &find(api, console, Some(run), Candidates::Newest)?;
    let view = api.run(id)?;
    // The change that its title names is applied, so the new run has another one.
    let is_spent = view.run.status == Status::Applied && view.run.options.is_default();
    let again = if is_spent { Message::shortened(&format!("Apply the files of {id} again")) } else { None };
    let request = repetition(api, &view, message.or(again))?;
    if let Some(later) = applied_after(api, &view.run) {
        console.note(&format!(
            "note: {later} was applied after {id} was proposed, so this plan may undo the changes of that later run"
        ));
    }
    Ok(ProposeRequest {
        kind: if args.make_current { Kind::Applicable } else { request.kind },
        make_current: args.make_current,
        origin: args.origin.into(),
        on_behalf_of: args.on_behalf_of.clone(),
        ..request
    })
}

/// The proposal of an ended run, for another run: the same configuration and values, kind, options and purpose.
///
/// # Errors
/// The run has not ended, or its bundle was deleted.
pub(crate) fn repetition(api: &Api<'_>, view: &RunView, message: Option<Message>) -> Result<ProposeRequest, CliError> {
    let (run, id) = (view.run.clone(), &view.run.id);
    if !run.status.is_terminal() {
        let status = run.status;
        return Err(CliError::Usage(format!(
            "{id} cannot be repeated because it is still `{status}`; see `plangate show {id}`, or cancel it with `plangate cancel {id}`"
        )));
    }
    if run.unlocks() {
        return Err(CliError::Usage(format!(
            "{id} is a run for removing a state lock, and cannot be repeated; use `plangate state unlock` instead"
        )));
    }
    let bundle = BundleRequest { workspace: run.workspace.clone(), digest: run.bundle.digest, bytes: run.bundle.bytes };
    let stored: BundleAnswer = api.send(&Method::POST, &["v1", "bundles"], &bundle, RetryPolicy::Idempotent)?;
    if !stored.present {
        let why = match &view.bundle_purged {
            Some(purged) => format!("was purged at {}: {}", moment(purged.at), inert(&purged.reason)),
            None => "is no longer stored".to_owned(),
        };
        let next = "check out the run's commit and run `plangate propose` on the directory";
        return Err(CliError::Usage(format!("the configuration of {id} {why}; {next}")));
    }
    let former = run.purpose.map(|purpose| *purpose).unwrap_or_default();
    let purpose = Purpose { message: message.or(former.message), ..former };
    Ok(ProposeRequest {
        request_id: random_ids::request_id()?,
        workspace: run.workspace,
        kind: view.run.kind_to_repeat(),
        make_current: false,
        rollback: false,
        undo_drift: false,
        urgent: None,
        cancel_waiting: false,
        on_merge: None,
        after: Vec::new(),
        bundle: run.bundle.digest,
        origin: Origin::Person,
        derived_from: Some(run.id),
        on_behalf_of: None,
        options: run.options,
        purpose: (!purpose.is_empty()).then_some(purpose),
    })
}

/// The last applied run of the workspace, if it is newer than `run`. Only a note depends on it.
fn applied_after(api: &Api<'_>, run: &Run) -> Option<RunId> {
    let query = [("workspace", run.workspace.as_str()), ("status", "applied"), ("limit", "10")];
    let page: RunsAnswer = api.get(&["v1", "runs"], &query).ok()?;
    // The id of a merged plan is older than the proposal of its apply.
    let last = page.runs.into_iter().map(|view| view.run).find(|last| !last.unlocks())?;
    ((last.proposed_at, &last.id) > (run.proposed_at, &run.id)).then_some(last.id)
}
