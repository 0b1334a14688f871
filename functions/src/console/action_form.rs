//! The buttons that act on a run or a workspace. A button gives no permission: its action is checked when it arrives.

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_control::Refusal;
use plangate_control::workspaces::dismissal::Dismissed;

use super::visit::Visit;
use crate::secret::Secret;

pub(super) enum ConsoleAction {
    Cancel(RunId),
    Interrupt(RunId),
    Retry(RunId),
    Dismiss(WorkspaceId, Dismissed),
    CheckDrift(WorkspaceId),
    UndoDrift(WorkspaceId),
    /// Undoes this apply, unless another one has followed.
    RollBack(RunId),
}

impl ConsoleAction {
    /// Reads a token of this session: `ACTION.TARGET.RANDOM.SIGNATURE`. Also returns what tells it from all other tokens.
    pub(super) fn from_token(session: &Secret, token: &str) -> Option<(Self, Digest)> {
        let (content, _) =
            token.rsplit_once('.').filter(|(content, signature)| session.has_signed(content, signature))?;

        let mut parts = content.split('.');
        let action = match (parts.next()?, parts.next()?) {
            ("cancel", run) => Self::Cancel(run.parse().ok()?),
            ("interrupt", run) => Self::Interrupt(run.parse().ok()?),
            ("retry", run) => Self::Retry(run.parse().ok()?),
            ("dismiss", target) => {
                let (workspace, name) = target.split_once('/')?;
                let name = name.parse().map(Dismissed::Merge).or_else(|_| name.parse().map(Dismissed::Run));
                Self::Dismiss(workspace.parse().ok()?, name.ok()?)
            }
            ("check-drift", workspace) => Self::CheckDrift(workspace.parse().ok()?),
            ("undo-drift", workspace) => Self::UndoDrift(workspace.parse().ok()?),
            ("roll-back", run) => Self::RollBack(run.parse().ok()?),
            _ => return None,
        };
        Some((action, Digest::of(content.as_bytes())))
    }

    fn name_and_target(&self) -> (&'static str, String) {
        match self {
            Self::Cancel(run) => ("cancel", run.to_string()),
            Self::Interrupt(run) => ("interrupt", run.to_string()),
            Self::Retry(run) => ("retry", run.to_string()),
            Self::Dismiss(workspace, Dismissed::Run(run)) => ("dismiss", format!("{workspace}/{run}")),
            Self::Dismiss(workspace, Dismissed::Merge(number)) => ("dismiss", format!("{workspace}/{number}")),
            Self::CheckDrift(workspace) => ("check-drift", workspace.to_string()),
            Self::UndoDrift(workspace) => ("undo-drift", workspace.to_string()),
            Self::RollBack(run) => ("roll-back", run.to_string()),
        }
    }
}

#[derive(Template)]
#[template(path = "action_form.html")]
pub(super) struct ActionForm {
    action: ConsoleAction,
    token: String,
    /// Whether the configuration is the likely cause of the failure. A retry is then not the main button.
    pub(super) may_need_fix: bool,
}

impl HtmlSafe for ActionForm {}

impl ActionForm {
    /// Returns `None` if this console takes no actions.
    pub(super) fn new(visit: &Visit<'_>, action: ConsoleAction) -> Result<Option<Self>, Refusal> {
        if !visit.takes_actions() {
            return Ok(None);
        }
        let (name, target) = action.name_and_target();
        let content = format!("{name}.{target}.{}", Secret::random()?.reveal());
        Ok(Some(Self { action, token: format!("{content}.{}", visit.session.sign(&content)), may_need_fix: false }))
    }
}
