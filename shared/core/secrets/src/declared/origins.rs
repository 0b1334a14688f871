//! Follows each secret back to the variables, local values, outputs, resources and literals that it is made of.
//!
//! What only chooses a secret is none. Nor are the other fields of an object from which it is selected.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use plangate_base::hashing::HashSet;
use plangate_base::words::has_word;
use plangate_hcl::{Block, Expression, ForExpression, FunctionCall};

use crate::set::exceptions::is_exempt;
use crate::set::parts::{MIN_PART_BYTES, NAME_FIELDS};
use crate::set::vocabulary::is_iam_grammar;
use crate::sources::credentials::find_credentials;

/// Approvers need to see a release, even beside a secret.
pub(super) const IMAGE: &str = "image";
/// An object with this field only says where a secret is.
pub(super) const VALUE_FROM: &str = "valueFrom";
/// The fields in the results of these functions are those of their arguments.
const KEEP_FIELDS: &str = "coalesce coalescelist concat distinct element flatten lookup merge nonsensitive one slice tolist tomap toset try values";

/// The names of the secret fields of a value, at any depth. `None` stands for all of it.
pub(super) type Fields = BTreeSet<Option<String>>;

/// How a value belongs to a secret.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Part<'c> {
    /// It is the secret.
    Whole,
    /// It is in a secret.
    Piece,
    /// It is in a secret, at a place where literals are the same in public values too.
    Label,
    /// Its fields with this name are secrets. If they are nested, no key of the value itself is meant.
    Field { name: &'c str, is_nested: bool },
}

/// Where an expression is written.
#[derive(Clone)]
pub(super) struct Scope<'c> {
    /// The beginning of the addresses in its module.
    pub(super) prefix: &'c str,
    /// `each` and the iterators of `dynamic` blocks, with their collections.
    iterators: Rc<[(String, &'c Expression)]>,
}

#[derive(Clone)]
struct Placed<'c> {
    scope: Scope<'c>,
    /// The whole argument, which has the loops around the expression.
    argument: &'c Expression,
    expression: &'c Expression,
}

#[derive(Default)]
pub(super) struct Followed {
    pub(super) parts: BTreeMap<String, Fields>,
    /// The literals that are secrets wherever they stand.
    pub(super) literals: BTreeSet<String>,
    /// All literals in secrets.
    pub(super) texts: BTreeSet<String>,
}

#[derive(Default)]
pub(super) struct Origins<'c> {
    found: Followed,
    /// What sets each variable, local value and output.
    definitions: BTreeMap<String, Vec<Placed<'c>>>,
    switches: BTreeSet<String>,
    values: Vec<(String, Part<'c>)>,
    expressions: Vec<(Placed<'c>, Part<'c>)>,
}

impl<'c> Scope<'c> {
    pub(super) fn new(prefix: &'c str) -> Self {
        Self { prefix, iterators: Rc::new([]) }
    }

    /// The scope inside `block`, which may have a `for_each`.
    pub(super) fn with_iterator(&self, name: String, block: &'c Block) -> Self {
        let Some(collection) = block.body.value("for_each") else { return self.clone() };
        Self { iterators: self.iterators.iter().cloned().chain([(name, collection)]).collect(), ..*self }
    }
}

impl<'c> Part<'c> {
    /// The part of a collection, if this is the part of what the `keys` select from it.
    fn before(self, keys: &'c [Option<Expression>]) -> Self {
        let names = keys.iter().flatten().filter_map(Expression::as_str);
        match (self, names.rev().find(|name| name.parse::<usize>().is_err())) {
            (Self::Field { name, is_nested }, _) => Self::Field { name, is_nested: is_nested || !keys.is_empty() },
            (_, Some(name)) => Self::Field { name, is_nested: keys.len() > 1 },
            (all, None) => all,
        }
    }

    fn nested(self, is_nested: bool) -> Self {
        if let Self::Field { name, .. } = self { Self::Field { name, is_nested } } else { self }
    }

    /// The part of an item or a field.
    fn inside(self) -> Self {
        if self == Self::Whole { Self::Piece } else { self.nested(false) }
    }

    /// The part of what a value is computed from in any way.
    fn computed(self) -> Self {
        if self == Self::Label { self } else { Self::Piece }
    }
}

impl<'c> Origins<'c> {
    pub(super) fn define(&mut self, address: String, scope: &Scope<'c>, value: &'c Expression) {
        let placed = Placed { scope: scope.clone(), argument: value, expression: value };
        self.definitions.entry(address).or_default().push(placed);
    }

