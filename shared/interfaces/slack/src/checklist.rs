//! Lays out a checklist on a card: the state, and the next step.

use plangate_api::{ChangeState, Checklist, DecisionPlace, Role, Step, StepKind};
use plangate_base::display::inert;
use serde_json::Value;

use crate::facts::{prose, rich_text, text};
use crate::message::{Subject, Surroundings};
use crate::text::cut;

const MAX_NEXT_CHARS: usize = 600;

/// That of the run's pull request, or else its own.
pub(crate) fn of(subject: &Subject<'_>, surroundings: &Surroundings) -> Checklist {
    if let Some(checklist) = &surroundings.checklist {
        return checklist.clone();
    }
    let mut checklist = Checklist::from_run(subject.run, &[]);
    // A renewal is a button, and a later run has a message of its own.
    let is_renewal = |step: &Step| step.commands.iter().any(|one| one.action == StepKind::Renew);
    let has_words = subject.next.first().is_some_and(|step| step.role != Role::Nobody && !is_renewal(step));
    if has_words && subject.run.has_ended_unwanted() {
        checklist.steps = subject.next.to_vec();
    }
    checklist
}

/// A line such as `Needs a review. Next: …`. It leaves the state out if the line `above` begins with it.
fn parts(checklist: &Checklist, above: &str) -> Vec<Value> {
    let state = Some(checklist.state.in_words()).filter(|state| !above.starts_with(state));
    let Some(next) = checklist.next() else {
        // No run of the card tells of a close, a revert or a later apply.
        let is_news = matches!(checklist.state, ChangeState::Dropped | ChangeState::Applied);
        return Vec::from_iter(
            state.filter(|_| is_news).map(|state| text(&format!("Since then: {}.", state.to_lowercase()))),
        );
    };
    // The line above says that the run is in progress.
    if state.is_none() && checklist.first_open().is_some_and(|step| step.role == Role::Nobody) {
        return Vec::new();
    }

    let next = next.replacen(&format!(" {}", DecisionPlace::Slack.in_words()), " here", 1);
    let start = format!("{}Next: ", state.map(|state| format!("{state}. ")).unwrap_or_default());
    [text(&start)].into_iter().chain(prose(&cut(&inert(&next), MAX_NEXT_CHARS))).collect()
}

/// The same as a block of its own.
pub(crate) fn block(checklist: &Checklist, above: &str) -> Option<Value> {
    let parts = parts(checklist, above);
    (!parts.is_empty()).then(|| rich_text(&parts))
}

/// The same at the end of a block.
pub(crate) fn line(checklist: &Checklist, above: &str) -> Vec<Value> {
    let parts = parts(checklist, above);
    if parts.is_empty() { parts } else { [vec![text("\n")], parts].concat() }
}
