//! Finds the changes that every plan has, because a function such as `timestamp()` has a new result each time. They are no drift.

use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::actions::Actions;
use plangate_plan::address::block_of_address;
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::drift;
use plangate_plan::drift::is_same_value;

/// The recurring changes of a plan.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Recurring {
    /// The function behind each block.
    pub blocks: BTreeMap<String, String>,
    /// Whether the plan has nothing but these changes, and what follows from them.
    pub is_whole_plan: bool,
}

/// Only the files of the configuration tell, so a plan without them has none.
pub fn find(document: &PlanDocument<'_>) -> Recurring {
    let mut volatile = BTreeMap::<&str, BTreeMap<&str, &str>>::new();
    for one in document.facts().flows.iter().flat_map(|flows| &flows.volatile_arguments) {
        volatile.entry(&one.block).or_default().insert(&one.argument, &one.function);
    }
    if volatile.is_empty() {
        return Recurring::default();
    }

    let mut blocks = BTreeMap::new();
    let mut has_others = !drift::of(document).is_empty();
    for row in document.planned().rows.iter().filter(|row| !row.is_unchanged() && !row.actions.only_reads()) {
        if row.actions != Actions::Update && !row.actions.replaces() {
            has_others = true;
            continue;
        }
        let block = block_of_address(&row.address);
        let (known, unknown) = changed_attributes(row);
        let function_of = |name: &String| volatile.get(block.as_str())?.get(name.as_str()).copied();
        has_others |= row.is_relocated() || unknown.union(&known).next().is_none();
        has_others |= known.iter().any(|name| function_of(name).is_none());
        if let Some(function) = known.union(&unknown).find_map(function_of) {
            blocks.insert(block, function.to_owned());
        } else {
            // A tainted resource differs only in what is unknown, too.
            let reason = row.details.as_ref().and_then(|details| details.reason.as_deref());
            has_others |= reason == Some("replace_because_tainted");
        }
    }
    let outputs = document.planned().outputs.iter().filter(|output| !output.actions.is_no_op());
    has_others |= outputs.into_iter().any(|output| output.after_unknown.is_clear());
    Recurring { is_whole_plan: !blocks.is_empty() && !has_others, blocks }
}

/// The top-level attributes with another known value, and those that are unknown in some part.
fn changed_attributes(row: &Row<'_>) -> (BTreeSet<String>, BTreeSet<String>) {
    let change = row.change();
    let unknown = BTreeSet::from_iter(change.after_unknown.keys().iter().map(|(name, _)| name.to_string()));
    let (Some(before), Some(after)) = (&change.before, &change.after) else { return (BTreeSet::new(), unknown) };
    let differing = before.differing(after).into_iter();
    let known = differing.filter(|name| !unknown.contains(*name) && !is_same_value(before.get(name), after.get(name)));
    (known.map(str::to_owned).collect(), unknown)
}
