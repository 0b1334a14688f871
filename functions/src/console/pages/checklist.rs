//! Lays out a checklist: the state as a badge, and the next step. A step that the reader takes on this page names no other place.

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_api::{ChangeState, Checklist, Heading, RunView, Step, StepCode};
use plangate_base::display::{capital, inert};
use plangate_base::ids::Person;
use plangate_page::{Badge, Prose};
use plangate_records::run::wording::State;

#[derive(Template)]
#[template(path = "checklist.html")]
pub(super) struct ChecklistBar {
    pub(super) badge: Badge,
    earlier_applies: Option<String>,
    next: Next,
    step: Option<Step>,
}

impl HtmlSafe for ChecklistBar {}

enum Next {
    Nothing,
    Step(Prose),
    /// With why the approval is needed.
    Decide(Option<Prose>),
    /// With the comment that retries.
    ReadError(Option<String>),
}

impl ChecklistBar {
    pub(super) fn new(checklist: &Checklist) -> Self {
        Self::with_heading(checklist, &Heading::new(checklist.state, []))
    }

    /// For several workspaces.
    pub(super) fn with_heading(checklist: &Checklist, heading: &Heading) -> Self {
        let next = checklist.next().map_or(Next::Nothing, |text| Next::Step(Prose::new(&inert(&text))));
        Self { badge: badge(heading), earlier_applies: None, next, step: checklist.first_open().cloned() }
    }

    /// A run without a pull request has its own buttons for what comes next.
    pub(super) fn of_run(view: &RunView) -> Self {
        let bar = match view.shown_checklist() {
            Some(checklist) => Self::new(&checklist),
            None => Self { badge: Badge::from_run(&view.run), earlier_applies: None, next: Next::Nothing, step: None },
        };
        // The page of a failed run has them beside its error.
        let earlier = if view.run.failure.is_none() { view.describe_earlier_applies() } else { None };
        Self { earlier_applies: earlier.as_deref().map(capital), ..bar }
    }

    /// For a page on which `reader` can approve.
    pub(super) fn lead_to_form(&mut self, reader: &Person) {
        let is_for_reader =
            |step: &Step| step.code == StepCode::Approve && (step.people.is_empty() || step.people.contains(reader));
        if self.step.as_ref().is_none_or(is_for_reader) {
            let why = self.step.as_ref().and_then(|step| step.detail.as_deref());
            self.next = Next::Decide(why.map(|why| Prose::new(&inert(why))));
        }
    }

    /// For a page that shows the errors of its run. Returns whether the step was to read them.
    pub(super) fn lead_to_errors(&mut self) -> bool {
        let names_log =
            |step: &&Step| matches!(step.code, StepCode::FixPlan | StepCode::FixApply) && !step.places.is_empty();
        let Some(step) = self.step.as_ref().filter(names_log) else { return false };
        self.next = Next::ReadError(step.comment.as_deref().map(inert));
        true
    }
}

fn badge(heading: &Heading) -> Badge {
    let state = heading.state();
    let color = match state {
        _ if state.is_failure() => State::Failed,
        ChangeState::Blocked => State::Failed,
        ChangeState::Applied | ChangeState::NoChanges | ChangeState::ReadyToMerge => State::Passed,
        ChangeState::NeedsApproval | ChangeState::NeedsReview | ChangeState::NotApplied | ChangeState::OutOfDate => {
            State::Waiting
        }
        _ => State::Running,
    };
    Badge::new(color, heading.to_clause(inert, None))
}
