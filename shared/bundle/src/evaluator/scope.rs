//! The value of an expression at one place. Each result has the origins of all that can decide it.

mod calls;
mod loops;
mod traversals;
mod types;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;

use crate::evaluator::conversion::{are_equal, have_same_type, unified};
use crate::evaluator::functions::Concatenation;
use crate::evaluator::origin::{Origin, Origins};
use crate::evaluator::text::Gap;
use crate::evaluator::value::{Block, Object, Shape, Value};
use crate::hcl::syntax::{Call, Expression, Operator};

/// How much work an evaluation may take. Beyond a bound, less is known.
pub(crate) struct Bounds {
    /// The most expressions inside each other, including those that they refer to.
    pub(crate) depth: usize,
    /// The most passes through loops inside each other. A longer loop has one pass, with all items as alternatives.
    pub(crate) loop_passes: usize,
    pub(crate) concatenation: Concatenation,
}

/// The beginning of a reference: `local.sizes[var.stage]` has the name `local` and the key `sizes`.
pub(crate) struct Reference<'e> {
    pub(crate) name: &'e str,
    /// The keys up to the first one that is not written as a name or a text.
    pub(crate) keys: &'e [&'e str],
    /// The byte of its file at which it begins, if anything follows the name.
    pub(crate) offset: Option<usize>,
}

/// The value of the name of a reference and of its first keys.
pub(crate) struct Resolved {
    pub(crate) value: Value,
    pub(crate) used_keys: usize,
}

/// What differs between the users of the evaluator: their names and their own functions.
pub(crate) trait Context: Clone {
    const BOUNDS: Bounds;

    /// The current number of expressions inside each other, which all scopes of an evaluation share.
    fn depth(&self) -> &Cell<usize>;

    fn resolve(&self, reference: &Reference<'_>) -> Resolved;

    /// The result of an own function, with all its origins. `None` leaves the call to the evaluator.
    fn call(_scope: &Scope<Self>, _call: &Call, _arguments: &[Value]) -> Option<Value> {
        None
    }

    /// The origin that any other function adds to those of its arguments.
    fn origin_of_function(&self, _call: &Call) -> Option<Origin> {
        None
    }

    /// An attribute of a [`Shape::Block`] that [`Self::resolve`] has returned.
    fn attribute(&self, _block: &Block, _name: &str) -> Value {
        Value::unknown()
    }

    /// Called when a result depends on one field of a value with these origins, or on all of it.
    fn note_use(&self, _origins: &Origins, _field: Option<&str>) {}

    /// Called when an expression is unknown because of [`Bounds::depth`].
    fn note_too_deep(&self) {}
}

#[derive(Clone)]
pub(crate) struct Scope<C> {
    pub(crate) context: C,
    /// The names of the loops and templates around it.
    names: BTreeMap<String, Value>,
    /// False in a branch that the engine does not choose.
    is_chosen: bool,
    /// The product of the lengths of the loops around it.
    passes: usize,
    /// Set by each step that is not certain to succeed. `try` reads it.
    can_fail: Rc<Cell<bool>>,
}

impl<C: Context> Scope<C> {
    pub(crate) fn new(context: C) -> Self {
        Self { context, names: BTreeMap::new(), is_chosen: true, passes: 1, can_fail: Rc::default() }
    }

    /// The same place with further names.
    pub(crate) fn with(&self, names: impl IntoIterator<Item = (String, Value)>) -> Self {
        let mut inner = self.clone();
        inner.names.extend(names);
        inner
    }

    /// The same place without the names of loops, as a template file has it.
    pub(crate) fn without_names(&self) -> Self {
        Self { names: BTreeMap::new(), ..self.clone() }
    }

    pub(crate) const fn is_chosen(&self) -> bool {
        self.is_chosen
    }

    pub(crate) fn value(&self, expression: &Expression) -> Value {
        let depth = self.context.depth().get();
        if depth >= C::BOUNDS.depth {
            self.context.note_too_deep();
            return self.checked(Value::unknown());
        }
        self.context.depth().set(depth + 1);
        let value = self.evaluate(expression);
        self.context.depth().set(depth);
        self.checked(value)
    }

    /// Notes that a result is computed from these values. Returns their origins.
    pub(crate) fn used<'v>(&self, values: impl IntoIterator<Item = &'v Value>) -> Origins {
        let origins = values.into_iter().flat_map(Value::all_origins).collect();
        if self.is_chosen {
            self.context.note_use(&origins, None);
        }
        origins
    }

