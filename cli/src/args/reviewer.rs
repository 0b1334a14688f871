//! The arguments of the commands about reviewers.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use plangate_records::rule_sets::NamedSet;
use plangate_review::named_set;

/// Commands for reviewers.
#[derive(Debug, Subcommand)]
pub(crate) enum ReviewerCommand {
    /// Send a sample plan to a workspace's automated reviewer, and explain any problem with its setup
    Test {
        /// Workspace name or ID
        workspace: String,
        /// Send a sample plan of almost 128 KiB, to check that the model reads all of it. Uses about 35,000 tokens
        #[arg(long)]
        largest: bool,
    },
    /// Review a plan JSON file with the automated reviewer's rules. Works offline
    Try(Try),
    /// Print the built-in rule sets, to read them or as a starting point for your own rules. Works offline
    Rules {
        /// Built-in rule set to print. Can be repeated [default: basic]
        #[arg(long = "set", value_name = "NAME", value_parser = named_set())]
        sets: Vec<NamedSet>,
    },
}

/// `reviewer try`
#[derive(Debug, Args)]
pub(crate) struct Try {
    /// Built-in rule set to review with. Can be repeated [default: basic, unless `--rules` is given]
    #[arg(long = "set", value_name = "NAME", value_parser = named_set())]
    pub(crate) sets: Vec<NamedSet>,
    /// Rego file with your own reviewer rules. Can be repeated
    #[arg(long, value_name = "FILE")]
    pub(crate) rules: Vec<PathBuf>,
    /// Policy file. The attributes that it lists under `withhold` are redacted before the rules see the plan
    #[arg(long, value_name = "FILE")]
    pub(crate) policy: Option<PathBuf>,
    /// Text of the workspace's `review_policy` setting, which rules can read as `input.policy`
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub(crate) review_policy: String,
    /// AWS account that the plan targets [default: the account in the ARNs of the plan's resources]
    #[arg(long, value_name = "ID", value_parser = account)]
    pub(crate) account: Option<String>,
    /// Directory with the plan's configuration, used to redact computed secrets and resolve references [default: the directory of
    /// the plan JSON]
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) configuration: Option<PathBuf>,
    /// Plan JSON from `tofu show -json` or `terraform show -json`; `-` reads standard input
    pub(crate) file: PathBuf,
}

fn account(text: &str) -> Result<String, &'static str> {
    if text.len() == 12 && text.bytes().all(|byte| byte.is_ascii_digit()) {
        Ok(text.to_owned())
    } else {
        Err("expected an AWS account ID of 12 digits")
    }
}
