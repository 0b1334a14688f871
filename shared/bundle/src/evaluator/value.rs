//! All that an expression can be, and where it comes from.

mod json;
mod object;

use std::cell::Cell;
use std::collections::BTreeSet;
use std::rc::Rc;

pub(crate) use self::object::Object;
use crate::evaluator::number::Number;
use crate::evaluator::origin::{Origin, Origins};
use crate::evaluator::text::{Gap, Text};

/// A value with more alternatives is unknown.
pub(crate) const MOST_ALTERNATIVES: usize = 2048;
/// The most alternatives of a key that are kept apart.
pub(crate) const MOST_KEYS: usize = 64;
/// A value with more collections inside each other is unknown.
const MOST_LEVELS: usize = 160;

/// One alternative.
#[derive(Clone)]
pub(crate) enum Shape {
    /// It can have any type. The gap holds for each text in it.
    Unknown(Gap),
    Null,
    Bool(bool),
    Number(Number),
    Text(Text),
    /// A tuple or a list with exactly these items.
    Tuple(Rc<[Value]>),
    /// A tuple or a list with any number of such items.
    List(Value),
    /// A set with any number of such items, or with exactly one.
    Set {
        item: Value,
        is_single: bool,
    },
    /// An object or a map.
    Object(Rc<Object>),
    /// An object whose attributes are evaluated on demand.
    Block(Block),
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Block {
    /// The outputs of the module with this number.
    Module(usize),
    /// A resource or a data source.
    Resource { module: usize, address: String },
}

/// What a conversion to a type that is not known can do, at any depth. Each kind includes those before it.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub(crate) enum Conversion {
    /// `1` can become `"1"`.
    ScalarIntoText,
    /// A list can become a set, which has another order.
    ListIntoSet,
    /// `"01"` can become `1`.
    AnyType,
}

/// The engine's value is one of the alternatives, unless the engine fails. It cannot be printed, because it may be a secret.
#[derive(Clone)]
pub(crate) struct Value {
    content: Rc<Content>,
    /// They also count for each part of it.
    origins: Origins,
}

/// Values share their parts, so a walk through all of them can take exponential time. These summaries avoid it.
struct Content {
    shapes: Vec<Shape>,
    /// Whether its collections are tuples and objects, as `[..]` and `{..}` make them. Lists and maps convert their items.
    is_literal: bool,
    /// Whether that holds at any depth, and no part is null or unknown.
    has_evident_type: bool,
    /// The conversion whose results are all among its alternatives.
    covered: Cell<Option<Conversion>>,
    origins_of_parts: Origins,
    size: usize,
    levels: usize,
}

/// What makes two alternatives the same.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Identity {
    Unknown(Gap),
    Null,
    Bool(bool),
    Number(Number),
    Text(Text),
    Block(Block),
    Address(usize),
}

impl Shape {
    fn identity(&self) -> Option<Identity> {
        Some(match self {
            Self::Unknown(gap) => Identity::Unknown(*gap),
            Self::Null => Identity::Null,
            Self::Bool(flag) => Identity::Bool(*flag),
            Self::Number(number) => Identity::Number(number.clone()),
            Self::Text(text) => Identity::Text(text.clone()),
            Self::Block(block) => Identity::Block(block.clone()),
            Self::Tuple(items) => Identity::Address(Rc::as_ptr(items).addr()),
            Self::Object(object) => Identity::Address(Rc::as_ptr(object).addr()),
            Self::List(_) | Self::Set { .. } => return None,
        })
    }

    /// The values directly in it.
    fn parts(&self) -> Vec<&Value> {
        match self {
            Self::Tuple(items) => items.iter().collect(),
            Self::List(item) | Self::Set { item, .. } => vec![item],
            Self::Object(object) => object.values().collect(),
            _ => Vec::new(),
        }
    }

    /// What it is in a template. `None` if the engine fails there.
    pub(crate) fn as_text(&self) -> Option<Text> {
        match self {
            Self::Unknown(gap) => Some((*gap).into()),
            Self::Bool(flag) => Some(flag.to_string().into()),
            Self::Number(number) => Some(number.as_str().into()),
            Self::Text(text) => Some(text.clone()),
            _ => None,
        }
    }

    /// The keys and values that a loop over it gets.
    pub(crate) fn entries(&self) -> Vec<(Value, Value)> {
        match self {
            Self::Unknown(gap) => vec![(Value::unknown_of(*gap), Value::unknown_of(*gap))],
            Self::Block(_) => vec![(Value::unknown(), Value::unknown())],
            Self::Tuple(items) => {
                let keys = (0..).map(|position: usize| Value::from(Self::Number(position.into())));
                keys.zip(items.iter().cloned()).collect()
            }
            Self::List(item) => vec![(Value::unknown_of(Gap::NoParent), item.clone())],
            Self::Set { item, .. } => vec![(item.clone(), item.clone())],
            Self::Object(object) => object.entries().map(|(key, value)| (Value::text(key), value.clone())).collect(),
            Self::Null | Self::Bool(_) | Self::Number(_) | Self::Text(_) => Vec::new(),
        }
    }
}

