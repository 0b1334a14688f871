//! An attribute that names another object. `references.md` explains the fields.

use serde::Deserialize;

use crate::terms::{Clauses, ValuePath};

#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Reference {
    pub to: ValuePath,
    /// The first kind of `lookups.yaml` that has the form of a value is taken.
    pub kinds: Vec<String>,
    /// The attributes that complete the name, such as the engine of a version.
    #[serde(default)]
    pub with: Vec<String>,
    #[serde(default)]
    pub needed: Needed,
    /// When the object is only [`Needed::Perhaps`].
    pub unless: Option<Clauses>,
    /// Whether the object must be in the region of the resource.
    #[serde(default)]
    pub same_region: bool,
    /// Where the region of the object is written, if its name has none.
    pub region: Option<ValuePath>,
    /// The attribute with another reference, whose object must agree with this one in the facts that both have.
    pub fits: Option<String>,
}

/// When an object has to exist.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Needed {
    /// AWS checks it during the apply.
    #[default]
    ToApply,
    /// Only the running workload needs it.
    ToRun,
    /// It may not be needed, AWS creates it, or it can be in another account.
    Perhaps,
}

impl Reference {
    /// Iterates over the top-level attributes that it reads.
    pub fn attributes(&self) -> impl Iterator<Item = &str> {
        let paths = [&self.to].into_iter().chain(&self.region).chain(self.unless.iter().flat_map(Clauses::paths));
        paths.map(|path| path.attribute(None)).chain(self.with.iter().chain(&self.fits).map(String::as_str))
    }
}
