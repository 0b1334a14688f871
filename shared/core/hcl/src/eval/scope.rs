//! Evaluates expressions in a scope. A result carries the origins of every value that can influence it.

mod calls;
mod loops;
mod traversals;
mod types;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;

use crate::eval::conversion::{are_equal, have_same_type, unify_branch};
use crate::eval::functions::Concatenation;
use crate::eval::origin::{OriginSet, ValueOrigin};
use crate::eval::string::Gap;
use crate::eval::value::{AbstractValue, BlockRef, PartialObject, Symbol, ValueShape};
use crate::syntax::{Expression, FunctionCall, Operator};

pub use types::has_optional_default;

/// Limits on the work of an evaluation. Exceeding one loses precision, and is not an error.
pub struct EvalLimits {
    /// The maximum nesting of expressions, including the expressions that they reference.
    pub max_nesting_levels: usize,
    /// The maximum number of iterations to unroll across nested loops. A longer loop is evaluated once, with all items
    /// as alternatives.
    pub max_loop_iterations: usize,
    pub concatenation: Concatenation,
}

/// The static prefix of a reference: `local.sizes[var.stage]` has the name `local` and the key `sizes`.
pub struct ReferencePrefix<'e> {
    pub name: &'e str,
    /// The leading keys that are identifiers or string literals.
    pub keys: &'e [&'e str],
    /// The byte offset of the reference in its file, unless it is a bare name.
    pub offset: Option<usize>,
}

/// The value of a reference's name and of its first `used_keys` keys.
pub struct ResolvedPrefix {
    pub value: AbstractValue,
    pub used_keys: usize,
}

/// Supplies the evaluator with variables, custom functions and limits.
pub trait EvalContext: Clone {
    const LIMITS: EvalLimits;

    /// The current nesting depth, shared by all scopes of an evaluation.
    fn depth(&self) -> &Cell<usize>;

    /// Resolves a reference whose name is not bound by a loop or template.
    fn resolve(&self, reference: &ReferencePrefix<'_>) -> ResolvedPrefix;

    /// Calls a custom function, whose result must carry all its origins. `None` falls back to the built-in functions.
    fn call(_scope: &EvalScope<Self>, _call: &FunctionCall, _arguments: &[AbstractValue]) -> Option<AbstractValue> {
        None
    }

    /// Returns the origin that a non-custom function adds to the origins of its arguments.
    fn function_origin(&self, _call: &FunctionCall) -> Option<ValueOrigin> {
        None
    }

    /// Evaluates an attribute of a [`ValueShape::Block`] that [`Self::resolve`] returned.
    fn attribute(&self, _block: &BlockRef, _name: &str) -> AbstractValue {
        AbstractValue::unknown()
    }

    /// Evaluates a field or an item of a symbol that the context has made.
    fn part_of(&self, _symbol: Symbol, _key: &str) -> AbstractValue {
        AbstractValue::unknown()
    }

    /// Whether a symbol is known to be neither null nor the empty string.
    fn is_never_blank(&self, _symbol: Symbol) -> bool {
        false
    }

    /// Returns the origin that an index into a list adds to the item.
    fn index_origin(&self) -> Option<ValueOrigin> {
        None
    }

    /// Called when a result depends on one field of a value with these origins, or on all of it.
    fn record_use(&self, _origins: &OriginSet, _field: Option<&str>) {}

    /// Called when an expression is unknown because it exceeds [`EvalLimits::max_nesting_levels`].
    fn record_depth_exceeded(&self) {}
}

/// A lexical scope in which expressions are evaluated.
#[derive(Clone)]
pub struct EvalScope<C> {
    pub context: C,
    /// The variables bound by enclosing loops and templates.
    bindings: BTreeMap<String, AbstractValue>,
    /// False in a branch that the engine does not choose.
    is_chosen: bool,
    /// The product of the lengths of the enclosing loops.
    iterations: usize,
    /// Set by each step that is not certain to succeed. `try` reads it.
    can_fail: Rc<Cell<bool>>,
}

impl<C: EvalContext> EvalScope<C> {
    pub fn new(context: C) -> Self {
        Self { context, bindings: BTreeMap::new(), is_chosen: true, iterations: 1, can_fail: Rc::default() }
    }

