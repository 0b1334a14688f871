//! Follows the arguments of providers and resources back through local values, variables and outputs of modules.
//!
//! It follows references, and evaluates nothing. It selects a field only in an object that is written out, and so may find too much.

mod data_sources;
mod dependencies;
mod inputs;
mod instances;

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use plangate_base::digest::Digest;
use plangate_hcl::{Block, Body, Expression, ModuleConfig};
use plangate_plan::document::{Dependencies, Flows, InputGraph, PlanDocument, ProviderInput, VolatileArgument};
use plangate_secrets::ModuleFiles;

/// The functions that have another result in each plan.
const VOLATILE_FUNCTIONS: [&str; 4] = ["bcrypt", "plantimestamp", "timestamp", "uuid"];

#[derive(Default)]
pub struct FlowGraph<'c> {
    /// By the prefix of their addresses, such as `module.dns.`.
    pub(crate) modules: BTreeMap<String, &'c ModuleConfig>,
    /// The addresses of the blocks that are known to have no instance.
    pub(crate) switched_off: BTreeSet<String>,
}

/// An expression, with the prefix of its module.
type Origin<'c> = (&'c str, &'c Expression);

impl<'c> FlowGraph<'c> {
    pub fn from_files(modules: &'c [ModuleFiles]) -> Self {
        let modules = modules.iter().map(|module| (module.prefix.clone(), &*module.config));
        Self { modules: modules.collect(), switched_off: BTreeSet::new() }
    }

    /// What the checks need, apart from the dependencies. `is_file` tells whether a word names a file of the repository.
    pub fn to_flows(&self, is_file: &dyn Fn(&str) -> bool) -> Flows {
        Flows {
            provider_inputs: self.provider_inputs(),
            volatile_arguments: self.volatile_arguments(),
            exec_blocks: self.exec_digest(is_file),
            dependencies: Dependencies::default(),
        }
    }

    /// What the changes of AWS in `plan` wait for.
    pub fn to_dependencies(&self, plan: &PlanDocument<'_>) -> Dependencies {
        dependencies::trace(self, plan)
    }

    /// What the arguments of each change in `plan` are made of.
    pub fn to_inputs(&self, plan: &PlanDocument<'_>) -> InputGraph {
        inputs::trace(self, plan)
    }

    /// The addresses in `removed` blocks.
    pub fn removed_addresses(&self) -> Vec<String> {
        let from = |(prefix, block): (&str, &Block)| Some(format!("{prefix}{}", block.body.value("from")?.address()));
        self.blocks_of("removed").filter_map(from).collect()
    }

    pub(crate) fn provider_inputs(&self) -> BTreeSet<ProviderInput> {
        let mut inputs = BTreeSet::new();
        for (prefix, block) in self.blocks_of("provider") {
            let provider = provider_key(prefix, block);
            for (argument, value) in self.arguments(prefix, &block.body) {
                let mut add = |source| {
                    inputs.insert(ProviderInput { provider: provider.clone(), argument: argument.to_owned(), source });
                };
                self.trace([value], &mut |(prefix, part)| data_source(prefix, part).into_iter().for_each(&mut add));
                // Nothing listens on the runner itself, unless a data source has started it.
                if self.resolve(value).1.as_str().is_some_and(is_loopback) {
                    self.blocks_of("data")
                        .map(|(prefix, data)| format!("{prefix}data.{}", data.labels.join(".")))
                        .for_each(add);
                }
            }
        }
        inputs
    }

    fn volatile_arguments(&self) -> BTreeSet<VolatileArgument> {
        if !self.modules.values().any(|config| config.has_expression(|part| volatile_function(part).is_some())) {
            return BTreeSet::new();
        }

        let mut found = BTreeSet::new();
        for (prefix, config) in &self.modules {
            for resource in config.definitions_of("resource") {
                // An override replaces an argument, or all blocks of a type.
                let arguments: BTreeMap<_, _> = resource.blocks().flat_map(|one| values_by_name(&one.body)).collect();
                for (argument, values) in arguments {
                    self.trace(values.into_iter().map(|value| (prefix.as_str(), value)), &mut |(_, part)| {
                        found.extend(volatile_function(part).map(|function| VolatileArgument {
                            block: format!("{prefix}{}", resource.address()),
                            argument: argument.to_owned(),
                            function: function.to_owned(),
                        }));
                    });
                }
            }
        }
        found
    }

