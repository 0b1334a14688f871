//! The arguments of the commands about reviewers.

use std::path::PathBuf;

use clap::{Args, Subcommand};

/// Commands for reviewers.
#[derive(Debug, Subcommand)]
pub(crate) enum ReviewerCommand {
    /// Ask the reviewer of a workspace once about a made-up plan, and explain what is wrong
    Test {
        /// Id or name of the workspace
        workspace: String,
    },
    /// Review a plan document with the rules of a reviewer. This needs no API
    Try(Try),
    /// Print the default rules, as a start for rules of your own. This needs no API
    Rules,
}

/// `reviewer try`
#[derive(Debug, Args)]
pub(crate) struct Try {
    /// A file with rules in Rego; repeat it for several files [default: the default rules]
    #[arg(long, value_name = "FILE")]
    pub(crate) rules: Vec<PathBuf>,
    /// A policy; its `withhold` attributes are hidden from the rules
    #[arg(long, value_name = "FILE")]
    pub(crate) policy: Option<PathBuf>,
    /// The workspace's `review_policy`, which rules can read as `input.policy`
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub(crate) review_policy: String,
    /// The folder with the plan's configuration, which shows where its references lead [default: the folder of the plan document]
    #[arg(long, value_name = "FOLDER")]
    pub(crate) configuration: Option<PathBuf>,
    /// The plan document, as the engine's `show -json` prints it; `-` is standard input
    pub(crate) file: PathBuf,
}
