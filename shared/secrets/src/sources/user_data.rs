//! Finds the removed lines of user data that may have held a secret, when no apply has recorded where secrets were.

use std::collections::HashSet;

use plangate_plan::document::PlanDocument;
use plangate_plan::path::{self, PathStep};
use plangate_plan::value::Value;

use crate::search::user_data::is_user_data;
use crate::search::{SecretSearch, layers};
use crate::set::exceptions::is_exempt;
use crate::set::{SecretCause, SecretSet};

/// A shorter line, such as `done`, is in every script.
const MIN_LINE: usize = 6;
/// A word with letters and digits that is this long may be a key.
const MIN_KEY: usize = 16;

/// Hides the lines of former user data that lose a word, because nothing records whether it was the value of a secret. In a
/// document of no runner, and without another secret in the script, the word has to look like a key.
pub(super) fn add_unrecorded(document: &PlanDocument<'_>, secrets: &SecretSearch, set: &mut SecretSet<'_>) {
    let rows = document.planned().rows.iter().filter(|row| !row.is_unchanged()).chain(&document.additions().drift);
    let (mut former, mut present) = (Vec::new(), Vec::new());
    for row in rows.filter(|row| row.sources().any(|source| source.contains("ata\"") || source.contains("_base64\""))) {
        let change = row.change();
        former.extend(scripts(change.before.as_ref()).into_iter().map(|script| (&row.address, script)));
        // What drift has made of a script is not what the configuration has.
        let is_planned = document.planned().rows.as_ptr_range().contains(&std::ptr::from_ref(row));
        match is_planned {
            true => present.extend(scripts(change.after.as_ref())),
            false => former.extend(scripts(change.after.as_ref()).into_iter().map(|script| (&row.address, script))),
        }
    }
    let kept: HashSet<&str> = present.iter().flat_map(|script| words(script)).collect();
    for (address, script) in &former {
        let is_strict = document.origin().is_some() || secrets.is_in(script);
        let is_lost = |word: &str| !kept.contains(word) && !is_exempt(word) && (is_strict || looks_like_key(word));
        for line in script.lines().map(str::trim).filter(|line| line.len() >= MIN_LINE && words(line).any(is_lost)) {
            set.add((address, ""), line.to_owned(), SecretCause::Unrecorded);
        }
    }
}

/// The user data of an object, decoded.
fn scripts(object: Option<&Value<'_>>) -> Vec<String> {
    fn add(path: &mut String, value: &Value<'_>, found: &mut Vec<String>) {
        if let Some(text) = value.text().filter(|_| is_user_data(path)) {
            found.push(layers::decode_whole(text).unwrap_or_else(|| text.to_owned()));
        }
        for (key, field) in value.fields() {
            path::descend(path, PathStep::Key(key), |path| add(path, field, found));
        }
        value.elements().iter().for_each(|element| add(path, element, found));
    }
    let mut found = Vec::new();
    object.into_iter().for_each(|object| add(&mut String::new(), object, &mut found));
    found
}

fn words(script: &str) -> impl Iterator<Item = &str> {
    script.split(|c: char| c.is_whitespace() || "=\"'".contains(c))
}

fn looks_like_key(word: &str) -> bool {
    let is_key = |part: &str| {
        part.len() >= MIN_KEY && part.contains(|c: char| c.is_ascii_digit()) && part.contains(char::is_alphabetic)
    };
    word.split(['/', ':', '.', '@']).any(is_key)
}
