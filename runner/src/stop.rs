//! The signal that ends a task early.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::error::{Result, RunnerError};

/// Whether the task was told to stop (SIGTERM). Cloning shares it.
#[derive(Debug, Clone, Default)]
pub struct Stop(Arc<AtomicBool>);

impl Stop {
    /// Listens to SIGTERM and SIGINT from now on.
    pub fn on_signals() -> Result<Self> {
        let stop = Self::default();
        for signal in [signal_hook::consts::SIGTERM, signal_hook::consts::SIGINT] {
            signal_hook::flag::register(signal, Arc::clone(&stop.0))
                .map_err(|error| RunnerError::unusable(format!("cannot handle signals: {}", error.kind())))?;
        }
        Ok(stop)
    }

    /// Tells the task to stop, as a signal would.
    pub fn request(&self) {
        self.0.store(true, Ordering::Relaxed);
    }

    /// Whether it was told so.
    pub fn requested(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }
}
