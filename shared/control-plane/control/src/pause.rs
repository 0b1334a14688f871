//! A pause that another service asks for. Only this process knows it: another one learns it from its own first call.

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// The time before which a service must not be called again.
#[derive(Debug, Default)]
pub struct Pause(Mutex<Option<Instant>>);

impl Pause {
    /// No pause.
    pub const fn new() -> Self {
        Self(Mutex::new(None))
    }

    /// Begins a pause at `now`, unless a longer one has begun.
    pub fn begin(&self, now: Instant, seconds: u32) {
        let until = now + Duration::from_secs(u64::from(seconds));
        let mut held = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        *held = (*held).max(Some(until));
    }

    /// The seconds until the next call, rounded up.
    pub fn seconds_left(&self, now: Instant) -> Option<u32> {
        let until = *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let left = until?.saturating_duration_since(now).as_millis().div_ceil(1000);
        (left > 0).then(|| u32::try_from(left).unwrap_or(u32::MAX))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pause_ends_at_its_time() {
        let (pause, now) = (Pause::new(), Instant::now());
        let after = |milliseconds| now + Duration::from_millis(milliseconds);
        assert_eq!(pause.seconds_left(now), None);
        pause.begin(now, 30);
        pause.begin(now, 5);
        assert_eq!(pause.seconds_left(after(100)), Some(30), "the longest counts");
        assert_eq!(pause.seconds_left(after(29_999)), Some(1));
        assert_eq!(pause.seconds_left(after(30_000)), None);
    }
}