    fn exec_digest(&self, is_file: &dyn Fn(&str) -> bool) -> Option<Digest> {
        let mut words = Vec::new();
        let mut has_file = false;
        for (prefix, block) in self.blocks_of("provider") {
            let values = exec_values(&block.body, false);
            words.extend((!values.is_empty()).then(|| provider_key(prefix, block)));
            for (name, value) in values {
                words.push(name.to_owned());
                self.trace([(prefix, value)], &mut |(_, part)| {
                    has_file |= matches!(part.reference(), Some(("path", _)))
                        || part.as_str().is_some_and(|text| text.split_whitespace().any(is_file));
                    words.push(to_word(part));
                });
            }
        }
        (!words.is_empty() && !has_file).then(|| Digest::of(format!("{words:?}").as_bytes()))
    }

    fn blocks_of(&self, kind: &str) -> impl Iterator<Item = (&str, &Block)> {
        let all = self.modules.iter().flat_map(|(prefix, one)| one.blocks().map(|block| (prefix.as_str(), block)));
        all.filter(move |(_, block)| block.kind == kind)
    }

    /// The innermost arguments of a block, also in the objects that it refers to.
    fn arguments<'g>(&'g self, prefix: &'g str, body: &'g Body) -> Vec<(&'g str, Origin<'g>)> {
        let mut open = Vec::new();
        let mut bodies = vec![body];
        while let Some(body) = bodies.pop() {
            open.extend(body.attributes.iter().map(|one| (one.key.as_str(), (prefix, &one.value))));
            bodies.extend(body.blocks.iter().map(|block| &block.body));
        }

        let mut seen = BTreeSet::new();
        let mut arguments = Vec::new();
        while let Some((name, value)) = open.pop() {
            match self.resolve(value) {
                (prefix, object @ Expression::Object(fields)) => {
                    if seen.insert((prefix, std::ptr::from_ref(object))) {
                        open.extend(fields.iter().map(|(key, field)| (key.as_str().unwrap_or(name), (prefix, field))));
                    }
                }
                value => arguments.push((name, value)),
            }
        }
        arguments
    }

    /// The text that an expression is written as, or the address of the resource that it refers to. It is empty if a module's caller
    /// leaves it unset.
    pub(crate) fn constant(&self, prefix: &str, value: &Expression) -> Option<String> {
        let (prefix, value) = self.resolve((prefix, value));
        match (value, value.reference()) {
            (Expression::Null, _) => Some(String::new()),
            // Pipelines set the variables of the root module.
            (_, Some(("var", name))) if !prefix.is_empty() && self.referred((prefix, value)).is_none() => {
                match self.value(prefix, &format!("variable.{name}"), "default")?.1 {
                    Expression::Null => Some(String::new()),
                    default => default.as_str().map(str::to_owned),
                }
            }
            (_, Some((root, _))) if root.starts_with("aws_") || root == "data" => {
                Some(format!("{prefix}{}", value.address()))
            }
            _ => value.as_str().map(str::to_owned),
        }
    }

    /// Follows an expression as long as it only names another one.
    fn resolve<'g>(&'g self, start: Origin<'g>) -> Origin<'g> {
        const MAX_STEPS: usize = 100;
        let step = |origin: &Origin<'g>| self.referred(*origin).filter(|(_, is_exact)| *is_exact).map(|(next, _)| next);
        std::iter::successors(Some(start), step).take(MAX_STEPS).last().unwrap_or(start)
    }

    /// Visits each part of these expressions, and of all that they refer to.
    fn trace<'g>(&'g self, start: impl IntoIterator<Item = Origin<'g>>, visit: &mut dyn FnMut(Origin<'g>)) {
        let mut open = Vec::from_iter(start);
        let mut seen = BTreeSet::new();
        while let Some((prefix, expression)) = open.pop() {
            // The calls of one module share its expressions.
            if seen.insert((prefix, std::ptr::from_ref(expression))) {
                expression.visit(&mut |part| {
                    visit((prefix, part));
                    open.extend(self.referred((prefix, part)).map(|(origin, _)| origin));
                });
            }
        }
    }

    /// The expression behind a local value, a variable or an output of a module, and whether the reference means all of it.
    fn referred<'g>(&'g self, (prefix, expression): Origin<'g>) -> Option<(Origin<'g>, bool)> {
        let Expression::Traversal(_, keys, _) = expression else { return None };
        let (root, name) = expression.reference()?;
        let mut keys = keys.iter().skip(1).map(|key| key.as_ref().and_then(Expression::as_str));

        let (prefix, mut value) = match root {
            "local" => self.value(prefix, &format!("local.{name}"), "value")?,
            "var" => {
                let (before, call) = prefix.strip_suffix('.')?.rsplit_once('.')?;
                self.value(before.strip_suffix("module")?, &format!("module.{call}"), name)?
            }
            "module" => {
                let called = format!("{prefix}module.{name}.");
                keys.find_map(|key| self.value(&called, &format!("output.{}", key?), "value"))?
            }
            _ => return None,
        };
        for key in keys {
            let Some(field) = key.and_then(|key| value.field(key)) else { return Some(((prefix, value), false)) };
            value = field;
        }
        Some(((prefix, value), true))
    }

    fn value(&self, prefix: &str, definition: &str, argument: &str) -> Option<Origin<'_>> {
        let (prefix, config) = self.modules.get_key_value(prefix)?;
        Some((prefix, config.argument(definition, argument)?))
    }
}

