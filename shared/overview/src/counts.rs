//! The number of changes in one line.

use std::fmt::Write as _;

use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_projection::{ProjectionView, ResourceChange};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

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
    #[must_use]
    pub fn of(run: &Run) -> Self {
        if run.status == Status::Applied { Self::Done } else { Self::Planned }
    }

    const fn choose(self, planned: &'static str, done: &'static str) -> &'static str {
        match self {
            Self::Planned => planned,
            Self::Done => done,
        }
    }
}

impl Effect {
    /// What happens to so many resources: `2 to destroy`.
    #[must_use]
    pub fn counted(self, count: usize, tense: Tense) -> String {
        let words = match self {
            Self::Destroy => tense.choose("to destroy", "destroyed"),
            Self::Replace => tense.choose("to replace", "replaced"),
            Self::Forget => tense.choose("to forget", "forgotten"),
            Self::Unknown => "with unknown actions",
            Self::Revise if count == 1 => "new revision",
            Self::Revise => "new revisions",
            Self::Update => tense.choose("to change", "changed"),
            Self::Create => tense.choose("to create", "created"),
            Self::Relocate => tense.choose("to move or import", "moved or imported"),
            Self::Read => tense.choose("to read", "read"),
        };
        format!("{count} {words}")
    }
}

impl Overview {
    /// What happens to how many resources, the most severe first: `1 to destroy, 299 to change`.
    #[must_use]
    pub fn tally(&self, tense: Tense) -> String {
        self.tally_of(&Effect::ALL, tense)
    }

    /// The same for some effects, and for what is no resource.
    pub(super) fn tally_of(&self, effects: &[Effect], tense: Tense) -> String {
        let mut parts = Vec::new();
        for &effect in effects {
            let count = self.resources(effect).count();
            if count > 0 {
                parts.push(effect.counted(count, tense));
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

/// The number of changes on one line: `Plan: 1 to add, 2 to change, 0 to destroy, 1 to replace.`
#[must_use]
pub fn summary(view: &ProjectionView<'_>) -> String {
    if view.plan.options.unlock.is_some() && view.resources.is_empty() {
        return "Plan: 1 state lock to remove.".to_owned();
    }
    let counts = view.counts;
    let count =
        |wanted: fn(&ResourceChange<'_, Value<'_>>) -> bool| view.resources.iter().filter(|r| wanted(r)).count();
    let outputs = view.outputs.iter().any(|output| !output.actions.is_no_op());
    let plan = &view.plan;
    let nothing_else = plan.invocations.is_empty()
        && plan.deferred.is_empty()
        && (plan.drift.is_empty() || !plan.options.refresh_only);
    if view.resources.is_empty() && !outputs && nothing_else && !plan.errored {
        return "No changes.".to_owned();
    }
    // The old object of such a replacement stays, so that it is no replacement in the counts of the projection.
    let beside_old = count(|r| matches!(r.actions, Actions::ForgetThenCreate | Actions::CreateThenForget));
    let title = if plan.options.is_partial() { "Partial plan" } else { "Plan" };
    let mut line = format!(
        "{title}: {} to add, {} to change, {} to destroy, {} to replace",
        counts.create + beside_old as u64,
        counts.update,
        counts.delete,
        counts.replace
    );
    let invocations = plan.invocations.len();
    for (count, what) in [
        (count(|r| r.details.import.is_some()), "to import"),
        (count(|r| r.details.previous_address.is_some()), "to move"),
        (count(|r| r.actions.forgets()), "to forget"),
        (count(|r| matches!(r.actions, Actions::Unknown(_))), "with actions that are not known here"),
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
