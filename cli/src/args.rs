//! The commands with their arguments and help texts.

pub(crate) mod approvers;
pub(crate) mod audit;
pub(crate) mod break_glass;
pub(crate) mod config;
pub(crate) mod control_plane;
pub(crate) mod decision;
pub(crate) mod documents;
mod examples;
pub(crate) mod follow;
mod help;
pub(crate) mod moment;
pub(crate) mod offline;
mod other_tools;
pub(crate) mod people;
pub(crate) mod plan;
pub(crate) mod policies;
pub(crate) mod prices;
pub(crate) mod propose;
pub(crate) mod reassemble;
pub(crate) mod recovery;
pub(crate) mod repo;
pub(crate) mod reviewer;
pub(crate) mod run;
pub(crate) mod runs;
pub(crate) mod show;
pub(crate) mod values;

use std::path::PathBuf;

use clap::{CommandFactory as _, FromArgMatches as _, Parser, Subcommand};
use plangate_records::settings::DocumentKind;
use plangate_review::ReviewArguments;

use self::approvers::ApproversCommand;
use self::audit::Audit;
use self::break_glass::BreakGlass;
use self::config::ConfigCommand;
use self::decision::{Approve, Reject};
use self::documents::{DocumentCommand, FreezeArgs, SlackCommand, StateCommand, WorkspaceCommand, document_kind};
use self::follow::Watch;
use self::offline::{BundleFolder, Conformance, Guard, Project};
use self::people::PeopleCommand;
use self::policies::PolicyCommand;
use self::prices::PricesArguments;
use self::propose::Propose;
use self::reassemble::Reassemble;
use self::recovery::{DriftCommand, Rollback};
use self::repo::RepoCommand;
use self::reviewer::ReviewerCommand;
use self::runs::{Annotate, Cancel, Dismiss, Log, PurgeBundle, Renew, Runs};
use self::show::Show;
use crate::exit;

/// The command line of plangate.
#[derive(Debug, Parser)]
#[command(name = "plangate", version = plangate_version::told(), about, arg_required_else_help = true, max_term_width = 100)]
#[command(after_long_help = exit::HELP)]
pub(crate) struct Cli {
    /// URL of the plangate API [env: PLANGATE_API]
    // clap does not read the variable itself, because it would then count as an argument in usage messages.
    #[arg(long, global = true, value_name = "URL")]
    pub(crate) api: Option<String>,
    /// Print machine-readable JSON on standard output
    #[arg(long, global = true)]
    pub(crate) json: bool,
    /// Print each outside call, with its result and time
    #[arg(long, global = true)]
    pub(crate) verbose: bool,
    #[command(subcommand)]
    pub(crate) command: Command,
}

impl Cli {
    /// Whether the output is JSON.
    pub(crate) fn wants_json(&self) -> bool {
        self.json || matches!(&self.command, Command::Repo(command) if command.wants_json())
    }

    /// Reads the arguments of this process. Ends it with a message if they are invalid, and after `--help`.
    pub(crate) fn of_process() -> Self {
        let arguments = other_tools::with_two_dashes(std::env::args_os());
        let is_long = arguments.iter().any(|argument| argument == "--help" || argument == "help");
        let mut command = if is_long { help::long(Self::command()) } else { help::short(Self::command()) };
        let parsed = command.try_get_matches_from_mut(&arguments).and_then(|matches| Self::from_arg_matches(&matches));
        parsed.unwrap_or_else(|error| other_tools::explained(error, &arguments, &mut command).exit())
    }
}

