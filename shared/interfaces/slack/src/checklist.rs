//! Lays out a checklist on a card: the state, and the next step.

use plangate_api::{ChangeState, Checklist, DecisionPlace, Heading, Role, Step, StepKind, UnfinishedApply};
use plangate_base::display::{capital, count, inert, truncate};
use serde_json::Value;

use crate::facts::{prose, rich_text, text};
use crate::message::{Subject, Surroundings};
use crate::text::cut;

const MAX_NEXT_CHARS: usize = 600;
const MAX_NAME_CHARS: usize = 60;
const MAX_EARLIER_APPLIES: usize = 3;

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

/// Where the runs of a card stand.
pub(crate) struct StateLine {
    pub(crate) checklist: Checklist,
    pub(crate) heading: Heading,
    /// Whether the record of each run tells the state of its workspace.
    is_recorded: bool,
    /// Sentences about what failed applies have done.
    earlier_applies: Vec<String>,
}

impl StateLine {
    pub(crate) fn new(runs: &[(&Subject<'_>, &Surroundings)]) -> Self {
        let each: Vec<_> =
            runs.iter().map(|(subject, surroundings)| (subject.workspace, of(subject, surroundings))).collect();
        let (heading, checklist) = Heading::with_checklist(&each);
        let heading = heading.beside(runs.first().map(|(_, surroundings)| surroundings.unshown).unwrap_or_default());
        let recorded = runs.iter().map(|(subject, _)| Checklist::from_run(subject.run, &[]).state);
        let is_recorded = recorded.eq(each.iter().map(|(_, one)| one.state));

        let mut earlier = runs.iter().filter_map(|(subject, surroundings)| {
            let clause = UnfinishedApply::describe(&surroundings.unfinished, Some(&subject.run.id))?;
            Some(format!("{} in {}.", capital(&clause), quote(subject.workspace)))
        });
        let mut earlier_applies: Vec<String> = earlier.by_ref().take(MAX_EARLIER_APPLIES).collect();
        if let more @ 1.. = earlier.count() as u64 {
            earlier_applies.push(format!("Earlier applies failed partway in {}.", count(more, "more workspace")));
        }
        Self { checklist, heading, is_recorded, earlier_applies }
    }

    /// `above` is the first line about the runs, which this one does not repeat.
    fn parts(&self, above: &str) -> Vec<Value> {
        let Self { checklist, heading, .. } = self;
        let is_said = above.starts_with(checklist.state.in_words()) && (self.is_recorded || !heading.is_mixed());
        let unshown = heading.unshown_clause().map(|clause| capital(&clause));
        // No run of the card tells of a close, a revert or a later apply.
        let is_news = match heading.is_mixed() {
            true => !self.is_recorded,
            false => !is_said && matches!(checklist.state, ChangeState::Dropped | ChangeState::Applied),
        };

        let state = match checklist.first_open() {
            None if is_news => vec![text(&format!("Since then: {}.", heading.to_clause(quote, None)))],
            None => unshown.map(|sentence| text(&format!("{sentence}."))).into_iter().collect(),
            Some(_) => next_step(checklist, if is_said { unshown } else { Some(heading.to_words(quote)) }),
        };
        let earlier = (!self.earlier_applies.is_empty()).then(|| self.earlier_applies.join("\n"));
        let separator = if state.is_empty() { "" } else { "\n" };
        earlier.map(|lines| text(&format!("{lines}{separator}"))).into_iter().chain(state).collect()
    }

    /// As a block of its own.
    pub(crate) fn to_block(&self) -> Option<Value> {
        to_block(&self.parts(""))
    }

    /// At the end of a block.
    pub(crate) fn to_line(&self, above: &str) -> Vec<Value> {
        to_line(self.parts(above))
    }
}

fn quote(name: &str) -> String {
    truncate(&inert(name), MAX_NAME_CHARS)
}

/// A line such as `Needs a review. Next: …`. Without a `state`, the line above has it.
fn next_step(checklist: &Checklist, state: Option<String>) -> Vec<Value> {
    let Some(next) = checklist.next() else { return Vec::new() };
    // The line above says that the run is in progress.
    if state.is_none() && checklist.first_open().is_some_and(|step| step.role == Role::Nobody) {
        return Vec::new();
    }

    let next = next.replacen(&format!(" {}", DecisionPlace::Slack.in_words()), " here", 1);
    let start = format!("{}Next: ", state.map(|state| format!("{state}. ")).unwrap_or_default());
    [text(&start)].into_iter().chain(prose(&cut(&inert(&next), MAX_NEXT_CHARS))).collect()
}

fn state_unless_said(checklist: &Checklist, above: &str) -> Option<String> {
    Some(checklist.state.in_words()).filter(|state| !above.starts_with(state)).map(str::to_owned)
}

/// The next step of one run, for a message that is never edited. It leaves the state out if the line `above` begins with it.
pub(crate) fn block(checklist: &Checklist, above: &str) -> Option<Value> {
    to_block(&next_step(checklist, state_unless_said(checklist, above)))
}

/// The same at the end of a block.
pub(crate) fn line(checklist: &Checklist, above: &str) -> Vec<Value> {
    to_line(next_step(checklist, state_unless_said(checklist, above)))
}

fn to_block(parts: &[Value]) -> Option<Value> {
    (!parts.is_empty()).then(|| rich_text(parts))
}

fn to_line(parts: Vec<Value>) -> Vec<Value> {
    if parts.is_empty() { parts } else { [vec![text("\n")], parts].concat() }
}
