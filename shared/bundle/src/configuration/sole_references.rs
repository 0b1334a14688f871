//! Proves that an unknown value of a plan is one reference alone, with no function around it. Whatever has no rule here has no proof.

mod modules;
mod steadiness;

use std::collections::BTreeMap;

use plangate_hcl::{Body, Expression};
use plangate_plan::address::steps_of_address;
use plangate_plan::document::{PlanDocument, Reference, SoleReferences};
use plangate_plan::references::{self, ListedReferences, SettledValues, Term};

use crate::configuration::sole_references::modules::{Definition, names_of};
use crate::configuration::sole_references::steadiness::Steadiness;

pub(crate) use modules::{Definitions, Modules};

/// The most expressions that are followed for one argument. Locals can form circles, and can double a list at each step.
const MAX_STEPS: usize = 2000;
/// The deepest chain of them.
const MAX_DEPTH: usize = 64;

/// The proofs for the unknown values of `document`.
pub(crate) fn prove(modules: &Modules, document: &PlanDocument<'_>) -> SoleReferences {
    let listed = ListedReferences::of(document);
    let settled = SettledValues::of(document);
    let is_settled = |block: &str, attribute: Option<&str>| settled.is_settled(block, attribute);
    let mut search =
        Search { modules, listed: &listed, steadiness: Steadiness::of(modules, &is_settled), steps: 0, depth: 0 };
    references::prove(document, |address, name| {
        search.steps = 0;
        search.argument(address, name).unwrap_or(Term::Other)
    })
}

/// A name or an instance key behind a value.
#[derive(Clone)]
enum Key {
    /// `.name` or `["name"]`.
    Name(String),
    /// Any other key, as an address has it: `[0]`, `["a b"]`.
    Instance(String),
}

impl Key {
    fn name(&self) -> Option<&str> {
        if let Self::Name(name) = self { Some(name) } else { None }
    }

    /// The key as an address has it. `None` if it would need escapes.
    fn in_address(&self) -> Option<String> {
        let is_plain = |letter: char| (' '..='~').contains(&letter) && !"\"\\$%".contains(letter);
        match self {
            Self::Name(name) if name.chars().all(is_plain) => Some(format!("[\"{name}\"]")),
            Self::Name(_) => None,
            Self::Instance(key) => Some(key.clone()),
        }
    }
}

/// Where an expression is evaluated.
#[derive(Clone, Default)]
struct Scope {
    /// The calls that lead to the module instance, each with its instance key or an empty text.
    calls: Vec<(String, String)>,
    /// The instance key of the block with the expression, or an empty text.
    key: String,
    /// The place of the argument in [`ListedReferences`]. A plan does not list the references of locals.
    place: Option<String>,
}

impl Scope {
    /// The key of the module in [`Modules`].
    fn module(&self) -> String {
        Vec::from_iter(self.calls.iter().map(|(name, _)| name.as_str())).join(".")
    }

    /// The scope of the argument `name` of `block` in the module instance `calls`.
    fn of_argument(calls: Vec<(String, String)>, key: String, block: &str, name: &str) -> Self {
        let prefix: String = calls.iter().map(|(name, _)| format!("module.{name}.")).collect();
        Self { calls, key, place: Some(format!("{prefix}{block}.{name}")) }
    }

    fn key_of(&self, expression: &Expression) -> Option<Key> {
        let is_own = |names: [&str; 2]| {
            matches!(expression, Expression::Traversal(_, keys, _) if keys.len() == 1)
                && expression.reference() == Some(names.into())
        };
        let is_text = self.key.starts_with("[\"");
        match expression {
            Expression::String(name) => Some(Key::Name(name.clone())),
            Expression::Number(digits) => Some(Key::Instance(format!("[{}]", digits.parse::<u32>().ok()?))),
            _ if is_own(["each", "key"]) && is_text => Some(Key::Instance(self.key.clone())),
            _ if is_own(["count", "index"]) && !is_text && !self.key.is_empty() => {
                Some(Key::Instance(self.key.clone()))
            }
            _ => None,
        }
    }
}

struct Search<'m> {
    modules: &'m Modules,
    listed: &'m ListedReferences,
    steadiness: Steadiness<'m>,
    steps: usize,
    depth: usize,
}

