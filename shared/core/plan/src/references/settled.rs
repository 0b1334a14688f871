//! Which attributes an expression can read in the apply without getting something else than the plan had.
//!
//! Engines let older providers return other values than they planned, such as `""` for null. So a known attribute of a resource that
//! changes is no promise.

use std::collections::BTreeMap;

use crate::actions::Actions;
use crate::address::block_of_address;
use crate::document::{PlanDocument, Row};
use crate::mask::Mask;

/// The attributes that name an object.
pub const NAMING_ATTRIBUTES: [&str; 7] = ["arn", "bucket", "function_name", "id", "key_id", "name", "url"];

/// The instances that the apply changes or reads, by the address of their block.
pub struct SettledValues<'m, 'd>(BTreeMap<String, Vec<&'m Row<'d>>>);

impl<'m, 'd> SettledValues<'m, 'd> {
    /// Finds them in a plan.
    pub fn of(document: &'m PlanDocument<'d>) -> Self {
        let mut changing: BTreeMap<String, Vec<&Row<'_>>> = BTreeMap::new();
        for row in &document.planned().rows {
            if !matches!(row.actions, Actions::NoOp | Actions::Delete | Actions::Forget) {
                changing.entry(block_of_address(&row.address)).or_default().push(row);
            }
        }
        Self(changing)
    }

    /// Whether `attribute` of each instance of `block` stays as planned, or is unknown in the plan. `None` means whole objects.
    pub fn is_settled(&self, block: &str, attribute: Option<&str>) -> bool {
        let mut rows = self.0.get(block).into_iter().flatten();
        rows.all(|row| attribute.is_some_and(|name| *row.unknown().field(name) == Mask::Whole || keeps_name(row, name)))
    }
}

/// Whether `attribute` is a name of an object that an update does not rename.
fn keeps_name(row: &Row<'_>, attribute: &str) -> bool {
    let has_value = || row.change().before.is_some_and(|before| !before.get(attribute).is_empty());
    row.actions == Actions::Update && NAMING_ATTRIBUTES.contains(&attribute) && !is_renamed(row) && has_value()
}

/// Whether a change may give its object another name.
pub fn is_renamed(row: &Row<'_>) -> bool {
    let change = row.change();
    let (Some(before), Some(after)) = (&change.before, &change.after) else { return true };
    before.differing(after).iter().any(|name| NAMING_ATTRIBUTES.contains(name) || *name == "path")
}
