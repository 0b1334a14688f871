//! The conversion of a variable's value to its declared type.

use super::{EvalContext, EvalScope};
use crate::eval::conversion::{Conversion, to_bool, to_number, to_set, to_string, widen};
use crate::eval::functions::unknown_result;
use crate::eval::value::{AbstractValue, PartialObject, Symbol, ValueShape};
use crate::syntax::Expression;

impl<C: EvalContext> EvalScope<C> {
    /// Converts `value` to a variable's type constraint, and fills in the defaults of optional attributes.
    pub fn convert_to_type(&self, value: &AbstractValue, constraint: Option<&Expression>) -> AbstractValue {
        if let (Some(symbol), Some(constraint)) = (value.symbol(), constraint)
            && !has_optional_default(constraint)
        {
            // A collection type can drop fields and reorder items, and `any` inside one converts them.
            let is_intact = symbol.is_intact
                && matches!(constraint, Expression::Variable(name) if matches!(name.as_str(), "string" | "number" | "bool"));
            return AbstractValue::from_symbol(Symbol { is_intact, ..symbol }).with_origins(value.origins().clone());
        }

        match constraint {
            Some(Expression::Variable(name)) if name == "string" => to_string(value),
            Some(Expression::Variable(name)) if name == "number" => to_number(value),
            Some(Expression::Variable(name)) if name == "bool" => to_bool(value),
            Some(Expression::Variable(name)) if name != "any" => widen(value, Conversion::ListToSet),
            Some(Expression::Call(constraint)) => {
                let converted = value
                    .map_shapes(|shape| self.convert_collection(shape, &constraint.name, constraint.arguments.first()));
                if value.can_be_null() { converted.or(AbstractValue::null()) } else { converted }
            }
            // The items of `list(any)` get one type, and a number from the environment arrives as a string.
            _ => widen(value, Conversion::ScalarToString),
        }
    }

    /// Converts one alternative to the type `name(inner)`, such as `list(string)`.
    fn convert_collection(&self, shape: &ValueShape, name: &str, inner: Option<&Expression>) -> AbstractValue {
        let value = AbstractValue::from(shape.clone());
        let convert_item = |item: &AbstractValue| self.convert_to_type(item, inner);

        match (name, inner, shape) {
            (_, _, ValueShape::Null) => value,
            // The engine parses a string from the command line.
            (_, _, ValueShape::String(_)) => unknown_result(&[value]),
            ("object", Some(Expression::Object(attributes)), _) => self.convert_object(&value, attributes),
            ("map", ..) => AbstractValue::map(value.to_object().map_values(convert_item)),
            ("list", _, ValueShape::Tuple(items)) => ValueShape::Tuple(items.iter().map(convert_item).collect()).into(),
            ("set", _, ValueShape::Tuple(items)) => {
                to_set(&ValueShape::Tuple(items.iter().map(convert_item).collect()).into())
            }
            ("tuple", Some(Expression::Array(constraints)), ValueShape::Tuple(items)) => AbstractValue::tuple(
                items.iter().zip(constraints).map(|(item, constraint)| self.convert_to_type(item, Some(constraint))),
            ),
            ("list", ..) => AbstractValue::list(convert_item(&value.any_item())),
            ("set", ..) => AbstractValue::set(convert_item(&value.any_item())),
            _ => AbstractValue::list(widen(&value.any_item(), Conversion::AnyType)),
        }
    }

    fn convert_object(&self, value: &AbstractValue, attributes: &[(Expression, Expression)]) -> AbstractValue {
        let mut object = PartialObject::default();
        for (key, constraint) in attributes {
            let key = self.evaluate(key);
            let Some(name) = key.to_exact_string() else { return unknown_result(std::slice::from_ref(value)) };

            let given = self.index(value, &key);
            let field = match constraint {
                Expression::Call(optional) if optional.name == "optional" => {
                    let default =
                        optional.arguments.get(1).map_or_else(AbstractValue::null, |default| self.evaluate(default));
                    let can_be_absent = !value.is_certain_to_have(&name);
                    let field = if can_be_absent { given.or(AbstractValue::null()) } else { given };
                    self.convert_to_type(&field.with_default(default), optional.arguments.first())
                }
                constraint => self.convert_to_type(&given, Some(constraint)),
            };
            object.insert(name, field);
        }

        AbstractValue::literal_object(object)
    }
}

/// Whether a type constraint replaces null with a default, at any depth.
pub fn has_optional_default(constraint: &Expression) -> bool {
    let mut found = false;
    constraint.visit(&mut |part| {
        found |= matches!(part, Expression::Call(call) if call.name == "optional" && call.arguments.len() > 1);
    });
    found
}

impl AbstractValue {
    /// Replaces null with `default`.
    pub fn with_default(self, default: Self) -> Self {
        if !self.can_be_null() {
            return self;
        }

        let given = self
            .map_shapes(|shape| if matches!(shape, ValueShape::Null) { Self::failure() } else { shape.clone().into() });
        given.or(default)
    }
}
