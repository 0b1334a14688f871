//! Resolves the names in a configuration: variables, local values, resources and modules.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use plangate_hcl::eval::{
    AbstractValue, BlockRef, Conversion, EvalContext, EvalLimits, EvalScope, Gap, PartialObject, PartialString,
    ReferencePrefix, ResolvedPrefix, ValueShape, unknown_result, widen,
};
use plangate_hcl::{Expression, FunctionCall, ModuleConfig};

use crate::analysis::definitions::Files;
use crate::analysis::functions::{self, CONCATENATION, in_repository};
use crate::analysis::listings::Listings;
use crate::analysis::pattern::Pattern;
use crate::configuration::check::relative;
use crate::configuration::manifest::package;

/// Among the values of variables, the name under which the engine workspace can be given. No variable can have it.
pub(crate) const ENGINE_WORKSPACE: &str = "terraform.workspace";

/// The planned folder, or one call of a module.
pub(crate) struct Instance {
    pub(crate) folder: String,
    pub(crate) config: Rc<ModuleConfig>,
    /// The number of the calling module, and the address of the call.
    pub(super) caller: Option<(usize, String)>,
    pub(super) called: BTreeMap<String, usize>,
}

/// A whole configuration.
pub(crate) struct Modules<'a> {
    pub(super) files: Files<'a>,
    /// The values for the variables of the planned folder.
    pub(super) given: &'a BTreeMap<String, Expression>,
    pub(crate) instances: Vec<Instance>,
    pub(super) listings: Listings,
    /// By the number of a module and a name.
    /// Each value, and whether a result has influenced it.
    values: RefCell<BTreeMap<(usize, String), (AbstractValue, bool)>>,
    has_read_result: Cell<bool>,
    /// What can be made of the content of the files at a path.
    contents: RefCell<BTreeMap<PartialString, Gap>>,
    depth: Cell<usize>,
}

/// A place in a module.
#[derive(Clone)]
pub(super) struct InModule<'a> {
    modules: &'a Modules<'a>,
    number: usize,
    instance: &'a Instance,
    /// The address of the block around it.
    block: String,
}

impl<'a> Modules<'a> {
    pub(super) fn new(files: Files<'a>, given: &'a BTreeMap<String, Expression>) -> Self {
        Self {
            files,
            given,
            instances: Vec::new(),
            listings: Listings::default(),
            values: RefCell::default(),
            has_read_result: Cell::new(false),
            contents: RefCell::default(),
            depth: Cell::new(0),
        }
    }

    pub(super) fn scope(&self, number: usize, block: &str) -> Option<EvalScope<InModule<'_>>> {
        let instance = self.instances.get(number)?;
        Some(EvalScope::new(InModule { modules: self, number, instance, block: block.to_owned() }))
    }

    pub(super) fn forget_values(&self) {
        self.values.take();
    }

    fn once(&self, number: usize, name: String, evaluate: impl FnOnce() -> AbstractValue) -> AbstractValue {
        let key = (number, name);
        if let Some((known, is_from_result)) = self.values.borrow().get(&key) {
            self.has_read_result.set(self.has_read_result.get() || *is_from_result);
            return known.clone();
        }
        // A circle ends here.
        self.values.borrow_mut().insert(key.clone(), (AbstractValue::unknown(), false));
        let (value, is_from_result) = self.trace_results(evaluate);
        self.values.borrow_mut().insert(key, (value.clone(), is_from_result));
        value
    }

    /// Returns a value, and whether its evaluation has read a result of a resource or data source.
    pub(super) fn trace_results(&self, evaluate: impl FnOnce() -> AbstractValue) -> (AbstractValue, bool) {
        let outer = self.has_read_result.replace(false);
        let value = evaluate();
        let inner = self.has_read_result.get();
        self.has_read_result.set(outer || inner);
        (value, inner)
    }

    /// The value of an argument of a block, if the block has it.
    pub(super) fn argument(&self, number: usize, block: &str, name: &str) -> Option<AbstractValue> {
        let scope = self.scope(number, block)?;
        let expression = scope.context.instance.config.argument(block, name)?;
        Some(self.once(number, format!("{block} {name}"), || scope.evaluate(expression)))
    }

    pub(super) fn is_switched_off(&self, number: usize, block: &str) -> bool {
        // A local value can have this name too.
        block != "locals"
            && self.argument(number, block, "count").and_then(|count| count.to_exact_string()).as_deref() == Some("0")
    }

    /// The value of a variable of a module, unless nothing is known of it.
    pub(super) fn variable(&self, number: usize, name: &str) -> Option<AbstractValue> {
        let scope = self.scope(number, "")?;
        let instance = scope.context.instance;
        let setting = |setting: &str| instance.config.argument(&format!("variable.{name}"), setting);
        let is_on = |name: &str| setting(name).is_some_and(|flag| *flag != Expression::Bool(false));
        let given = match &instance.caller {
            Some((caller, call)) => self.argument(*caller, call, name),
            // A secret of the workspace can replace it, and no message may repeat it.
            None if is_on("sensitive") || is_on("ephemeral") => return None,
            None => self.given.get(name).map(|given| scope.evaluate(given)),
        };
        let default = || setting("default").map(|default| scope.evaluate(default));
        let mut value = given.or_else(default)?;
        if setting("nullable").is_some_and(|flag| *flag != Expression::Bool(true)) && value.can_be_null() {
            value = value.or(default().unwrap_or_else(AbstractValue::failure));
        }
        Some(scope.convert_to_type(&value, setting("type")))
    }

    fn content(&self, path: PartialString) -> AbstractValue {
        let Files { tree, limits, .. } = self.files;
        let leads_up = |file: &String| match tree.read_disk(file, limits) {
            Ok(content) => content.windows(2).any(|pair| pair == b".."),
            Err(_) => true,
        };
        let gap = |path: &PartialString| match Pattern::of(path, &tree.planned, true) {
            _ if path.has_any_gap(&[Gap::Anything]) => Gap::Anything,
            Some(pattern) if !pattern.files(tree, &self.listings).iter().any(leads_up) => Gap::NoParent,
            _ => Gap::Anything,
        };
        AbstractValue::from_gap(*self.contents.borrow_mut().entry(path).or_insert_with_key(gap))
    }
}

