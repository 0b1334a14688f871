//! Echoes: copies of masked values in places that the engine or a provider does not mask.

pub(super) mod clean;
mod copies;
mod encodings;
mod exceptions;
pub(super) mod layers;
mod parts;
mod pieces;
mod search;
mod secrets;
mod v1;
mod v2;
mod v3;
pub(super) mod v4;
mod vocabulary;

use crate::mask::Mask;
use crate::projection::echo::clean::CleanTexts;
use crate::projection::rules::Rules;
use crate::value::Value;

pub(super) use encodings::{in_base64, unescaped};
pub(super) use exceptions::{is_arn, is_exempt, is_plain_parameter};
pub(super) use pieces::Piece;
pub use secrets::{Secrets, SensitiveText};
pub use v4::Cause;

/// The masked strings of a document, by one version of the rules.
pub(crate) enum MaskedStrings<'d> {
    V1(v1::MaskedStrings<'d>),
    V2(v2::MaskedStrings<'d>),
    V3(v3::MaskedStrings<'d>),
    V4(v4::MaskedStrings<'d>),
}

impl<'d> MaskedStrings<'d> {
    /// No masked strings yet.
    pub(crate) fn new(rules: Rules) -> Self {
        match rules {
            Rules::V1 => Self::V1(v1::MaskedStrings::default()),
            Rules::V2 => Self::V2(v2::MaskedStrings::default()),
            Rules::V3 => Self::V3(v3::MaskedStrings::default()),
            Rules::V4 => Self::V4(v4::MaskedStrings::default()),
        }
    }

    /// The rules by which they are collected.
    pub(crate) const fn rules(&self) -> Rules {
        match self {
            Self::V1(_) => Rules::V1,
            Self::V2(_) => Rules::V2,
            Self::V3(_) => Rules::V3,
            Self::V4(_) => Rules::V4,
        }
    }

    /// Whether the places of the values are kept, for explanations.
    pub(crate) const fn keeps_places(&self) -> bool {
        matches!(self, Self::V4(masked) if masked.keeps_places())
    }

    /// The next values belong to this address.
    pub(crate) fn at(&mut self, address: &str) {
        if let Self::V4(masked) = self {
            masked.at(address);
        }
    }

    /// The next values belong to a resource of this type, or to the output with this name. `is_plain`: see
    /// [`is_plain_parameter`].
    pub(crate) fn within(&mut self, name: &str, is_plain: bool) {
        match self {
            Self::V1(_) => {}
            Self::V2(masked) => masked.within(name),
            Self::V3(masked) => masked.in_plain_parameter = is_plain,
            Self::V4(masked) => masked.in_plain_parameter = is_plain,
        }
    }

    /// Adds the marked value at `path` of a resource, with all its parts.
    pub(crate) fn add_at(&mut self, path: &str, value: &Value<'d>) {
        match self {
            Self::V1(masked) => masked.add(value),
            Self::V2(masked) => masked.add(path, value),
            Self::V3(masked) => masked.add_marked(path, value),
            Self::V4(masked) => masked.add_marked(path, value),
        }
    }

    /// Adds a value that the policy withholds, or a secret of the workspace.
    pub(crate) fn add_withheld(&mut self, path: &str, value: &Value<'d>) {
        match self {
            Self::V1(masked) => masked.add(value),
            Self::V2(masked) => masked.add_withheld(value),
            Self::V3(masked) => masked.add_withheld(value),
            Self::V4(masked) => masked.add_value(path, value, Cause::Withheld),
        }
    }

    /// The strings of the newest rules. Older ones have none.
    pub(crate) fn into_newest(self) -> v4::MaskedStrings<'d> {
        if let Self::V4(masked) = self { masked } else { v4::MaskedStrings::default() }
    }

    /// Builds the search for copies of these strings. The policy declares the values `public`.
    pub(crate) fn into_echoes(self, public: &[String]) -> Echoes {
        match self {
            Self::V1(masked) => Echoes::new(Some(Older::V1(masked.into_echoes())), Secrets::default()),
            Self::V2(masked) => Echoes::new(Some(Older::V2(masked.into_echoes())), Secrets::default()),
            Self::V3(masked) => Echoes::of(masked.secrets(public)),
            Self::V4(masked) => Echoes::of(masked.secrets(public)),
        }
    }
}

/// Finds copies of masked strings by one version of the rules, and on request also by the newest one.
pub(crate) struct Echoes {
    older: Option<Older>,
    /// The search of rules 3 and later. It is empty beside an older one.
    secrets: Secrets,
    newest: Option<Secrets>,
    /// It is true of these three only, so none may change.
    clean: CleanTexts,
}

enum Older {
    V1(v1::Echoes),
    V2(Box<copies::Copies>),
}

impl Echoes {
    fn new(older: Option<Older>, secrets: Secrets) -> Self {
        Self { older, secrets, newest: None, clean: CleanTexts::default() }
    }

    /// The search for `secrets` alone.
    pub(super) fn of(secrets: Secrets) -> Self {
        Self::new(None, secrets)
    }

    /// The search by the same rules, and for `newest`.
    pub(super) fn with_newest(self, newest: Secrets) -> Self {
        Self { newest: Some(newest), ..Self::new(self.older, self.secrets) }
    }

    pub(super) const fn secrets(&self) -> &Secrets {
        &self.secrets
    }

    pub(super) fn into_secrets(self) -> Secrets {
        self.secrets
    }

    /// The searches of rules 3 and later.
    pub(super) fn all_secrets(&self) -> impl Iterator<Item = &Secrets> {
        std::iter::once(&self.secrets).chain(&self.newest)
    }

    /// The rules that decide how values are laid out.
    pub(crate) const fn rules(&self) -> Rules {
        match self.older {
            Some(Older::V1(_)) => Rules::V1,
            Some(Older::V2(_)) => Rules::V2,
            None => self.secrets.rules,
        }
    }

    /// Whether there is nothing to find.
    pub(crate) fn is_empty(&self) -> bool {
        self.all_secrets().all(Secrets::is_empty)
            && self.older.as_ref().is_none_or(|older| match older {
                Older::V1(echoes) => echoes.is_empty(),
                Older::V2(copies) => copies.is_empty(),
            })
    }

    /// Whether `text` is or contains a copy.
    pub(crate) fn in_text(&self, text: &str) -> bool {
        self.clean.search(text, || {
            self.all_secrets().any(|secrets| secrets.is_in(text))
                || self.older.as_ref().is_some_and(|older| match older {
                    Older::V1(echoes) => echoes.in_text(text),
                    Older::V2(copies) => copies.in_text(text),
                })
        })
    }

    /// Whether the newest rules hide a part of what older ones have left readable.
    pub(super) fn newest_is_in(&self, value: &Value<'_>) -> bool {
        self.newest.as_ref().is_some_and(|newest| value.texts().any(|text| newest.is_in(text)))
    }

    fn in_number(&self, digits: &str) -> bool {
        self.all_secrets().any(|secrets| secrets.is_in_number(digits))
            || self.older.as_ref().is_some_and(|older| match older {
                Older::V1(echoes) => echoes.in_number(digits),
                Older::V2(copies) => digits.len() >= v2::MIN_DIGITS && copies.is_plain_in(digits),
            })
    }

    /// Whether the text, the digits or a key of `value` itself contains a copy. Parts of `value` are not searched.
    pub(crate) fn in_node(&self, value: &Value<'_>) -> bool {
        match value {
            Value::String(text) => self.in_text(text),
            Value::Number(digits) => self.in_number(digits),
            Value::Object(fields) => fields.iter().any(|(key, _)| self.in_text(key)),
            _ => false,
        }
    }

    /// Whether a key of a mask is or contains a copy. Only the mask has the keys of an unknown value.
    pub(crate) fn in_keys(&self, mask: &Mask<'_>) -> bool {
        mask.keys().iter().any(|(key, _)| self.in_text(key))
    }

    /// Whether `value` or any part of it contains a copy.
    pub(crate) fn in_value(&self, value: &Value<'_>) -> bool {
        !self.is_empty()
            && (self.in_node(value)
                || value.elements().iter().any(|item| self.in_value(item))
                || value.fields().iter().any(|(_, field)| self.in_value(field)))
    }
}
