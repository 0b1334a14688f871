//! The texts that stay readable although they look like keys. What a plan shows in one place, it shows in all.

use plangate_base::hashing::HashSet;
use plangate_plan::address::is_data_source;
use plangate_plan::document::{PlanDocument, TextOrigins};
use plangate_plan::value::Value;

use super::outside;
use crate::harmless::runs;
use crate::policy::RedactionPolicy;

/// Git shortens a commit to this length.
const MIN_COMMIT_BYTES: usize = 7;
const UUID_GROUPS: [usize; 5] = [8, 4, 4, 4, 12];

#[derive(Default)]
pub(super) struct Readable {
    texts: HashSet<String>,
    /// Their runs of letters and digits, which can stand in any word.
    runs: HashSet<String>,
}

impl Readable {
    pub(super) fn from_plan(plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> Self {
        let changes = plan.planned().rows.iter().filter(|row| !row.is_unchanged()).map(|row| row.change());
        let read = plan.sources().stored.iter().filter(|object| is_data_source(&object.address));
        let read = read.filter(|object| object.kind.starts_with("aws_ecs_"));
        let read =
            read.flat_map(|object| outside::contents(&object.kind, |is_content| object.change(is_content).before));
        let sides = changes.flat_map(|change| change.before.into_iter().chain(change.after));

        let mut readable = Self::new(sides.chain(read), plan.text_origins());
        plan.sources().variables().iter().for_each(|(name, value)| readable.add_releases(name, value));
        let declared = policy.public_values.iter().map(String::as_str);
        declared.chain(uuids(plan.sources().configuration())).for_each(|text| readable.add(text));
        readable
    }

    /// Collects the images, code hashes and object versions of `values`, and what their `origins` make public.
    pub(super) fn new<'d>(values: impl Iterator<Item = Value<'d>>, origins: &TextOrigins) -> Self {
        let mut readable = Self::default();
        values.for_each(|value| readable.add_releases("", &value));

        let literals = origins.committed.iter().flat_map(|word| uuids(word));
        let commits =
            origins.commits.iter().flat_map(|id| (MIN_COMMIT_BYTES..=id.len()).filter_map(|end| id.get(..end)));
        origins.public.iter().map(String::as_str).chain(literals).chain(commits).for_each(|text| readable.add(text));
        readable
    }

    pub(super) fn has_text(&self, text: &str) -> bool {
        self.texts.contains(text.trim())
    }

    pub(super) fn has_run(&self, run: &str) -> bool {
        self.runs.contains(run)
    }

    fn add(&mut self, text: &str) {
        if self.texts.insert(text.trim().to_owned()) {
            self.runs.extend(runs(text).map(str::to_owned));
        }
    }

    fn add_releases(&mut self, name: &str, value: &Value<'_>) {
        // In a list of settings, the field `name` names the field `value`.
        let own_name = value.field("name").and_then(Value::text);
        for (key, field) in value.fields() {
            self.add_releases(if key == "value" { own_name.unwrap_or(key) } else { key }, field);
        }
        value.elements().iter().for_each(|item| self.add_releases(name, item));

        let Some(text) = value.text().filter(|text| text.len() >= MIN_COMMIT_BYTES) else { return };
        if let Some(document) = Value::of_document(text) {
            return self.add_releases("", &document);
        }
        if !text.contains(char::is_whitespace) {
            return self.add_release(name, text);
        }
        for (name, text) in text.lines().filter_map(|line| line.split_once([':', '='])) {
            let name = name.split_whitespace().next_back().unwrap_or_default();
            self.add_release(name.trim_matches(['"', '\'']), text.split_whitespace().next().unwrap_or_default());
        }
    }

    fn add_release(&mut self, name: &str, text: &str) {
        // An `IMAGE` can also be the URL of a picture.
        if plangate_catalog::texts().is_release(name) && !text.contains("://") {
            self.add(text);
        }
    }
}

/// Iterates over the UUIDs in `text`.
pub(crate) fn uuids(text: &str) -> impl Iterator<Item = &str> {
    let candidates = text.split(|c: char| !c.is_ascii_hexdigit() && c != '-');
    candidates.filter(|candidate| candidate.split('-').map(str::len).eq(UUID_GROUPS))
}
