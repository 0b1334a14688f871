//! The number of changes in one line.

use std::fmt::Write as _;

use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_records::run::Run;
use plangate_records::run::change_counts::ChangeCounts;
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::{RedactedPlanView, ResourceChange};

use crate::model::{Effect, Overview};

/// Whether changes are planned or done.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Tense {
    /// `1 to destroy`
    Planned,
    /// `1 destroyed`
    Done,
}

impl Tense {
    /// Only a run that was applied has done what its plan lists.
    pub fn of(run: &Run) -> Self {
        if run.status == Status::Applied { Self::Done } else { Self::Planned }
    }

    /// Writes the counts that are not zero.
    pub fn count(self, counts: ChangeCounts) -> String {
        counts.to_words(match self {
            Self::Planned => ["to add", "to change", "to destroy"],
            Self::Done => ["added", "changed", "destroyed"],
        })
    }

    pub(crate) fn tally(self, counts: ChangeCounts, others: &str) -> String {
        Vec::from_iter([&self.count(counts), others].into_iter().filter(|part| !part.is_empty())).join(", ")
    }

    const fn choose(self, planned: &'static str, done: &'static str) -> &'static str {
        match self {
            Self::Planned => planned,
            Self::Done => done,
        }
    }
}

impl Overview {
    /// What happens to how many resources, counted as the engine does: `299 to change, 1 to destroy`.
    pub fn tally(&self, tense: Tense) -> String {
        tense.tally(self.counts, &self.other_counts(tense))
    }

    /// Counts what the engine's three numbers leave out.
    pub(super) fn other_counts(&self, tense: Tense) -> String {
        let mut parts = Vec::new();
        for (count, words) in [
            (self.imports, tense.choose("to import", "imported")),
            (self.resources(Effect::Forget).count(), tense.choose("to forget", "forgotten")),
            (self.vanished, "not found"),
            (self.resources(Effect::Unknown).count(), "with unknown actions"),
            (self.moves, tense.choose("only to move", "only moved")),
        ] {
            if count > 0 {
                parts.push(format!("{count} {words}"));
            }
        }
        for (count, noun, verb) in [
            (self.invocations.len(), "provider action", tense.choose("to run", "run")),
            (usize::from(self.unlocks), "state lock", tense.choose("to remove", "removed")),
            (self.outputs.len(), "output", tense.choose("to change", "changed")),
        ] {
            if count > 0 {
                parts.push(format!("{count} {noun}{} {verb}", if count == 1 { "" } else { "s" }));
            }
        }
        parts.join(", ")
    }
}

pub(super) fn change_counts(plan: &RedactedPlanView<'_>) -> ChangeCounts {
    let kept = plan.resources.iter().filter(|resource| resource.actions.replaces() && resource.actions.forgets());
    ChangeCounts::new(plan.counts, kept.count() as u64)
}

/// The number of changes, as the engine prints it: `Plan: 2 to add, 2 to change, 1 to destroy.`
pub fn summary(view: &RedactedPlanView<'_>) -> String {
    if view.plan.options.unlock.is_some() && view.resources.is_empty() {
        return "Plan: 1 state lock to remove.".to_owned();
    }
    let count =
        |wanted: fn(&ResourceChange<'_, Value<'_>>) -> bool| view.resources.iter().filter(|r| wanted(r)).count();
    let outputs = view.outputs.iter().any(|output| !output.actions.is_no_op());
    let plan = &view.plan;
    let nothing_else = plan.invocations.is_empty()
        && plan.deferred.is_empty()
        && view.vanished_count() == 0
        && (plan.drift.is_empty() || !plan.options.refresh_only);
    if view.resources.is_empty() && !outputs && nothing_else && !plan.errored {
        return "No changes.".to_owned();
    }
    let title = if plan.options.is_partial() { "Partial plan" } else { "Plan" };
    let imports = match count(|r| r.details.import.is_some()) {
        0 => String::new(),
        imports => format!("{imports} to import, "),
    };
    let mut line = format!("{title}: {imports}{}", change_counts(view));
    let invocations = plan.invocations.len();
    for (count, what) in [
        (count(|r| r.actions.forgets()), "to forget"),
        (view.vanished_count(), "not found"),
        (count(|r| r.details.previous_address.is_some()), "to move"),
        (count(|r| matches!(r.actions, Actions::Unknown(_))), "with unknown actions"),
        (invocations, if invocations == 1 { "provider action to run" } else { "provider actions to run" }),
        (plan.deferred.len(), "left to a later run"),
    ] {
        if count > 0 {
            let _ = write!(line, ", {count} {what}");
        }
    }
    line.push('.');
    line
}
