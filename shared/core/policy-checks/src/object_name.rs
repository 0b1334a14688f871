//! What people call a resource in a sentence, such as "table `ledger`". Only visible values are used.

use plangate_catalog::noun;
use plangate_findings::ObjectName;
use plangate_plan::value::Value;
use plangate_redacted_plan::Attribute;

use crate::index::{name_attributes, visible_text};
use crate::reference_types::proven;
use crate::subject::Resource;

/// Names the resource itself, as it is called before the change.
pub(crate) fn name_resource(resource: &Resource<'_>) -> ObjectName {
    let attribute = name_attributes(&resource.kind).find_map(|path| {
        let attribute = resource.attributes.iter().find(|attribute| attribute.path == path)?;
        visible_text(attribute.before.as_ref().or(attribute.after.as_ref())?)
    });
    ObjectName::new(noun(&resource.kind), attribute.unwrap_or(&resource.address))
}

/// Names the object that a setting applies to after the change: for a bucket policy, the bucket.
pub fn name_target(resource: &Resource<'_>) -> ObjectName {
    let find = |path: &str| resource.attributes.iter().find(|attribute| attribute.path == path);
    let Some(owner) = plangate_catalog::owner(&resource.kind) else {
        let name = name_attributes(&resource.kind).find_map(|path| latest_text(find(path)?));
        return ObjectName::new(noun(&resource.kind), name.unwrap_or(&resource.address));
    };

    // An ARN or a URL ends with the name.
    let name = find(&owner.attribute).and_then(|attribute| match latest_text(attribute) {
        Some(text) => text.rsplit('/').next()?.splitn(7, ':').last(),
        None => Some(proven(attribute)?.referred.all().first()?.address.as_str()),
    });
    ObjectName { is_name_of_part: name.is_none(), ..ObjectName::new(&owner.noun, name.unwrap_or(&resource.address)) }
}

fn latest_text<'v>(attribute: &'v Attribute<Value<'_>>) -> Option<&'v str> {
    visible_text(attribute.after.as_ref().or(attribute.before.as_ref())?)
}
