//! How a proposal wants its plan to be made.

use clap::Args;
use plangate_base::types::PlanOptions;
use plangate_records::run::instance_keys::check_proposed_options;

use crate::error::CliError;

/// Options of the plan.
#[derive(Debug, Clone, Default, Args)]
pub(crate) struct PlanArguments {
    /// Plan to destroy all resources that the workspace manages. Requires the `destroy` permission
    #[arg(long, conflicts_with_all = ["replace", "refresh_only"])]
    destroy: bool,
    /// Plan to replace this resource even if its configuration is unchanged. Can be repeated
    #[arg(long, value_name = "ADDRESS", conflicts_with = "refresh_only")]
    replace: Vec<String>,
    /// Plan only to update the state to match the real infrastructure
    #[arg(long)]
    refresh_only: bool,
    /// Plan only this module or resource and its dependencies. Can be repeated. Requires the `target` permission
    #[arg(long, value_name = "ADDRESS", conflicts_with_all = ["destroy", "refresh_only"])]
    target: Vec<String>,
    /// Plan everything except this module or resource and whatever depends on it. Can be repeated. Requires OpenTofu and the `target` permission
    #[arg(long, value_name = "ADDRESS", conflicts_with_all = ["destroy", "refresh_only", "target"])]
    exclude: Vec<String>,
}

impl PlanArguments {
    /// The options, if an engine accepts them together.
    ///
    /// # Errors
    /// They cannot be used.
    pub(crate) fn read(self) -> Result<PlanOptions, CliError> {
        let Self { destroy, replace, refresh_only, target, exclude } = self;
        let options = PlanOptions { destroy, refresh_only, replace, target, exclude, unlock: None };
        check_proposed_options(&options).map_err(|error| CliError::Usage(error.to_owned()))?;
        Ok(options)
    }
}
