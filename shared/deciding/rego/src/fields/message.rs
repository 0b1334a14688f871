//! A field that no input has, in words for the author of the rule.

use std::fmt;

use plangate_base::suggestion::nearest;
use regorus::unstable::Span;
use serde::{Deserialize, Serialize};

/// The longest name of a field in a message, in characters.
const MAX_CHARS: usize = 64;

/// A field that a rule names and that no input has.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct MissingField {
    /// The file of the rule.
    pub file: String,
    /// The line, starting with 1.
    pub line: u32,
    /// The name of the field.
    pub name: String,
    /// The most similar field that exists, or all fields if none is similar. Empty for a list, which has no fields.
    pub instead: Vec<String>,
}

impl MissingField {
    /// The field `name` at a place of the rules. `fields` are those that exist there.
    pub(super) fn new(span: &Span, name: &str, fields: impl Iterator<Item = &'static str>) -> Self {
        let mut instead: Vec<&str> = fields.collect();
        if let Some(nearest) = nearest(name, instead.iter().copied()) {
            instead = vec![nearest];
        }
        Self {
            file: span.source.file().clone(),
            line: span.line,
            name: name.chars().take(MAX_CHARS).collect(),
            instead: instead.into_iter().map(str::to_owned).collect(),
        }
    }
}

/// The place, the field, and the right one.
impl fmt::Display for MissingField {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { file, line, name, instead } = self;
        write!(f, "{file}:{line}: the rule input has no field `{name}` here")?;
        match instead.as_slice() {
            [] => f.write_str(", because this is a list; use `some x in` to get its elements"),
            [nearest] => write!(f, "; did you mean `{nearest}`?"),
            all => write!(f, "; available: `{}`", all.join("`, `")),
        }
    }
}
