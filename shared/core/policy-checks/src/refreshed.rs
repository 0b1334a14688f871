//! Finds what somebody has changed outside plangate, among the differences that the refresh of a plan has found.
//!
//! What the plan itself would change says nothing about that: the workspace can simply be behind its files or their inputs.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_catalog::plan_needs;
use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::drift::{self, Drifted, is_same_value};
use plangate_plan::references::Unproven;
use plangate_plan::value::Value;
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};

use crate::access::StepBudget;
use crate::consequences::staying_drift;
use crate::harm;
use crate::sides;
use crate::subject::{Resource, Subjects, subject_key};

/// An attribute that has changed outside plangate, or an object that is gone. It has nothing that the redacted plan lacks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RefreshedChange {
    /// The displayed address.
    pub address: String,
    /// The top-level attribute. Empty if the object was not found.
    pub attribute: String,
    /// The digest of the new value, unless that is redacted or ignored.
    pub value: Option<Digest>,
    /// Whether the plan undoes the change.
    pub is_undone: bool,
    /// Whether `ignore_changes` leaves the attribute to somebody else.
    pub is_ignored: bool,
    /// Whether it may be nobody's change: the provider may have computed the value, or have been denied the object.
    pub is_unclear: bool,
}

/// Whether the refresh has found any difference that is more than notation.
pub fn has_differences(document: &PlanDocument<'_>) -> bool {
    !drift::of(document).is_empty()
}

/// The changes, in the order of the document. `failed` has the plans of the applies that have failed since the last complete one.
pub fn find(
    document: &PlanDocument<'_>,
    projection: &RedactedPlan,
    failed: &[RedactedPlanView<'_>],
    account: Option<&str>,
) -> Vec<RefreshedChange> {
    let Ok(view) = projection.view() else { return Vec::new() };
    let shown = BTreeMap::from_iter(view.plan.drift.iter().map(|one| (subject_key(one), one)));
    let harmful = harmful_addresses(view, account);
    let planned = Subjects::new(&document.planned().rows);
    let mut attempts = BTreeMap::<&str, Vec<&Resource<'_>>>::new();
    for one in failed.iter().flat_map(|view| &view.resources) {
        attempts.entry(&one.address).or_default().push(one);
    }
    let configuration = Unproven::of(document);

    let mut found = Vec::new();
    for Drifted { row, explained } in drift::of(document) {
        let address = projection.addresses().displayed(&row.address);
        let planned = planned.get(row.object()).filter(|one| !one.actions.is_no_op());
        let attempts = attempts.get(address).map_or(&[][..], Vec::as_slice);
        if !attempts.is_empty() && planned.is_some_and(is_tainted) {
            continue;
        }
        let whole = RefreshedChange {
            address: address.to_owned(),
            attribute: String::new(),
            value: None,
            is_undone: planned.is_some_and(|one| one.actions.creates()),
            is_ignored: false,
            is_unclear: plan_needs().to_find(&row.kind).is_some(),
        };
        let change = row.change();
        let (Actions::Update, Some(before), Some(after)) = (change.actions, &change.before, &change.after) else {
            found.extend(attempts.iter().all(|one| !one.actions.destroys()).then_some(whole));
            continue;
        };

        let next = planned.and_then(|one| one.change().after);
        let block = configuration.block_of(row);
        let visible = shown.get(&(address, row.object().1)).map(|one| sides::of_projection(one));
        for name in before.differing(after).into_iter().filter(|name| !explained.contains(*name)) {
            let (old, read) = (before.get(name), after.get(name));
            // A value that is unknown until the apply has no field.
            let next = next.as_ref().and_then(|next| next.field(name));
            let is_undone = next.is_some_and(|next| !is_same_value(next, read));
            let is_ignored = block.as_ref().is_some_and(|block| block.ignores(name));
            let is_left_to_provider = !is_undone && !is_ignored && !harmful.contains(address);
            // A removed block no longer tells what it has set or ignored.
            let is_removed = planned.is_some_and(|one| one.actions.destroys() && !one.actions.creates());
            let is_configured = block.as_ref().map(|block| block.has_argument(name)).or(is_removed.then_some(false));
            if is_left_to_provider && is_configured != Some(true) && is_filled_in(old, read) {
                continue;
            }
            if attempts.iter().any(|one| may_have_written(one, name, read)) {
                continue;
            }

            let value = visible.as_ref().map(|[_, after]| after.get(name));
            let value = value.filter(|value| !is_ignored && !value.has_unseen());
            found.push(RefreshedChange {
                attribute: name.to_owned(),
                value: value.map(|value| Digest::of(value.to_json().as_bytes())),
                is_undone,
                is_ignored,
                is_unclear: is_left_to_provider && is_configured == Some(false),
                ..whole.clone()
            });
        }
    }
    found
}

/// The objects whose change does harm and stays. No provider does that by itself.
fn harmful_addresses<'v>(view: &'v RedactedPlanView<'_>, account: Option<&str>) -> BTreeSet<&'v str> {
    let mut tables = harm::Tables::default();
    let harmful = StepBudget::run(|budget| {
        let updated = view.plan.drift.iter().filter(|one| one.actions == Actions::Update);
        let harmful = updated.filter(|one| {
            staying_drift::describe_one(&one.with_placeholders(), None, account, budget, tables.of(&one.kind)).is_some()
        });
        harmful.map(|one| one.address.as_ref()).collect::<BTreeSet<&str>>()
    });
    harmful.found
}

/// Whether a reading gives an attribute its first value. An empty list is a value: somebody can add a rule to it.
fn is_filled_in(old: &Value<'_>, read: &Value<'_>) -> bool {
    let is_document = read.text().and_then(Value::of_document).is_some_and(|one| !one.fields().is_empty());
    *old == Value::Null || (old.text() == Some("") && !is_document)
}

/// The state has the planned values of an object whose creation has failed halfway.
fn is_tainted(planned: &Row<'_>) -> bool {
    planned.details.as_ref().and_then(|details| details.reason.as_deref()) == Some("replace_because_tainted")
}

/// Whether a failed apply was to change the attribute, and `read` consists of its old and new values. Providers store the new value
/// although their call has failed, and a killed apply stores nothing.
fn may_have_written(attempt: &Resource<'_>, name: &str, read: &Value<'_>) -> bool {
    let [before, after] = sides::of_projection(attempt);
    let (old, new) = (before.get(name), after.get(name));
    if old == new {
        return false;
    }
    if old.has_unseen() || new.has_unseen() {
        return true;
    }
    let known = [old.leaves(), new.leaves()].concat();
    let is_known = |leaf: &&Value<'_>| known.iter().any(|one| is_same_value(one, leaf));
    if read.is_zero() { old.is_zero() || new.is_zero() } else { read.leaves().iter().all(is_known) }
}
