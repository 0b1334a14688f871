//! The arguments of `plangate review` and `plangate-review`.

use std::path::PathBuf;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{ArgGroup, Args};
use plangate_overview::Severity;

/// The end of the command's help.
pub const HELP: &str = "\
Example:
  tofu plan -out tfplan
  plangate review tfplan

Exit codes:
  0  reviewed, with or without findings
  1  a plan is errored, unreadable or over budget
  2  invalid arguments
  3  --fail-on is reached, or the policy forbids the change

A plan file is read by `tofu` or `terraform` from PATH, or by PLANGATE_ENGINE.";

// `--json` is a global flag of `plangate`, so each binary declares it.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("format").conflicts_with("json")))]
pub struct ReviewArguments {
    /// Plan files, plan JSON, or directories of them; `-` is standard input
    #[arg(value_name = "PLAN")]
    pub(crate) plans: Vec<PathBuf>,
    /// The configuration directory, or the top of a Terragrunt stack [default: beside each plan]
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) configuration: Option<PathBuf>,
    /// A policy in YAML or JSON, or a `.rego` file with custom rules
    #[arg(long, value_name = "FILE")]
    pub(crate) policy: Option<PathBuf>,
    /// Exit with 3 on a finding of this severity or higher, or on an access change that cannot be reviewed
    #[arg(long, value_name = "SEVERITY", ignore_case = true, value_parser = severity())]
    pub(crate) fail_on: Option<Severity>,
    /// Judge an access change that cannot be reviewed by its severity alone
    #[arg(long)]
    pub(crate) allow_unknown: bool,
    /// Print Markdown that fits a pull request comment
    #[arg(long, group = "format")]
    pub(crate) markdown: bool,
    /// Print SARIF, for code scanning
    #[arg(long, group = "format")]
    pub(crate) sarif: bool,
    /// Write a page for browsers; `-` is standard output
    #[arg(long, value_name = "FILE", group = "format")]
    pub(crate) html: Option<PathBuf>,
}

fn severity() -> impl TypedValueParser<Value = Severity> {
    let codes = PossibleValuesParser::new(Severity::ALL.iter().map(|severity| severity.code()));
    codes.try_map(|code| Severity::of_code(&code.to_lowercase()).ok_or("unknown severity"))
}
