//! How much of a rejected change later applies have made after all. That their commits contain it proves nothing, because they can
//! contain its revert too.

use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::{RedactedPlanView, Shown};

use super::moves::{LaterMoves, Moves};
use super::parsed::PlanBytes;
use super::reverts::attribute;
use super::stopped_values::{Resource, StoppedPlan, StoppedSide, addresses, can_be_paired, configured_changes};
use crate::context::StepContext;

/// What the plans of some applies show about a change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AppliedPart {
    /// None of them has made any of it.
    Nothing,
    /// They have made a part, or their plans do not tell.
    Unclear,
    /// After one of them, the workspace had all of it.
    Whole,
}

/// Replays `applies`, which have followed the `rejected` run, oldest first.
pub(crate) async fn replay_applies(
    context: &StepContext<'_>,
    moves: &Moves,
    rejected: &Run,
    applies: &[Run],
) -> AppliedPart {
    let is_same = |run: &Run| run.has_configuration_of(rejected) && run.options == rejected.options;
    if applies.iter().any(|run| run.status == Status::Applied && is_same(run)) {
        return AppliedPart::Whole;
    }

    let bytes = PlanBytes::read(context.objects, rejected).await;
    // Its stop can have ended, and since then nothing keeps its moves.
    let stopped = StoppedPlan::new(bytes.parse(), StoppedSide::After, moves, context.now);
    let Some(wanted) = &stopped.plan.view else { return AppliedPart::Unclear };

    let mut part = AppliedPart::Nothing;
    let mut made = MadeChanges::default();
    for run in applies {
        let bytes = PlanBytes::read(context.objects, run).await;
        let applied = bytes.parse();
        if stopped.may_return_in(&applied) {
            part = AppliedPart::Unclear;
        }
        match &applied.view {
            Some(applied) => made.replay(wanted, applied, &stopped.moves, run.status == Status::Applied),
            None => made = MadeChanges::default(),
        }
        if part == AppliedPart::Unclear && made.are_all_of(wanted) {
            return AppliedPart::Whole;
        }
    }
    part
}

/// The changes of a plan that the workspace is shown to have, by their positions in that plan.
#[derive(Default)]
struct MadeChanges {
    resources: BTreeSet<usize>,
    outputs: BTreeSet<usize>,
    invocations: BTreeSet<usize>,
}

impl MadeChanges {
    /// A failed apply leaves open what has become of all that it changes.
    fn replay<'a>(
        &mut self,
        wanted: &RedactedPlanView<'a>,
        applied: &RedactedPlanView<'a>,
        moves: &LaterMoves,
        has_succeeded: bool,
    ) {
        let note = |made: &mut BTreeSet<usize>, position: usize, is_made: bool| {
            if is_made && has_succeeded {
                made.insert(position);
            } else {
                made.remove(&position);
            }
        };

        let mut by_address = BTreeMap::new();
        for new in applied.resources.iter().filter(|one| !one.actions.only_reads() && can_be_paired(one)) {
            by_address.extend(addresses(new).flat_map(|own| moves.former(own).chain([own])).map(|name| (name, new)));
        }
        for (position, old) in wanted.resources.iter().enumerate() {
            let Some(new) = by_address.get(&*old.address) else { continue };
            // A move alone changes no value.
            if !new.actions.is_no_op() || old.actions.is_no_op() {
                note(&mut self.resources, position, makes(old, new));
            }
        }

        for (position, old) in wanted.outputs.iter().enumerate() {
            if let Some(new) = applied.outputs.iter().find(|new| new.name == old.name) {
                note(&mut self.outputs, position, matches!(old.after, Shown::Known(_)) && new.after == old.after);
            }
        }
        for (position, old) in wanted.plan.invocations.iter().enumerate() {
            if applied.plan.invocations.iter().any(|new| new.address == old.address) {
                note(&mut self.invocations, position, true);
            }
        }
    }

    fn are_all_of(&self, wanted: &RedactedPlanView<'_>) -> bool {
        let mut resources = wanted.resources.iter().enumerate().filter(|(_, one)| !one.actions.only_reads());
        // An unknown output follows from the resources, if there are any.
        let mut outputs =
            wanted.outputs.iter().enumerate().filter(|(_, one)| {
                !one.actions.is_no_op() && (one.after != Shown::Unknown || wanted.resources.is_empty())
            });
        resources.all(|(position, _)| self.resources.contains(&position))
            && outputs.all(|(position, _)| self.outputs.contains(&position))
            && self.invocations.len() == wanted.plan.invocations.len()
    }
}

