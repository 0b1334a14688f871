//! Evaluates the syntax of an expression.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;

use super::value::ExactValue::{Failed, Null, Unknown};
use super::value::{ExactValue, Form, ScalarKind};
use crate::syntax::{Expression, ForExpression, FunctionCall, Operator};

/// Counts the expressions that a reference leads to as well.
const MAX_NESTING_LEVELS: usize = 128;

/// Supplies what an expression refers to.
pub trait ExactContext {
    fn budget(&self) -> &Budget;

    /// Resolves a name and its first `keys`, and says how many of them that took.
    fn resolve(&self, name: &str, keys: &[&str]) -> (ExactValue, usize);

    /// Returns an attribute of an [`ExactValue::Lazy`].
    fn attribute(&self, _id: usize, _name: &str) -> ExactValue {
        Unknown
    }

    /// Parses the file at `path`, which can have holes, if the apply reads the same text.
    fn template(&self, _path: &str) -> Option<Rc<Expression>> {
        None
    }

    /// Called when the expression declares a value sensitive.
    fn record_secret(&self) {}
}

/// The work that is left. Beyond it, every value is unknown.
#[derive(Default)]
pub struct Budget {
    pub steps: Cell<usize>,
    depth: Cell<usize>,
}

impl Budget {
    /// Returns `None` if too few steps are left.
    pub fn spend(&self, steps: usize) -> Option<()> {
        let left = self.steps.get().checked_sub(steps);
        self.steps.set(left.unwrap_or(0));
        left.map(drop)
    }

    /// Runs `work` one level deeper, unless that is too deep.
    pub fn descend(&self, work: impl FnOnce() -> Option<ExactValue>) -> Option<ExactValue> {
        let depth = self.depth.get();
        self.spend(1).filter(|()| depth < MAX_NESTING_LEVELS)?;
        self.depth.set(depth + 1);
        let value = work();
        self.depth.set(depth);
        value
    }
}

/// A lexical scope.
#[derive(Clone)]
pub struct ExactScope<'c> {
    pub(super) context: &'c dyn ExactContext,
    bindings: Rc<BTreeMap<String, ExactValue>>,
    /// A template file sees only its bindings.
    is_template: bool,
    /// Whether a `try` or a `can` would catch an error.
    is_guarded: bool,
    /// Set by each step at which the engine may fail although this evaluator does not.
    can_fail: Rc<Cell<bool>>,
}

impl<'c> ExactScope<'c> {
    pub fn new(context: &'c dyn ExactContext) -> Self {
        Self { context, bindings: Rc::default(), is_template: false, is_guarded: false, can_fail: Rc::default() }
    }

    /// Returns a child scope with additional variables.
    pub fn with_bindings(&self, bindings: impl IntoIterator<Item = (String, ExactValue)>) -> Self {
        let mut inner = self.clone();
        Rc::make_mut(&mut inner.bindings).extend(bindings);
        inner
    }

    /// Returns the value that `expression` has, unless the engine fails.
    pub fn evaluate(&self, expression: &Expression) -> ExactValue {
        let value = self.context.budget().descend(|| self.evaluate_node(expression)).unwrap_or(Unknown);
        if matches!(value, Unknown) {
            self.doubt();
        }
        value
    }

    pub(super) fn doubt(&self) {
        self.can_fail.set(true);
    }

    fn attempt(&self, expression: &Expression) -> ExactValue {
        let inner = Self { is_guarded: true, can_fail: Rc::default(), ..self.clone() };
        match inner.evaluate(expression) {
            Failed => Failed,
            _ if inner.can_fail.get() => Unknown,
            value => value,
        }
    }

    fn evaluate_all(&self, expressions: &[Expression]) -> Result<Vec<ExactValue>, ExactValue> {
        let values = Vec::from_iter(expressions.iter().map(|expression| self.evaluate(expression)));
        if values.iter().any(|value| matches!(value, Failed)) { Err(Failed) } else { Ok(values) }
    }

