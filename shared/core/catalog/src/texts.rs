//! Where teams leave secrets without a mark: `texts.yaml`. Such a text is shown only in a harmless form.

use std::collections::HashSet;

use plangate_base::pattern::Pattern;
use serde::Deserialize;

/// The whole file.
#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Texts {
    /// The names of program settings, in any type and at any depth. A name also stands for those that end in it, as `header` does for
    /// `custom_header`. All that is below a setting belongs to it.
    pub settings: HashSet<String>,
    /// The names that are settings only in some types.
    pub settings_of: Vec<NamesOfTypes>,
    /// The names of the texts that identify a release, and so stay readable. They match as `settings` do.
    pub releases: HashSet<String>,
    /// The attributes of data sources that identify or describe an object, or that are computed from the arguments alone. Every other
    /// attribute of every data source counts as content from outside the reviewed files.
    pub metadata: Vec<PatternsOfTypes>,
}

/// Attributes or blocks of some types.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NamesOfTypes {
    pub types: Vec<Pattern>,
    pub names: Vec<String>,
}

/// Top-level attributes of some types.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PatternsOfTypes {
    pub types: Vec<Pattern>,
    pub names: Vec<Pattern>,
}

impl Texts {
    /// Whether `name` is that of a program setting in every type.
    pub fn is_setting(&self, name: &str) -> bool {
        has_ending(&self.settings, name)
    }

    /// The further names of settings in the type `kind`.
    pub fn settings_of(&self, kind: &str) -> Vec<&str> {
        let own = self.settings_of.iter().filter(|entry| has_type(&entry.types, kind));
        own.flat_map(|entry| &entry.names).map(String::as_str).collect()
    }

    /// Whether a text with this `name` is an image, a code hash or an object version.
    pub fn is_release(&self, name: &str) -> bool {
        has_ending(&self.releases, name)
    }

    /// The attributes of a data source of the type `kind` that have no content from outside.
    pub fn metadata_of(&self, kind: &str) -> Vec<&Pattern> {
        self.metadata.iter().filter(|entry| has_type(&entry.types, kind)).flat_map(|entry| &entry.names).collect()
    }
}

pub(crate) fn has_type(types: &[Pattern], kind: &str) -> bool {
    types.iter().any(|pattern| pattern.matches(kind))
}

/// Whether `names` has `name` or its last words. `imageTag` and `IMAGE_TAG` are `image_tag`.
fn has_ending(names: &HashSet<String>, name: &str) -> bool {
    let mut words = String::with_capacity(name.len());
    let mut previous = '_';
    for letter in name.chars() {
        if letter.is_uppercase() && previous.is_lowercase() {
            words.push('_');
        }
        words.push(letter.to_ascii_lowercase());
        previous = letter;
    }

    let endings = words.match_indices(['_', '.', '-']).filter_map(|(at, _)| words.get(at + 1..));
    endings.chain([words.as_str()]).any(|ending| names.contains(ending))
}
