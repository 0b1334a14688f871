//! Follows the module calls of a configuration, and finds the paths in all of its modules.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use crate::BundleError;
use crate::analysis::definitions::{Definitions, Files};
use crate::analysis::functions::glob;
use crate::analysis::pattern::Pattern;
use crate::analysis::possible::{ANY, DEEP, GAPS, Possible, Shape, TOP};
use crate::analysis::scope::{Instance, Modules, Scope};
use crate::configuration::check::{is_local, join, with_slashes};
use crate::configuration::manifest::Captured;
use crate::configuration::notes::ResolvedCall;
use crate::content::credentials::looks_like_credentials;
use crate::hcl::parser::parse_template;
use crate::hcl::syntax::{Attribute, Block, Body, Call, Expression};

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
    Written,
}

/// A file and a line.
pub(crate) type Place = (String, usize);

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
        let mut found = Self::default();
        let mut modules = Modules::new(files, given, Vec::new());
        let mut open = vec![(String::new(), files.tree.planned.clone(), None::<(usize, String)>)];
        while let Some((key, folder, caller)) = open.pop() {
            let number = modules.instances.len();
            if number >= files.limits.module_calls {
                found.error = Some(BundleError::TooManyModules { limit: files.limits.module_calls });
                break;
            }
            let definition =
                definitions.read(files, &folder).map_err(|error| found.error = Some(error)).unwrap_or_default();
            if let Some(parent) = caller.as_ref().and_then(|(parent, _)| modules.instances.get_mut(*parent)) {
                parent.called.insert(key.rsplit('.').next().unwrap_or_default().to_owned(), number);
            }
            let (own, called) = (Rc::clone(&definition), BTreeMap::new());
            modules.instances.push(Instance { folder: folder.clone(), definition: own, caller, called });
            for address in definition.blocks.keys() {
                let Some(name) = address.strip_prefix("module.") else { continue };
                let child = if key.is_empty() { name.to_owned() } else { format!("{key}.{name}") };
                let text = |name| modules.argument(number, address, name)?.exact().map(with_slashes);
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
                let is_computed =
                    |name| definition.argument(address, name).is_some_and(|value| value.as_str().is_none());
                if real.is_some() || is_computed("source") || is_computed("version") {
                    found
                        .calls
                        .insert(child.clone(), ResolvedCall { source, version: text("version"), folder: real.clone() });
                }
                open.extend(real.or(next).map(|next| (child, next, Some((number, address.clone())))));
            }
        }
        // Until now, the outputs of some modules were unknown.
        modules.known.take();
        let renders = |part: &Expression| matches!(part, Expression::Call(call) if call.name == "templatestring");
        let renders_strings = modules.instances.iter().any(|instance| instance.definition.find(renders).is_some());
        for (number, instance) in modules.instances.iter().enumerate() {
            for (address, blocks) in
                instance.definition.blocks.iter().filter(|(address, _)| !modules.is_switched_off(number, address))
            {
                let Some(scope) = modules.scope(number, address) else { continue };
                let is_absent = address.strip_prefix("module.").is_some_and(|name| !instance.called.contains_key(name));
                for (file, block) in blocks {
                    if block.kind == "provider" {
                        for (name, value) in identities(&modules, &scope, &block.body) {
                            found.identities.entry(((file.clone(), block.line), name)).or_default().insert(value);
                        }
                    }
                    let arguments = match block.kind.as_str() {
                        "module" if is_absent => Some(Access::Passed),
                        "module" | "locals" | "variable" | "output" | "terraform" => None,
                        _ => Some(Access::Mentioned),
                    };
                    let (file, templates) = (file.clone(), BTreeSet::new());
                    Finder { found: &mut found, files, file, address, arguments, templates, renders_strings }
                        .body(&scope, &block.body);
                }
            }
        }
        Self { modules: modules.instances, ..found }
    }
}

