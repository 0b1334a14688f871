//! The arguments of `plangate review` and `plangate-review`.

use std::path::PathBuf;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{ArgGroup, Args};
use plangate_overview::Severity;
use plangate_records::rule_sets::NamedSet;

use crate::acceptance::AcceptedId;
use crate::threshold::{Threshold, UNCHECKED};

/// The end of the command's help.
pub const HELP: &str = "\
Example:
  tofu plan -out tfplan
  plangate review tfplan

Exit codes:
  0  reviewed, with or without findings
  1  a plan has errors, cannot be read, or is too large to review fully
  2  invalid arguments
  3  the --fail-on threshold is reached, or the policy forbids the change

Binary plan files are read with `tofu` or `terraform` from PATH, or with the
binary that PLANGATE_ENGINE specifies.";

// `--json` is a global flag of `plangate`, so each binary declares it.
#[derive(Debug, Args)]
#[command(group(ArgGroup::new("format").conflicts_with("json")))]
pub struct ReviewArguments {
    /// Plan files, plan JSON files, or directories that contain them; `-` reads standard input
    #[arg(value_name = "PLAN")]
    pub(crate) plans: Vec<PathBuf>,
    /// Directory with the plan's configuration, or the root of a Terragrunt stack [default: the directory of each plan]
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) configuration: Option<PathBuf>,
    /// Policy file in YAML or JSON, or a `.rego` file with custom rules
    #[arg(long, value_name = "FILE")]
    pub(crate) policy: Option<PathBuf>,
    /// Price file from `plangate prices`, to estimate how the monthly cost changes
    #[arg(long, value_name = "FILE")]
    pub(crate) prices: Option<PathBuf>,
    /// Built-in rule set that decides which changes are routine. Can be repeated [default: module-defaults]
    #[arg(long = "set", value_name = "NAME", value_parser = named_set())]
    pub(crate) sets: Vec<NamedSet>,
    /// Exit with code 3 if a finding has this severity or higher, or if an access change cannot be reviewed. `unchecked` fails every review that is not routine
    #[arg(long, value_name = "SEVERITY", ignore_case = true, value_parser = threshold())]
    pub(crate) fail_on: Option<Threshold>,
    /// With `--fail-on`: fail on an access change that cannot be reviewed only if its severity reaches the threshold
    #[arg(long)]
    pub(crate) allow_unknown: bool,
    /// Take the finding or the unreviewable change with this id out of `--fail-on`, and show it with the reason. Can be repeated
    #[arg(long = "accept", value_name = "ID[:REASON]")]
    pub(crate) accepted: Vec<AcceptedId>,
    /// File with the output of `plan -json`, to show its warnings and errors. After an error, only the plans of other Terragrunt units are read
    #[arg(long, value_name = "FILE")]
    pub(crate) log: Option<PathBuf>,
    /// Print Markdown that fits a pull request comment
    #[arg(long, group = "format")]
    pub(crate) markdown: bool,
    /// Print SARIF, for code scanning
    #[arg(long, group = "format")]
    pub(crate) sarif: bool,
    /// Write the review to this file as an HTML page; `-` writes to standard output
    #[arg(long, value_name = "FILE", group = "format")]
    pub(crate) html: Option<PathBuf>,
}

/// Parses the value of `--set`.
pub fn named_set() -> impl TypedValueParser<Value = NamedSet> {
    let codes = PossibleValuesParser::new(NamedSet::ALL.iter().map(|set| set.code()));
    codes.try_map(|code| NamedSet::of_code(&code).ok_or("unknown rule set"))
}

fn threshold() -> impl TypedValueParser<Value = Threshold> {
    let codes = PossibleValuesParser::new(Severity::ALL.iter().map(|severity| severity.code()).chain([UNCHECKED]));
    codes.map(|code| Severity::of_code(&code.to_lowercase()).map_or(Threshold::Unchecked, Threshold::Severity))
}
