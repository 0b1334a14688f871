//! The arguments of the commands that follow a run.

use clap::Args;

use super::run::RunName;

/// Options of the commands that follow a run.
#[derive(Debug, Clone, Copy, Args)]
pub(crate) struct Follow {
    /// Follow the run until it finishes, even while it is awaiting approval
    #[arg(long)]
    pub(crate) to_end: bool,
    /// Polling interval in seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 2.0, value_parser = interval)]
    pub(crate) interval: f64,
}

pub(super) fn interval(text: &str) -> Result<f64, String> {
    match text.parse::<f64>() {
        Ok(seconds) if (0.01..=3600.0).contains(&seconds) => Ok(seconds),
        _ => Err("expected a number of seconds from 0.01 to 3600".to_owned()),
    }
}

/// `watch`
#[derive(Debug, Args)]
pub(crate) struct Watch {
    /// Run ID, a unique prefix of the ID, or `latest` for your most recent run
    pub(crate) run: Option<RunName>,
    #[command(flatten)]
    pub(crate) follow: Follow,
}
