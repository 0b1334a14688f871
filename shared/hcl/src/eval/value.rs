//! All that an expression can be, and where it comes from.

mod json;
mod object;

use std::cell::Cell;
use std::collections::BTreeSet;
use std::rc::Rc;

pub use self::object::PartialObject;
use crate::eval::number::Decimal;
use crate::eval::origin::{OriginSet, ValueOrigin};
use crate::eval::string::{Gap, PartialString};

/// A value with more alternatives is unknown.
pub(super) const MAX_ALTERNATIVES: usize = 2048;
/// The most alternatives of a key that are kept apart.
pub const MAX_KEY_ALTERNATIVES: usize = 64;
/// A value with more collections inside each other is unknown.
const MAX_NESTING_LEVELS: usize = 160;

/// One alternative.
#[derive(Clone)]
pub enum ValueShape {
    /// It can have any type. The gap holds for each text in it.
    Unknown(Gap),
    Null,
    Bool(bool),
    Number(Decimal),
    String(PartialString),
    /// A tuple or a list with exactly these items.
    Tuple(Rc<[AbstractValue]>),
    /// A tuple or a list with any number of such items.
    List(AbstractValue),
    /// A set with any number of such items, or with exactly one.
    Set {
        item: AbstractValue,
        is_single: bool,
    },
    /// An object or a map.
    Object(Rc<PartialObject>),
    /// An object whose attributes are evaluated on demand.
    Block(BlockRef),
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum BlockRef {
    /// The outputs of the module with this number.
    Module(usize),
    /// A resource or a data source.
    Resource { module: usize, address: String },
}

/// What a conversion to a type that is not known can do, at any depth. Each kind includes those before it.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub enum Conversion {
    /// `1` can become `"1"`.
    ScalarToString,
    /// A list can become a set, which has another order.
    ListToSet,
    /// `"01"` can become `1`.
    AnyType,
}

/// The engine's value is one of the alternatives, unless the engine fails. It cannot be printed, because it may be a secret.
#[derive(Clone)]
pub struct AbstractValue {
    content: Rc<SharedValue>,
    /// They also count for each part of it.
    origins: OriginSet,
}

/// Values share their parts, so a walk through all of them can take exponential time. These summaries avoid it.
struct SharedValue {
    shapes: Vec<ValueShape>,
    /// Whether its collections are tuples and objects, as `[..]` and `{..}` make them. Lists and maps convert their items.
    is_literal: bool,
    /// Whether that holds at any depth, and no part is null or unknown.
    has_evident_type: bool,
    /// The conversion whose results are all among its alternatives.
    covered: Cell<Option<Conversion>>,
    nested_origins: OriginSet,
    node_count: usize,
    levels: usize,
}

/// What makes two alternatives the same.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum ShapeKey {
    Unknown(Gap),
    Null,
    Bool(bool),
    Number(Decimal),
    String(PartialString),
    Block(BlockRef),
    Address(usize),
}

impl ValueShape {
    fn dedup_key(&self) -> Option<ShapeKey> {
        Some(match self {
            Self::Unknown(gap) => ShapeKey::Unknown(*gap),
            Self::Null => ShapeKey::Null,
            Self::Bool(flag) => ShapeKey::Bool(*flag),
            Self::Number(number) => ShapeKey::Number(number.clone()),
            Self::String(text) => ShapeKey::String(text.clone()),
            Self::Block(block) => ShapeKey::Block(block.clone()),
            Self::Tuple(items) => ShapeKey::Address(Rc::as_ptr(items).addr()),
            Self::Object(object) => ShapeKey::Address(Rc::as_ptr(object).addr()),
            Self::List(_) | Self::Set { .. } => return None,
        })
    }

    /// The values directly in it.
    fn children(&self) -> Vec<&AbstractValue> {
        match self {
            Self::Tuple(items) => items.iter().collect(),
            Self::List(item) | Self::Set { item, .. } => vec![item],
            Self::Object(object) => object.values().collect(),
            _ => Vec::new(),
        }
    }

    /// What it is in a template. `None` if the engine fails there.
    pub fn to_partial_string(&self) -> Option<PartialString> {
        match self {
            Self::Unknown(gap) => Some((*gap).into()),
            Self::Bool(flag) => Some(flag.to_string().into()),
            Self::Number(number) => Some(number.as_str().into()),
            Self::String(text) => Some(text.clone()),
            _ => None,
        }
    }

    /// The keys and values that a loop over it gets.
    pub fn entries(&self) -> Vec<(AbstractValue, AbstractValue)> {
        match self {
            Self::Unknown(gap) => vec![(AbstractValue::from_gap(*gap), AbstractValue::from_gap(*gap))],
            Self::Block(_) => vec![(AbstractValue::unknown(), AbstractValue::unknown())],
            Self::Tuple(items) => {
                let keys = (0..).map(|position: usize| AbstractValue::from(Self::Number(position.into())));
                keys.zip(items.iter().cloned()).collect()
            }
            Self::List(item) => vec![(AbstractValue::from_gap(Gap::NoParent), item.clone())],
            Self::Set { item, .. } => vec![(item.clone(), item.clone())],
            Self::Object(object) => {
                object.entries().map(|(key, value)| (AbstractValue::from_string(key), value.clone())).collect()
            }
            Self::Null | Self::Bool(_) | Self::Number(_) | Self::String(_) => Vec::new(),
        }
    }
}

