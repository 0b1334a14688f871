//! The arguments of the commands that need no API.

use std::path::PathBuf;

use clap::Args;

use super::show::ChangeArguments;

/// `project`
#[derive(Debug, Args)]
pub(crate) struct Project {
    /// Plan JSON from `tofu show -json` or `terraform show -json`; `-` reads standard input
    pub(crate) file: PathBuf,
    /// Policy file. The attributes that it lists under `withhold` are also redacted
    #[arg(long, value_name = "FILE")]
    pub(crate) policy: Option<PathBuf>,
    /// Work order of an apply, as downloaded by the break-glass script. The workspace's secrets and the attributes that its policy withholds are
    /// also redacted
    #[arg(long, value_name = "FILE", conflicts_with = "policy")]
    pub(crate) order: Option<PathBuf>,
    /// Directory with the plan's configuration, used to redact computed secrets and resolve references [default: the directory of
    /// the plan JSON]
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) configuration: Option<PathBuf>,
    /// Format version of the redacted plan that `--json` prints. Format 1 is refused for a plan of which it would omit a change
    #[arg(long, value_name = "NUMBER", default_value_t = 2, value_parser = clap::value_parser!(u32).range(1..=2))]
    pub(crate) format: u32,
    /// Print the redacted plan in the format of `terraform show -json`, for scanners and cost tools (docs/guides/scanners.md)
    #[arg(long, conflicts_with_all = ["json", "html", "format", "only", "full"])]
    pub(crate) plan_json: bool,
    #[command(flatten)]
    pub(crate) change: ChangeArguments,
}

/// `guard`
#[derive(Debug, Args)]
pub(crate) struct Guard {
    /// Policy file, or a `.rego` file that contains only custom rules
    #[arg(long, value_name = "FILE")]
    pub(crate) policy: PathBuf,
    /// Directory with the plan's configuration, used to redact computed secrets and resolve references [default: the directory of
    /// the plan JSON]
    #[arg(long, value_name = "DIRECTORY")]
    pub(crate) configuration: Option<PathBuf>,
    /// Plan JSON from `tofu show -json` or `terraform show -json`; `-` reads standard input
    pub(crate) file: PathBuf,
}

/// `conformance`
#[derive(Debug, Args)]
pub(crate) struct Conformance {
    /// Directory with one subdirectory per test case [default: `vectors` if it exists, otherwise the built-in cases]
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folder: Option<PathBuf>,
}

/// `bundle`
#[derive(Debug, Args)]
pub(crate) struct BundleFolder {
    /// Directory of the root module
    #[arg(value_name = "DIRECTORY")]
    pub(crate) folder: PathBuf,
    /// Write the bundle to this file
    #[arg(long, short, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
    /// List the files in the bundle
    #[arg(long)]
    pub(crate) list: bool,
    /// Name that the workspace gives to the repository's root directory (`top_folder`), if your checkout has a different name. Pass an empty string
    /// for an upgraded workspace that has no `top_folder`
    #[arg(long, value_name = "NAME")]
    pub(crate) top_folder: Option<String>,
}
