//! Follows the module calls of a configuration, and finds the paths in all of its modules.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use plangate_hcl::eval::{AbstractValue, EvalScope, Gap, PartialString, ValueShape};
use plangate_hcl::{Attribute, Block, Body, Expression, FunctionCall, ModuleConfig, parse_template};

use crate::BundleError;
use crate::analysis::definitions::{Definitions, Files};
use crate::analysis::functions::{CONCATENATION, glob};
use crate::analysis::modules::{InModule, Instance, Modules};
use crate::analysis::pattern::Pattern;
use crate::analysis::programs;
use crate::configuration::check::{is_local, join, with_slashes};
use crate::configuration::flows::FlowGraph;
use crate::configuration::manifest::Captured;
use crate::configuration::notes::ResolvedCall;
use crate::content::credentials::looks_like_credentials;
use crate::content::tree::is_above;

const PROVIDER_FUNCTION: &str = "provider::";

/// What a configuration does with a path.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Access {
    /// A missing file is no error and changes the plan: `fileset`, `fileexists`, or `file` in `try`.
    Optional,
    /// A missing file fails the plan.
    Required,
    /// A provider gets it, and may read it as a file or a folder.
    Mentioned,
    /// A remote module that is not at hand gets it.
    Passed,
    /// It comes from the result of a resource or data source. Mostly the run itself writes that file.
    Computed,
    Written,
}

/// A file and a line.
pub(crate) type Place = (String, usize);

/// A block that is not known to have no instance.
pub(crate) struct ActiveBlock<'a> {
    /// The address of its module, as a prefix.
    pub(crate) prefix: String,
    pub(crate) file: &'a str,
    pub(crate) block: &'a Block,
}

#[derive(Default)]
pub(crate) struct Analysis {
    pub(crate) modules: Vec<Instance>,
    /// The calls that the files alone do not explain, by their keys.
    pub(crate) calls: BTreeMap<String, ResolvedCall>,
    /// The folders that local calls name, each with the key of a call and the folder of its caller.
    pub(crate) local: BTreeMap<String, (String, String)>,
    pub(crate) paths: BTreeMap<(Pattern, Access), Place>,
    /// The known beginnings of paths that lead out of the repository.
    pub(crate) outside: BTreeMap<(String, Access), Place>,
    /// Whether a path leads through the folder above the planned one.
    pub(crate) leaves_folder: bool,
    /// The values of `profile` and `role_arn`, by that name and the place of their provider block. `None` is unknown or sensitive.
    pub(crate) identities: BTreeMap<(Place, &'static str), BTreeSet<Option<String>>>,
    /// The programs that it runs, each with its first use. `None` is one whose name is not known.
    pub(crate) programs: BTreeMap<Option<String>, Place>,
    /// Whether a program or a provider can read files that the configuration does not name.
    pub(crate) has_unpredictable_reads: bool,
    /// Whether it calls a remote module whose files are not at hand.
    pub(crate) has_absent_module: bool,
    /// The blocks with `count = 0`, by the number of their module and their address.
    switched_off: BTreeSet<(usize, String)>,
    /// Why a module could not be read. It counts as empty.
    pub(crate) error: Option<BundleError>,
}

impl Analysis {
    /// `given` are the values of variables. With `follows_links`, a module behind a link has its real folder, as in a checkout.
    pub(crate) fn of(
        files: Files<'_>,
        definitions: &mut Definitions,
        captured: &BTreeMap<String, Captured>,
        given: &BTreeMap<String, Expression>,
        follows_links: bool,
    ) -> Self {
        let (mut found, modules) = Self::of_calls(files, definitions, captured, given, follows_links);
        let renders = |part: &Expression| matches!(part, Expression::Call(call) if call.name == "templatestring");
        let renders_strings = modules.instances.iter().any(|module| module.config.has_expression(renders));
        for (number, instance) in modules.instances.iter().enumerate() {
            for definition in instance.config.definitions() {
                let address = definition.name();
                if modules.is_switched_off(number, address) {
                    found.switched_off.insert((number, address.to_owned()));
                    continue;
                }
                let Some(scope) = modules.scope(number, address) else { continue };
                let is_absent = address.strip_prefix("module.").is_some_and(|name| !instance.called.contains_key(name));
                for (file, block) in definition.parts() {
                    let file = &file.path;
                    if block.kind == "provider" {
                        for (name, value) in identities(&modules, &scope, &block.body) {
                            found.identities.entry(((file.clone(), block.line), name)).or_default().insert(value);
                        }
                    }
                    let texts = |expression: &Expression| programs::texts(&scope.evaluate(expression));
                    let read_script =
                        |path: &str| files.tree.read_disk(&join(&files.tree.planned, path)?, files.limits).ok();
                    for (name, line) in programs::in_block(block, &texts, &read_script) {
                        found.programs.entry(name).or_insert_with(|| (file.clone(), line));
                        found.has_unpredictable_reads = true;
                    }
                    found.has_unpredictable_reads |= has_local_chart(block, &texts);
                    let arguments = match block.kind.as_str() {
                        "module" if is_absent => Some(Access::Passed),
                        "module" | "locals" | "variable" | "output" | "terraform" => None,
                        _ => Some(Access::Mentioned),
                    };
                    let (file, templates) = (file.clone(), BTreeSet::new());
                    Finder {
                        found: &mut found,
                        modules: &modules,
                        file,
                        address,
                        arguments,
                        templates,
                        renders_strings,
                        is_from_result: false,
                    }
                    .body(&scope, &block.body);
                }
            }
        }
        Self { modules: modules.instances, ..found }
    }

