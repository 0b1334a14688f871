//! Approximates a module from the `configuration` section of plan JSON, for when its files are missing.
//!
//! That section has the references of each argument, but no functions, no locals and no `dynamic` blocks. So every reference counts
//! as computing, and whatever cannot be followed counts as computed from a secret.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use plangate_hcl::{
    Attribute, Block, Body, ConfigFile, Expression, FunctionCall, ModuleConfig, Operator, parse_template,
};
use plangate_plan::address::{block_of_address, type_of_address};
use plangate_plan::document::PlanDocument;
use plangate_plan::json::Reader;
use plangate_plan::value::Value;

use crate::taint::configuration::ModuleFiles;
use crate::taint::functions::UNFOLLOWED;

/// What plan JSON says about the modules of its configuration.
pub struct PlanOutline<'p> {
    configuration: Value<'p>,
}

impl<'p> PlanOutline<'p> {
    /// A section that is missing or cannot be read gives an outline without blocks.
    pub fn from_plan(plan: &PlanDocument<'p>) -> Self {
        Self { configuration: Value::read(&mut Reader::of(plan.sources().configuration())).unwrap_or(Value::Null) }
    }

    /// Whether `config` has every block and reference that the plan records for the module at `prefix`. Files of another root or an
    /// older commit would hide what is computed.
    pub fn matches(&self, prefix: &str, config: &ModuleConfig) -> bool {
        blocks_of_module(self.module(prefix), &[]).iter().all(|block| {
            let Some(written) = config.get(&format!("{}.{}", block.kind, block.labels.join("."))) else { return false };
            let names = written.blocks().flat_map(|block| referenced_names(&block.body)).collect();
            referenced_names(&block.body).is_subset(&names)
        })
    }

    /// Approximates every block of `plan` that the modules in `known` do not have. `copies` are the blocks with unmarked copies.
    pub fn missing_modules(
        &self,
        plan: &PlanDocument<'_>,
        known: &[ModuleFiles],
        copies: &BTreeSet<String>,
    ) -> Vec<ModuleFiles> {
        let mut modules = BTreeMap::<String, Vec<Block>>::new();
        let mut arguments = BTreeMap::new();

        for (prefix, module) in self.modules_without(known) {
            for resource in module.get("resources").elements() {
                let address = resource.get("address").text().unwrap_or_default();
                arguments.insert(format!("{prefix}{address}"), resource.get("expressions"));
            }
            let blocks = blocks_of_module(module, &["local"]).into_iter().chain(self.providers(&prefix)).collect();
            modules.insert(prefix, blocks);
        }

        let definitions = known.iter().flat_map(ModuleFiles::definitions);
        let mut declared = BTreeSet::from_iter(definitions.map(|one| format!("{}{}", one.module.prefix, one.name)));
        let outputs = self.module("").get("outputs").fields().iter();
        declared.extend(outputs.map(|(name, _)| format!("output.{name}")));

        for (address, names) in unfollowed_attributes(plan, &arguments, &declared, copies) {
            let (prefix, name) = split_module(&address);
            let attributes = names.iter().map(|name| attribute(name, unfollowed())).collect();
            modules.entry(prefix.to_owned()).or_default().push(named_block(name, attributes));
        }

        let modules = modules.into_iter().map(|(prefix, blocks)| {
            let file = ConfigFile::from_body("", Body { attributes: Vec::new(), blocks });
            ModuleFiles { prefix, directory: String::new(), config: Arc::new(ModuleConfig::new([file])) }
        });
        modules.collect()
    }

    /// Lists the texts that the files have as the whole value of an argument.
    pub(crate) fn constants(&self) -> Vec<&str> {
        let mut texts = Vec::new();
        let mut worklist = vec![&self.configuration];
        while let Some(value) = worklist.pop() {
            match value.field("constant_value") {
                Some(constant) => texts.extend(constant.texts()),
                None => worklist.extend(value.children().map(|(_, child)| child)),
            }
        }
        texts
    }

    /// Whether `known` has every module of the plan.
    pub fn is_covered_by(&self, known: &[ModuleFiles]) -> bool {
        self.modules_without(known).is_empty()
    }

    fn modules_without(&self, known: &[ModuleFiles]) -> Vec<(String, &Value<'p>)> {
        let known = BTreeSet::from_iter(known.iter().map(|module| &module.prefix));
        let mut missing = Vec::new();

        let mut worklist = vec![(String::new(), self.module(""))];
        while let Some((prefix, module)) = worklist.pop() {
            let calls = module.get("module_calls").fields().iter();
            worklist.extend(calls.map(|(name, call)| (format!("{prefix}module.{name}."), call.get("module"))));
            missing.extend((!known.contains(&prefix)).then_some((prefix, module)));
        }
        missing
    }

