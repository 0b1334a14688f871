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
  0  success; a followed run was applied, had no changes, or was planned
  1  error: no connection, an unreadable file, a broken audit chain, a failed
     conformance case
  2  invalid arguments
  3  refused by the API or by a check on this machine, or `guard` or
     `review --fail-on` has findings
  4  the run failed
  5  the run was rejected
  6  the run's plan expired
  7  the run was canceled, or you have answered no to `config apply`, `delete`
     or `approvers sign`
  8  the run waits for approval, or with --until-queued in the queue; a change
     of the configuration waits for a second person

Environment:
  PLANGATE_API        address of the API: output ApiUrl of the stack
  PLANGATE_WORKSPACE  workspace for `propose`, if neither the arguments nor
                      `plangate.yaml` name one
  PLANGATE_GATE       name of the control plane, for `audit` and `break-glass`
  PLANGATE_ARCHIVE    bucket of the audit archive: output ArchiveBucket
  PLANGATE_WITNESSES  bucket with the copies of the audit's witnesses in another
                      account: output Bucket of the stack there
  PLANGATE_ENGINE     engine that downloads remote modules; by default `tofu` or
                      `terraform` from PATH
  PLANGATE_TERRAGRUNT
                      Terragrunt, if it is not `terragrunt` from PATH
  PLANGATE_SSH_KEY    file of the SSH key that signs approvals, if several can
  AWS_*               credentials and region, as for the AWS CLI
  TZ                  time zone of the times that are shown
  NO_COLOR            turns colours off

`plangate COMMAND --help` describes a command.";

impl Exit {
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
