//! `POST /act`: does what a button's token names, through the same code as the API.

use plangate_api::{CancelRequest, ErrorCode};
use plangate_control::access::not_permitted;
use plangate_control::actions::cancel::cancel;
use plangate_control::actions::check_drift::check_drift;
use plangate_control::actions::dismiss::dismiss_in;
use plangate_control::actions::interrupt::interrupt;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::pull_requests::retries::RetryRequest;
use plangate_control::retry_run::{Retried, retry};
use plangate_control::{Error, Refusal};

use super::action_form::ConsoleAction;
use super::answers::{Answer, Page};
use super::recovery;
use super::visit::{Entry, Visit};
use crate::events::api_gateway::HttpRequest;

pub(super) async fn act(visit: &Visit<'_>, request: &HttpRequest) -> Result<Answer, Error> {
    let Visit { api, caller, .. } = *visit;
    if !visit.enabled.actions {
        return Ok(Page::notice(
            403,
            "Actions are disabled in this console",
            "the installation's parameter ConsoleActions is DISABLED",
        )
        .into());
    }

    let form = request.form_fields();
    let reason = form.get("reason");
    let (action, token) = ConsoleAction::from_token(visit.session, form.get("act")).ok_or_else(|| {
        Refusal::new(ErrorCode::InvalidRequest, "this form belongs to another session. Open the page again")
    })?;
    visit.use_once(&token).await?;

    let step = &api.step();
    let urls = ConsoleUrls::RELATIVE;
    let path = match action {
        ConsoleAction::Cancel(run) => {
            let request = CancelRequest { reason: (!reason.is_empty()).then(|| reason.to_owned()) };
            urls.run(&Box::pin(cancel(step, caller, &run, &request)).await?.id)
        }
        ConsoleAction::Interrupt(run) => urls.run(&Box::pin(interrupt(step, caller, &run, reason)).await?.id),
        ConsoleAction::CheckDrift(workspace) => {
            urls.run(&Box::pin(check_drift(step, caller, &workspace, &api.new_run_id()?)).await?.id)
        }
        ConsoleAction::UndoDrift(workspace) => urls.run(&Box::pin(recovery::undo_drift(visit, &workspace)).await?),
        ConsoleAction::RollBack(apply) => urls.run(&Box::pin(recovery::roll_back(visit, &apply)).await?),
        ConsoleAction::Dismiss(workspace, name) => {
            dismiss_in(step, caller, &workspace, &name, reason).await?;
            urls.workspace(&workspace)
        }
        ConsoleAction::Retry(run) => {
            let Entry::SignedIn(session) = visit.entry else { return Err(not_permitted().into()) };
            let request = RetryRequest { id: token.hex(), run, session: session.clone(), at: api.now };
            match Box::pin(retry(step, caller, &request, &api.new_run_id()?)).await? {
                Retried::Proposed(new) => urls.run(&new),
                Retried::Requested => format!("{}/retries/{}", urls.run(&request.run), request.id),
            }
        }
    };
    Ok(visit.redirect(&path))
}
