//! `--verbose`: one line on standard error for each call of another service.

use std::io::Write as _;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use plangate_base::outside_call::OutsideCall;
use plangate_http::{Response, SendError};

static IS_ON: AtomicBool = AtomicBool::new(false);

pub(crate) fn turn_on() {
    IS_ON.store(true, Ordering::Relaxed);
}

pub(crate) fn report(call: &OutsideCall) {
    if IS_ON.load(Ordering::Relaxed) {
        // A closed output is no reason to stop a request.
        let _ = writeln!(std::io::stderr().lock(), "{}", call.to_verbose_line());
    }
}

/// Sends a request, and reports it.
pub(crate) fn observe(
    operation: &str,
    send: impl FnOnce() -> Result<Response, SendError>,
) -> Result<Response, SendError> {
    let began = Instant::now();
    let result = send();
    report(&plangate_http::to_call(operation, result.as_ref(), began.elapsed()));
    result
}
