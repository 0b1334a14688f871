//! What the files of a configuration treat as secrets. Errors and predictions can have values that no plan has, so both ask this.
//!
//! ```text
//! `sensitive`, telling names, secret arguments, marks of a plan ── finder ── origins ──┬── sources ── error_texts
//!                                                                                      └── mark ───── predictions
//! ```

pub(crate) mod arguments;
mod finder;
mod named_parts;
mod origins;

use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::exact::{ExactValue, hole_number};
use plangate_plan::document::PlanDocument;

use crate::policy::RedactionPolicy;
use crate::search::{SecretSearch, SensitiveText};
use crate::set::exceptions::is_exempt;
use crate::set::parts::MIN_PART_BYTES;
use crate::set::vocabulary::{is_iam_grammar, is_iam_word};
use crate::sources::objects::{ScannedObject, resource_names};
use crate::taint::{Configuration, TaintSources};
use finder::Finder;
pub use named_parts::has_secret_part;
use origins::{Fields, IMAGE, VALUE_FROM};

/// The secrets of a configuration, each followed back to where it comes from. Its addresses have no instance keys.
#[derive(Default)]
pub struct DeclaredSecrets {
    /// The variables and outputs that are sensitive, ephemeral or workspace secrets.
    sensitive: BTreeSet<String>,
    /// What goes into a secret, or has the name of one.
    parts: BTreeMap<String, Fields>,
    /// The literals that count in a prediction, and the search for the long ones.
    literals: (BTreeSet<String>, SecretSearch),
    /// The names of the plan's resources, one in each line.
    resource_names: String,
    pub(crate) sources: TaintSources,
    /// The first and last lines of the arguments with a secret, by the addresses of their definitions.
    pub(crate) lines: BTreeMap<String, Vec<[usize; 2]>>,
    /// Every text that is written in a secret.
    pub(crate) texts: BTreeSet<String>,
}

impl DeclaredSecrets {
    /// Finds those of a configuration without a plan.
    pub(crate) fn new(configuration: &Configuration, policy: &RedactionPolicy) -> Self {
        Self::find(configuration, policy, None)
    }

    /// Also finds what goes into an attribute that `plan` marks, even an unknown one. `search` is that of the plan.
    pub fn from_plan(
        configuration: &Configuration,
        policy: &RedactionPolicy,
        plan: &PlanDocument<'_>,
        search: &SecretSearch,
    ) -> Self {
        let mut found = Self::find(configuration, policy, Some(plan));
        if !found.parts.is_empty() || !found.literals.0.is_empty() {
            let names = resource_names(&ScannedObject::from_plan(plan)).into_iter();
            found.resource_names = names.filter(|name| !search.is_in(name)).map(|name| name + "\n").collect();
        }

        let literals = BTreeSet::from_iter(found.literals.0.iter().filter(|text| !found.is_readable(text)).cloned());
        let long = literals.iter().filter(|text| text.len() >= MIN_PART_BYTES).map(SensitiveText::new);
        let search = SecretSearch::from_texts(&long.collect::<Vec<_>>());
        Self { literals: (literals, search), ..found }
    }

    fn find(configuration: &Configuration, policy: &RedactionPolicy, plan: Option<&PlanDocument<'_>>) -> Self {
        let Finder { origins, mut sensitive, mut containers, mut sources, mut lines, .. } =
            Finder::read(configuration, policy, plan);
        containers.retain(|address| !origins.is_switch(address));
        let found = origins.follow();
        sensitive.extend(configuration.secret_variables.iter().map(|name| format!("var.{name}")));

        let is_value = |address: &&String| matches!(address.rsplit('.').nth(1), Some("var" | "local" | "output"));
        for address in found.parts.keys().filter(is_value).chain(&containers).chain(&sensitive) {
            sources.add_value(address.clone());
            lines.entry(address.clone()).or_default().push([0, usize::MAX]);
        }
        let literals = (found.literals, SecretSearch::default());
        Self { sensitive, parts: found.parts, literals, sources, lines, texts: found.texts, ..Self::default() }
    }

    /// Whether a text has a secret that the files spell out.
    pub fn is_in(&self, text: &str) -> bool {
        self.literals.0.contains(text.trim()) || self.literals.1.is_in(text)
    }

    /// Marks the secrets in the value of the variable, local value, output or resource at `address`.
    pub fn mark(&self, address: &str, value: ExactValue) -> ExactValue {
        match self.parts.get(address) {
            _ if self.sensitive.contains(address) => value.secret_if(true),
            Some(fields) if fields.contains(&None) => self.mark_all(&value),
            Some(fields) => self.mark_fields(&value, fields),
            None => value,
        }
    }

    fn mark_fields(&self, value: &ExactValue, fields: &Fields) -> ExactValue {
        if value.is_secret() {
            return value.clone();
        }
        value.map_parts(|key, part| match key {
            Some(key) if fields.contains(&Some(key.to_owned())) => self.mark_all(part),
            _ => self.mark_fields(part, fields),
        })
    }

    /// As in a value that the engine marks, the keys are structure, and some texts are exempt.
    fn mark_all(&self, value: &ExactValue) -> ExactValue {
        match value.scalar() {
            Some(scalar) => value.clone().secret_if(!self.is_readable(&scalar.text)),
            None if value.is_secret() || value.as_map().is_some_and(|map| map.contains_key(VALUE_FROM)) => {
                value.clone()
            }
            None => value.map_parts(|key, part| if key == Some(IMAGE) { part.clone() } else { self.mark_all(part) }),
        }
    }

    /// Whether copies of `text` would stay readable if it were a part of a marked value.
    fn is_readable(&self, text: &str) -> bool {
        let known = text.replace(|character| hole_number(character).is_some(), "");
        is_exempt(&known)
            || (known != text && text.starts_with("arn:") && !text.contains(char::is_whitespace))
            || is_iam_grammar(text)
            || is_iam_word(text)
            || self.resource_names.contains(text)
    }
}
