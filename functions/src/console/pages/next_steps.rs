//! What a person can do next: a button or a link where the console has one, and otherwise the command. A reader without the CLI is told
//! to pass that on.

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_api::{NextStep, RunView, StepKind};
use plangate_base::display::{capital, inert};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_control::actions::cancel::{may_cancel, may_interrupt};
use plangate_control::retry_run::Recovery;
use plangate_control::workspaces::dismissal::Dismissed;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::pull_request::command::Verb;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use super::reader::has_cli;
use crate::console::action_form::{ActionForm, Offered};
use crate::console::action_token::ConsoleAction;
use crate::console::answers::sentence;
use crate::console::visit::Visit;

#[derive(Default, Template)]
#[template(path = "next_steps.html")]
pub(super) struct NextSteps {
    forms: Vec<ActionForm>,
    /// Other runs to look at.
    runs: Vec<RunId>,
    commands: Vec<Advice>,
    /// Whether the reader has no terminal in which to run them.
    lacks_cli: bool,
}

struct Advice {
    text: String,
    /// What can be pasted.
    command: Option<String>,
    needs_cli: bool,
}

impl HtmlSafe for NextSteps {}

impl NextSteps {
    /// The steps for a problem of a workspace. Its line links to the `shown` run, and says what to merge.
    pub(super) async fn for_problem(visit: &Visit<'_>, steps: &[NextStep], shown: Option<&RunId>) -> Self {
        let mut next = Self::default();
        for step in steps.iter().filter(|step| step.action != StepKind::OpenPullRequest) {
            let merge = step.pull_request.as_ref().map(|id| Dismissed::Merge(id.number));
            let name =
                if step.action == StepKind::Dismiss { step.run.clone().map(Dismissed::Run).or(merge) } else { None };
            let dismiss = name.map(|name| ConsoleAction::Dismiss(step.workspace.clone(), name));
            next.add(visit, step, dismiss.or_else(|| recovery(step, shown))).await;
        }
        next.runs.retain(|run| Some(run) != shown);
        next
    }

    pub(super) fn for_command(text: &str, command: String) -> Self {
        let advice = Advice { text: text.to_owned(), command: Some(command), needs_cli: true };
        Self { commands: vec![advice], ..Self::default() }
    }

    pub(super) async fn for_run(visit: &Visit<'_>, view: &RunView) -> Self {
        let run = &view.run;
        let mut next = Self::default();
        // The step of a checklist says what to merge.
        let is_new = |step: &&NextStep| view.checklist.is_none() || step.action != StepKind::OpenPullRequest;
        for step in view.next_steps.iter().filter(is_new) {
            let retry = is_retry(step, run).then(|| ConsoleAction::Retry(run.id.clone()));
            next.add(visit, step, retry.or_else(|| recovery(step, Some(&run.id)))).await;
        }
        for form in &mut next.forms {
            form.may_need_fix = run.failure.as_ref().is_some_and(may_need_fix);
        }
        if let Some(action) = way_to_stop(visit, run) {
            next.forms.extend(Offered::new(visit, action).await.into_form());
        }
        next.runs.retain(|other| *other != run.id);
        next.lacks_cli = next.needs_cli() && !has_cli(visit).await;
        next
    }

    /// Adds the button that clears the failed plan of `run`, for a person who can.
    pub(super) async fn offer_to_clear(&mut self, visit: &Visit<'_>, workspace: WorkspaceId, run: RunId) {
        let action = ConsoleAction::Dismiss(workspace, Dismissed::FailedPlan(run));
        self.forms.extend(Offered::new(visit, action).await.into_form());
    }

    pub(super) fn needs_cli(&self) -> bool {
        self.commands.iter().any(|advice| advice.needs_cli)
    }

    pub(super) const fn set_has_cli(&mut self, has_cli: bool) {
        self.lacks_cli = !has_cli;
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.forms.is_empty() && self.runs.is_empty() && self.commands.is_empty()
    }