    /// A step can fail if it takes or gives a value that is not exactly known. The parts of a collection count when a step takes them.
    fn checked(&self, value: Value) -> Value {
        let is_definite = match value.only() {
            Some(Shape::Null | Shape::Bool(_) | Shape::Number(_) | Shape::Tuple(_) | Shape::Object(_)) => true,
            Some(Shape::Text(text)) => text.exact().is_some(),
            _ => false,
        };
        if !is_definite {
            self.can_fail.set(true);
        }
        value
    }

    fn values(&self, expressions: &[Expression]) -> Vec<Value> {
        expressions.iter().map(|expression| self.value(expression)).collect()
    }

    fn evaluate(&self, expression: &Expression) -> Value {
        match expression {
            Expression::Null => Value::null(),
            Expression::Bool(flag) => Value::boolean(*flag),
            Expression::Number(digits) => Value::number(digits),
            Expression::String(text) => C::BOUNDS.concatenation.text(text.as_str().into()),
            Expression::Template(parts) => self.template(parts),
            Expression::Array(items) => Value::tuple(self.values(items)),
            Expression::Object(fields) => self.object(fields),
            Expression::Variable(_) => self.traversal(expression, &[], None),
            Expression::Traversal(start, keys, offset) => self.traversal(start, keys, Some(*offset)),
            Expression::Call(call) => self.call(call),
            Expression::Conditional(parts) => self.conditional(parts),
            Expression::Operation(operator, operands) => self.operation(*operator, &self.values(operands)),
            Expression::For(each) => self.for_loop(each),
        }
    }

    fn template(&self, parts: &[Expression]) -> Value {
        match self.values(parts).as_slice() {
            // `"${a}"` is `a`, whatever its type is.
            [only] => only.clone(),
            parts => C::BOUNDS.concatenation.of(parts).with(self.used(parts)),
        }
    }

    fn object(&self, fields: &[(Expression, Expression)]) -> Value {
        let entries = fields.iter().map(|(key, field)| (self.value(key), self.value(field)));
        self.object_of(entries.collect())
    }

    /// Of a repeated key, the last one counts. Each field also gets the origins of its key.
    fn object_of(&self, entries: Vec<(Value, Value)>) -> Value {
        let mut object = Object::default();
        let mut origins = Origins::new();
        for (key, field) in entries {
            let field = field.with(self.used([&key]));
            if let Some(name) = key.exact() {
                object.insert(name, field);
                continue;
            }
            self.can_fail.set(true);
            if key.possible_texts().is_empty() {
                origins.extend(field.all_origins());
            }
            object.insert_optional(&key, &field);
        }
        Value::literal_object(object).with(origins)
    }

    fn conditional(&self, [condition, then, otherwise]: &[Expression; 3]) -> Value {
        let condition = self.value(condition);
        // The keyword `null` fits any type. Any other null can have a type of its own.
        let has_null = [then, otherwise].contains(&&Expression::Null);
        let converted = |chosen: &Value, other: &Value| {
            if has_null || have_same_type(chosen, other) {
                return chosen.clone();
            }
            self.can_fail.set(true);
            unified(chosen, other)
        };
        let result = match condition.flag() {
            Some(flag) => {
                let [chosen, other] = if flag { [then, otherwise] } else { [otherwise, then] };
                let other = Self { is_chosen: false, can_fail: Rc::default(), ..self.clone() }.value(other);
                converted(&self.value(chosen), &other).with_secrets_of(&other)
            }
            None => {
                self.can_fail.set(true);
                let then = self.value(then);
                let otherwise = self.value(otherwise);
                converted(&then, &otherwise).or(converted(&otherwise, &then))
            }
        };
        result.with(self.used([&condition]))
    }

    fn operation(&self, operator: Operator, operands: &[Value]) -> Value {
        let result = match (operator, operands) {
            (Operator::Not, [operand]) => operand.flag().map(|flag| !flag),
            (Operator::And, _) => self.logic(operands, false),
            (Operator::Or, _) => self.logic(operands, true),
            (Operator::Equal, [one, other]) => are_equal(one, other),
            (Operator::NotEqual, [one, other]) => are_equal(one, other).map(|is_equal| !is_equal),
            _ => None,
        };
        result.map_or_else(|| Value::unknown_of(Gap::NoParent), Value::boolean).with(self.used(operands))
    }

    /// One operand with the value `decisive` is the result, whatever the others are.
    fn logic(&self, operands: &[Value], decisive: bool) -> Option<bool> {
        let flags: Vec<Option<bool>> = operands.iter().map(Value::flag).collect();
        let has_unknown = flags.contains(&None);
        if has_unknown {
            self.can_fail.set(true);
        }
        if flags.contains(&Some(decisive)) {
            Some(decisive)
        } else if has_unknown {
            None
        } else {
            Some(!decisive)
        }
    }
}
