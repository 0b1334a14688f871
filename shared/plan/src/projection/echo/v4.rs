//! Rules 4: as rules 3, but the ordinary words of a marked container are no secrets. Each secret keeps its cause.

use std::borrow::Cow;
use std::collections::{BTreeSet, HashMap};

use crate::projection::echo::exceptions::{is_exempt, is_too_short};
use crate::projection::echo::layers;
use crate::projection::echo::parts::{is_simple, is_word, parts};
use crate::projection::echo::secrets::{Secrets, SensitiveText};
use crate::projection::echo::vocabulary::{is_key_with_name, is_word_of_iam};
use crate::projection::rules::Rules;
use crate::value::Value;

/// Why a text is a secret.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Cause {
    /// The policy withholds it, or it is a secret of the workspace. No exception but the length covers it.
    Withheld,
    /// It is marked on its own.
    Marked,
    /// It is in a set, an object or a document that is marked as a whole.
    Contained,
    /// It was hidden at the last apply, or a secret takes its place.
    Former,
    /// It has the form of a credential, or stands under the name of one.
    Credential,
    /// It stands under a name such as `DB_SECRET`, which can also mean where a secret is.
    CredentialOrName,
    /// It belongs to a `random_*` resource that makes a secret.
    Random,
    /// It is computed from a secret, and cannot be read.
    Computed,
    /// It is beyond the limits of decoding.
    Undecodable,
    /// It may have been hidden at the last apply, of which there is no record.
    Unrecorded,
}

impl Cause {
    /// Whether the lines and JSON strings of such a text are searched for alone.
    fn has_parts(self, text: &str) -> bool {
        match self {
            Self::Withheld | Self::Marked | Self::Contained | Self::Former => true,
            Self::Credential | Self::CredentialOrName => text.starts_with("-----"),
            Self::Random | Self::Computed | Self::Undecodable | Self::Unrecorded => false,
        }
    }
}

/// The masked strings and numbers of a document.
#[derive(Default)]
pub(crate) struct MaskedStrings<'d> {
    /// Each with its first place, if places are kept.
    strings: HashMap<(Cow<'d, str>, Cause), String>,
    pub(super) in_plain_parameter: bool,
    /// The address to which the next values belong. `None` unless somebody asks for explanations.
    address: Option<String>,
    /// The names of the resources of AWS. One that is marked is among the strings too.
    names: BTreeSet<String>,
}

/// The secrets that have one cause in one place.
pub(crate) struct Origin {
    pub(crate) cause: Cause,
    pub(crate) place: String,
    pub(crate) texts: Vec<SensitiveText>,
}

impl<'d> MaskedStrings<'d> {
    /// Masked strings that keep their places.
    pub(crate) fn with_places() -> Self {
        Self { address: Some(String::new()), ..Self::default() }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.strings.is_empty()
    }

    pub(crate) fn len(&self) -> usize {
        self.strings.len()
    }

    pub(crate) const fn keeps_places(&self) -> bool {
        self.address.is_some()
    }

    /// The next values belong to this address.
    pub(crate) fn at(&mut self, address: &str) {
        if let Some(current) = &mut self.address {
            address.clone_into(current);
        }
    }

    pub(crate) fn is_marked(&self, text: &str) -> bool {
        self.strings.contains_key(&(Cow::Borrowed(text), Cause::Marked))
    }

    /// Whether the name of a resource could make a difference.
    pub(crate) fn has_parts(&self) -> bool {
        let has_parts = |(text, cause): &(Cow<'_, str>, Cause)| {
            matches!(cause, Cause::Contained | Cause::CredentialOrName) || (cause.has_parts(text) && !is_simple(text))
        };
        self.strings.keys().any(has_parts)
    }

    pub(crate) fn set_names(&mut self, names: BTreeSet<String>) {
        self.names = names;
    }

    pub(crate) fn add_marked(&mut self, path: &str, value: &Value<'d>) {
        // Any other mark on the same value still makes it a secret.
        if !(self.in_plain_parameter && path == "value") {
            self.add_value(path, value, Cause::Marked);
        }
    }