impl From<ValueShape> for AbstractValue {
    fn from(shape: ValueShape) -> Self {
        let is_collection = matches!(shape, ValueShape::Tuple(_) | ValueShape::Object(_));
        Self::new(vec![shape], !is_collection)
    }
}

/// One of several values. Objects keep the origins of their fields apart; otherwise each part gets the origins of all.
impl FromIterator<Self> for AbstractValue {
    fn from_iter<I: IntoIterator<Item = Self>>(values: I) -> Self {
        let mut values = Vec::from_iter(values);
        let mut origins: OriginSet = values.iter().flat_map(|value| value.origins.clone()).collect();
        values.retain(|value| !value.is_failure());
        if let [only] = values.as_slice() {
            return only.clone().with_origins(origins);
        }
        if !values.iter().all(Self::is_object) {
            origins.extend(values.iter().flat_map(Self::all_origins));
        }
        let mut seen = BTreeSet::new();
        let mut shapes = Vec::new();
        for shape in values.iter().flat_map(Self::shapes) {
            if shape.dedup_key().is_none_or(|identity| seen.insert(identity)) {
                shapes.push(shape.clone());
            }
            if shapes.len() > MAX_ALTERNATIVES {
                return Self::unknown().with_origins(values.iter().flat_map(Self::all_origins)).with_origins(origins);
            }
        }
        Self::new(shapes, values.iter().all(Self::is_literal)).with_origins(origins)
    }
}

/// Making values.
impl AbstractValue {
    fn new(shapes: Vec<ValueShape>, is_literal: bool) -> Self {
        let mut origins_of_parts = OriginSet::new();
        let mut size = shapes.len();
        let mut levels = 0;
        let mut has_evident_type = is_literal && !shapes.is_empty();
        for shape in &shapes {
            has_evident_type &= match shape {
                ValueShape::Bool(_) | ValueShape::Number(_) | ValueShape::String(_) | ValueShape::Tuple(_) => true,
                ValueShape::Object(object) => object.is_closed(),
                _ => false,
            };
            for part in shape.children() {
                origins_of_parts.extend(part.origins.iter().chain(&part.content.nested_origins).cloned());
                size = size.saturating_add(part.content.node_count);
                levels = levels.max(part.content.levels + 1);
                has_evident_type &= part.content.has_evident_type;
            }
        }
        if levels > MAX_NESTING_LEVELS {
            return Self::unknown().with_origins(origins_of_parts);
        }
        let content = SharedValue {
            shapes,
            is_literal,
            has_evident_type,
            covered: Cell::new(None),
            nested_origins: origins_of_parts,
            node_count: size,
            levels,
        };
        Self { content: Rc::new(content), origins: OriginSet::new() }
    }

    /// No alternative: the engine fails here, unless `try` catches it. An absent field is the same.
    pub fn failure() -> Self {
        Self::new(Vec::new(), true)
    }

    pub fn unknown() -> Self {
        Self::from_gap(Gap::Anything)
    }

    pub fn from_gap(gap: Gap) -> Self {
        ValueShape::Unknown(gap).into()
    }

    pub fn null() -> Self {
        ValueShape::Null.into()
    }

    pub fn from_bool(flag: bool) -> Self {
        ValueShape::Bool(flag).into()
    }

    pub fn from_digits(digits: &str) -> Self {
        Decimal::parse(digits).map_or(ValueShape::Unknown(Gap::NoParent), ValueShape::Number).into()
    }

    pub fn from_string(text: impl Into<PartialString>) -> Self {
        ValueShape::String(text.into()).into()
    }

    /// As `[..]` makes it.
    pub fn tuple(items: impl IntoIterator<Item = Self>) -> Self {
        Self::new(vec![ValueShape::Tuple(items.into_iter().collect())], true)
    }

    /// As `{..}` makes it.
    pub fn object(fields: impl IntoIterator<Item = (String, Self)>) -> Self {
        Self::literal_object(fields.into_iter().collect())
    }

    pub fn literal_object(object: PartialObject) -> Self {
        Self::new(vec![ValueShape::Object(Rc::new(object))], true)
    }

    pub fn map(object: PartialObject) -> Self {
        ValueShape::Object(Rc::new(object)).into()
    }

    pub fn list(item: Self) -> Self {
        ValueShape::List(item).into()
    }

    pub fn set(item: Self) -> Self {
        ValueShape::Set { item, is_single: false }.into()
    }

    pub fn or(self, other: Self) -> Self {
        Self::from_iter([self, other])
    }

