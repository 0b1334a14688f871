//! `plangate ci`: the jobs of the GitHub action and of the GitLab template.
//!
//! ```text
//! variables ── pipeline ──────────── comments, outputs, identity token
//!     └─ environment ── program ──── a child process, which reviews or proposes
//! ```
//!
//! Only this process has the job's tokens. The work is done by a child, because that starts engines, providers, Terragrunt and
//! git on files of the pull request. All settings are environment variables, so no secret is an argument, and no shell reads them.

mod environment;
mod error;
mod log;
mod pipeline;
mod program;
mod propose;
mod python_text;
mod review;
mod variables;

pub use program::Binary;

use crate::variables::Variables;

const REVIEW_HELP: &str = "\
Environment:
  PLANGATE_PLANS           plan files, plan JSON, directories or patterns,
                           separated by spaces or line breaks
  PLANGATE_FOLDER          directory that all paths are relative to
  PLANGATE_FAIL_ON, PLANGATE_POLICY, PLANGATE_CONFIGURATION, PLANGATE_LOG,
  PLANGATE_ALLOW_UNKNOWN   the options of `plangate review`
  PLANGATE_PLAN_OUTCOME    how planning ended; after `failure`, only the plans
                           of Terragrunt's other units are read
  PLANGATE_NAME, PLANGATE_MATRIX
                           a name, and the JSON of a matrix leg, that tell this
                           review from others of the same job
  PLANGATE_ACCEPT_FROM_DESCRIPTION
                           `true`: lines `plangate accept ID: reason` in the
                           pull request's description accept findings
  PLANGATE_SARIF           file to write SARIF to
  PLANGATE_CLI, PLANGATE_COMMENT, PLANGATE_COMMENT_TOKEN,
  PLANGATE_COMMENT_AUTHOR  as for `plangate ci propose`

The exit code is that of `plangate review`. On GitHub, the outputs are `verdict`
and `severity`. `plangate-review ci review` runs the same job.";

const PROPOSE_HELP: &str = "\
Environment:
  PLANGATE_API, AWS_REGION  URL and region of plangate
  PLANGATE_ROLE             IAM role that trusts the job's OIDC token
  PLANGATE_ID_TOKEN         on GitLab, that token
  PLANGATE_WORKSPACE        workspace to plan; default: all that the change
                            affects, according to plangate.yaml
  PLANGATE_FOLDER           directory of the configuration, or of the repository
  PLANGATE_MODE             `plan-only` (default), or `applicable`
  PLANGATE_ON_BEHALF_OF     the person who made the change
  PLANGATE_COMMENT          `true` (default), or `false`
  PLANGATE_COMMENT_TOKEN    token for posting the comment
  PLANGATE_COMMENT_AUTHOR   on GitHub, the login of that token; default:
                            github-actions[bot]
  PLANGATE_REASSEMBLE       `true`: suggest variants that avoid the findings
  PLANGATE_PLAN_JSON        directory for each redacted plan, as NAME.json
  PLANGATE_MODULE_ENV       names of variables that only module downloads get
  PLANGATE_CLI              binary that does the work; default: this one

That binary also gets proxies, what private modules need (TF_TOKEN_*,
TF_CLI_CONFIG_FILE, GIT_* and SSH_AUTH_SOCK), and what `public_env` in
plangate.yaml lists. Of other variables it gets only the names, so that it can
refuse a plan that depends on one.

The exit code is plangate's, but a run that waits is a success. A comment that
cannot be posted is a warning. On GitHub, the outputs are `run`, `status` and
`runs`. On GitLab, plangate.env has PLANGATE_RUN and PLANGATE_STATUS.";

/// A job of a pipeline.
#[derive(Debug, Clone, Copy, clap::Subcommand)]
pub enum Job {
    /// Review the plans that the pipeline has made, and keep one comment on the pull request up to date
    #[command(after_help = REVIEW_HELP)]
    Review,
    /// Have plangate plan the change, and show the redacted plan on the pull request
    #[command(after_help = PROPOSE_HELP)]
    Propose,
}

/// Runs a job in `binary`, and returns its exit code.
pub fn run(job: Job, binary: Binary) -> u8 {
    let variables = Variables::of_process();
    let result = match job {
        Job::Review => review::run(&variables, binary),
        Job::Propose => propose::run(&variables, binary),
    };
    result.unwrap_or_else(|error| {
        log::error(&error.to_string());
        1
    })
}
