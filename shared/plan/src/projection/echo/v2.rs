//! Rules 2, of release 0.2. They never change: they only confirm the digests of its runners and functions.

mod rating;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use rating::{Naming, Secrecy, secrecy};

use crate::path::{self, OwnedPathStep};
use crate::projection::echo::copies::{Copies, MAX_COMPARED_BYTES, MAX_ENCODED_BYTES, prefix};
use crate::projection::echo::encodings::{in_base64, in_hex, password_of_address, unescaped, without_white_space};
use crate::projection::rules::Rules;
use crate::value::Value;

/// Base64 and hex of a secret with fewer characters are too common.
const MIN_ENCODED_CHARS: usize = 5;
/// A number with fewer digits is too common.
pub(super) const MIN_DIGITS: usize = 8;
/// A line of a masked file with this many characters and without white space can be searched for alone, like a line of a
/// key.
const MIN_LINE_CHARS: usize = 24;

/// The masked strings of a document, with what their names reveal.
#[derive(Default)]
pub(crate) struct MaskedStrings<'d> {
    strings: BTreeMap<Cow<'d, str>, Secrecy>,
    /// That of the resource type or of the output.
    naming: Option<Naming>,
}

impl<'d> MaskedStrings<'d> {
    /// The next values belong to a resource of this type, or to the output with this name.
    pub(super) fn within(&mut self, name: &str) {
        self.naming = Some(Naming::of_container(name));
    }

    /// Adds all strings of the value at `path`, at any depth.
    pub(super) fn add(&mut self, path: &str, value: &Value<'d>) {
        let keys = path::parse(path).unwrap_or_default();
        let naming = keys.iter().fold(self.naming.unwrap_or(Naming::Other), |naming, step| match step {
            OwnedPathStep::Key(key) => naming.inside(key),
            OwnedPathStep::Position(_) => naming,
        });
        self.add_below(naming, value);
    }

    /// Adds all strings of a value that the policy withholds.
    pub(super) fn add_withheld(&mut self, value: &Value<'d>) {
        self.add_below(Naming::Withheld, value);
    }

    fn add_below(&mut self, naming: Naming, value: &Value<'d>) {
        match value {
            Value::String(text) => {
                let rated = secrecy(text.trim(), naming);
                let known = self.strings.entry(text.clone()).or_insert(rated);
                *known = rated.max(*known);
            }
            Value::Array(items) => items.iter().for_each(|item| self.add_below(naming, item)),
            Value::Object(fields) => fields.iter().for_each(|(key, field)| self.add_below(naming.inside(key), field)),
            Value::Null | Value::Bool(_) | Value::Number(_) => {}
        }
    }

    /// Gives each string without white space around it, and the parts of it that are secrets on their own.
    fn each(&self, mut give: impl FnMut(&str, Secrecy)) {
        for (text, rated) in &self.strings {
            // A secret that was read from a file ends in a newline, and a copy of it often does not.
            let text = text.trim();
            give(text, *rated);
            if let Some(password) = password_of_address(text) {
                give(&password, secrecy(&password, Naming::Secret));
            }
            for line in
                text.lines().map(str::trim).filter(|line| line.len() >= MIN_LINE_CHARS && line.len() < text.len())
            {
                if !line.contains(char::is_whitespace) && secrecy(line, Naming::Name) == Secrecy::Anywhere {
                    give(line, Secrecy::Anywhere);
                }
            }
        }
    }

    /// Builds the search for copies of these strings.
    pub(super) fn into_echoes(self) -> Box<Copies> {
        let mut forms = Forms::default();
        self.each(|text, rated| forms.add(text, rated));
        Box::new(Copies::new(Rules::V2, forms.words, forms.short, Vec::new(), forms.long.iter().collect()))
    }
}

/// What is searched for.
#[derive(Default)]
struct Forms {
    words: BTreeSet<String>,
    short: Vec<String>,
    long: Vec<String>,
}

impl Forms {
    fn add(&mut self, text: &str, rated: Secrecy) {
        let plain = prefix(text, MAX_COMPARED_BYTES);
        let without_escapes = unescaped(plain);
        let forms = [Some(plain.to_owned()), without_escapes].into_iter().flatten();
        match rated {
            Secrecy::Ordinary => {
                if !text.is_empty() {
                    self.words.insert(text.to_owned());
                }
                return;
            }
            Secrecy::Delimited => self.short.extend(forms),
            Secrecy::Anywhere => {
                for form in forms {
                    if form.contains(char::is_whitespace) {
                        self.long.push(without_white_space(&form));
                        self.long.push(form.replace(' ', "+"));
                    }
                    self.long.push(form);
                }
            }
        }
        if text.chars().take(MIN_ENCODED_CHARS).count() == MIN_ENCODED_CHARS {
            let encoded = prefix(text, MAX_ENCODED_BYTES);
            self.long.extend(in_hex(encoded));
            self.long.extend(in_base64(encoded));
        }
    }
}
