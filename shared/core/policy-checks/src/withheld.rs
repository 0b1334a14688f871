//! Which predictions a policy withholds.

use plangate_plan::address::block_of_address;
use plangate_plan::document::{PlanDocument, Prediction};
use plangate_plan::path;
use plangate_plan::value::Value;
use plangate_secrets::{RedactionPolicy, is_withheld};

/// Whether a prediction has read an attribute that the policy withholds.
pub(crate) fn reads_withheld(prediction: &Prediction, redactions: &RedactionPolicy) -> bool {
    prediction.reads.iter().any(|(kind, attribute)| {
        let paths = redactions.paths_for(kind);
        if attribute.is_empty() { !paths.is_empty() } else { is_withheld(&paths, attribute) }
    })
}

/// Whether the configuration sets a withheld attribute to a value that is unknown. The runner of a plan does not know the policy, and no
/// search finds what goes into such a value.
pub(crate) fn has_unknown_withheld(plan: &PlanDocument<'_>, redactions: &RedactionPolicy) -> bool {
    let mut rows = plan.planned().rows.iter().filter(|row| !plan.is_bare() && !row.unknown().is_clear());
    let arguments = std::cell::LazyCell::new(|| plan.sources().arguments());
    rows.any(|row| {
        let paths = redactions.paths_for(&row.kind);
        let mut names = row.unknown().keys().iter().map(|(name, _)| name.as_ref());
        names.any(|name| {
            let is_covered = paths.iter().any(|path| path.matches(name) || path::top(path.as_str()) == name);
            let written = || arguments.get(&block_of_address(&row.address)).and_then(|json| Value::of_document(json));
            is_covered && written().is_none_or(|written| written.field(name).is_some())
        })
    })
}
