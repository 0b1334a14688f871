//! Rules 2, of release 0.2: encoded copies too, of the marked strings that look like secrets.

mod rating;

use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::document::PlanDocument;
use plangate_plan::path::{self, OwnedPathStep};
use plangate_plan::value::Value;

use crate::policy::RedactionPolicy;
use crate::rules::RedactionVersion;
use crate::search::encodings::{base64_patterns, hex_patterns, truncate, unescape, url_password};
use crate::search::patterns::{BLOCK_BYTES, PatternList, PatternSet};
use crate::search::{
    MAX_COMPARED_BYTES, MAX_ENCODED_BYTES, MIN_LONG_BYTES, SearchIndex, SecretSearch, add_plain_patterns,
};
use crate::set::SecretCause;
use crate::sources::marks::MarkVisitor;
use rating::{Naming, Secrecy, secrecy};

/// Base64 and hex of a shorter secret are too common.
const MIN_ENCODED_CHARS: usize = 5;
/// A line of this length without whitespace, such as one of a key, is also searched for alone.
const MIN_LINE_BYTES: usize = 24;

pub(super) fn build_search(plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> SecretSearch {
    let mut secrets = BTreeMap::new();
    let mut visitor = MarkVisitor::new(RedactionVersion::V2, policy, |owner, path, value, cause| {
        let outer = if cause == SecretCause::Withheld { Naming::Withheld } else { Naming::from_container(owner.name) };
        let naming = path::parse(path).iter().flatten().fold(outer, |naming, step| match step {
            OwnedPathStep::Key(key) => naming.inside(key),
            OwnedPathStep::Position(_) => naming,
        });
        rate_strings(value, naming, &mut secrets);
    });
    visitor.visit_plan(plan);

    let mut common = BTreeSet::new();
    let mut words = PatternList::default();
    let mut long = PatternList::default();
    for (text, rating) in secrets.iter().flat_map(|(text, rating)| with_parts(text.trim(), *rating)) {
        let plain = truncate(&text, MAX_COMPARED_BYTES);
        let spellings = unescape(plain).into_iter().chain([plain.to_owned()]);
        match rating {
            Secrecy::Ordinary => common.extend((!text.is_empty()).then(|| text.clone())),
            Secrecy::Delimited => spellings.for_each(|spelling| words.push(&spelling)),
            Secrecy::Anywhere => spellings.for_each(|spelling| add_plain_patterns(&spelling, &mut long)),
        }
        if rating != Secrecy::Ordinary && text.chars().count() >= MIN_ENCODED_CHARS {
            hex_patterns(truncate(&text, MAX_ENCODED_BYTES), &mut long);
            base64_patterns(truncate(&text, MAX_ENCODED_BYTES).as_bytes(), &mut long);
        }
    }

    let long = PatternSet::new(long, MIN_LONG_BYTES);
    let words = PatternSet::new(words, BLOCK_BYTES);
    SecretSearch::new(RedactionVersion::V2, SearchIndex { long, words, common, ..SearchIndex::default() })
}

fn rate_strings(value: &Value<'_>, naming: Naming, secrets: &mut BTreeMap<String, Secrecy>) {
    if let Some(text) = value.text() {
        let rating = secrets.entry(text.to_owned()).or_insert(Secrecy::Ordinary);
        *rating = secrecy(text.trim(), naming).max(*rating);
    }
    value.elements().iter().for_each(|item| rate_strings(item, naming, secrets));
    value.fields().iter().for_each(|(key, field)| rate_strings(field, naming.inside(key), secrets));
}

/// Yields a string, and those of its parts that are secrets on their own.
fn with_parts(text: &str, rating: Secrecy) -> impl Iterator<Item = (String, Secrecy)> {
    let password = url_password(text).map(|password| (password.to_string(), secrecy(&password, Naming::Secret)));
    let lines = text.lines().map(str::trim).filter(|line| {
        (MIN_LINE_BYTES..text.len()).contains(&line.len())
            && !line.contains(char::is_whitespace)
            && secrecy(line, Naming::Name) == Secrecy::Anywhere
    });
    lines.map(|line| (line.to_owned(), Secrecy::Anywhere)).chain(password).chain([(text.to_owned(), rating)])
}
