//! Calls of functions. `try`, `lookup`, `merge` and `concat` pass on parts of their arguments, and each part keeps its own origins.
//! The result of any other function has the origins of all arguments.

use std::rc::Rc;

use super::{Context, Scope};
use crate::evaluator::conversion::{Conversion, widened};
use crate::evaluator::functions::{self, unknown_result};
use crate::evaluator::value::{Shape, Value};
use crate::hcl::syntax::{Call, Expression};

/// Local values can double a list again and again. Of a longer one, the order of the items is not kept.
const MOST_CONCATENATED_ITEMS: usize = 10_000;

impl<C: Context> Scope<C> {
    pub(super) fn call(&self, call: &Call) -> Value {
        if call.name == "try" && !call.expands {
            return self.first_success(&call.arguments);
        }
        let mut arguments = self.values(&call.arguments);
        if call.expands
            && let Some(list) = arguments.pop()
        {
            match list.items() {
                Some(items) => arguments.extend(items.into_iter().map(|item| self.checked(item))),
                None => return self.call_with_any_number(call, arguments, list),
            }
        }
        self.result(call, &arguments)
    }

    fn result(&self, call: &Call, arguments: &[Value]) -> Value {
        if let Some(result) = C::call(self, call, arguments).or_else(|| self.selected(&call.name, arguments)) {
            return result;
        }
        let outcome = functions::call(&call.name, arguments, C::BOUNDS.concatenation);
        if outcome.can_fail {
            self.can_fail.set(true);
        }
        outcome.value.with(self.used(arguments)).with(self.context.origin_of_function(call))
    }

    /// `name(arguments, list...)`, where the length of `list` is not known.
    fn call_with_any_number(&self, call: &Call, mut arguments: Vec<Value>, list: Value) -> Value {
        self.can_fail.set(true);
        let origins = self.used(arguments.iter().chain([&list]));
        let result = match call.name.as_str() {
            "merge" => {
                // Null adds no field, so each field of an item is optional.
                arguments.push(list.any_item().or(Value::null()));
                self.merge(&arguments)
            }
            "concat" => {
                arguments.push(list.any_item());
                functions::call("concat", &arguments, C::BOUNDS.concatenation).value
            }
            _ => {
                arguments.push(list);
                unknown_result(&arguments)
            }
        };
        result.with(origins).with(self.context.origin_of_function(call))
    }

    /// `try`: all arguments up to the first one that is certain to succeed.
    fn first_success(&self, arguments: &[Expression]) -> Value {
        let mut result = Value::failure();
        let mut has_succeeded = false;
        for argument in arguments {
            let attempt = Self { can_fail: Rc::default(), ..self.clone() };
            let value = attempt.value(argument);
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

    fn selected(&self, name: &str, arguments: &[Value]) -> Option<Value> {
        match (name, arguments) {
            ("merge", _) => Some(self.merge(arguments)),
            ("lookup", [map, key]) => Some(self.lookup(map, key, &Value::failure())),
            ("lookup", [map, key, default]) => Some(self.lookup(map, key, default)),
            ("concat", [_, ..]) => self.concat(arguments),
            _ => None,
        }
    }

    fn merge(&self, arguments: &[Value]) -> Value {
        if !arguments.iter().all(Value::is_object) {
            self.can_fail.set(true);
        }
        let Some((first, others)) = arguments.split_first() else { return Value::object([]) };
        // The first argument is merged with nothing, which makes an object of null.
        let first = first.overridden(&Value::failure());
        others.iter().fold(first, |all, next| all.overridden(next))
    }

    fn lookup(&self, map: &Value, key: &Value, default: &Value) -> Value {
        let is_object = map.is_object() && map.is_literal();
        if !is_object {
            self.can_fail.set(true);
        }
        // A map converts the default to the type of its items.
        let default = if is_object { default.clone() } else { widened(default, Conversion::AnyType) };
        let Some(name) = key.exact() else {
            return self.index(map, key).or(default.clone()).with(self.used([&default]));
        };
        // An absent field is no failure here.
        let found = Self { can_fail: Rc::default(), ..self.clone() }.index(map, key);
        if map.is_certain_to_have(&name) {
            return found.with_secrets_of(&default);
        }
        if default.is_failure() {
            self.can_fail.set(true);
        }
        found.or(default)
    }

    fn concat(&self, arguments: &[Value]) -> Option<Value> {
        let lists: Vec<Vec<Value>> = arguments.iter().map(Value::items).collect::<Option<_>>()?;
        if lists.iter().map(Vec::len).sum::<usize>() > MOST_CONCATENATED_ITEMS {
            return None;
        }
        if arguments.iter().any(Value::is_literal) {
            return Some(Value::tuple(lists.concat()));
        }
        // The items of lists get one type, unlike those of tuples.
        self.can_fail.set(true);
        let items = lists.iter().flatten().map(|item| widened(item, Conversion::ListIntoSet));
        Some(Shape::Tuple(items.collect()).into())
    }
}
