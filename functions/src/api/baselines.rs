//! The route that confirms baselines.

use plangate_api::{BaselineAnswer, BaselineRequest};
use plangate_control::Error;
use plangate_control::access::Caller;
use plangate_control::settings::confirm_baselines;

use crate::api::context::RequestContext;
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// `POST /v1/baselines`.
pub(crate) async fn confirm(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
) -> Result<HttpAnswer, Error> {
    let request: BaselineRequest = event.json()?;
    let baselines = Box::pin(confirm_baselines::confirm(&context.step(), &context.rules, caller, &request)).await?;
    Ok(HttpAnswer::of(200, &BaselineAnswer { baselines })?)
}