    /// Returns a child scope with additional variables.
    pub fn with_bindings(&self, bindings: impl IntoIterator<Item = (String, AbstractValue)>) -> Self {
        let mut inner = self.clone();
        inner.bindings.extend(bindings);
        inner
    }

    /// Returns a scope without loop variables, for evaluating a template file.
    pub fn without_bindings(&self) -> Self {
        Self { bindings: BTreeMap::new(), ..self.clone() }
    }

    /// Whether this scope is in a branch that the engine can take.
    pub const fn is_chosen(&self) -> bool {
        self.is_chosen
    }

    /// Returns every value that the engine can compute for `expression`.
    pub fn evaluate(&self, expression: &Expression) -> AbstractValue {
        let depth = self.context.depth().get();
        if depth >= C::LIMITS.max_nesting_levels {
            self.context.record_depth_exceeded();
            return self.track_failure(AbstractValue::unknown());
        }

        self.context.depth().set(depth + 1);
        let value = self.evaluate_node(expression);
        self.context.depth().set(depth);

        self.track_failure(value)
    }

    /// Records that a result is computed from these values, and returns their origins.
    pub fn record_uses<'v>(&self, values: impl IntoIterator<Item = &'v AbstractValue>) -> OriginSet {
        let origins = values.into_iter().flat_map(AbstractValue::all_origins).collect();
        if self.is_chosen {
            self.context.record_use(&origins, None);
        }
        origins
    }

    /// Sets `can_fail` unless `value` is exactly known. The items of a collection are checked only when they are used.
    fn track_failure(&self, value: AbstractValue) -> AbstractValue {
        let is_definite = match value.single_shape() {
            Some(
                ValueShape::Null
                | ValueShape::Bool(_)
                | ValueShape::Number(_)
                | ValueShape::Tuple(_)
                | ValueShape::Object(_),
            ) => true,
            Some(ValueShape::String(text)) => text.as_exact().is_some(),
            _ => value.symbol().is_some_and(|symbol| symbol.is_intact),
        };
        if !is_definite {
            self.can_fail.set(true);
        }
        value
    }

    fn evaluate_all(&self, expressions: &[Expression]) -> Vec<AbstractValue> {
        expressions.iter().map(|expression| self.evaluate(expression)).collect()
    }

    fn evaluate_node(&self, expression: &Expression) -> AbstractValue {
        match expression {
            Expression::Null => AbstractValue::null(),
            Expression::Bool(flag) => AbstractValue::from_bool(*flag),
            Expression::Number(digits) => AbstractValue::from_digits(digits),
            Expression::String(text) => C::LIMITS.concatenation.limit(text.as_str().into()),
            Expression::Template(parts) => self.evaluate_template(parts),
            Expression::Array(items) => AbstractValue::tuple(self.evaluate_all(items)),
            Expression::Object(fields) => self.evaluate_object(fields),
            Expression::Variable(_) => self.evaluate_traversal(expression, &[], None),
            Expression::Traversal(start, keys, offset) => self.evaluate_traversal(start, keys, Some(*offset)),
            Expression::Call(call) => self.evaluate_call(call),
            Expression::Conditional(parts) => self.evaluate_conditional(parts),
            Expression::Operation(operator, operands) => {
                self.evaluate_operation(*operator, &self.evaluate_all(operands))
            }
            Expression::For(each) => self.evaluate_for(each),
        }
    }

    fn evaluate_template(&self, parts: &[Expression]) -> AbstractValue {
        match self.evaluate_all(parts).as_slice() {
            // `"${a}"` is `a`, whatever its type is.
            [only] => only.clone(),
            parts => C::LIMITS.concatenation.concat(parts).with_origins(self.record_uses(parts)),
        }
    }

