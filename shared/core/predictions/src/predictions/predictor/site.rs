//! Resolves the references of an expression, in one instance of a module and of a block.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use plangate_hcl::exact::{Budget, ExactContext, ExactScope, ExactValue, Form};
use plangate_hcl::{Block, Body, Definition, Expression};

use super::holes::Hole;
use super::{Lazy, Predictor};
use crate::modules::{Calls, is_optional, sole_argument, split_address};

pub(in crate::predictions) struct Site<'s, 'p> {
    predictor: &'s Predictor<'p>,
    calls: Calls,
    /// Empty for a local or an output.
    block: String,
    /// The instance key of that block, as an address has it.
    key: String,
}

impl<'s, 'p> Site<'s, 'p> {
    pub(in crate::predictions) const fn new(predictor: &'s Predictor<'p>, calls: Calls) -> Self {
        Self { predictor, calls, block: String::new(), key: String::new() }
    }

    pub(in crate::predictions) fn of_instance(predictor: &'s Predictor<'p>, address: &str) -> Option<Self> {
        let (calls, block, key) = split_address(address)?;
        Some(Self { predictor, calls, block, key: key.to_owned() })
    }

    fn in_module(&self) -> Self {
        Self::new(self.predictor, self.calls.clone())
    }

    fn module_key(&self) -> String {
        Vec::from_iter(self.calls.iter().map(|(name, _)| name.as_str())).join(".")
    }

    fn address(&self, name: &str) -> String {
        self.calls.iter().map(|(call, key)| format!("module.{call}{key}.")).chain([name.to_owned()]).collect()
    }

    /// The beginning of the addresses in its module, without instance keys.
    fn prefix(&self) -> String {
        self.calls.iter().map(|(call, _)| format!("module.{call}.")).collect()
    }

    /// Marks the secrets in the value of a variable, a local or an output.
    fn marked(&self, name: &str, value: ExactValue) -> ExactValue {
        self.predictor.sources.declared.mark(&(self.prefix() + name), value)
    }

