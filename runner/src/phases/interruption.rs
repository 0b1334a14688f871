//! A person's request to interrupt the apply. It is an object in the exchange bucket, and only its existence counts. It is
//! written only after the claim, because until then the request cancels the run.
//!
//! The engine gets at most one signal, because it exits without saving the state after a second one. Before its first
//! resource a signal is not enough: Terraform 1.15.5 prints "Stopping operation", and then applies the whole plan. So
//! an engine that has reported no resource yet is killed.

use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::Duration;

use plangate_base::time::Timestamp;
use plangate_records::protocol::keys::interruption_key;

use crate::cloud::{Cloud, Place};
use crate::phase_context::PhaseContext;
use crate::state::locks;
use crate::stop::Stop;

/// How the detail of a failure begins after an interruption.
pub(super) const INTERRUPTED: &str = "the apply was interrupted on request";

/// The most bytes that are read of a request.
const LIMIT: u64 = 1024;

/// The place of the request for one apply.
pub(super) struct Interruption<'p> {
    cloud: &'p dyn Cloud,
    bucket: &'p str,
    key: String,
    /// The pause between two looks.
    pause: Duration,
}

impl<'p> Interruption<'p> {
    pub(super) fn of(context: &PhaseContext<'p>) -> Self {
        let key = interruption_key(&context.order.workspace, &context.order.run);
        Self { cloud: context.cloud, bucket: &context.config.exchange_bucket, key, pause: context.retry_pause }
    }

    /// Calls `work`, and sets its argument once the request exists. Another thread looks for it, so a slow S3 does not block the engine's
    /// output.
    pub(super) fn poll_during<T>(&self, work: impl FnOnce(&Stop) -> T) -> T {
        let requested = &Stop::default();
        std::thread::scope(|scope| {
            let (working, end_of_work) = channel::<()>();
            scope.spawn(move || {
                while end_of_work.recv_timeout(self.pause) == Err(RecvTimeoutError::Timeout) {
                    if self.is_requested() {
                        requested.request();
                        return;
                    }
                }
            });
            let result = work(requested);
            drop(working);
            result
        })
    }

    /// After a failure, the next look decides.
    fn is_requested(&self) -> bool {
        matches!(self.cloud.fetch_unlisted(Place { bucket: self.bucket, key: &self.key }, LIMIT), Ok(Some(_)))
    }
}

/// Removes the locks of the state that the engine of this task has taken, if it was killed. Any other lock stays, and is reported.
pub(super) fn release_own_lock(context: &mut PhaseContext<'_>, began_at: Timestamp) {
    let machine = rustix::system::uname();
    for lock in locks::held(context.cloud, context.order).unwrap_or_default() {
        if locks::is_taken_on(&lock.bytes, &machine.nodename().to_string_lossy(), began_at)
            && let Ok(true) = lock.remove(context.cloud, context.order)
        {
            context.log.text("plangate: released the state lock that the stopped apply left behind");
        }
    }
}
