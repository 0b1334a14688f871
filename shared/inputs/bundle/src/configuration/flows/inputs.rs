//! Traces the arguments of a plan's changes back to the attributes of data sources and resources that they read.
//!
//! It evaluates nothing. It carries along the path that is wanted of an expression, and the keys of instances, so that one service
//! does not depend on the image of another. Where it cannot follow a path, it takes the whole value, so it may find too much, but
//! never too little. Each expression is traced once for each instance and path.

mod expressions;

use std::collections::{BTreeMap, HashMap};

use plangate_hcl::{Block, Body, Definition, Expression, ModuleConfig};
use plangate_plan::address::steps_of_address;
use plangate_plan::document::callers::CallerRoles;
use plangate_plan::document::{Input, InputGraph, InputStep, PROVISIONER_ARGUMENT, PlanDocument};

use super::FlowGraph;
use super::instances::{Instances, decode_key};

const MAX_PATH_STEPS: usize = 8;
/// Above this, whole values take the place of their parts, so that the paths cannot multiply.
const MAX_PRECISE_NODES: usize = 1_000_000;
/// The arguments and blocks that give an object no value.
const META_ARGUMENTS: [&str; 5] = ["count", "depends_on", "for_each", "lifecycle", "provider"];

#[allow(clippy::disallowed_methods, reason = "the addresses go into the plan JSON that they come from")]
pub(super) fn trace(graph: &FlowGraph<'_>, plan: &PlanDocument<'_>) -> InputGraph {
    let mut tracer = Tracer::new(graph, Instances::from_addresses(plan.instance_addresses()));
    tracer.callers = CallerRoles::from_plan(plan);
    tracer.caller_variables = tracer.callers.naming_variables(plan);
    let mut arguments = BTreeMap::new();
    for address in plan.evaluated_addresses() {
        if let Some(nodes) = tracer.trace_change(&address) {
            arguments.insert(address, nodes);
        }
    }

    while let Some((node, task)) = tracer.worklist.pop() {
        let mut found = Vec::new();
        match task {
            Task::Expression(scope, expression, path) => tracer.walk(scope, expression, &path, &mut found),
            Task::Arguments(module, name, key) => {
                found.extend(tracer.trace_arguments(module, &name, key).into_values().flatten());
            }
        }
        if let Some(reserved) = tracer.nodes.get_mut(node) {
            *reserved = all_of(found);
        }
    }
    InputGraph { arguments, nodes: tracer.nodes }
}

/// Where an expression is evaluated: positions in [`Tracer::modules`] and [`Tracer::bindings`].
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Scope {
    module: usize,
    binding: Option<usize>,
}

impl Scope {
    const ROOT: Self = Self::of_module(0);

    const fn of_module(module: usize) -> Self {
        Self { module, binding: None }
    }
}

/// One instance of a module.
#[derive(Clone, Default)]
struct ModuleInstance {
    /// The beginning of its addresses, such as `module.app["web"].`.
    address: String,
    /// The same without keys.
    prefix: String,
    /// The scope of its call's arguments, and the name of the call.
    call: Option<(Scope, String)>,
}

/// The names for one element of a collection.
#[derive(Clone)]
struct Binding<'c> {
    outer: Scope,
    names: BoundNames<'c>,
    collection: &'c Expression,
    /// `None` stands for every element.
    key: Option<String>,
}

