//! Finds the rules that cannot work as they are written, whatever the plan. Rego itself takes most of them for rules that do not match.

use std::collections::BTreeSet;
use std::fmt;

use plangate_base::digest::Digest;
use plangate_findings::code;
use regorus::unstable::{Module, Ref, Span};
use serde::{Deserialize, Serialize};

use crate::fields::{self, MissingField, MissingFields};
use crate::functions;
use crate::graph::{Definition, RuleGraph, import_name, overlaps};
use crate::references::{ANY, Reference, Usage, path};
use crate::rule_set::RuleSet;

/// Why a rule cannot work. It has names from the rules, and nothing from a plan.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Defect {
    pub(crate) file: String,
    pub(crate) line: u32,
    pub(crate) problem: Problem,
    /// The digest of the rule's text without white space.
    rule: Digest,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Problem {
    UndefinedData(String),
    UnknownFunction(String),
    NotEvaluated(String, RuleSet),
    AmbiguousImport(String),
    /// The engine finds nothing for `[path, value] := walk(x)`, and reports no error.
    WalkAsValue,
    MissingField(MissingField),
}

impl Defect {
    fn new(place: &Span, rule: &Span, problem: Problem) -> Self {
        let rule = Digest::of(String::from_iter(rule.text().split_whitespace()).as_bytes());
        Self { file: place.source.file().clone(), line: place.line, problem, rule }
    }

    /// Whether both are the same defect of the same rule, wherever that stands.
    pub fn is_same_as(&self, other: &Self) -> bool {
        self.rule == other.rule
            && match (&self.problem, &other.problem) {
                (Problem::MissingField(one), Problem::MissingField(other)) => one.name == other.name,
                (one, other) => one == other,
            }
    }
}

impl fmt::Display for Defect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let problem = match &self.problem {
            Problem::MissingField(field) => return field.fmt(f),
            Problem::UndefinedData(name) => {
                format!("no module defines {}; plangate reads no data files, so define the value in Rego", code(name))
            }
            Problem::UnknownFunction(name) => format!("the function {} is not available to these rules", code(name)),
            Problem::NotEvaluated(name, set) => format!(
                "{} is never evaluated; only sets of `package main` such as `{} contains x if {{ ... }}` are, with the rules that they use",
                code(name),
                set.name()
            ),
            Problem::WalkAsValue => {
                "`walk` works only as a statement of its own; write `walk(x, [path, value])`".to_owned()
            }
            Problem::AmbiguousImport(name) => {
                format!("the package has two different imports named {}; rename one with `as`", code(name))
            }
        };
        write!(f, "{}:{}: {problem}", self.file, self.line)
    }
}

/// What is wrong with modules, and what may be.
#[derive(Debug, Clone, Default)]
pub(crate) struct Diagnostics {
    pub defects: BTreeSet<Defect>,
    /// For the author of the rules.
    pub doubts: BTreeSet<String>,
}

impl Diagnostics {
    pub(crate) fn new(modules: &[Ref<Module>], graph: &RuleGraph<'_>, set: RuleSet) -> Self {
        let mut found = Self::default();
        found.defects.extend(graph.replaced_imports.iter().map(|import| {
            let name = import_name(import).unwrap_or_default().to_owned();
            Defect::new(&import.span, &import.span, Problem::AmbiguousImport(name))
        }));

        let evaluated = graph.definitions.iter().filter(|one| one.is_reachable).flat_map(|one| &one.references);
        let replaced = Vec::from_iter(evaluated.filter(|one| one.usage == Usage::Replace).map(|one| &one.path[..]));
        for definition in graph.definitions.iter().filter(|one| one.is_reachable || !one.is_test()) {
            found.defects.extend(definition.references.iter().filter_map(|reference| {
                let problem = unresolved(reference, graph, &replaced, set)?;
                Some(Defect::new(reference.expr.span(), definition.rule.span(), problem))
            }));
            if !definition.is_reachable {
                found.add_unreachable(definition, set);
            }
        }

        if set == RuleSet::Deny {
            let is_input_replaced = replaced.iter().any(|path| path.first() == Some(&"input"));
            found.add_missing_fields(modules, graph, is_input_replaced);
        }
        found
    }

    fn add_unreachable(&mut self, definition: &Definition<'_>, set: RuleSet) {
        let span = definition.rule.span();
        let defect = Defect::new(span, span, Problem::NotEvaluated(to_name(&definition.path), set));
        if definition.is_named_as_denial() {
            self.defects.insert(defect);
        } else if definition.is_partial_set() || definition.path.contains(&"warn") {
            self.doubts.insert(defect.to_string());
        }
    }

    /// Covers what the analysis of `deny` does not follow: the other entry points, and the rules of other packages.
    fn add_missing_fields(&mut self, modules: &[Ref<Module>], graph: &RuleGraph<'_>, is_input_replaced: bool) {
        let mut seen = BTreeSet::from([("main", RuleSet::Deny.name())]);
        for definition in graph.definitions.iter().filter(|one| one.is_reachable) {
            let name = (fields::package(definition.module), fields::rule_name(definition.rule).unwrap_or_default());
            let is_in_main = name.0 == "main";
            let is_checked = if is_in_main {
                graph.entry_points.iter().any(|entry| entry.name == name.1)
            } else {
                !is_input_replaced
            };
            if !is_checked || !seen.insert(name) {
                continue;
            }

            let MissingFields { decisive, others } =
                match definition.is_partial_set() && (is_in_main || definition.is_named_as_denial()) {
                    true => MissingFields::of_set(modules, RuleSet::Deny, name),
                    false => MissingFields::of_value(modules, RuleSet::Deny, name),
                };
            let span = definition.rule.span();
            self.defects
                .extend(decisive.into_iter().map(|field| Defect::new(span, span, Problem::MissingField(field))));
            self.doubts.extend(others.iter().map(ToString::to_string));
        }
    }
}

/// `replaced` has the paths that a `with` gives a value.
fn unresolved(reference: &Reference<'_>, graph: &RuleGraph<'_>, replaced: &[&[&str]], set: RuleSet) -> Option<Problem> {
    let written = to_name(&path(reference.expr));
    match (reference.usage, reference.path.as_slice()) {
        (Usage::Replace, _) => None,
        (usage, ["walk"]) if usage != Usage::Statement(2) => Some(Problem::WalkAsValue),
        (Usage::Call | Usage::Statement(_), path) => {
            let is_defined = || graph.definitions.iter().any(|one| one.is_function() && one.path == path);
            (!functions::is_available(&written) && !is_defined()).then_some(Problem::UnknownFunction(written))
        }
        // The set `everyday` reads this table of an optional set, and so do the copies that workspaces have stored.
        (Usage::Read, ["data", "main", "module_defaults", ..]) if set == RuleSet::Accept => None,
        // The engine evaluates no package for these.
        (Usage::Read, path @ (["data"] | ["data", ANY, ..])) => Some(Problem::UndefinedData(to_name(path))),
        (Usage::Read, path @ ["data", ..]) => {
            let mut defined = graph.definitions.iter().map(|one| &one.path[..]).chain(replaced.iter().copied());
            (!defined.any(|known| overlaps(known, path))).then(|| Problem::UndefinedData(to_name(path)))
        }
        (Usage::Read, _) => None,
    }
}

fn to_name(path: &[&str]) -> String {
    path.join(".").replace(&format!(".{ANY}"), ANY)
}

#[cfg(test)]
mod tests;
