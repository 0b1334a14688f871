//! `for` expressions.

use std::collections::BTreeSet;

use super::{Context, Scope};
use crate::evaluator::value::{Object, Shape, Value};
use crate::hcl::syntax::For;

impl<C: Context> Scope<C> {
    /// The scope of the body of a loop, for all of its passes at once.
    pub(crate) fn in_any_pass(&self, each: &For, collection: &Value) -> Self {
        let origins = self.used([collection]);
        let key = each.key_name.clone().map(|name| (name, collection.any_key().with(origins.clone())));
        let item = (each.value_name.clone(), collection.any_item().with(origins));
        self.with(key.into_iter().chain([item]))
    }

    /// The scope of each pass, if their number is known and within the bounds.
    fn in_each_pass(&self, each: &For, collection: &Value) -> Option<Vec<Self>> {
        let length = match collection.only()? {
            Shape::Tuple(items) => items.len(),
            Shape::Object(object) if object.is_closed() => object.entries().count(),
            _ => return None,
        };
        let passes = self.passes.saturating_mul(length.max(1));
        if passes > C::BOUNDS.loop_passes {
            return None;
        }
        let in_pass = |(key, item): (Value, Value)| {
            let key = each.key_name.clone().map(|name| (name, key));
            Self { passes, ..self.with(key.into_iter().chain([(each.value_name.clone(), item)])) }
        };
        Some(collection.entries().into_iter().map(in_pass).collect())
    }

    pub(super) fn for_loop(&self, each: &For) -> Value {
        let collection = self.value(&each.collection);
        let passes = self.in_each_pass(each, &collection);
        let mut is_exact = passes.is_some() && !each.groups;
        let mut origins = collection.origins().clone();
        let mut keys = Vec::new();
        let mut items = Vec::new();
        for scope in passes.unwrap_or_else(|| vec![self.in_any_pass(each, &collection)]) {
            if let Some(condition) = &each.condition {
                let condition = scope.value(condition);
                origins.extend(self.used([&condition]));
                match condition.flag() {
                    Some(true) => {}
                    Some(false) => continue,
                    None => is_exact = false,
                }
            }
            keys.extend(each.key.as_ref().map(|key| scope.value(key)));
            items.push(scope.value(&each.value));
        }

        // The engine refuses a repeated key. It also tries the condition before the first pass, with unknown names.
        let names: BTreeSet<String> = keys.iter().filter_map(Value::exact).collect();
        if !is_exact || names.len() < keys.len() || each.condition.is_some() && collection.entries().is_empty() {
            self.can_fail.set(true);
        }
        if !is_exact {
            origins.extend(self.used(keys.iter().chain(&items)));
        }
        let result = match (&each.key, is_exact) {
            (None, true) => Value::tuple(items),
            (None, false) => Value::list_of(items.into_iter().collect()),
            (Some(_), true) => self.object_of(keys.into_iter().zip(items).collect()),
            (Some(_), false) => {
                let any_group = Value::list_of(items.iter().cloned().collect());
                let mut object = Object::default();
                for (key, item) in keys.iter().zip(&items) {
                    object.insert_optional(key, if each.groups { &any_group } else { item });
                }
                Value::literal_object(object)
            }
        };
        result.with(origins)
    }
}