    pub fn with_origins(mut self, origins: impl IntoIterator<Item = ValueOrigin>) -> Self {
        self.origins.extend(origins);
        self
    }

    pub fn without_outputs(mut self) -> Self {
        self.origins.retain(|origin| !matches!(origin, ValueOrigin::Outputs(_)));
        self
    }

    /// Replaces each alternative, and keeps the origins.
    pub fn map_shapes(&self, change: impl FnMut(&ValueShape) -> Self) -> Self {
        self.shapes().iter().map(change).collect::<Self>().with_origins(self.origins.clone())
    }
}

/// Reading values.
impl AbstractValue {
    pub fn shapes(&self) -> &[ValueShape] {
        &self.content.shapes
    }

    pub fn single_shape(&self) -> Option<&ValueShape> {
        if let [only] = self.shapes() { Some(only) } else { None }
    }

    pub const fn origins(&self) -> &OriginSet {
        &self.origins
    }

    /// Its own origins and those of all its parts.
    pub fn all_origins(&self) -> OriginSet {
        &self.origins | &self.content.nested_origins
    }

    pub fn is_failure(&self) -> bool {
        self.shapes().is_empty()
    }

    /// Whether it can be something else than absent or null.
    pub fn can_be_present(&self) -> bool {
        self.shapes().iter().any(|shape| !matches!(shape, ValueShape::Null))
    }

    pub fn can_be_null(&self) -> bool {
        self.shapes().iter().any(|shape| matches!(shape, ValueShape::Null | ValueShape::Unknown(_)))
    }

    pub fn is_object(&self) -> bool {
        !self.is_failure() && self.shapes().iter().all(|shape| matches!(shape, ValueShape::Object(_)))
    }

    pub(super) fn is_literal(&self) -> bool {
        self.content.is_literal
    }

    pub(super) fn has_evident_type(&self) -> bool {
        self.content.has_evident_type
    }

    /// The number of its parts at any depth. A shared part counts each time.
    pub(super) fn node_count(&self) -> usize {
        self.content.node_count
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
    pub fn possible_strings(&self) -> Vec<PartialString> {
        let mut seen = BTreeSet::new();
        self.shapes()
            .iter()
            .filter_map(ValueShape::to_partial_string)
            .filter(|text| seen.insert(text.clone()))
            .collect()
    }

    /// What it is in a template, as one text with gaps.
    pub fn to_partial_string(&self) -> PartialString {
        let mut texts = self.shapes().iter().map(ValueShape::to_partial_string);
        match texts.next().flatten() {
            Some(first) if texts.all(|other| other.as_ref() == Some(&first)) => first,
            _ => Gap::Anything.into(),
        }
    }

    /// The same, if it has no gap.
    pub fn to_exact_string(&self) -> Option<String> {
        self.to_partial_string().as_exact().map(str::to_owned)
    }

    pub fn to_bool(&self) -> Option<bool> {
        self.to_exact_string()?.parse().ok()
    }

    /// The items, if their number and order are known.
    pub fn items(&self) -> Option<Vec<Self>> {
        let ValueShape::Tuple(items) = self.single_shape()? else { return None };
        Some(items.iter().map(|item| item.clone().with_origins(self.origins.clone())).collect())
    }

    /// A list of known texts.
    pub fn to_exact_strings(&self) -> Option<Vec<String>> {
        self.items()?.iter().map(Self::to_exact_string).collect()
    }

    /// The keys and values of all alternatives. A value has the origins of its key, so the key gets them from there.
    pub fn entries(&self) -> Vec<(Self, Self)> {
        let mut entries = Vec::new();
        for (key, value) in self.shapes().iter().flat_map(ValueShape::entries) {
            let value = value.with_origins(self.origins.clone());
            entries.push((key.with_origins(value.origins.clone()), value));
        }
        entries
    }

    pub fn any_key(&self) -> Self {
        self.entries().into_iter().map(|(key, _)| key).collect::<Self>().with_origins(self.origins.clone())
    }

    pub fn any_item(&self) -> Self {
        self.map_shapes(|shape| match shape {
            ValueShape::Unknown(gap) => Self::from_gap(*gap),
            ValueShape::Block(_) => Self::unknown(),
            other => other.children().into_iter().cloned().collect(),
        })
    }

    /// The texts at any depth, with keys.
    pub fn nested_strings(&self) -> BTreeSet<PartialString> {
        let mut found = BTreeSet::new();
        let mut seen = BTreeSet::new();
        let mut open = vec![self];
        while let Some(value) = open.pop() {
            if !seen.insert(value.address()) {
                continue;
            }
            for shape in value.shapes() {
                match shape {
                    ValueShape::Object(object) => found.extend(object.entries().map(|(key, _)| key)),
                    ValueShape::Block(_) => found.extend([PartialString::from(Gap::Anything)]),
                    other => found.extend(other.to_partial_string()),
                }
                open.extend(shape.children());
            }
        }
        found
    }
}
