//! What people call a resource in a sentence, such as "table `ledger`". Only visible values are used.

use std::fmt;

use plangate_catalog::noun;
use plangate_findings::code;
use plangate_plan::value::Value;
use plangate_redacted_plan::Attribute;

use crate::index::{name_attributes, visible_text};
use crate::reference_types::proven;
use crate::subject::Resource;

/// The kind and the name of an object. Both are safe to print.
#[derive(Debug, Clone, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub struct ObjectName {
    /// For example `log group`.
    pub noun: String,
    /// The name in backticks, or the address if no name is visible.
    pub name: String,
}

impl ObjectName {
    /// Names the resource itself, as it is called before the change.
    pub(crate) fn from_resource(resource: &Resource<'_>) -> Self {
        let attribute = name_attributes(&resource.kind).find_map(|path| {
            let attribute = resource.attributes.iter().find(|attribute| attribute.path == path)?;
            visible_text(attribute.before.as_ref().or(attribute.after.as_ref())?)
        });
        Self { noun: noun(&resource.kind), name: code(attribute.unwrap_or(&resource.address)) }
    }

    /// Names the object that a setting applies to after the change: for a bucket policy, the bucket.
    pub fn from_target(resource: &Resource<'_>) -> Self {
        let find = |path: &str| resource.attributes.iter().find(|attribute| attribute.path == path);
        let Some(owner) = plangate_catalog::owner(&resource.kind) else {
            let name = name_attributes(&resource.kind).find_map(|path| latest_text(find(path)?));
            return Self { noun: noun(&resource.kind), name: code(name.unwrap_or(&resource.address)) };
        };

        // An ARN or a URL ends with the name.
        let name = find(&owner.attribute).and_then(|attribute| match latest_text(attribute) {
            Some(text) => text.rsplit('/').next()?.splitn(7, ':').last(),
            None => Some(proven(attribute)?.referred.all().first()?.address.as_str()),
        });
        let name = name.map_or_else(|| format!("of {}", code(&resource.address)), code);
        Self { noun: owner.noun.clone(), name }
    }
}

impl fmt::Display for ObjectName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.noun, self.name)
    }
}

fn latest_text<'v>(attribute: &'v Attribute<Value<'_>>) -> Option<&'v str> {
    visible_text(attribute.after.as_ref().or(attribute.before.as_ref())?)
}
