//! Keeps the causes of failed calls of AWS until the log takes them.

use std::sync::{Mutex, PoisonError};

use plangate_base::outside_call::OutsideCall;

/// The last ones are kept, because they have ended the phase.
const KEPT: usize = 10;

static CALLS: Mutex<Vec<OutsideCall>> = Mutex::new(Vec::new());

pub(crate) fn note(call: &OutsideCall) {
    let mut calls = CALLS.lock().unwrap_or_else(PoisonError::into_inner);
    if calls.len() == KEPT {
        calls.remove(0);
    }
    calls.push(call.clone());
}

/// Takes those that were noted since the last time.
pub(crate) fn take() -> Vec<OutsideCall> {
    std::mem::take(&mut CALLS.lock().unwrap_or_else(PoisonError::into_inner))
}
