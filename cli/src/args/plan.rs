//! How a proposal wants its plan to be made.

use clap::Args;
use plangate_base::types::PlanOptions;

use crate::error::CliError;

/// Options of the plan.
#[derive(Debug, Clone, Default, Args)]
pub(crate) struct PlanArguments {
    /// Destroy everything that the workspace manages. This needs the action `destroy` in a grant
    #[arg(long, conflicts_with_all = ["replace", "refresh_only"])]
    destroy: bool,
    /// Replace the resource with this address, although its configuration is the same. Can be repeated
    #[arg(long, value_name = "ADDRESS", conflicts_with = "refresh_only")]
    replace: Vec<String>,
    /// Change only the state, so that it matches the infrastructure
    #[arg(long)]
    refresh_only: bool,
    /// Refused. It exists because the engines have it.
    #[arg(long, hide = true, num_args = 0..=1, default_missing_value = "", value_parser = refuse_target)]
    #[allow(dead_code, reason = "it never has a value")]
    target: Option<String>,
}

fn refuse_target(_: &str) -> Result<String, String> {
    let reason = "a plan of some resources hides what it leaves out, so plangate has no `--target`";
    Err(format!("{reason}; propose a smaller configuration"))
}

impl PlanArguments {
    /// The options, if an engine accepts them together.
    ///
    /// # Errors
    /// They cannot be used.
    pub(crate) fn read(self) -> Result<PlanOptions, CliError> {
        let options = PlanOptions { destroy: self.destroy, refresh_only: self.refresh_only, replace: self.replace };
        options.check().map_err(|error| CliError::Usage(error.to_owned()))?;
        Ok(options)
    }
}
