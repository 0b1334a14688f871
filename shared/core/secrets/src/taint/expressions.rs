//! The taint of expressions and blocks.
//!
//! Choosing is not computing: `var.token == "" ? 0 : 1` and `local.sizes[var.tier]` give values that the configuration shows anyway.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::{Attribute, Block, Body, Expression, ForExpression, FunctionCall, Operator};

use crate::taint::blocks::Exposure;
use crate::taint::configuration::{Configuration, ModuleFiles};
use crate::taint::paths::{Taint, TaintKind, TaintStep};
use crate::taint::reach_sources::{Reach, is_credential};

/// The state of one analysis.
pub(super) struct TaintContext<'a> {
    pub(super) configuration: &'a Configuration,
    pub(super) follows_marks: bool,
    /// Whether any expression with a tainted part counts as computed.
    pub(super) follows_every_use: bool,
    /// Set if there are no values to search for, so that a mere copy counts as computed too.
    pub(super) reach: Option<Reach>,
    /// The types of the blocks whose results can be secrets, by their addresses.
    pub(super) unseen_results: BTreeMap<String, String>,
    has_tainted_part: Cell<bool>,
    /// The taints of all names, by their full addresses.
    pub(super) taints: BTreeMap<String, Taint>,
    pub(super) json_fields: RefCell<BTreeSet<Option<String>>>,
    /// The names that the current definition has read.
    pub(super) dependencies: RefCell<BTreeSet<String>>,
    /// The first and last lines of its arguments that work on a secret, even if their results have none.
    pub(super) exposed_lines: RefCell<Vec<([usize; 2], Exposure)>>,
    /// The exposure of the current argument.
    exposure: Cell<Option<Exposure>>,
    templates: RefCell<BTreeMap<String, Option<Expression>>>,
}

impl<'a> TaintContext<'a> {
    pub(super) fn new(configuration: &'a Configuration, follows_marks: bool) -> Self {
        Self {
            configuration,
            follows_marks,
            follows_every_use: false,
            reach: None,
            unseen_results: BTreeMap::new(),
            has_tainted_part: Cell::default(),
            taints: BTreeMap::new(),
            json_fields: RefCell::default(),
            dependencies: RefCell::default(),
            exposed_lines: RefCell::default(),
            exposure: Cell::default(),
            templates: RefCell::default(),
        }
    }

    pub(super) fn expose(&self, exposure: Exposure) {
        self.exposure.update(|known| known.max(Some(exposure)));
    }
}

/// The names that are visible at a place in a module.
#[derive(Clone)]
pub(super) struct TaintScope<'a> {
    pub(super) context: &'a TaintContext<'a>,
    pub(super) module: &'a ModuleFiles,
    /// The variables of loops, `each` and `self`.
    bound: BTreeMap<String, Taint>,
    /// Inside a template, these replace the module's names.
    template_variables: Option<Taint>,
}

impl<'a> TaintScope<'a> {
    pub(super) const fn new(context: &'a TaintContext<'a>, module: &'a ModuleFiles) -> Self {
        Self { context, module, bound: BTreeMap::new(), template_variables: None }
    }

    pub(super) fn bind(mut self, name: &str, taint: Taint) -> Self {
        self.bound.insert(name.to_owned(), taint);
        self
    }

    pub(super) fn lookup(&self, name: &str) -> Taint {
        let address = format!("{}{name}", self.module.prefix);
        let taint = self.context.taints.get(&address).cloned().unwrap_or_default();
        self.context.dependencies.borrow_mut().insert(address);
        taint
    }

    /// Returns the taint of a value that the engine marks.
    pub(super) fn engine_mark(&self) -> Taint {
        if self.context.follows_marks { Taint::whole(TaintKind::Exact) } else { Taint::default() }
    }

    /// Returns the taint of a top-level block. `depends_on` names other objects, and has none of their values.
    pub(super) fn arguments(&self, body: &Body) -> Taint {
        self.body_without(body, "depends_on")
    }

    fn body(&self, body: &Body) -> Taint {
        self.body_without(body, "")
    }