    fn evaluate_node(&self, expression: &Expression) -> Option<ExactValue> {
        Some(match expression {
            Expression::Null => ExactValue::NULL,
            Expression::Bool(flag) => ExactValue::from_bool(*flag),
            Expression::Number(digits) => ExactValue::from_digits(digits),
            Expression::String(text) => self.charged(ExactValue::from_text(text))?,
            Expression::Template(parts) => match self.evaluate_all(parts).as_deref() {
                // `"${a}"` is `a`, whatever its type is.
                Ok([only]) => only.clone(),
                Ok(parts) => self.concatenate(parts)?,
                Err(_) => Failed,
            },
            Expression::Array(items) => self.evaluate_all(items).map_or(Failed, ExactValue::tuple),
            Expression::Object(fields) => {
                let field = |(key, field): &(Expression, Expression)| {
                    Some((self.evaluate(key).plain()?.to_owned(), self.evaluate(field)))
                };
                ExactValue::map(Option::<Vec<_>>::from_iter(fields.iter().map(field))?)
            }
            Expression::Variable(_) => self.evaluate_traversal(expression, &[])?,
            Expression::Traversal(start, keys, _) => self.evaluate_traversal(start, keys)?,
            Expression::Call(call) => self.evaluate_call(call)?,
            Expression::Conditional(parts) => self.evaluate_conditional(parts)?,
            Expression::Operation(operator, operands) => {
                ExactValue::from_bool(self.evaluate_operation(*operator, operands)?)
            }
            Expression::For(each) => self.evaluate_for(each)?,
        })
    }

    /// Pays for a value that has been built part by part.
    pub(super) fn charged(&self, value: ExactValue) -> Option<ExactValue> {
        self.context.budget().spend(value.size()).map(|()| value)
    }

    fn evaluate_conditional(&self, [condition, then, otherwise]: &[Expression; 3]) -> Option<ExactValue> {
        let condition = self.evaluate(condition);
        if matches!(condition, Failed | Null { .. }) {
            return Some(Failed);
        }
        let [chosen, other] = if condition.to_bool()? { [then, otherwise] } else { [otherwise, then] };
        let value = self.evaluate(chosen);
        // The keyword `null` fits any type.
        if *other == Expression::Null || *chosen == Expression::Null {
            return Some(value);
        }
        // No conversion changes a string. If the other branch stays unread, it cannot make the result a secret.
        if value.is_string() {
            // A reference that fails has no type, and fits any.
            let fits =
                |value: ExactValue| value.is_string() || matches!((value, other), (Failed, Expression::Traversal(..)));
            if self.is_guarded && !fits(self.attempt(other)) {
                self.doubt();
            }
            return Some(value);
        }
        self.unify(&value, &[self.attempt(other)])
    }

    fn evaluate_operation(&self, operator: Operator, operands: &[Expression]) -> Option<bool> {
        let operands = Vec::from_iter(operands.iter().map(|operand| self.evaluate(operand)));
        match (operator, operands.as_slice()) {
            (Operator::Not, [operand]) => operand.to_bool().map(|flag| !flag),
            (Operator::And | Operator::Or, _) => {
                let decisive = operator == Operator::Or;
                let flags = Vec::from_iter(operands.iter().map(ExactValue::to_bool));
                // Only newer engines skip the other operand.
                if flags.contains(&None) {
                    self.doubt();
                }
                if flags.contains(&Some(decisive)) {
                    Some(decisive)
                } else {
                    (!flags.contains(&None)).then_some(!decisive)
                }
            }
            (Operator::Equal, [one, other]) => are_equal(one, other),
            (Operator::NotEqual, [one, other]) => are_equal(one, other).map(|is_equal| !is_equal),
            (Operator::Compare { ordering, or_equal }, [one, other]) => {
                let [one, other] = [one, other].map(|value| value.plain()?.parse::<i64>().ok());
                Some(one?.cmp(&other?) == ordering || or_equal && one == other)
            }
            _ => None,
        }
    }

