//! References, indexes and splats.

use super::{EvalContext, EvalScope, ReferencePrefix};
use crate::eval::functions::unknown_result;
use crate::eval::number::Decimal;
use crate::eval::value::{AbstractValue, MAX_KEY_ALTERNATIVES, ValueShape};
use crate::syntax::Expression;

/// The maximum number of splats in one traversal. Each one doubles the work.
const MAX_SPLATS: usize = 3;

impl<C: EvalContext> EvalScope<C> {
    /// Applies `keys` to `start`. A `None` key is a splat.
    pub(super) fn evaluate_traversal(
        &self,
        start: &Expression,
        keys: &[Option<Expression>],
        offset: Option<usize>,
    ) -> AbstractValue {
        let mut keys = keys;
        let mut value = match start {
            Expression::Variable(name) => match self.bindings.get(name) {
                Some(value) => value.clone(),
                None => {
                    let names: Vec<&str> = keys.iter().map_while(|key| key.as_ref()?.as_str()).collect();
                    let resolved = self.context.resolve(&ReferencePrefix { name, keys: &names, offset });
                    keys = keys.get(resolved.used_keys..).unwrap_or_default();
                    resolved.value
                }
            },
            other => self.evaluate(other),
        };

        while let Some((key, rest)) = keys.split_first() {
            let Some(key) = key else { return self.evaluate_splat(&value, rest) };
            value = self.index(&self.track_failure(value), &self.evaluate(key));
            keys = rest;
        }
        value
    }

    /// Evaluates `collection[key]`.
    pub fn index(&self, collection: &AbstractValue, key: &AbstractValue) -> AbstractValue {
        let keys = key.possible_strings();
        let names: Option<Vec<&str>> = keys.iter().map(|key| key.as_exact()).collect();
        let part: AbstractValue = match names {
            Some(names) if names.len() <= MAX_KEY_ALTERNATIVES => {
                names.into_iter().map(|name| self.select(collection, name)).collect()
            }
            _ => collection.any_item(),
        };

        match key.to_exact_string() {
            Some(_) => part.with_origins(key.all_origins()),
            None => {
                self.can_fail.set(true);
                part.with_origins(self.record_uses([collection, key]))
            }
        }
    }

    /// Selects a field or an item by an exact key.
    fn select(&self, collection: &AbstractValue, key: &str) -> AbstractValue {
        if let Some(symbol) = collection.symbol() {
            return self.context.part_of(symbol, key).with_origins(collection.origins().clone());
        }

        let part = collection.map_shapes(|shape| match shape {
            ValueShape::Unknown(gap) => AbstractValue::from_gap(*gap),
            ValueShape::Object(object) => {
                if !object.is_certain_to_have(key) {
                    self.can_fail.set(true);
                }
                object.field(key)
            }
            ValueShape::Block(block) => self.context.attribute(block, key),
            ValueShape::Tuple(items) => match Decimal::parse(key) {
                Some(number) => {
                    let item = number.as_str().parse().ok().and_then(|position: usize| items.get(position));
                    item.cloned().unwrap_or_else(AbstractValue::failure).with_origins(self.context.index_origin())
                }
                // The engines read additional forms of numbers.
                None if key.contains(|character: char| character.is_ascii_digit()) => {
                    self.can_fail.set(true);
                    items.iter().cloned().collect()
                }
                None => AbstractValue::failure(),
            },
            ValueShape::List(item) => item.clone(),
            ValueShape::Null
            | ValueShape::Bool(_)
            | ValueShape::Number(_)
            | ValueShape::String(_)
            | ValueShape::Set { .. } => AbstractValue::failure(),
        });
        if !collection.shapes().iter().any(|shape| matches!(shape, ValueShape::Unknown(_))) {
            return part;
        }

        // Of all outputs of a dependency, only this one is needed.
        if self.is_chosen {
            self.context.record_use(collection.origins(), Some(key));
        }
        part.without_outputs()
    }

    /// Evaluates `collection[*]` and the keys after it. The legacy splat `.*` has the same syntax tree, but applies
    /// only to attribute names: `a[*].b[0]` has the first item of each `b`, and `a.*.b[0]` is the first `b`.
    fn evaluate_splat(&self, collection: &AbstractValue, keys: &[Option<Expression>]) -> AbstractValue {
        self.can_fail.set(true);

        let is_name = |key: &Expression| {
            key.as_str().is_some_and(|name| !name.starts_with(|first: char| !first.is_alphabetic() && first != '_'))
        };
        let splats = 1 + keys.iter().filter(|key| key.is_none()).count();
        if splats > MAX_SPLATS || !keys.iter().flatten().all(is_name) {
            let keys: Vec<AbstractValue> = keys.iter().flatten().map(|key| self.evaluate(key)).collect();
            return unknown_result(std::slice::from_ref(collection))
                .with_origins(self.record_uses(keys.iter().chain([collection])));
        }

        let names: Vec<Option<&str>> = keys.iter().map(|key| key.as_ref()?.as_str()).collect();
        self.for_each_item(collection, &names).with_origins(self.record_uses([collection]))
    }

    fn for_each_item(&self, collection: &AbstractValue, names: &[Option<&str>]) -> AbstractValue {
        collection.map_shapes(|shape| match shape {
            ValueShape::Null => ValueShape::Tuple([].into()).into(),
            ValueShape::Tuple(items) => {
                ValueShape::Tuple(items.iter().map(|item| self.follow(item, names)).collect()).into()
            }
            ValueShape::List(item) | ValueShape::Set { item, .. } => AbstractValue::list(self.follow(item, names)),
            ValueShape::Unknown(_) => AbstractValue::list(self.follow(&shape.clone().into(), names)),
            single => ValueShape::Tuple([self.follow(&single.clone().into(), names)].into()).into(),
        })
    }

    fn follow(&self, item: &AbstractValue, names: &[Option<&str>]) -> AbstractValue {
        let mut value = item.clone();
        let mut names = names;
        while let Some((name, rest)) = names.split_first() {
            // In `a.*.b[*].c`, the second splat runs over the result of the first one.
            let Some(name) = name else { return self.for_each_item(&value, rest).or(self.follow(&value, rest)) };
            value = self.select(&value, name);
            names = rest;
        }
        value
    }
}