    /// A module has no predictions if only a provider's schema tells its blocks from objects.
    fn definition(&self, name: &str) -> Option<&'p Definition> {
        self.predictor
            .sources
            .modules
            .get(&self.module_key())
            .filter(|module| !module.has_ambiguous_blocks())?
            .resolve(name)
    }

    pub(in crate::predictions) fn own_definition(&self) -> Option<&'p Definition> {
        self.definition(&self.block)
    }

    pub(in crate::predictions) fn evaluate(&self, expression: &Expression) -> ExactValue {
        ExactScope::new(self).evaluate(expression)
    }

    /// Evaluates the attribute `name` of `body`, or its blocks of this type.
    pub(in crate::predictions) fn argument(&self, body: &Body, name: &str) -> Option<ExactValue> {
        self.argument_in(&ExactScope::new(self), body, name)
    }

    fn argument_in(&self, scope: &ExactScope<'_>, body: &Body, name: &str) -> Option<ExactValue> {
        if let Some(expression) = body.value(name) {
            return Some(scope.evaluate(expression));
        }
        let mut blocks = Vec::new();
        let mut has_secret_count = false;
        for block in body.blocks.iter().filter(|block| type_of(block) == name) {
            if block.kind != "dynamic" {
                blocks.push(self.object_in(scope, &block.body)?);
                continue;
            }
            let iterator = block.body.value("iterator").map_or_else(|| name.to_owned(), Expression::address);
            let content = block.body.blocks_of("content").next()?;
            let collection = scope.evaluate(block.body.value("for_each")?);
            has_secret_count |= collection.is_secret();
            for (key, value) in collection.entries()?.0 {
                let entry = ExactValue::map([("key".to_owned(), key), ("value".to_owned(), value)]);
                blocks.push(self.object_in(&scope.with_bindings([(iterator.clone(), entry)]), &content.body)?);
            }
        }
        Some(ExactValue::tuple(blocks).secret_if(has_secret_count))
    }

    fn object_in(&self, scope: &ExactScope<'_>, body: &Body) -> Option<ExactValue> {
        let field = |name: &str| Some((name.to_owned(), self.argument_in(scope, body, name)?));
        self.predictor
            .budget
            .descend(|| Option::<Vec<_>>::from_iter(argument_names(body).map(field)).map(ExactValue::map))
    }

    pub(in crate::predictions) fn output(&self, name: &str) -> ExactValue {
        self.named_value(&format!("output.{name}"))
    }

    /// Evaluates a local or an output.
    fn named_value(&self, name: &str) -> ExactValue {
        self.predictor.memoized(self.address(name), || {
            Some(self.marked(name, self.in_module().evaluate(sole_argument(self.definition(name)?, "value")??)))
        })
    }

    fn variable(&self, name: &str) -> ExactValue {
        let block = format!("var.{name}");
        self.predictor.memoized(self.address(&block), || {
            let variable = self.definition(&block)?;
            let module = self.in_module();
            let default = sole_argument(variable, "default")?;
            let is_nullable =
                sole_argument(variable, "nullable")?.map_or(Some(true), |flag| module.evaluate(flag).to_bool())?;
            let value = match self.given_value(name)? {
                Some(ExactValue::Null { is_secret, .. }) if !is_nullable => {
                    module.evaluate(default?).secret_if(is_secret)
                }
                Some(given) => given,
                None => module.evaluate(default?),
            };
            // A conversion can inspect a secret, and can fill in a default that is one.
            let value = self.marked(&block, value);
            Some(match sole_argument(variable, "type")? {
                Some(constraint) => self.marked(&block, ExactScope::new(&module).convert(&value, constraint)),
                None => value,
            })
        })
    }

    /// `Some(None)` if the caller leaves the variable out.
    fn given_value(&self, name: &str) -> Option<Option<ExactValue>> {
        let Some(((call, key), callers)) = self.calls.split_last() else {
            return self.predictor.root_value(name).map(Some);
        };
        let caller =
            Self { block: format!("module.{call}"), key: key.clone(), ..Self::new(self.predictor, callers.to_vec()) };
        Some(sole_argument(caller.own_definition()?, name)?.map(|expression| caller.evaluate(expression)))
    }

    /// Evaluates `count` or `for_each` of a block.
    fn repetition(&self, block: &str, name: &str) -> ExactValue {
        self.predictor.memoized(self.address(&format!("{block} {name}")), || {
            Some(self.in_module().evaluate(sole_argument(self.definition(block)?, name)??))
        })
    }

    fn own_key(&self) -> Option<ExactValue> {
        // An address shows its key, unless the plan redacts that.
        let key = parse_key(&self.key)?;
        let is_secret = key.as_str().is_some_and(|text| self.predictor.sources.has_secret(text));
        Some(ExactValue::from_json(&key, Form::List, ExactValue::from_text).secret_if(is_secret))
    }

    fn each_value(&self) -> Option<ExactValue> {
        match self.repetition(&self.block, "for_each") {
            set @ ExactValue::List(_) => Some(self.own_key()?.secret_if(set.is_secret())),
            map => map.as_map()?.get(self.own_key()?.plain()?).cloned(),
        }
    }

    fn module_call(&self, call: &str) -> Option<ExactValue> {
        let block = format!("module.{call}");
        let definition = self.definition(&block)?;
        let instance = |key: String| {
            self.predictor.lazy(Lazy::Module(self.calls.iter().cloned().chain([(call.to_owned(), key)]).collect()))
        };
        if !definition.is_repeated() {
            return (!is_optional(definition)).then(|| instance(String::new()));
        }

        if sole_argument(definition, "count")?.is_some() {
            let count: usize = self.repetition(&block, "count").plain()?.parse().ok()?;
            self.predictor.budget.spend(count)?;
            // The plan shows how many there are.
            return Some(ExactValue::tuple((0..count).map(|index| instance(format!("[{index}]")))));
        }
        let collection = self.repetition(&block, "for_each");
        let field = |(key, item): (ExactValue, ExactValue)| {
            let key = if collection.as_list().is_some() { item } else { key };
            Some((key.plain()?.to_owned(), instance(format!("[{}]", serde_json::Value::from(key.plain()?)))))
        };
        let instances = Option::<Vec<_>>::from_iter(collection.entries()?.0.into_iter().map(field))?;
        Some(self.by_keys(instances).secret_if(collection.is_secret()))
    }

    fn by_keys(&self, instances: Vec<(String, ExactValue)>) -> ExactValue {
        let has_secret_key = instances.iter().any(|(key, _)| self.predictor.sources.has_secret(key));
        ExactValue::map(instances).secret_if(has_secret_key)
    }

    /// The instances of a resource or a data source. The plan lists them, and the apply counts them again.
    fn instances(&self, block: &str) -> Option<ExactValue> {
        let (definition, address) = (self.definition(block)?, self.address(block));
        let instance = |key: &str| self.predictor.lazy(Lazy::Object(format!("{address}{key}")));
        self.predictor.steadiness.borrow_mut().has_steady_instances(&self.module_key(), block).then_some(())?;
        if !definition.is_repeated() {
            return self.predictor.objects.get(&address).map(|_| instance(""));
        }

        let mut by_index = BTreeMap::new();
        let mut by_name = Vec::new();
        for key in self.predictor.objects.keys(&address) {
            match parse_key(key)? {
                serde_json::Value::String(name) => {
                    by_name.push((ExactValue::from_text(&name).plain()?.to_owned(), instance(key)))
                }
                index => drop(by_index.insert(index.as_u64()?, instance(key))),
            }
        }
        if sole_argument(definition, "count")?.is_none() {
            return by_index.is_empty().then(|| self.by_keys(by_name));
        }
        let is_complete = by_name.is_empty() && by_index.keys().copied().eq(0..by_index.len() as u64);
        is_complete.then(|| ExactValue::tuple(by_index.into_values()))
    }

    fn directory(&self, prefix: &str) -> Option<ExactValue> {
        let module = self.predictor.sources.files.modules.iter().find(|module| module.prefix == prefix)?;
        Some(self.predictor.holes.value(Hole::Directory(module.directory.clone())))
    }
}

