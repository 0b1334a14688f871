//! Taint analysis: follows secrets through a configuration, to find the values that it computes from them.
//!
//! The search finds a copy such as `"Bearer ${var.token}"`, but not `upper(var.token)`, whose place has to be marked instead. Every
//! operation that is not known to copy counts as computing, so the analysis can find too many places and never too few.
//!
//! Declaring each variable with a workspace secret `sensitive` would change the plan, and fail it if an output or a
//! `for_each` uses the variable. Tainting every result of a resource would redact harmless values such as a database's
//! endpoint.

mod blocks;
mod configuration;
mod copies;
mod expressions;
mod functions;
mod paths;
mod plan_outline;
mod reach;
mod reach_sources;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::{Block, Expression};
use plangate_plan::address::block_of_address;
use plangate_plan::mask::Mask;
use plangate_plan::value::Value;
use serde::{Deserialize, Serialize};

pub(crate) use blocks::{ComputingBlocks, Exposure, matches_header};
pub use configuration::{Configuration, ModuleFiles, TemplateReader};
pub(crate) use configuration::{Definition, DefinitionContent};
pub(crate) use copies::TaintSources;
use expressions::{TaintContext, TaintScope};
use paths::{Taint, TaintKind, TaintStep};
pub use plan_outline::PlanOutline;
pub(crate) use reach_sources::{Reach, is_credential};

/// The places where a configuration has values that it computes from secrets. It contains no value.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ComputedPlaces {
    /// By the address of a block, without instance keys.
    blocks: BTreeMap<String, Taint>,
}

impl ComputedPlaces {
    /// Whether no block has such a value.
    pub fn is_empty(&self) -> bool {
        self.blocks.is_empty()
    }

    /// Returns a function that marks the computed parts in the arguments of the object at `address`, if it can have any.
    pub(crate) fn marker<'s, 'd>(&'s self, address: &str) -> Option<impl Fn(&Value<'d>) -> Mask<'d> + use<'s, 'd>> {
        let taint = (!self.is_empty()).then(|| self.blocks.get(&block_of_address(address)))??;
        Some(|arguments: &Value<'d>| taint.to_mask(arguments))
    }

    /// Whether the `arguments` of the object at `address` have a computed part.
    pub(crate) fn is_in(&self, address: &str, arguments: &Value<'_>) -> bool {
        self.marker(address).is_some_and(|mark| !mark(arguments).is_clear())
    }

    /// Keeps the blocks of the objects at `addresses`.
    pub(crate) fn restrict_to<'a>(&self, addresses: impl Iterator<Item = &'a str>) -> Self {
        let blocks = addresses.filter_map(|address| self.blocks.get_key_value(&block_of_address(address)));
        Self { blocks: blocks.map(|(block, taint)| (block.clone(), taint.clone())).collect() }
    }
}

/// The result of one analysis.
#[derive(Default, PartialEq, Eq)]
pub(crate) struct TaintAnalysis {
    pub(crate) places: ComputedPlaces,
    pub(crate) blocks: ComputingBlocks,
    /// The fields that are selected from a decoded JSON secret. `None` stands for any field.
    json_fields: BTreeSet<Option<String>>,
    /// The `check` blocks with a tainted message.
    checks: BTreeSet<String>,
    /// The tainted variables, such as `module.db.var.password`.
    variables: BTreeSet<String>,
}

/// Whether an analysis also follows what the engine marks by itself.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum EngineMarks {
    Follow,
    Ignore,
}

impl TaintAnalysis {
    /// Follows workspace secrets and the `sources`.
    pub(crate) fn run(configuration: &Configuration, sources: &TaintSources, marks: EngineMarks) -> Self {
        let follows_marks = marks == EngineMarks::Follow;
        if !follows_marks && configuration.secret_variables.is_empty() && sources.is_empty() {
            return Self::default();
        }
        Self::run_in(TaintContext::new(configuration, follows_marks), sources)
    }

    /// Returns the `check` blocks with a message that depends on a secret in any way, even by a condition or through `nonsensitive`.
    pub(crate) fn tainted_checks(configuration: &Configuration, sources: &TaintSources) -> BTreeSet<String> {
        let mut context = TaintContext::new(configuration, true);
        context.follows_every_use = true;
        Self::run_in(context, sources).checks
    }

