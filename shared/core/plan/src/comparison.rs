//! Whether another plan makes the same changes, by the real values. Two redacted plans can be equal where their changes are not.
//!
//! It compares what an apply would write: the planned values, the inputs of those that are still unknown, and the present values,
//! unless the provider does not send them.

mod inputs;
mod planned;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use plangate_catalog::is_reading;

use crate::actions::Actions;
use crate::comparison::inputs::Inputs;
use crate::comparison::planned::is_same_planned;
use crate::document::{Invocation, OutputRow, PROVISIONER_ARGUMENT, PlanDocument, Row, RowChange, is_keyword};
use crate::drift::siblings::Siblings;
use crate::drift::{is_same_value, vanished};
use crate::mask::Mask;
use crate::value::Value;

/// A change that another plan does not make in the same way.
#[derive(Clone, PartialEq, Eq)]
pub struct UnmatchedChange {
    pub address: String,
    /// The top-level attributes that have changed in the cloud: its own, such as `value`, and those that it reads, such as
    /// `data.aws_ami.web.id`. They have no keys of maps or instances, which can be secrets.
    pub changed_in_cloud: BTreeSet<String>,
}

/// Whether `other` has each change of `plan`. It can have more, and it can come from other files.
pub fn has_changes_of(other: &PlanDocument<'_>, plan: &PlanDocument<'_>) -> bool {
    compare(plan, other, None, false).is_empty()
}

/// Whether [`unmatched_changes`] finds none without an earlier plan.
pub fn confirms(check: &PlanDocument<'_>, plan: &PlanDocument<'_>) -> bool {
    unmatched_changes(plan, check, None).is_empty()
}

/// The changes in `plan` that `check` does not make in the same way, with their addresses before redaction. Both must be plans of the
/// same files.
///
/// A planned value may differ if it is made of the clock, a session name or a token, or if it already differs between `earlier` and
/// `plan`, because it may differ in every plan. Its other inputs must still be equal. That never excuses a present value.
pub fn unmatched_changes(
    plan: &PlanDocument<'_>,
    check: &PlanDocument<'_>,
    earlier: Option<&PlanDocument<'_>>,
) -> Vec<UnmatchedChange> {
    compare(plan, check, earlier, plan.has_variables_of(check))
}

fn compare(
    plan: &PlanDocument<'_>,
    other: &PlanDocument<'_>,
    earlier: Option<&PlanDocument<'_>>,
    has_same_configuration: bool,
) -> Vec<UnmatchedChange> {
    let inputs = Inputs::compare(plan, other, earlier);
    let start = |address| Comparison {
        inputs: &inputs,
        has_same_configuration,
        differs: false,
        change: UnmatchedChange { address, changed_in_cloud: BTreeSet::new() },
    };
    let mut unmatched = Vec::new();

    let other_rows = changed_rows(other);
    let earlier_rows = earlier.map(changed_rows).unwrap_or_default();
    let siblings = LazyCell::new(|| Siblings::of(&other.planned().rows));
    for (object, row) in changed_rows(plan) {
        let is_mirrored = |name: &str, old: &Value<'_>, new: &Value<'_>| siblings.explain(&row.kind, name, old, new);
        let mut comparison = start(row.address.to_string());
        match other_rows.get(&object) {
            Some(other) => comparison.compare_rows(row, other, earlier_rows.get(&object).copied(), is_mirrored),
            None => comparison.differs = true,
        }
        unmatched.extend(comparison.into_unmatched());
    }

    for output in plan.planned().outputs.iter().filter(|output| !output.actions.is_no_op()) {
        let earlier = earlier.and_then(|earlier| find_output(earlier, &output.name));
        let mut comparison = start(format!("output.{}", output.name));
        match find_output(other, &output.name) {
            Some(other) => comparison.compare_outputs(output, other, earlier),
            None => comparison.differs = true,
        }
        unmatched.extend(comparison.into_unmatched());
    }

    let other_actions = invocations(other);
    let earlier_actions = earlier.map(invocations).unwrap_or_default();
    for action in &plan.additions().invocations {
        let mut comparison = start(action.address.as_deref().unwrap_or("an action").to_owned());
        match other_actions.get(&trigger(action)) {
            Some(other) => comparison.compare_actions(action, other, earlier_actions.get(&trigger(action)).copied()),
            None => comparison.differs = true,
        }
        unmatched.extend(comparison.into_unmatched());
    }
    unmatched.dedup_by(|one, other| one.address == other.address);
    unmatched
}