impl EvalContext for InModule<'_> {
    // All passes of a loop together name the same files as each one alone, in a fraction of the time.
    const LIMITS: EvalLimits =
        EvalLimits { max_nesting_levels: 96, max_loop_iterations: 0, concatenation: CONCATENATION };

    fn depth(&self) -> &Cell<usize> {
        &self.modules.depth
    }

    fn resolve(&self, reference: &ReferencePrefix<'_>) -> ResolvedPrefix {
        match (reference.name, reference.keys) {
            (mode @ ("data" | "ephemeral" | "resource"), [kind, name, ..]) => {
                ResolvedPrefix { value: self.resource(format!("{mode}.{kind}.{name}")), used_keys: 2 }
            }
            ("data" | "ephemeral" | "resource", _) | (_, []) => {
                ResolvedPrefix { value: AbstractValue::unknown(), used_keys: 0 }
            }
            (first, [second, ..]) => {
                ResolvedPrefix { value: self.named(first, second).unwrap_or_else(AbstractValue::unknown), used_keys: 1 }
            }
        }
    }

    fn call(scope: &EvalScope<Self>, call: &FunctionCall, arguments: &[AbstractValue]) -> Option<AbstractValue> {
        let modules = scope.context.modules;
        match (call.name.as_str(), arguments) {
            ("file" | "templatefile", [paths, names @ ..]) => {
                let contents = paths.possible_strings().into_iter().map(|path| modules.content(path));
                Some(contents.chain([unknown_result(names)]).collect())
            }
            (name, _) => functions::call(name, arguments, &modules.files.tree.planned),
        }
    }

    fn attribute(&self, block: &BlockRef, name: &str) -> AbstractValue {
        let value = match block {
            BlockRef::Module(number) => self.modules.argument(*number, &format!("output.{name}"), "value"),
            BlockRef::Resource { module, address } => self.modules.argument(*module, address, name).map(|argument| {
                // The provider converts an argument to the type in its schema.
                self.modules.once(*module, format!("{address}.{name}"), || widen(&argument, Conversion::AnyType))
            }),
        };
        if value.is_none() && matches!(block, BlockRef::Resource { .. }) {
            self.modules.has_read_result.set(true);
        }
        value.unwrap_or_else(AbstractValue::unknown)
    }
}

impl InModule<'_> {
    /// The value of `first.second`.
    fn named(&self, first: &str, second: &str) -> Option<AbstractValue> {
        let Self { modules, number, instance, .. } = *self;
        let planned = &modules.files.tree.planned;
        Some(match (first, second) {
            ("path", "module") if package(&instance.folder).is_some() => {
                AbstractValue::from_string(instance.folder.as_str())
            }
            ("path", "module") => AbstractValue::from_string(relative(planned, &instance.folder)),
            ("path", "root") => AbstractValue::from_string("."),
            ("path", _) => AbstractValue::from_string(in_repository(planned)),
            ("terraform" | "tofu", "workspace") if modules.given.contains_key(ENGINE_WORKSPACE) => {
                modules.scope(number, "")?.evaluate(modules.given.get(ENGINE_WORKSPACE)?)
            }
            ("terraform" | "tofu" | "count", _) => AbstractValue::from_gap(Gap::NoParent),
            ("each", name) => {
                let collection = modules.argument(number, &self.block, "for_each")?;
                let part = || if name == "key" { instance_keys(&collection) } else { collection.any_item() };
                modules.once(number, format!("{} each.{name}", self.block), part)
            }
            ("local", name) => {
                let scope = modules.scope(number, "")?;
                let local = instance.config.local(name)?;
                modules.once(number, format!("local.{name}"), || scope.evaluate(local))
            }
            ("var", name) => {
                let value = || modules.variable(number, name).unwrap_or_else(AbstractValue::unknown);
                modules.once(number, format!("var.{name}"), value)
            }
            ("module", name) => {
                self.instances_of(&format!("module.{name}"), BlockRef::Module(*instance.called.get(name)?))
            }
            (kind, name) => self.resource(format!("resource.{kind}.{name}")),
        })
    }

    fn resource(&self, address: String) -> AbstractValue {
        self.instances_of(&address.clone(), BlockRef::Resource { module: self.number, address })
    }

    fn instances_of(&self, address: &str, block: BlockRef) -> AbstractValue {
        let one = AbstractValue::from(ValueShape::Block(block));
        if let Some(collection) = self.modules.argument(self.number, address, "for_each") {
            let mut instances = PartialObject::default();
            instances.insert_optional(&instance_keys(&collection), &one);
            return AbstractValue::literal_object(instances);
        }
        match self.instance.config.argument(address, "count") {
            None => one,
            Some(_) if self.modules.is_switched_off(self.number, address) => AbstractValue::tuple([]),
            Some(_) => AbstractValue::list(one),
        }
    }
}

/// The keys of the instances of a block with this `for_each`. It is a map, or a set with its values as keys.
fn instance_keys(collection: &AbstractValue) -> AbstractValue {
    collection.map_shapes(|shape| {
        let one = AbstractValue::from(shape.clone());
        if matches!(shape, ValueShape::Object(_)) { one.any_key() } else { one.any_item() }
    })
}
