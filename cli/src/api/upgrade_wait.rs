//! Waits while the installation is being upgraded, so that the job of a merge does not have to be run again.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// The installer's CI job has an hour, and so have its credentials.
pub(super) const MAX_WAIT_MINUTES: u64 = 45;
const MAX_WAIT: Duration = Duration::from_secs(MAX_WAIT_MINUTES * 60);

const MIN_PAUSE: Duration = Duration::from_millis(100);
const MAX_PAUSE: Duration = Duration::from_secs(15);

/// Since when the API reports an upgrade. All requests of a command share it, and with it one limit and one message.
#[derive(Debug, Default)]
pub(super) struct UpgradeWait(Mutex<Option<Instant>>);

impl UpgradeWait {
    /// Returns the pause before the next attempt, or `None` after the limit. Calls `announce` when the wait begins.
    pub(super) fn next_pause(&self, now: Instant, announce: impl FnOnce()) -> Option<Duration> {
        let began = *self.0.lock().unwrap_or_else(PoisonError::into_inner).get_or_insert_with(|| {
            announce();
            now
        });

        let waited = now.saturating_duration_since(began);
        (waited < MAX_WAIT).then(|| (waited / 2).clamp(MIN_PAUSE, MAX_PAUSE))
    }

    /// Notes that the API works again. A command that follows a run for days can meet another upgrade.
    pub(super) fn end(&self) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_upgrade_is_announced_once_and_awaited_until_the_limit() {
        let wait = UpgradeWait::default();
        let mut now = Instant::now();

        for _ in 0..2 {
            let began = now;
            let (mut announced, mut requests) = (0, 0);
            while let Some(pause) = wait.next_pause(now, || announced += 1) {
                now += pause;
                requests += 1;
            }
            assert_eq!((announced, (now - began).as_secs() / 60), (1, 45));
            assert!((180..200).contains(&requests), "{requests}");
            assert_eq!(wait.next_pause(now, || announced += 1), None, "a further request does not wait again");
            wait.end();
        }
    }
}