/// The key that plan JSON has for a `provider` block.
fn provider_key(prefix: &str, block: &Block) -> String {
    let module = prefix.strip_suffix('.').map(|module| format!("{module}:")).unwrap_or_default();
    let alias = block.body.value("alias").and_then(Expression::as_str).map(|alias| format!(".{alias}"));
    format!("{module}{}{}", block.label().unwrap_or_default(), alias.unwrap_or_default())
}

fn data_source(prefix: &str, expression: &Expression) -> Option<String> {
    let (Expression::Traversal(_, keys, _), Some(("data", kind))) = (expression, expression.reference()) else {
        return None;
    };
    Some(format!("{prefix}data.{kind}.{}", keys.get(1)?.as_ref()?.as_str()?))
}

fn volatile_function(expression: &Expression) -> Option<&str> {
    let Expression::Call(call) = expression else { return None };
    VOLATILE_FUNCTIONS.into_iter().find(|name| *name == call.name)
}

/// Whether a host, with or without a scheme and a port, is this machine.
fn is_loopback(text: &str) -> bool {
    let host = text.rsplit("://").next().and_then(|rest| rest.split([':', '/']).next()).unwrap_or_default();
    host == "localhost" || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
}

pub(crate) fn values_of(body: &Body) -> Vec<&Expression> {
    let nested = body.blocks.iter().flat_map(|block| values_of(&block.body));
    body.attributes.iter().map(|attribute| &attribute.value).chain(nested).collect()
}

fn values_by_name(body: &Body) -> BTreeMap<&str, Vec<&Expression>> {
    let mut values: BTreeMap<&str, Vec<_>> = BTreeMap::new();
    for attribute in &body.attributes {
        values.entry(&attribute.key).or_default().push(&attribute.value);
    }
    for block in &body.blocks {
        values.entry(block.label().unwrap_or(&block.kind)).or_default().extend(values_of(&block.body));
    }
    values
}

/// The arguments in `exec` blocks, and those that are or have an object `exec`.
fn exec_values(body: &Body, is_in_exec: bool) -> Vec<(&str, &Expression)> {
    let mut values = Vec::new();
    for attribute in &body.attributes {
        if is_in_exec || attribute.key == "exec" {
            values.push((attribute.key.as_str(), &attribute.value));
        } else {
            attribute.value.visit(&mut |part| values.extend(part.field("exec").map(|exec| ("exec", exec))));
        }
    }
    for block in &body.blocks {
        values.extend(exec_values(&block.body, is_in_exec || block.label().unwrap_or(&block.kind) == "exec"));
    }
    values
}

/// One node of an expression, without its parts and its place in the file.
fn to_word(expression: &Expression) -> String {
    let own = match expression {
        Expression::Bool(value) => value.to_string(),
        Expression::Number(text) | Expression::String(text) | Expression::Variable(text) => text.clone(),
        Expression::Call(call) => call.name.clone(),
        Expression::Operation(operator, _) => operator.code().to_owned(),
        _ => String::new(),
    };
    let kind = match expression {
        Expression::Null | Expression::Bool(_) | Expression::Number(_) | Expression::String(_) => "literal",
        Expression::Variable(_) | Expression::Traversal(..) => "reference",
        Expression::Template(_) => "template",
        Expression::Array(_) | Expression::Object(_) => "collection",
        Expression::Call(_) | Expression::Conditional(_) | Expression::Operation(..) | Expression::For(_) => "computed",
    };
    format!("{kind} {} {own}", expression.parts().len())
}

#[cfg(test)]
mod tests;
