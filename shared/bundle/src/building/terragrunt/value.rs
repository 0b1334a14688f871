//! What is known of a value in a unit before Terragrunt runs: as much of it as is certain, and where it comes from.

use std::collections::BTreeMap;

use serde_json::Value as Json;

use super::origin::{Origin, Origins};

/// Stands for an unknown part of a text.
pub(super) const GAP: char = '\0';

/// It cannot be printed, because it may be a secret.
#[derive(Clone, Default)]
pub(super) struct Value {
    pub(super) shape: Shape,
    /// They also count for each part of it.
    pub(super) origins: Origins,
}

#[derive(Clone, Default)]
pub(super) enum Shape {
    #[default]
    Unknown,
    /// Terragrunt fails here, unless `try` catches it.
    Missing,
    /// Null, a boolean, a number or a text.
    Scalar(Json),
    List(Vec<Value>),
    /// The known fields, and the origins of further ones if it can have any.
    Object(BTreeMap<String, Value>, Option<Origins>),
}

impl From<Shape> for Value {
    fn from(shape: Shape) -> Self {
        Self { shape, origins: Origins::new() }
    }
}

impl From<Json> for Value {
    fn from(json: Json) -> Self {
        match json {
            Json::Array(items) => Shape::List(items.into_iter().map(Self::from).collect()).into(),
            Json::Object(fields) => Self::object(fields.into_iter().map(|(name, field)| (name, field.into()))),
            scalar => Shape::Scalar(scalar).into(),
        }
    }
}

impl Value {
    pub(super) fn text(text: impl Into<String>) -> Self {
        Json::String(text.into()).into()
    }

    pub(super) fn object(fields: impl IntoIterator<Item = (String, Self)>) -> Self {
        Shape::Object(fields.into_iter().collect(), None).into()
    }

    pub(super) fn unknown(origins: impl IntoIterator<Item = Origin>) -> Self {
        Self::default().with(origins)
    }

    pub(super) fn with(mut self, origins: impl IntoIterator<Item = Origin>) -> Self {
        self.origins.extend(origins);
        self
    }

    /// The origins of all its parts.
    pub(super) fn all_origins(&self) -> Origins {
        let mut all = self.origins.clone();
        match &self.shape {
            Shape::List(items) => all.extend(items.iter().flat_map(Self::all_origins)),
            Shape::Object(fields, more) => {
                all.extend(fields.values().flat_map(Self::all_origins).chain(more.iter().flatten().cloned()));
            }
            Shape::Unknown | Shape::Missing | Shape::Scalar(_) => {}
        }
        all
    }

    /// Whether it is neither missing nor null.
    pub(super) const fn is_set(&self) -> bool {
        !matches!(self.shape, Shape::Missing | Shape::Scalar(Json::Null))
    }

    /// The value as a part of a template, with gaps.
    pub(super) fn partial(&self) -> String {
        match &self.shape {
            Shape::Scalar(Json::String(text)) => text.clone(),
            Shape::Scalar(Json::Bool(flag)) => flag.to_string(),
            Shape::Scalar(Json::Number(number)) if number.is_i64() => number.to_string(),
            _ => GAP.into(),
        }
    }

    /// The same, if it has no gap.
    pub(super) fn exact(&self) -> Option<String> {
        Some(self.partial()).filter(|text| !text.contains(GAP))
    }

    pub(super) fn flag(&self) -> Option<bool> {
        self.exact()?.parse().ok()
    }

    pub(super) fn items(&self) -> Option<Vec<Self>> {
        let Shape::List(items) = &self.shape else { return None };
        Some(items.iter().map(|item| item.clone().with(self.origins.clone())).collect())
    }

    /// A list of known texts.
    pub(super) fn texts(&self) -> Option<Vec<String>> {
        self.items()?.iter().map(Self::exact).collect()
    }