/// A command.
#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Upload a configuration and start a run that plans it
    #[command(after_help = examples::PROPOSE)]
    Propose(Propose),
    /// Check, migrate and plan the root modules of a repository
    #[command(subcommand)]
    #[command(after_help = examples::REPO)]
    Repo(RepoCommand),
    /// Search for variable values that avoid a run's findings, among the values that the policy lists
    Reassemble(Reassemble),
    /// Start a run that returns a workspace to the configuration of an earlier apply
    Rollback(Rollback),
    /// Check a workspace for drift, and undo or accept the drift
    #[command(subcommand)]
    Drift(DriftCommand),
    /// Show runs awaiting your approval, open runs and problems
    #[command(after_help = examples::STATUS)]
    Status {
        /// Write the status as an HTML page, with recent runs and workspace dependencies; `-` writes to standard output
        #[arg(long, value_name = "FILE", conflicts_with = "json")]
        html: Option<PathBuf>,
    },
    /// Open the web console in a browser and sign in
    #[command(after_help = examples::CONSOLE)]
    Console {
        /// Print the sign-in link instead of opening it, for use on another machine
        #[arg(long)]
        print: bool,
    },
    /// List runs, newest first
    #[command(alias = "list", alias = "ls")]
    #[command(after_help = examples::RUNS)]
    Runs(Runs),
    /// Show a run's status, findings and planned changes
    #[command(after_help = examples::SHOW)]
    Show(Show),
    /// Follow a run until it finishes or is awaiting approval
    Watch(Watch),
    /// Read a run's plan and approve it, so that plangate applies it
    #[command(after_help = examples::APPROVE)]
    Approve(Approve),
    /// Reject a run, so that its plan is not applied
    #[command(after_help = examples::REJECT)]
    Reject(Reject),
    /// Cancel a run and revoke its approvals, or interrupt its apply
    #[command(after_help = examples::CANCEL)]
    Cancel(Cancel),
    /// Plan an expired run again. You do not become a proposer of the new run, so you can still approve it
    Renew(Renew),
    /// Dismiss a stopped (rejected, canceled or rolled-back) change, and the pause of auto-approval that it causes, or a failed plan
    Dismiss(Dismiss),
    /// Add a note to a run's audit log, even after the run has finished
    Annotate(Annotate),
    /// Delete the uploaded configuration of a finished run, for example because it contains a secret
    PurgeBundle(PurgeBundle),
    /// Show the OpenTofu or Terraform output of a plan or apply
    #[command(alias = "logs")]
    #[command(after_help = examples::LOG)]
    Log(Log),
    /// List a run's audit events, or verify, export and report on the whole audit log
    Audit(Audit),
    /// Show and manage workspaces
    #[command(subcommand)]
    Workspace(WorkspaceCommand),
    /// Show and change who can sign a workspace's approvals with an SSH key
    #[command(subcommand)]
    Approvers(ApproversCommand),
    /// Print a workspace's output values, except sensitive ones
    #[command(alias = "outputs")]
    Output(documents::OutputArguments),
    /// List the resources in a workspace's state, migrate an existing state, or remove a stale state lock
    #[command(subcommand)]
    State(StateCommand),
    /// Manage and test policies, which decide whether a plan can be auto-approved
    #[command(subcommand)]
    Policy(PolicyCommand),
    /// Test a workspace's automated reviewer, and print or try its rules
    #[command(subcommand)]
    Reviewer(ReviewerCommand),
    /// Manage grants, which give permissions to a person, a group or a bot
    #[command(subcommand)]
    Grant(DocumentCommand),
    /// Manage principals, which map IAM roles and other accounts to a person or a bot
    #[command(subcommand)]
    Principal(DocumentCommand),
    /// Manage groups of people, for use in grants and policies
    #[command(subcommand)]
    Group(DocumentCommand),
    /// Link a person's single sign-on account, import people from IAM Identity Center, or remove a person's access
    #[command(subcommand)]
    People(PeopleCommand),
    /// Manage profiles, which are templates for workspace settings
    #[command(subcommand)]
    Profile(DocumentCommand),
    /// Manage workspaces, policies and permissions as files in a repository, and review changes to them
    #[command(subcommand)]
    Config(ConfigCommand),
    /// Show who you are signed in as, and your permissions
    Whoami,
    /// Print the JSON Schema for a kind of configuration document, for use in editors
    Schema {
        /// Kind of configuration document
        #[arg(value_parser = document_kind())]
        kind: DocumentKind,
    },
    /// Stop runs from starting or being approved. Plans and applies in progress finish normally
    Freeze(FreezeArgs),
    /// Lift a freeze, so that waiting runs continue in queue order
    Unfreeze(FreezeArgs),
    /// Show whether the whole plangate installation is frozen
    Gate,
    /// Set up the Slack app
    #[command(subcommand)]
    Slack(SlackCommand),
    /// Plan and apply a workspace manually in an emergency, when plangate is unavailable
    #[command(subcommand)]
    BreakGlass(BreakGlass),
    /// Print a page of the manual
    #[command(after_help = examples::DOCS)]
    Docs {
        /// Page path such as `docs/guides/approving.md`, a name such as `approving`, or a title. Append `#ANCHOR` for one section [default: the list of pages]
        page: Vec<String>,
    },
    /// Print a shell completion script
    Completions {
        /// Shell to print the script for
        #[arg(value_enum)]
        shell: clap_complete::Shell,
    },
    /// Write a man page for each command
    Man {
        /// Directory to write the man pages to; created if it does not exist
        #[arg(value_name = "DIRECTORY")]
        folder: PathBuf,
    },
    /// Show the findings and redacted diff of a local plan, offline
    #[command(after_help = plangate_review::HELP)]
    Review(ReviewArguments),
    /// Run the job of a GitHub or GitLab pipeline, which takes its settings from environment variables
    #[command(subcommand)]
    Ci(plangate_ci::Job),
    /// Download AWS's list prices into a file, for the cost estimate of `review --prices`
    Prices(PricesArguments),
    /// Print the changes in a plan JSON file, with secrets redacted
    Project(Project),
    /// Check a plan JSON file against a policy, and show whether the plan passes or requires manual approval
    Guard(Guard),
    /// Build the configuration bundle that `propose` would upload for a directory, without uploading it
    Bundle(BundleFolder),
    /// Run the conformance test cases against this binary
    Conformance(Conformance),
    /// Print the input of `make generate`
    #[command(hide = true)]
    GenerateReference,
}

#[cfg(test)]
pub(crate) mod tests {
    use clap::CommandFactory as _;

    use crate::Cli;

    /// Every command with the words that select it, without the `help` commands of clap.
    pub(crate) fn all_commands() -> Vec<(Vec<String>, clap::Command)> {
        fn with_subcommands(command: &clap::Command, words: &[&str]) -> Vec<(Vec<String>, clap::Command)> {
            let words = [words, &[command.get_name()]].concat();
            let this = (words.iter().map(|word| (*word).to_owned()).collect(), command.clone());
            let below = command
                .get_subcommands()
                .filter(|subcommand| subcommand.get_name() != "help" && !subcommand.is_hide_set());
            std::iter::once(this).chain(below.flat_map(|subcommand| with_subcommands(subcommand, &words))).collect()
        }
        let mut command = Cli::command();
        command.build();
        with_subcommands(&command, &[])
    }

    /// The long flags of a command.
    pub(crate) fn flags(command: &clap::Command) -> Vec<String> {
        command
            .get_arguments()
            .filter(|argument| !argument.is_hide_set())
            .filter_map(|flag| flag.get_long())
            .map(|name| format!("--{name}"))
            .collect()
    }
}