/// Whether `new` is shown to do all that `wanted` does. A redacted value shows nothing.
fn makes<'a>(wanted: &Resource<'a>, new: &Resource<'a>) -> bool {
    let has_values = || {
        configured_changes(wanted).all(|old| {
            let new = attribute(new, &old.path);
            let after = new.and_then(|new| new.after.as_ref());
            match &old.after {
                Some(Shown::Sensitive) => false,
                Some(Shown::Unknown) => new.is_some_and(|new| new.origin == old.origin),
                known => match [old.before.as_ref(), known.as_ref(), after] {
                    [Some(Shown::Known(before)), Some(Shown::Known(wanted)), Some(Shown::Known(new))] => {
                        has_edit(before, wanted, new)
                    }
                    _ => after == known.as_ref(),
                },
            }
        })
    };
    let keeps_resource = new.actions == Actions::Update || new.actions.creates();
    let is_made = match &wanted.actions {
        Actions::NoOp => new.actions.is_no_op() || new.actions == Actions::Update,
        Actions::Update => keeps_resource && configured_changes(wanted).next().is_some() && has_values(),
        Actions::Create => keeps_resource && has_values(),
        replacement if replacement.creates() => new.actions == *replacement && has_values(),
        other => new.actions == *other,
    };
    let has_import = wanted.details.import.is_none() || new.details.import == wanted.details.import;
    is_made && has_import && can_be_paired(wanted)
}

/// Other keys of a map, such as other tags, can have changed too.
fn has_edit<'a>(before: &Value<'a>, wanted: &Value<'a>, new: &Value<'a>) -> bool {
    match (before, wanted, new) {
        (Value::Object(_), Value::Object(_), Value::Object(_)) => {
            before.differing(wanted).into_iter().all(|key| has_edit(before.get(key), wanted.get(key), new.get(key)))
        }
        _ => wanted == new,
    }
}

#[cfg(test)]
mod tests {
    use plangate_base::time::Timestamp;
    use serde_json::{Value as Json, json};

    use super::super::stopped_values::tests::{at, plan, update};
    use super::*;

    /// Each apply comes with whether it has succeeded.
    fn is_whole(wanted: &Json, applies: &[(&Json, bool)]) -> bool {
        let (wanted, moves) = (plan(wanted.clone()), Moves::default().since(Timestamp::EPOCH, Timestamp::EPOCH));
        let mut made = MadeChanges::default();
        for (applied, has_succeeded) in applies {
            made.replay(wanted.view().unwrap(), plan((*applied).clone()).view().unwrap(), &moves, *has_succeeded);
        }
        made.are_all_of(wanted.view().unwrap())
    }

    #[test]
    fn only_the_same_known_values_show_that_a_change_is_made() {
        let edit = |after: Json| update(&json!({"n": 1, "m": 1}), &after);
        let both = || edit(json!({"n": 2, "m": 2}));
        let secret = || {
            let mut change = both();
            change["after_sensitive"] = json!({"v": true});
            change
        };
        let deletion = || json!({"actions": ["delete"], "before": {"v": 2}, "after": null});
        let creation = |value: u8| json!({"actions": ["create"], "before": null, "after": {"v": value}});
        for (wanted, applied, expected) in [
            (both(), both(), true),
            (edit(json!({"n": 2, "m": 1})), both(), true),
            (both(), update(&json!({"n": 2, "m": 1}), &json!({"n": 2, "m": 2})), true),
            (both(), edit(json!({"n": 2, "m": 1})), false),
            (edit(json!({"n": 1})), edit(json!({"n": 1})), true),
            (edit(json!({"n": 1})), both(), false),
            (both(), secret(), false),
            (secret(), secret(), false),
            (both(), deletion(), false),
            (deletion(), deletion(), true),
            (deletion(), both(), false),
            (creation(1), creation(1), true),
            (creation(1), creation(2), false),
        ] {
            let [wanted, applied] = [wanted, applied].map(|change| at("a.b", None, change));
            assert_eq!(is_whole(&wanted, &[(&applied, true)]), expected, "{wanted} {applied}");
        }
    }

    #[test]
    fn parts_add_up_unless_one_has_failed_or_was_undone() {
        let edit = |address, before: u8, after: u8| at(address, None, update(&json!(before), &json!(after)));
        let (one, two, undo) = (edit("a.one", 1, 2), edit("a.two", 1, 2), edit("a.one", 2, 1));
        let wanted = json!([one, two]);
        assert!(is_whole(&wanted, &[(&one, true), (&two, true)]));
        assert!(!is_whole(&wanted, &[(&one, true)]));
        assert!(!is_whole(&wanted, &[(&one, false), (&two, true)]));
        assert!(!is_whole(&wanted, &[(&one, true), (&undo, true), (&two, true)]));
    }
}