    /// Returns the provider blocks of a module, with the one argument that reaches resources.
    fn providers(&self, prefix: &str) -> impl Iterator<Item = Block> {
        let all = self.configuration.get("provider_config").fields().iter().map(|(_, provider)| provider);
        let own =
            all.filter(|one| one.get("module_address").text().unwrap_or_default() == prefix.trim_end_matches('.'));
        let tags = own.filter_map(|provider| provider.get("expressions").field("default_tags"));
        tags.map(|tags| named_block("provider", vec![attribute("default_tags", to_expression(tags, &["local"]))]))
    }

    fn module(&self, prefix: &str) -> &Value<'p> {
        let calls = prefix.split_terminator('.').skip(1).step_by(2);
        calls.fold(self.configuration.get("root_module"), |module, name| {
            module.get("module_calls").get(name).get("module")
        })
    }
}

/// Converts the resources, module calls and outputs. A reference that begins with one of the `opaque` names cannot be followed.
fn blocks_of_module(module: &Value<'_>, opaque: &[&str]) -> Vec<Block> {
    let convert = |name: &str, block: &Value<'_>| {
        let special = [("for_each", "for_each_expression"), ("count", "count_expression"), ("value", "expression")];
        let special = special.into_iter().filter_map(|(name, field)| Some((name, block.field(field)?)));
        let arguments = block.get("expressions").fields().iter().map(|(name, value)| (name.as_ref(), value));
        named_block(
            name,
            arguments.chain(special).map(|(name, value)| attribute(name, to_expression(value, opaque))).collect(),
        )
    };

    let resources = module.get("resources").elements().iter();
    let mut blocks = Vec::from_iter(resources.filter_map(|one| Some(convert(one.get("address").text()?, one))));
    for (kind, field) in [("module", "module_calls"), ("output", "outputs")] {
        blocks.extend(module.get(field).fields().iter().map(|(name, one)| convert(&format!("{kind}.{name}"), one)));
    }
    blocks
}

fn to_expression(json: &Value<'_>, opaque: &[&str]) -> Expression {
    // A nested block can be called `references` too.
    let references = Vec::from_iter(json.get("references").elements().iter().filter_map(Value::text));
    if !references.is_empty() {
        let previous = std::iter::once("").chain(references.iter().copied());
        let written = references.iter().zip(previous).filter(|(one, previous)| !is_parent(one, previous));
        let operands = written.map(|(reference, _)| {
            // The section omits a `for_each` without references, so a key can select an instance or a field.
            let reference = reference.split("[\"").next().unwrap_or_default();
            let is_opaque = reference.split('.').next().is_some_and(|root| opaque.contains(&root));
            if is_opaque {
                return unfollowed();
            }
            parse_template(format!("${{{reference}}}").as_bytes(), 1).unwrap_or_else(|_| unfollowed())
        });
        return Expression::Operation(Operator::Other, operands.collect());
    }

    match json {
        Value::Array(blocks) => Expression::Array(blocks.iter().map(|block| to_expression(block, opaque)).collect()),
        _ if json.field("constant_value").is_some() => Expression::Null,
        _ => {
            let fields = json.fields().iter();
            Expression::Object(
                fields
                    .map(|(name, value)| (Expression::String(name.to_string()), to_expression(value, opaque)))
                    .collect(),
            )
        }
    }
}

/// The engine lists the parents of a reference after it: `a.b.c`, then `a.b`. For a module, it stops at the instance.
fn is_parent(reference: &str, previous: &str) -> bool {
    let rest = previous.strip_prefix(reference).unwrap_or_default();
    rest.starts_with('.') || rest.starts_with('[') && !reference.starts_with("module.")
}

