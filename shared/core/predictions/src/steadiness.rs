//! Whether the arguments of a data source are the same in the apply as in the plan.
//!
//! The engine evaluates them again for a read at the apply. It compares the result with the plan only for managed resources. So
//! `actions = fileexists("/a") ? ["*"] : ["s3:GetObject"]` can show one policy and apply another.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::words::has_word;
use plangate_hcl::{Definition, Expression};

use crate::modules::{Modules, names_of};

/// The functions whose results depend on their arguments only.
const PURE_FUNCTIONS: &str = "abs alltrue anytrue base64decode base64encode base64sha256 basename can ceil chomp chunklist \
    cidrhost cidrnetmask cidrsubnet cidrsubnets coalesce coalescelist compact concat contains csvdecode dirname distinct element \
    endswith flatten floor format formatlist indent index join jsondecode jsonencode keys length lookup lower matchkeys max md5 \
    merge min nonsensitive one parseint range regex regexall replace reverse sensitive setintersection setproduct setsubtract \
    setunion sha1 sha256 slice sort split startswith strcontains strrev substr sum title tobool tolist tomap tonumber toset \
    tostring transpose trim trimprefix trimspace trimsuffix try upper urlencode values yamldecode yamlencode zipmap";

/// With this prefix, a thing is only which instances a resource or a module call has. The apply evaluates that again too.
const INSTANCES: &str = "instances of ";

/// A thing: the key of its module, and its name there.
type Thing = (String, String);

/// Whether an attribute of the block with an address stays as it is planned. `None` means whole objects.
pub(crate) type IsSettled<'m> = &'m dyn Fn(&str, Option<&str>) -> bool;

/// The search, with the results so far.
pub(crate) struct Steadiness<'m> {
    modules: &'m Modules,
    is_settled: IsSettled<'m>,
    known: BTreeMap<Thing, bool>,
}

impl<'m> Steadiness<'m> {
    pub(crate) const fn of(modules: &'m Modules, is_settled: IsSettled<'m>) -> Self {
        Self { modules, is_settled, known: BTreeMap::new() }
    }

    /// Whether nothing that can reach the thing `name` of a module reads a file, the environment or a value that the apply can change.
    pub(crate) fn is_steady(&mut self, module: &str, name: &str) -> bool {
        let start = (module.to_owned(), name.to_owned());
        let mut open = vec![start.clone()];
        let mut seen = BTreeSet::new();
        while let Some(thing) = open.pop() {
            let known = self.known.get(&thing).copied();
            if known == Some(true) || !seen.insert(thing.clone()) {
                continue;
            }
            if known == Some(false) || self.add_sources(&thing, &mut open).is_none() {
                self.known.insert(start, false);
                return false;
            }
        }
        self.known.extend(seen.into_iter().map(|thing| (thing, true)));
        true
    }

    /// Whether a resource or a module call has the same instances in the apply.
    pub(crate) fn has_steady_instances(&mut self, module: &str, block: &str) -> bool {
        self.is_steady(module, &format!("{INSTANCES}{block}"))
    }

