//! Finds the resource that a finding or a reference is about. An address alone does not tell: an interrupted replacement leaves
//! deposed objects at the address of the one in use.

use std::collections::BTreeMap;

use plangate_findings::deposed_key;
use plangate_plan::value::Value;
use plangate_projection::{ProjectionView, ResourceChange};

/// An address and a deposed key, as findings have them.
pub type SubjectKey<'a> = (&'a str, Option<&'a str>);

type Resource<'a> = ResourceChange<'a, Value<'a>>;

/// Returns the key by which findings name `resource`.
#[must_use]
pub fn subject_key<'v>(resource: &'v Resource<'_>) -> SubjectKey<'v> {
    (&resource.address, resource.details.deposed.as_deref().map(deposed_key))
}

/// The resources of a projection. If two have the same key, which no engine writes, neither is listed.
pub(crate) fn by_subject<'v, 'a>(view: &'v ProjectionView<'a>) -> BTreeMap<SubjectKey<'v>, &'v Resource<'a>> {
    let mut resources = BTreeMap::new();
    for resource in &view.resources {
        resources.entry(subject_key(resource)).and_modify(|one| *one = None).or_insert(Some(resource));
    }
    resources.into_iter().filter_map(|(key, resource)| Some((key, resource?))).collect()
}

/// The objects in use, which are what references mean.
pub(crate) fn in_use_by_address<'v, 'a>(view: &'v ProjectionView<'a>) -> BTreeMap<&'v str, &'v Resource<'a>> {
    let in_use = by_subject(view).into_iter().filter(|((_, deposed), _)| deposed.is_none());
    in_use.map(|((address, _), resource)| (address, resource)).collect()
}
