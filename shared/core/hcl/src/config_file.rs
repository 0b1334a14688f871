//! A parsed configuration file of either syntax.

use std::sync::Arc;

use crate::json::JsonNode;
use crate::json_syntax::json_to_body;
use crate::parser::{SyntaxError, parse};
use crate::syntax::{Attribute, Body};

/// Its clones share the tree and the text.
#[derive(Clone, PartialEq, Eq)]
pub struct ConfigFile {
    pub path: String,
    pub body: Arc<Body>,
    source: Arc<[u8]>,
}

/// Omits the content, which may contain secrets.
impl std::fmt::Debug for ConfigFile {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("ConfigFile").field(&self.path).finish()
    }
}

impl ConfigFile {
    /// Parses a file in the syntax that the ending of `path` names.
    pub fn parse(path: &str, bytes: &[u8]) -> Result<Self, SyntaxError> {
        let body = if path.ends_with(".json") { json_to_body(bytes)? } else { parse(bytes)? };
        Ok(Self { path: path.to_owned(), body: Arc::new(body), source: bytes.into() })
    }

    /// Wraps a tree that has no text.
    pub fn from_body(path: &str, body: Body) -> Self {
        Self { path: path.to_owned(), body: Arc::new(body), source: Arc::default() }
    }

    pub(crate) fn is_json(&self) -> bool {
        self.path.ends_with(".json")
    }

    /// Returns the value of one of its arguments as text in the native syntax.
    pub fn native_text(&self, attribute: &Attribute) -> String {
        let written = self.source.get(attribute.span.clone()).unwrap_or_default();
        if self.is_json() {
            return JsonNode::parse(written).map(|node| node.to_native_text()).unwrap_or_default();
        }
        String::from_utf8_lossy(written).into_owned()
    }
}
