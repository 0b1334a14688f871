//! The published schemas of one release, and the references between them.

use std::collections::BTreeMap;

use include_dir::Dir;
use plangate_base::schema::catalog::{API, Catalog};
use serde_json::Value;

use crate::published::published_files;

/// Projections have a reader and a writer of their own, so no type describes them.
const PROJECTIONS: [(&str, &str); 2] = [
    ("projection.v1.json", include_str!("../../../../docs/schemas/projection.v1.json")),
    ("projection.v2.json", include_str!("../../../../docs/schemas/projection.v2.json")),
];

/// The files, by their names.
pub(super) struct Schemas(BTreeMap<String, Value>);

/// A schema in one of the files.
#[derive(Clone, Copy)]
pub(super) struct Schema<'a> {
    all: &'a Schemas,
    file: &'a str,
    pub(super) json: &'a Value,
}

impl Schemas {
    pub(super) fn current() -> Self {
        let mut files = published_files(Catalog::default());
        files.extend(PROJECTIONS.into_iter().filter_map(parsed));
        Self(files)
    }

    /// The files are a part of this program, and tests parse them all.
    pub(super) fn read(folder: &Dir<'_>, api: &str) -> Self {
        let files = folder.files().filter_map(|file| Some((file.path().to_str()?, file.contents_utf8()?)));
        Self(files.chain([(API, api)]).filter_map(parsed).collect())
    }

    pub(super) fn document(&self, name: &str) -> Option<Schema<'_>> {
        self.at(&format!("{name}.v1.json"), "")
    }

    pub(super) fn refusal(&self) -> Option<Schema<'_>> {
        self.at(API, "/components/schemas/Refusal")
    }

    /// The schema of a route's successful answer.
    pub(super) fn answer(&self, method: &str, path: &[&str]) -> Option<Schema<'_>> {
        let routes = self.at(API, "/paths")?;
        let (_, route) = routes.json.as_object()?.iter().find(|(template, _)| {
            let parts = || template.split('/').skip(1);
            parts().count() == path.len()
                && parts().zip(path).all(|(part, given)| part.starts_with('{') || part == *given)
        })?;
        let responses = route.get(method.to_lowercase())?.get("responses")?.as_object()?;
        let (_, response) = responses.iter().find(|(status, _)| status.starts_with('2'))?;
        Some(Schema { json: response.pointer("/content/application~1json/schema")?, ..routes })
    }

    fn at(&self, file: &str, pointer: &str) -> Option<Schema<'_>> {
        let (file, json) = self.0.get_key_value(file)?;
        Some(Schema { all: self, file, json: json.pointer(pointer)? })
    }
}

impl<'a> Schema<'a> {
    pub(super) fn get(self, keyword: &str) -> Option<Self> {
        Some(Self { json: self.json.get(keyword)?, ..self })
    }

    /// The items of a keyword such as `oneOf`.
    pub(super) fn each(self, keyword: &str) -> impl Iterator<Item = Self> + use<'a> {
        self.json.get(keyword).and_then(Value::as_array).into_iter().flatten().map(move |json| Self { json, ..self })
    }

    /// The schema to which `$ref` leads.
    pub(super) fn referenced(self) -> Option<Self> {
        let reference = self.json.get("$ref")?.as_str()?;
        let (file, pointer) = reference.split_once('#').unwrap_or((reference, ""));
        self.all.at(if file.is_empty() { self.file } else { file.trim_start_matches("schemas/") }, pointer)
    }

    /// Whether this is a structure of the API, and not of a stored record.
    pub(super) fn is_of_api(self) -> bool {
        self.file == API
    }
}

fn parsed((name, text): (&str, &str)) -> Option<(String, Value)> {
    Some((name.to_owned(), serde_json::from_str(text).ok()?))
}
