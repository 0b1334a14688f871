//! Sensitivity marks that plangate adds to those of the engine.

use std::collections::{BTreeMap, BTreeSet};

use crate::mask::Mask;
use crate::value::Value;

/// The additions to a plan.
#[derive(Clone, Default)]
pub(super) struct AddedMarks<'a> {
    /// The new masks by their field names, for each JSON object that has one, in document order.
    pub(super) masks: BTreeMap<(usize, &'a str), BTreeMap<&'static str, Mask<'a>>>,
    pub(super) texts: BTreeSet<String>,
    pub(super) foreign_outputs: Vec<(&'a str, Value<'a>)>,
}

/// The values of a plan that [`super::PlanDocument::add_marks`] visits.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum MarkedSides {
    /// Only the values before the change, under the addresses that they had then.
    Before,
    Both,
}

impl<'a> AddedMarks<'a> {
    /// Adds `marks` to `mask`, which is the `field` of the JSON object `owner`.
    pub(super) fn merge(&mut self, owner: &'a str, field: &'static str, mask: &mut Mask<'a>, marks: &Mask<'a>) {
        if !marks.is_clear() {
            *mask = mask.union(marks);
            self.masks.entry((owner.as_ptr().addr(), owner)).or_default().insert(field, mask.clone());
        }
    }
}
