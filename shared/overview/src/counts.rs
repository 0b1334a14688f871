//! The number of changes in one line.

use std::fmt::Write as _;

use plangate_plan::actions::Actions;
use plangate_plan::projection::{ProjectionView, ResourceChange};
use plangate_plan::value::Value;

use crate::model::{Effect, Overview};

impl Overview {
    /// What happens to how many resources, the most severe first: `1 destroyed, 299 changed`.
    #[must_use]
    pub fn tally(&self) -> String {
        self.tally_of(&Effect::ALL)
    }

    /// The same for some effects, and for what is no resource.
    pub(super) fn tally_of(&self, effects: &[Effect]) -> String {
        let words = |effect| match effect {
            Effect::Destroy => "destroyed",
            Effect::Replace => "replaced",
            Effect::Forget => "forgotten",
            Effect::Unknown => "with unknown actions",
            Effect::Update => "changed",
            Effect::Create => "created",
            Effect::Relocate => "moved or imported",
            Effect::Read => "read",
        };
        let count = |effect| {
            let groups = self.groups.iter().filter(|group| group.effect == effect);
            groups.map(|group| group.members.len()).sum::<usize>()
        };
        let effects = effects.iter().map(|&effect| (count(effect), words(effect)));
        let others = [
            (self.invocations.len(), "provider actions run"),
            (self.outputs.len(), if self.outputs.len() == 1 { "output changed" } else { "outputs changed" }),
        ];
        let parts = effects.chain(others).filter(|(count, _)| *count > 0);
        parts.map(|(count, what)| format!("{count} {what}")).collect::<Vec<_>>().join(", ")
    }
}

/// The number of changes on one line: `Plan: 1 to add, 2 to change, 0 to destroy, 1 to replace.`
#[must_use]
pub fn summary(view: &ProjectionView<'_>) -> String {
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
    let mut line = format!(
        "Plan: {} to add, {} to change, {} to destroy, {} to replace",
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