/// The comparison of one change.
struct Comparison<'i> {
    inputs: &'i Inputs,
    /// Whether a known value can differ only because its inputs do.
    has_same_configuration: bool,
    differs: bool,
    change: UnmatchedChange,
}

impl Comparison<'_> {
    /// `is_mirrored` tells whether an attribute differs between two readings only because it repeats what another resource manages.
    fn compare_rows(
        &mut self,
        row: &Row<'_>,
        other: &Row<'_>,
        earlier: Option<&Row<'_>>,
        is_mirrored: impl Fn(&str, &Value<'_>, &Value<'_>) -> bool,
    ) {
        self.differs |=
            row.actions != other.actions || row.unknown() != other.unknown() || relocation(row) != relocation(other);
        self.compare_unknown(row.unknown());
        // The apply evaluates these arguments too, but no plan has their values.
        let is_hidden =
            |name: &&str| name.ends_with("_wo") || (*name == PROVISIONER_ARGUMENT && row.actions != Actions::Update);
        let (inputs, address) = (self.inputs, row.address.as_ref());
        for name in inputs.argument_names(address).filter(is_hidden) {
            self.compare_inputs(name);
        }
        if row.sides() == other.sides() {
            return;
        }

        let (one, other) = (row.change(), other.change());
        let [before, after, other_before, other_after] =
            [&one.before, &one.after, &other.before, &other.after].map(side);
        let earlier_after = earlier.map(|earlier| earlier.change().after);
        let unsent = unsent_attributes(&row.kind, [&one, &other]);
        let is_noise = |name: &str| {
            // What the apply writes is never noise, whoever else manages it.
            let is_left_alone = before.get(name) == after.get(name) && other_before.get(name) == other_after.get(name);
            is_reading(&row.kind, name)
                || unsent.contains(&name)
                || (is_left_alone && is_mirrored(name, before, other_before))
        };

        for name in before.differing(other_before) {
            if !is_same_value(before.get(name), other_before.get(name)) && !is_noise(name) {
                self.differs = true;
                // If the object is gone, every attribute differs.
                if is_keyword(name) && one.before.is_some() && other.before.is_some() {
                    self.change.changed_in_cloud.insert(name.to_owned());
                }
            }
        }
        for name in after.differing(other_after).into_iter().filter(|name| !is_noise(name)) {
            let earlier = earlier_after.as_ref().map(|earlier| side(earlier).get(name));
            self.compare_planned(name, after.get(name), other_after.get(name), earlier);
        }
    }

    fn compare_outputs(&mut self, output: &OutputRow<'_>, other: &OutputRow<'_>, earlier: Option<&OutputRow<'_>>) {
        const ARGUMENT: &str = "value";
        self.differs |= output.actions != other.actions
            || output.after_unknown != other.after_unknown
            || !is_same_value(side(&output.before), side(&other.before));
        if !output.after_unknown.is_clear() {
            self.compare_inputs(ARGUMENT);
        }
        self.compare_planned(ARGUMENT, side(&output.after), side(&other.after), earlier.map(|one| side(&one.after)));
    }

    fn compare_actions(&mut self, action: &Invocation<'_>, other: &Invocation<'_>, earlier: Option<&Invocation<'_>>) {
        const ARGUMENT: &str = "config";
        if !action.unknown.is_clear() {
            self.compare_inputs(ARGUMENT);
        }
        self.compare_planned(ARGUMENT, side(&action.config), side(&other.config), earlier.map(|one| side(&one.config)));
    }

    fn compare_unknown(&mut self, unknown: &Mask<'_>) {
        for (name, _) in unknown.keys() {
            self.compare_inputs(name);
        }
    }

    fn compare_planned(&mut self, argument: &str, value: &Value<'_>, other: &Value<'_>, earlier: Option<&Value<'_>>) {
        if is_same_value(value, other) {
            return;
        }
        // The clock in a text must not hide the image next to it.
        self.compare_inputs(argument);
        let is_volatile =
            self.has_same_configuration && self.inputs.of_argument(&self.change.address, argument).is_only_volatile();
        self.differs |= !is_volatile && !is_same_planned(value, other, earlier);
    }

    fn compare_inputs(&mut self, argument: &str) {
        if let Some(name) = self.inputs.changed_name(self.inputs.of_argument(&self.change.address, argument)) {
            self.differs = true;
            self.change.changed_in_cloud.insert(name.to_owned());
        }
    }

    fn into_unmatched(self) -> Option<UnmatchedChange> {
        self.differs.then_some(self.change)
    }
}

