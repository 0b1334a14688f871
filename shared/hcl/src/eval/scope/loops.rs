//! `for` expressions.

use std::collections::BTreeSet;

use super::{EvalContext, EvalScope};
use crate::eval::value::{AbstractValue, PartialObject, ValueShape};
use crate::syntax::ForExpression;

impl<C: EvalContext> EvalScope<C> {
    /// The scope of the body of a loop, for all of its passes at once.
    pub fn for_any_iteration(&self, each: &ForExpression, collection: &AbstractValue) -> Self {
        let origins = self.record_uses([collection]);
        let key = each.key_name.clone().map(|name| (name, collection.any_key().with_origins(origins.clone())));
        let item = (each.value_name.clone(), collection.any_item().with_origins(origins));
        self.with_bindings(key.into_iter().chain([item]))
    }

    /// The scope of each pass, if their number is known and within the bounds.
    fn unroll(&self, each: &ForExpression, collection: &AbstractValue) -> Option<Vec<Self>> {
        let length = match collection.single_shape()? {
            ValueShape::Tuple(items) => items.len(),
            ValueShape::Object(object) if object.is_closed() => object.entries().count(),
            _ => return None,
        };
        let passes = self.passes.saturating_mul(length.max(1));
        if passes > C::LIMITS.max_loop_iterations {
            return None;
        }
        let in_pass = |(key, item): (AbstractValue, AbstractValue)| {
            let key = each.key_name.clone().map(|name| (name, key));
            Self { passes, ..self.with_bindings(key.into_iter().chain([(each.value_name.clone(), item)])) }
        };
        Some(collection.entries().into_iter().map(in_pass).collect())
    }

    pub(super) fn evaluate_for(&self, each: &ForExpression) -> AbstractValue {
        let collection = self.evaluate(&each.collection);
        let passes = self.unroll(each, &collection);
        let mut is_exact = passes.is_some() && !each.groups;
        let mut origins = collection.origins().clone();
        let mut keys = Vec::new();
        let mut items = Vec::new();
        for scope in passes.unwrap_or_else(|| vec![self.for_any_iteration(each, &collection)]) {
            if let Some(condition) = &each.condition {
                let condition = scope.evaluate(condition);
                origins.extend(self.record_uses([&condition]));
                match condition.to_bool() {
                    Some(true) => {}
                    Some(false) => continue,
                    None => is_exact = false,
                }
            }
            keys.extend(each.key.as_ref().map(|key| scope.evaluate(key)));
            items.push(scope.evaluate(&each.value));
        }

        // The engine refuses a repeated key. It also tries the condition before the first pass, with unknown names.
        let names: BTreeSet<String> = keys.iter().filter_map(AbstractValue::to_exact_string).collect();
        if !is_exact || names.len() < keys.len() || each.condition.is_some() && collection.entries().is_empty() {
            self.can_fail.set(true);
        }
        if !is_exact {
            origins.extend(self.record_uses(keys.iter().chain(&items)));
        }
        let result = match (&each.key, is_exact) {
            (None, true) => AbstractValue::tuple(items),
            (None, false) => AbstractValue::list(items.into_iter().collect()),
            (Some(_), true) => self.build_object(keys.into_iter().zip(items).collect()),
            (Some(_), false) => {
                let any_group = AbstractValue::list(items.iter().cloned().collect());
                let mut object = PartialObject::default();
                for (key, item) in keys.iter().zip(&items) {
                    object.insert_optional(key, if each.groups { &any_group } else { item });
                }
                AbstractValue::literal_object(object)
            }
        };
        result.with_origins(origins)
    }
}
