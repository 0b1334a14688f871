//! Says why changed values are redacted, and how to make them readable.

use plangate_base::display::inert;
use plangate_plan::document::PlanDocument;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::{Explainer, RedactionNote, RedactionPolicy};

use crate::group::split;
use crate::model::Overview;
use crate::unreadable;

/// A longer place is cut, so that a run's record stays small.
const MAX_PLACE_CHARS: usize = 200;

/// Explains the first `limit` redacted changes of a plan. Those about access come first.
pub fn redaction_notes(
    projection: &RedactedPlan,
    plan: &PlanDocument<'_>,
    policy: &RedactionPolicy,
    limit: usize,
) -> Vec<RedactionNote> {
    let explainer = Explainer { plan, policy, search: &projection.secrets(), addresses: projection.addresses() };
    let notes = unreadable::rank(projection.redacted_changes()).take(limit).filter_map(|change| {
        let reason = explainer.explain(change.address.as_deref(), &change.path)?;
        Some(RedactionNote { place: change.place().chars().take(MAX_PLACE_CHARS).collect(), reason })
    });
    notes.collect()
}

impl Overview {
    /// Adds the explanations. Each piece of advice follows the values that it is for.
    #[must_use]
    pub fn with_redaction_notes(mut self, notes: &[RedactionNote]) -> Self {
        for group in split(notes.iter().collect(), |note| note.reason.advice()) {
            self.redactions
                .extend(group.iter().map(|note| format!("{} {}.", inert(&note.place), note.reason.describe())));
            self.redactions.extend(group.first().map(|note| format!("  {}", note.reason.advice())));
        }

        if let more @ 1.. = self.unreadable.len().saturating_sub(notes.len())
            && !notes.is_empty()
        {
            self.redactions.push(format!("… {more} more redacted values (docs/guides/masking.md)"));
        }
        self
    }

    /// Returns the heading of [`Self::redactions`].
    pub fn redactions_heading(&self) -> String {
        let count = self.unreadable.len();
        format!("{count} {} redacted", if count == 1 { "change is" } else { "changes are" })
    }
}