    pub(crate) fn add_value(&mut self, path: &str, value: &Value<'d>, cause: Cause) {
        let inner = if cause == Cause::Marked { Cause::Contained } else { cause };
        match value {
            Value::String(text) => self.add(path, text.clone(), cause),
            Value::Number(digits) => self.add(path, Cow::Borrowed(*digits), cause),
            Value::Array(items) => items.iter().for_each(|item| self.add_value(path, item, inner)),
            Value::Object(fields) => {
                let is_condition = inner == Cause::Contained && value.field("test").is_some();
                for (name, field) in fields {
                    match name.as_ref() {
                        "variable" if is_condition && field.text().is_some_and(is_key_with_name) => {}
                        "values" if is_condition => {
                            field.leaves().into_iter().for_each(|leaf| self.add_value(path, leaf, Cause::Marked));
                        }
                        _ => self.add_value(path, field, inner),
                    }
                }
            }
            Value::Null | Value::Bool(_) => {}
        }
    }

    pub(crate) fn add(&mut self, path: &str, text: impl Into<Cow<'d, str>>, cause: Cause) {
        let place = || match self.address.as_deref() {
            None => String::new(),
            Some(address) if path.is_empty() || path.starts_with('[') => format!("{address}{path}"),
            Some(address) => format!("{address}.{path}"),
        };
        self.strings.entry((text.into(), cause)).or_insert_with(place);
    }

    /// Whether a text with this cause is searched for.
    pub(crate) fn is_secret(&self, text: &str, cause: Cause, public: &[String]) -> bool {
        if cause == Cause::Withheld {
            return !is_too_short(text);
        }
        let is_ordinary = match cause {
            Cause::Contained => self.names.contains(text) || is_word_of_iam(text),
            Cause::CredentialOrName => self.names.contains(text),
            _ => false,
        };
        !is_ordinary && !is_exempt(text) && !public.iter().any(|value| value.trim() == text)
    }

    /// Calls `add` for a secret and its parts, and for the exceptions among them.
    fn divide(&self, text: &str, cause: Cause, public: &[String], add: &mut impl FnMut(&str, Option<SensitiveText>)) {
        let mut add = |text: &str, cause: Cause| {
            let is_secret = self.is_secret(text, cause, public);
            add(
                text,
                is_secret.then(|| SensitiveText {
                    text: text.to_owned(),
                    is_word: cause != Cause::Withheld && is_word(text),
                }),
            );
            is_secret
        };
        // A secret that was read from a file ends in a newline, and a copy of it often does not.
        let text = text.trim();
        if !add(text, cause) || !cause.has_parts(text) {
            return;
        }
        if let Some(decoded) = layers::decoded(text) {
            add(decoded.trim(), cause);
        }
        if !is_simple(text) {
            let inner = match cause {
                Cause::Withheld => cause,
                // The parts of a policy are the values of its conditions.
                _ if text.contains("\"Statement\"") => Cause::Marked,
                _ => Cause::Contained,
            };
            for part in parts(text) {
                add(&part, inner);
            }
        }
    }

    fn sorted(&self) -> Vec<(Cause, &str, &str)> {
        let mut all: Vec<_> = self.strings.iter().map(|((text, cause), place)| (*cause, &**place, &**text)).collect();
        all.sort_unstable();
        all
    }

    /// The secrets with their parts, and the exceptions.
    fn texts(&self, public: &[String]) -> (Vec<SensitiveText>, BTreeSet<String>) {
        let (mut secrets, mut exempt) = (Vec::new(), BTreeSet::new());
        for (text, cause) in self.strings.keys() {
            self.divide(text, *cause, public, &mut |text, secret| match secret {
                Some(secret) => secrets.push(secret),
                None => exempt.extend((!text.is_empty()).then(|| text.to_owned())),
            });
        }
        secrets.sort_unstable();
        secrets.dedup();
        (secrets, exempt)
    }

    pub(crate) fn sensitive_texts(&self, public: &[String]) -> Vec<SensitiveText> {
        self.texts(public).0
    }

    pub(crate) fn secrets(&self, public: &[String]) -> Secrets {
        let (secrets, exempt) = self.texts(public);
        Secrets::new(Rules::V4, &secrets, exempt)
    }

    /// The secrets by their causes, the plainest cause first.
    pub(crate) fn origins(&self, public: &[String]) -> Vec<Origin> {
        let mut origins = Vec::new();
        for (cause, place, text) in self.sorted() {
            let mut texts = Vec::new();
            self.divide(text, cause, public, &mut |_, secret| texts.extend(secret));
            let mut parts = texts.into_iter();
            let of_parts = if cause == Cause::Marked { Cause::Contained } else { cause };
            origins.push(Origin { cause, place: place.to_owned(), texts: parts.next().into_iter().collect() });
            origins.push(Origin { cause: of_parts, place: place.to_owned(), texts: parts.collect() });
        }
        origins.retain(|origin| !origin.texts.is_empty());
        origins.sort_by_key(|origin| origin.cause);
        origins
    }
}