impl From<Shape> for Value {
    fn from(shape: Shape) -> Self {
        let is_collection = matches!(shape, Shape::Tuple(_) | Shape::Object(_));
        Self::new(vec![shape], !is_collection)
    }
}

/// One of several values. Objects keep the origins of their fields apart; otherwise each part gets the origins of all.
impl FromIterator<Self> for Value {
    fn from_iter<I: IntoIterator<Item = Self>>(values: I) -> Self {
        let mut values = Vec::from_iter(values);
        let mut origins: Origins = values.iter().flat_map(|value| value.origins.clone()).collect();
        values.retain(|value| !value.is_failure());
        if let [only] = values.as_slice() {
            return only.clone().with(origins);
        }
        if !values.iter().all(Self::is_object) {
            origins.extend(values.iter().flat_map(Self::all_origins));
        }
        let mut seen = BTreeSet::new();
        let mut shapes = Vec::new();
        for shape in values.iter().flat_map(Self::shapes) {
            if shape.identity().is_none_or(|identity| seen.insert(identity)) {
                shapes.push(shape.clone());
            }
            if shapes.len() > MOST_ALTERNATIVES {
                return Self::unknown().with(values.iter().flat_map(Self::all_origins)).with(origins);
            }
        }
        Self::new(shapes, values.iter().all(Self::is_literal)).with(origins)
    }
}

/// Making values.
impl Value {
    fn new(shapes: Vec<Shape>, is_literal: bool) -> Self {
        let mut origins_of_parts = Origins::new();
        let mut size = shapes.len();
        let mut levels = 0;
        let mut has_evident_type = is_literal && !shapes.is_empty();
        for shape in &shapes {
            has_evident_type &= match shape {
                Shape::Bool(_) | Shape::Number(_) | Shape::Text(_) | Shape::Tuple(_) => true,
                Shape::Object(object) => object.is_closed(),
                _ => false,
            };
            for part in shape.parts() {
                origins_of_parts.extend(part.origins.iter().chain(&part.content.origins_of_parts).cloned());
                size = size.saturating_add(part.content.size);
                levels = levels.max(part.content.levels + 1);
                has_evident_type &= part.content.has_evident_type;
            }
        }
        if levels > MOST_LEVELS {
            return Self::unknown().with(origins_of_parts);
        }
        let content =
            Content { shapes, is_literal, has_evident_type, covered: Cell::new(None), origins_of_parts, size, levels };
        Self { content: Rc::new(content), origins: Origins::new() }
    }

    /// No alternative: the engine fails here, unless `try` catches it. An absent field is the same.
    pub(crate) fn failure() -> Self {
        Self::new(Vec::new(), true)
    }

    pub(crate) fn unknown() -> Self {
        Self::unknown_of(Gap::Anything)
    }

    pub(crate) fn unknown_of(gap: Gap) -> Self {
        Shape::Unknown(gap).into()
    }

    pub(crate) fn null() -> Self {
        Shape::Null.into()
    }

    pub(crate) fn boolean(flag: bool) -> Self {
        Shape::Bool(flag).into()
    }

    pub(crate) fn number(digits: &str) -> Self {
        Number::parse(digits).map_or(Shape::Unknown(Gap::NoParent), Shape::Number).into()
    }

    pub(crate) fn text(text: impl Into<Text>) -> Self {
        Shape::Text(text.into()).into()
    }

    /// As `[..]` makes it.
    pub(crate) fn tuple(items: impl IntoIterator<Item = Self>) -> Self {
        Self::new(vec![Shape::Tuple(items.into_iter().collect())], true)
    }

    /// As `{..}` makes it.
    pub(crate) fn object(fields: impl IntoIterator<Item = (String, Self)>) -> Self {
        Self::literal_object(fields.into_iter().collect())
    }

    pub(crate) fn literal_object(object: Object) -> Self {
        Self::new(vec![Shape::Object(Rc::new(object))], true)
    }

    pub(crate) fn map(object: Object) -> Self {
        Shape::Object(Rc::new(object)).into()
    }

    pub(crate) fn list_of(item: Self) -> Self {
        Shape::List(item).into()
    }

    pub(crate) fn set_of(item: Self) -> Self {
        Shape::Set { item, is_single: false }.into()
    }

    pub(crate) fn or(self, other: Self) -> Self {
        Self::from_iter([self, other])
    }

    pub(crate) fn with(mut self, origins: impl IntoIterator<Item = Origin>) -> Self {
        self.origins.extend(origins);
        self
    }

    pub(crate) fn without_outputs(mut self) -> Self {
        self.origins.retain(|origin| !matches!(origin, Origin::Outputs(_)));
        self
    }

