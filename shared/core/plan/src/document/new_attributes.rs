//! The section in which the runner lists the attributes that the stored state lacks, because an older provider wrote it.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// The section with the [`NewAttributes`].
pub const NEW_ATTRIBUTES_SECTION: &str = "plangate_new_attributes";

/// The content of the section: for each resource type, paths without positions, such as `rule.blocked_encryption_types`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewAttributes(pub BTreeMap<String, BTreeSet<String>>);