    fn evaluate_for(&self, each: &ForExpression) -> Option<ExactValue> {
        let collection = self.evaluate(&each.collection);
        if matches!(collection, Failed) {
            return Some(Failed);
        }
        let (entries, is_ordered) = collection.entries()?;
        self.context.budget().spend(entries.len() * (1 + self.bindings.len()))?;
        // The engine also evaluates the condition once before the loop.
        if each.condition.is_some() && entries.is_empty() {
            self.doubt();
        }

        let mut items = Vec::new();
        let mut groups = BTreeMap::<String, Vec<ExactValue>>::new();
        for (key, item) in entries {
            let key = each.key_name.clone().map(|name| (name, key));
            let scope = self.with_bindings(key.into_iter().chain([(each.value_name.clone(), item)]));
            if let Some(condition) = &each.condition
                && !scope.evaluate(condition).to_bool()?
            {
                continue;
            }
            let list = match &each.key {
                Some(key) => groups.entry(scope.evaluate(key).plain()?.to_owned()).or_default(),
                None => &mut items,
            };
            list.push(scope.evaluate(&each.value));
        }

        if each.key.is_none() {
            return Some(ExactValue::list(items, Form::List, is_ordered));
        }
        let field = |(key, mut group): (String, Vec<ExactValue>)| match each.groups {
            true => Some((key, ExactValue::list(group, Form::List, is_ordered))),
            false => Some((key, group.pop().filter(|_| group.is_empty())?)),
        };
        Option::<Vec<_>>::from_iter(groups.into_iter().map(field)).map(ExactValue::map)
    }

    fn evaluate_traversal(&self, start: &Expression, keys: &[Option<Expression>]) -> Option<ExactValue> {
        let (mut value, used) = match start {
            Expression::Variable(name) => match self.bindings.get(name) {
                Some(value) => (value.clone(), 0),
                None if self.is_template => return None,
                None => {
                    self.context.resolve(name, &Vec::from_iter(keys.iter().map_while(|key| key.as_ref()?.as_str())))
                }
            },
            other => (self.evaluate(other), 0),
        };

        let mut keys = keys.get(used..)?;
        while let Some((key, rest)) = keys.split_first() {
            let Some(key) = key else { return self.evaluate_splat(&value, rest) };
            value = self.index(&value, &self.evaluate(key))?;
            keys = rest;
        }
        Some(value)
    }

    /// Evaluates `collection[key]`.
    pub fn index(&self, collection: &ExactValue, key: &ExactValue) -> Option<ExactValue> {
        match collection {
            Failed | Null { .. } | ExactValue::Scalar(_) => Some(Failed),
            ExactValue::Map(map) => Some(map.fields.get(key.plain()?).cloned().unwrap_or(Failed)),
            ExactValue::Lazy { id, is_loose } => {
                let value = self.context.attribute(*id, key.plain()?);
                if *is_loose { self.charged(value.loosen()) } else { Some(value) }
            }
            ExactValue::List(list) if list.form == Form::Set => Some(Failed),
            ExactValue::List(list) => {
                if list.form == Form::Either {
                    self.doubt();
                }
                Some(list.ordered()?.get(key.to_count()?).cloned().unwrap_or(Failed))
            }
            Unknown => None,
        }
    }

    /// `a.*.b[0]` has the same syntax tree as `a[*].b[0]` and another meaning, so only names may follow.
    fn evaluate_splat(&self, collection: &ExactValue, keys: &[Option<Expression>]) -> Option<ExactValue> {
        let is_name = |name: &&str| name.starts_with(|first: char| first.is_alphabetic() || first == '_');
        let names = keys.iter().map(|key| key.as_ref()?.as_str().filter(is_name).map(ExactValue::from_text));
        let names = Option::<Vec<_>>::from_iter(names)?;
        let (items, is_ordered) = match collection {
            Failed => return Some(Failed),
            // A null of a list type is an error, and any other null is an empty list.
            Null { .. } => {
                self.doubt();
                (&[][..], true)
            }
            Unknown => return None,
            ExactValue::List(list) => (list.items.as_slice(), list.is_ordered),
            single => (std::slice::from_ref(single), true),
        };
        if items.is_empty() && !names.is_empty() {
            self.doubt();
        }

        self.context.budget().spend(items.len() * names.len().max(1))?;
        let follow = |item: &ExactValue| names.iter().try_fold(item.clone(), |value, name| self.index(&value, name));
        let items = Option::<Vec<_>>::from_iter(items.iter().map(follow))?;
        if items.iter().any(|item| matches!(item, Unknown)) {
            self.doubt();
        }
        Some(ExactValue::list(items, Form::List, is_ordered))
    }

