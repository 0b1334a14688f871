//! The values from outside the reviewed files: the variables that a pipeline or a workspace passes, and what data sources return.

use std::collections::BTreeSet;
use std::ops::Range;

use plangate_base::types::VariableSource;
use plangate_plan::address::is_data_source;
use plangate_plan::document::PlanDocument;
use plangate_plan::value::Value;

use crate::harmless::{doubtful_words, is_harmless};
use crate::search::patterns::{BLOCK_BYTES, PatternSet};
use crate::search::{MAX_COMPARED_BYTES, SecretSearch, SensitiveText, layers};

/// Documents can have documents, and those base64.
const MAX_DEPTH: usize = 4;

/// Those without a harmless form.
#[derive(Default)]
pub(super) struct OutsideValues {
    /// Each value, and the parts of it that a configuration can copy alone. They are sorted.
    pub(super) texts: Vec<SensitiveText>,
    /// Finds encoded copies too.
    pub(super) search: SecretSearch,
    /// Locates plain copies in a text that is in lower case.
    lower_case: PatternSet,
}

impl OutsideValues {
    pub(super) fn new<'d>(values: impl Iterator<Item = Value<'d>>, doubtful_words: impl Fn(&str) -> Vec<&str>) -> Self {
        let mut texts = Vec::new();
        visit_texts(values, &mut |text| {
            let words = doubtful_words(text);
            if words.is_empty() {
                return;
            }

            let fields = words.iter().flat_map(|word| word.split([':', '@', '/', '=', '&', '?', ',', '|']));
            let fields = fields.filter(|field| field.len() < text.len() && !doubtful_words(field).is_empty());
            let parts = words.iter().copied().filter(|word| word.len() < text.len()).chain(fields);
            texts.extend(parts.chain([text]).map(SensitiveText::new));
        });
        texts.sort_unstable();
        texts.dedup();

        let short = texts.iter().filter(|one| one.text.len() <= MAX_COMPARED_BYTES);
        let lower_case = PatternSet::new(short.map(|one| one.text.to_ascii_lowercase()).collect(), BLOCK_BYTES);
        Self { lower_case, search: SecretSearch::from_texts(&texts), texts }
    }

    pub(super) fn is_in(&self, text: &str) -> bool {
        !self.texts.is_empty() && (self.lower_case.is_in(&text.to_ascii_lowercase()) || self.search.is_in(text))
    }

    pub(super) fn has_whole(&self, text: &str) -> bool {
        self.texts.binary_search_by_key(&text.trim(), |one| &one.text).is_ok()
    }

    /// Locates the plain copies, in order and in any letter case. Copies that overlap are one.
    pub(super) fn find(&self, text: &str) -> Vec<Range<usize>> {
        let text = text.to_ascii_lowercase();
        let mut copies: Vec<Range<usize>> = Vec::new();
        for copy in self.lower_case.find_iter(text.as_bytes()).filter_map(|mut at_one_place| at_one_place.next()) {
            match copies.last_mut() {
                Some(last) if copy.start < last.end => last.end = last.end.max(copy.end),
                _ => copies.push(copy),
            }
        }
        copies
    }
}

/// Lists the words without a harmless form in the variables and data sources of `plan`. The caller looks for them in tracked files.
pub fn outside_words(plan: &PlanDocument<'_>) -> BTreeSet<String> {
    let mut words = BTreeSet::new();
    visit_texts(values(plan), &mut |text| words.extend(doubtful_words(text).map(str::to_owned)));
    words
}

/// Iterates over the values of the variables other than their defaults, and over the contents of the data sources. Those can be most
/// of a plan, so only one is parsed at a time.
pub(super) fn values<'d>(plan: &PlanDocument<'d>) -> impl Iterator<Item = Value<'d>> {
    let recorded = plan.origin().into_iter().flat_map(|origin| &origin.variables);
    let from_files = recorded.filter(|variable| variable.source == VariableSource::Repository);
    let from_files = BTreeSet::from_iter(from_files.map(|variable| &variable.name));

    let mut variables = plan.sources().variables();
    variables.retain(|(name, value)| !from_files.contains(name) && !value.texts().all(is_harmless));
    let defaults = if variables.is_empty() { Vec::new() } else { plan.sources().defaults() };
    let defaults = BTreeSet::from_iter(defaults.iter().flat_map(Value::texts));
    let passed = variables.iter().flat_map(|(_, value)| value.leaves());
    let passed: Vec<_> =
        passed.filter(|leaf| leaf.text().is_some_and(|text| !defaults.contains(text))).cloned().collect();

    let read = plan.sources().stored.iter().filter(|object| is_data_source(&object.address));
    let read = read.flat_map(|object| contents(&object.kind, |is_content| object.change(is_content).before));
    passed.into_iter().chain(read)
}

/// Returns what a data source of the type `kind` has read: all but its metadata. `attributes` can leave out the others.
pub(super) fn contents<'d>(
    kind: &str,
    attributes: impl FnOnce(&dyn Fn(&str) -> bool) -> Option<Value<'d>>,
) -> Vec<Value<'d>> {
    let metadata = plangate_catalog::texts().metadata_of(kind);
    let is_content = |name: &str| !metadata.iter().any(|pattern| pattern.matches(name));
    let Some(attributes) = attributes(&is_content) else { return Vec::new() };
    attributes.fields().iter().filter(|(name, _)| is_content(name)).map(|(_, value)| value.clone()).collect()
}

/// Visits each text, and those that `jsondecode` and `base64decode` get from it.
fn visit_texts<'d>(values: impl Iterator<Item = Value<'d>>, visit: &mut dyn FnMut(&str)) {
    fn descend(text: &str, depth: usize, visit: &mut dyn FnMut(&str)) {
        let text = text.trim();
        visit(text);
        if depth == MAX_DEPTH {
            return;
        }
        if let Some(document) = Value::of_document(text) {
            document.texts().for_each(|text| descend(text, depth + 1, visit));
        } else if let Some(decoded) = layers::decode_whole(text) {
            descend(&decoded, depth + 1, visit);
        }
    }
    values.for_each(|value| value.texts().for_each(|text| descend(text, 0, visit)));
}