#[derive(Clone)]
enum BoundNames<'c> {
    /// `each`, `count`, or the iterator of a `dynamic` block.
    Iterator(String),
    /// The variables of a `for` expression, and the value of one of them if that is known.
    Loop { key: Option<&'c str>, value: &'c str, known: Option<(&'c str, String)> },
}

/// What a reserved node stands for.
enum Task<'c> {
    Expression(Scope, &'c Expression, Vec<InputStep>),
    /// All arguments of a block, by its module, its name and its instance key.
    Arguments(usize, String, Option<String>),
}

struct Tracer<'c, 'p> {
    graph: &'c FlowGraph<'c>,
    instances: Instances<'p>,
    callers: CallerRoles,
    /// The variables of the root module that name one of the `callers`.
    caller_variables: Vec<String>,
    modules: Vec<ModuleInstance>,
    bindings: Vec<Binding<'c>>,
    nodes: Vec<Input>,
    worklist: Vec<(usize, Task<'c>)>,
    known_modules: HashMap<String, usize>,
    known_loops: HashMap<(Scope, *const Expression, Option<String>), Scope>,
    known_expressions: HashMap<(Scope, *const Expression, Vec<InputStep>), usize>,
    known_references: HashMap<(usize, String, Vec<InputStep>), usize>,
    known_arguments: HashMap<(usize, String, Option<String>), usize>,
    /// The positions of an object's fields by their keys. Those with a computed key are under `None`.
    known_fields: HashMap<*const Expression, HashMap<Option<&'c str>, Vec<usize>>>,
}

impl<'c, 'p> Tracer<'c, 'p> {
    fn new(graph: &'c FlowGraph<'c>, instances: Instances<'p>) -> Self {
        Self {
            graph,
            instances,
            callers: CallerRoles::default(),
            caller_variables: Vec::new(),
            modules: vec![ModuleInstance::default()],
            bindings: Vec::new(),
            nodes: Vec::new(),
            worklist: Vec::new(),
            known_modules: HashMap::new(),
            known_loops: HashMap::new(),
            known_expressions: HashMap::new(),
            known_references: HashMap::new(),
            known_arguments: HashMap::new(),
            known_fields: HashMap::new(),
        }
    }

    /// The nodes of the arguments of the change at `address`. `None` if the files lack its block.
    fn trace_change(&mut self, address: &str) -> Option<BTreeMap<String, usize>> {
        let steps = steps_of_address(address);
        let mut rest = steps.as_slice();
        let mut module = Scope::ROOT.module;
        while let [("module", _), (name, key), inner @ ..] = rest {
            let instance = format!("{}module.{name}{key}", self.modules.get(module)?.address);
            module = self.enter_module(module, name, &instance, Some(decode_key(key)));
            rest = inner;
        }

        let name = rest.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(".");
        self.definition(module, &name)?;
        let mut arguments = self.trace_arguments(module, &name, Some(decode_key(rest.last()?.1)));
        self.add_default_tags(module, &mut arguments);
        arguments.retain(|_, found| !found.is_empty());
        Some(arguments.into_iter().map(|(name, found)| (name, self.join(found))).collect())
    }

    fn trace_arguments(&mut self, module: usize, name: &str, key: Option<String>) -> BTreeMap<String, Vec<usize>> {
        let scope = self.instance_scope(module, name, key);
        let argument = |name: &str| if name == "connection" { PROVISIONER_ARGUMENT } else { name }.to_owned();
        let mut arguments = BTreeMap::<String, Vec<usize>>::new();
        for body in self.definition(module, name).into_iter().flat_map(Definition::blocks).map(|block| &block.body) {
            for attribute in body.attributes.iter().filter(|one| !META_ARGUMENTS.contains(&one.key.as_str())) {
                self.walk(scope, &attribute.value, &[], arguments.entry(argument(&attribute.key)).or_default());
            }
            for block in body.blocks.iter().filter(|one| !META_ARGUMENTS.contains(&one.kind.as_str())) {
                let name = if block.kind == "dynamic" { block.label().unwrap_or_default() } else { &block.kind };
                self.walk_block(scope, block, arguments.entry(argument(name)).or_default());
            }
        }
        arguments
    }

    /// The AWS provider makes `tags_all` of `tags` and its own `default_tags`.
    fn add_default_tags(&mut self, module: usize, arguments: &mut BTreeMap<String, Vec<usize>>) {
        let mut found = arguments.get("tags").cloned().unwrap_or_default();
        let mut next = Some(module);
        while let Some((module, instance)) = next.and_then(|module| Some((module, self.modules.get(module)?))) {
            next = instance.call.as_ref().map(|(scope, _)| scope.module);
            let scope = Scope::of_module(module);
            let providers = self.config(module).into_iter().flat_map(|config| config.definitions_of("provider"));
            for provider in providers.flat_map(Definition::blocks) {
                for block in &provider.body.blocks {
                    if block.label().unwrap_or(&block.kind) == "default_tags" {
                        self.walk_block(scope, block, &mut found);
                    }
                }
                found.extend(provider.body.value("default_tags").map(|tags| self.node(scope, tags, &[])));
            }
        }
        arguments.entry("tags_all".to_owned()).or_default().extend(found);
    }

    fn walk_block(&mut self, scope: Scope, block: &'c Block, found: &mut Vec<usize>) {
        let ("dynamic", Some(collection)) = (block.kind.as_str(), block.body.value("for_each")) else {
            return self.walk_body(scope, &block.body, found);
        };
        self.walk(scope, collection, &[InputStep::Keys], found);
        let iterator = block.body.value("iterator").map(Expression::address);
        let names = BoundNames::Iterator(iterator.unwrap_or_else(|| block.labels.concat()));
        let inner = self.bind(Binding { outer: scope, names, collection, key: None });
        for content in &block.body.blocks {
            self.walk_body(inner, &content.body, found);
        }
    }

    fn walk_body(&mut self, scope: Scope, body: &'c Body, found: &mut Vec<usize>) {
        for attribute in &body.attributes {
            self.walk(scope, &attribute.value, &[], found);
        }
        for block in &body.blocks {
            self.walk_block(scope, block, found);
        }
    }

    /// The node for `path` of a resource, a data source or a module call, by its `name` in `module`.
    fn trace_reference(&mut self, module: usize, name: String, path: &[InputStep]) -> usize {
        let key = (module, name, self.limited(path));
        if let Some(node) = self.known_references.get(&key) {
            return *node;
        }
        let (_, name, path) = &key;

        let mut found = Vec::new();
        if self.definition(module, name).is_none() {
            found.push(self.add(Input::Unresolved));
        } else if name.starts_with("ephemeral.") {
            // The apply opens it again, but with arguments that are as old as the plan.
            found.push(self.arguments_node(module, name, None));
        } else {
            let (instances, rest) = self.select_instances(module, name, path, &mut found);
            for (key, address) in instances {
                match name.strip_prefix("module.") {
                    Some(call) => {
                        let called = self.enter_module(module, call, &address, key);
                        self.add_outputs(called, rest, &mut found);
                    }
                    None => {
                        let arguments = name.starts_with("data.").then(|| self.arguments_node(module, name, key));
                        found.push(self.add(Input::Attribute { address, path: rest.to_vec(), arguments }));
                    }
                }
            }
        }

        let node = self.join(found);
        self.known_references.insert(key, node);
        node
    }

    /// The keys and addresses of the instances that `path` selects, and what is left of the path.
    fn select_instances<'s>(
        &mut self,
        module: usize,
        name: &str,
        path: &'s [InputStep],
        found: &mut Vec<usize>,
    ) -> (Vec<(Option<String>, String)>, &'s [InputStep]) {
        let block = format!("{}{name}", self.modules.get(module).map_or("", |module| &module.address));
        let Some((iterator, collection)) = self.repetition(module, name) else { return (vec![(None, block)], path) };
        let path = if iterator == "each" { without_splats(path) } else { path };
        let rest = path.get(1..).unwrap_or_default();
        let wanted = if let Some(InputStep::Key(key)) = path.first() { Some(key) } else { None };
        if let Some(address) = wanted.and_then(|key| self.instances.find(&block, key)) {
            return (vec![(wanted.cloned(), address.to_owned())], rest);
        }

        // The other plan can have other instances.
        found.push(self.node(Scope::of_module(module), collection, &[InputStep::Keys]));
        if path.first() == Some(&InputStep::Keys) && iterator == "each" {
            return (Vec::new(), rest);
        }
        let rest = if path.first() == Some(&InputStep::Keys) { path } else { rest };
        let all = self.instances.all(&block).into_iter().map(|(key, address)| (Some(key), address.to_owned()));
        let mut selected: Vec<_> = all.collect();
        // The plan has no address of a module instance without resources, and its outputs can still pass values on.
        if name.starts_with("module.") {
            selected.push((None, format!("{block}[*]")));
        }
        (selected, rest)
    }

    fn add_outputs(&mut self, module: usize, path: &[InputStep], found: &mut Vec<usize>) {
        let Some(config) = self.config(module) else { return found.push(self.add(Input::Unresolved)) };
        let scope = Scope::of_module(module);
        match without_splats(path) {
            [InputStep::Keys, ..] => {}
            [InputStep::Key(name), rest @ ..] => {
                found.extend(
                    config.argument(&format!("output.{name}"), "value").map(|value| self.node(scope, value, rest)),
                );
            }
            _ => {
                let outputs = config.definitions_of("output").filter_map(|output| output.argument("value"));
                found.extend(outputs.map(|value| self.node(scope, value, &[])));
            }
        }
    }

    /// The position of the instance with this `address` and `key`, which the call `name` in `caller` makes.
    fn enter_module(&mut self, caller: usize, name: &str, address: &str, key: Option<String>) -> usize {
        if let Some(module) = self.known_modules.get(address) {
            return *module;
        }
        let prefix = format!("{}module.{name}.", self.modules.get(caller).map_or("", |caller| &caller.prefix));
        let scope = self.instance_scope(caller, &format!("module.{name}"), key);
        self.known_modules.insert(address.to_owned(), self.modules.len());
        self.modules.push(ModuleInstance { address: format!("{address}."), prefix, call: Some((scope, name.into())) });
        self.modules.len() - 1
    }

    /// The scope of a block's arguments, with `each` or `count`.
    fn instance_scope(&mut self, module: usize, name: &str, key: Option<String>) -> Scope {
        let outer = Scope::of_module(module);
        match self.repetition(module, name) {
            Some((iterator, collection)) => {
                self.bind(Binding { outer, names: BoundNames::Iterator(iterator.to_owned()), collection, key })
            }
            None => outer,
        }
    }

    /// `each` with the value of a block's `for_each`, or `count` with its own.
    fn repetition(&self, module: usize, name: &str) -> Option<(&'static str, &'c Expression)> {
        self.definition(module, name)?.blocks().rev().find_map(|block| {
            let each = block.body.value("for_each").map(|collection| ("each", collection));
            each.or_else(|| Some(("count", block.body.value("count")?)))
        })
    }

    fn definition(&self, module: usize, name: &str) -> Option<&'c Definition> {
        self.config(module)?.resolve(name)
    }

    fn config(&self, module: usize) -> Option<&'c ModuleConfig> {
        self.graph.modules.get(&self.modules.get(module)?.prefix).copied()
    }

    fn bind(&mut self, binding: Binding<'c>) -> Scope {
        let scope = Scope { module: binding.outer.module, binding: Some(self.bindings.len()) };
        self.bindings.push(binding);
        scope
    }

    /// The node for `path` of an expression. It is traced later, so that long chains need no stack.
    fn node(&mut self, scope: Scope, expression: &'c Expression, path: &[InputStep]) -> usize {
        let key = (scope, std::ptr::from_ref(expression), self.limited(path));
        if let Some(node) = self.known_expressions.get(&key) {
            return *node;
        }
        let node = self.reserve(Task::Expression(scope, expression, key.2.clone()));
        self.known_expressions.insert(key, node);
        node
    }

    fn arguments_node(&mut self, module: usize, name: &str, key: Option<String>) -> usize {
        let known = (module, name.to_owned(), key);
        if let Some(node) = self.known_arguments.get(&known) {
            return *node;
        }
        let node = self.reserve(Task::Arguments(module, known.1.clone(), known.2.clone()));
        self.known_arguments.insert(known, node);
        node
    }

    /// A shorter path selects more, which is safe.
    fn limited(&self, path: &[InputStep]) -> Vec<InputStep> {
        let steps = if self.nodes.len() < MAX_PRECISE_NODES { MAX_PATH_STEPS } else { 0 };
        path.iter().take(steps).cloned().collect()
    }

    fn reserve(&mut self, task: Task<'c>) -> usize {
        let node = self.add(Input::Unresolved);
        self.worklist.push((node, task));
        node
    }

    fn join(&mut self, found: Vec<usize>) -> usize {
        if let [only] = found.as_slice() { *only } else { self.add(all_of(found)) }
    }

    fn add(&mut self, input: Input) -> usize {
        self.nodes.push(input);
        self.nodes.len() - 1
    }
}

fn all_of(mut nodes: Vec<usize>) -> Input {
    nodes.sort_unstable();
    nodes.dedup();
    Input::All(nodes)
}

/// The path into a value that is no list. A splat makes a list of it, and so selects the value itself.
fn without_splats(mut path: &[InputStep]) -> &[InputStep] {
    while let [InputStep::Splat, rest @ ..] = path {
        path = rest;
    }
    path
}

#[cfg(test)]
mod tests;
