//! The arguments of the commands about reviewers.

use std::path::PathBuf;

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::{Args, Subcommand};
use plangate_records::rule_sets::NamedSet;

/// Commands for reviewers.
#[derive(Debug, Subcommand)]
pub(crate) enum ReviewerCommand {
    /// Ask the reviewer of a workspace once about a made-up plan, and explain what is wrong
    Test {
        /// Id or name of the workspace
        workspace: String,
        /// Ask about a plan of almost 128 KiB, to see whether the model reads it whole. That costs about 35,000 tokens
        #[arg(long)]
        largest: bool,
    },
    /// Review a plan document with the rules of a reviewer. This needs no API
    Try(Try),
    /// Print rule sets, to read them or as a start for rules of your own. This needs no API
    Rules {
        /// A rule set; repeat it for several sets [default: basic]
        #[arg(long = "set", value_name = "NAME", value_parser = named_set())]
        sets: Vec<NamedSet>,
    },
}

/// `reviewer try`
#[derive(Debug, Args)]
pub(crate) struct Try {
    /// A rule set; repeat it for several sets [default: basic, unless there is `--rules`]
    #[arg(long = "set", value_name = "NAME", value_parser = named_set())]
    pub(crate) sets: Vec<NamedSet>,
    /// A file with rules in Rego; repeat it for several files
    #[arg(long, value_name = "FILE")]
    pub(crate) rules: Vec<PathBuf>,
    /// A policy; its `withhold` attributes are hidden from the rules
    #[arg(long, value_name = "FILE")]
    pub(crate) policy: Option<PathBuf>,
    /// The workspace's `review_policy`, which rules can read as `input.policy`
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    pub(crate) review_policy: String,
    /// The AWS account in which the plan acts [default: the one in the ARNs of its resources]
    #[arg(long, value_name = "ID", value_parser = account)]
    pub(crate) account: Option<String>,
    /// The directory with the plan's configuration, to redact computed secrets and resolve references [default: the directory of the plan JSON]
    #[arg(long, value_name = "FOLDER")]
    pub(crate) configuration: Option<PathBuf>,
    /// The plan document, as the engine's `show -json` prints it; `-` is standard input
    pub(crate) file: PathBuf,
}

fn named_set() -> impl TypedValueParser<Value = NamedSet> {
    let values = NamedSet::ALL.iter().map(|set| PossibleValue::new(set.code()));
    PossibleValuesParser::new(values).try_map(|name| NamedSet::of_code(&name).ok_or("there is no such set"))
}

fn account(text: &str) -> Result<String, &'static str> {
    if text.len() == 12 && text.bytes().all(|byte| byte.is_ascii_digit()) {
        Ok(text.to_owned())
    } else {
        Err("an account has 12 digits")
    }
}
