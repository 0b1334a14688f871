//! Rules 1, of release 0.1: plain and JSON-escaped copies of marked strings.

use std::collections::BTreeSet;

use plangate_plan::document::PlanDocument;
use plangate_plan::value::Value;

use crate::policy::RedactionPolicy;
use crate::rules::RedactionVersion;
use crate::search::encodings::truncate;
use crate::search::patterns::{PatternList, PatternSet};
use crate::search::{MAX_COMPARED_BYTES, SearchIndex, SecretSearch};
use crate::sources::marks::MarkVisitor;

/// A shorter secret only counts as a whole value.
const MIN_SUBSTRING_CHARS: usize = 8;
/// A shorter secret is too common to count at all.
const MIN_WHOLE_CHARS: usize = 4;

pub(super) fn build_search(plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> SecretSearch {
    let mut secrets = BTreeSet::new();
    MarkVisitor::new(RedactionVersion::V1, policy, |_, _, value, _| secrets.extend(value.texts().map(str::to_owned)))
        .visit_plan(plan);
    compile(secrets.iter().map(String::as_str))
}

fn compile<'s>(secrets: impl Iterator<Item = &'s str>) -> SecretSearch {
    let mut common = BTreeSet::new();
    let mut patterns = PatternList::default();

    for text in secrets.flat_map(|text| [text, text.trim()]) {
        let length = text.chars().take(MIN_SUBSTRING_CHARS).count();
        if length == MIN_SUBSTRING_CHARS {
            let quoted = Value::String(text.into()).to_json();
            let json = quoted.get(1..quoted.len() - 1).unwrap_or_default();
            // The engine's `jsonencode` also escapes the special characters of HTML.
            let html = json.replace('<', "\\u003c").replace('>', "\\u003e").replace('&', "\\u0026");
            [text, json, &html].iter().for_each(|spelling| patterns.push(truncate(spelling, MAX_COMPARED_BYTES)));
        } else if length >= MIN_WHOLE_CHARS {
            common.insert(text.to_owned());
        }
    }

    let long = PatternSet::new(patterns, MIN_SUBSTRING_CHARS);
    SecretSearch::new(RedactionVersion::V1, SearchIndex { long, common, ..SearchIndex::default() })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn search(strings: &[&'static str]) -> SecretSearch {
        compile(strings.iter().copied())
    }

    #[test]
    fn long_strings_are_found_inside_others_and_short_ones_alone() {
        let search = search(&["hunter2-secret", "four", "abc", "längerü8"]);
        assert!(search.is_in("postgres://u:hunter2-secret@db"));
        assert!(search.is_in("four"));
        assert!(!search.is_in("fourteen"));
        assert!(!search.is_in("abc"), "three characters are too common");
        assert!(search.is_in("xlängerü8x"), "characters are counted, not bytes");
        assert!(!search.is_in("hunter2"));
    }

    #[test]
    fn white_space_around_a_secret_is_ignored() {
        let search = search(&["hunter2-secret\n", " four\n", "    abc    "]);
        assert!(search.is_in("postgres://u:hunter2-secret@db"));
        assert!(search.is_in("four") && search.is_in("\tfour "));
        assert!(!search.is_in("abc") && search.is_in("x    abc    "), "the string with its white space is still found");
    }

    #[test]
    fn a_string_inside_encoded_json_is_found_too() {
        let search = search(&["line one\nline \"two\" <b>"]);
        assert!(search.is_in(r#"{"key":"line one\nline \"two\" <b>"}"#));
        assert!(search.is_in(r#"{"key":"line one\nline \"two\" \u003cb\u003e"}"#));
    }

    #[test]
    fn strings_with_a_common_prefix_are_distinguished() {
        let key = "-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASC-one\n-----END PRIVATE KEY-----";
        let other = "-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASC-two\n-----END PRIVATE KEY-----";
        let public = "-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASC-pub\n-----END PRIVATE KEY-----";
        let search = search(&[key, other, "begins-with-this", "begins-with-this-and-goes-on"]);
        assert!(search.is_in(&format!("x{key}y")) && search.is_in(&format!("{other}{public}")));
        assert!(!search.is_in(public));
        assert!(!search.is_in("-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASC"));
        assert!(search.is_in("it begins-with-this-and-ends"));
    }

    #[test]
    fn overlapping_beginnings_hide_no_string_from_the_search() {
        let search = search(&["abababab-x", "babababa-y"]);
        assert!(search.is_in("abababababa-y"));
        assert!(search.is_in("babababababab-x"));
        assert!(!search.is_in("abababababab"));
    }

    #[test]
    fn a_masked_file_is_found_by_its_first_bytes() {
        let file: &'static str = Box::leak("0123456789é".repeat(10_000).into_boxed_str());
        let search = search(&[file]);
        assert!(search.is_in(file));
        assert!(search.is_in(&file[..5000]), "what begins like a long masked string is hidden too");
        assert!(!search.is_in(&file[..2000]));
    }

    #[test]
    fn nothing_masked_hides_nothing() {
        assert!(search(&["", "abc"]).is_empty());
        assert!(!search(&[]).is_in("anything"));
    }
}
