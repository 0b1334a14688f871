//! The rule sets that plangate ships, and the rules that a reviewer has in all.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::coded_enum;
use plangate_base::digest::Digest;
use plangate_policy::CustomRules;
use schemars::JsonSchema;

coded_enum! {
    /// A built-in rule set for the automated reviewer. See docs/guides/rule-sets.md.
    #[derive(JsonSchema)]
    #[schemars(inline)]
    pub enum NamedSet {
        /// Describing tags, descriptions and small steps of scaling.
        Basic = "basic",
        /// The same, and new alarms, queues and the like, bounded increases and tuning.
        Everyday = "everyday",
        /// Another tag of the same image, or new code of a function. This trusts everybody who can push it.
        Releases = "releases",
        /// All of `everyday`, and the harmless defaults and helper resources of public modules.
        ModuleDefaults = "module-defaults",
    }
}

/// The rules of `releases`, which accept something that they cannot read.
pub const RELEASE_RULES: [&str; 2] = ["release-code", "release-image"];

/// A Rego module, with its file name.
type Module = (&'static str, &'static str);

// Release 0.3 prints this name in `reviewer rules --json`.
const BASIC: Module = ("default.rego", include_str!("rule_sets/basic.rego"));
const CREATIONS: Module = ("everyday_creations.rego", include_str!("rule_sets/everyday_creations.rego"));
const UPDATES: Module = ("everyday_updates.rego", include_str!("rule_sets/everyday_updates.rego"));
const MODULE_DEFAULTS: Module = ("module_defaults.rego", include_str!("rule_sets/module_defaults.rego"));
const RELEASES: Module = ("releases.rego", include_str!("rule_sets/releases.rego"));
const REVISIONS: Module = ("revisions.rego", include_str!("rule_sets/revisions.rego"));

impl NamedSet {
    const fn modules(self) -> &'static [Module] {
        match self {
            Self::Basic => &[BASIC],
            Self::Everyday => &[BASIC, CREATIONS, UPDATES, REVISIONS],
            Self::ModuleDefaults => &[MODULE_DEFAULTS],
            Self::Releases => &[RELEASES, REVISIONS],
        }
    }
}

/// The rules of the reviewer `rules`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReviewRules {
    sets: BTreeSet<NamedSet>,
    own: BTreeMap<String, String>,
}

impl Default for ReviewRules {
    fn default() -> Self {
        Self::new(&[], &BTreeMap::new())
    }
}

impl ReviewRules {
    /// The sets and the workspace's own modules. With neither, the set `basic`.
    pub fn new(sets: &[NamedSet], own: &BTreeMap<String, String>) -> Self {
        let mut sets: BTreeSet<NamedSet> = sets.iter().copied().collect();
        if sets.contains(&NamedSet::ModuleDefaults) {
            sets.insert(NamedSet::Everyday);
        }
        if sets.contains(&NamedSet::Everyday) || sets.is_empty() && own.is_empty() {
            sets.insert(NamedSet::Basic);
        }
        Self { sets, own: own.clone() }
    }

    /// The rules that decide which changes are routine: these sets, or `module-defaults` without any.
    pub fn for_routine(sets: &[NamedSet]) -> Self {
        Self::new(if sets.is_empty() { &[NamedSet::ModuleDefaults] } else { sets }, &BTreeMap::new())
    }

    /// What is evaluated. Own modules are a program of their own, so their names cannot change the meaning of a set.
    pub fn programs(&self) -> Vec<CustomRules> {
        let modules = self.sets.iter().flat_map(|set| set.modules());
        let of_sets = modules.map(|(name, text)| ((*name).to_owned(), (*text).to_owned())).collect();
        let programs = [of_sets, self.own.clone()].map(|modules| CustomRules { modules });
        programs.into_iter().filter(|program| !program.modules.is_empty()).collect()
    }

    /// Whether the sets name a resource type. They accept no creation or deletion of any other.
    pub fn sets_name(&self, kind: &str) -> bool {
        let literal = format!("\"{kind}\"");
        self.sets.iter().flat_map(|set| set.modules()).any(|(_, text)| text.contains(&literal))
    }

    /// Whether one of the [`programs`](Self::programs) is that of the workspace's own modules.
    pub fn is_own(&self, program: &CustomRules) -> bool {
        program.modules == self.own
    }

    /// The digest that the record of a review names.
    pub fn digest(&self) -> Digest {
        let digests: Vec<Digest> = self.programs().iter().map(CustomRules::digest).collect();
        match digests.as_slice() {
            [only] => *only,
            several => Digest::of(several.iter().map(Digest::to_string).collect::<String>().as_bytes()),
        }
    }

    /// The sets that `before` does not have.
    pub fn sets_beyond<'a>(&'a self, before: &'a Self) -> impl Iterator<Item = NamedSet> + 'a {
        self.sets.difference(&before.sets).copied()
    }

    /// Whether there are own modules, and not those of `before`.
    pub fn has_other_modules(&self, before: &Self) -> bool {
        !self.own.is_empty() && self.own != before.own
    }
}

/// The modules as one file, which a workspace can use as its own.
pub fn as_one_module(program: &CustomRules) -> String {
    let mut texts = program.modules.values();
    let mut whole = texts.next().cloned().unwrap_or_default();
    for text in texts {
        whole.push('\n');
        whole.push_str(&text.replacen("package main\n", "", 1));
    }
    whole
}
