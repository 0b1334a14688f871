//! The route that makes the documents of a source those of a folder.

use std::time::Duration;

use plangate_api::{ConfigurationRequest, Document, ErrorCode, FOLDER_LIMIT};
use plangate_control::Error;
use plangate_control::access::Caller;
use plangate_control::settings::{apply_folder, configure};
use serde_json::Value;
use tokio::time::Instant;

use crate::api::context::RequestContext;
use crate::api::refusals::record;
use crate::api::rule_check;
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// How long documents are written. API Gateway waits 30 seconds for the answer.
const TIME: Duration = Duration::from_secs(20);

/// `POST /v1/configuration`.
pub(crate) async fn apply(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
) -> Result<HttpAnswer, Error> {
    let until = Instant::now() + TIME;
    let request: ConfigurationRequest = event.json_up_to(FOLDER_LIMIT)?;
    let check = |document: &Document, stored: Option<&Value>| check(context, document, stored);
    let answer = apply_folder::apply(&context.step(), &context.rules, caller, &request, &check, until).await?;
    let not_permitted = ErrorCode::NotPermitted;
    if answer.problems.iter().any(|problem| problem.reason == not_permitted.code()) {
        // The answer has the status 200, so it is not recorded as a refusal.
        record(context.store, context.refused_callers, "api", event, not_permitted, context.now).await;
    }
    Ok(HttpAnswer::of(200, &answer)?)
}

/// The checks that need the settings of this installation or the engine of custom rules. Returns warnings.
fn check(context: &RequestContext<'_>, document: &Document, stored: Option<&Value>) -> Result<Vec<String>, Error> {
    let Document { kind, spec, .. } = document;
    configure::check_plan_expiry(*kind, spec, context.longest_plan_expiry)?;
    // The rules that come from a profile are checked with that profile.
    let written = document.profile.as_ref().map(|profile| profile.to_spec());
    let mut warnings = rule_check::check(*kind, written.as_ref().unwrap_or(spec), stored)?;
    warnings.extend(configure::engine_warning(document, context.engines));
    warnings.extend(configure::reviewer_warning(document));
    warnings.extend(configure::account_warning(document, context.administrator));
    Ok(warnings)
}
