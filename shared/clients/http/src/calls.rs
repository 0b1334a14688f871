//! Tells of a request and its result, without its address or its content.

use plangate_base::outside_call::{LOG_TARGET, OutsideCall};

/// Writes a call of a function to its log: a denial or a failed connection always, and any other at the level `DEBUG`.
pub fn log_call(call: &OutsideCall) {
    let OutsideCall { operation, code, denial, request, time, .. } = call;
    let (action, id) = (denial.as_ref().map(|denial| denial.action.as_str()), request.as_deref());
    let milliseconds = u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
    if call.is_trouble() {
        let resource = denial.as_ref().and_then(|denial| denial.resource.as_deref());
        let policy = denial.as_ref().and_then(|denial| denial.policy.as_deref());
        tracing::warn!(target: LOG_TARGET, operation, code, action, resource, policy, outside_request = id, milliseconds, "{call}");
    } else {
        tracing::debug!(target: LOG_TARGET, operation, code, outside_request = id, milliseconds, "call");
    }
}
