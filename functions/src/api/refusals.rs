//! The answers to errors, and the record of refused requests.

use plangate_api::ErrorCode;
use plangate_base::time::Timestamp;
use plangate_control::access::not_permitted;
use plangate_control::ports::store::Store;
use plangate_control::refused_callers::{RefusedCallers, RefusedRequest};
use plangate_control::table::metered::emit;
use plangate_control::{Error, Refusal};
use plangate_records::audit::measure::Measurement;

use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// The answer to a request that `function` refuses. Those of unauthorized callers are recorded.
pub(crate) async fn refuse(
    store: &dyn Store,
    refused_callers: &RefusedCallers,
    function: &str,
    event: &HttpRequest,
    error: Error,
    now: Timestamp,
) -> HttpAnswer {
    let refusal = refusal(error, event.request_id());
    record(store, refused_callers, function, event, refusal.reason, now).await;
    HttpAnswer::refusal(refusal)
}

/// Counts a refusal. Those of unauthorized callers are recorded.
pub(crate) async fn record(
    store: &dyn Store,
    refused_callers: &RefusedCallers,
    function: &str,
    event: &HttpRequest,
    reason: ErrorCode,
    now: Timestamp,
) {
    tracing::info!(%reason, "refused");
    emit(&Measurement::refusal(reason.code()));
    if reason == ErrorCode::NotPermitted {
        let asked = format!("{}:{}", event.method(), event.path().join("/"));
        let request = RefusedRequest { function, identity: event.identity(), asked: &asked, reason: reason.code() };
        refused_callers.record(store, &request, now).await;
    }
}

/// The refusal for an error. Details of internal errors are only in the log, under the request id.
pub(crate) fn refusal(error: Error, request: &str) -> Refusal {
    match error {
        Error::Refused(refusal) => refusal,
        Error::NoSuchRun => not_permitted(),
        error if error.name() == "Unavailable" => {
            tracing::warn!(%error, "a request failed temporarily");
            Refusal::new(ErrorCode::Unavailable, "plangate cannot process this request now")
        }
        error => {
            tracing::error!(%error, "a request failed");
            let details = serde_json::json!({ "request": request });
            Refusal::new(ErrorCode::Internal, "plangate failed to process this request").with(details)
        }
    }
}
