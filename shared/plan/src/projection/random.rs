//! A `random_*` resource has its value in several spellings. If one of them is a secret, all are.

use std::collections::BTreeSet;

use aho_corasick::AhoCorasick;

use crate::projection::echo::v4::MaskedStrings;
use crate::projection::echo::{Cause, Echoes, in_base64};
use crate::projection::objects::Object;
use crate::value::Value;

/// The attributes that the configuration sets and that can be texts or long numbers. All others count as random.
const ARGUMENTS: [&str; 10] =
    ["byte_length", "input", "keepers", "length", "max", "min", "override_special", "prefix", "seed", "separator"];
/// A shorter value can be inside a secret by chance.
const MIN_INSIDE: usize = 8;

/// Adds the random values of each resource with an attribute that is a secret, has one, or is inside one.
pub(super) fn add(
    objects: &[Object<'_>],
    names: &BTreeSet<String>,
    echoes: &Echoes,
    public: &[String],
    masked: &mut MaskedStrings<'_>,
) {
    let resources: Vec<&Object<'_>> = objects.iter().filter(|object| is_random(object)).collect();
    if resources.is_empty() {
        return;
    }
    let values: Vec<Vec<String>> = resources.iter().map(|resource| random_values(resource)).collect();
    let inside = inside_secrets(&values, names, masked, public);
    for (number, (resource, values)) in resources.iter().zip(values).enumerate() {
        // The names of the attributes are the provider's.
        let has_secret = |side: Value<'_>| side.fields().iter().any(|(_, value)| echoes.in_value(value));
        if inside.contains(&number) || resource.sides().any(has_secret) {
            masked.at(&resource.address);
            for value in values.into_iter().filter(|value| !masked.is_marked(value)).collect::<Vec<_>>() {
                masked.add("", value, Cause::Random);
            }
        }
    }
}

pub(super) fn is_random(object: &Object<'_>) -> bool {
    object.kind.starts_with("random_")
}

fn random_values(resource: &Object<'_>) -> Vec<String> {
    let mut values = Vec::new();
    for side in resource.sides() {
        let random = side.fields().iter().filter(|(name, _)| !ARGUMENTS.contains(&name.as_ref()));
        for leaf in random.flat_map(|(_, value)| value.leaves()) {
            match leaf {
                // The id of each `random_password`.
                Value::String(text) if text == "none" => {}
                Value::String(text) => values.push(text.to_string()),
                Value::Number(digits) => values.push((*digits).to_owned()),
                _ => {}
            }
        }
    }
    values
}

/// The numbers of the resources with a value inside a secret, as in `"key-${random_id.a.hex}"`. One in a name is no secret.
fn inside_secrets(
    values: &[Vec<String>],
    names: &BTreeSet<String>,
    masked: &MaskedStrings<'_>,
    public: &[String],
) -> BTreeSet<usize> {
    let (mut forms, mut owners) = (Vec::new(), Vec::new());
    for (number, values) in values.iter().enumerate() {
        for value in values.iter().filter(|value| value.len() >= MIN_INSIDE) {
            forms.push(value.clone());
            forms.extend(in_base64(value));
            owners.resize(forms.len(), number);
        }
    }
    let Ok(search) = AhoCorasick::builder().ascii_case_insensitive(true).build(&forms) else {
        return (0..values.len()).collect();
    };
    let owners_in = |text: &str| -> Vec<usize> {
        search.find_overlapping_iter(text).filter_map(|hit| owners.get(hit.pattern().as_usize()).copied()).collect()
    };
    let in_names: BTreeSet<usize> = names.iter().flat_map(|name| owners_in(name)).collect();
    let secrets = masked.sensitive_texts(public);
    secrets.iter().flat_map(|secret| owners_in(&secret.text)).filter(|owner| !in_names.contains(owner)).collect()
}