/// The profile and the last role of a provider block, unless they are certain to be unset.
fn identities(modules: &Modules<'_>, scope: &Scope<'_>, body: &Body) -> Vec<(&'static str, Option<String>)> {
    let is_dynamic = |block: &&Block| block.kind == "dynamic" && block.label() == Some("assume_role");
    let last = body.blocks.iter().rfind(|block| block.kind == "assume_role" || is_dynamic(block));
    // JSON and `awscc` have objects.
    let object = body.value("assume_role").map(|value| match value {
        Expression::Array(items) => items.last().unwrap_or(value),
        object => object,
    });
    let role = match (last, object) {
        (Some(block), _) if is_dynamic(&block) => Some(Possible::text(ANY)),
        (Some(block), _) => block.body.value("role_arn").map(|arn| scope.value(arn)),
        (None, object) => object.map(|object| modules.index(&scope.value(object), &Possible::text("role_arn"))),
    };
    let is_unset = |value: &Possible| matches!(value.only(), Some(Shape::Null)) || value.exact() == Some("");
    let public = |value: Possible| {
        let name = value.exact()?.to_owned();
        (!sensitive_texts(modules).any(|secret| name.contains(&secret))).then_some(name)
    };
    let both = [("profile", body.value("profile").map(|profile| scope.value(profile))), ("role_arn", role)];
    both.into_iter().filter_map(|(name, value)| Some((name, public(value.filter(|value| !is_unset(value))?)))).collect()
}

/// The texts in the sensitive variables of the root.
fn sensitive_texts<'m>(modules: &'m Modules<'_>) -> impl Iterator<Item = String> + 'm {
    let blocks = modules
        .instances
        .first()
        .into_iter()
        .flat_map(|root| root.definition.blocks.keys().map(move |key| (root, key)));
    let values = blocks.filter_map(|(root, address)| {
        root.definition.argument(address, "sensitive").filter(|flag| **flag != Expression::Bool(false))?;
        modules.scope(0, "")?.variable(address.strip_prefix("variable.")?)
    });
    values.flat_map(|value| value.all_texts()).filter(|text| !text.is_empty())
}

/// Finds the paths in one block.
struct Finder<'a> {
    found: &'a mut Analysis,
    files: Files<'a>,
    file: String,
    address: &'a str,
    /// What becomes of a path in an argument.
    arguments: Option<Access>,
    /// The templates around the current expression.
    templates: BTreeSet<String>,
    /// Whether any file can become a template, through `templatestring`.
    renders_strings: bool,
}

fn reads(call: &Call) -> bool {
    call.name.starts_with("file") || call.name.starts_with("template")
}

