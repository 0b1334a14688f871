//! The dependency graph of Rego modules: which sets plangate evaluates, and which other rules those use.

use std::collections::{BTreeMap, BTreeSet};

use plangate_policy::RuleEffect;
use regorus::unstable::{Expr, Import, Module, Ref, Rule, RuleHead, Span};

use crate::references::{self, ANY, Reference, Usage, head, path};
use crate::rule_set::RuleSet;

/// One definition of a rule or a function.
pub(crate) struct Definition<'m> {
    pub module: &'m Module,
    pub rule: &'m Rule,
    /// Its path from `data`.
    pub path: Vec<&'m str>,
    /// A reference to an import or to a rule of the same package has its whole path.
    pub references: Vec<Reference<'m>>,
    /// Whether it is an entry point, or one depends on it.
    pub is_reachable: bool,
}

/// A set in `package main` that plangate evaluates.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct EntryPoint {
    pub name: String,
    /// Whether a rule reads it, so that it has a purpose even if its value is no set.
    pub is_read: bool,
}

pub(crate) struct RuleGraph<'m> {
    pub definitions: Vec<Definition<'m>>,
    /// Sorted by name, so `deny` is first and the warnings are last.
    pub entry_points: BTreeSet<EntryPoint>,
    /// The imports that another of the same name replaces. Unlike OPA, the engine shares imports among the files of a package.
    pub replaced_imports: Vec<&'m Import>,
}

/// Whether one path can lead into the other.
pub(crate) fn overlaps(one: &[&str], other: &[&str]) -> bool {
    one.iter().zip(other).all(|(one, other)| one == other || *one == ANY || *other == ANY)
}

/// The name under which an import is used.
pub(crate) fn import_name(import: &Import) -> Option<&str> {
    import.r#as.as_ref().map(Span::text).or_else(|| path(&import.refr).pop())
}

fn package_path(module: &Module) -> Vec<&str> {
    [vec!["data"], path(&module.package.refr)].concat()
}

impl<'m> RuleGraph<'m> {
    pub(crate) fn new(modules: &'m [Ref<Module>], set: RuleSet) -> Self {
        let mut imports = BTreeMap::new();
        let mut replaced_imports = Vec::new();
        let mut rule_names = BTreeSet::new();
        for module in modules {
            let package = package_path(module);
            for import in &module.imports {
                let former = imports.insert((package.clone(), import_name(import)), import);
                replaced_imports.extend(former.filter(|former| path(&former.refr) != path(&import.refr)));
            }
            rule_names.extend(module.policy.iter().map(|rule| (package.clone(), path(head(rule)).first().copied())));
        }

        let mut definitions = Vec::new();
        for module in modules {
            let package = package_path(module);
            for rule in &module.policy {
                let mut references = references::in_rule(rule);
                for reference in &mut references {
                    let name = (package.clone(), reference.path.first().copied());
                    if rule_names.contains(&name) {
                        reference.path.splice(..0, name.0);
                    } else if let Some(import) = imports.get(&name) {
                        reference.path.splice(..1, path(&import.refr));
                    }
                }
                let path = [package.clone(), path(head(rule))].concat();
                definitions.push(Definition { module, rule, path, references, is_reachable: false });
            }
        }

        let entry_points = definitions.iter().filter_map(|one| one.to_entry_point(set, &definitions)).collect();
        let mut graph = Self { definitions, entry_points, replaced_imports };
        graph.mark_reachable();
        graph
    }

    fn mark_reachable(&mut self) {
        let mut worklist = Vec::from_iter(self.entry_points.iter().map(|entry| vec!["data", "main", &entry.name]));
        while let Some(path) = worklist.pop() {
            for definition in self.definitions.iter_mut().filter(|one| !one.is_reachable && overlaps(&one.path, &path))
            {
                definition.is_reachable = true;
                worklist.extend(definition.dependencies().cloned());
            }
        }
    }
}

impl<'m> Definition<'m> {
    pub(crate) const fn is_function(&self) -> bool {
        match self.rule {
            Rule::Spec { head, .. } => matches!(head, RuleHead::Func { .. }),
            Rule::Default { args, .. } => !args.is_empty(),
        }
    }

    /// Whether it is written as `NAME contains x`.
    pub(crate) const fn is_partial_set(&self) -> bool {
        matches!(self.rule, Rule::Spec { head: RuleHead::Set { .. }, .. })
    }

    pub(crate) fn is_named_as_denial(&self) -> bool {
        !self.is_function()
            && path(head(self.rule)).iter().any(|name| RuleEffect::from_name(name) == Some(RuleEffect::Deny))
    }

    /// Whether it is a unit test for `conftest verify`.
    pub(crate) fn is_test(&self) -> bool {
        path(head(self.rule)).first().is_some_and(|name| name.starts_with("test_"))
    }

    fn dependencies(&self) -> impl Iterator<Item = &Vec<&'m str>> {
        let used = self.references.iter().filter(|one| one.usage != Usage::Replace);
        used.map(|one| &one.path).filter(|path| path.first() == Some(&"data"))
    }

    fn to_entry_point(&self, set: RuleSet, all: &[Self]) -> Option<EntryPoint> {
        let ["data", "main", name, rest @ ..] = self.path.as_slice() else { return None };
        if path(&self.module.package.refr) != ["main"] {
            return None;
        }
        if *name == set.name() {
            return Some(EntryPoint { name: (*name).to_owned(), is_read: false });
        }
        if set == RuleSet::Accept || !rest.is_empty() || RuleEffect::from_name(name).is_none() {
            return None;
        }

        let is_read =
            all.iter().filter(|one| !one.is_test()).flat_map(Self::dependencies).any(|path| overlaps(path, &self.path));
        let may_have_results = match self.rule {
            Rule::Spec { head: RuleHead::Compr { assign: Some(assign), .. }, .. } => match *assign.value {
                Expr::Bool { .. } | Expr::Number { .. } | Expr::String { .. } | Expr::Object { .. } => false,
                // A constant such as `deny_list := ["a"]` is a setting of the rule that reads it.
                _ => !(is_read && self.references.is_empty()),
            },
            _ => self.is_partial_set(),
        };
        may_have_results.then(|| EntryPoint { name: (*name).to_owned(), is_read })
    }
}
