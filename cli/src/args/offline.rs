//! The arguments of the commands that need no API.

use std::path::PathBuf;

use clap::Args;

use super::show::ChangeArguments;

/// `project`
#[derive(Debug, Args)]
pub(crate) struct Project {
    /// The plan document, as the engine's `show -json` prints it; `-` is standard input
    pub(crate) file: PathBuf,
    /// A policy; its `withhold` attributes are hidden too
    #[arg(long, value_name = "FILE")]
    pub(crate) policy: Option<PathBuf>,
    /// An apply order, as the break-glass script has one; what its policy withholds and the workspace's secrets are hidden too
    #[arg(long, value_name = "FILE", conflicts_with = "policy")]
    pub(crate) order: Option<PathBuf>,
    /// The directory with the plan's configuration, to redact computed secrets and resolve references [default: the directory of the plan JSON]
    #[arg(long, value_name = "FOLDER")]
    pub(crate) configuration: Option<PathBuf>,
    /// The format that `--json` prints. Format 2 contains everything that an apply does
    #[arg(long, value_name = "NUMBER", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=2))]
    pub(crate) format: u32,
    /// Print the change as the engines' `show -json` does, without hidden values, for scanners and cost tools (docs/guides/scanners.md)
    #[arg(long, conflicts_with_all = ["json", "html", "format", "only", "full"])]
    pub(crate) plan_json: bool,
    #[command(flatten)]
    pub(crate) change: ChangeArguments,
}

/// `guard`
#[derive(Debug, Args)]
pub(crate) struct Guard {
    /// The file with the policy, or a `.rego` file with custom rules alone
    #[arg(long, value_name = "FILE")]
    pub(crate) policy: PathBuf,
    /// The directory with the plan's configuration, to redact computed secrets and resolve references [default: the directory of the plan JSON]
    #[arg(long, value_name = "FOLDER")]
    pub(crate) configuration: Option<PathBuf>,
    /// The plan document, as the engine's `show -json` prints it; `-` is standard input
    pub(crate) file: PathBuf,
}

/// `conformance`
#[derive(Debug, Args)]
pub(crate) struct Conformance {
    /// The folder with the cases, one folder each [default: vectors if it exists, else built-in cases]
    pub(crate) folder: Option<PathBuf>,
}

/// `bundle`
#[derive(Debug, Args)]
pub(crate) struct BundleFolder {
    /// The folder with the configuration
    pub(crate) folder: PathBuf,
    /// The file to write the bundle to
    #[arg(long, short, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
    /// Print the paths in the bundle
    #[arg(long)]
    pub(crate) list: bool,
    /// The workspace's name for the top of the repository, if it differs from yours. Empty: for an upgraded workspace without `top_folder`
    #[arg(long, value_name = "NAME")]
    pub(crate) top_folder: Option<String>,
}