    /// Replaces each alternative, and keeps the origins.
    pub(crate) fn map_shapes(&self, change: impl FnMut(&Shape) -> Self) -> Self {
        self.shapes().iter().map(change).collect::<Self>().with(self.origins.clone())
    }
}

/// Reading values.
impl Value {
    pub(crate) fn shapes(&self) -> &[Shape] {
        &self.content.shapes
    }

    pub(crate) fn only(&self) -> Option<&Shape> {
        if let [only] = self.shapes() { Some(only) } else { None }
    }

    pub(crate) const fn origins(&self) -> &Origins {
        &self.origins
    }

    /// Its own origins and those of all its parts.
    pub(crate) fn all_origins(&self) -> Origins {
        &self.origins | &self.content.origins_of_parts
    }

    pub(crate) fn is_failure(&self) -> bool {
        self.shapes().is_empty()
    }

    /// Whether it can be something else than absent or null.
    pub(crate) fn is_set(&self) -> bool {
        self.shapes().iter().any(|shape| !matches!(shape, Shape::Null))
    }

    pub(crate) fn can_be_null(&self) -> bool {
        self.shapes().iter().any(|shape| matches!(shape, Shape::Null | Shape::Unknown(_)))
    }

    pub(crate) fn is_object(&self) -> bool {
        !self.is_failure() && self.shapes().iter().all(|shape| matches!(shape, Shape::Object(_)))
    }

    pub(super) fn is_literal(&self) -> bool {
        self.content.is_literal
    }

    pub(super) fn has_evident_type(&self) -> bool {
        self.content.has_evident_type
    }

    /// The number of its parts at any depth. A shared part counts each time.
    pub(super) fn size(&self) -> usize {
        self.content.size
    }

    pub(super) fn covers(&self, conversion: Conversion) -> bool {
        self.content.covered.get() >= Some(conversion)
    }

    pub(super) fn mark_as_covering(&self, conversion: Conversion) {
        self.content.covered.set(Some(conversion));
    }

    /// The same for all copies of a value.
    pub(super) fn address(&self) -> usize {
        Rc::as_ptr(&self.content).addr()
    }

    /// All that it can be in a template, each text once.
    pub(crate) fn possible_texts(&self) -> Vec<Text> {
        let mut seen = BTreeSet::new();
        self.shapes().iter().filter_map(Shape::as_text).filter(|text| seen.insert(text.clone())).collect()
    }

    /// What it is in a template, as one text with gaps.
    pub(crate) fn partial(&self) -> Text {
        let mut texts = self.shapes().iter().map(Shape::as_text);
        match texts.next().flatten() {
            Some(first) if texts.all(|other| other.as_ref() == Some(&first)) => first,
            _ => Gap::Anything.into(),
        }
    }

    /// The same, if it has no gap.
    pub(crate) fn exact(&self) -> Option<String> {
        self.partial().exact().map(str::to_owned)
    }

    pub(crate) fn flag(&self) -> Option<bool> {
        self.exact()?.parse().ok()
    }

    /// The items, if their number and order are known.
    pub(crate) fn items(&self) -> Option<Vec<Self>> {
        let Shape::Tuple(items) = self.only()? else { return None };
        Some(items.iter().map(|item| item.clone().with(self.origins.clone())).collect())
    }

    /// A list of known texts.
    pub(crate) fn texts(&self) -> Option<Vec<String>> {
        self.items()?.iter().map(Self::exact).collect()
    }

    /// The keys and values of all alternatives. A value has the origins of its key, so the key gets them from there.
    pub(crate) fn entries(&self) -> Vec<(Self, Self)> {
        let mut entries = Vec::new();
        for (key, value) in self.shapes().iter().flat_map(Shape::entries) {
            let value = value.with(self.origins.clone());
            entries.push((key.with(value.origins.clone()), value));
        }
        entries
    }

    pub(crate) fn any_key(&self) -> Self {
        self.entries().into_iter().map(|(key, _)| key).collect::<Self>().with(self.origins.clone())
    }

    pub(crate) fn any_item(&self) -> Self {
        self.map_shapes(|shape| match shape {
            Shape::Unknown(gap) => Self::unknown_of(*gap),
            Shape::Block(_) => Self::unknown(),
            other => other.parts().into_iter().cloned().collect(),
        })
    }

    /// The texts at any depth, with keys.
    pub(crate) fn all_texts(&self) -> BTreeSet<Text> {
        let mut found = BTreeSet::new();
        let mut seen = BTreeSet::new();
        let mut open = vec![self];
        while let Some(value) = open.pop() {
            if !seen.insert(value.address()) {
                continue;
            }
            for shape in value.shapes() {
                match shape {
                    Shape::Object(object) => found.extend(object.entries().map(|(key, _)| key)),
                    Shape::Block(_) => found.extend([Text::from(Gap::Anything)]),
                    other => found.extend(other.as_text()),
                }
                open.extend(shape.parts());
            }
        }
        found
    }
}