impl Finder<'_> {
    fn body(&mut self, scope: &Scope<'_>, body: &Body) {
        for attribute in &body.attributes {
            self.expression(scope, &attribute.value, Access::Required);
            self.argument(scope, attribute, body);
        }
        for block in &body.blocks {
            let iterator = block.body.value("for_each").filter(|_| block.kind == "dynamic").map(|collection| {
                let name = block.body.value("iterator").map_or_else(|| block.labels.concat(), Expression::address);
                let all = scope.value(collection);
                (name, Possible::map([(Possible::text("key"), all.keys()), (Possible::text("value"), all.items())]))
            });
            self.body(&scope.with(iterator), &block.body);
        }
    }

    fn argument(&mut self, scope: &Scope<'_>, attribute: &Attribute, body: &Body) {
        let access = match (self.arguments, attribute.key.as_str()) {
            (None, _) | (_, "for_each" | "count" | "depends_on" | "excludes") => return,
            (_, "output_path") => Access::Written,
            (_, "filename") if self.address.starts_with("resource.local_") => Access::Written,
            (Some(Access::Mentioned), "source_dir") if body.value("excludes").is_none() => Access::Optional,
            (Some(access), _) => access,
        };
        let is_path = ["file", "path", "source"].iter().any(|word| attribute.key.contains(word));
        for text in scope.value(&attribute.value).all_texts() {
            let leaves = |path: &&str| path.starts_with(TOP) || path.split('/').any(|name| name == "..");
            match access {
                Access::Optional => self.add(&format!("{text}/{DEEP}"), access, attribute.line),
                Access::Written => self.add(&text, access, attribute.line),
                _ if is_path && looks_like_credentials(&text) && !text.contains(GAPS) => {
                    self.add(&text, access, attribute.line)
                }
                // It can also be a command.
                _ => {
                    let paths = text.split([' ', '\n', '"', '\'']).chain([text.as_str()]).filter(leaves);
                    paths.for_each(|path| self.add(path, access, attribute.line));
                }
            }
        }
    }

    fn expression(&mut self, scope: &Scope<'_>, expression: &Expression, mut access: Access) {
        let mut has_reads = false;
        expression.visit(&mut |part| has_reads |= matches!(part, Expression::Call(call) if reads(call)));
        let (mut inner, mut parts) = (None, expression.parts());
        match expression {
            _ if !has_reads => return,
            Expression::For(each) => {
                self.expression(scope, parts.remove(0), access);
                inner = Some(scope.in_loop(each));
            }
            Expression::Conditional(all) => parts = all.iter().take(1).chain(scope.branches(all)).collect(),
            Expression::Call(call) if reads(call) => self.call(scope, call, access),
            Expression::Call(call) if matches!(call.name.as_str(), "try" | "can") => access = Access::Optional,
            _ => {}
        }
        parts.into_iter().for_each(|part| self.expression(inner.as_ref().unwrap_or(scope), part, access));
    }

    fn call(&mut self, scope: &Scope<'_>, call: &Call, access: Access) {
        let argument = |at: usize| {
            call.arguments.get(at).filter(|_| !call.expands).map_or_else(|| Possible::text(ANY), |one| scope.value(one))
        };
        let (paths, access) = match call.name.as_str() {
            "fileset" => {
                let folder = |folder: &str| {
                    Possible::text(if folder.is_empty() { "./".to_owned() } else { format!("{folder}/") })
                };
                let folders: Possible = argument(0).texts().map(folder).collect();
                (folders.followed_by(&argument(1)).texts().map(glob).collect(), Access::Optional)
            }
            "templatestring" => {
                let file = self.file.clone();
                return argument(0)
                    .texts()
                    .for_each(|text| self.template(scope, file.clone(), text.as_bytes(), call.line, access));
            }
            "fileexists" => (argument(0), Access::Optional),
            _ => (argument(0), access),
        };
        paths.texts().for_each(|path| self.add(path, access, call.line));
        if !(call.name == "templatefile" || call.name == "file" && self.renders_strings) {
            return;
        }
        // A template can read files too.
        let Files { tree, limits, .. } = self.files;
        let names = Possible::map(argument(1).entries())
            .entries()
            .into_iter()
            .filter_map(|(name, value)| Some((name.exact()?.to_owned(), value)));
        let scope = scope.with(names);
        let patterns = paths
            .texts()
            .filter(|path| !path.ends_with(ANY))
            .filter_map(|path| Pattern::of(path, &tree.planned, false));
        for file in patterns.flat_map(|pattern| pattern.files(tree)) {
            let text = tree.read_disk(&file, limits).unwrap_or_default();
            self.template(&scope, file, &text, 1, access);
        }
    }

    /// Finds the paths in a template that begins in this line of `file`.
    fn template(&mut self, scope: &Scope<'_>, file: String, text: &[u8], line: usize, access: Access) {
        let Ok(template) = parse_template(text, line) else { return };
        if self.templates.len() < 4 && self.templates.insert(file.clone()) {
            let outer = std::mem::replace(&mut self.file, file);
            self.expression(scope, &template, access);
            self.templates.remove(&std::mem::replace(&mut self.file, outer));
        }
    }

    fn add(&mut self, path: &str, access: Access, line: usize) {
        self.found.leaves_folder |= path.contains("../") && join("", path).is_none();
        let place = || (self.file.clone(), line);
        match Pattern::of(path, &self.files.tree.planned, access == Access::Optional) {
            Some(pattern) => self.found.paths.entry((pattern, access)).or_insert_with(place),
            None => {
                let known: Vec<&str> = path.split('/').take_while(|name| !name.contains(GAPS)).collect();
                let known = known.join("/").replace(TOP, &self.files.tree.disk("").to_string_lossy());
                self.found.outside.entry((known, access)).or_insert_with(place)
            }
        };
    }
}
