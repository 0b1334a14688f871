//! `POST /v1/runs/{id}/trial`: tries a policy on a past run.

use plangate_api::{ErrorCode, TrialRequest};
use plangate_base::ids::RunId;
use plangate_control::access::{Caller, not_permitted};
use plangate_control::table::rows::RunRow;
use plangate_control::{Error, Refusal};
use plangate_policy::Policy;
use plangate_records::settings::grant::Action;

use crate::api::context::RequestContext;
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// Has the function `guard` judge the run again. Policies affect all workspaces, so only global administrators try them.
pub(crate) async fn try_policy(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    run: &str,
) -> Result<HttpAnswer, Error> {
    let request: TrialRequest = event.json()?;
    let run: RunId = run.parse().map_err(|_| not_permitted())?;
    if !caller.may(Action::Administer, None) {
        return Err(not_permitted().into());
    }
    RunRow::load(context.store, &run).await?;
    let policy = Policy::parse_untrusted(request.policy.to_string().as_bytes())
        .map_err(|error| Refusal::new(ErrorCode::InvalidDocument, error.to_string()))?;
    Ok(HttpAnswer::of(200, &context.trials.try_policy(&run, &policy).await?)?)
}