    pub(super) fn add_switch(&mut self, address: String) {
        self.switches.insert(address);
    }

    pub(super) fn is_switch(&self, address: &str) -> bool {
        self.switches.contains(address)
    }

    pub(super) fn add_value(&mut self, address: String, part: Part<'c>) {
        self.values.push((address, part));
    }

    pub(super) fn add_expression(
        &mut self,
        scope: &Scope<'c>,
        argument: &'c Expression,
        expression: &'c Expression,
        part: Part<'c>,
    ) {
        self.expressions.push((Placed { scope: scope.clone(), argument, expression }, part));
    }

    /// Records a secret without following it.
    pub(super) fn mark(&mut self, address: String, field: Option<&str>) {
        self.found.parts.entry(address).or_default().insert(field.map(str::to_owned));
    }

    pub(super) fn follow(mut self) -> Followed {
        let mut seen = HashSet::default();
        loop {
            if let Some((address, part)) = self.values.pop() {
                if !self.switches.contains(&address) {
                    let origins = self.definitions.get(&address).into_iter().flatten();
                    self.expressions.extend(origins.map(|origin| (origin.clone(), part)));
                    self.mark(address, if let Part::Field { name, .. } = part { Some(name) } else { None });
                }
            } else if let Some((placed, part)) = self.expressions.pop() {
                // Several calls of a module share its syntax.
                if seen.insert((placed.scope.prefix, std::ptr::from_ref(placed.expression), part)) {
                    let inner = self.step(&placed, part).into_iter();
                    self.expressions
                        .extend(inner.map(|(expression, part)| (Placed { expression, ..placed.clone() }, part)));
                }
            } else {
                self.found.parts.retain(|address, _| !self.switches.contains(address));
                return self.found;
            }
        }
    }

    /// Returns the parts of an expression that the secret is made of.
    fn step(&mut self, placed: &Placed<'c>, part: Part<'c>) -> Vec<(&'c Expression, Part<'c>)> {
        let all = |expressions: Vec<&'c Expression>, part| expressions.into_iter().map(|one| (one, part)).collect();
        match placed.expression {
            Expression::Variable(name) => self.follow_reference(placed, name, &[], part),
            Expression::Traversal(start, keys, _) => match &**start {
                Expression::Variable(name) => self.follow_reference(placed, name, keys, part),
                collection => vec![(collection, part.before(keys))],
            },
            Expression::Conditional(parts) => all(parts.iter().skip(1).collect(), part),
            Expression::Array(items) => all(items.iter().collect(), part.inside()),
            Expression::Object(fields) if placed.expression.field(VALUE_FROM).is_none() => {
                fields.iter().filter_map(|(key, field)| Some((field, part_of_field(key, part)?))).collect()
            }
            Expression::For(each) => follow_loop(each, part),
            Expression::Call(call) => follow_call(call, part),
            Expression::Template(parts) if parts.len() == 1 => all(parts.iter().collect(), part),
            // The others have no fields.
            _ if matches!(part, Part::Field { .. }) => Vec::new(),
            Expression::String(text) | Expression::Number(text) => {
                self.add_literal(text.trim(), part);
                Vec::new()
            }
            Expression::Template(parts) => self.follow_template(parts, part),
            Expression::Operation(_, operands) => all(operands.iter().collect(), part.computed()),
            Expression::Null | Expression::Bool(_) | Expression::Object(_) => Vec::new(),
        }
    }

    fn add_literal(&mut self, text: &str, part: Part<'c>) {
        if is_exempt(text) {
            return;
        }
        self.found.texts.insert(text.to_owned());
        if part == Part::Whole || (part == Part::Piece && text.len() >= MIN_PART_BYTES) {
            self.found.literals.insert(text.to_owned());
        }
    }

    fn follow_template(&mut self, parts: &'c [Expression], part: Part<'c>) -> Vec<(&'c Expression, Part<'c>)> {
        let written = String::from_iter(parts.iter().map(|one| one.as_str().unwrap_or("x")));
        // An ARN says where a secret is.
        if written.starts_with("arn:") && written.matches(':').count() >= 5 && !written.contains(char::is_whitespace) {
            return Vec::new();
        }
        self.found.literals.extend(find_credentials(&written));
        parts.iter().map(|one| (one, if one.as_str().is_some() { Part::Label } else { part.computed() })).collect()
    }