    /// The fields that it is known to have.
    pub(super) fn fields(&self) -> BTreeMap<String, Self> {
        let Shape::Object(fields, _) = &self.shape else { return BTreeMap::new() };
        fields.iter().map(|(name, field)| (name.clone(), field.clone().with(self.origins.clone()))).collect()
    }

    /// The origins of fields besides those. `None` if it has no others.
    pub(super) fn more(&self) -> Option<Origins> {
        match &self.shape {
            Shape::Object(_, more) => more.as_ref().map(|more| more | &self.origins),
            _ => self.is_set().then(|| self.all_origins()),
        }
    }

    /// A field or an item.
    pub(super) fn get(&self, key: &str) -> Self {
        let missing = || Self::from(Shape::Missing);
        let part = match &self.shape {
            Shape::Object(fields, more) => {
                fields.get(key).cloned().or_else(|| more.clone().map(Self::unknown)).unwrap_or_else(missing)
            }
            Shape::List(items) => key.parse().ok().and_then(|at: usize| items.get(at)).cloned().unwrap_or_else(missing),
            Shape::Unknown => Self::default(),
            Shape::Missing | Shape::Scalar(_) => missing(),
        };
        part.with(self.origins.clone())
    }

    /// The whole value, if it is known.
    pub(super) fn json(&self) -> Option<Json> {
        match &self.shape {
            Shape::Scalar(Json::String(text)) if text.contains(GAP) => None,
            Shape::Scalar(scalar) => Some(scalar.clone()),
            Shape::List(items) => items.iter().map(Self::json).collect(),
            Shape::Object(fields, None) => {
                fields.iter().map(|(name, field)| Some((name.clone(), field.json()?))).collect()
            }
            Shape::Unknown | Shape::Missing | Shape::Object(..) => None,
        }
    }

    /// One of both. Of objects, each field keeps its own origins.
    pub(super) fn or(&self, other: &Self) -> Self {
        if !matches!((&self.shape, &other.shape), (Shape::Object(..), Shape::Object(..))) {
            return Self::unknown(&self.all_origins() | &other.all_origins());
        }
        let names = self.fields().into_keys().chain(other.fields().into_keys());
        let fields = names.map(|name| (self.get(&name).or(&other.get(&name)), name)).map(|(field, name)| (name, field));
        Shape::Object(fields.collect(), Some(self.more().into_iter().chain(other.more()).flatten().collect())).into()
    }

    /// The fields of both. `both` makes one that both have.
    pub(super) fn merged(&self, later: &Self, both: &dyn Fn(&str, &Self, &Self) -> Self) -> Self {
        let (mut fields, added) = (self.fields(), later.fields());
        if let Some(more) = later.more() {
            for (_, field) in fields.iter_mut().filter(|(name, _)| !added.contains_key(*name)) {
                *field = field.or(&Self::unknown(more.clone()));
            }
        }
        for (name, field) in added {
            let earlier = Some(self.get(&name)).filter(Self::is_set);
            fields.insert(name.clone(), earlier.map_or_else(|| field.clone(), |earlier| both(&name, &earlier, &field)));
        }
        let more = [self.more(), later.more()].into_iter().flatten().reduce(|one, other| &one | &other);
        Shape::Object(fields, more).into()
    }

    /// As `merge` makes it.
    pub(super) fn overridden(&self, later: &Self) -> Self {
        self.merged(later, &|_, _, later| later.clone())
    }

    /// As a deep merge makes it. That joins lists, and may keep what an empty value would replace.
    pub(super) fn deeply_merged(&self, later: &Self) -> Self {
        match (&self.shape, &later.shape) {
            (Shape::Object(..), _) | (_, Shape::Object(..)) => {
                self.merged(later, &|_, earlier, later| earlier.deeply_merged(later))
            }
            (Shape::Scalar(_), Shape::Scalar(_)) => later.clone().with(self.origins.clone()),
            _ => match self.items().zip(later.items()) {
                Some((earlier, later)) => Shape::List([earlier, later].concat()).into(),
                None => self.or(later),
            },
        }
    }
}
