//! Finds copies that only YAML's quoting conceals. A diff shows the parsed values, in which they would be plain.

use plangate_plan::value::Value;
use plangate_plan::yaml;

use crate::search::SecretSearch;
use crate::search::encodings::unescape;

/// A document can be a string in another one this many times. A deeper one counts as a copy.
const MAX_NESTED_DOCUMENTS: usize = 8;

impl SecretSearch {
    /// Whether a value in the YAML `text` has a secret.
    pub(super) fn is_in_quoted_yaml(&self, text: &str) -> bool {
        self.is_in_document(text, 0)
    }

    fn is_in_document(&self, text: &str, nesting: usize) -> bool {
        if !has_yaml_quoting(text) && !unescape(text).is_some_and(|plain| has_yaml_quoting(&plain)) {
            return false;
        }

        // A template is no YAML yet, and its reader still sees the secret.
        if unquoted(text).is_some_and(|plain| self.is_in_text(&plain, 0)) {
            return true;
        }

        let documents = yaml::read(text).documents;
        !documents.is_empty() && nesting == MAX_NESTED_DOCUMENTS
            || documents.iter().any(|document| self.is_in_parsed(document, nesting))
    }

    fn is_in_parsed(&self, value: &Value<'_>, nesting: usize) -> bool {
        let mut texts = value.text().into_iter().chain(value.fields().iter().map(|(key, _)| key.as_ref()));
        texts.any(|text| self.is_in_text(text, 0) || self.is_in_layers(text) || self.is_in_document(text, nesting + 1))
            || value.children().any(|(_, child)| self.is_in_parsed(child, nesting))
    }
}

/// Whether `text` has an escape or an indented block that the search of a plain text does not undo.
fn has_yaml_quoting(text: &str) -> bool {
    let mut escapes = text.split('\\').skip(1);
    text.contains("''")
        || escapes.any(|rest| rest.starts_with(|next| "0abvfeNLPU_ \t\r\n".contains(next)))
        || text.lines().any(|line| line.trim_end().trim_end_matches(['-', '+']).ends_with(" |"))
}

/// Joins continued lines and undoes quoting, without parsing. `None` if that changes nothing.
fn unquoted(text: &str) -> Option<String> {
    let lines = text.replace("\\\r\n", "\\\n");
    let joined = String::from_iter(lines.split("\\\n").map(|part| part.trim_start_matches([' ', '\t'])));
    Some(joined.replace("\\ ", " ").replace("''", "'")).filter(|plain| plain != text)
}

#[cfg(test)]
mod tests {
    use crate::search::{SecretSearch, SensitiveText};

    #[test]
    fn a_copy_is_found_however_yaml_quotes_it() {
        let search = SecretSearch::from_texts(&[SensitiveText::new("wal'nut 7-kettle")]);
        for text in [
            "a: \"wal'nu\\\n  t 7-kettle\"\n",
            "{{- if .on }}\na: \"wal'nu\\\n  t 7-kettle\"\n",
            "b: *missing\na: \"wal'nu\\\r\n  t 7-kettle\"\n",
            "a: \"wal'nut\\ 7-kettle\"\n",
            "a: \"\\U00000077al'nut 7-kettle\"\n",
            "a: 'b: ''wal'\x27'\x27nut 7-kettle''\x27\n",
            "a: |\n  b: \"wal'nu\\\n    t 7-kettle\"\n",
            "{\"a\": \"b: \\\"wal'nu\\\\\\n  t 7-kettle\\\"\"}",
        ] {
            assert!(search.is_in(text), "{text}");
            assert!(!search.is_in(&text.replace('7', "8")), "{text}");
            assert!(!search.redact_lines(text, "?").contains("kettle"), "{text}");
        }
    }
}