    fn run_in(mut context: TaintContext<'_>, sources: &TaintSources) -> Self {
        let mut analysis = Self::default();
        context.taints.extend(sources.values());
        let definitions = Vec::from_iter(context.configuration.modules.iter().flat_map(ModuleFiles::definitions));
        let mut dependents = BTreeMap::<String, BTreeSet<usize>>::new();
        // The definitions that a secret reaches first are revisited first, so that each passes on its final result.
        let mut priorities = BTreeMap::new();
        let mut worklist = BTreeSet::from_iter((0..definitions.len()).map(|index| (0, index)));

        while let Some((_, index)) = worklist.pop_first()
            && let Some(definition) = definitions.get(index)
        {
            let results = analysis.visit(definition, &context, sources);
            for name in context.dependencies.take() {
                dependents.entry(name).or_default().insert(index);
            }

            for (name, taint) in results.into_iter().filter(|(_, taint)| !taint.is_empty()) {
                let has_grown = context.taints.entry(name.clone()).or_default().grow(taint);
                if !has_grown {
                    continue;
                }
                for dependent in dependents.get(&name).into_iter().flatten() {
                    let next = priorities.len() + 1;
                    worklist.insert((*priorities.entry(*dependent).or_insert(next), *dependent));
                }
            }
        }
        Self { json_fields: context.json_fields.take(), ..analysis }
    }

    /// The AWS provider copies its `default_tags` into `tags_all` of every resource, and drops even the engine's marks.
    pub(crate) fn with_default_tags(mut self, configuration: &Configuration, sources: &TaintSources) -> Self {
        let providers = configuration.modules.iter().flat_map(|module| module.config.blocks_of("provider"));
        if providers
            .map(|provider| &provider.body)
            .all(|body| body.blocks.is_empty() && body.value("default_tags").is_none())
        {
            return self;
        }

        let places = Self::run(configuration, sources, EngineMarks::Follow).places.blocks;
        let providers =
            configuration.modules.iter().filter_map(|module| places.get(&format!("{}provider", module.prefix)));
        let tags: Taint = providers.map(|provider| provider.field("default_tags").field("tags")).collect();
        if tags.kind() == Some(TaintKind::Computed) {
            let definitions = configuration.modules.iter().flat_map(ModuleFiles::definitions);
            for resource in definitions.filter(|definition| definition.name.starts_with("aws_")) {
                let address = format!("{}{}", resource.module.prefix, resource.name);
                self.places.blocks.entry(address).or_default().grow(tags.clone().below_key("tags_all"));
            }
        }
        self
    }

    /// Returns the strings and numbers in the selected fields of `secret`, if that is JSON.
    pub(crate) fn selected_fields(&self, secret: &str) -> Vec<String> {
        let Some(document) = self.json_fields.first().and_then(|_| Value::of_document(secret)) else {
            return Vec::new();
        };
        let fields = self.json_fields.iter().map(|name| name.as_ref().map_or(&document, |name| document.get(name)));
        fields.flat_map(Value::scalars).map(|text| text.trim().to_owned()).collect()
    }

    /// Records what a definition computes, and returns the taints of the names that it defines.
    fn visit(
        &mut self,
        definition: &Definition<'_>,
        context: &TaintContext<'_>,
        sources: &TaintSources,
    ) -> Vec<(String, Taint)> {
        let address = format!("{}{}", definition.module.prefix, definition.name);
        let scope = TaintScope::new(context, definition.module);
        let (arguments, results) = match &definition.content {
            DefinitionContent::Local(local) => (Taint::default(), vec![(address.clone(), scope.attribute(local))]),
            DefinitionContent::Blocks(blocks) => self.visit_blocks(&definition.name, blocks, scope, sources),
        };

        let has_computed_argument = arguments.kind() == Some(TaintKind::Computed);
        let lines = context.exposed_lines.take();
        if has_computed_argument || lines.iter().any(|(_, exposure)| *exposure == Exposure::Computes) {
            self.blocks.all.insert(address.clone());
        }
        self.blocks.lines.extend(lines.into_iter().map(|(lines, exposure)| (address.clone(), lines, exposure)));
        if arguments.field("provisioner").kind() == Some(TaintKind::Computed) {
            self.blocks.scripts.insert(address.clone());
        }
        let is_check = context.follows_every_use && definition.name.starts_with("check.");
        if is_check && !arguments.field("assert").field("error_message").is_empty() {
            self.checks.insert(address.clone());
        }
        if has_computed_argument {
            self.places.blocks.entry(address).or_default().grow(arguments);
        }
        results
    }

