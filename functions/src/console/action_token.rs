//! The token of a button: `ACTION.TARGET.SHOWN.RANDOM.SIGNATURE`, signed with the secret of the session.

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_control::Refusal;
use plangate_control::retry_run::Recovery;
use plangate_control::workspaces::dismissal::Dismissed;

use crate::secret::Secret;

pub(super) enum ConsoleAction {
    Cancel(RunId),
    Interrupt(RunId),
    Retry(RunId),
    Dismiss(WorkspaceId, Dismissed),
    CheckDrift(WorkspaceId),
    Recover(Recovery, WorkspaceId),
}

impl ConsoleAction {
    fn parse(name: &str, target: &str) -> Option<Self> {
        Some(match name {
            "cancel" => Self::Cancel(target.parse().ok()?),
            "interrupt" => Self::Interrupt(target.parse().ok()?),
            "retry" => Self::Retry(target.parse().ok()?),
            "dismiss" => {
                let (workspace, name) = target.split_once('/')?;
                let name = name.parse().map(Dismissed::Merge).or_else(|_| name.parse().map(Dismissed::Run));
                Self::Dismiss(workspace.parse().ok()?, name.ok()?)
            }
            "clear" => {
                let (workspace, run) = target.split_once('/')?;
                Self::Dismiss(workspace.parse().ok()?, Dismissed::FailedPlan(run.parse().ok()?))
            }
            "check-drift" => Self::CheckDrift(target.parse().ok()?),
            "undo-drift" => Self::Recover(Recovery::UndoDrift, target.parse().ok()?),
            "roll-back" => Self::Recover(Recovery::Rollback, target.parse().ok()?),
            _ => return None,
        })
    }

    pub(super) fn name_and_target(&self) -> (&'static str, String) {
        match self {
            Self::Cancel(run) => ("cancel", run.to_string()),
            Self::Interrupt(run) => ("interrupt", run.to_string()),
            Self::Retry(run) => ("retry", run.to_string()),
            Self::Dismiss(workspace, Dismissed::Run(run)) => ("dismiss", format!("{workspace}/{run}")),
            Self::Dismiss(workspace, Dismissed::Merge(number)) => ("dismiss", format!("{workspace}/{number}")),
            Self::Dismiss(workspace, Dismissed::FailedPlan(run)) => ("clear", format!("{workspace}/{run}")),
            Self::CheckDrift(workspace) => ("check-drift", workspace.to_string()),
            Self::Recover(Recovery::UndoDrift, workspace) => ("undo-drift", workspace.to_string()),
            Self::Recover(Recovery::Rollback, workspace) => ("roll-back", workspace.to_string()),
        }
    }
}

pub(super) struct ActionToken {
    pub(super) action: ConsoleAction,
    /// The runs that the confirmation has named, if the action chooses them itself.
    pub(super) shown: String,
    /// What tells it from all other tokens.
    pub(super) id: Digest,
}

impl ActionToken {
    pub(super) fn issue(session: &Secret, action: &ConsoleAction, shown: &str) -> Result<String, Refusal> {
        let (name, target) = action.name_and_target();
        let content = format!("{name}.{target}.{shown}.{}", Secret::random()?.reveal());
        Ok(format!("{content}.{}", session.sign(&content)))
    }

    pub(super) fn verify(session: &Secret, text: &str) -> Option<Self> {
        let (content, _) =
            text.rsplit_once('.').filter(|(content, signature)| session.has_signed(content, signature))?;

        let mut parts = content.split('.');
        let action = ConsoleAction::parse(parts.next()?, parts.next()?)?;
        Some(Self { action, shown: parts.next()?.to_owned(), id: Digest::of(content.as_bytes()) })
    }
}
