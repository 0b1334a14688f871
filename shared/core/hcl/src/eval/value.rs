//! The abstract domain: the possible values of an expression, with their origins.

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
/// The maximum number of alternatives of a key that are tracked separately.
pub const MAX_KEY_ALTERNATIVES: usize = 64;
/// A value with more deeply nested collections is unknown.
const MAX_NESTING_LEVELS: usize = 160;

/// One alternative of an [`AbstractValue`].
#[derive(Clone)]
pub enum ValueShape {
    /// A value of any type. The gap applies to every string in it.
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

/// A block whose attributes the evaluation context resolves lazily.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum BlockRef {
    /// The outputs of the module with this number.
    Module(usize),
    /// A resource or a data source.
    Resource { module: usize, address: String },
}

/// The identity of an unknown value. It survives only the steps that pass the value on unchanged.
#[derive(Clone, Copy)]
pub struct Symbol {
    /// Its meaning is up to the evaluation context.
    pub id: usize,
    /// Whether the engine is certain to compute it without an error, and with all its parts in their places.
    pub is_intact: bool,
}

/// The possible effect of converting to an unknown type, at any depth. Each variant includes the earlier ones.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub enum Conversion {
    /// `1` can become `"1"`.
    ScalarToString,
    /// A list can become a set, which has another order.
    ListToSet,
    /// `"01"` can become `1`.
    AnyType,
}

/// A set of alternatives that contains the engine's value, unless the engine fails. The type has no `Debug` or
/// `Display`, because it may hold a secret.
#[derive(Clone)]
pub struct AbstractValue {
    content: Rc<SharedValue>,
    /// The origins of the whole value, which also apply to each nested value.
    origins: OriginSet,
}

/// The alternatives of a value, with cached summaries. Values form a DAG, so a full walk can take exponential time.
struct SharedValue {
    shapes: Vec<ValueShape>,
    /// Whether its collections are tuples and objects, as `[..]` and `{..}` make them. Lists and maps convert their
    /// items.
    is_literal: bool,
    /// Whether `is_literal` holds at every depth, and no nested value is null or unknown.
    has_evident_type: bool,
    /// The conversion whose results are all among its alternatives.
    covered: Cell<Option<Conversion>>,
    symbol: Option<Symbol>,
    nested_origins: OriginSet,
    node_count: usize,
    levels: usize,
}

/// The key by which alternatives are deduplicated.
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

    /// Returns the directly nested values.
    fn children(&self) -> Vec<&AbstractValue> {
        match self {
            Self::Tuple(items) => items.iter().collect(),
            Self::List(item) | Self::Set { item, .. } => vec![item],
            Self::Object(object) => object.values().collect(),
            _ => Vec::new(),
        }
    }

    /// Converts the alternative to a string, as interpolation does. Returns `None` if the engine would fail.
    pub fn to_partial_string(&self) -> Option<PartialString> {
        match self {
            Self::Unknown(gap) => Some((*gap).into()),
            Self::Bool(flag) => Some(flag.to_string().into()),
            Self::Number(number) => Some(number.as_str().into()),
            Self::String(text) => Some(text.clone()),
            _ => None,
        }
    }

    /// Returns the keys and values that a `for` expression iterates over.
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

/// Builds the union of several values. Objects keep their origins per field; otherwise the union gets all origins.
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
            if shape.dedup_key().is_none_or(|key| seen.insert(key)) {
                shapes.push(shape.clone());
            }
            if shapes.len() > MAX_ALTERNATIVES {
                return Self::unknown().with_origins(values.iter().flat_map(Self::all_origins)).with_origins(origins);
            }
        }

        Self::new(shapes, values.iter().all(Self::is_literal)).with_origins(origins)
    }
}

/// Constructors and combinators.
impl AbstractValue {
    fn new(shapes: Vec<ValueShape>, is_literal: bool) -> Self {
        let mut nested_origins = OriginSet::new();
        let mut node_count = shapes.len();
        let mut levels = 0;
        let mut has_evident_type = is_literal && !shapes.is_empty();

        for shape in &shapes {
            has_evident_type &= match shape {
                ValueShape::Bool(_) | ValueShape::Number(_) | ValueShape::String(_) | ValueShape::Tuple(_) => true,
                ValueShape::Object(object) => object.is_closed(),
                _ => false,
            };
            for part in shape.children() {
                nested_origins.extend(part.origins.iter().chain(&part.content.nested_origins).cloned());
                node_count = node_count.saturating_add(part.content.node_count);
                levels = levels.max(part.content.levels + 1);
                has_evident_type &= part.content.has_evident_type;
            }
        }

        if levels > MAX_NESTING_LEVELS {
            return Self::unknown().with_origins(nested_origins);
        }

        let content = SharedValue {
            shapes,
            is_literal,
            has_evident_type,
            covered: Cell::new(None),
            symbol: None,
            nested_origins,
            node_count,
            levels,
        };
        Self { content: Rc::new(content), origins: OriginSet::new() }
    }

    /// Returns the value without alternatives. It represents an evaluation error, or an absent field.
    pub fn failure() -> Self {
        Self::new(Vec::new(), true)
    }

    pub fn unknown() -> Self {
        Self::from_gap(Gap::Anything)
    }