    /// Returns the taint of one instance's arguments, and the taints of the names that the blocks define.
    fn visit_blocks(
        &mut self,
        name: &str,
        blocks: &[&Block],
        scope: TaintScope<'_>,
        sources: &TaintSources,
    ) -> (Taint, Vec<(String, Taint)>) {
        let prefix = &scope.module.prefix;
        let address = format!("{prefix}{name}");
        let argument = |name: &str| blocks.iter().rev().find_map(|block| block.body.value(name));

        let collection = argument("for_each").map(|collection| scope.taint(collection));
        let keys = collection.as_ref().map(Taint::keys).unwrap_or_default();
        if keys.kind() == Some(TaintKind::Computed) {
            self.blocks.keyed.insert(address.clone());
        }
        let instances = |one: Taint| match (&collection, argument("count")) {
            (Some(_), _) => one.below(TaintStep::AnyKey).or(keys.clone().below(TaintStep::Keys)),
            (None, Some(_)) => one.below(TaintStep::Element),
            (None, None) => one,
        };

        // The object of a `removed` block has no arguments any more, so any attribute can be a secret.
        let instance = format!("{name} instance");
        let is_unseen = scope.context.unseen_results.contains_key(&address);
        let object =
            if name == "removed" || is_unseen { Taint::whole(TaintKind::Copy) } else { scope.lookup(&instance) };
        let scope =
            scope.bind("each", collection.as_ref().map(Taint::iterator).unwrap_or_default()).bind("self", object);
        let arguments = blocks.iter().map(|block| scope.arguments(&block.body)).collect();
        let mut arguments = sources.add_to(&address, arguments, scope.context.follows_marks);
        if name.starts_with("terraform_data.") {
            arguments.grow(arguments.field("input").below_key("output"));
        } else if name.starts_with("ephemeral.") {
            arguments.grow(scope.engine_mark());
        } else if name.starts_with("data.") && scope.context.follows_every_use || is_unseen {
            // What it reads with a secret can be one.
            arguments = arguments.into_computed();
        }

        // A flag that is no literal counts as set when marks are followed, and otherwise as unset.
        let flags = || ["sensitive", "ephemeral"].into_iter().filter_map(argument);
        let is_marked = flags().any(|flag| *flag == Expression::Bool(true) || flag.as_str() == Some("true"));
        let mark =
            if flags().any(|flag| *flag != Expression::Bool(false)) { scope.engine_mark() } else { Taint::default() };

        let results = match name.split_once('.') {
            Some(("output", output)) => {
                vec![(format!("{prefix}outputs"), arguments.field("value").or(mark).below_key(output))]
            }
            Some(("variable", variable)) => {
                let mut taint = scope.lookup(&format!("var.{variable}")).or(mark);
                if prefix.is_empty()
                    && !is_marked
                    && scope.context.configuration.secret_variables.iter().any(|secret| secret == variable)
                {
                    taint.grow(Taint::whole(TaintKind::Copy));
                }
                if scope.context.reach.is_some() && !taint.is_empty() {
                    self.variables.insert(format!("{prefix}var.{variable}"));
                }
                let is_set = matches!(argument("type"), Some(Expression::Call(call)) if call.name == "set");
                vec![(format!("{prefix}var.{variable}"), if is_set { taint.into_set() } else { taint })]
            }
            Some(("module", _)) => {
                // The block `_` has the arguments whose names are reserved.
                let bodies = blocks.iter().flat_map(|call| call.body.blocks_of("_").chain([*call]));
                let inputs = bodies.flat_map(|block| &block.body.attributes);
                let inputs = inputs.map(|input| (format!("{address}.var.{}", input.key), scope.taint(&input.value)));
                inputs.chain([(address.clone(), instances(scope.lookup(&format!("{name}.outputs"))))]).collect()
            }
            _ => vec![(format!("{prefix}{instance}"), arguments.clone()), (address, instances(arguments.clone()))],
        };
        (arguments, results)
    }
}
