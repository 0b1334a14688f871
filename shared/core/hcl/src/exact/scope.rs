//! Evaluates the syntax of an expression.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::rc::Rc;

use super::budget::Budget;
use super::secrecy::{inspects_secret, moves_texts};
use super::value::ExactValue::{Failed, Null, Unknown};
use super::value::{ExactValue, Form, ScalarKind};
use crate::syntax::{Expression, ForExpression, FunctionCall, Operator};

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

    /// Whether a literal has a secret.
    fn is_secret(&self, _text: &str) -> bool {
        false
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
    /// Set by each step that inspects a secret, and so may fail because of it.
    has_read_secret: Rc<Cell<bool>>,
}

impl<'c> ExactScope<'c> {
    pub fn new(context: &'c dyn ExactContext) -> Self {
        Self {
            context,
            bindings: Rc::default(),
            is_template: false,
            is_guarded: false,
            can_fail: Rc::default(),
            has_read_secret: Rc::default(),
        }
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

    /// Makes `value` secret if a secret has decided it.
    pub(super) fn decided(&self, value: ExactValue, is_by_secret: bool) -> Option<ExactValue> {
        if !is_by_secret {
            return Some(value);
        }
        self.has_read_secret.set(true);
        self.charged(value).map(|value| value.secret_if(true))
    }

    /// Calls a function that moves texts. Where its result has the secrets is found by calling it with masks too.
    fn moving(
        &self,
        arguments: &[ExactValue],
        function: impl Fn(&[ExactValue]) -> Option<ExactValue>,
    ) -> Option<ExactValue> {
        let value = function(arguments)?;
        if !arguments.iter().any(ExactValue::has_secret) {
            return Some(value);
        }
        self.has_read_secret.set(true);
        Some(value.with_masks(function(&Vec::from_iter(arguments.iter().map(ExactValue::masked))).as_ref()))
    }

    /// Evaluates as `try` does, and says whether a secret may have decided that it fails, or that it does not.
    fn attempt(&self, expression: &Expression) -> (ExactValue, bool) {
        let inner = Self { is_guarded: true, can_fail: Rc::default(), has_read_secret: Rc::default(), ..self.clone() };
        let value = match inner.evaluate(expression) {
            Failed => Failed,
            _ if inner.can_fail.get() => Unknown,
            value => value,
        };
        (value, inner.has_read_secret.get())
    }

    /// A name is syntax, even if a secret has the same text.
    pub(super) fn evaluate_key(&self, key: &Expression) -> ExactValue {
        let name = key.as_str().and_then(|name| self.charged(ExactValue::from_text(name)));
        name.unwrap_or_else(|| self.evaluate(key))
    }

    fn evaluate_all(&self, expressions: &[Expression]) -> Result<Vec<ExactValue>, ExactValue> {
        let values = Vec::from_iter(expressions.iter().map(|expression| self.evaluate(expression)));
        if values.iter().any(|value| matches!(value, Failed)) { Err(Failed) } else { Ok(values) }
    }

    fn evaluate_node(&self, expression: &Expression) -> Option<ExactValue> {
        Some(match expression {
            Expression::Null => ExactValue::NULL,
            Expression::Bool(flag) => ExactValue::from_bool(*flag),
            Expression::Number(digits) => ExactValue::from_digits(digits).secret_if(self.context.is_secret(digits)),
            Expression::String(text) => {
                self.charged(ExactValue::from_text(text))?.secret_if(self.context.is_secret(text))
            }
            Expression::Template(parts) => match self.evaluate_all(parts).as_deref() {
                // `"${a}"` is `a`, whatever its type is.
                Ok([only]) => only.clone(),
                Ok(parts) => self.moving(parts, |parts| self.concatenate(parts))?,
                Err(_) => Failed,
            },
            Expression::Array(items) => self.evaluate_all(items).map_or(Failed, ExactValue::tuple),
            Expression::Object(fields) => {
                let mut has_secret_key = false;
                let field = |(key, field): &(Expression, Expression)| {
                    let key = self.evaluate_key(key);
                    has_secret_key |= key.has_secret();
                    Some((key.plain()?.to_owned(), self.evaluate(field)))
                };
                let object = ExactValue::map(Option::<Vec<_>>::from_iter(fields.iter().map(field))?);
                self.decided(object, has_secret_key)?
            }
            Expression::Variable(_) => self.evaluate_traversal(expression, &[])?,
            Expression::Traversal(start, keys, _) => self.evaluate_traversal(start, keys)?,
            Expression::Call(call) => self.evaluate_call(call)?,
            Expression::Conditional(parts) => self.evaluate_conditional(parts)?,
            Expression::Operation(operator, operands) => {
                let operands = Vec::from_iter(operands.iter().map(|operand| self.evaluate(operand)));
                let result = ExactValue::from_bool(self.operate(*operator, &operands)?);
                // Whatever the result is, an operand of another type is an error.
                self.has_read_secret.update(|known| known || operands.iter().any(ExactValue::is_secret));
                self.decided(result, is_decided_by_secret(*operator, &operands))?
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
        self.decided(self.choose(&condition, then, otherwise)?, condition.has_secret())
    }

    fn choose(&self, condition: &ExactValue, then: &Expression, otherwise: &Expression) -> Option<ExactValue> {
        if matches!(condition, Failed | Null { .. }) {
            return Some(Failed);
        }
        let [chosen, other] = if condition.to_bool()? { [then, otherwise] } else { [otherwise, then] };
        let value = self.evaluate(chosen);
        // The keyword `null` fits any type.
        if *other == Expression::Null || *chosen == Expression::Null {
            return Some(value);
        }
        // No conversion changes a string.
        if value.is_string() {
            // A reference that fails has no type, and fits any.
            let fits =
                |value: ExactValue| value.is_string() || matches!((value, other), (Failed, Expression::Traversal(..)));
            if self.is_guarded && !fits(self.attempt(other).0) {
                self.doubt();
            }
            return Some(value);
        }
        self.unify(&value, &[self.attempt(other).0])
    }

    fn operate(&self, operator: Operator, operands: &[ExactValue]) -> Option<bool> {
        match (operator, operands) {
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

        let is_by_secret = Cell::new(collection.is_secret());
        let inspect = |scope: &Self, expression: &Expression| {
            let value = scope.evaluate(expression);
            is_by_secret.set(is_by_secret.get() || value.has_secret());
            value
        };
        let mut items = Vec::new();
        let mut groups = BTreeMap::<String, Vec<ExactValue>>::new();
        for (key, item) in entries {
            let key = each.key_name.clone().map(|name| (name, key));
            let scope = self.with_bindings(key.into_iter().chain([(each.value_name.clone(), item)]));
            if let Some(condition) = &each.condition
                && !inspect(&scope, condition).to_bool()?
            {
                continue;
            }
            let list = match &each.key {
                Some(key) => groups.entry(inspect(&scope, key).plain()?.to_owned()).or_default(),
                None => &mut items,
            };
            list.push(scope.evaluate(&each.value));
        }

        let field = |(key, mut group): (String, Vec<ExactValue>)| {
            if each.groups {
                Some((key, ExactValue::list(group, Form::List, is_ordered)))
            } else if group.len() == 1 {
                Some((key, group.pop()?))
            } else {
                None
            }
        };
        let result = match each.key {
            Some(_) => ExactValue::map(Option::<Vec<_>>::from_iter(groups.into_iter().map(field))?),
            None => ExactValue::list(items, Form::List, is_ordered),
        };
        self.decided(result, is_by_secret.get())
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
            let Some(key) = key else { return self.decided(self.evaluate_splat(&value, rest)?, value.is_secret()) };
            value = self.index(&value, &self.evaluate_key(key))?;
            keys = rest;
        }
        Some(value)
    }

    /// Evaluates `collection[key]`.
    pub fn index(&self, collection: &ExactValue, key: &ExactValue) -> Option<ExactValue> {
        self.decided(self.select(collection, key)?, collection.is_secret() || key.has_secret())
    }

    fn select(&self, collection: &ExactValue, key: &ExactValue) -> Option<ExactValue> {
        match collection {
            Failed | Null { .. } | ExactValue::Scalar(_) => Some(Failed),
            ExactValue::Map(map) => Some(map.fields.get(key.plain()?).cloned().unwrap_or(Failed)),
            ExactValue::Lazy { id, is_loose, .. } => {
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
                let mut is_by_secret = false;
                for argument in attempts {
                    let (result, has_read_secret) = self.attempt(argument);
                    is_by_secret |= has_read_secret;
                    if !matches!(result, Failed) {
                        return self.decided(result, is_by_secret);
                    }
                }
                return self.decided(self.evaluate(last), is_by_secret);
            }
            ("can", [argument]) => {
                let (result, has_read_secret) = self.attempt(argument);
                let succeeds = ExactValue::from_bool(!matches!(result, Failed));
                return (!matches!(result, Unknown)).then(|| self.decided(succeeds, has_read_secret))?;
            }
            _ => {}
        }

        let Ok(mut arguments) = self.evaluate_all(&call.arguments) else { return Some(Failed) };
        let mut has_secret_count = false;
        if call.expands {
            let last = arguments.pop()?;
            has_secret_count = last.is_secret();
            arguments.extend_from_slice(last.as_list()?.ordered()?);
        }
        self.decided(self.call(&call.name, &arguments)?, has_secret_count)
    }

    fn call(&self, name: &str, arguments: &[ExactValue]) -> Option<ExactValue> {
        let function = |arguments: &[ExactValue]| {
            self.context.budget().spend(arguments.iter().map(ExactValue::size).fold(0, usize::saturating_add))?;
            self.charged(self.call_for_strings(name, arguments).or_else(|| self.call_for_collections(name, arguments))?)
        };
        match (name, arguments) {
            ("sensitive", [value]) => self.decided(value.clone(), true),
            // The engine forgets the mark, and the value is still a secret.
            ("nonsensitive", [value]) => {
                self.doubt();
                Some(value.clone())
            }
            ("templatefile", [path, variables]) => {
                self.decided(self.render_file(path, variables)?, path.has_secret() || variables.is_secret())
            }
            ("lookup", [map, key, default]) => {
                self.decided(self.lookup(map, key, default)?, map.is_secret() || key.has_secret())
            }
            _ if moves_texts(name) => self.moving(arguments, function),
            _ => self.decided(function(arguments)?, inspects_secret(name, arguments)),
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

fn is_decided_by_secret(operator: Operator, operands: &[ExactValue]) -> bool {
    let mut public = operands.iter().filter(|operand| !operand.has_secret());
    match operator {
        Operator::And | Operator::Or if public.clone().any(|one| one.to_bool() == Some(operator == Operator::Or)) => {
            false
        }
        // A text with a secret in it is not null, whatever the secret is.
        Operator::Equal | Operator::NotEqual if public.any(|one| matches!(one, Null { .. })) => {
            operands.iter().any(ExactValue::is_secret)
        }
        _ => operands.iter().any(ExactValue::is_secret_at_top),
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
