//! Conversions: to the type of a variable, and to a type that several values share.

use super::scope::ExactScope;
use super::value::ExactValue::{Failed, Null, Unknown};
use super::value::{ExactValue, Form, Scalar, ScalarKind};
use crate::syntax::Expression;

impl ExactScope<'_> {
    /// Converts `value` to a type that also fits `others`, as a conditional does.
    pub(super) fn unify(&self, value: &ExactValue, others: &[ExactValue]) -> Option<ExactValue> {
        let tight_kind = |one: &ExactValue| one.scalar().filter(|one| !one.is_loose).map(|one| one.kind);
        if tight_kind(value).is_some() && others.iter().all(|other| tight_kind(other) == tight_kind(value)) {
            return Some(value.clone());
        }

        let fits_string = |other: &ExactValue| other.is_string() || matches!(other, Null { is_scalar: true, .. });
        if value.is_string() && others.iter().all(fits_string) {
            return Some(value.clone());
        }

        // Some types have nothing in common.
        self.doubt();
        let is_list = |one: &ExactValue| one.as_list().is_some_and(|list| list.form == Form::List);
        self.charged(match value {
            ExactValue::List(list) if is_list(value) && others.iter().all(is_list) => {
                ExactValue::list(list.loose_items(), Form::List, list.is_ordered).secret_if(value.is_secret())
            }
            _ => value.loosen(),
        })
    }

    /// Gives the items of a collection one type.
    pub(super) fn unify_items(&self, items: &[ExactValue]) -> Vec<ExactValue> {
        if items.iter().all(ExactValue::is_string) {
            return items.to_vec();
        }
        self.doubt();
        items.iter().map(ExactValue::loosen).collect()
    }

    /// Converts `value` to a variable's type constraint, and fills in the defaults of optional attributes.
    pub fn convert(&self, value: &ExactValue, constraint: &Expression) -> ExactValue {
        self.context
            .budget()
            .descend(|| self.decided(self.convert_node(value, constraint)?, value.is_secret()))
            .unwrap_or(Unknown)
    }

    fn convert_node(&self, value: &ExactValue, constraint: &Expression) -> Option<ExactValue> {
        let any = Expression::Variable("any".to_owned());
        let (name, inner) = match constraint {
            Expression::Variable(name) => (name.as_str(), &any),
            Expression::Call(call) => (call.name.as_str(), call.arguments.first()?),
            _ => return None,
        };
        if matches!(value, Null { .. }) && name != "any" {
            return Some(Null { is_scalar: matches!(name, "string" | "number" | "bool"), is_secret: false });
        }
        if name == "any" || matches!(value, Unknown | Failed) {
            return Some(value.clone());
        }

        let convert_all = |items: Vec<&ExactValue>| {
            let mut has_any = false;
            inner.visit(&mut |part| has_any |= *part == any);
            let items = Vec::from_iter(items.into_iter().map(|item| self.convert(item, inner)));
            if has_any { self.unify_items(&items) } else { items }
        };
        match (name, inner) {
            ("string" | "number" | "bool", _) => to_scalar(value, name),
            ("list", _) => {
                let list = value.as_list()?;
                self.charged(ExactValue::list(convert_all(list.items.iter().collect()), Form::List, list.is_ordered))
            }
            ("set", _) => self.charged(to_set(convert_all(value.as_list()?.items.iter().collect()))),
            ("map", _) => {
                let fields = value.as_map()?;
                self.charged(ExactValue::map(fields.keys().cloned().zip(convert_all(fields.values().collect()))))
            }
            ("tuple", Expression::Array(constraints)) => {
                let items = value.as_list()?.ordered().filter(|items| items.len() == constraints.len())?;
                Some(ExactValue::tuple(items.iter().zip(constraints).map(|(item, one)| self.convert(item, one))))
            }
            ("object", Expression::Object(attributes)) => {
                let field = |(key, constraint): &(Expression, Expression)| {
                    let key = self.evaluate_key(key);
                    Some((key.plain()?.to_owned(), self.convert_field(&self.index(value, &key)?, constraint)?))
                };
                Option::<Vec<_>>::from_iter(attributes.iter().map(field)).map(ExactValue::map)
            }
            _ => None,
        }
    }

    fn convert_field(&self, given: &ExactValue, constraint: &Expression) -> Option<ExactValue> {
        let Expression::Call(optional) = constraint else { return Some(self.convert(given, constraint)) };
        if optional.name != "optional" {
            return Some(self.convert(given, constraint));
        }
        let default = || optional.arguments.get(1).map_or(ExactValue::NULL, |default| self.evaluate(default));
        let value = if matches!(given, Failed | Null { .. }) { default() } else { given.clone() };
        self.decided(self.convert(&value, optional.arguments.first()?), given.is_secret())
    }
}

/// Converts a scalar to the type with this name.
pub(super) fn to_scalar(value: &ExactValue, name: &str) -> Option<ExactValue> {
    let scalar = value.scalar()?;
    let converted = match name {
        "string" => {
            let (kind, is_loose) = (ScalarKind::String, scalar.is_document());
            return Some(ExactValue::Scalar(Scalar { kind, is_loose, ..scalar.clone() }));
        }
        "number" => ExactValue::from_digits(value.plain()?),
        _ if scalar.kind == ScalarKind::Number => return None,
        _ => ExactValue::from_bool(value.to_bool()?),
    };
    Some(converted.secret_if(value.has_secret()))
}

/// Makes a set of items that have one type. Only strings have an order that is known here.
pub(super) fn to_set(mut items: Vec<ExactValue>) -> ExactValue {
    let text = |item: &ExactValue| item.scalar().map(|scalar| scalar.text.clone());
    let are_strings = items.iter().all(ExactValue::is_string);
    // The order tells how a secret compares with its neighbors.
    let is_secret = items.iter().any(ExactValue::is_secret_at_top);
    if are_strings {
        items.sort_by_key(text);
        items.dedup_by_key(|item| text(item));
    }
    let is_ordered = are_strings && items.iter().all(|item| item.plain().is_some());
    ExactValue::list(items, Form::Set, is_ordered).secret_if(is_secret)
}
