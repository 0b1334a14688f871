//! The commands with their arguments and help texts.

pub(crate) mod approvers;
pub(crate) mod audit;
pub(crate) mod break_glass;
pub(crate) mod config;
mod control_plane;
pub(crate) mod decision;
pub(crate) mod documents;
pub(crate) mod follow;
mod help;
pub(crate) mod moment;
pub(crate) mod offline;
mod other_tools;
pub(crate) mod people;
pub(crate) mod plan;
pub(crate) mod policies;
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
use plangate_records::config::DocumentKind;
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
#[command(name = "plangate", version = plangate_release::told(), about, after_help = exit::HELP, arg_required_else_help = true, max_term_width = 100)]
pub(crate) struct Cli {
    /// The address of the plangate API [env: PLANGATE_API]
    // clap does not read the variable itself, because it would then count as an argument in usage messages.
    #[arg(long, global = true, value_name = "URL")]
    pub(crate) api: Option<String>,
    /// Print JSON on standard output, for programs
    #[arg(long, global = true)]
    pub(crate) json: bool,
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
        let mut command = help::grouped(Self::command());
        let parsed = command.try_get_matches_from_mut(&arguments).and_then(|matches| Self::from_arg_matches(&matches));
        parsed.unwrap_or_else(|error| other_tools::explained(error, &arguments, &mut command).exit())
    }
}

/// A command.
#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Propose the configuration in a folder
    Propose(Propose),
    /// Plan the change of a pull request, and explain `plangate.yaml`
    #[command(subcommand)]
    Repo(RepoCommand),
    /// Find values of variables that avoid the findings of a plan
    Reassemble(Reassemble),
    /// Propose the configuration of an earlier apply again
    Rollback(Rollback),
    /// Check for drift, undo it, or accept it
    #[command(subcommand)]
    Drift(DriftCommand),
    /// Show what waits for you, what runs, and what needs attention
    Status {
        /// Write a page for browsers, which also has recent runs and the order between workspaces; `-` is standard output
        #[arg(long, value_name = "FILE", conflicts_with = "json")]
        html: Option<PathBuf>,
    },
    /// Open the console in a browser, and sign in
    Console {
        /// Print the link instead, for a browser on another machine
        #[arg(long)]
        print: bool,
    },
    /// List runs, newest first
    #[command(alias = "list", alias = "ls")]
    Runs(Runs),
    /// Show a run and what it would change
    Show(Show),
    /// Follow a run until it ends or waits for approval
    Watch(Watch),
    /// Approve a run after you have read its changes
    Approve(Approve),
    /// Reject a run
    Reject(Reject),
    /// Cancel a run, or interrupt its apply
    Cancel(Cancel),
    /// Plan an expired run again, without becoming its proposer
    Renew(Renew),
    /// End a stop, so that later runs no longer show it
    Dismiss(Dismiss),
    /// Add a note to the audit events of a run, also after its end
    Annotate(Annotate),
    /// Delete the configuration of an ended run that contains a secret
    PurgeBundle(PurgeBundle),
    /// Show what the engine has printed during the plan or the apply
    #[command(alias = "logs")]
    Log(Log),
    /// List the events of a run; verify, export or report the audit
    Audit(Audit),
    /// Show, write and list workspaces, and lift their quarantine
    #[command(subcommand)]
    Workspace(WorkspaceCommand),
    /// Show and change who can sign approvals of a workspace
    #[command(subcommand)]
    Approvers(ApproversCommand),
    /// Print the outputs of a workspace, without its secrets
    #[command(alias = "outputs")]
    Output(documents::OutputArguments),
    /// List the resources of a state, adopt one, or remove its lock
    #[command(subcommand)]
    State(StateCommand),
    /// Show, write and test policies: the limits for automatic approval
    #[command(subcommand)]
    Policy(PolicyCommand),
    /// Test the reviewer of a workspace, and try its rules
    #[command(subcommand)]
    Reviewer(ReviewerCommand),
    /// Show, write and list grants: the permissions of a person or a bot
    #[command(subcommand)]
    Grant(DocumentCommand),
    /// Show, write and list principals: identities of people and bots
    #[command(subcommand)]
    Principal(DocumentCommand),
    /// Show, write and list groups: people for grants and policies
    #[command(subcommand)]
    Group(DocumentCommand),
    /// Import people from IAM Identity Center, or remove a person
    #[command(subcommand)]
    People(PeopleCommand),
    /// Show, write and list profiles: templates for workspaces
    #[command(subcommand)]
    Profile(DocumentCommand),
    /// Keep these documents in a repository, and review their changes
    #[command(subcommand)]
    Config(ConfigCommand),
    /// Show the identity that plangate sees, and what it may do
    Whoami,
    /// Print the JSON schema of a document, for editors
    Schema {
        /// The kind of the document
        #[arg(value_parser = document_kind())]
        kind: DocumentKind,
    },
    /// Admit, approve and start no runs; running phases end normally
    Freeze(FreezeArgs),
    /// Lift a freeze; waiting runs continue in queue order
    Unfreeze(FreezeArgs),
    /// Show whether the whole control plane is frozen
    Gate,
    /// Set up the Slack app
    #[command(subcommand)]
    Slack(SlackCommand),
    /// Plan and apply by hand while plangate does not work
    #[command(subcommand)]
    BreakGlass(BreakGlass),
    /// Print a page of the manual, such as one that a message names
    Docs {
        /// A path as a message prints it, or a name like `slack`. `#ANCHOR` after it selects a section. Default: the list of pages
        page: Option<String>,
    },
    /// Print the completion script of a shell
    Completions {
        /// The shell
        #[arg(value_enum)]
        shell: clap_complete::Shell,
    },
    /// Write the manual pages, one for each command
    Man {
        /// An existing folder
        folder: PathBuf,
    },
    /// Show the findings and the redacted diff of your own plans
    #[command(after_help = plangate_review::HELP)]
    Review(ReviewArguments),
    /// Show what a plan document would change
    Project(Project),
    /// Evaluate a policy on a plan document
    Guard(Guard),
    /// Build the bundle of a folder
    Bundle(BundleFolder),
    /// Run conformance cases on this program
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
