//! A digest of everything that can decide an unknown value. While it stays the same, so does the value, generated parts aside.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_hcl::{Body, Definition, Expression, Operator};
use plangate_plan::address::block_of_address;
use plangate_plan::value::Value;
use plangate_secrets::{RedactionPolicy, find_credentials};

use crate::modules::{is_secret, names_of, split_address};
use crate::objects::{Object, Objects};
use crate::predictions::{Sources, read_file, root_value};
use crate::steadiness::is_pure;

/// The most variables, locals, outputs and blocks that one value may reach.
const MAX_THINGS: usize = 10_000;

/// A variable, local, output or block that a value reaches.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Thing {
    /// The key of its module.
    module: String,
    name: String,
    /// The attribute that is read. An empty one stands for all.
    attribute: String,
}

/// For each of the `places`, an address and an attribute, its digest. There is none if the value can depend on a secret, because a
/// digest would let people guess that, or on anything but the files and the plan.
pub fn fingerprints(sources: Sources<'_>, policy: &RedactionPolicy, places: &[(&str, &str)]) -> Vec<Option<Digest>> {
    if places.is_empty() {
        return Vec::new();
    }
    let mut instances = BTreeMap::<String, BTreeMap<&str, Object<'_>>>::new();
    for (address, object) in Objects::of(sources.plan).iter() {
        instances.entry(block_of_address(address)).or_default().insert(address, object);
    }
    let variables = BTreeMap::from_iter(sources.plan.sources().variables());

    let digest = |(address, attribute): &(&str, &str)| {
        let (calls, block, _) = split_address(address)?;
        let module = Vec::from_iter(calls.iter().map(|(name, _)| name.as_str())).join(".");
        let mut walk = Walk {
            sources,
            policy,
            instances: &instances,
            variables: &variables,
            text: String::new(),
            open: Vec::new(),
        };
        walk.add_arguments(&module, walk.definition(&module, &block)?, attribute)?;

        let mut seen = BTreeSet::new();
        while let Some(thing) = walk.open.pop() {
            if seen.insert(thing.clone()) {
                walk.add_thing(&thing)?;
                if seen.len() > MAX_THINGS {
                    return None;
                }
            }
        }
        Some(Digest::of(walk.text.as_bytes()))
    };
    places.iter().map(digest).collect()
}

struct Walk<'w, 'p> {
    sources: Sources<'p>,
    policy: &'w RedactionPolicy,
    instances: &'w BTreeMap<String, BTreeMap<&'p str, Object<'p>>>,
    variables: &'w BTreeMap<Cow<'p, str>, Value<'p>>,
    /// What is hashed. It has no positions, so comments and other blocks do not count.
    text: String,
    open: Vec<Thing>,
}

