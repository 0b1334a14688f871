//! The routes for signing in to the console: links for callers of the API, and the codes of users without a principal.

use plangate_api::{ErrorCode, SignInLink};
use plangate_control::access::{Caller, not_permitted};
use plangate_control::{Error, Refusal, sessions, sign_in_codes};

use crate::api::context::RequestContext;
use crate::events::api_gateway::{HttpAnswer, HttpRequest};
use crate::secret::Secret;

pub(crate) async fn link(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
) -> Result<HttpAnswer, Error> {
    if context.console.is_empty() {
        let message = "this installation has no console, because its parameter `Console` is DISABLED";
        return Err(Refusal::new(ErrorCode::NotFound, message).into());
    }
    let identity = event.caller().ok_or_else(not_permitted)?;
    let secret = Secret::random()?;
    let expires_at = sessions::make_link(context.store, caller, identity, &secret.digest(), context.now).await?;
    // The access log has paths, and no queries.
    let url = format!("{}/sign-in?link={}", context.console, secret.reveal());
    Ok(HttpAnswer::of(201, &SignInLink { url, expires_at })?)
}

pub(crate) async fn redeem_code(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
) -> Result<HttpAnswer, Error> {
    let user = sign_in_codes::redeem(context.store, caller, &event.json()?, context.now).await?;
    Ok(HttpAnswer::of(200, &user)?)
}
