//! What an expression or a block has of the secrets.
//!
//! To choose is not to compute: `var.token == "" ? 0 : 1` and `local.sizes[var.tier]` give values that the configuration shows anyway.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use plangate_hcl::{Block, Body, Expression, ForExpression, FunctionCall, Operator};

use crate::secret_flow::flow::{Flow, Kind, Step};
use crate::secret_flow::functions;

/// The root, or one call of a module.
pub(crate) struct ModuleFiles {
    /// What the addresses in it begin with, such as `module.dns.`.
    pub(crate) prefix: String,
    /// Its path from the planned folder.
    pub(crate) dir: String,
    pub(crate) files: Vec<Arc<Body>>,
}

/// Reads a template by its path from the planned folder.
pub(crate) type Templates<'a> = dyn Fn(&str) -> Option<Expression> + 'a;

/// What is known of the names in a module.
pub(super) struct Names<'a> {
    pub(super) module: &'a ModuleFiles,
    /// By their full addresses.
    pub(super) flows: &'a BTreeMap<String, Flow>,
    pub(super) templates: &'a Templates<'a>,
    /// The addresses that were asked for.
    pub(super) read: RefCell<BTreeSet<String>>,
    /// Whether any expression has had a computed value, even if its result has none.
    pub(super) computes: Cell<bool>,
}

impl Names<'_> {
    pub(super) fn flow(&self, name: &str) -> Flow {
        let address = format!("{}{name}", self.module.prefix);
        let flow = self.flows.get(&address).cloned().unwrap_or_default();
        self.read.borrow_mut().insert(address);
        flow
    }
}

/// A place in a module.
#[derive(Clone)]
pub(super) struct Scope<'a> {
    names: &'a Names<'a>,
    /// The variables of loops, `each` and `self`.
    bound: BTreeMap<String, Flow>,
    /// In a template, its variables. They take the place of the module's names.
    of_template: Option<Flow>,
}

impl<'a> Scope<'a> {
    pub(super) const fn of(names: &'a Names<'a>) -> Self {
        Self { names, bound: BTreeMap::new(), of_template: None }
    }

    pub(super) fn with(mut self, name: &str, flow: Flow) -> Self {
        self.bound.insert(name.to_owned(), flow);
        self
    }

    /// The object that a block of a file makes. `depends_on` names others, and has none of their values.
    pub(super) fn arguments(&self, body: &Body) -> Flow {
        let attributes = body.attributes.iter().filter(|attribute| attribute.key != "depends_on");
        let attributes = attributes.map(|attribute| self.field(&attribute.key, &attribute.value));
        attributes.chain(body.blocks.iter().map(|block| self.nested(block))).collect()
    }

    /// The object that a nested block makes.
    fn body(&self, body: &Body) -> Flow {
        let attributes = body.attributes.iter().map(|attribute| self.field(&attribute.key, &attribute.value));
        attributes.chain(body.blocks.iter().map(|block| self.nested(block))).collect()
    }

    fn nested(&self, block: &Block) -> Flow {
        let among_blocks = |one: Flow, kind: &str| one.below(Step::Element).below(Step::Key(kind.to_owned()));
        match (block.kind.as_str(), block.label()) {
            ("_", None) => self.body(&block.body),
            ("dynamic", Some(kind)) => {
                let collection = block.body.value("for_each").map(|value| self.flow(value)).unwrap_or_default();
                let name = block.body.value("iterator").map_or_else(|| kind.to_owned(), Expression::address);
                let scope = self.clone().with(&name, collection.iterator());
                let content: Flow = block.body.blocks_of("content").map(|content| scope.body(&content.body)).collect();
                match block.body.value("labels") {
                    Some(labels) => among_blocks(content.or(scope.flow(labels)).into_text(), kind),
                    None => among_blocks(content, kind),
                }
            }
            (kind, Some(_)) => among_blocks(self.body(&block.body).below(Step::AnyKey), kind),
            (kind, None) => among_blocks(self.body(&block.body), kind),
        }
    }

    /// An object with one field.
    fn field(&self, name: &str, value: &Expression) -> Flow {
        let flow = self.flow(value);
        // In JSON, these blocks look like objects. Their iterators are not followed, so all that they make counts.
        let as_block =
            if matches!(name, "dynamic" | "_") { flow.clone().into_computed_fields() } else { Flow::default() };
        flow.below(Step::Key(name.to_owned())).or(as_block)
    }

    pub(super) fn flow(&self, expression: &Expression) -> Flow {
        let flow = self.result(expression);
        if flow.kind() == Some(Kind::Computed) {
            self.names.computes.set(true);
        }
        flow
    }