    async fn add(&mut self, visit: &Visit<'_>, step: &NextStep, action: Option<ConsoleAction>) {
        let is_on_run_page = match step.action {
            StepKind::Show | StepKind::Watch => true,
            StepKind::Approve | StepKind::Renew => visit.takes_decisions(),
            StepKind::Cancel => visit.takes_actions() && step.by.is_none(),
            _ => false,
        };
        let offered = match action {
            Some(action) => Some(Offered::new(visit, action).await),
            None => None,
        };
        match (offered, &step.by) {
            (Some(Offered::Form(form)), None) => self.forms.push(*form),
            (Some(Offered::Impossible(refusal)), _) => {
                self.commands.push(Advice { text: sentence(&refusal.message), command: None, needs_cli: false });
            }
            (Some(Offered::Form(_)), Some(by)) => {
                let what = if step.action == StepKind::UndoDrift { "The undo of the drift" } else { "A retry" };
                let text = format!("{what} has to come from {}, or nobody could approve the new run.", inert(by));
                self.commands.push(Advice { text: text.replace('`', ""), command: None, needs_cli: false });
            }
            _ if is_on_run_page => self.runs.extend(step.run.clone()),
            _ => self.commands.push(Advice {
                text: describe(step),
                command: step.command.as_deref().map(inert),
                needs_cli: step.command.is_some() && step.action != StepKind::Comment,
            }),
        }
    }
}

/// Whether the error is OpenTofu's or Terraform's own. Most of those are in the configuration, and a retry only repeats them.
fn may_need_fix(failure: &PhaseFailure) -> bool {
    matches!(failure.reason, FailureReason::InitFailed | FailureReason::PlanErrored | FailureReason::ApplyErrored)
        && failure.known_cause().is_none()
}

/// The button of a step that undoes drift, or repeats or undoes the `failed` apply.
fn recovery(step: &NextStep, failed: Option<&RunId>) -> Option<ConsoleAction> {
    match step.action {
        StepKind::Repeat if step.run.as_ref() == failed => failed.cloned().map(ConsoleAction::Retry),
        StepKind::UndoDrift => Some(ConsoleAction::Recover(Recovery::UndoDrift, step.workspace.clone())),
        StepKind::RollBack if step.run.is_none() => {
            Some(ConsoleAction::Recover(Recovery::Rollback, step.workspace.clone()))
        }
        _ => None,
    }
}

/// Whether the step proposes the configuration of `run` again.
fn is_retry(step: &NextStep, run: &Run) -> bool {
    match step.action {
        StepKind::Repeat => step.run.as_ref() == Some(&run.id),
        StepKind::Comment => {
            // The button begins with this workspace. While an upstream one has to come first, the command names none.
            let has_name = step.command.as_ref().is_some_and(|command| command.split(' ').count() > 2);
            let needs_upstream = run.failure.as_ref().is_some_and(|one| one.reason == FailureReason::EarlierRunFailed);
            matches!(step.verb(), Some(Verb::Plan | Verb::Apply))
                && (has_name || !needs_upstream)
                && run.options.is_default()
                && step.pull_request.is_some()
                && step.pull_request == run.pull_request_id()
        }
        _ => false,
    }
}

fn way_to_stop(visit: &Visit<'_>, run: &Run) -> Option<ConsoleAction> {
    if run.status.is_terminal() || run.cancel.is_some() || run.interruption().is_some() {
        return None;
    }
    match run.status {
        Status::Applying if run.waits_for_capacity.is_none() => {
            may_interrupt(visit.caller, run).then(|| ConsoleAction::Interrupt(run.id.clone()))
        }
        _ => may_cancel(visit.caller, run).then(|| ConsoleAction::Cancel(run.id.clone())),
    }
}

fn describe(step: &NextStep) -> String {
    let aim = match (&step.pull_request, step.action) {
        (Some(id), StepKind::Comment) => &format!("comment in #{}", id.number),
        (None, StepKind::Comment) => "comment in a merged pull request",
        (_, StepKind::Unlock) => "to remove the state lock",
        (_, StepKind::OpenPullRequest) => "to change the configuration, merge a new pull request",
        (_, StepKind::RollBack) => "to roll back",
        (_, StepKind::UndoDrift) => "to undo the drift",
        (_, StepKind::AcceptDrift) => "to accept the drift",
        (_, StepKind::Repeat) => "to plan it again",
        (_, StepKind::Inspect) => "to see the lock and the state",
        (_, StepKind::Unfreeze) => "to lift the freeze",
        (_, StepKind::Dismiss) => "to dismiss it",
        (_, StepKind::Renew) => "to renew the plan",
        (_, StepKind::Cancel) => "to cancel the run that holds the lock",
        _ => "with the CLI",
    };
    let then = if step.follows { "then " } else { "" };
    let by = step.by.as_ref().map(|by| format!(" (by {})", inert(by).replace('`', ""))).unwrap_or_default();
    capital(&format!("{then}{aim}{by}{}", if step.command.is_some() { ':' } else { '.' }))
}
