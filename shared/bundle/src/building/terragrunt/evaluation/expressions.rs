//! The value of an expression. Each result has the origins of all that can decide it.

use std::collections::BTreeMap;

use serde_json::Value as Json;

use super::{DEPTH, Scope};
use crate::building::terragrunt::origin::{Origin, Origins};
use crate::building::terragrunt::references::DEPENDENCY;
use crate::building::terragrunt::value::{Shape, Value};
use crate::hcl::syntax::{Expression, For, Operator};

impl Scope<'_> {
    pub(super) fn value(&self, expression: &Expression) -> Value {
        let depth = self.reader.depth.get();
        if depth >= DEPTH {
            let place = self.reader.shown(&self.frame.file.path);
            let why = format!("it has more than {DEPTH} expressions and files inside each other: simplify it");
            self.reader.found.borrow_mut().refusals.insert((place, why));
            return Value::default();
        }
        self.reader.depth.set(depth + 1);
        let value = match expression {
            Expression::Null => Json::Null.into(),
            Expression::Bool(flag) => Json::Bool(*flag).into(),
            Expression::Number(digits) => serde_json::from_str::<Json>(digits).map(Value::from).unwrap_or_default(),
            Expression::String(text) => Value::text(text),
            Expression::Template(parts) => self.template(parts),
            Expression::Array(items) => Shape::List(self.values(items)).into(),
            Expression::Object(fields) => {
                self.object(fields.iter().map(|(key, field)| (self.value(key), self.value(field))).collect())
            }
            Expression::Variable(name) => self.variable(name, &[]),
            Expression::Traversal(start, keys, offset) => self.traversal(start, keys, *offset),
            Expression::Call(call) => self.call(call),
            Expression::Conditional(parts) => self.conditional(parts),
            Expression::Operation(operator, operands) => self.operation(*operator, &self.values(operands)),
            Expression::For(each) => self.for_loop(each),
        };
        self.reader.depth.set(depth);
        value
    }

    pub(super) fn values(&self, expressions: &[Expression]) -> Vec<Value> {
        expressions.iter().map(|expression| self.value(expression)).collect()
    }

    /// Something that Terragrunt computes of these values.
    pub(super) fn computed(&self, values: &[Value]) -> Value {
        Value::unknown(self.reader.computes(values))
    }

    fn template(&self, parts: &[Expression]) -> Value {
        match self.values(parts).as_slice() {
            [only] => only.clone(),
            parts if parts.iter().any(|part| matches!(part.shape, Shape::Missing)) => {
                Value::from(Shape::Missing).with(self.reader.computes(parts))
            }
            parts => {
                Value::text(parts.iter().map(Value::partial).collect::<String>()).with(self.reader.computes(parts))
            }
        }
    }

    /// Each field also gets the origins of its key.
    fn object(&self, pairs: Vec<(Value, Value)>) -> Value {
        let pairs = Vec::from_iter(
            pairs.into_iter().map(|(key, field)| (key.exact(), field.with(self.reader.computes([&key])))),
        );
        if pairs.iter().all(|(key, _)| key.is_some()) {
            return Value::object(pairs.into_iter().filter_map(|(key, field)| Some((key?, field))));
        }
        let one = |(key, field): (Option<String>, Value)| match key {
            Some(name) => Value::object([(name, field)]),
            None => Value::unknown(field.all_origins()),
        };
        pairs.into_iter().map(one).fold(Value::object([]), |all, next| all.overridden(&next))
    }

    /// `keys` are the known ones behind it.
    fn variable(&self, name: &str, keys: &[&str]) -> Value {
        match (self.names.get(name), name, keys) {
            (Some(value), ..) => value.clone(),
            (_, "local", [key, ..]) => Value::object([((*key).to_owned(), self.local(key))]),
            (_, "local", []) => self.locals(),
            (_, "include", _) => self.includes(keys),
            _ => self.frame.shared.borrow().get(name).cloned().unwrap_or_else(|| {
                let file = self.reader.shown(&self.frame.file.path);
                Value::unknown([Origin::Unclear(format!("`{name}` in {file}"))])
            }),
        }
    }

    fn traversal(&self, start: &Expression, keys: &[Option<Expression>], offset: usize) -> Value {
        let mut value = match start {
            Expression::Variable(name) if name == DEPENDENCY && self.is_plain(offset) && !self.is_exposed() => {
                return Value::default();
            }
            Expression::Variable(name) => {
                self.variable(name, &Vec::from_iter(keys.iter().map_while(|key| key.as_ref()?.as_str())))
            }
            other => self.value(other),
        };
        let mut is_splat = false;
        for key in keys {
            is_splat |= key.is_none();
            let key = key.as_ref().map(|key| self.value(key)).unwrap_or_default();
            value = match key.exact().filter(|_| !is_splat) {
                Some(name) => self.part(&value, &name).with(key.origins),
                None => self.computed(&[value, key]),
            };
        }
        value
    }

    fn is_plain(&self, offset: usize) -> bool {
        self.reader.plain.borrow().contains(&(self.frame.file.path.clone(), offset))
    }

    fn is_exposed(&self) -> bool {
        self.reader.exposed.borrow().contains(&self.frame.file.path)
    }

    /// A field or an item. Of the outputs of a dependency, only this one is needed.
    pub(super) fn part(&self, whole: &Value, key: &str) -> Value {
        let mut part = whole.get(key);
        if matches!(whole.shape, Shape::Unknown) {
            self.reader.needs(&whole.origins, Some(key));
            part.origins.retain(|origin| !matches!(origin, Origin::Outputs(_)));
        }
        part
    }

    fn conditional(&self, [condition, then, otherwise]: &[Expression; 3]) -> Value {
        let condition = self.value(condition);
        let chosen = match condition.flag() {
            Some(flag) => {
                let (taken, other) = if flag { (then, otherwise) } else { (otherwise, then) };
                let was_idle = self.reader.is_idle.replace(true);
                let other = self.value(other);
                self.reader.is_idle.set(was_idle);
                with_secrets_of(self.value(taken), &other)
            }
            None => self.value(then).or(&self.value(otherwise)),
        };
        chosen.with(self.reader.computes([&condition]))
    }

    fn operation(&self, operator: Operator, operands: &[Value]) -> Value {
        let flags = || operands.iter().map(Value::flag).collect::<Option<Vec<bool>>>();
        let result = match (operator, operands) {
            (Operator::Not, [operand]) => operand.flag().map(|flag| !flag),
            (Operator::And, _) => flags().map(|flags| !flags.contains(&false)),
            (Operator::Or, _) => flags().map(|flags| flags.contains(&true)),
            (Operator::Equal | Operator::NotEqual, [one, other]) => match one.json().zip(other.json()) {
                Some(pair @ ((Json::String(_), Json::String(_)) | (Json::Bool(_), Json::Bool(_)))) => {
                    Some(pair.0 == pair.1)
                }
                Some((one, other)) if one.is_null() || other.is_null() => Some(one == other),
                _ => None,
            }
            .map(|is_equal| is_equal == (operator == Operator::Equal)),
            _ => None,
        };
        result.map(|flag| Value::from(Json::Bool(flag))).unwrap_or_default().with(self.reader.computes(operands))
    }

    fn for_loop(&self, each: &For) -> Value {
        let collection = self.value(&each.collection);
        let keyed = |(key, item): (Json, Value)| (Value::from(key).with(item.origins.clone()), item);
        let known: Option<Vec<(Value, Value)>> = match collection.items() {
            Some(items) => Some(items.into_iter().enumerate().map(|(at, item)| keyed((at.into(), item))).collect()),
            None if collection.more().is_none() => {
                Some(collection.fields().into_iter().map(|(name, field)| keyed((name.into(), field))).collect())
            }
            None => None,
        };
        let mut is_certain = known.is_some() && collection.is_set() && !each.groups;
        let any = || self.computed(std::slice::from_ref(&collection));
        let (mut pairs, mut origins) = (Vec::new(), Origins::clone(&collection.origins));
        for (key, item) in known.unwrap_or_else(|| vec![(any(), any())]) {
            let mut scope = self.clone();
            scope.names.extend(each.key_name.clone().map(|name| (name, key)));
            scope.names.insert(each.value_name.clone(), item);
            let condition = each.condition.as_ref().map_or(Json::Bool(true).into(), |condition| scope.value(condition));
            origins.extend(self.reader.computes([&condition]));
            is_certain &= condition.flag().is_some();
            if condition.flag() != Some(false) {
                pairs.push((
                    each.key.as_ref().map(|key| scope.value(key)).unwrap_or_default(),
                    scope.value(&each.value),
                ));
            }
        }
        let result = match &each.key {
            _ if !is_certain => self.computed(&Vec::from_iter(pairs.into_iter().flat_map(<[Value; 2]>::from))),
            Some(_) => self.object(pairs),
            None => Shape::List(pairs.into_iter().map(|(_, item)| item).collect()).into(),
        };
        result.with(origins)
    }
}

/// A result with the origins of one that Terragrunt is not expected to choose, so that an error here lets no secret through.
pub(super) fn with_secrets_of(chosen: Value, other: &Value) -> Value {
    let secrets = |origins: Origins| origins.into_iter().filter(|origin| !matches!(origin, Origin::Outputs(_)));
    match (&chosen.shape, &other.shape) {
        (Shape::Object(..), Shape::Object(..)) => {
            let fields =
                chosen.fields().into_iter().map(|(name, field)| (with_secrets_of(field, &other.get(&name)), name));
            let fields: BTreeMap<_, _> = fields.map(|(field, name)| (name, field)).collect();
            let others = other.fields().into_iter().filter(|(name, _)| !fields.contains_key(name));
            let others = others.flat_map(|(_, field)| field.all_origins()).chain(other.more().into_iter().flatten());
            let others: Origins = secrets(others.collect()).collect();
            let more =
                if others.is_empty() { chosen.more() } else { Some(&chosen.more().unwrap_or_default() | &others) };
            Value::from(Shape::Object(fields, more)).with(chosen.origins)
        }
        _ => chosen.with(secrets(other.all_origins())),
    }
}