/// The attributes that the provider sends in neither of the `changes`, so that the apply keeps whatever value they have by then.
fn unsent_attributes(kind: &str, changes: [&RowChange<'_, '_>; 2]) -> Vec<&'static str> {
    let is_left_alone = |name: &str| {
        changes.iter().all(|change| {
            // A move or an import without an update sends nothing at all.
            matches!(change.actions, Actions::Update | Actions::NoOp)
                && !change.after_unknown.marks_field(name)
                && is_same_value(side(&change.before).get(name), side(&change.after).get(name))
        })
    };
    let groups = plangate_catalog::find(kind).into_iter().flat_map(|entry| &entry.unsent);
    groups.filter(|group| group.members().all(is_left_alone)).flat_map(|group| group.excused()).collect()
}

/// The objects whose entries in the state the apply changes, by address and deposed key.
fn changed_rows<'p, 'd>(plan: &'p PlanDocument<'d>) -> BTreeMap<(&'p str, Option<&'p str>), &'p Row<'d>> {
    let only_refreshes = plan.options().is_some_and(|options| options.refresh_only);
    let refreshed = if only_refreshes { plan.additions().drift.iter().collect() } else { vanished(plan) };
    let rows = plan.planned().rows.iter().chain(refreshed);
    rows.filter(|row| !row.is_unchanged() && !row.actions.only_reads()).map(|row| (row.object(), row)).collect()
}

fn find_output<'p, 'd>(plan: &'p PlanDocument<'d>, name: &str) -> Option<&'p OutputRow<'d>> {
    let outputs = &plan.planned().outputs;
    outputs.get(outputs.binary_search_by(|output| output.name.as_ref().cmp(name)).ok()?)
}

fn side<'v, 'd>(value: &'v Option<Value<'d>>) -> &'v Value<'d> {
    value.as_ref().unwrap_or(&Value::Null)
}

/// The address of an action, that of the resource that triggers it, and the event.
fn trigger<'p>(action: &'p Invocation<'_>) -> [Option<&'p str>; 3] {
    [action.address.as_deref(), action.resource.as_deref(), action.event.as_deref()]
}

fn invocations<'p, 'd>(plan: &'p PlanDocument<'d>) -> BTreeMap<[Option<&'p str>; 3], &'p Invocation<'d>> {
    plan.additions().invocations.iter().map(|action| (trigger(action), action)).collect()
}

/// Where a moved or imported object comes from.
fn relocation(row: &Row<'_>) -> Option<(Option<String>, Option<[String; 2]>)> {
    if !row.is_relocated() {
        return None;
    }
    let details = row.details.as_ref()?;
    let import = details.import.as_ref().map(|import| [&import.id, &import.identity].map(|id| side(id).to_json()));
    Some((details.previous.as_deref().map(str::to_owned), import))
}

#[cfg(test)]
mod tests;