    /// Only finds the modules, which is far less work than finding what they read.
    pub(crate) fn of_calls<'a>(
        files: Files<'a>,
        definitions: &mut Definitions,
        captured: &BTreeMap<String, Captured>,
        given: &'a BTreeMap<String, Expression>,
        follows_links: bool,
    ) -> (Self, Modules<'a>) {
        let mut found = Self::default();
        let mut modules = Modules::new(files, given);
        let mut open = vec![(String::new(), files.tree.planned.clone(), None::<(usize, String)>)];
        let mut by_folder: BTreeMap<String, Rc<ModuleConfig>> = BTreeMap::new();
        while let Some((key, folder, caller)) = open.pop() {
            let number = modules.instances.len();
            if number >= files.limits.module_calls {
                found.error = Some(BundleError::TooManyModules { limit: files.limits.module_calls });
                break;
            }
            let read =
                || definitions.read(files, &folder).map_err(|error| found.error = Some(error)).unwrap_or_default();
            let config = Rc::clone(by_folder.entry(folder.clone()).or_insert_with(read));
            if let Some(parent) = caller.as_ref().and_then(|(parent, _)| modules.instances.get_mut(*parent)) {
                parent.called.insert(key.rsplit('.').next().unwrap_or_default().to_owned(), number);
            }
            let (own, called) = (Rc::clone(&config), BTreeMap::new());
            modules.instances.push(Instance { folder: folder.clone(), config: own, caller, called });
            for call in config.definitions_of("module") {
                let (address, name) = (call.name(), call.label());
                let child = if key.is_empty() { name.to_owned() } else { format!("{key}.{name}") };
                let text =
                    |name| modules.argument(number, address, name)?.to_exact_string().as_deref().map(with_slashes);
                let Some(source) = text("source") else { continue };
                let (next, real) = if is_local(&source) {
                    let Some(next) = join(&folder, &source) else { continue };
                    found.leaves_folder |= key.is_empty() && source.starts_with("../");
                    found.local.insert(next.clone(), (child.clone(), folder.clone()));
                    let real = files.tree.real(&next).filter(|real| follows_links && *real != next);
                    (Some(next), real)
                } else {
                    (captured.get(&child).map(|module| module.dir.clone()), None)
                };
                let is_computed = |name| call.argument(name).is_some_and(|value| value.as_str().is_none());
                if real.is_some() || is_computed("source") || is_computed("version") {
                    found
                        .calls
                        .insert(child.clone(), ResolvedCall { source, version: text("version"), folder: real.clone() });
                }
                open.extend(real.or(next).map(|next| (child, next, Some((number, address.to_owned())))));
            }
        }
        // Until now, the outputs of some modules were unknown.
        modules.forget_values();
        found.has_absent_module = modules.instances.iter().enumerate().any(|(number, instance)| {
            let mut calls = instance.config.definitions_of("module");
            calls.any(|call| {
                !instance.called.contains_key(call.label()) && !modules.is_switched_off(number, call.name())
            })
        });
        (found, modules)
    }

