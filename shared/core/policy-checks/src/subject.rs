//! Names the resource that a finding is about. An address alone does not tell: an interrupted replacement leaves
//! deposed objects at the address of the one in use.

use plangate_findings::deposed_key;
use plangate_plan::value::Value;
use plangate_redacted_plan::ResourceChange;

/// An address and a deposed key, as findings have them.
pub type SubjectKey<'a> = (&'a str, Option<&'a str>);

pub(crate) type Resource<'a> = ResourceChange<'a, Value<'a>>;

/// Returns the key by which findings name `resource`.
pub fn subject_key<'v>(resource: &'v Resource<'_>) -> SubjectKey<'v> {
    (&resource.address, resource.details.deposed.as_deref().map(deposed_key))
}
