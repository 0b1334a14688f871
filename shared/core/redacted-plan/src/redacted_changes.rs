//! Lists the redacted values that change. An approver has to know that something changes which nobody can read.

use std::collections::BTreeSet;

use crate::changes::{Attribute, OutputChange, PlanWide, ResourceChange, Shown};

/// The redacted values that change in one resource, in one action, or among the outputs.
#[derive(Debug, Clone)]
pub struct RedactedChanges {
    /// The displayed address. The outputs have none.
    pub address: Option<String>,
    /// The resource type, if the paths are attributes of it.
    pub kind: String,
    /// The attributes, or the names of the outputs.
    pub paths: Vec<String>,
}

impl RedactedChanges {
    pub(crate) fn from_resource<V>(resource: &ResourceChange<'_, V>) -> impl Iterator<Item = Self> + use<V> {
        let import = matches!(resource.details.import, Some(Shown::Sensitive)).then(|| "id".to_owned());
        let import = Self::new(Some(&resource.address), "", Vec::from_iter(import));
        import.into_iter().chain(Self::new(
            Some(&resource.address),
            &resource.kind,
            changed_paths(&resource.attributes),
        ))
    }

    /// Lists everything except the planned resources.
    pub(crate) fn from_rest<V>(plan: &PlanWide<'_, V>, outputs: &[OutputChange<'_, V>]) -> Vec<Self> {
        let drift = plan.drift.iter().flat_map(Self::from_resource);
        let actions = plan
            .invocations
            .iter()
            .filter_map(|action| Self::new(Some(&action.address), "", changed_paths(&action.config)));
        let outputs = outputs
            .iter()
            .filter(|output| !output.has_omission())
            .filter(|output| !output.actions.is_no_op() && is_redacted(output.before.as_ref(), Some(&output.after)));

        drift
            .chain(actions)
            .chain(Self::new(None, "", outputs.map(|output| output.name.to_string()).collect()))
            .collect()
    }

    fn new(address: Option<&str>, kind: &str, paths: Vec<String>) -> Option<Self> {
        (!paths.is_empty()).then(|| Self { address: address.map(str::to_owned), kind: kind.to_owned(), paths })
    }
}

/// Leaves out the paths in `tags_all` that `tags` has too.
fn changed_paths<V>(attributes: &[Attribute<V>]) -> Vec<String> {
    let redacted =
        attributes.iter().filter(|attribute| is_redacted(attribute.before.as_ref(), attribute.after.as_ref()));
    let changed = redacted.filter(|attribute| attribute.outline.as_ref().is_none_or(|outline| outline.hides_change()));
    let paths = BTreeSet::from_iter(changed.map(|attribute| &attribute.path));

    let repeats_tag =
        |path: &str| path.strip_prefix("tags_all").is_some_and(|key| paths.contains(&format!("tags{key}")));
    paths.iter().copied().filter(|path| !repeats_tag(path)).cloned().collect()
}

const fn is_redacted<V>(before: Option<&Shown<V>>, after: Option<&Shown<V>>) -> bool {
    matches!((before, after), (Some(Shown::Sensitive), _) | (_, Some(Shown::Sensitive)))
}
