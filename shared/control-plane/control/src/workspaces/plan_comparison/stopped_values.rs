//! Whether a plan sets the values of a stopped change again.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::time::Timestamp;
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_policy_checks::revisions::is_revision;
use plangate_redacted_plan::{Attribute, RedactedPlanView, ResourceChange, Shown};
use serde::{Deserialize, Serialize};

use super::moves::{LaterMoves, Moves};
use super::parsed::ComparablePlan;
use super::reverts::attribute;
use super::touched::{HIDDEN_KEY, Touched, may_be_same};

/// Which values of a plan people have stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum StoppedSide {
    /// Those that a rollback or an urgent fix has replaced.
    Before,
    /// Those that a rejected or canceled run wanted.
    After,
}

pub(super) type Resource<'a> = ResourceChange<'a, Value<'a>>;
type Side<'v, 'a> = Option<&'v Shown<Value<'a>>>;
/// The scalars of a value, each with its path. Positions in lists are no part of a path.
type Leaves = BTreeSet<(String, String)>;

/// How a plan relates to a stopped one. Its resources count under each address that they have had.
#[derive(Debug)]
pub(crate) struct Likeness {
    /// What the plan changes. A resource that only moves is not changed, unless a move was stopped.
    pub(crate) changed: Touched,
    /// Those of them that it may give the stopped values.
    pub(crate) returning: Touched,
}

/// A stopped change, to compare later plans with.
pub(crate) struct StoppedPlan<'a> {
    pub(super) plan: ComparablePlan<'a>,
    side: StoppedSide,
    pub(super) moves: LaterMoves,
}

impl<'a> StoppedPlan<'a> {
    pub(crate) fn new(plan: ComparablePlan<'a>, side: StoppedSide, moves: &Moves, stopped_at: Timestamp) -> Self {
        Self { moves: moves.since(plan.planned_at, stopped_at), plan, side }
    }

    pub(crate) const fn has_known_moves(&self) -> bool {
        self.moves.are_known()
    }

    /// Where values cannot be compared, all that `later` touches may return.
    pub(crate) fn likeness(&self, later: &ComparablePlan<'_>) -> Likeness {
        let touched = self.moves.with_former(&later.touched);
        match (&self.plan.view, &later.view) {
            (Some(stopped), Some(later)) if self.moves.are_known() && touched.may_overlap(&self.plan.touched) => {
                of_plans(stopped, self.side, later, &self.moves)
            }
            _ => Likeness { changed: touched.clone(), returning: touched },
        }
    }

    /// Whether `later` may make any part of the change.
    pub(crate) fn may_return_in(&self, later: &ComparablePlan<'_>) -> bool {
        self.likeness(later).returning.may_overlap(&self.plan.touched)
    }
}

fn of_plans<'a>(
    stopped: &RedactedPlanView<'a>,
    side: StoppedSide,
    plan: &RedactedPlanView<'a>,
    moves: &LaterMoves,
) -> Likeness {
    let mut by_address: BTreeMap<&str, Vec<&Resource<'a>>> = BTreeMap::new();
    for resource in stopped.resources.iter().filter(|one| !one.actions.only_reads()) {
        addresses(resource).for_each(|address| by_address.entry(address).or_default().push(resource));
    }
    let stopped_moves = stopped.resources.iter().filter(|one| is_moved(one)).flat_map(addresses);
    let (hidden_moves, plain_moves): (BTreeSet<&str>, _) = stopped_moves.partition(|one| one.contains(HIDDEN_KEY));
    let was_moved = |name: &str| plain_moves.contains(name) || hidden_moves.iter().any(|one| may_be_same(one, name));

    let (mut changed, mut returning) = (BTreeSet::new(), BTreeSet::new());
    for new in plan.resources.iter().filter(|one| !one.actions.only_reads()) {
        let names: Vec<&str> = addresses(new).flat_map(|own| moves.former(own).chain([own])).collect();
        let repeats_move = is_moved(new) && names.iter().any(|name| was_moved(name));
        let only_moves = is_moved(new) && new.actions.is_no_op() && new.details.import.is_none();
        if only_moves && !repeats_move && can_be_paired(new) {
            continue;
        }

        // Whatever is not known to be another change stays in. An action can do anything to a resource.
        let olds: Vec<&Resource<'a>> =
            names.iter().filter_map(|name| by_address.get(name)).flatten().copied().collect();
        let is_other = |old: &&Resource<'a>| {
            let is_renamed = new.actions == Actions::Delete && in_new_resource(old, side, plan);
            can_be_paired(old) && !in_resource(old, side, new) && !is_renamed
        };
        let can_tell = can_be_paired(new) && !repeats_move && !olds.is_empty() && plan.plan.invocations.is_empty();
        if !(can_tell && olds.iter().all(is_other)) {
            returning.extend(names.iter().copied().map(str::to_owned));
        }
        changed.extend(names.into_iter().map(str::to_owned));
    }

    let outputs: BTreeMap<_, _> = stopped.outputs.iter().map(|output| (&output.name, output)).collect();
    for new in plan.outputs.iter().filter(|one| !one.actions.is_no_op()) {
        // An unknown output follows from the resources, if there are any.
        let returns = outputs.get(&new.name).is_some_and(|old| match old.after {
            Shown::Unknown => stopped.resources.is_empty(),
            _ => in_value([old.before.as_ref(), Some(&old.after)], side, Some(&new.after)),
        });
        let name = format!("output.{}", new.name);
        returning.extend(returns.then(|| name.clone()));
        changed.insert(name);
    }
    for invocation in &plan.plan.invocations {
        changed.insert(invocation.address.to_string());
        returning.insert(invocation.address.to_string());
    }
    Likeness { changed: Touched::These(changed), returning: Touched::These(returning) }
}

