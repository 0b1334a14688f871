//! Says what a view of a plan, or a comparison of two plans, does not cover.

use plangate_guardrails::unknown_values::AttributeLocation;

use crate::model::{Overview, Unreadable};
use crate::places::{attribute_place, list_places};
use crate::unreviewable::{self, UnreviewableWarning};

/// The limit of every comparison, for callers that do not have the plan and cannot use [`Overview::not_compared`].
pub const NOT_COMPARED: &str = "unknown and redacted values were not compared";

impl Overview {
    /// What to say about a diff that is displayed in full at `place`: `everything, below`, or what it cannot show.
    #[must_use]
    pub fn shown(&self, place: &str) -> String {
        let gaps = unreviewable::summary(&self.unknown.unreviewable).into_iter().chain(self.unreadable_changes());
        let gaps = Vec::from_iter(gaps).join(", and ");
        if gaps.is_empty() { format!("everything, {place}") } else { format!("{place}, but {gaps}") }
    }

    /// The warning for the first lines, if something cannot be reviewed.
    #[must_use]
    pub fn unreviewable_warning(&self) -> Option<UnreviewableWarning> {
        UnreviewableWarning::new(&self.unknown.unreviewable)
    }

    /// Names the values in which a plan that looks the same could differ, the unreviewable ones first.
    #[must_use]
    pub fn not_compared(&self) -> Option<String> {
        let place = |location: &AttributeLocation| attribute_place(&location.address, &location.path);
        let unreviewable = self.unknown.unreviewable.iter().map(|value| place(&value.location));
        let redacted = self.unreadable.iter().map(Unreadable::place);
        let places = list_places(unreviewable.chain(redacted).chain(self.unknown.others.iter().map(place)));

        (!places.is_empty()).then(|| format!("unknown or redacted values could not be compared: {places}"))
    }
}
