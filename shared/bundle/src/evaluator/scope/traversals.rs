//! References, indexes and splats.

use super::{Context, Reference, Scope};
use crate::evaluator::functions::unknown_result;
use crate::evaluator::number::Number;
use crate::evaluator::value::{MOST_KEYS, Shape, Value};
use crate::hcl::syntax::Expression;

/// Each further splat doubles the work.
const MOST_SPLATS: usize = 3;

impl<C: Context> Scope<C> {
    /// A key that is `None` is a splat.
    pub(super) fn traversal(&self, start: &Expression, keys: &[Option<Expression>], offset: Option<usize>) -> Value {
        let mut keys = keys;
        let mut value = match start {
            Expression::Variable(name) => match self.names.get(name) {
                Some(value) => value.clone(),
                None => {
                    let names: Vec<&str> = keys.iter().map_while(|key| key.as_ref()?.as_str()).collect();
                    let resolved = self.context.resolve(&Reference { name, keys: &names, offset });
                    keys = keys.get(resolved.used_keys..).unwrap_or_default();
                    resolved.value
                }
            },
            other => self.value(other),
        };
        while let Some((key, rest)) = keys.split_first() {
            let Some(key) = key else { return self.splat(&value, rest) };
            value = self.index(&self.checked(value), &self.value(key));
            keys = rest;
        }
        value
    }

    /// `whole[key]`
    pub(crate) fn index(&self, whole: &Value, key: &Value) -> Value {
        let keys = key.possible_texts();
        let names: Option<Vec<&str>> = keys.iter().map(|key| key.exact()).collect();
        let part: Value = match names {
            Some(names) if names.len() <= MOST_KEYS => names.into_iter().map(|name| self.part(whole, name)).collect(),
            _ => whole.any_item(),
        };
        match key.exact() {
            Some(_) => part.with(key.all_origins()),
            None => {
                self.can_fail.set(true);
                part.with(self.used([whole, key]))
            }
        }
    }

    /// A field or an item.
    fn part(&self, whole: &Value, key: &str) -> Value {
        let part = whole.map_shapes(|shape| match shape {
            Shape::Unknown(gap) => Value::unknown_of(*gap),
            Shape::Object(object) => {
                if !object.is_certain_to_have(key) {
                    self.can_fail.set(true);
                }
                object.field(key)
            }
            Shape::Block(block) => self.context.attribute(block, key),
            Shape::Tuple(items) => match Number::parse(key) {
                Some(number) => {
                    let item = number.as_str().parse().ok().and_then(|position: usize| items.get(position));
                    item.cloned().unwrap_or_else(Value::failure)
                }
                // The engines read further forms of numbers.
                None if key.contains(|letter: char| letter.is_ascii_digit()) => {
                    self.can_fail.set(true);
                    items.iter().cloned().collect()
                }
                None => Value::failure(),
            },
            Shape::List(item) => item.clone(),
            Shape::Null | Shape::Bool(_) | Shape::Number(_) | Shape::Text(_) | Shape::Set { .. } => Value::failure(),
        });
        if !whole.shapes().iter().any(|shape| matches!(shape, Shape::Unknown(_))) {
            return part;
        }
        // Of all outputs of a dependency, only this one is needed.
        if self.is_chosen {
            self.context.note_use(whole.origins(), Some(key));
        }
        part.without_outputs()
    }

    /// `whole[*]` with the keys behind it. The syntax tree has the same form for `whole.*`, which takes only the names behind it:
    /// `a[*].b[0]` has the first item of each `b`, and `a.*.b[0]` is the first `b`.
    fn splat(&self, whole: &Value, keys: &[Option<Expression>]) -> Value {
        self.can_fail.set(true);
        let is_name = |key: &Expression| {
            key.as_str().is_some_and(|name| !name.starts_with(|first: char| !first.is_alphabetic() && first != '_'))
        };
        let splats = 1 + keys.iter().filter(|key| key.is_none()).count();
        if splats > MOST_SPLATS || !keys.iter().flatten().all(is_name) {
            let keys: Vec<Value> = keys.iter().flatten().map(|key| self.value(key)).collect();
            return unknown_result(std::slice::from_ref(whole)).with(self.used(keys.iter().chain([whole])));
        }
        let names: Vec<Option<&str>> = keys.iter().map(|key| key.as_ref()?.as_str()).collect();
        self.for_each_item(whole, &names).with(self.used([whole]))
    }

    fn for_each_item(&self, whole: &Value, names: &[Option<&str>]) -> Value {
        whole.map_shapes(|shape| match shape {
            Shape::Null => Shape::Tuple([].into()).into(),
            Shape::Tuple(items) => Shape::Tuple(items.iter().map(|item| self.follow(item, names)).collect()).into(),
            Shape::List(item) | Shape::Set { item, .. } => Value::list_of(self.follow(item, names)),
            Shape::Unknown(_) => Value::list_of(self.follow(&shape.clone().into(), names)),
            single => Shape::Tuple([self.follow(&single.clone().into(), names)].into()).into(),
        })
    }

    fn follow(&self, item: &Value, names: &[Option<&str>]) -> Value {
        let mut value = item.clone();
        let mut names = names;
        while let Some((name, rest)) = names.split_first() {
            // In `a.*.b[*].c`, the second splat runs over the result of the first one.
            let Some(name) = name else { return self.for_each_item(&value, rest).or(self.follow(&value, rest)) };
            value = self.part(&value, name);
            names = rest;
        }
        value
    }
}
