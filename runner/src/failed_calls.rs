//! Keeps the causes of failed calls of AWS until the log takes them.

use std::sync::{Mutex, PoisonError};

use plangate_base::outside_call::OutsideCall;

/// The last ones are kept, because they have ended the phase.
const KEPT: usize = 10;

static LINES: Mutex<Vec<String>> = Mutex::new(Vec::new());

pub(crate) fn note(call: &OutsideCall) {
    let mut lines = LINES.lock().unwrap_or_else(PoisonError::into_inner);
    if lines.len() == KEPT {
        lines.remove(0);
    }
    lines.push(format!("plangate: {call}"));
}

/// The lines since the last call.
pub(crate) fn take() -> Vec<String> {
    std::mem::take(&mut LINES.lock().unwrap_or_else(PoisonError::into_inner))
}