    fn follow_reference(
        &mut self,
        placed: &Placed<'c>,
        root: &str,
        keys: &'c [Option<Expression>],
        part: Part<'c>,
    ) -> Vec<(&'c Expression, Part<'c>)> {
        let name = |position: usize| keys.get(position)?.as_ref()?.as_str();
        let after = |count: usize| part.before(keys.get(count..).unwrap_or_default());
        let prefix = placed.scope.prefix;

        let mut collections = Vec::new();
        if !matches!(root, "data" | "local" | "module" | "var") {
            placed.argument.visit(&mut |expression| match expression {
                Expression::For(each) if each.value_name == root => {
                    collections.push((&each.collection, after(0).nested(true)));
                }
                _ => {}
            });
        }
        let iterators = placed.scope.iterators.iter().filter(|(own, _)| own == root && name(0) != Some("key"));
        for (_, collection) in iterators {
            self.add_expression(&placed.scope, collection, collection, after(1).nested(true));
        }

        match (root, name(0), name(1)) {
            _ if !collections.is_empty() => {}
            ("var" | "local", Some(name), _) => self.add_value(format!("{prefix}{root}.{name}"), after(1)),
            ("data", Some(kind), Some(name)) => self.add_value(format!("{prefix}data.{kind}.{name}"), after(2)),
            ("module", Some(call), _) => self.follow_outputs(&format!("{prefix}module.{call}.output."), keys, part),
            (kind, Some(name), _) if kind.contains('_') => self.add_value(format!("{prefix}{kind}.{name}"), after(1)),
            _ => {}
        }
        collections
    }

    /// The first of the `keys` is the name of the call. An instance key can stand before that of the output.
    fn follow_outputs(&mut self, start: &str, keys: &'c [Option<Expression>], part: Part<'c>) {
        let outputs = self.definitions.range(start.to_owned()..).map(|(address, _)| address);
        let outputs = Vec::from_iter(outputs.take_while(|address| address.starts_with(start)));

        let mut selected = Vec::new();
        for (position, key) in keys.iter().enumerate().skip(1).take(2) {
            let address = format!("{start}{}", key.as_ref().and_then(Expression::as_str).unwrap_or_default());
            if outputs.contains(&&address) {
                selected.push((address, part.before(keys.get(position + 1..).unwrap_or_default())));
            }
        }
        if selected.is_empty() {
            let part_of = |address: &str| match part {
                Part::Field { name, .. } if address.strip_prefix(start) == Some(name) => Part::Whole,
                other => other,
            };
            selected.extend(outputs.into_iter().map(|address| (address.clone(), part_of(address))));
        }
        self.values.extend(selected);
    }
}

fn part_of_field<'c>(key: &Expression, part: Part<'c>) -> Option<Part<'c>> {
    Some(match (part, key.as_str()) {
        (Part::Field { name, .. }, Some(key)) if key == name => Part::Whole,
        // A key that is computed can be the one.
        (Part::Field { is_nested: false, .. }, None) => Part::Piece,
        (Part::Field { .. }, _) => part.inside(),
        (_, Some(IMAGE)) => return None,
        (_, Some(key)) if NAME_FIELDS.contains(&key) || key == "host" || is_iam_grammar(key) && key != "Condition" => {
            Part::Label
        }
        _ => part.inside(),
    })
}

fn follow_loop<'c>(each: &'c ForExpression, part: Part<'c>) -> Vec<(&'c Expression, Part<'c>)> {
    let is = |expression: &Expression, name: &str| matches!(expression, Expression::Variable(own) if own == name);
    match (&each.key, &each.key_name) {
        // `{ for k, v in m : k => v if … }`
        (Some(key), Some(name)) if is(key, name) && is(&each.value, &each.value_name) => vec![(&each.collection, part)],
        (Some(key), _) => Vec::from_iter(part_of_field(key, part).map(|part| (&each.value, part))),
        (None, _) => vec![(&each.value, part.inside())],
    }
}

fn follow_call<'c>(call: &'c FunctionCall, part: Part<'c>) -> Vec<(&'c Expression, Part<'c>)> {
    let keeps_fields = has_word(KEEP_FIELDS, &call.name) || call.name == "sensitive";
    match (call.name.as_str(), call.arguments.as_slice(), part) {
        ("lookup", [map, Expression::String(name), default @ ..], Part::Whole | Part::Piece | Part::Label) => {
            let field = (map, Part::Field { name, is_nested: false });
            default.iter().map(|default| (default, part)).chain([field]).collect()
        }
        (_, arguments, _) => {
            arguments.iter().map(|argument| (argument, if keeps_fields { part } else { part.computed() })).collect()
        }
    }
}