impl ExactContext for Site<'_, '_> {
    fn budget(&self) -> &Budget {
        &self.predictor.budget
    }

    fn resolve(&self, name: &str, keys: &[&str]) -> (ExactValue, usize) {
        let memoized = |block: String, compute: &dyn Fn(&str) -> Option<ExactValue>| {
            Some(self.predictor.memoized(self.address(&block), || compute(&block)))
        };
        let value = match (name, keys) {
            ("local", [name, ..]) => Some(self.named_value(&format!("local.{name}"))),
            ("var", [name, ..]) => Some(self.variable(name)),
            ("count", ["index", ..]) | ("each", ["key", ..]) => self.own_key(),
            ("each", ["value", ..]) => self.each_value(),
            ("module", [call, ..]) => memoized(format!("module.{call}"), &|_| self.module_call(call)),
            ("data", [kind, name, ..]) => memoized(format!("data.{kind}.{name}"), &|block| self.instances(block)),
            ("path", ["root", ..]) => self.directory(""),
            ("path", ["module", ..]) => self.directory(&self.prefix()),
            // The name of a resource type has a `_`, and no keyword has.
            (kind, [name, ..]) if kind.contains('_') => {
                memoized(format!("{kind}.{name}"), &|block| self.instances(block))
            }
            _ => None,
        };
        (value.unwrap_or(ExactValue::Unknown), keys.len().min(if name == "data" { 2 } else { 1 }))
    }

    fn attribute(&self, id: usize, name: &str) -> ExactValue {
        self.predictor.part_of_lazy(id, name).unwrap_or(ExactValue::Unknown)
    }

    fn template(&self, path: &str) -> Option<Rc<Expression>> {
        self.predictor.template(path)
    }

    fn is_secret(&self, text: &str) -> bool {
        self.predictor.sources.has_secret(text)
    }
}

fn type_of(block: &Block) -> &str {
    match block.label() {
        Some(label) if block.kind == "dynamic" => label,
        _ => &block.kind,
    }
}

/// The attributes of a body and the types of its blocks, each once.
pub(in crate::predictions) fn argument_names(body: &Body) -> impl Iterator<Item = &str> {
    let names = body.attributes.iter().map(|attribute| attribute.key.as_str()).chain(body.blocks.iter().map(type_of));
    BTreeSet::from_iter(names).into_iter()
}

/// An address escapes the start of a template in a way that JSON does not.
fn parse_key(key: &str) -> Option<serde_json::Value> {
    let inner = key.strip_prefix('[')?.strip_suffix(']').filter(|key| !key.contains("${") && !key.contains("%{"))?;
    serde_json::from_str(inner).ok()
}