pub(super) fn addresses<'r>(resource: &'r Resource<'_>) -> impl Iterator<Item = &'r str> {
    resource.details.previous_address.as_deref().into_iter().chain([&*resource.address])
}

const fn is_moved(resource: &Resource<'_>) -> bool {
    resource.details.previous_address.is_some()
}

pub(super) fn can_be_paired(resource: &Resource<'_>) -> bool {
    resource.details.deposed.is_none() && addresses(resource).all(|address| !address.contains(HIDDEN_KEY))
}

/// Whether `new` may do to a resource what was stopped. That can be its values, or its creation or deletion itself.
fn in_resource<'a>(stopped: &Resource<'a>, side: StoppedSide, new: &Resource<'a>) -> bool {
    let is_edit = |resource: &Resource<'_>| resource.actions == Actions::Update || is_revision(resource);
    let was_refused = side == StoppedSide::After;
    match (&stopped.actions, &new.actions) {
        _ if new.details.import.is_some() => true,
        // No value is left of a deleted resource.
        (Actions::Create | Actions::Update, Actions::Delete) if was_refused => false,
        (Actions::Delete, Actions::Update) if was_refused => false,
        (Actions::Update, creation) if creation.creates() => in_attributes(stopped, side, new),
        _ if is_edit(new) && (is_edit(stopped) || stopped.actions.replaces()) => in_attributes(stopped, side, new),
        _ => true,
    }
}

/// Whether the plan may create a resource with the stopped values, as a rename without a `moved` block does.
fn in_new_resource<'a>(stopped: &Resource<'a>, side: StoppedSide, plan: &RedactedPlanView<'a>) -> bool {
    let mut created = plan.resources.iter().filter(|new| new.actions == Actions::Create && new.kind == stopped.kind);
    created.any(|new| in_attributes(stopped, side, new))
}

/// A value that the provider computes follows from the others.
pub(super) fn configured_changes<'r, 'a>(resource: &'r Resource<'a>) -> impl Iterator<Item = &'r Attribute<Value<'a>>> {
    resource.attributes.iter().filter(|one| !one.stays() && (one.after != Some(Shown::Unknown) || one.origin.is_some()))
}

fn in_attributes<'a>(stopped: &Resource<'a>, side: StoppedSide, new: &Resource<'a>) -> bool {
    let results = configured_changes(stopped).map(|old| {
        let values = [old.before.as_ref(), old.after.as_ref()];
        // Another path of the same attribute can have the value, for example at another position in a list.
        let may_have_it = |one: &Attribute<_>| one.path.is_empty() || one.name() == old.name();
        match attribute(new, &old.path) {
            Some(new) => in_value(values, side, new.after.as_ref()),
            None if new.actions == Actions::Create && !new.attributes.iter().any(may_have_it) => {
                old.path.is_empty() || in_value(values, side, None)
            }
            None => true,
        }
    });
    results.reduce(|one, other| one || other).unwrap_or(true)
}

