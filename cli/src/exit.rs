//! Exit codes of the program.

use std::process::ExitCode;

use plangate_records::run::lifecycle::Status;
use plangate_review::ReviewExit;

/// An exit code. The numbers are stable, and [`HELP`] documents them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum Exit {
    /// The command succeeded. A followed run was applied, had no changes, or was planned.
    Success = 0,
    /// An error that is not a refusal.
    Error = 1,
    /// Invalid arguments. clap ends with 2 too.
    Usage = 2,
    /// The API, a guardrail or a local check refused.
    Refused = 3,
    /// The run failed.
    Failed = 4,
    /// The run was rejected.
    Rejected = 5,
    /// The run's plan expired.
    Expired = 6,
    /// The run was canceled.
    Canceled = 7,
    /// The run has not ended; it usually waits for approval.
    Waiting = 8,
}

/// The table of exit codes, as `--help` shows it.
pub(crate) const HELP: &str = "\
Exit codes:
  0  success; a run that you followed was applied, had no changes, or finished
     as a plan-only run
  1  error, such as a network failure, an unreadable file, a broken audit hash
     chain or a failed conformance case
  2  invalid arguments
  3  the API or a local check refused the request, or `guard` or
     `review --fail-on` reported findings
  4  the run failed
  5  the run was rejected
  6  the run's plan expired
  7  the run was canceled, or you answered no at the prompt of a command such as
     `config apply`, `delete` or `approvers sign`
  8  the run is awaiting approval (or is queued, with --until-queued), or a
     configuration change is waiting for a second administrator

Environment:
  PLANGATE_API         URL of the plangate API (stack output ApiUrl)
  PLANGATE_WORKSPACE   workspace for `propose`, if neither --workspace nor
                       `plangate.yaml` specifies one
  PLANGATE_GATE        installation, for `audit`, `break-glass` and `cancel`
  PLANGATE_ARCHIVE     bucket of the audit archive (stack output ArchiveBucket)
  PLANGATE_WITNESSES   bucket in another account with copies of the audit
                       checkpoints (output Bucket of the stack in that account)
  PLANGATE_ENGINE      OpenTofu or Terraform binary to run on this machine;
                       default: `tofu` or `terraform` from PATH
  PLANGATE_TERRAGRUNT  Terragrunt binary; default: `terragrunt` from PATH
  PLANGATE_SSH_KEY     SSH key file to sign approvals with, if you have several
  AWS_*                credentials and region, as for the AWS CLI
  TZ                   time zone for displayed times
  NO_COLOR             turns off colored output

Run `plangate COMMAND --help` for details about a command.";

impl Exit {
    /// The exit with this number. Any other number is an error.
    pub(crate) const fn from_code(code: u8) -> Self {
        match code {
            0 => Self::Success,
            2 => Self::Usage,
            3 => Self::Refused,
            4 => Self::Failed,
            5 => Self::Rejected,
            6 => Self::Expired,
            7 => Self::Canceled,
            8 => Self::Waiting,
            _ => Self::Error,
        }
    }

    /// The exit code after a run was followed until `status`.
    pub(crate) const fn of(status: Status) -> Self {
        match status {
            Status::Applied | Status::NoChanges | Status::Planned => Self::Success,
            Status::Failed => Self::Failed,
            Status::Rejected => Self::Rejected,
            Status::Expired => Self::Expired,
            Status::Canceled => Self::Canceled,
            Status::Proposed
            | Status::Queued
            | Status::Planning
            | Status::Evaluating
            | Status::Reviewing
            | Status::AwaitingApproval
            | Status::Approved
            | Status::Applying => Self::Waiting,
        }
    }
}

impl From<ReviewExit> for Exit {
    fn from(exit: ReviewExit) -> Self {
        match exit {
            ReviewExit::Passed => Self::Success,
            ReviewExit::Incomplete => Self::Error,
            ReviewExit::Usage => Self::Usage,
            ReviewExit::Failed => Self::Refused,
        }
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        Self::from(exit as u8)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_runs_in_progress_end_with_waiting() {
        for status in Status::ALL {
            assert_eq!(Exit::of(*status) == Exit::Waiting, !status.is_terminal(), "{status}");
        }
        assert!(HELP.lines().any(|line| line.starts_with("  8  ")));
    }
}
