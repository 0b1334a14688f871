//! The resources, data sources, outputs and variables in which rules 4 look for secrets that nothing marks.

use std::borrow::Cow;
use std::collections::{BTreeSet, HashSet};

use crate::document::PlanDocument;
use crate::json::Reader;
use crate::value::Value;

/// A resource or a data source.
#[derive(Clone)]
pub(super) struct Object<'d> {
    pub(super) address: Cow<'d, str>,
    pub(super) kind: Cow<'d, str>,
    /// The JSON of its attributes: in a state one text, in a plan one for each side that differs.
    pub(super) sources: Vec<&'d str>,
    /// Whether a projection can show its values.
    pub(super) is_shown: bool,
}

impl<'d> Object<'d> {
    /// Those of a plan. Only its state has the data sources that the plan has read.
    pub(super) fn of_plan(document: &PlanDocument<'d>) -> Vec<Self> {
        let rows = &document.planned().rows;
        let mut objects = Vec::with_capacity(rows.len());
        for row in rows.iter().chain(&document.additions().drift) {
            let mut sources: Vec<&str> = row.sources().collect();
            sources.dedup_by(|one, other| std::ptr::eq(*one, *other));
            objects.push(Self {
                address: row.address.clone(),
                kind: row.kind.clone(),
                sources,
                is_shown: !row.is_unchanged(),
            });
        }
        let planned: HashSet<&str> = rows.iter().map(|row| row.address.as_ref()).collect();
        for stored in document.sources().stored.iter().filter(|one| !planned.contains(one.address.as_ref())) {
            let (address, kind) = (stored.address.clone(), stored.kind.clone());
            objects.push(Self { address, kind, sources: vec![stored.values], is_shown: false });
        }
        objects
    }

    /// Its attributes, on each side.
    pub(super) fn sides(&self) -> impl Iterator<Item = Value<'d>> {
        self.sides_with(|_| true)
    }

    /// The same with some attributes.
    pub(super) fn sides_with(&self, is_wanted: impl Fn(&str) -> bool) -> impl Iterator<Item = Value<'d>> {
        let read = move |source: &&'d str| Value::read_fields(&mut Reader::of(source), &is_wanted).ok();
        self.sources.iter().filter_map(read).map(without_types)
    }
}

/// The names of the resources of AWS, with the ids and URLs that end in them.
pub(super) fn names(objects: &[Object<'_>]) -> BTreeSet<String> {
    fn is_name(attribute: &str) -> bool {
        matches!(attribute, "name" | "bucket" | "family" | "identifier" | "cluster_identifier")
            || attribute.ends_with("_name")
    }
    let mut names = BTreeSet::new();
    for object in objects.iter().filter(|object| object.kind.starts_with("aws_")) {
        for side in
            object.sides_with(|attribute| is_name(attribute) || matches!(attribute, "id" | "url" | "repository_url"))
        {
            let texts = side.fields().iter().filter_map(|(attribute, value)| Some((is_name(attribute), value.text()?)));
            let own = |text: &str| side.get("name").text().is_some_and(|name| text.rsplit('/').next() == Some(name));
            names.extend(texts.filter(|(is_name, text)| *is_name || own(text)).map(|(_, text)| text.to_owned()));
        }
    }
    names
}

/// A state stores a value of a dynamic type together with that type, and words like `string` are no secrets.
pub(super) fn without_type<'v, 'd>(stored: &'v Value<'d>) -> &'v Value<'d> {
    let [(first, kind), (second, value)] = stored.fields() else { return stored };
    let name = kind.element(0).unwrap_or(kind).text();
    let is_type = matches!(name, Some("string" | "number" | "bool" | "list" | "set" | "map" | "tuple" | "object"));
    if first == "type" && second == "value" && is_type { value } else { stored }
}

/// The same for all attributes of an object.
fn without_types(object: Value<'_>) -> Value<'_> {
    let Value::Object(mut attributes) = object else { return object };
    for (_, attribute) in &mut attributes {
        let value = without_type(attribute);
        if !std::ptr::eq(value, attribute) {
            *attribute = value.clone();
        }
    }
    Value::Object(attributes)
}
