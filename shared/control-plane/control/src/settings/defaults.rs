//! The values that a workspace gets for fields that its author omits. They are stored with the document, whoever writes it, so that
//! no later release changes what a document or an audit event means. None of them lets more be approved.

use plangate_records::settings::profile::ProfileSpec;
use plangate_records::settings::pull_requests::ALL_CHECKS;
use plangate_records::settings::workspace::NO_REGION;
use serde_json::{Value, json};

/// Database restores and cluster upgrades take hours, and stopping one costs more than waiting.
const APPLY_MINUTES: u64 = 6 * 60;

/// A field of a workspace: the JSON pointer of its object, and its name.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Field(&'static str, &'static str);

const APPLY_LIMIT: Field = Field("", "apply_minutes");
const NEEDS_REASON: Field = Field("/pull_requests", "critical_needs_reason");
pub(crate) const DEFAULT_REGION: Field = Field("", "default_region");
pub(crate) const ALWAYS_STATUS: Field = Field("/pull_requests", "always_status");
pub(crate) const MERGE_CHECKS: Field = Field("/pull_requests", "merge_checks");

impl Field {
    fn get(self, spec: &Value) -> Option<&Value> {
        spec.pointer(self.0)?.get(self.1).filter(|value| !value.is_null())
    }

    /// Sets the field, unless it has a value or `spec` lacks its object.
    pub(crate) fn fill(self, spec: &mut Value, value: Value) {
        if self.get(spec).is_none()
            && let Some(fields) = spec.pointer_mut(self.0).and_then(Value::as_object_mut)
        {
            fields.insert(self.1.to_owned(), value);
        }
    }
}

/// Fills in what the `spec` of a workspace omits. `stored` is the spec that it replaces, also that of a deleted workspace.
pub(crate) fn fill_in(spec: &mut Value, stored: Option<&Value>, profile: Option<&ProfileSpec>) {
    APPLY_LIMIT.fill(spec, apply_minutes(profile).into());
    NEEDS_REASON.fill(spec, true.into());
    let Some(stored) = stored else {
        DEFAULT_REGION.fill(spec, NO_REGION.into());
        return;
    };

    // Another region would move resources, and a branch protection can require the status.
    for field in [DEFAULT_REGION, ALWAYS_STATUS] {
        if let Some(value) = field.get(stored) {
            field.fill(spec, value.clone());
        }
    }
    // The upgrade has stored this where a file means all checks by omitting the field.
    if let Some(all) = MERGE_CHECKS.get(stored).filter(|checks| **checks == json!([ALL_CHECKS])) {
        MERGE_CHECKS.fill(spec, all.clone());
    }
}

/// The default, unless the profile lets no workspace choose that much.
fn apply_minutes(profile: Option<&ProfileSpec>) -> u64 {
    let Some(bounds) = profile.and_then(|profile| profile.settable.get(APPLY_LIMIT.1)) else { return APPLY_MINUTES };
    let longest_choice = bounds.one_of.iter().filter_map(Value::as_u64).max();
    bounds.max.into_iter().chain(longest_choice).fold(APPLY_MINUTES, u64::min)
}

/// Takes the fields out of `before` that `written` omits and that stay as they are, so that a preview does not show them as removed.
pub(crate) fn hide_unchanged(before: &mut Value, written: &Value, after: &Value) {
    for field in [APPLY_LIMIT, NEEDS_REASON, DEFAULT_REGION, ALWAYS_STATUS, MERGE_CHECKS] {
        if field.get(written).is_none()
            && field.get(before) == field.get(after)
            && let Some(fields) = before.pointer_mut(field.0).and_then(Value::as_object_mut)
        {
            fields.remove(field.1);
        }
    }
}
