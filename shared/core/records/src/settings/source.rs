//! Sources: where configuration documents are managed. Only its source can change a document, so two repositories, or a repository and a
//! person, do not overwrite each other's changes. A source gives no rights.

use std::fmt;

use plangate_base::schema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::settings::{SpecError, plain, require};

/// The name of the source that documents have by default.
pub const DEFAULT_SOURCE: &str = "default";

/// How a document is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Default, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Channel {
    /// One by one, with `put` or the API.
    #[default]
    Single,
    /// From a folder, with `plangate config apply`.
    Folder,
}

/// The source that manages a configuration document. Only that source can change the document.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.source")]
#[schemars(extend("if" = { "properties": { "channel": { "const": "single" } } }))]
#[schemars(extend("then" = { "properties": { "name": { "const": "default" } } }))]
pub struct Source {
    /// How the document is written: individually (`single`), or from a directory with `plangate config apply`
    /// (`folder`).
    pub channel: Channel,
    /// The name, such as `github.com/acme/plangate-config`.
    #[schemars(length(max = 128), pattern(schema::LINE))]
    pub name: String,
}

impl Source {
    /// The folder that is applied under this name.
    ///
    /// # Errors
    /// The name is empty, too long, or has control characters.
    pub fn folder(name: &str) -> Result<Self, SpecError> {
        require("source", plain(name, 128), "must have 1 to 128 characters, without control characters")?;
        Ok(Self { channel: Channel::Folder, name: name.to_owned() })
    }

    /// Whether this is the source of documents that name none.
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

impl Default for Source {
    fn default() -> Self {
        Self { channel: Channel::Single, name: DEFAULT_SOURCE.to_owned() }
    }
}

impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.channel {
            Channel::Single => write!(f, "the source `{}`", self.name),
            Channel::Folder => write!(f, "`plangate config apply` with the source `{}`", self.name),
        }
    }
}