    /// The modules that are not known to have no instance, each with its number and the prefix of its addresses.
    fn active_modules(&self) -> BTreeMap<usize, (String, &ModuleConfig)> {
        let mut active: BTreeMap<usize, (String, &ModuleConfig)> = BTreeMap::new();
        // A module comes after its caller.
        for (number, module) in self.modules.iter().enumerate() {
            let prefix = match &module.caller {
                None => Some(String::new()),
                Some(call) if self.switched_off.contains(call) => None,
                Some((caller, call)) => active.get(caller).map(|(outer, _)| format!("{outer}{call}.")),
            };
            active.extend(prefix.map(|prefix| (number, (prefix, &*module.config))));
        }
        active
    }

    pub(crate) fn active_blocks(&self) -> Vec<ActiveBlock<'_>> {
        let mut active = Vec::new();
        for (number, (prefix, config)) in self.active_modules() {
            for one in config.definitions().filter(|one| !self.switched_off.contains(&(number, one.name().to_owned())))
            {
                for (file, block) in one.parts() {
                    active.push(ActiveBlock { prefix: prefix.clone(), file: &file.path, block });
                }
            }
        }
        active
    }

    pub(crate) fn to_flow_graph(&self) -> FlowGraph<'_> {
        let active = self.active_modules();
        let address = |(number, name): &(usize, String)| Some(format!("{}{name}", active.get(number)?.0));
        let switched_off = self.switched_off.iter().filter_map(address).collect();
        FlowGraph { modules: active.into_values().collect(), switched_off }
    }
}

/// The profile and the last role of a provider block, unless they are certain to be unset.
fn identities(
    modules: &Modules<'_>,
    scope: &EvalScope<InModule<'_>>,
    body: &Body,
) -> Vec<(&'static str, Option<String>)> {
    let is_dynamic = |block: &&Block| block.kind == "dynamic" && block.label() == Some("assume_role");
    let last = body.blocks.iter().rfind(|block| block.kind == "assume_role" || is_dynamic(block));
    // `awscc` takes an object.
    let object = body.value("assume_role");
    let role = match (last, object) {
        (Some(block), _) if is_dynamic(&block) => Some(AbstractValue::unknown()),
        (Some(block), _) => block.body.value("role_arn").map(|arn| scope.evaluate(arn)),
        (None, object) => {
            object.map(|object| scope.index(&scope.evaluate(object), &AbstractValue::from_string("role_arn")))
        }
    };
    let is_unset = |value: &AbstractValue| {
        matches!(value.single_shape(), Some(ValueShape::Null)) || value.to_exact_string().as_deref() == Some("")
    };
    let public = |value: AbstractValue| {
        let name = value.to_exact_string()?;
        (!sensitive_texts(modules).any(|secret| name.contains(&secret))).then_some(name)
    };
    let both = [("profile", body.value("profile").map(|profile| scope.evaluate(profile))), ("role_arn", role)];
    both.into_iter().filter_map(|(name, value)| Some((name, public(value.filter(|value| !is_unset(value))?)))).collect()
}

/// The texts in the sensitive variables of the root.
fn sensitive_texts<'m>(modules: &'m Modules<'_>) -> impl Iterator<Item = String> + 'm {
    let variables = modules.instances.iter().take(1).flat_map(|root| root.config.definitions_of("variable"));
    let sensitive =
        variables.filter(|one| one.argument("sensitive").is_some_and(|flag| *flag != Expression::Bool(false)));
    let values = sensitive.filter_map(|variable| modules.variable(0, variable.label()));
    let texts = values.flat_map(|value| value.nested_strings());
    texts.filter_map(|text| text.as_exact().map(str::to_owned)).filter(|text| !text.is_empty())
}

/// Finds the paths in one block.
struct Finder<'a> {
    found: &'a mut Analysis,
    modules: &'a Modules<'a>,
    file: String,
    address: &'a str,
    /// What becomes of a path in an argument.
    arguments: Option<Access>,
    /// The templates around the current expression.
    templates: BTreeSet<String>,
    /// Whether any file can become a template, through `templatestring`.
    renders_strings: bool,
    /// Whether the current path comes from the result of a resource or data source.
    is_from_result: bool,
}

fn reads(call: &FunctionCall) -> bool {
    call.name.starts_with("file") || call.name.starts_with("template") || call.name.starts_with(PROVIDER_FUNCTION)
}

