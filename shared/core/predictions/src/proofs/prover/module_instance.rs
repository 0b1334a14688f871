//! Resolves the references of one module instance for the evaluator.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::rc::Rc;

use plangate_hcl::eval::{
    AbstractValue, Concatenation, EvalContext, EvalLimits, EvalScope, ReferencePrefix, ResolvedPrefix, Symbol,
    ValueOrigin, ValueShape,
};
use plangate_hcl::{Definition, Expression, FunctionCall};
use plangate_plan::address::type_of_address;
use plangate_plan::document::Reference;
use plangate_plan::references::Term;

use super::{Meaning, Prover, taint, unprovable};
use crate::modules::{Calls, body_with, is_optional, is_secret, names_of};
use crate::steadiness::is_pure;

/// Where an expression is evaluated.
#[derive(Clone)]
pub(super) struct ModuleInstance<'p, 'm> {
    pub(super) prover: &'p Prover<'m>,
    pub(super) calls: Calls,
    /// The block with the expression. Empty for a local.
    block: String,
    /// The instance key of that block, as an address has it.
    key: String,
    /// The offsets of the expression's references that the plan does not list.
    unlisted: Rc<BTreeSet<usize>>,
}

impl<'p, 'm> ModuleInstance<'p, 'm> {
    pub(super) fn new(prover: &'p Prover<'m>, calls: Calls) -> Self {
        Self { prover, calls, block: String::new(), key: String::new(), unlisted: Rc::default() }
    }

    pub(super) fn in_block(&self, block: &str, key: &str) -> Self {
        Self { block: block.to_owned(), key: key.to_owned(), ..Self::new(self.prover, self.calls.clone()) }
    }

    fn module_key(&self) -> String {
        Vec::from_iter(self.calls.iter().map(|(name, _)| name.as_str())).join(".")
    }

    pub(super) fn definition(&self, name: &str) -> Option<&'m Definition> {
        self.prover.modules.get(&self.module_key())?.resolve(name)
    }

    /// Returns the name under which the plan lists the references of an argument of the block.
    pub(super) fn place(&self, argument: &str) -> String {
        let prefix: String = self.calls.iter().map(|(name, _)| format!("module.{name}.")).collect();
        format!("{prefix}{}.{argument}", self.block)
    }

    /// Evaluates a whole argument of the block, for which the plan must list no further reference.
    pub(super) fn evaluate_argument(&self, name: &str, expression: &Expression) -> Option<AbstractValue> {
        let mut references = Vec::new();
        expression.visit(&mut |part| references.extend(names_of(part).map(|names| names.join("."))));
        let place = self.place(name);
        self.prover.listed.has_only(&place, &references).then(|| self.evaluate(expression, Some(&place)))
    }

    /// Evaluates an expression whose references the plan lists at `place`. It lists none for locals.
    pub(super) fn evaluate(&self, expression: &Expression, place: Option<&str>) -> AbstractValue {
        let mut unlisted = BTreeSet::new();
        expression.visit(&mut |part| match part {
            Expression::String(text) | Expression::Number(text) => {
                self.prover.literals.borrow_mut().insert(text.clone());
            }
            Expression::Traversal(_, _, offset) => {
                let is_listed = |(place, names): (_, Vec<_>)| self.prover.listed.contains(place, &names.join("."));
                unlisted.extend((!place.zip(names_of(part)).is_none_or(is_listed)).then_some(*offset));
            }
            _ => {}
        });

        EvalScope::new(Self { unlisted: Rc::new(unlisted), ..self.clone() }).evaluate(expression)
    }

    /// Evaluates an argument of another block, outside of any of its instances.
    fn value_in(&self, block: &str, name: &str) -> AbstractValue {
        self.prover.memoized(&self.calls, &format!("{block} {name}"), || {
            Some(self.in_block("", "").evaluate(body_with(self.definition(block)?, name)?.value(name)?, None))
        })
    }

    fn output(&self, name: &str) -> AbstractValue {
        let block = format!("output.{name}");
        self.prover.memoized(&self.calls, &block, || {
            let output = self.definition(&block).filter(|output| !is_secret(output))?;
            self.in_block(&block, "").evaluate_argument("value", body_with(output, "value")?.value("value")?)
        })
    }

    fn own_key(&self) -> Option<AbstractValue> {
        let key = self.key.strip_prefix('[')?.strip_suffix(']').filter(|key| !has_template(key))?;
        Some((&serde_json::from_str::<serde_json::Value>(key).ok()?).into())
    }

    fn each_value(&self) -> Option<AbstractValue> {
        let (collection, key) = (self.value_in(&self.block, "for_each"), self.own_key()?);
        if collection.shapes().iter().all(|shape| matches!(shape, ValueShape::Set { .. })) {
            return Some(key.with_origins(collection.all_origins()));
        }
        let is_map = collection.is_object() || collection.symbol().is_some();
        is_map.then(|| EvalScope::new(self.clone()).index(&collection, &key)).filter(|value| !value.is_failure())
    }

    /// Returns the value of a resource, a data source or a module call.
    fn instances(&self, block: String) -> Option<AbstractValue> {
        if !self.definition(&block)?.is_repeated() {
            return Some(self.instance(&block, ""));
        }
        Some(self.prover.symbol(Meaning::Instances { calls: self.calls.clone(), block }, true))
    }

    fn instance(&self, block: &str, key: &str) -> AbstractValue {
        let is_steady = self.prover.steadiness.borrow_mut().has_steady_instances(&self.module_key(), block);
        if let Some(call) = block.strip_prefix("module.") {
            let calls = self.calls.iter().cloned().chain([(call.to_owned(), key.to_owned())]).collect();
            // Nothing tells whether an optional module instance exists.
            let exists = self.definition(block).is_some_and(|call| !is_optional(call));
            return self.prover.symbol(Meaning::Module(calls), exists);
        }

        let prefix: String = self.calls.iter().map(|(name, key)| format!("module.{name}{key}.")).collect();
        let address = format!("{prefix}{block}{key}");
        let next = self.prover.unknown_attributes.range((address.as_str(), "")..).next();
        let is_steady = is_steady && next.is_some_and(|(planned, _)| *planned == address);
        self.prover.symbol(Meaning::Resource { address, is_steady }, is_steady)
    }

    /// Writes an instance key of `block` as an address has it.
    fn key_in_address(&self, block: &str, key: &str) -> Option<String> {
        if self.definition(block)?.argument("count").is_some() {
            return Some(format!("[{}]", key.parse::<u32>().ok()?));
        }
        (!has_template(key)).then(|| format!("[{}]", serde_json::Value::from(key)))
    }

    fn resolve_listed(&self, root: &str, keys: &[&str]) -> Option<AbstractValue> {
        match (root, keys) {
            ("local", [name, ..]) => Some(self.value_in(&format!("local.{name}"), "value")),
            ("var", [name, ..]) => Some(self.variable(name)),
            ("count", ["index", ..]) | ("each", ["key", ..]) => self.own_key(),
            ("each", ["value", ..]) => self.each_value(),
            ("data", [kind, name, ..]) => {
                let block = format!("data.{kind}.{name}");
                let is_steady = self.prover.steadiness.borrow_mut().is_steady(&self.module_key(), &block);
                if is_steady { self.instances(block) } else { Some(AbstractValue::unknown()) }
            }
            ("terraform" | "tofu", ["workspace", ..]) | ("path", ["module" | "root", ..]) => {
                Some(AbstractValue::unknown())
            }
            (
                "count" | "data" | "each" | "ephemeral" | "output" | "path" | "resource" | "self" | "terraform"
                | "tofu",
                _,
            ) => None,
            _ => self.instances(format!("{root}.{}", keys.first()?)),
        }
    }
}