    /// Returns an unknown value with an identity.
    pub fn from_symbol(symbol: Symbol) -> Self {
        let mut value = Self::unknown();
        if let Some(content) = Rc::get_mut(&mut value.content) {
            content.symbol = Some(symbol);
        }
        value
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

    /// Parses a number. An unsupported one is unknown.
    pub fn from_digits(digits: &str) -> Self {
        Decimal::parse(digits).map_or(ValueShape::Unknown(Gap::NoParent), ValueShape::Number).into()
    }

    pub fn from_string(text: impl Into<PartialString>) -> Self {
        ValueShape::String(text.into()).into()
    }

    /// Builds a tuple, like the literal `[..]`.
    pub fn tuple(items: impl IntoIterator<Item = Self>) -> Self {
        Self::new(vec![ValueShape::Tuple(items.into_iter().collect())], true)
    }

    /// Builds an object, like the literal `{..}`.
    pub fn object(fields: impl IntoIterator<Item = (String, Self)>) -> Self {
        Self::literal_object(fields.into_iter().collect())
    }

    pub fn literal_object(object: PartialObject) -> Self {
        Self::new(vec![ValueShape::Object(Rc::new(object))], true)
    }

    pub fn map(object: PartialObject) -> Self {
        ValueShape::Object(Rc::new(object)).into()
    }

    /// Builds a list of unknown length, in which `item` covers every element.
    pub fn list(item: Self) -> Self {
        ValueShape::List(item).into()
    }

    /// Builds a set of unknown size, in which `item` covers every element.
    pub fn set(item: Self) -> Self {
        ValueShape::Set { item, is_single: false }.into()
    }

    /// Returns the union of both values.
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

/// Accessors.
impl AbstractValue {
    pub fn shapes(&self) -> &[ValueShape] {
        &self.content.shapes
    }

    pub fn symbol(&self) -> Option<Symbol> {
        self.content.symbol
    }

    pub fn single_shape(&self) -> Option<&ValueShape> {
        if let [only] = self.shapes() { Some(only) } else { None }
    }

    pub const fn origins(&self) -> &OriginSet {
        &self.origins
    }

    /// Returns the origins of the value and of all nested values.
    pub fn all_origins(&self) -> OriginSet {
        &self.origins | &self.content.nested_origins
    }

    pub fn is_failure(&self) -> bool {
        self.shapes().is_empty()
    }

    /// Whether the value can be anything other than absent or null.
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

    /// Counts the alternatives at every depth. A shared value counts once per occurrence.
    pub(super) fn node_count(&self) -> usize {
        self.content.node_count
    }

    pub(super) fn covers(&self, conversion: Conversion) -> bool {
        self.content.covered.get() >= Some(conversion)
    }

    pub(super) fn mark_as_covering(&self, conversion: Conversion) {
        self.content.covered.set(Some(conversion));
    }

    /// Returns a memory address that all clones of the value share.
    pub(super) fn address(&self) -> usize {
        Rc::as_ptr(&self.content).addr()
    }

    /// Returns the distinct strings that interpolating the value can produce.
    pub fn possible_strings(&self) -> Vec<PartialString> {
        let mut seen = BTreeSet::new();
        self.shapes()
            .iter()
            .filter_map(ValueShape::to_partial_string)
            .filter(|text| seen.insert(text.clone()))
            .collect()
    }

    /// Converts the value to one string, which is a single gap if the alternatives differ.
    pub fn to_partial_string(&self) -> PartialString {
        let mut strings = self.shapes().iter().map(ValueShape::to_partial_string);
        match strings.next().flatten() {
            Some(first) if strings.all(|other| other.as_ref() == Some(&first)) => first,
            _ => Gap::Anything.into(),
        }
    }

    /// Converts the value to a string, if that is fully known.
    pub fn to_exact_string(&self) -> Option<String> {
        self.to_partial_string().as_exact().map(str::to_owned)
    }

    pub fn to_bool(&self) -> Option<bool> {
        self.to_exact_string()?.parse().ok()
    }

    /// Returns the items, if their count and order are known.
    pub fn items(&self) -> Option<Vec<Self>> {
        let ValueShape::Tuple(items) = self.single_shape()? else { return None };
        Some(items.iter().map(|item| item.clone().with_origins(self.origins.clone())).collect())
    }

    /// Converts a list to strings, if all of them are fully known.
    pub fn to_exact_strings(&self) -> Option<Vec<String>> {
        self.items()?.iter().map(Self::to_exact_string).collect()
    }

    /// Returns the keys and values of all alternatives. Each key takes its origins from its value, which stores them.
    pub fn entries(&self) -> Vec<(Self, Self)> {
        let mut entries = Vec::new();
        for (key, value) in self.shapes().iter().flat_map(ValueShape::entries) {
            let value = value.with_origins(self.origins.clone());
            entries.push((key.with_origins(value.origins.clone()), value));
        }
        entries
    }

    /// Returns the union of all keys.
    pub fn any_key(&self) -> Self {
        self.entries().into_iter().map(|(key, _)| key).collect::<Self>().with_origins(self.origins.clone())
    }

    /// Returns the union of all items.
    pub fn any_item(&self) -> Self {
        self.map_shapes(|shape| match shape {
            ValueShape::Unknown(gap) => Self::from_gap(*gap),
            ValueShape::Block(_) => Self::unknown(),
            other => other.children().into_iter().cloned().collect(),
        })
    }

    /// Collects the strings at every depth, including object keys.
    pub fn nested_strings(&self) -> BTreeSet<PartialString> {
        let mut found = BTreeSet::new();
        let mut seen = BTreeSet::new();
        let mut worklist = vec![self];
        while let Some(value) = worklist.pop() {
            if !seen.insert(value.address()) {
                continue;
            }

            for shape in value.shapes() {
                match shape {
                    ValueShape::Object(object) => found.extend(object.entries().map(|(key, _)| key)),
                    ValueShape::Block(_) => found.extend([PartialString::from(Gap::Anything)]),
                    other => found.extend(other.to_partial_string()),
                }
                worklist.extend(shape.children());
            }
        }

        found
    }
}
