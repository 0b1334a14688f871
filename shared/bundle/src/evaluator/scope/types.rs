//! The conversion of a variable's value to its declared type.

use super::{Context, Scope};
use crate::evaluator::conversion::{Conversion, to_bool, to_number, to_set, to_string, widened};
use crate::evaluator::functions::unknown_result;
use crate::evaluator::value::{Object, Shape, Value};
use crate::hcl::syntax::Expression;

impl<C: Context> Scope<C> {
    /// `value` as the variable with this `type` has it, with the defaults of optional attributes.
    pub(crate) fn typed(&self, value: &Value, kind: Option<&Expression>) -> Value {
        match kind {
            Some(Expression::Variable(name)) if name == "string" => to_string(value),
            Some(Expression::Variable(name)) if name == "number" => to_number(value),
            Some(Expression::Variable(name)) if name == "bool" => to_bool(value),
            Some(Expression::Variable(name)) if name != "any" => widened(value, Conversion::ListIntoSet),
            Some(Expression::Call(kind)) => {
                let converted = value.map_shapes(|shape| self.collection(shape, &kind.name, kind.arguments.first()));
                if value.can_be_null() { converted.or(Value::null()) } else { converted }
            }
            // The items of `list(any)` get one type, and a number from the environment arrives as a text.
            _ => widened(value, Conversion::ScalarIntoText),
        }
    }

    /// One alternative as `name(inner)`, such as `list(string)`.
    fn collection(&self, shape: &Shape, name: &str, inner: Option<&Expression>) -> Value {
        let value = Value::from(shape.clone());
        let typed = |item: &Value| self.typed(item, inner);
        match (name, inner, shape) {
            (_, _, Shape::Null) => value,
            // The engine parses a text from the command line.
            (_, _, Shape::Text(_)) => unknown_result(&[value]),
            ("object", Some(Expression::Object(attributes)), _) => self.typed_object(&value, attributes),
            ("map", ..) => Value::map(value.as_object().map_values(typed)),
            ("list", _, Shape::Tuple(items)) => Shape::Tuple(items.iter().map(typed).collect()).into(),
            ("set", _, Shape::Tuple(items)) => to_set(&Shape::Tuple(items.iter().map(typed).collect()).into()),
            ("tuple", Some(Expression::Array(kinds)), Shape::Tuple(items)) => {
                Value::tuple(items.iter().zip(kinds).map(|(item, kind)| self.typed(item, Some(kind))))
            }
            ("list", ..) => Value::list_of(typed(&value.any_item())),
            ("set", ..) => Value::set_of(typed(&value.any_item())),
            _ => Value::list_of(widened(&value.any_item(), Conversion::AnyType)),
        }
    }

    fn typed_object(&self, value: &Value, attributes: &[(Expression, Expression)]) -> Value {
        let mut object = Object::default();
        for (key, kind) in attributes {
            let key = self.value(key);
            let Some(name) = key.exact() else { return unknown_result(std::slice::from_ref(value)) };
            let given = self.index(value, &key);
            let field = match kind {
                Expression::Call(optional) if optional.name == "optional" => {
                    let default = optional.arguments.get(1).map_or_else(Value::null, |default| self.value(default));
                    let can_be_absent = !value.is_certain_to_have(&name);
                    let field = if can_be_absent { given.or(Value::null()) } else { given };
                    self.typed(&field.with_default(default), optional.arguments.first())
                }
                kind => self.typed(&given, Some(kind)),
            };
            object.insert(name, field);
        }
        Value::literal_object(object)
    }
}

impl Value {
    /// The value with `default` in place of null.
    pub(crate) fn with_default(self, default: Self) -> Self {
        if !self.can_be_null() {
            return self;
        }
        let given =
            self.map_shapes(|shape| if matches!(shape, Shape::Null) { Self::failure() } else { shape.clone().into() });
        given.or(default)
    }
}