    fn body_without(&self, body: &Body, ignored: &str) -> Taint {
        let attributes = body.attributes.iter().filter(|attribute| attribute.key != ignored);
        let attributes = attributes.map(|attribute| self.attribute(attribute).below_key(&attribute.key));
        attributes.chain(body.blocks.iter().map(|block| self.nested_block(block))).collect()
    }

    pub(super) fn attribute(&self, attribute: &Attribute) -> Taint {
        self.context.exposure.set(None);
        let taint = self.taint(&attribute.value);

        let exposed = self.context.exposure.take().map(|exposure| ([attribute.line, attribute.end_line], exposure));
        self.context.exposed_lines.borrow_mut().extend(exposed);
        taint
    }

    fn nested_block(&self, block: &Block) -> Taint {
        let among_blocks = |one: Taint, kind: &str| one.below(TaintStep::Element).below_key(kind);
        match (block.kind.as_str(), block.label()) {
            ("_", None) => self.body(&block.body),
            ("dynamic", Some(kind)) => {
                let collection =
                    block.body.attribute("for_each").map(|for_each| self.attribute(for_each)).unwrap_or_default();
                let name = block.body.value("iterator").map_or_else(|| kind.to_owned(), Expression::address);
                let scope = self.clone().bind(&name, collection.iterator());
                let content: Taint = block.body.blocks_of("content").map(|content| scope.body(&content.body)).collect();
                match block.body.attribute("labels") {
                    Some(labels) => among_blocks(content.or(scope.attribute(labels)).into_text(), kind),
                    None => among_blocks(content, kind),
                }
            }
            (kind, Some(_)) => among_blocks(self.body(&block.body).below(TaintStep::AnyKey), kind),
            (kind, None) => among_blocks(self.body(&block.body), kind),
        }
    }

    pub(super) fn taint(&self, expression: &Expression) -> Taint {
        let has_tainted_sibling = self.context.has_tainted_part.replace(false);
        let mut taint = self.evaluate(expression);
        let is_reached = self.context.reach.is_some() && (!taint.is_empty() || is_credential(expression));
        if is_reached || self.context.follows_every_use && self.context.has_tainted_part.get() {
            taint = Taint::whole(TaintKind::Computed);
        }
        self.context.has_tainted_part.set(has_tainted_sibling || !taint.is_empty());

        if taint.is_transformed() {
            self.context.expose(Exposure::Computes);
        }
        taint
    }