/// An address escapes these in a way that JSON does not.
fn has_template(key: &str) -> bool {
    key.contains("${") || key.contains("%{")
}

impl EvalContext for ModuleInstance<'_, '_> {
    const LIMITS: EvalLimits = EvalLimits {
        max_nesting_levels: 64,
        max_loop_iterations: 256,
        concatenation: Concatenation { max_bytes: 20 * 1024, keeps_alternatives: false },
    };

    fn depth(&self) -> &Cell<usize> {
        &self.prover.depth
    }

    fn resolve(&self, reference: &ReferencePrefix<'_>) -> ResolvedPrefix {
        let is_listed = reference.offset.is_some_and(|offset| !self.unlisted.contains(&offset));
        let value = is_listed.then(|| self.resolve_listed(reference.name, reference.keys)).flatten();
        ResolvedPrefix {
            value: value.unwrap_or_else(unprovable),
            used_keys: if reference.name == "data" { 2 } else { 1 },
        }
    }

    fn call(scope: &EvalScope<Self>, call: &FunctionCall, arguments: &[AbstractValue]) -> Option<AbstractValue> {
        let ("jsonencode", [document]) = (call.name.as_str(), arguments) else { return None };
        let prover = scope.context.prover;
        Some(prover.symbol(Meaning::Value(Term::Encoded(Box::new(prover.to_term(document)))), false))
    }

    fn function_origin(&self, call: &FunctionCall) -> Option<ValueOrigin> {
        (!is_pure(&call.name) || matches!(call.name.as_str(), "element" | "sensitive")).then(taint)
    }

    /// A variable's type can turn a list into a set and back.
    fn index_origin(&self) -> Option<ValueOrigin> {
        Some(taint())
    }

    /// Every Lambda function has a version, and modules test that before they point an alias at it.
    fn is_never_blank(&self, symbol: Symbol) -> bool {
        let Some(Meaning::Value(Term::Reference(Reference { address, attribute }))) = self.prover.meaning(symbol)
        else {
            return false;
        };
        symbol.is_intact && attribute == "version" && type_of_address(&address) == Some("aws_lambda_function")
    }

    fn part_of(&self, symbol: Symbol, key: &str) -> AbstractValue {
        match self.prover.meaning(symbol) {
            Some(Meaning::Instances { calls, block }) => {
                let module = Self::new(self.prover, calls);
                let key = module.key_in_address(&block, key).filter(|key| symbol.is_intact || key.starts_with("[\""));
                let instance = key.map(|key| module.instance(&block, &key));
                let instance = instance.and_then(|instance| instance.symbol());
                let inherit = |own: Symbol| {
                    AbstractValue::from_symbol(Symbol { is_intact: own.is_intact && symbol.is_intact, ..own })
                };
                instance.map_or_else(unprovable, inherit)
            }
            Some(Meaning::Resource { address, is_steady }) => {
                let exists = is_steady && self.prover.unknown_attributes.contains(&(address.as_str(), key));
                let reference = Reference { address, attribute: key.to_owned() };
                self.prover.symbol(Meaning::Value(Term::Reference(reference)), exists)
            }
            Some(Meaning::Module(calls)) => {
                let output = Self::new(self.prover, calls).output(key);
                // A variable's type may have converted the outputs.
                if symbol.is_intact { output } else { self.prover.references_only(&output) }
            }
            Some(Meaning::Value(_)) | None => AbstractValue::unknown(),
        }
    }
}