/// A chart in the repository can depend on others by `file://`.
fn has_local_chart(block: &Block, texts: &dyn Fn(&Expression) -> Vec<String>) -> bool {
    let is_remote =
        |name| block.body.value(name).is_some_and(|value| texts(value).iter().all(|text| text.contains("://")));
    matches!(block.label(), Some("helm_release" | "helm_template")) && !is_remote("repository") && !is_remote("chart")
}

/// The paths in a text that can leave the working directory. The text can be one path, or a command.
fn outward_paths(text: &PartialString) -> impl Iterator<Item = PartialString> {
    let mut words = Vec::new();
    if text.to_gap() == Gap::Anything {
        words.push(text.clone());
        for separator in [" ", "\n", "\"", "'"] {
            words = words.iter().flat_map(|word| word.split(separator)).collect();
        }
        words.push(text.clone());
    }
    let has_parent = |path: &PartialString| path.split("/").iter().any(|name| name.as_exact() == Some(".."));
    words.into_iter().filter(move |path| path.starts_with(Gap::Repository) || has_parent(path))
}

impl Finder<'_> {
    fn body(&mut self, scope: &EvalScope<InModule<'_>>, body: &Body) {
        for attribute in &body.attributes {
            self.expression(scope, &attribute.value, Access::Required);
            self.argument(scope, attribute, body);
        }
        for block in &body.blocks {
            let iterator = if block.kind == "dynamic"
                && let Some(collection) = block.body.value("for_each")
            {
                let name = block.body.value("iterator").map_or_else(|| block.labels.concat(), Expression::address);
                let all = scope.evaluate(collection);
                let item =
                    AbstractValue::object([("key".to_owned(), all.any_key()), ("value".to_owned(), all.any_item())]);
                Some((name, item))
            } else {
                None
            };
            self.body(&scope.with_bindings(iterator), &block.body);
        }
    }

    fn argument(&mut self, scope: &EvalScope<InModule<'_>>, attribute: &Attribute, body: &Body) {
        let access = match (self.arguments, attribute.key.as_str()) {
            (None, _) | (_, "for_each" | "count" | "depends_on" | "excludes") => return,
            (_, "output_path") => Access::Written,
            (_, "filename") if self.address.starts_with("resource.local_") => Access::Written,
            (Some(Access::Mentioned), "source_dir") if body.value("excludes").is_none() => Access::Optional,
            (Some(access), _) => access,
        };
        let is_path = ["file", "path", "source"].iter().any(|word| attribute.key.contains(word));
        let (value, is_from_result) = self.modules.trace_results(|| scope.evaluate(&attribute.value));
        self.is_from_result = is_from_result;
        for text in value.nested_strings() {
            let is_credentials = || text.is_fixed() && looks_like_credentials(&text.fill_gaps("?"));
            match access {
                Access::Optional => self.add(&text.concat("/").concat(Gap::GlobPath), access, attribute.line),
                Access::Written => self.add(&text, access, attribute.line),
                _ if is_path && is_credentials() => self.add(&text, access, attribute.line),
                _ => outward_paths(&text).for_each(|path| self.add(&path, access, attribute.line)),
            }
        }
    }

    fn expression(&mut self, scope: &EvalScope<InModule<'_>>, expression: &Expression, mut access: Access) {
        let mut has_reads = false;
        expression.visit(&mut |part| has_reads |= matches!(part, Expression::Call(call) if reads(call)));
        let (mut inner, mut parts) = (None, expression.parts());
        match expression {
            _ if !has_reads => return,
            Expression::For(each) => {
                self.expression(scope, parts.remove(0), access);
                inner = Some(scope.for_any_iteration(each, &scope.evaluate(&each.collection)));
            }
            Expression::Conditional(all) => {
                let [condition, then, otherwise] = &**all;
                if let Some(flag) = scope.evaluate(condition).to_bool() {
                    parts = vec![condition, if flag { then } else { otherwise }];
                }
            }
            Expression::Call(call) if call.name.starts_with(PROVIDER_FUNCTION) => self.provider_call(scope, call),
            Expression::Call(call) if reads(call) => self.call(scope, call, access),
            Expression::Call(call) if matches!(call.name.as_str(), "try" | "can") => access = Access::Optional,
            _ => {}
        }
        parts.into_iter().for_each(|part| self.expression(inner.as_ref().unwrap_or(scope), part, access));
    }

    fn provider_call(&mut self, scope: &EvalScope<InModule<'_>>, call: &FunctionCall) {
        let function = call.name.rsplit("::").next().unwrap_or_default();
        let takes_path =
            function.split('_').any(|word| ["file", "dir", "path"].iter().any(|start| word.starts_with(start)));
        self.found.has_unpredictable_reads |= takes_path;

        let texts = call.arguments.iter().flat_map(|argument| scope.evaluate(argument).nested_strings());
        for path in texts.flat_map(|text| Vec::from_iter(outward_paths(&text))) {
            self.found.has_unpredictable_reads = true;
            self.add(&path, Access::Mentioned, call.line);
        }
    }

    fn call(&mut self, scope: &EvalScope<InModule<'_>>, call: &FunctionCall, access: Access) {
        let argument = |at: usize| match call.arguments.get(at) {
            Some(one) if !call.expands => scope.evaluate(one),
            _ => AbstractValue::unknown(),
        };
        let is_from_result = |at| self.modules.trace_results(|| argument(at)).1;
        self.is_from_result = is_from_result(0) || call.name == "fileset" && is_from_result(1);
        let (paths, access) = match call.name.as_str() {
            "fileset" => {
                let folder = |folder: &PartialString| {
                    AbstractValue::from_string(if folder.as_exact() == Some("") {
                        "./".into()
                    } else {
                        folder.concat("/")
                    })
                };
                let folders: AbstractValue = argument(0).possible_strings().iter().map(folder).collect();
                let patterns = CONCATENATION.concat([&folders, &argument(1)]);
                (patterns.possible_strings().iter().map(glob).collect(), Access::Optional)
            }
            "templatestring" => {
                for text in argument(0).possible_strings() {
                    self.template(scope, self.file.clone(), text.to_template().as_bytes(), call.line, access);
                }
                return;
            }
            "fileexists" => (argument(0), Access::Optional),
            _ => (argument(0), access),
        };
        let paths = paths.possible_strings();
        paths.iter().for_each(|path| self.add(path, access, call.line));
        if !(call.name == "templatefile" || call.name == "file" && self.renders_strings) {
            return;
        }
        // A template can read files too.
        let Files { tree, limits, .. } = self.modules.files;
        let names = argument(1).to_object();
        let names = names.entries().filter_map(|(name, value)| Some((name.as_exact()?.to_owned(), value.clone())));
        let scope = scope.with_bindings(names);
        let patterns = paths
            .iter()
            .filter(|path| !path.ends_with(Gap::Anything))
            .filter_map(|path| Pattern::of(path, &tree.planned, false));
        let listings = &self.modules.listings;
        for file in patterns.flat_map(|pattern| pattern.files(tree, listings)) {
            let text = tree.read_disk(&file, limits).unwrap_or_default();
            self.template(&scope, file, &text, 1, access);
        }
    }

    /// Finds the paths in a template that begins in this line of `file`.
    fn template(&mut self, scope: &EvalScope<InModule<'_>>, file: String, text: &[u8], line: usize, access: Access) {
        let Ok(template) = parse_template(text, line) else { return };
        if self.templates.len() < 4 && self.templates.insert(file.clone()) {
            let outer = std::mem::replace(&mut self.file, file);
            self.expression(scope, &template, access);
            self.templates.remove(&std::mem::replace(&mut self.file, outer));
        }
    }

    fn add(&mut self, path: &PartialString, access: Access, line: usize) {
        let written = path.fill_gaps("?");
        self.found.leaves_folder |= written.contains("../") && join("", &written).is_none();
        let place = || (self.file.clone(), line);
        let pattern = Pattern::of(path, &self.modules.files.tree.planned, access == Access::Optional);
        let is_computed = self.is_from_result && access <= Access::Required && path.has_any_gap(&[Gap::Anything]);
        let access = if is_computed { Access::Computed } else { access };
        let planned = &self.modules.files.tree.planned;
        self.found.has_unpredictable_reads |=
            is_computed && pattern.as_ref().is_some_and(|one| is_above(&one.base, planned));
        match pattern {
            Some(pattern) => self.found.paths.entry((pattern, access)).or_insert_with(place),
            None => {
                let names: Vec<PartialString> =
                    path.split("/").into_iter().take_while(PartialString::is_fixed).collect();
                let top = self.modules.files.tree.disk("");
                let known = PartialString::join(&names, "/").fill_gaps(&top.to_string_lossy());
                self.found.outside.entry((known, access)).or_insert_with(place)
            }
        };
    }
}
