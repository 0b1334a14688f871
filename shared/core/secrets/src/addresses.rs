//! Resource addresses as people see them.
//!
//! An address comes from the configuration, except for instance keys, which come from values. A key that contains a
//! sensitive string is replaced by a number, so that readers can still distinguish the instances.

use std::borrow::Cow;
use std::collections::BTreeMap;

use plangate_plan::json::Reader;

use crate::search::SecretSearch;

/// Maps each address with a secret instance key to its displayed form. It has no `Debug`, because the map contains secrets.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct DisplayedAddresses {
    replaced: BTreeMap<String, String>,
}

impl DisplayedAddresses {
    /// Redacts the secret keys in `addresses`. The keys are numbered in this order.
    pub fn new<'t>(addresses: impl Iterator<Item = &'t str>, search: &SecretSearch) -> Self {
        let mut replaced = BTreeMap::new();
        if search.is_empty() {
            return Self { replaced };
        }
        let mut numbers = BTreeMap::new();
        for address in addresses.filter(|address| address.contains(KEY_START)) {
            if !replaced.contains_key(address)
                && let Some(displayed) = redact_keys(address, search, &mut numbers)
            {
                replaced.insert(address.to_owned(), displayed);
            }
        }
        Self { replaced }
    }

    /// Whether an address has a redacted instance key.
    pub fn has_hidden(&self) -> bool {
        !self.replaced.is_empty()
    }

    /// The displayed form of `address`.
    pub fn displayed<'t>(&'t self, address: &'t str) -> &'t str {
        self.replaced.get(address).map_or(address, String::as_str)
    }

    /// Whether a displayed address has a redacted key. A key that only looks like one counts too.
    pub fn is_redacted(displayed: &str) -> bool {
        displayed.contains(REDACTED_KEY)
    }
}

/// The start of a redacted key. It is part of the stored format, and digests cover it.
const REDACTED_KEY: &str = "\"(sensitive ";
/// The start of an instance key that is a string. Numeric keys contain no text to redact.
const KEY_START: &str = "[\"";

/// Redacts the secret keys of an address. Returns `None` if it has none.
fn redact_keys<'t>(address: &'t str, search: &SecretSearch, numbers: &mut BTreeMap<&'t str, usize>) -> Option<String> {
    let mut displayed = String::new();
    let mut is_redacted = false;
    let mut rest = address;
    while let Some(at) = rest.find(KEY_START) {
        let (before, from_quote) = rest.split_at(at + 1);
        let (key, end) = read_key(from_quote);
        let (quoted, tail) = from_quote.split_at(end);
        displayed.push_str(before);
        // The engine escapes the start of a template by doubling its first character.
        let plain = key.replace("$${", "${").replace("%%{", "%{");
        if [quoted, &key, &plain].into_iter().any(|text| search.is_in(text)) {
            is_redacted = true;
            let next = numbers.len() + 1;
            displayed.push_str(&format!("{REDACTED_KEY}{})\"", numbers.entry(quoted).or_insert(next)));
        } else {
            displayed.push_str(quoted);
        }
        rest = tail;
    }
    displayed.push_str(rest);
    is_redacted.then_some(displayed)
}

/// The quoted key at the start of `text`, and the offset of its end. A key without a closing quote is the whole rest.
fn read_key(text: &str) -> (Cow<'_, str>, usize) {
    let mut reader = Reader::of(text);
    match reader.string() {
        Ok(key) => (key, reader.offset()),
        Err(_) => (Cow::Borrowed(text), text.len()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::set::{NOWHERE, SecretCause, SecretSet};

    fn displayed(masked: &[&'static str], addresses: &[&str]) -> Vec<String> {
        let mut set = SecretSet::new(&[]);
        masked.iter().for_each(|text| set.add(NOWHERE, *text, SecretCause::Marked));
        let displayed = DisplayedAddresses::new(addresses.iter().copied(), &set.compile().1);
        addresses.iter().map(|address| displayed.displayed(address).to_owned()).collect()
    }

    #[test]
    fn instance_keys_with_a_masked_string_are_numbered() {
        assert_eq!(
            displayed(
                &["hunter2-S3cr3t", "prod", "a\"b]\n${c}-long"],
                &[
                    r#"module.m["x-hunter2-S3cr3t"].a.b["plain"]"#,
                    r#"a.b["prod"]"#,
                    r#"module.m["x-hunter2-S3cr3t"].a.c[0]"#,
                    r#"a.production["production"]"#,
                    r#"a.b["x a\"b]\n$${c}-long"].c"#,
                    r#"a.b["hunter2-S3cr3t"#,
                    "a.prod",
                ]
            ),
            [
                r#"module.m["(sensitive 1)"].a.b["plain"]"#,
                r#"a.b["prod"]"#,
                r#"module.m["(sensitive 1)"].a.c[0]"#,
                r#"a.production["production"]"#,
                r#"a.b["(sensitive 2)"].c"#,
                r#"a.b["(sensitive 3)""#,
                "a.prod",
            ]
        );
        assert_eq!(displayed(&[], &[r#"a.b["prod"]"#]), [r#"a.b["prod"]"#]);
    }
}