    /// Visits expressions that only choose. An error can repeat their values too.
    fn choose_by<'e>(&self, expressions: impl IntoIterator<Item = &'e Expression>) {
        for expression in expressions {
            self.flow(expression);
        }
    }

    fn result(&self, expression: &Expression) -> Flow {
        let any_of = |parts: &[Expression]| parts.iter().map(|part| self.flow(part)).collect::<Flow>();
        match expression {
            Expression::Null | Expression::Bool(_) | Expression::Number(_) | Expression::String(_) => Flow::default(),
            // `"${x}"` is `x` itself.
            Expression::Template(parts) if parts.len() == 1 => any_of(parts),
            Expression::Template(parts) => any_of(parts).into_text(),
            Expression::Array(items) => any_of(items).below(Step::Element),
            Expression::Object(fields) => fields.iter().map(|(key, value)| self.entry(key, value)).collect(),
            Expression::Variable(name) => self.reference(name, &[]),
            Expression::Traversal(start, keys, _) => {
                self.choose_by(keys.iter().flatten());
                match &**start {
                    Expression::Variable(name) => self.reference(name, keys),
                    start => traverse(self.flow(start), keys),
                }
            }
            Expression::Call(call) => self.call(call),
            Expression::Conditional(parts) => {
                let [condition, results @ ..] = &**parts;
                self.choose_by([condition]);
                any_of(results)
            }
            Expression::Operation(Operator::Other, operands) => any_of(operands).into_computed(),
            Expression::Operation(
                Operator::Or | Operator::And | Operator::Not | Operator::Equal | Operator::NotEqual,
                operands,
            ) => {
                self.choose_by(operands);
                Flow::default()
            }
            Expression::For(each) => self.for_loop(each),
        }
    }

    fn entry(&self, key: &Expression, value: &Expression) -> Flow {
        match key.as_str() {
            Some(name) => self.field(name, value),
            None => self.flow(value).below(Step::AnyKey).or(self.flow(key).below(Step::Keys)),
        }
    }

    fn reference(&self, first: &str, keys: &[Option<Expression>]) -> Flow {
        if let Some(bound) = self.bound.get(first) {
            return traverse(bound.clone(), keys);
        }
        if let Some(variables) = &self.of_template {
            return traverse(variables.field(first), keys);
        }
        let (mut name, count) = match first {
            "resource" => (Vec::new(), 2),
            "data" | "ephemeral" => (vec![first], 2),
            _ => (vec![first], 1),
        };
        let Some((own, rest)) = keys.split_at_checked(count) else { return Flow::default() };
        name.extend(own.iter().flatten().filter_map(Expression::as_str));
        traverse(self.names.flow(&name.join(".")), rest)
    }

    fn for_loop(&self, each: &ForExpression) -> Flow {
        let collection = self.flow(&each.collection);
        let mut scope = self.clone().with(&each.value_name, collection.any_item());
        if let Some(name) = &each.key_name {
            scope = scope.with(name, collection.keys());
        }
        scope.choose_by(&each.condition);
        let value = scope.flow(&each.value);
        let Some(key) = &each.key else { return value.below(Step::Element) };
        let value = if each.groups { value.below(Step::Element) } else { value };
        value.below(Step::AnyKey).or(scope.flow(key).below(Step::Keys))
    }

    fn call(&self, call: &FunctionCall) -> Flow {
        let mut arguments = Vec::from_iter(call.arguments.iter().map(|argument| self.flow(argument)));
        if arguments.iter().all(Flow::is_empty) {
            return Flow::default();
        }
        if let Some(last) = arguments.last_mut().filter(|_| call.expands) {
            *last = last.any_item();
        }
        self.rendered(call, &arguments).unwrap_or_else(|| functions::result(call, arguments))
    }

    /// The result of `templatefile`, if its file is known.
    fn rendered(&self, call: &FunctionCall, arguments: &[Flow]) -> Option<Flow> {
        let ("templatefile", [path, _], [_, variables], None) =
            (call.name.as_str(), call.arguments.as_slice(), arguments, &self.of_template)
        else {
            return None;
        };
        let template = (self.names.templates)(&self.path(path)?)?;
        let scope = Self { of_template: Some(variables.clone()), ..Self::of(self.names) };
        Some(scope.flow(&template).into_text())
    }

    /// A path like `"${path.module}/start.sh"`, from the planned folder.
    fn path(&self, path: &Expression) -> Option<String> {
        match (path, path.reference()) {
            (Expression::String(text), _) => Some(text.clone()),
            (Expression::Template(parts), _) => parts.iter().map(|part| self.path(part)).collect(),
            _ if self.bound.contains_key("path") => None,
            (_, Some(("path", "module"))) => Some(self.names.module.dir.clone()),
            (_, Some(("path", "root" | "cwd"))) => Some(".".to_owned()),
            _ => None,
        }
    }
}

/// Follows the keys behind a value. `None` is a splat.
fn traverse(mut flow: Flow, keys: &[Option<Expression>]) -> Flow {
    for key in keys {
        flow = match key {
            None => flow.any_item(),
            Some(key) => functions::item(&flow, key),
        };
    }
    keys.iter().filter(|key| key.is_none()).fold(flow, |flow, _| flow.below(Step::Element))
}
