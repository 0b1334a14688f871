//! `for` expressions.

use std::collections::BTreeSet;

use super::{EvalContext, EvalScope};
use crate::eval::value::{AbstractValue, PartialObject, ValueShape};
use crate::syntax::ForExpression;

impl<C: EvalContext> EvalScope<C> {
    /// Returns one scope for a loop's body that covers all its iterations.
    pub fn for_any_iteration(&self, for_expr: &ForExpression, collection: &AbstractValue) -> Self {
        let origins = self.record_uses([collection]);
        let key = for_expr.key_name.clone().map(|name| (name, collection.any_key().with_origins(origins.clone())));
        let item = (for_expr.value_name.clone(), collection.any_item().with_origins(origins));
        self.with_bindings(key.into_iter().chain([item]))
    }

    /// Returns one scope per iteration, if their count is known and within the limit.
    fn unroll(&self, for_expr: &ForExpression, collection: &AbstractValue) -> Option<Vec<Self>> {
        let length = match collection.single_shape()? {
            ValueShape::Tuple(items) => items.len(),
            ValueShape::Object(object) if object.is_closed() => object.entries().count(),
            _ => return None,
        };
        let iterations = self.iterations.saturating_mul(length.max(1));
        if iterations > C::LIMITS.max_loop_iterations {
            return None;
        }

        let bind_entry = |(key, item): (AbstractValue, AbstractValue)| {
            let key = for_expr.key_name.clone().map(|name| (name, key));
            Self { iterations, ..self.with_bindings(key.into_iter().chain([(for_expr.value_name.clone(), item)])) }
        };
        Some(collection.entries().into_iter().map(bind_entry).collect())
    }

    pub(super) fn evaluate_for(&self, for_expr: &ForExpression) -> AbstractValue {
        let collection = self.evaluate(&for_expr.collection);
        let iterations = self.unroll(for_expr, &collection);
        let mut is_exact = iterations.is_some() && !for_expr.groups;
        let mut origins = collection.origins().clone();

        let mut keys = Vec::new();
        let mut items = Vec::new();
        for scope in iterations.unwrap_or_else(|| vec![self.for_any_iteration(for_expr, &collection)]) {
            if let Some(condition) = &for_expr.condition {
                let condition = scope.evaluate(condition);
                origins.extend(self.record_uses([&condition]));
                match condition.to_bool() {
                    Some(true) => {}
                    Some(false) => continue,
                    None => is_exact = false,
                }
            }
            keys.extend(for_expr.key.as_ref().map(|key| scope.evaluate(key)));
            items.push(scope.evaluate(&for_expr.value));
        }

        // The engine rejects duplicate keys. It also evaluates the condition once before the loop, with unknown
        // variables.
        let names: BTreeSet<String> = keys.iter().filter_map(AbstractValue::to_exact_string).collect();
        if !is_exact || names.len() < keys.len() || for_expr.condition.is_some() && collection.entries().is_empty() {
            self.can_fail.set(true);
        }
        if !is_exact {
            origins.extend(self.record_uses(keys.iter().chain(&items)));
        }

        let result = match (&for_expr.key, is_exact) {
            (None, true) => AbstractValue::tuple(items),
            (None, false) => AbstractValue::list(items.into_iter().collect()),
            (Some(_), true) => self.build_object(keys.into_iter().zip(items).collect()),
            (Some(_), false) => {
                let any_group = AbstractValue::list(items.iter().cloned().collect());
                let mut object = PartialObject::default();
                for (key, item) in keys.iter().zip(&items) {
                    object.insert_optional(key, if for_expr.groups { &any_group } else { item });
                }
                AbstractValue::literal_object(object)
            }
        };
        result.with_origins(origins)
    }
}
