//! What the repository and the proposal say about the texts of a plan. Plan JSON does not tell where a variable got its value.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// The section in which the runner records [`TextOrigins`].
pub const TEXT_ORIGINS_SECTION: &str = "plangate_texts";

/// Texts that need no harmless form. They reveal nothing that a mark, a name or a format redacts.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TextOrigins {
    /// The words of variables that stand in a tracked file, and so are not from outside.
    pub committed: BTreeSet<String>,
    /// What stays readable everywhere: the values of `public_env`, and the UUIDs that the `.tf` files have as literals.
    pub public: BTreeSet<String>,
    /// The commits that were planned. They stay readable, also if they are shortened.
    pub commits: BTreeSet<String>,
}
