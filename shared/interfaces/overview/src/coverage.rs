//! Says what a view of a plan, or a comparison of two plans, does not cover.

use plangate_policy_checks::unknown_values::AttributeLocation;

use crate::model::{Overview, Unreadable};
use crate::places::{attribute_place, list_places};
use crate::unreviewable::UnreviewableWarning;

/// The limit of every comparison, for callers that do not have the plan and cannot use [`Overview::not_compared`].
pub const NOT_COMPARED: &str = "unknown and redacted values were not compared";

impl Overview {
    /// The warning for the first lines, if something cannot be reviewed.
    pub fn unreviewable_warning(&self) -> Option<UnreviewableWarning> {
        UnreviewableWarning::new(&self.unknown.unreviewable)
    }

    /// Names the values in which a plan that looks the same could differ, the unreviewable ones first.
    pub fn not_compared(&self) -> Option<String> {
        let place = |location: &AttributeLocation| attribute_place(&location.address, &location.path);
        let unreviewable = self.unknown.unreviewable.iter().map(|value| place(&value.location));
        let redacted = self.unreadable.iter().map(Unreadable::place);
        let places = list_places(unreviewable.chain(redacted).chain(self.unknown.others.iter().map(place)));

        (!places.is_empty()).then(|| format!("unknown or redacted values could not be compared: {places}"))
    }
}
