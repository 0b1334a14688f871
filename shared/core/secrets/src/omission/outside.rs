//! The values from outside the reviewed files: the variables that a pipeline or a workspace passes, and what data sources return.

use std::collections::BTreeSet;
use std::ops::Range;

use aho_corasick::{AhoCorasick, MatchKind};
use plangate_base::types::VariableSource;
use plangate_plan::address::is_data_source;
use plangate_plan::document::PlanDocument;
use plangate_plan::value::Value;

use crate::harmless::{doubtful_words, is_harmless};
use crate::search::automata;
use crate::search::{MAX_COMPARED_BYTES, SecretSearch, SensitiveText, layers};

/// Documents can have documents, and those base64.
const MAX_DEPTH: usize = 4;

/// Those without a harmless form.
#[derive(Default)]
pub(super) struct OutsideValues {
    /// Each value, and the parts of it that a configuration can copy alone.
    pub(super) texts: BTreeSet<String>,
    /// Finds encoded copies too.
    pub(super) search: SecretSearch,
    /// Locates plain copies, in any letter case.
    finder: Option<AhoCorasick>,
}

impl OutsideValues {
    pub(super) fn new(values: &[Value<'_>], doubtful_words: impl Fn(&str) -> Vec<&str>) -> Self {
        let mut texts = BTreeSet::new();
        visit_texts(values, &mut |text| {
            let words = doubtful_words(text);
            texts.extend((!words.is_empty()).then(|| text.to_owned()));
            let fields = words.iter().flat_map(|word| word.split([':', '@', '/', '=', '&', '?', ',', '|']));
            let fields = fields.filter(|field| !doubtful_words(field).is_empty());
            texts.extend(words.iter().copied().chain(fields).map(str::to_owned));
        });
        if texts.is_empty() {
            return Self::default();
        }

        let short = Vec::from_iter(texts.iter().filter(|text| text.len() <= MAX_COMPARED_BYTES));
        let finder =
            automata::builder().match_kind(MatchKind::LeftmostLongest).ascii_case_insensitive(true).build(&short);
        let search = SecretSearch::from_texts(&Vec::from_iter(texts.iter().map(SensitiveText::new)));
        Self { finder: finder.ok(), search, texts }
    }

    pub(super) fn is_in(&self, text: &str) -> bool {
        self.finder.as_ref().is_some_and(|finder| finder.is_match(text)) || self.search.is_in(text)
    }

    pub(super) fn has_whole(&self, text: &str) -> bool {
        self.texts.contains(text.trim())
    }

    /// Locates the plain copies, in order.
    pub(super) fn find(&self, text: &str) -> Vec<Range<usize>> {
        self.finder.iter().flat_map(|finder| finder.find_iter(text)).map(|copy| copy.range()).collect()
    }
}

/// Lists the words without a harmless form in the variables and data sources of `plan`. The caller looks for them in tracked files.
pub fn outside_words(plan: &PlanDocument<'_>) -> BTreeSet<String> {
    let mut words = BTreeSet::new();
    visit_texts(&values(plan), &mut |text| words.extend(doubtful_words(text).map(str::to_owned)));
    words
}

/// Returns the values of the variables other than their defaults, and the contents of the data sources.
pub(super) fn values<'d>(plan: &PlanDocument<'d>) -> Vec<Value<'d>> {
    let recorded = plan.origin().into_iter().flat_map(|origin| &origin.variables);
    let from_files = recorded.filter(|variable| variable.source == VariableSource::Repository);
    let from_files = BTreeSet::from_iter(from_files.map(|variable| &variable.name));

    let mut variables = plan.sources().variables();
    variables.retain(|(name, value)| !from_files.contains(name) && !value.texts().all(is_harmless));
    let defaults = if variables.is_empty() { Vec::new() } else { plan.sources().defaults() };
    let defaults = BTreeSet::from_iter(defaults.iter().flat_map(Value::texts));
    let passed = variables.iter().flat_map(|(_, value)| value.leaves());
    let mut values =
        Vec::from_iter(passed.filter(|leaf| leaf.text().is_some_and(|text| !defaults.contains(text))).cloned());

    for object in plan.sources().stored.iter().filter(|object| is_data_source(&object.address)) {
        values.extend(contents(&object.kind, |is_content| object.change(is_content).before));
    }
    values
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
fn visit_texts(values: &[Value<'_>], visit: &mut dyn FnMut(&str)) {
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
    values.iter().flat_map(Value::texts).for_each(|text| descend(text, 0, visit));
}