/// Finds the attributes in the plan's values that the `arguments` of their block do not account for.
fn unfollowed_attributes(
    plan: &PlanDocument<'_>,
    arguments: &BTreeMap<String, &Value<'_>>,
    declared: &BTreeSet<String>,
    copies: &BTreeSet<String>,
) -> BTreeMap<String, BTreeSet<String>> {
    let mut found = BTreeMap::<_, BTreeSet<_>>::new();
    let is_missing = |address: &str| !declared.contains(&block_of_address(address));
    let rows = plan.planned().rows.iter().filter(|row| is_missing(&row.address));
    let stored = plan.sources().stored.iter().filter(|object| is_missing(&object.address));

    // Of a removed block, only the state tells what it was computed from.
    let dependents = stored.clone().filter(|object| object.dependencies().iter().any(|block| copies.contains(block)));
    let dependents = BTreeSet::from_iter(dependents.map(|object| block_of_address(&object.address)));

    let rows = rows.map(|row| (&row.address, row.change()));
    for (address, change) in rows.chain(stored.map(|object| (&object.address, object.change(|_| true)))) {
        let block = block_of_address(address);
        let written = arguments.get(&block);
        if written.is_none() {
            if change.after.is_none() && !dependents.contains(&block) {
                continue;
            }
            found.entry(block.clone()).or_default().insert("for_each".to_owned());
        }

        let fields = [&change.before, &change.after].into_iter().flatten().flat_map(Value::fields);
        // Helm's provider has no attribute that can also be written as blocks, and `metadata` is its result.
        let is_helm = type_of_address(address) == Some("helm_release");
        let is_no_block = |name: &str, written: &Value<'_>| {
            is_helm && (matches!(name, "metadata" | "resources") || written.field("references").is_some())
        };
        let names = fields.filter(|(name, value)| {
            written.is_none_or(|all| !is_no_block(name, all.get(name)) && may_be_dynamic(name, value, all.get(name)))
        });
        for (name, _) in names {
            found.entry(block.clone()).or_default().insert(name.to_string());
        }
    }

    let outputs = plan.planned().outputs.iter().map(|output| (format!("output.{}", output.name), "value"));
    let actions = plan.additions().invocations.iter().filter_map(|action| action.address.as_deref());
    let actions = actions.map(|address| (block_of_address(address), "config"));
    // The section never has `import` blocks.
    let has_imports = plan.planned().rows.iter().any(|row| row.is_imported());
    let import_names: &[&str] = if has_imports { &["id", "identity"] } else { &[] };
    let imports = import_names.iter().map(|name| ("import".to_owned(), *name));

    for (block, name) in outputs.chain(actions).chain(imports).filter(|(block, _)| !declared.contains(block)) {
        found.entry(block).or_default().insert(name.to_owned());
    }
    found
}

/// Whether `value` has nested blocks beyond those that are `written`.
fn may_be_dynamic(name: &str, value: &Value<'_>, written: &Value<'_>) -> bool {
    let has_dynamic_part = |block: &Value<'_>, written: &Value<'_>| {
        block.fields().iter().any(|(name, value)| may_be_dynamic(name, value, written.get(name)))
    };

    match value {
        // Providers fill these from `tags` and `input`.
        _ if value.is_empty() || matches!((name, value), ("tags_all" | "output", Value::Object(_))) => false,
        Value::Object(_) if written.field("constant_value").or(written.field("references")).is_some() => false,
        Value::Object(_) => *written == Value::Null || has_dynamic_part(value, written),
        Value::Array(blocks) if blocks.iter().any(|block| matches!(block, Value::Object(_))) => {
            if let Some(constant) = written.field("constant_value") {
                return constant.elements().len() < blocks.len();
            }
            // A set has no order, so only a single block can be paired with its source.
            match (value.elements(), written.elements()) {
                ([block], [written]) => has_dynamic_part(block, written),
                (_, written) => {
                    written.len() < blocks.len() || blocks.iter().any(|block| has_dynamic_part(block, &Value::Null))
                }
            }
        }
        _ => false,
    }
}

/// Returns the first two names of each reference.
fn referenced_names(body: &Body) -> BTreeSet<(&str, &str)> {
    let mut names = BTreeSet::new();
    body.visit(&mut |expression, _| names.extend(expression.reference()));
    names
}

/// Splits `module.a.aws_vpc.b` into `module.a.` and `aws_vpc.b`.
fn split_module(address: &str) -> (&str, &str) {
    let mut name = address;
    while let Some((_, rest)) = name.strip_prefix("module.").and_then(|call| call.split_once('.')) {
        name = rest;
    }
    (address.strip_suffix(name).unwrap_or_default(), name)
}

fn named_block(name: &str, attributes: Vec<Attribute>) -> Block {
    const KINDS: [&str; 7] = ["action", "data", "ephemeral", "import", "module", "output", "provider"];
    let mut labels = name.split('.').peekable();
    let kind = labels.next_if(|first| KINDS.contains(first)).unwrap_or("resource").to_owned();
    let body = Body { attributes, blocks: Vec::new() };
    Block { kind, labels: labels.map(str::to_owned).collect(), body, line: 0, span: 0..0 }
}

fn attribute(name: &str, value: Expression) -> Attribute {
    Attribute { key: name.to_owned(), value, line: 0, end_line: 0, span: 0..0 }
}

fn unfollowed() -> Expression {
    let call = FunctionCall { name: UNFOLLOWED.to_owned(), arguments: Vec::new(), expands: false, line: 0, span: 0..0 };
    Expression::Call(call.into())
}