fn in_value([before, after]: [Side<'_, '_>; 2], side: StoppedSide, new: Side<'_, '_>) -> bool {
    let (accepted, stopped) = if side == StoppedSide::After { (before, after) } else { (after, before) };
    let [Some(accepted), Some(stopped), Some(new)] = [accepted, stopped, new].map(leaves) else { return true };
    // Only the order or the grouping has changed, which leaves do not show.
    if accepted == stopped {
        return !accepted.is_empty();
    }

    let added = &stopped - &accepted;
    let changed_paths: BTreeSet<&String> = added.iter().map(|(path, _)| path).collect();
    let mut removed = accepted.difference(&stopped).filter(|(path, _)| !changed_paths.contains(path));
    !added.is_disjoint(&new) || removed.any(|leaf| !new.contains(leaf))
}

/// Returns `None` for an unknown or redacted value.
fn leaves(side: Side<'_, '_>) -> Option<Leaves> {
    let mut leaves = Leaves::new();
    match side {
        Some(Shown::Known(value)) => collect(value, "", &mut leaves),
        Some(Shown::Unknown | Shown::Sensitive) => return None,
        None => {}
    }
    Some(leaves)
}

fn collect(value: &Value<'_>, path: &str, leaves: &mut Leaves) {
    match value {
        Value::Null => {}
        Value::Array(elements) => elements.iter().for_each(|element| collect(element, path, leaves)),
        Value::Object(fields) => {
            fields.iter().for_each(|(key, field)| collect(field, &format!("{path}.{key}"), leaves))
        }
        Value::String(text) => match Value::of_document(text) {
            Some(document) => collect(&document, path, leaves),
            None => leaves.extend(text.lines().map(|line| (path.to_owned(), line.trim().to_owned()))),
        },
        scalar => drop(leaves.insert((path.to_owned(), scalar.to_json()))),
    }
}

#[cfg(test)]
pub(super) mod tests {
    use plangate_plan::document::PlanDocument;
    use plangate_redacted_plan::RedactedPlan;
    use serde_json::{Value as Json, json};

    use super::super::moves::Move;
    use super::*;

    pub(in super::super) fn plan(resource: Json) -> RedactedPlan {
        let resources = if resource.is_array() { resource } else { json!([resource]) };
        let plan = json!({"format_version": "1.2", "resource_changes": resources}).to_string();
        RedactedPlan::from_plan(&PlanDocument::parse_untrusted(plan.as_bytes()).unwrap(), &Default::default())
    }

    pub(in super::super) fn at(address: &str, previous: Option<&str>, change: Json) -> Json {
        let mut resource = json!({"address": address, "type": "a", "change": change});
        if let Some(previous) = previous {
            resource["previous_address"] = json!(previous);
        }
        resource
    }

    /// Whether `new` changes the stopped resource, and whether it may bring back what was stopped.
    fn relation(stopped: Json, side: StoppedSide, new: Json, moves: &Moves) -> (bool, bool) {
        let [stopped, new] = [stopped, new].map(plan);
        let (stopped, new) = (stopped.view().unwrap(), new.view().unwrap());
        let moves = moves.since(Timestamp::EPOCH, Timestamp::EPOCH);
        let (found, concerned) = (of_plans(stopped, side, new, &moves), Touched::by_plan(stopped));
        (found.changed.may_overlap(&concerned), found.returning.may_overlap(&concerned))
    }

    fn returns(stopped: Json, side: StoppedSide, new: Json) -> bool {
        relation(at("a.b", None, stopped), side, at("a.b", None, new), &Moves::default()).1
    }

    fn with_actions(mut change: Json, actions: &[&str]) -> Json {
        change["actions"] = json!(actions);
        change
    }

    fn deletion() -> Json {
        json!({"actions": ["delete"], "before": {"v": 2}, "after": null})
    }

    fn unchanged() -> Json {
        json!({"actions": ["no-op"], "before": {"v": 2}, "after": {"v": 2}})
    }

    pub(in super::super) fn update(before: &Json, after: &Json) -> Json {
        json!({"actions": ["update"], "before": {"v": before, "arn": "a"}, "after": {"v": after}, "after_unknown": {"arn": true}})
    }

