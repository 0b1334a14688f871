//! What a unit uses from its repository.

use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::eval::{AbstractValue, normalize_nfc};
use serde_json::Value as Json;

use super::evaluation::clean;
use super::origin::doubt;
use super::unit::{Code, Unit};

impl Unit {
    /// The folder of its module, if that is in the repository.
    pub(crate) fn module(&self) -> Option<String> {
        let Code::Local(_, module) = self.code() else { return None };
        self.in_repository(&module)
    }

    /// The inputs whose values are known.
    pub(crate) fn known_inputs(&self) -> BTreeMap<String, Json> {
        let inputs = self.configuration.get("inputs").fields();
        inputs.into_iter().filter_map(|(name, input)| Some((name, input.to_json()?))).collect()
    }

    /// Why an input can be a secret, and what to declare if it is none.
    pub(crate) fn doubt_about(&self, input: &str) -> Option<String> {
        doubt(&self.configuration.get("inputs").get(input).all_origins(), Some(input), self.source.settings())
    }

    /// Whether it can have this input.
    pub(crate) fn can_give(&self, input: &str) -> bool {
        self.configuration.get("inputs").get(input).can_be_present()
    }

    /// The folders of the repository of which stacks generate it.
    pub(crate) fn stack_sources(&self) -> impl Iterator<Item = String> {
        self.found.stack_sources.iter().filter_map(|folder| self.in_repository(folder))
    }

    /// Whether it is known which block of a stack generates it, and from what.
    pub(crate) fn is_generated(&self) -> bool {
        self.found.generated.contains(&self.disk())
    }

    /// The files and folders that can change it, besides its own folder and its module. The empty path is all of the repository.
    pub(crate) fn used_paths(&self) -> BTreeSet<String> {
        let mut paths = &self.found.read | &self.found.stack_sources;
        if matches!(self.code(), Code::Unknown) || !self.found.refusals.is_empty() || self.refused_job().is_some() {
            paths.insert(self.source.top().to_owned());
        }
        let top = normalize_nfc(self.source.top().to_string_lossy().into_owned());
        let mut texts = Vec::new();
        for name in ["inputs", "generate", "terraform"] {
            let mut fields = self.configuration.get(name).fields();
            fields.retain(|field, _| (name, field.as_str()) != ("terraform", "source"));
            texts.extend(fields.values().flat_map(AbstractValue::nested_strings));
        }
        for rest in texts.iter().flat_map(|text| text.split(&top).into_iter().skip(1)) {
            let path = leading_path(rest.known_prefix());
            let is_cut = rest.as_exact().is_none() && path == rest.known_prefix();
            let path = if is_cut { path.rsplit_once('/').map_or("", |(folder, _)| folder) } else { path };
            paths.insert(clean(&self.source.top().join(path.trim_start_matches('/'))));
        }
        paths.iter().filter_map(|path| self.in_repository(path)).collect()
    }
}

/// The beginning of a text, as far as it looks like a path.
pub(super) fn leading_path(text: &str) -> &str {
    text.split(|letter: char| letter.is_whitespace() || letter.is_control() || "\"'\\,;:*?$".contains(letter))
        .next()
        .unwrap_or(text)
}
