//! `POST /act`: does what a button's token names, through the same code as the API.

use plangate_api::{CancelRequest, ErrorCode};
use plangate_base::digest::Digest;
use plangate_control::access::not_permitted;
use plangate_control::actions::cancel::cancel;
use plangate_control::actions::check_drift::check_drift;
use plangate_control::actions::dismiss::dismiss_in;
use plangate_control::actions::interrupt::interrupt;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::pull_requests::retries::RetryRequest;
use plangate_control::retry_run::{Retried, recover, retry};
use plangate_control::{Error, Refusal};

use super::action_token::{ActionToken, ConsoleAction};
use super::answers::{Answer, Page};
use super::press::{once, press_id};
use super::recovery::RecoveryTarget;
use super::visit::{Entry, Visit};
use crate::events::api_gateway::HttpRequest;

pub(super) async fn act(visit: &Visit<'_>, request: &HttpRequest) -> Result<Answer, Error> {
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
    let token = ActionToken::verify(visit.session, form.get("act")).ok_or_else(|| {
        Refusal::new(ErrorCode::InvalidRequest, "this form belongs to another session. Open the page again")
    })?;

    let id = press_id(&token.id, &[reason]);
    let path = once(visit, id, Box::pin(carry_out(visit, token, reason, id))).await?;
    Ok(visit.redirect(&path))
}

/// Returns the path of the page that shows the result.
async fn carry_out(visit: &Visit<'_>, token: ActionToken, reason: &str, press: Digest) -> Result<String, Error> {
    let Visit { api, caller, .. } = *visit;
    let step = &api.step();
    let urls = ConsoleUrls::RELATIVE;
    Ok(match token.action {
        ConsoleAction::Cancel(run) => {
            let request = CancelRequest { reason: (!reason.is_empty()).then(|| reason.to_owned()) };
            urls.run(&Box::pin(cancel(step, caller, &run, &request)).await?.id)
        }
        ConsoleAction::Interrupt(run) => urls.run(&Box::pin(interrupt(step, caller, &run, reason)).await?.id),
        ConsoleAction::CheckDrift(workspace) => {
            urls.run(&Box::pin(check_drift(step, caller, &workspace, &api.new_run_id()?)).await?.id)
        }
        ConsoleAction::Recover(recovery, workspace) => {
            let target = Box::pin(RecoveryTarget::find(visit, recovery, &workspace)).await?;
            if target.key() != token.shown {
                let message = "the workspace has changed since this page was opened. Open the page again";
                return Err(Refusal::new(ErrorCode::InvalidRequest, message).into());
            }
            urls.run(&Box::pin(recover(step, caller, recovery, &target.run, &api.new_run_id()?)).await?.id)
        }
        ConsoleAction::Dismiss(workspace, name) => {
            Box::pin(dismiss_in(step, caller, &workspace, &name, reason)).await?;
            format!("{}#dismissals", urls.workspace(&workspace))
        }
        ConsoleAction::Retry(run) => {
            let Entry::SignedIn(session) = visit.entry else { return Err(not_permitted().into()) };
            let request = RetryRequest { id: press.hex(), run, session: session.clone(), at: api.now };
            match Box::pin(retry(step, caller, &request, &api.new_run_id()?)).await? {
                Retried::Proposed(new) => urls.run(&new),
                Retried::Requested => format!("{}/retries/{}", urls.run(&request.run), request.id),
            }
        }
    })
}