    fn evaluate_call(&self, call: &FunctionCall) -> Option<ExactValue> {
        match (call.name.as_str(), call.arguments.as_slice()) {
            ("try" | "can", _) if call.expands => return None,
            ("try", [attempts @ .., last]) => {
                let mut results = attempts.iter().map(|argument| self.attempt(argument));
                return Some(results.find(|result| !matches!(result, Failed)).unwrap_or_else(|| self.evaluate(last)));
            }
            ("can", [argument]) => {
                let result = self.attempt(argument);
                return (!matches!(result, Unknown)).then(|| ExactValue::from_bool(!matches!(result, Failed)));
            }
            _ => {}
        }

        let Ok(mut arguments) = self.evaluate_all(&call.arguments) else { return Some(Failed) };
        if call.expands {
            let last = arguments.pop()?;
            arguments.extend_from_slice(last.as_list()?.ordered()?);
        }
        match (call.name.as_str(), arguments.as_slice()) {
            ("sensitive", [value]) => {
                self.context.record_secret();
                Some(value.clone())
            }
            ("nonsensitive", [value]) => {
                self.doubt();
                Some(value.clone())
            }
            ("templatefile", [path, variables]) => self.render_file(path, variables),
            ("lookup", [map, key, default]) => self.lookup(map, key, default),
            (name, arguments) => {
                self.context.budget().spend(arguments.iter().map(ExactValue::size).sum())?;
                self.charged(
                    self.call_for_strings(name, arguments).or_else(|| self.call_for_collections(name, arguments))?,
                )
            }
        }
    }

    fn render_file(&self, path: &ExactValue, variables: &ExactValue) -> Option<ExactValue> {
        let template = self.context.template(&path.scalar().filter(|path| !path.is_loose)?.text)?;
        // The engine also rejects a missing variable in a branch that it does not take.
        self.doubt();
        self.context.budget().spend(variables.as_map()?.len())?;
        let bindings = Rc::new(variables.as_map()?.clone());
        Some(Self { bindings, is_template: true, ..self.clone() }.evaluate(&template))
    }
}

/// Evaluates `==`. `1 == "1"` is false, and so is the comparison of a list with a tuple.
pub(super) fn are_equal(one: &ExactValue, other: &ExactValue) -> Option<bool> {
    match (one, other) {
        (Unknown | Failed, _) | (_, Unknown | Failed) => None,
        (Null { .. }, _) | (_, Null { .. }) => Some(matches!((one, other), (Null { .. }, Null { .. }))),
        (ExactValue::Scalar(first), ExactValue::Scalar(second)) => {
            let (Some(text), Some(other_text)) = (one.plain(), other.plain()) else {
                return (first.text.is_empty() != second.text.is_empty()).then_some(false);
            };
            let are_strings = first.kind == ScalarKind::String && second.kind == ScalarKind::String;
            let has_known_types = are_strings || !first.is_loose && !second.is_loose;
            if text == other_text { has_known_types.then_some(first.kind == second.kind) } else { Some(false) }
        }
        (ExactValue::Scalar(_), _) | (_, ExactValue::Scalar(_)) => Some(false),
        (ExactValue::List(one), ExactValue::List(other)) => {
            (one.items.is_empty() != other.items.is_empty()).then_some(false)
        }
        (ExactValue::Map(one), ExactValue::Map(other)) => (one.fields.len() != other.fields.len()).then_some(false),
        _ => None,
    }
}
