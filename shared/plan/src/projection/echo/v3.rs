//! Rules 3: every marked value is a secret, whatever it looks like, unless it is a listed exception.

use std::borrow::Cow;
use std::collections::{BTreeSet, HashMap};

use crate::projection::echo::exceptions::{is_exempt, is_too_short};
use crate::projection::echo::parts::{is_simple, is_word, parts};
use crate::projection::echo::secrets::{Secrets, SensitiveText};
use crate::projection::rules::Rules;
use crate::value::Value;

/// The masked strings and numbers of a document.
#[derive(Default)]
pub(crate) struct MaskedStrings<'d> {
    /// Each with whether it is withheld: then no exception but the length covers it.
    strings: HashMap<Cow<'d, str>, bool>,
    pub(super) in_plain_parameter: bool,
}

impl<'d> MaskedStrings<'d> {
    pub(crate) fn is_empty(&self) -> bool {
        self.strings.is_empty()
    }

    pub(crate) fn contains(&self, text: &str) -> bool {
        self.strings.contains_key(text)
    }

    pub(super) fn add_marked(&mut self, path: &str, value: &Value<'d>) {
        // Any other mark on the same value still makes it a secret.
        if !(self.in_plain_parameter && path == "value") {
            self.add(value, false);
        }
    }

    pub(super) fn add_withheld(&mut self, value: &Value<'d>) {
        self.add(value, true);
    }

    fn add(&mut self, value: &Value<'d>, is_withheld: bool) {
        match value {
            Value::String(text) => *self.strings.entry(text.clone()).or_default() |= is_withheld,
            Value::Number(digits) => *self.strings.entry(Cow::Borrowed(digits)).or_default() |= is_withheld,
            Value::Array(items) => items.iter().for_each(|item| self.add(item, is_withheld)),
            Value::Object(fields) => fields.iter().for_each(|(_, field)| self.add(field, is_withheld)),
            Value::Null | Value::Bool(_) => {}
        }
    }

    /// The secrets with their parts, and the exceptions.
    fn divide(&self, public: &[String]) -> (Vec<SensitiveText>, BTreeSet<String>) {
        let public: BTreeSet<&str> = public.iter().map(|text| text.trim()).collect();
        let (mut secrets, mut exempt) = (Vec::new(), BTreeSet::new());
        let mut sorted: Vec<(&str, bool)> =
            self.strings.iter().map(|(text, is_withheld)| (&**text, *is_withheld)).collect();
        sorted.sort_unstable();
        for (text, is_withheld) in sorted {
            let mut add = |text: &str| {
                let is_secret =
                    if is_withheld { !is_too_short(text) } else { !is_exempt(text) && !public.contains(text) };
                if is_secret {
                    secrets.push(SensitiveText { text: text.to_owned(), is_word: !is_withheld && is_word(text) });
                } else if !text.is_empty() {
                    exempt.insert(text.to_owned());
                }
                is_secret
            };
            // A secret that was read from a file ends in a newline, and a copy of it often does not.
            if add(text.trim()) && !is_simple(text) {
                for part in parts(text.trim()) {
                    add(&part);
                }
            }
        }
        (secrets, exempt)
    }

    fn into_texts(self) -> Vec<SensitiveText> {
        self.divide(&[]).0
    }

    pub(crate) fn secrets(&self, public: &[String]) -> Secrets {
        let (secrets, exempt) = self.divide(public);
        Secrets::new(Rules::V3, &secrets, exempt)
    }
}

impl Secrets {
    /// Whether a string or number of `value` is a part of a secret, also encoded or in another case. Exceptions are not.
    pub(crate) fn contain_part_of(&self, value: &Value<'_>) -> bool {
        let mut own = MaskedStrings::default();
        own.add(value, false);
        let texts = own.into_texts().into_iter().map(|one| one.text);
        let cases = texts.flat_map(|text| [text.to_lowercase(), text.to_uppercase(), text]);
        let search = Self::new(
            self.rules,
            &Vec::from_iter(cases.map(|text| SensitiveText { text, is_word: false })),
            BTreeSet::new(),
        );
        self.whole.iter().any(|secret| search.is_in(secret))
    }
}
