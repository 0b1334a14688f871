//! The one status that lists and pages show for a workspace.

use plangate_base::ids::RunId;
use plangate_records::migration::MigrationStatus;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::wording::State;

use crate::{AdvisedWorkspace, Document, FreezeScope, LockStatus, ProblemKind, StepReader, WorkspaceStatus};

/// What matters most about a workspace now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WorkspaceCondition {
    /// A few words, in lower case.
    pub label: &'static str,
    /// `None` if plangate manages nothing there, which is neither good nor bad.
    pub state: Option<State>,
    /// The run that shows it.
    pub run: Option<RunId>,
}

impl WorkspaceCondition {
    /// What halts all runs comes first, then the run that holds the lock, then other problems. Only a workspace with none of these is
    /// "applied".
    pub fn from_document(document: &Document) -> Self {
        let (Some(status), Some(workspace)) = (&document.status, AdvisedWorkspace::of(document)) else {
            return Self::from_problem(ProblemKind::Unknown, None);
        };
        let mut problems = status.problems(&workspace, &StepReader::anybody(), &[]);
        problems.retain(|one| workspace.is_held_back_by(one.kind));
        let freeze = status.frozen.contains(&FreezeScope::Gate).then_some((ProblemKind::AllFrozen, None));

        match problems.into_iter().map(|one| (one.kind, one.run)).chain(freeze).min() {
            Some((kind, run)) if kind.halts_runs() || status.lock != LockStatus::Held => Self::from_problem(kind, run),
            _ if status.lock == LockStatus::Held => Self {
                label: status.holder_status.map_or("run in progress", Status::in_words),
                state: Some(status.holder_status.map_or(State::Running, Status::state)),
                run: status.run.clone(),
            },
            _ => Self::without_problems(status),
        }
    }

    fn without_problems(status: &WorkspaceStatus) -> Self {
        let neutral = |label| Self { label, state: None, run: None };
        match (&status.last_run, &status.last_apply) {
            _ if status.migration == Some(MigrationStatus::Beside) => neutral("side by side"),
            // Only the plan of an open pull request awaits approval without the lock.
            (Some(last), _) if !last.status.is_terminal() && last.status != Status::AwaitingApproval => {
                Self::from_run(last.status, &last.id)
            }
            _ if status.destroyed => neutral("destroyed"),
            (Some(last), _) if last.status == Status::NoChanges => Self::from_run(last.status, &last.id),
            (_, Some(run)) => Self::from_run(Status::Applied, run),
            _ if status.migration == Some(MigrationStatus::Retired) => {
                Self { state: Some(State::Passed), ..neutral("migrated") }
            }
            _ => neutral("never applied"),
        }
    }

    const fn from_problem(kind: ProblemKind, run: Option<RunId>) -> Self {
        Self { label: kind.label(), state: Some(kind.hold().state()), run }
    }

    fn from_run(status: Status, run: &RunId) -> Self {
        Self { label: status.in_words(), state: Some(status.state()), run: Some(run.clone()) }
    }
}
