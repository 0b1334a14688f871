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
use crate::plan_json::blocks::argument_of;

/// The references of each argument of a resource, with addresses from its module.
pub(super) type References = BTreeMap<Vec<OwnedPathStep>, Vec<Reference>>;

/// The attributes that name an object of any type.
const NAMES: [&str; 3] = ["arn", "id", "name"];

/// A name by which an argument can refer to a resource.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Name<'v> {
    module: Option<&'v str>,
    /// The last words of the type, such as `parameter_group`.
    noun: &'v str,
    text: &'v str,
}

/// The resources of a projection by their names.
pub(super) struct Names<'v>(BTreeMap<Name<'v>, Reference>);

impl<'v> Names<'v> {
    pub(super) fn of(resources: &'v [ResourceChange<'_, Value<'_>>]) -> Self {
        let mut names = BTreeMap::new();
        for resource in resources {
            let module = module_of(&resource.address);
            let nouns: Vec<&str> = last_words(&resource.kind).collect();
            // An `aws_s3_bucket` has its name in `bucket`, and an `aws_lambda_function` in `function_name`.
            let is_name =
                |one: &&Attribute<Value<'_>>| NAMES.contains(&one.path.as_str()) || nouns.contains(&noun_of(&one.path));
            for attribute in resource.attributes.iter().filter(is_name) {
                let Some(text) = known_after(attribute).and_then(Value::text) else { continue };
                let reference = Reference { address: resource.address.to_string(), attribute: attribute.path.clone() };
                for noun in &nouns {
                    names.entry(Name { module, noun, text }).or_insert_with(|| reference.clone());
                }
            }
        }
        Self(names)
    }

    /// The references of a resource. `None` if a path is none.
    pub(super) fn references_of(&self, resource: &'v ResourceChange<'_, Value<'_>>) -> Option<References> {
        let module = module_of(&resource.address);
        let mut references = References::new();
        for attribute in &resource.attributes {
            let mut referred = self.named_by(attribute, module);
            referred.extend(attribute.origin.iter().flat_map(|origin| origin.referred.all()));
            referred.retain(|one| one.address != resource.address);
            for reference in referred {
                // An expression cannot name a resource outside its module.
                let Some(address) = within(&reference.address, module) else { continue };
                let reference = Reference { address: address.to_owned(), ..reference.clone() };
                let argument = argument_of(&path::parse(&attribute.path)?).to_vec();
                references.entry(argument).or_default().push(reference);
            }
        }
        Some(references)
    }

    fn named_by(&self, attribute: &'v Attribute<Value<'_>>, module: Option<&'v str>) -> Vec<&Reference> {
        let noun = noun_of(&attribute.path);
        let values = known_after(attribute).map(Value::as_list).unwrap_or_default();
        values.iter().filter_map(Value::text).filter_map(|text| self.0.get(&Name { module, noun, text })).collect()
    }
}

/// An address without that of the module. `None` if it is outside the module.
pub(super) fn within<'a>(address: &'a str, module: Option<&str>) -> Option<&'a str> {
    match module {
        Some(module) => address.strip_prefix(module)?.strip_prefix('.'),
        None => Some(address),
    }
}

fn module_of(address: &str) -> Option<&str> {
    AddressParts::of(address)?.module
}

fn known_after<'v, 'd>(attribute: &'v Attribute<Value<'d>>) -> Option<&'v Value<'d>> {
    if let Some(Shown::Known(value)) = &attribute.after { Some(value) } else { None }
}

/// `s3_bucket` and `bucket` for `aws_s3_bucket`.
fn last_words(kind: &str) -> impl Iterator<Item = &str> {
    kind.match_indices('_').filter_map(|(at, _)| kind.get(at + 1..))
}

/// `subnet` for `subnet_ids`, and `role` for `role`.
fn noun_of(argument: &str) -> &str {
    match argument.rsplit_once('_') {
        Some((noun, word)) if NAMES.contains(&word.trim_end_matches('s')) => noun,
        _ => argument,
    }
}
