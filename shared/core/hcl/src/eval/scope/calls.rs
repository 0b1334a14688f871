//! Calls of functions. `try`, `lookup`, `merge` and `concat` pass on parts of their arguments, and each part keeps its
//! own origins. The result of any other function has the origins of all arguments.

use std::rc::Rc;

use super::{EvalContext, EvalScope};
use crate::eval::conversion::{Conversion, widen};
use crate::eval::functions::{self, unknown_result};
use crate::eval::value::{AbstractValue, ValueShape};
use crate::syntax::{Expression, FunctionCall};

/// The length beyond which `concat` forgets the order of items. Chained locals can grow a list exponentially.
const MAX_CONCATENATED_ITEMS: usize = 10_000;

impl<C: EvalContext> EvalScope<C> {
    pub(super) fn evaluate_call(&self, call: &FunctionCall) -> AbstractValue {
        if call.name == "try" && !call.expands {
            return self.evaluate_try(&call.arguments);
        }

        let mut arguments = self.evaluate_all(&call.arguments);
        if call.expands
            && let Some(list) = arguments.pop()
        {
            match list.items() {
                Some(items) => arguments.extend(items.into_iter().map(|item| self.track_failure(item))),
                None => return self.call_with_unknown_arity(call, arguments, list),
            }
        }

        self.call_function(call, &arguments)
    }

    fn call_function(&self, call: &FunctionCall, arguments: &[AbstractValue]) -> AbstractValue {
        if let Some(result) = C::call(self, call, arguments).or_else(|| self.call_selector(&call.name, arguments)) {
            return result;
        }

        let result = functions::call(&call.name, arguments, C::LIMITS.concatenation);
        if result.can_fail {
            self.can_fail.set(true);
        }

        result.value.with_origins(self.record_uses(arguments)).with_origins(self.context.function_origin(call))
    }

    /// Evaluates `name(arguments, list...)`, where the length of `list` is unknown.
    fn call_with_unknown_arity(
        &self,
        call: &FunctionCall,
        mut arguments: Vec<AbstractValue>,
        list: AbstractValue,
    ) -> AbstractValue {
        self.can_fail.set(true);
        let origins = self.record_uses(arguments.iter().chain([&list]));

        let result = match call.name.as_str() {
            "merge" => {
                // Null adds no field, so each field of an item is optional.
                arguments.push(list.any_item().or(AbstractValue::null()));
                self.merge(&arguments)
            }
            "concat" => {
                arguments.push(list.any_item());
                functions::call("concat", &arguments, C::LIMITS.concatenation).value
            }
            _ => {
                arguments.push(list);
                unknown_result(&arguments)
            }
        };

        result.with_origins(origins).with_origins(self.context.function_origin(call))
    }

    /// Evaluates `try` as the union of its arguments, up to the first one that is certain to succeed.
    fn evaluate_try(&self, arguments: &[Expression]) -> AbstractValue {
        let mut result = AbstractValue::failure();
        let mut has_succeeded = false;
        for argument in arguments {
            let attempt = Self { can_fail: Rc::default(), ..self.clone() };
            let value = attempt.evaluate(argument);
            if has_succeeded {
                result = result.with_secrets_of(&value);
            } else {
                result = result.or(value);
                has_succeeded = !attempt.can_fail.get();
            }
        }

        if !has_succeeded {
            self.can_fail.set(true);
        }
        result
    }

    /// Calls a function that selects parts of its arguments, so that each part keeps its own origins.
    fn call_selector(&self, name: &str, arguments: &[AbstractValue]) -> Option<AbstractValue> {
        match (name, arguments) {
            ("merge", _) => Some(self.merge(arguments)),
            ("lookup", [map, key]) => Some(self.lookup(map, key, &AbstractValue::failure())),
            ("lookup", [map, key, default]) => Some(self.lookup(map, key, default)),
            ("concat", [_, ..]) => self.concat(arguments),
            _ => None,
        }
    }

    fn merge(&self, arguments: &[AbstractValue]) -> AbstractValue {
        if !arguments.iter().all(AbstractValue::is_object) {
            self.can_fail.set(true);
        }

        let Some((first, others)) = arguments.split_first() else { return AbstractValue::object([]) };
        // Merging with an absent value turns null into an empty object.
        let first = first.merge(&AbstractValue::failure());
        others.iter().fold(first, |all, next| all.merge(next))
    }

    fn lookup(&self, map: &AbstractValue, key: &AbstractValue, default: &AbstractValue) -> AbstractValue {
        let is_object = map.is_object() && map.is_literal();
        if !is_object {
            self.can_fail.set(true);
        }

        // A map converts the default to the type of its items.
        let default = if is_object { default.clone() } else { widen(default, Conversion::AnyType) };
        let Some(name) = key.to_exact_string() else {
            return self.index(map, key).or(default.clone()).with_origins(self.record_uses([&default]));
        };

        // A missing field is not an error here.
        let found = Self { can_fail: Rc::default(), ..self.clone() }.index(map, key);
        if map.is_certain_to_have(&name) {
            return found.with_secrets_of(&default);
        }
        if default.is_failure() {
            self.can_fail.set(true);
        }
        found.or(default)
    }

    fn concat(&self, arguments: &[AbstractValue]) -> Option<AbstractValue> {
        let lists: Vec<Vec<AbstractValue>> = arguments.iter().map(AbstractValue::items).collect::<Option<_>>()?;
        if lists.iter().map(Vec::len).sum::<usize>() > MAX_CONCATENATED_ITEMS {
            return None;
        }
        if arguments.iter().any(AbstractValue::is_literal) {
            return Some(AbstractValue::tuple(lists.concat()));
        }

        // The items of lists get one type, unlike those of tuples.
        self.can_fail.set(true);
        let items = lists.iter().flatten().map(|item| widen(item, Conversion::ListToSet));
        Some(ValueShape::Tuple(items.collect()).into())
    }
}
