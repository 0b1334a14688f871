//! Lays out a checklist: the state as a badge, and the next step.

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_api::{ChangeState, Checklist, RunView};
use plangate_base::display::inert;
use plangate_page::{Badge, Prose};
use plangate_records::run::wording::State;

#[derive(Template)]
#[template(
    ext = "html",
    source = r#"{% if let Some(next) = next %}<p class="hint" id="next"><strong>Next:</strong> {{ next }}</p>{% endif %}"#
)]
pub(super) struct ChecklistBar {
    pub(super) badge: Badge,
    next: Option<Prose>,
}

impl HtmlSafe for ChecklistBar {}

impl ChecklistBar {
    pub(super) fn new(checklist: &Checklist) -> Self {
        Self { badge: badge(checklist.state), next: checklist.next().map(|text| Prose::new(&inert(&text))) }
    }

    /// A run without a pull request has its own buttons for what comes next.
    pub(super) fn of_run(view: &RunView) -> Self {
        view.checklist.as_ref().map_or_else(|| Self { badge: Badge::from_run(&view.run), next: None }, Self::new)
    }
}

fn badge(state: ChangeState) -> Badge {
    let color = match state {
        _ if state.is_failure() => State::Failed,
        ChangeState::Blocked => State::Failed,
        ChangeState::Applied | ChangeState::NoChanges | ChangeState::ReadyToMerge => State::Passed,
        ChangeState::NeedsApproval | ChangeState::NeedsReview | ChangeState::NotApplied | ChangeState::OutOfDate => {
            State::Waiting
        }
        _ => State::Running,
    };
    Badge::new(color, state.in_words().to_lowercase())
}
