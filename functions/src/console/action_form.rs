//! The buttons that act on a run or a workspace. A page has a button only if the checks of its action pass now. The button gives no
//! permission: they are made again when it is pressed.

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_api::ErrorCode;
use plangate_base::ids::RunId;
use plangate_control::actions::{check_drift, dismiss};
use plangate_control::retry_run::{Recovery, check_recovery, check_retry};
use plangate_control::workspaces::dismissal::Dismissed;
use plangate_control::{Error, Refusal};
use plangate_records::audit::DismissalEffect;
use plangate_records::run::Run;
use plangate_records::settings::grant::Action;

use super::action_token::{ActionToken, ConsoleAction};
use super::recovery::RecoveryTarget;
use super::visit::Visit;
use super::words::title;
use crate::api::reading::readable;

/// What a page can offer for an action.
pub(super) enum Offered {
    Form(Box<ActionForm>),
    /// A press would get this refusal.
    Impossible(Refusal),
    /// This console takes no actions.
    Disabled,
}

impl Offered {
    pub(super) async fn new(visit: &Visit<'_>, action: ConsoleAction) -> Self {
        if !visit.takes_actions() {
            return Self::Disabled;
        }
        match Box::pin(ActionForm::new(visit, action)).await {
            Ok(form) => Self::Form(Box::new(form)),
            Err(Error::Refused(refusal)) => Self::Impossible(refusal),
            // A damaged record of one workspace must not take the inbox down.
            Err(error) => {
                tracing::error!(%error, "the checks of a button have failed");
                Self::Impossible(Refusal::new(ErrorCode::Unavailable, "plangate cannot check the next step now"))
            }
        }
    }

    pub(super) fn into_form(self) -> Option<ActionForm> {
        match self {
            Self::Form(form) => Some(*form),
            Self::Impossible(_) | Self::Disabled => None,
        }
    }
}

/// A run as a confirmation names it.
#[derive(Template)]
#[template(path = "named_run.html")]
struct NamedRun {
    id: RunId,
    title: Option<String>,
}

impl HtmlSafe for NamedRun {}

impl NamedRun {
    fn new(run: &Run) -> Self {
        Self { id: run.id.clone(), title: run.title().map(|_| title(run)) }
    }

    const fn from_id(id: RunId) -> Self {
        Self { id, title: None }
    }
}

#[derive(Template)]
#[template(path = "action_form.html")]
pub(super) struct ActionForm {
    action: ConsoleAction,
    token: String,
    /// The run that the action is about, or goes back to.
    run: Option<NamedRun>,
    /// The apply that a rollback undoes.
    undone: Option<NamedRun>,
    /// What a dismissal would end.
    ends: DismissalEffect,
    /// Whether the configuration is the likely cause of the failure. A retry is then not the main button.
    pub(super) may_need_fix: bool,
}

impl HtmlSafe for ActionForm {}

impl ActionForm {
    async fn new(visit: &Visit<'_>, action: ConsoleAction) -> Result<Self, Error> {
        let Visit { api, caller, .. } = *visit;
        let mut shown = String::new();
        let mut undone = None;
        let mut ends = DismissalEffect::default();

        let run = match &action {
            // Their page has read the run, and has chosen between the two.
            ConsoleAction::Cancel(run) | ConsoleAction::Interrupt(run) => Some(NamedRun::from_id(run.clone())),
            ConsoleAction::Retry(run) => {
                let run = readable(api, caller, run.as_str(), Action::Read).await?;
                check_retry(api.store, caller, &run).await?;
                Some(NamedRun::new(&run))
            }
            ConsoleAction::CheckDrift(workspace) => {
                check_drift::require_possible(api.store, caller, workspace).await?;
                None
            }
            ConsoleAction::Recover(recovery, workspace) => {
                let target = RecoveryTarget::find(visit, *recovery, workspace).await?;
                check_recovery(api.store, caller, &target.run).await?;
                shown = target.key();
                undone = target.undone.as_ref().map(NamedRun::new);
                Some(NamedRun::new(&target.run))
            }
            ConsoleAction::Dismiss(workspace, name) => {
                ends = dismiss::preview(api.store, caller, workspace, name).await?;
                if ends.is_empty() {
                    return Err(Refusal::new(ErrorCode::InvalidRequest, "there is nothing to dismiss").into());
                }
                name.run().cloned().map(NamedRun::from_id)
            }
        };

        let token = ActionToken::issue(visit.session, &action, &shown)?;
        Ok(Self { action, token, run, undone, ends, may_need_fix: false })
    }
}
