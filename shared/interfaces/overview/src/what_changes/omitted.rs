//! Names the changed attributes with a hidden part, so that none of them is only among "4 more changes".

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::{list_some, truncate};
use plangate_findings::code;
use plangate_plan::path::{self, OwnedPathStep};
use plangate_redacted_plan::RedactedPlanView;

const MAX_ATTRIBUTES: usize = 30;
const MAX_KEYS: usize = 8;
const MAX_NAME_CHARS: usize = 64;

/// "Not shown in full: `environment` (`CARRIER`, `MAPS_KEY`), `user_data`."
pub(super) fn to_sentence(plan: &RedactedPlanView<'_>) -> Option<String> {
    let mut attributes = BTreeMap::<String, BTreeSet<String>>::new();
    for steps in plan.omitted_changes().filter_map(|path| path::parse(&path)) {
        let mut keys = steps.into_iter().filter_map(|step| match step {
            OwnedPathStep::Key(key) => Some(code(&truncate(&key, MAX_NAME_CHARS))),
            OwnedPathStep::Position(_) => None,
        });
        if let Some(name) = keys.next() {
            attributes.entry(name).or_default().extend(keys.next_back());
        }
    }
    if attributes.is_empty() {
        return None;
    }

    let named = attributes.into_iter().map(|(name, keys)| {
        if keys.is_empty() { name } else { format!("{name} ({})", list_some(keys.into_iter(), MAX_KEYS)) }
    });
    Some(format!("Not shown in full: {}.", list_some(named, MAX_ATTRIBUTES)))
}