    fn definition(&self, module: &str, name: &str) -> Option<&'m Definition> {
        self.modules.get(module)?.resolve(name)
    }

    /// Adds the things of which `thing` is made. `None` if it is not steady itself.
    fn add_sources(&self, (module, name): &Thing, open: &mut Vec<Thing>) -> Option<()> {
        let mut parts = Vec::new();
        if let Some(block) = name.strip_prefix(INSTANCES) {
            let block = self.definition(module, block)?;
            let enabled = block.nested("lifecycle").filter_map(|lifecycle| lifecycle.body.value("enabled"));
            for argument in ["count", "for_each"].iter().flat_map(|name| block.values(name)).chain(enabled) {
                argument.visit(&mut |part| parts.push(part));
            }
            return self.add_references(module, &parts, open);
        }
        let Some(variable) = name.strip_prefix("var.") else {
            for body in self.definition(module, name)?.blocks().map(|block| &block.body) {
                for attribute in body.attributes.iter().filter(|attribute| attribute.key != "depends_on") {
                    attribute.value.visit(&mut |part| parts.push(part));
                }
                for block in &body.blocks {
                    block.body.visit(&mut |part, _| parts.push(part));
                }
            }
            return self.add_references(module, &parts, open);
        };
        // The plan file has the variables of the top. Ephemeral ones cannot reach a data source.
        if module.is_empty() {
            return Some(());
        }
        let (caller, call) = module.rsplit_once('.').unwrap_or(("", module));
        let call = self.definition(caller, &format!("module.{call}"))?;
        for body in call.nested("_") {
            body.body.visit(&mut |part, _| parts.push(part));
        }
        for argument in call.values(variable).chain(call.values("for_each")) {
            argument.visit(&mut |part| parts.push(part));
        }
        self.add_references(caller, &parts, open)
    }

    /// `parts` are expressions, each followed by those in it.
    fn add_references(&self, module: &str, parts: &[&Expression], open: &mut Vec<Thing>) -> Option<()> {
        let mut is_root_of_traversal = false;
        for part in parts {
            if matches!(part, Expression::Call(call) if !is_pure(&call.name)) {
                return None;
            }
            let is_repeated = std::mem::replace(&mut is_root_of_traversal, matches!(part, Expression::Traversal(..)));
            if is_repeated && matches!(part, Expression::Variable(_)) {
                continue;
            }
            match names_of(part).as_deref() {
                Some([kind @ ("local" | "var"), name, ..]) => open.push((module.to_owned(), format!("{kind}.{name}"))),
                Some(["data", kind, name, ..]) => {
                    let block = format!("data.{kind}.{name}");
                    self.check_attribute(module, &block, part)?;
                    open.push((module.to_owned(), block));
                }
                Some(["module", call, rest @ ..]) => self.add_outputs(module, call, rest, open)?,
                Some(["terraform" | "tofu", "workspace", ..] | ["path", "module" | "root", ..]) => {}
                Some(
                    [
                        "data" | "ephemeral" | "local" | "module" | "path" | "resource" | "terraform" | "tofu" | "var",
                        ..,
                    ],
                ) => {
                    return None;
                }
                Some([kind, name, ..]) if self.definition(module, &format!("{kind}.{name}")).is_some() => {
                    self.check_attribute(module, &format!("{kind}.{name}"), part)?;
                    open.push((module.to_owned(), format!("{INSTANCES}{kind}.{name}")));
                }
                // A name of a loop. The collection of the loop is among the parts.
                _ => {}
            }
        }
        Some(())
    }

    /// Checks that `reference`, which begins with the name of `block`, reads an attribute that stays as it is planned.
    fn check_attribute(&self, module: &str, block: &str, reference: &Expression) -> Option<()> {
        let Expression::Traversal(_, keys, _) = reference else { return None };
        let position = block.matches('.').count() + usize::from(self.definition(module, block)?.is_repeated());
        let attribute = keys.get(position).and_then(|key| key.as_ref()?.as_str());
        let prefix: String =
            module.split('.').filter(|name| !name.is_empty()).map(|name| format!("module.{name}.")).collect();
        (self.is_settled)(&format!("{prefix}{block}"), attribute).then_some(())
    }

    /// Adds the outputs of the module `call` that a reference with these further names can read.
    fn add_outputs(&self, module: &str, call: &str, names: &[&str], open: &mut Vec<Thing>) -> Option<()> {
        let is_repeated = self.definition(module, &format!("module.{call}"))?.is_repeated();
        open.push((module.to_owned(), format!("{INSTANCES}module.{call}")));
        let inner = if module.is_empty() { call.to_owned() } else { format!("{module}.{call}") };
        let wanted = names.get(usize::from(is_repeated));
        for name in self.modules.get(&inner)?.definitions_of("output").map(Definition::label) {
            if wanted.is_none_or(|wanted| *wanted == name) {
                open.push((inner.clone(), format!("output.{name}")));
            }
        }
        Some(())
    }
}

pub(crate) fn is_pure(function: &str) -> bool {
    has_word(PURE_FUNCTIONS, function)
}
