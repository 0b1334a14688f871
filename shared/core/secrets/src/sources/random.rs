//! A `random_*` resource has its value in several spellings. If one of them is a secret, all are.

use std::collections::BTreeSet;

use plangate_plan::address::type_of_address;
use plangate_plan::value::Value;

use crate::search::automata;
use crate::search::encodings::base64_patterns;
use crate::search::patterns::PatternList;
use crate::search::{SecretSearch, SensitiveText};
use crate::set::{SecretCause, SecretSet};
use crate::sources::objects::ScannedObject;

/// The attributes that the configuration sets and that can be texts or long numbers. All others count as random.
const ARGUMENTS: [&str; 10] =
    ["byte_length", "input", "keepers", "length", "max", "min", "override_special", "prefix", "seed", "separator"];
/// A shorter value can be inside a secret by chance.
const MIN_SUBSTRING_BYTES: usize = 8;

/// Adds the random values of each resource with an attribute that is a secret, has one, or is inside one.
pub(super) fn add(
    objects: &[ScannedObject<'_>],
    names: &BTreeSet<String>,
    secrets: &[SensitiveText],
    search: &SecretSearch,
    set: &mut SecretSet<'_>,
) {
    let resources = Vec::from_iter(objects.iter().filter(|object| is_random(object)));
    let values = Vec::from_iter(resources.iter().map(|resource| random_values(resource)));
    let inside_secrets = find_inside_secrets(&values, names, secrets);

    // The names of the attributes are the provider's, and are not searched.
    let has_secret = |side: Value<'_>| side.children().any(|(_, value)| search.is_in_value(value));
    for (index, (resource, values)) in resources.iter().zip(values).enumerate() {
        if inside_secrets.contains(&index) || resource.sides().any(has_secret) {
            set.add_unmarked(resource.address, values, SecretCause::Random);
        }
    }
}

pub(super) fn is_random(object: &ScannedObject<'_>) -> bool {
    is_generated(object.kind, "id")
}

/// Whether an attribute of a resource of the type `kind` spells its random value, as the `id` does.
pub fn is_generated(kind: &str, attribute: &str) -> bool {
    kind.starts_with("random_") && !ARGUMENTS.contains(&attribute)
}

/// Whether the id of the resource at `address` is its random value. Nothing tells whether that is used as a secret.
pub fn has_generated_id(address: &str) -> bool {
    address.contains("random_") && type_of_address(address).is_some_and(|kind| is_generated(kind, "id"))
}

pub(super) fn random_values(resource: &ScannedObject<'_>) -> Vec<String> {
    let mut values = Vec::new();
    for side in resource.sides() {
        let results = side.fields().iter().filter(|(name, _)| !ARGUMENTS.contains(&name.as_ref()));
        // The id of every `random_password` is `none`.
        values.extend(results.flat_map(|(_, value)| value.scalars()).filter(|text| *text != "none").map(str::to_owned));
    }
    values
}

/// Returns the indices of the resources with a value inside a secret, as in `"key-${random_id.a.hex}"`, and in no resource name.
fn find_inside_secrets(values: &[Vec<String>], names: &BTreeSet<String>, secrets: &[SensitiveText]) -> BTreeSet<usize> {
    let mut patterns = Vec::new();
    for (index, values) in values.iter().enumerate() {
        for value in values.iter().filter(|value| value.len() >= MIN_SUBSTRING_BYTES) {
            let mut spellings = PatternList::from_iter([value]);
            base64_patterns(value.as_bytes(), &mut spellings);
            patterns.extend(spellings.iter().map(|pattern| (pattern.to_owned(), index)));
        }
    }

    let search = automata::builder().ascii_case_insensitive(true).build(patterns.iter().map(|(pattern, _)| pattern));
    let Ok(search) = search else { return (0..values.len()).collect() };
    let find_owners =
        |text| search.find_overlapping_iter(text).filter_map(|hit| Some(patterns.get(hit.pattern().as_usize())?.1));

    let in_names = BTreeSet::from_iter(names.iter().flat_map(find_owners));
    secrets.iter().flat_map(|secret| find_owners(&secret.text)).filter(|owner| !in_names.contains(owner)).collect()
}