    /// Visits expressions that only choose. An error can repeat their values too.
    fn visit_selectors<'e>(&self, expressions: impl IntoIterator<Item = &'e Expression>) {
        for expression in expressions {
            self.taint(expression);
        }
    }

    fn evaluate(&self, expression: &Expression) -> Taint {
        let any_of = |parts: &[Expression]| parts.iter().map(|part| self.taint(part)).collect::<Taint>();
        match expression {
            Expression::Null | Expression::Bool(_) | Expression::Number(_) | Expression::String(_) => Taint::default(),
            // `"${x}"` is `x` itself.
            Expression::Template(parts) if parts.len() == 1 => any_of(parts),
            Expression::Template(parts) => any_of(parts).into_text(),
            Expression::Array(items) => any_of(items).below(TaintStep::Element),
            Expression::Object(fields) => fields.iter().map(|(key, value)| self.entry(key, value)).collect(),
            Expression::Variable(name) => self.reference(name, &[]),
            Expression::Traversal(start, keys, _) => {
                self.visit_selectors(keys.iter().flatten());
                match &**start {
                    Expression::Variable(name) => self.reference(name, keys),
                    start => self.traverse(self.taint(start), keys),
                }
            }
            Expression::Call(call) => self.call(call),
            Expression::Conditional(parts) => {
                let [condition, results @ ..] = &**parts;
                self.visit_selectors([condition]);
                any_of(results)
            }
            Expression::Operation(Operator::Other | Operator::Compare { .. }, operands) => {
                any_of(operands).into_computed()
            }
            Expression::Operation(
                Operator::Or | Operator::And | Operator::Not | Operator::Equal | Operator::NotEqual,
                operands,
            ) => {
                self.visit_selectors(operands);
                Taint::default()
            }
            Expression::For(each) => self.for_loop(each),
        }
    }

    fn entry(&self, key: &Expression, value: &Expression) -> Taint {
        match key.as_str() {
            Some(name) => self.taint(value).below_key(name),
            None => self.taint(value).below(TaintStep::AnyKey).or(self.taint(key).below(TaintStep::Keys)),
        }
    }

    fn reference(&self, first: &str, keys: &[Option<Expression>]) -> Taint {
        if let Some(bound) = self.bound.get(first) {
            return self.traverse(bound.clone(), keys);
        }
        if let Some(variables) = &self.template_variables {
            return self.traverse(variables.field(first), keys);
        }

        let (mut name, count) = match first {
            "resource" => (Vec::new(), 2),
            "data" | "ephemeral" => (vec![first], 2),
            _ => (vec![first], 1),
        };
        let Some((own, rest)) = keys.split_at_checked(count) else { return Taint::default() };
        name.extend(own.iter().flatten().filter_map(Expression::as_str));
        let name = name.join(".");
        if self.is_unseen_result(&name, rest) {
            return Taint::whole(TaintKind::Computed);
        }
        self.traverse(self.lookup(&name), rest)
    }

    fn for_loop(&self, each: &ForExpression) -> Taint {
        let collection = self.taint(&each.collection);
        let mut scope = self.clone().bind(&each.value_name, collection.any_item());
        if let Some(name) = &each.key_name {
            scope = scope.bind(name, collection.keys());
        }
        scope.visit_selectors(&each.condition);
        let value = scope.taint(&each.value);
        let Some(key) = &each.key else { return value.below(TaintStep::Element) };
        let value = if each.groups { value.below(TaintStep::Element) } else { value };
        value.below(TaintStep::AnyKey).or(scope.taint(key).below(TaintStep::Keys))
    }

    /// The result of `templatefile`, if its file is known.
    pub(super) fn render_template(&self, call: &FunctionCall, arguments: &[Taint]) -> Option<Taint> {
        let ("templatefile", [path, _], [_, variables], None) =
            (call.name.as_str(), call.arguments.as_slice(), arguments, &self.template_variables)
        else {
            return None;
        };

        let mut templates = self.context.templates.borrow_mut();
        let template = templates
            .entry(self.resolve_path(path)?)
            .or_insert_with_key(|path| (self.context.configuration.read_template)(path));
        let scope = Self { template_variables: Some(variables.clone()), ..Self::new(self.context, self.module) };
        Some(scope.taint(template.as_ref()?).into_text())
    }

    /// Resolves a path like `"${path.module}/start.sh"`, relative to the planned directory.
    fn resolve_path(&self, path: &Expression) -> Option<String> {
        match (path, path.reference()) {
            (Expression::String(text), _) => Some(text.clone()),
            (Expression::Template(parts), _) => parts.iter().map(|part| self.resolve_path(part)).collect(),
            _ if self.bound.contains_key("path") => None,
            (_, Some(("path", "module"))) => Some(self.module.directory.clone()),
            (_, Some(("path", "root" | "cwd"))) => Some(".".to_owned()),
            _ => None,
        }
    }

    /// Follows the keys after a value. `None` is a splat.
    fn traverse(&self, start: Taint, keys: &[Option<Expression>]) -> Taint {
        let end = keys
            .iter()
            .fold(start, |taint, key| key.as_ref().map_or_else(|| taint.any_item(), |key| self.index(&taint, key)));
        keys.iter().filter(|key| key.is_none()).fold(end, |taint, _| taint.below(TaintStep::Element))
    }

    /// Returns the taint of `collection[key]`. A field of a decoded secret is a copy, because it is then searched for.
    pub(super) fn index(&self, collection: &Taint, key: &Expression) -> Taint {
        let name = key.as_str().filter(|name| name.parse::<usize>().is_err());
        let decoded = collection.with_searched_fields();
        if decoded.is_some() {
            self.context.json_fields.borrow_mut().insert(name.map(str::to_owned));
        }

        let collection = decoded.as_ref().unwrap_or(collection);
        name.map_or_else(|| collection.any_item(), |name| collection.field(name))
    }
}