    #[test]
    fn only_other_values_are_a_correction() {
        let policy = |sid, action| json!(json!({"Statement": [{"Sid": sid, "Action": action}]}).to_string());
        for (accepted, stopped, new, expected) in [
            (json!(2), json!(30), json!(3), false),
            (json!(2), json!(30), json!(30), true),
            (json!({"n": 2, "m": 1}), json!({"n": 30, "m": 1}), json!({"n": 2, "m": 5}), false),
            (json!({"n": 2, "m": 1}), json!({"n": 30, "m": 1}), json!({"n": 30, "m": 5}), true),
            (json!(["a"]), json!(["a", "bad"]), json!(["bad", "c", "a"]), true),
            (json!(["a", "b"]), json!(["a"]), json!(["a", "c"]), true),
            (json!(["a", "b"]), json!(["b", "a"]), json!(["b", "a", "c"]), true),
            (policy("a", "s3:Get"), policy("a", "*"), policy("renamed", "*"), true),
            (policy("a", "s3:Get"), policy("a", "*"), policy("a", "s3:Put"), false),
            (json!("a\n"), json!("a\nrm\n"), json!("b\n  rm\n"), true),
        ] {
            let new = || update(&accepted, &new);
            assert_eq!(returns(update(&accepted, &stopped), StoppedSide::After, new()), expected, "rejected {stopped}");
            assert_eq!(
                returns(update(&stopped, &accepted), StoppedSide::Before, new()),
                expected,
                "rolled back {stopped}"
            );
        }
    }

    #[test]
    fn what_cannot_be_compared_may_return() {
        for (field, value) in [
            ("after_sensitive", json!({"v": true})),
            ("after_unknown", json!({"v": true})),
            ("importing", json!({"id": "other"})),
        ] {
            let mut new = update(&json!(2), &json!(3));
            new[field] = value;
            assert!(returns(update(&json!(2), &json!(30)), StoppedSide::After, new), "{field}");
        }
    }

    #[test]
    fn a_deletion_brings_back_only_a_rejected_destruction() {
        let edit = || update(&json!(2), &json!(30));
        let creation = json!({"actions": ["create"], "before": null, "after": {"v": 30}});
        let replacement = || with_actions(edit(), &["delete", "create"]);
        let other_replacement = || with_actions(update(&json!(2), &json!(3)), &["delete", "create"]);
        for (rejected, new, expected) in [
            (edit(), deletion(), false),
            (creation.clone(), deletion(), false),
            (deletion(), deletion(), true),
            (replacement(), deletion(), true),
            (deletion(), other_replacement(), true),
            (replacement(), other_replacement(), true),
            (edit(), other_replacement(), false),
            (edit(), replacement(), true),
            (edit(), creation.clone(), true),
        ] {
            assert_eq!(returns(rejected.clone(), StoppedSide::After, new.clone()), expected, "{rejected} {new}");
        }
        // The rollback of a deletion creates the resource.
        assert!(returns(creation, StoppedSide::Before, deletion()));
    }

    #[test]
    fn a_rename_without_a_move_does_not_remove_the_rejected_values() {
        for (value, expected) in
            [(json!({"v": 30}), true), (json!({"v": [30]}), true), (json!({"v": 3}), false), (json!({"w": 30}), false)]
        {
            let creation = json!({"actions": ["create"], "before": null, "after": value});
            let new = json!([at("a.b", None, deletion()), at("a.new", None, creation)]);
            let rejected = at("a.b", None, update(&json!(2), &json!(30)));
            assert_eq!(relation(rejected, StoppedSide::After, new, &Moves::default()).1, expected, "{value}");
        }
    }

    #[test]
    fn a_move_brings_nothing_back_and_hides_nothing() {
        let edit = |value| update(&json!(2), &json!(value));
        let moved = |change| at("a.new", Some("a.b"), change);
        let hidden = at(r#"a.new["(sensitive key 1)"]"#, Some("a.b"), unchanged());
        for (rejected, new, expected) in [
            (at("a.b", None, edit(30)), moved(unchanged()), (false, false)),
            (at("a.b", None, deletion()), moved(unchanged()), (false, false)),
            (at("a.b", None, edit(30)), moved(edit(3)), (true, false)),
            (at("a.b", None, edit(30)), moved(edit(30)), (true, true)),
            (at("a.b", None, deletion()), moved(deletion()), (true, true)),
            (moved(unchanged()), moved(unchanged()), (true, true)),
            (at("a.b", None, edit(30)), hidden, (true, true)),
        ] {
            let found = relation(rejected.clone(), StoppedSide::After, new.clone(), &Moves::default());
            assert_eq!(found, expected, "{rejected} {new}");
        }

        let mut moves = Moves::default();
        moves.add(Move::in_plan(plan(moved(unchanged())).view().unwrap(), Timestamp::EPOCH));
        for (value, expected) in [(30, (true, true)), (3, (true, false))] {
            let new = at("a.new", None, edit(value));
            assert_eq!(relation(at("a.b", None, edit(30)), StoppedSide::After, new, &moves), expected, "{value}");
        }
    }
}