impl<'m> Search<'m> {
    fn definition(&self, scope: &Scope, name: &str) -> Option<&'m Definition> {
        self.modules.get(&scope.module())?.get(name)
    }

    /// The argument `name` of the instance at `address`.
    fn argument(&mut self, address: &str, name: &str) -> Option<Term> {
        let steps = steps_of_address(address);
        let mut rest = steps.as_slice();
        let mut calls = Vec::new();
        while let [("module", ""), (call, key), after @ ..] = rest {
            calls.push(((*call).to_owned(), (*key).to_owned()));
            rest = after;
        }
        let block = Vec::from_iter(rest.iter().map(|(name, _)| *name)).join(".");
        let scope = Scope::of_argument(calls, rest.last()?.1.to_owned(), &block, name);
        let definition = self.definition(&scope, &block)?;
        if definition.ignores_changes_of(name) {
            return None;
        }
        let body = definition.body_with(name)?;
        match body.value(name) {
            Some(expression) => self.listed_term(expression, &scope, &[]),
            None => Some(self.blocks(body, name, &scope)),
        }
    }

    /// The blocks `kind` in `body`.
    fn blocks(&mut self, body: &Body, kind: &str, scope: &Scope) -> Term {
        if body.blocks_of("dynamic").any(|block| block.label() == Some(kind)) {
            return Term::Other;
        }
        let mut blocks = Vec::new();
        for block in body.blocks_of(kind) {
            let mut fields = BTreeMap::new();
            for attribute in &block.body.attributes {
                fields.insert(attribute.key.clone(), self.term(&attribute.value, scope, &[]).unwrap_or(Term::Other));
            }
            for inner in &block.body.blocks {
                if !fields.contains_key(&inner.kind) && inner.labels.is_empty() {
                    fields.insert(inner.kind.clone(), self.blocks(&block.body, &inner.kind, scope));
                }
            }
            blocks.push(Term::Object(fields));
        }
        Term::List(blocks)
    }

    /// Like [`Self::term`] for a whole argument, of which the plan must list no further reference.
    fn listed_term(&mut self, expression: &Expression, scope: &Scope, keys: &[Key]) -> Option<Term> {
        let mut references = Vec::new();
        expression.visit(&mut |part| references.extend(names_of(part).map(|names| names.join("."))));
        if !self.listed.has_only(scope.place.as_deref()?, &references) {
            return None;
        }
        self.term(expression, scope, keys)
    }

    /// What `expression` is, with `keys` behind it.
    fn term(&mut self, expression: &Expression, scope: &Scope, keys: &[Key]) -> Option<Term> {
        self.steps += 1;
        if self.steps > MAX_STEPS || self.depth >= MAX_DEPTH {
            return None;
        }
        self.depth += 1;
        let term = self.term_within_limits(expression, scope, keys);
        self.depth -= 1;
        term
    }

    fn term_within_limits(&mut self, expression: &Expression, scope: &Scope, keys: &[Key]) -> Option<Term> {
        match (expression, keys) {
            (Expression::String(text) | Expression::Number(text), []) => Some(Term::Constant(text.clone())),
            (Expression::Bool(flag), []) => Some(Term::Constant(flag.to_string())),
            // `"${a.b.c}"` is the value itself.
            (Expression::Template(parts), _) => match parts.as_slice() {
                [only] => self.term(only, scope, keys),
                _ => None,
            },
            // An index is not followed into a list, because a variable's type can turn it into a set and back.
            (Expression::Array(items), []) => {
                Some(Term::List(items.iter().map(|item| self.term(item, scope, &[]).unwrap_or(Term::Other)).collect()))
            }
            (Expression::Call(call), []) if call.name == "jsonencode" && !call.expands => {
                let [only] = call.arguments.as_slice() else { return None };
                Some(Term::Encoded(Box::new(self.term(only, scope, &[])?)))
            }
            (Expression::Object(fields), _) => self.object(fields, scope, keys),
            (Expression::Traversal(start, own, _), _) => {
                let Expression::Variable(root) = &**start else { return None };
                let written = names_of(expression)?.join(".");
                if scope.place.as_ref().is_some_and(|place| !self.listed.contains(place, &written)) {
                    return None;
                }
                let mut all: Vec<Key> = own.iter().map(|key| scope.key_of(key.as_ref()?)).collect::<Option<_>>()?;
                all.extend_from_slice(keys);
                self.traversal(root, &all, scope)
            }
            _ => None,
        }
    }

    fn object(&mut self, fields: &[(Expression, Expression)], scope: &Scope, keys: &[Key]) -> Option<Term> {
        let named: BTreeMap<&str, &Expression> =
            fields.iter().map(|(key, value)| Some((key.as_str()?, value))).collect::<Option<_>>()?;
        // In JSON, an object can be a block: a repeated key then adds blocks, and so does `dynamic`.
        if named.len() != fields.len() || named.contains_key("dynamic") {
            return None;
        }
        if let Some((key, rest)) = keys.split_first() {
            return self.term(named.get(key.name()?)?, scope, rest);
        }
        let field = |(name, value): (&str, _)| (name.to_owned(), self.term(value, scope, &[]).unwrap_or(Term::Other));
        Some(Term::Object(named.into_iter().map(field).collect()))
    }

    fn traversal(&mut self, root: &str, keys: &[Key], scope: &Scope) -> Option<Term> {
        let (first, rest) = keys.split_first()?;
        let block = format!("{root}.{}", first.name()?);
        match root {
            "local" => {
                let local = self.definition(scope, &block)?.body_with("value")?.value("value")?;
                self.term(local, &Scope { calls: scope.calls.clone(), ..Scope::default() }, rest)
            }
            "var" => self.input(first.name()?, rest, scope),
            "module" => self.output(first.name()?, rest, scope),
            "data" => {
                let (name, rest) = rest.split_first()?;
                let block = format!("{block}.{}", name.name()?);
                if self.steadiness.is_steady(&scope.module(), &block) {
                    self.resource(&block, rest, scope)
                } else {
                    None
                }
            }
            "count" | "each" | "ephemeral" | "output" | "path" | "resource" | "self" | "terraform" | "tofu" => None,
            _ => self.resource(&block, rest, scope),
        }
    }

    /// A variable, as its module call sets it.
    fn input(&mut self, name: &str, keys: &[Key], scope: &Scope) -> Option<Term> {
        if self.definition(scope, &format!("var.{name}"))?.can_replace_null() {
            return None;
        }
        let ((call, key), callers) = scope.calls.split_last()?;
        let block = format!("module.{call}");
        let caller = Scope::of_argument(callers.to_vec(), key.clone(), &block, name);
        let argument = self.definition(&caller, &block)?.body_with(name)?.value(name)?;
        // The variable's type can drop fields of an object.
        self.listed_term(argument, &caller, keys).filter(|term| !has_object(term))
    }

    /// An output of the module `call`.
    fn output(&mut self, call: &str, keys: &[Key], scope: &Scope) -> Option<Term> {
        let (key, keys) = instance_key(self.definition(scope, &format!("module.{call}"))?, keys)?;
        let (name, rest) = keys.split_first()?;
        let block = format!("output.{}", name.name()?);
        let calls = scope.calls.iter().cloned().chain([(call.to_owned(), key)]).collect();
        let inner = Scope::of_argument(calls, String::new(), &block, "value");
        let value = self.definition(&inner, &block)?.body_with("value")?.value("value")?;
        self.listed_term(value, &inner, rest)
    }

    fn resource(&self, block: &str, keys: &[Key], scope: &Scope) -> Option<Term> {
        let (key, [Key::Name(attribute)]) = instance_key(self.definition(scope, block)?, keys)? else { return None };
        let prefix: String = scope.calls.iter().map(|(name, key)| format!("module.{name}{key}.")).collect();
        Some(Term::Reference(Reference { address: format!("{prefix}{block}{key}"), attribute: attribute.clone() }))
    }
}

fn has_object(term: &Term) -> bool {
    match term {
        Term::List(terms) => terms.iter().any(has_object),
        _ => matches!(term, Term::Object(_)),
    }
}

/// Takes the instance key from `keys`, if the block has several instances.
fn instance_key<'k>(block: &Definition, keys: &'k [Key]) -> Option<(String, &'k [Key])> {
    if !block.is_repeated() {
        return Some((String::new(), keys));
    }
    let (key, rest) = keys.split_first()?;
    Some((key.in_address()?, rest))
}
