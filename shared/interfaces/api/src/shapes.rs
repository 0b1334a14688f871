//! Fits JSON to the published schemas of a release: a field that the release does not know is left out, and a code that it
//! does not know gets a substitute.
//!
//! The API does this for older clients, and the command line for the answers of a newer control plane.

mod fit;
mod schemas;
mod substitutes;
#[cfg(test)]
mod tests;

use std::sync::LazyLock;

use include_dir::include_dir;
use plangate_base::schema::files::Subschema;
use serde_json::Value;

pub use self::fit::Unknown;
use self::schemas::Schemas;
use crate::release::Release;

/// What the programs of a release can read.
pub struct Shapes {
    release: Release,
    schemas: LazyLock<Schemas>,
}

macro_rules! shapes {
    ($release:expr, $schemas:tt, $api:tt) => {
        Shapes {
            release: $release,
            schemas: LazyLock::new(|| Schemas::read(&include_dir!($schemas), include_str!($api))),
        }
    };
}

static CURRENT: Shapes = Shapes { release: Release::CURRENT, schemas: LazyLock::new(Schemas::current) };

/// The newest first.
static FROZEN: [Shapes; 7] = [
    shapes!(
        Release::V0_7,
        "$CARGO_MANIFEST_DIR/../../../releases/0.7/schemas",
        "../../../../releases/0.7/openapi.json"
    ),
    shapes!(
        Release::V0_6,
        "$CARGO_MANIFEST_DIR/../../../releases/0.6/schemas",
        "../../../../releases/0.6/openapi.json"
    ),
    shapes!(
        Release::V0_5,
        "$CARGO_MANIFEST_DIR/../../../releases/0.5/schemas",
        "../../../../releases/0.5/openapi.json"
    ),
    shapes!(
        Release::V0_4,
        "$CARGO_MANIFEST_DIR/../../../releases/0.4/schemas",
        "../../../../releases/0.4/openapi.json"
    ),
    shapes!(
        Release::V0_3,
        "$CARGO_MANIFEST_DIR/../../../releases/0.3/schemas",
        "../../../../releases/0.3/openapi.json"
    ),
    shapes!(
        Release::V0_2,
        "$CARGO_MANIFEST_DIR/../../../releases/0.2/schemas",
        "../../../../releases/0.2/openapi.json"
    ),
    shapes!(
        Release::V0_1,
        "$CARGO_MANIFEST_DIR/../../../releases/0.1/schemas",
        "../../../../releases/0.1/openapi.json"
    ),
];

impl Shapes {
    /// The shapes of this release.
    pub fn current() -> &'static Self {
        &CURRENT
    }

    /// The shapes of each release before this one, back to `oldest`.
    pub fn back_to(oldest: Release) -> impl Iterator<Item = &'static Self> {
        FROZEN.iter().filter(move |shapes| shapes.release >= oldest)
    }

    /// The release.
    pub const fn release(&self) -> Release {
        self.release
    }

    /// Fits an answer of the API. That of a route which the release does not have stays as it is.
    pub fn fit_answer(&self, method: &str, path: &[&str], answer: &mut Value) -> Vec<Unknown> {
        let mut schema = self.schemas.answer(method, path);
        if answer.get("error").is_some() {
            schema = schema.and_then(|_| self.schemas.refusal());
        }
        schema.map(|schema| self.fit(schema, answer)).unwrap_or_default()
    }

    /// Fits a document to the schema with this name, such as `workspace`. Without such a schema, all of it is unknown.
    pub fn fit_document(&self, name: &str, document: &mut Value) -> Vec<Unknown> {
        match self.schemas.document(name) {
            Some(schema) => self.fit(schema, document),
            None => vec![Unknown { place: "kind".to_owned(), code: Some(name.to_owned()) }],
        }
    }

    fn fit(&self, schema: Subschema<'_>, value: &mut Value) -> Vec<Unknown> {
        // Nothing tells the clients of 0.1 and 0.2 apart. So the shapes of 0.1 keep the later fields that its clients ignore.
        fit::fit(schema, value, self.release == Release::V0_1)
    }
}
