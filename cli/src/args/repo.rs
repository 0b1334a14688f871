//! The arguments of `repo`.

use clap::{Args, Subcommand, ValueEnum};
use plangate_core::ids::Person;
use plangate_core::run::purpose::PullRequest;

use super::follow::interval;
use super::propose::person;

/// `repo`
#[derive(Debug, Subcommand)]
pub(crate) enum RepoCommand {
    /// List each root module with its workspaces, what keeps it from running, and what to do. Needs no AWS
    Check(RepoCheck),
    /// Plan the workspaces that a change touches. For pipelines
    Plan(RepoPlan),
    /// Propose to apply the workspaces that a change touches, in their order. For changes without a pull request
    Propose(RepoPlan),
}

impl RepoCommand {
    /// Whether `--output json` was given.
    pub(crate) fn wants_json(&self) -> bool {
        let (Self::Check(RepoCheck { output })
        | Self::Plan(RepoPlan { output, .. })
        | Self::Propose(RepoPlan { output, .. })) = self;
        *output == Output::Json
    }
}

/// The form of the output.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum Output {
    /// For people
    Text,
    /// For programs, as with --json
    Json,
}

/// `repo check`
#[derive(Debug, Args)]
pub(crate) struct RepoCheck {
    /// The form of the output
    #[arg(long, value_enum, value_name = "FORM", default_value_t = Output::Text)]
    output: Output,
}

/// `repo plan`
#[derive(Debug, Args)]
pub(crate) struct RepoPlan {
    /// The target branch of the change. The default is that of the pull request, then that of the remote repository
    #[arg(long, value_name = "BRANCH")]
    pub(crate) target: Option<String>,
    /// After a merge: the commit that the target branch had before. The default is the one that the pipeline knows
    #[arg(long, value_name = "COMMIT", conflicts_with = "target")]
    pub(crate) since: Option<String>,
    /// The web address of the pull request, if the pipeline does not know it
    #[arg(long, value_name = "URL")]
    pub(crate) pull_request: Option<PullRequest>,
    /// The person that a bot proposes for
    #[arg(long, value_name = "PERSON", value_parser = person)]
    pub(crate) on_behalf_of: Option<Person>,
    /// End when all runs are proposed, without their results
    #[arg(long)]
    pub(crate) no_wait: bool,
    /// Seconds between two requests for results
    #[arg(long, value_name = "SECONDS", default_value_t = 2.0, value_parser = interval)]
    pub(crate) interval: f64,
    /// The form of the output
    #[arg(long, value_enum, value_name = "FORM", default_value_t = Output::Text)]
    output: Output,
}
