//! All resources of a plan, the unchanged ones too, before and after the apply. The checks of one pass share it, and each resource is
//! read when one of them first asks for it.
//!
//! Its values are redacted, but its addresses are not, and it has texts that people may not see. So it only decides: sentences are made
//! from a [`crate::index::WorkspaceIndex`].

mod identifiers;
mod lookup;
mod object;
mod policies;
mod rule_lists;

pub(crate) use identifiers::fill;
pub(crate) use lookup::Workspace;
pub(crate) use object::{Kept, Named, Object, Side};
pub(crate) use policies::{HeldPolicy, ROLE};
pub(crate) use rule_lists::RuleLists;
