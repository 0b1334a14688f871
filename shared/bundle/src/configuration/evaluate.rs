//! Evaluates simple expressions: constants, variables, local values, templates, lookups and conditions. Everything else is
//! unknown, and so is a result that could depend on the engine's conversion of types.

use std::cell::Cell;
use std::collections::BTreeMap;

use serde_json::Value;

use crate::hcl::syntax::{Expression, Operator};

/// The most expressions that one scope evaluates, because local values can multiply each other.
const STEPS: usize = 20_000;
/// The most expressions inside each other, including local values.
const DEPTH: usize = 32;

/// What names stand for.
pub(crate) struct Scope<'a> {
    /// An object with `var`, `terraform` and so on. What is missing in it is unknown.
    pub(crate) names: Value,
    locals: &'a BTreeMap<String, Expression>,
    steps: Cell<usize>,
}

impl<'a> Scope<'a> {
    pub(crate) const fn new(names: Value, locals: &'a BTreeMap<String, Expression>) -> Self {
        Self { names, locals, steps: Cell::new(STEPS) }
    }

    /// The value of an expression, or `None` if it is unknown.
    pub(crate) fn value(&self, expression: &Expression) -> Option<Value> {
        self.within(expression, DEPTH)
    }

    fn within(&self, expression: &Expression, depth: usize) -> Option<Value> {
        self.steps.set(self.steps.get().checked_sub(1)?);
        let depth = depth.checked_sub(1)?;
        let value = |inner: &Expression| self.within(inner, depth);
        match expression {
            Expression::Null => Some(Value::Null),
            Expression::Bool(flag) => Some((*flag).into()),
            Expression::Number(number) => number.parse::<u64>().ok().map(Value::from),
            Expression::String(text) => Some(text.as_str().into()),
            Expression::Array(items) => items.iter().map(value).collect(),
            Expression::Object(fields) => {
                fields.iter().map(|(key, field)| Some((text(&value(key)?)?, value(field)?))).collect()
            }
            Expression::Template(parts) => self.template(parts, depth),
            Expression::Traversal(start, keys, _) => self.traversal(start, keys, depth),
            Expression::Conditional(parts) => {
                let [condition, then, otherwise] = &**parts;
                value(if value(condition)?.as_bool()? { then } else { otherwise })
            }
            Expression::Operation(operator @ (Operator::Equal | Operator::NotEqual), operands) => {
                let equal = are_equal(&value(operands.first()?)?, &value(operands.last()?)?)?;
                Some((equal == (*operator == Operator::Equal)).into())
            }
            _ => None,
        }
    }

    fn template(&self, parts: &[Expression], depth: usize) -> Option<Value> {
        match parts.iter().map(|part| self.within(part, depth)).collect::<Option<Vec<Value>>>()?.as_slice() {
            // `"${a}"` is `a`, whatever its type is.
            [only] => Some(only.clone()),
            parts => parts.iter().map(text).collect::<Option<String>>().map(Value::from),
        }
    }

    fn traversal(&self, start: &Expression, keys: &[Option<Expression>], depth: usize) -> Option<Value> {
        let mut keys = keys.iter().map(|key| text(&self.within(key.as_ref()?, depth)?));
        let start = match start {
            Expression::Variable(name) if name.as_str() == "local" => {
                self.within(self.locals.get(&keys.next()??)?, depth)?
            }
            Expression::Variable(name) => self.names.get(name.as_str())?.get(keys.next()??)?.clone(),
            other => self.within(other, depth)?,
        };
        let part = keys.try_fold(&start, |whole, key| {
            let part = if whole.is_array() { whole.get(key?.parse::<usize>().ok()?) } else { whole.get(key?) };
            // The type of a variable can have a default for an attribute that is null.
            part.filter(|part| !part.is_null())
        });
        part.cloned()
    }
}

fn text(value: &Value) -> Option<String> {
    value.as_str().map(str::to_owned).or_else(|| value.as_u64().map(|number| number.to_string()))
}

fn are_equal(one: &Value, other: &Value) -> Option<bool> {
    // The engine may have converted any other text to a number or a boolean.
    let is_word = |text: &str| text.parse::<f64>().is_err() && text.parse::<bool>().is_err();
    let is_certain = |value: &Value| value.is_null() || value.as_str().is_some_and(is_word);
    (is_certain(one) || is_certain(other)).then(|| one == other)
}
