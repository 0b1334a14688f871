//! The published schemas of this release.

use plangate_base::schema::catalog::{API, Catalog};
use plangate_base::schema::files::{SchemaFiles, Subschema};
use serde_json::Value;

use crate::published::published_files;

/// Projections have a reader and a writer of their own, so no type describes them.
const PROJECTIONS: [(&str, &str); 2] = [
    ("projection.v1.json", include_str!("../../../../../docs/schemas/projection.v1.json")),
    ("projection.v2.json", include_str!("../../../../../docs/schemas/projection.v2.json")),
];

pub(super) struct Schemas(SchemaFiles);

impl Schemas {
    pub(super) fn current() -> Self {
        let mut files = published_files(Catalog::default());
        files.extend(PROJECTIONS.into_iter().filter_map(parsed));
        Self(SchemaFiles(files))
    }

    pub(super) fn document(&self, name: &str) -> Option<Subschema<'_>> {
        self.0.document(name)
    }

    pub(super) fn refusal(&self) -> Option<Subschema<'_>> {
        self.0.at(API, "/components/schemas/Refusal")
    }

    /// The schema of a route's successful answer.
    pub(super) fn answer(&self, method: &str, path: &[&str]) -> Option<Subschema<'_>> {
        let routes = self.0.at(API, "/paths")?;
        let template = routes.json.as_object()?.keys().find(|template| {
            let parts = || template.split('/').skip(1);
            parts().count() == path.len()
                && parts().zip(path).all(|(part, given)| part.starts_with('{') || part == *given)
        })?;
        let responses = routes.get(template)?.get(&method.to_lowercase())?.get("responses")?;
        let success = responses.json.as_object()?.keys().find(|status| status.starts_with('2'))?;
        responses.get(success)?.get("content")?.get("application/json")?.get("schema")
    }
}

fn parsed((name, text): (&str, &str)) -> Option<(String, Value)> {
    Some((name.to_owned(), serde_json::from_str(text).ok()?))
}
