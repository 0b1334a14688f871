//! Lets the CLI read the answers of a newer control plane: a field that this release does not know is left out, and a code
//! that it does not know gets a substitute.

mod fit;
mod schemas;
mod substitutes;
#[cfg(test)]
mod tests;

use std::sync::LazyLock;

use serde_json::Value;

pub use self::fit::Unknown;
use self::schemas::Schemas;

/// What the programs of this release can read.
pub struct Shapes {
    schemas: LazyLock<Schemas>,
}

static CURRENT: Shapes = Shapes { schemas: LazyLock::new(Schemas::current) };

impl Shapes {
    /// The shapes of this release.
    pub fn current() -> &'static Self {
        &CURRENT
    }

    /// Fits an answer of the API. That of a route which the release does not have stays as it is.
    pub fn fit_answer(&self, method: &str, path: &[&str], answer: &mut Value) -> Vec<Unknown> {
        let mut schema = self.schemas.answer(method, path);
        if schema.is_some() && answer.get("error").is_some() {
            schema = self.schemas.refusal();
        }
        schema.map(|schema| fit::fit(schema, answer)).unwrap_or_default()
    }

    /// Fits a document to the schema with this name, such as `workspace`. Without such a schema, all of it is unknown.
    pub fn fit_document(&self, name: &str, document: &mut Value) -> Vec<Unknown> {
        match self.schemas.document(name) {
            Some(schema) => fit::fit(schema, document),
            None => vec![Unknown { place: "kind".to_owned(), code: Some(name.to_owned()) }],
        }
    }
}
