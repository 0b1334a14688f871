//! The scripts that machines run when they start. People read them decoded.

use std::collections::HashSet;

use crate::document::PlanDocument;
use crate::path::{self, PathStep};
use crate::projection::echo::v4::MaskedStrings;
use crate::projection::echo::{Cause, Secrets, is_exempt, layers};
use crate::value::Value;

/// A shorter line, such as `done`, is in every script.
const MIN_LINE: usize = 6;
/// A word with letters and digits that is this long may be a key.
const MIN_KEY: usize = 16;

/// Whether the value at `path` is user data: `user_data_base64`, `metadata["user-data"]`, `os_profile[0].custom_data`.
pub(super) fn is_user_data(path: &str) -> bool {
    let name = path.rsplit(['.', '[']).next().unwrap_or_default().trim_matches(['"', ']']);
    let name = name.strip_suffix("_base64").unwrap_or(name);
    ["user_data", "user-data", "userdata", "custom_data"].iter().any(|known| name.eq_ignore_ascii_case(known))
}

/// The script in `text`, if the value at `path` is user data in base64, with or without gzip.
#[must_use]
pub fn decoded_user_data(path: &str, text: &str) -> Option<String> {
    is_user_data(path).then(|| layers::decoded(text)).flatten()
}

/// The same, unless the encoding itself is a secret: nothing would hide the lines of its script.
pub(super) fn decoded_beside(secrets: &Secrets, path: &str, text: &str) -> Option<String> {
    decoded_user_data(path, text).filter(|_| !secrets.is_on_surface_of(text))
}

/// Hides the lines of former user data that lose a word, because nothing records whether it was the value of a secret. In a
/// document of no runner, and without another secret in the script, the word has to look like a key.
pub(super) fn add_unrecorded(document: &PlanDocument<'_>, secrets: &Secrets, masked: &mut MaskedStrings<'_>) {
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
        masked.at(address);
        for line in script.lines().map(str::trim).filter(|line| line.len() >= MIN_LINE && words(line).any(is_lost)) {
            masked.add("", line.to_owned(), Cause::Unrecorded);
        }
    }
}

/// The user data of an object, decoded.
fn scripts(object: Option<&Value<'_>>) -> Vec<String> {
    fn add(path: &mut String, value: &Value<'_>, found: &mut Vec<String>) {
        if let Some(text) = value.text().filter(|_| is_user_data(path)) {
            found.push(layers::decoded(text).unwrap_or_else(|| text.to_owned()));
        }
        let length = path.len();
        for (key, field) in value.fields() {
            path::push(path, PathStep::Key(key));
            add(path, field, found);
            path.truncate(length);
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