impl<'p> Walk<'_, 'p> {
    fn definition(&self, module: &str, name: &str) -> Option<&'p Definition> {
        self.sources.modules.get(module).filter(|module| !module.has_ambiguous_blocks())?.resolve(name)
    }

    fn write(&mut self, text: &str) -> Option<()> {
        self.text.push_str(&format!("{text:?} "));
        (!self.sources.has_secret(text) && find_credentials(text).is_empty()).then_some(())
    }

    fn add_thing(&mut self, Thing { module, name, attribute }: &Thing) -> Option<()> {
        self.write(&format!("{module}:{name}:{attribute}"))?;
        let definition = self.definition(module, name).filter(|definition| !is_secret(definition))?;
        match name.split_once('.')? {
            ("local" | "output", _) => self.add_arguments(module, definition, "value"),
            ("module", call) => {
                let inner = if module.is_empty() { call.to_owned() } else { format!("{module}.{call}") };
                let outputs = self.sources.modules.get(&inner)?.definitions_of("output").map(Definition::label);
                let read = outputs.filter(|output| attribute.is_empty() || output == attribute);
                self.open.extend(read.map(|output| Thing {
                    module: inner.clone(),
                    name: format!("output.{output}"),
                    attribute: String::new(),
                }));
                self.add_arguments(module, definition, "count")
            }
            ("var", variable) => self.add_variable(module, definition, variable),
            _ => self.add_objects(module, name, definition, attribute),
        }
    }

    fn add_variable(&mut self, module: &str, definition: &Definition, name: &str) -> Option<()> {
        for argument in ["default", "nullable", "type"] {
            definition.values(argument).try_for_each(|expression| self.add_syntax(expression))?;
        }
        if module.is_empty() {
            let value = self.variables.get(name)?;
            root_value(self.sources, name, value).filter(|value| !value.has_secret())?;
            return self.write(&value.to_json());
        }
        let (caller, call) = module.rsplit_once('.').unwrap_or(("", module));
        self.add_arguments(caller, self.definition(caller, &format!("module.{call}"))?, name)
    }

    fn add_objects(&mut self, module: &str, name: &str, definition: &Definition, attribute: &str) -> Option<()> {
        let block: String =
            module.split_terminator('.').map(|call| format!("module.{call}.")).chain([name.to_owned()]).collect();
        let mut is_computed = false;
        for (address, object) in self.instances.get(&block).into_iter().flatten() {
            let (values, marks) = object.values(|key| attribute.is_empty() || key == attribute);
            let is_marked = if attribute.is_empty() { !marks.is_clear() } else { marks.marks_field(attribute) };
            if is_marked
                || !self.policy.paths_for(object.kind()).is_empty()
                || self.sources.secrets.is_in_value(&values)
            {
                return None;
            }
            self.write(address)?;
            self.write(&(if attribute.is_empty() { &values } else { values.get(attribute) }).to_json())?;
            is_computed |= object.change().is_some();
        }
        // What the apply computes can be made of any argument.
        self.add_arguments(module, definition, if is_computed { "" } else { "count" })
    }

    /// Adds the argument `name` of a block, or all if that is empty, and what decides its instances.
    fn add_arguments(&mut self, module: &str, definition: &Definition, name: &str) -> Option<()> {
        let is_wanted = |key: &str| {
            !["depends_on", "lifecycle", "provider"].contains(&key)
                && (name.is_empty() || [name, "count", "for_each", "_"].contains(&key))
        };
        definition.blocks().try_for_each(|block| self.add_body(module, &block.body, &is_wanted))
    }

    fn add_body(&mut self, module: &str, body: &Body, is_wanted: &dyn Fn(&str) -> bool) -> Option<()> {
        for attribute in body.attributes.iter().filter(|attribute| is_wanted(&attribute.key)) {
            self.write(&attribute.key)?;
            self.add_syntax(&attribute.value)?;
            self.add_references(module, &attribute.value)?;
        }
        for block in body.blocks.iter().filter(|block| is_wanted(block.label().unwrap_or(&block.kind))) {
            self.write(&format!("{} {:?} {{", block.kind, block.labels))?;
            self.add_body(module, &block.body, &|_| true)?;
            self.write("}")?;
        }
        Some(())
    }

    fn add_syntax(&mut self, expression: &Expression) -> Option<()> {
        let head = match expression {
            Expression::Null => "null".to_owned(),
            Expression::Bool(flag) => flag.to_string(),
            Expression::Number(digits) => format!("number {digits}"),
            Expression::String(text) => format!("string {text}"),
            Expression::Variable(name) => format!("name {name}"),
            Expression::Template(_) => "template".to_owned(),
            Expression::Array(_) => "tuple".to_owned(),
            Expression::Object(_) => "object".to_owned(),
            Expression::Conditional(_) => "if".to_owned(),
            Expression::Traversal(_, keys, _) => format!("keys {:?}", Vec::from_iter(keys.iter().map(Option::is_some))),
            Expression::Call(call) => format!("call {} {}", call.name, call.expands),
            Expression::For(each) => {
                format!("for {:?} {} {} {}", each.key_name, each.value_name, each.key.is_some(), each.groups)
            }
            // The syntax tree does not tell `+` from `-`.
            Expression::Operation(Operator::Other, _) => return None,
            Expression::Operation(operator, _) => operator.code().to_owned(),
        };
        let parts = expression.parts();
        self.write(&head)?;
        self.write(&parts.len().to_string())?;
        parts.into_iter().try_for_each(|part| self.add_syntax(part))
    }

    fn add_references(&mut self, module: &str, expression: &Expression) -> Option<()> {
        match expression {
            Expression::Call(call) if matches!(call.name.as_str(), "file" | "templatefile") => {
                let template = read_file(self.sources, module, call.arguments.first()?)?;
                let mut has_only_pure_calls = true;
                template.visit(&mut |part| {
                    has_only_pure_calls &= !matches!(part, Expression::Call(call) if !is_pure(&call.name))
                });
                self.add_syntax(&template)?;
                if !has_only_pure_calls {
                    return None;
                }
            }
            Expression::Call(call) if !is_pure(&call.name) || call.name == "sensitive" => return None,
            Expression::Traversal(start, keys, _) if matches!(**start, Expression::Variable(_)) => {
                self.add_reference(module, &names_of(expression)?, keys)?;
                return keys.iter().flatten().try_for_each(|key| self.add_references(module, key));
            }
            _ => {}
        }
        expression.parts().into_iter().try_for_each(|part| self.add_references(module, part))
    }

    fn add_reference(&mut self, module: &str, names: &[&str], keys: &[Option<Expression>]) -> Option<()> {
        let name = match names {
            ["path", "module" | "root", ..] => return Some(()),
            ["data", kind, name, ..] => format!("data.{kind}.{name}"),
            ["data" | "ephemeral" | "path" | "resource" | "self" | "terraform" | "tofu", ..] => return None,
            [kind @ ("local" | "module" | "var"), name, ..] => format!("{kind}.{name}"),
            [kind, name, ..] if self.definition(module, &format!("{kind}.{name}")).is_some() => {
                format!("{kind}.{name}")
            }
            // `count`, `each`, or a name of a loop. Their collections are covered.
            _ => return Some(()),
        };
        let position = name.matches('.').count() + usize::from(self.definition(module, &name)?.is_repeated());
        let attribute = keys.get(position).and_then(|key| key.as_ref()?.as_str());
        let has_attributes = !name.starts_with("local.") && !name.starts_with("var.");
        let attribute = if has_attributes { attribute.unwrap_or_default() } else { "" };
        self.open.push(Thing { module: module.to_owned(), name, attribute: attribute.to_owned() });
        Some(())
    }
}