    fn evaluate_object(&self, fields: &[(Expression, Expression)]) -> AbstractValue {
        let entries = fields.iter().map(|(key, field)| (self.evaluate(key), self.evaluate(field)));
        self.build_object(entries.collect())
    }

    /// Builds an object in which the last duplicate key wins. Each field inherits the origins of its key.
    fn build_object(&self, entries: Vec<(AbstractValue, AbstractValue)>) -> AbstractValue {
        let mut object = PartialObject::default();
        let mut origins = OriginSet::new();
        for (key, field) in entries {
            let field = field.with_origins(self.record_uses([&key]));
            if let Some(name) = key.to_exact_string() {
                object.insert(name, field);
                continue;
            }

            self.can_fail.set(true);
            if key.possible_strings().is_empty() {
                origins.extend(field.all_origins());
            }
            object.insert_optional(&key, &field);
        }

        AbstractValue::literal_object(object).with_origins(origins)
    }

    fn evaluate_conditional(&self, [condition, then, otherwise]: &[Expression; 3]) -> AbstractValue {
        let condition = self.evaluate(condition);

        // The keyword `null` fits any type. Any other null can have a type of its own.
        let has_null = [then, otherwise].contains(&&Expression::Null);
        let convert = |chosen: &AbstractValue, other: &AbstractValue| {
            if has_null || have_same_type(chosen, other) {
                return chosen.clone();
            }
            self.can_fail.set(true);
            unify_branch(chosen, other)
        };

        let result = match condition.to_bool() {
            Some(flag) => {
                let [chosen, other] = if flag { [then, otherwise] } else { [otherwise, then] };
                let other = Self { is_chosen: false, can_fail: Rc::default(), ..self.clone() }.evaluate(other);
                convert(&self.evaluate(chosen), &other).with_secrets_of(&other)
            }
            None => {
                self.can_fail.set(true);
                let then = self.evaluate(then);
                let otherwise = self.evaluate(otherwise);
                convert(&then, &otherwise).or(convert(&otherwise, &then))
            }
        };

        result.with_origins(self.record_uses([&condition]))
    }

    fn evaluate_operation(&self, operator: Operator, operands: &[AbstractValue]) -> AbstractValue {
        let result = match (operator, operands) {
            (Operator::Not, [operand]) => operand.to_bool().map(|flag| !flag),
            (Operator::And, _) => self.evaluate_logical(operands, false),
            (Operator::Or, _) => self.evaluate_logical(operands, true),
            (Operator::Equal, [one, other]) => self.are_equal(one, other),
            (Operator::NotEqual, [one, other]) => self.are_equal(one, other).map(|is_equal| !is_equal),
            (Operator::Compare { ordering, or_equal }, [one, other]) => {
                let integer = |value: &AbstractValue| value.to_exact_string()?.parse::<i64>().ok();
                integer(one)
                    .zip(integer(other))
                    .map(|(one, other)| one.cmp(&other) == ordering || or_equal && one == other)
            }
            _ => None,
        };

        result
            .map_or_else(|| AbstractValue::from_gap(Gap::NoParent), AbstractValue::from_bool)
            .with_origins(self.record_uses(operands))
    }

    fn are_equal(&self, one: &AbstractValue, other: &AbstractValue) -> Option<bool> {
        let differs = |symbol: &AbstractValue, blank: &AbstractValue| {
            symbol.symbol().is_some_and(|symbol| self.context.is_never_blank(symbol))
                && (matches!(blank.single_shape(), Some(ValueShape::Null))
                    || blank.to_exact_string().as_deref() == Some(""))
        };
        if differs(one, other) || differs(other, one) { Some(false) } else { are_equal(one, other) }
    }

    /// Evaluates `&&` or `||`. One operand that equals `decisive` determines the result.
    fn evaluate_logical(&self, operands: &[AbstractValue], decisive: bool) -> Option<bool> {
        let flags: Vec<Option<bool>> = operands.iter().map(AbstractValue::to_bool).collect();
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
