//! The references between the resources of a projection. Scanners connect resources by them.
//!
//! An unknown value has its origin. A known one has none, so it counts as a reference if the argument names a type, and a resource of
//! that type has the value as its name: `parameter_group_name = "orders"` refers to the `aws_db_parameter_group` with `name = "orders"`.

use std::collections::BTreeMap;

use plangate_plan::address::AddressParts;
use plangate_plan::document::Reference;
use plangate_plan::path::{self, OwnedPathStep};
use plangate_plan::value::Value;

use crate::changes::{Attribute, ResourceChange, Shown};
use crate::plan_json::blocks::argument_path;

/// The references of each argument of a resource, with addresses from its module.
pub(super) type References = BTreeMap<Vec<OwnedPathStep>, Vec<Reference>>;

/// The attributes that name an object of any type.
const NAME_ATTRIBUTES: [&str; 3] = ["arn", "id", "name"];

/// A name by which an argument can refer to a resource.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ResourceName<'v> {
    module: Option<&'v str>,
    /// The last words of the type, such as `parameter_group`.
    noun: &'v str,
    text: &'v str,
}

/// The resources of a projection by their names.
pub(super) struct NameIndex<'v>(BTreeMap<ResourceName<'v>, Reference>);

impl<'v> NameIndex<'v> {
    pub(super) fn new(resources: &'v [ResourceChange<'_, Value<'_>>]) -> Self {
        let mut names = BTreeMap::new();
        for resource in resources {
            let module = module_address(&resource.address);
            let nouns: Vec<&str> = last_words(&resource.kind).collect();
            // An `aws_s3_bucket` has its name in `bucket`, and an `aws_lambda_function` in `function_name`.
            let is_name = |one: &&Attribute<Value<'_>>| {
                NAME_ATTRIBUTES.contains(&one.path.as_str()) || nouns.contains(&to_noun(&one.path))
            };
            for attribute in resource.attributes.iter().filter(is_name) {
                let Some(text) = known_after(attribute).and_then(Value::text) else { continue };
                let reference = Reference { address: resource.address.to_string(), attribute: attribute.path.clone() };
                for noun in &nouns {
                    names.entry(ResourceName { module, noun, text }).or_insert_with(|| reference.clone());
                }
            }
        }
        Self(names)
    }

    /// Finds the references of a resource. Returns `None` if a path is invalid.
    pub(super) fn find_references(&self, resource: &'v ResourceChange<'_, Value<'_>>) -> Option<References> {
        let module = module_address(&resource.address);
        let mut references = References::new();
        for attribute in &resource.attributes {
            let mut referred = self.named_by(attribute, module);
            referred.extend(attribute.origin.iter().flat_map(|origin| origin.referred.all()));
            referred.retain(|one| one.address != resource.address);
            for reference in referred {
                // An expression cannot name a resource outside its module.
                let Some(address) = strip_module(&reference.address, module) else { continue };
                let reference = Reference { address: address.to_owned(), ..reference.clone() };
                let argument = argument_path(&path::parse(&attribute.path)?).to_vec();
                references.entry(argument).or_default().push(reference);
            }
        }
        Some(references)
    }

    fn named_by(&self, attribute: &'v Attribute<Value<'_>>, module: Option<&'v str>) -> Vec<&Reference> {
        let noun = to_noun(&attribute.path);
        let values = known_after(attribute).map(Value::as_list).unwrap_or_default();
        values
            .iter()
            .filter_map(Value::text)
            .filter_map(|text| self.0.get(&ResourceName { module, noun, text }))
            .collect()
    }
}

/// Makes an address relative to `module`. Returns `None` if it is outside the module.
pub(super) fn strip_module<'a>(address: &'a str, module: Option<&str>) -> Option<&'a str> {
    match module {
        Some(module) => address.strip_prefix(module)?.strip_prefix('.'),
        None => Some(address),
    }
}

fn module_address(address: &str) -> Option<&str> {
    AddressParts::of(address)?.module
}

fn known_after<'v, 'd>(attribute: &'v Attribute<Value<'d>>) -> Option<&'v Value<'d>> {
    if let Some(Shown::Known(value)) = &attribute.after { Some(value) } else { None }
}

/// Lists the suffixes of a type: `s3_bucket` and `bucket` for `aws_s3_bucket`.
fn last_words(kind: &str) -> impl Iterator<Item = &str> {
    kind.match_indices('_').filter_map(|(at, _)| kind.get(at + 1..))
}

/// Returns the noun in an argument's name: `subnet` for `subnet_ids`, and `role` for `role`.
fn to_noun(argument: &str) -> &str {
    match argument.rsplit_once('_') {
        Some((noun, word)) if NAME_ATTRIBUTES.contains(&word.trim_end_matches('s')) => noun,
        _ => argument,
    }
}
