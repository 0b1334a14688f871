//! Echoes: copies of masked values in places that the engine or a provider does not mask.

mod clean;
mod copies;
mod encodings;
mod exceptions;
mod pieces;
mod search;
mod v1;
mod v2;
mod v3;

use crate::mask::Mask;
use crate::projection::echo::clean::CleanTexts;
use crate::projection::rules::Rules;
use crate::value::Value;

pub(super) use encodings::unescaped;
pub(super) use exceptions::{is_exempt, is_plain_parameter};
pub(super) use pieces::Piece;
pub use v3::{Secrets, SensitiveText};

/// The masked strings of a document, by one version of the rules.
pub(crate) enum MaskedStrings<'d> {
    V1(v1::MaskedStrings<'d>),
    V2(v2::MaskedStrings<'d>),
    V3(v3::MaskedStrings<'d>),
}

impl<'d> MaskedStrings<'d> {
    /// No masked strings yet.
    pub(crate) fn new(rules: Rules) -> Self {
        match rules {
            Rules::V1 => Self::V1(v1::MaskedStrings::default()),
            Rules::V2 => Self::V2(v2::MaskedStrings::default()),
            Rules::V3 => Self::V3(v3::MaskedStrings::default()),
        }
    }

    /// The next values belong to a resource of this type, or to the output with this name. `is_plain`: see
    /// [`is_plain_parameter`].
    pub(crate) fn within(&mut self, name: &str, is_plain: bool) {
        match self {
            Self::V1(_) => {}
            Self::V2(masked) => masked.within(name),
            Self::V3(masked) => masked.in_plain_parameter = is_plain,
        }
    }

    /// Adds the marked value at `path` of a resource, with all its parts.
    pub(crate) fn add_at(&mut self, path: &str, value: &Value<'d>) {
        match self {
            Self::V1(masked) => masked.add(value),
            Self::V2(masked) => masked.add(path, value),
            Self::V3(masked) => masked.add_marked(path, value),
        }
    }

    /// Adds a value that the policy withholds, or a secret of the workspace.
    pub(crate) fn add_withheld(&mut self, value: &Value<'d>) {
        match self {
            Self::V1(masked) => masked.add(value),
            Self::V2(masked) => masked.add_withheld(value),
            Self::V3(masked) => masked.add_withheld(value),
        }
    }

    /// The strings that logs hide. Logs follow only the newest rules.
    pub(crate) fn into_texts(self) -> Vec<SensitiveText> {
        match self {
            Self::V1(_) | Self::V2(_) => Vec::new(),
            Self::V3(masked) => masked.into_texts(),
        }
    }

    /// Builds the search for copies of these strings. The policy declares the values `public`.
    pub(crate) fn into_echoes(self, public: &[String]) -> Echoes {
        match self {
            Self::V1(masked) => Echoes::new(Some(Older::V1(masked.into_echoes())), Secrets::default()),
            Self::V2(masked) => Echoes::new(Some(Older::V2(masked.into_echoes())), Secrets::default()),
            Self::V3(masked) => Echoes::of_newest(masked.secrets(public)),
        }
    }
}

/// Finds copies of masked strings by older rules, by the newest ones, or by both.
pub(crate) struct Echoes {
    older: Option<Older>,
    newest: Secrets,
    /// It is true of these two only, so neither may change.
    clean: CleanTexts,
}

enum Older {
    V1(v1::Echoes),
    V2(Box<copies::Copies>),
}

impl Echoes {
    fn new(older: Option<Older>, newest: Secrets) -> Self {
        Self { older, newest, clean: CleanTexts::default() }
    }

    /// The search by the newest rules alone.
    pub(super) fn of_newest(newest: Secrets) -> Self {
        Self::new(None, newest)
    }

    /// The search by the same older rules, and for `newest`.
    pub(super) fn with_newest(self, newest: Secrets) -> Self {
        Self::new(self.older, newest)
    }

    pub(super) const fn newest(&self) -> &Secrets {
        &self.newest
    }

    pub(super) fn into_newest(self) -> Secrets {
        self.newest
    }

    /// The rules that decide how values are laid out.
    pub(crate) const fn rules(&self) -> Rules {
        match self.older {
            Some(Older::V1(_)) => Rules::V1,
            Some(Older::V2(_)) => Rules::V2,
            None => Rules::V3,
        }
    }

    /// Whether there is nothing to find.
    pub(crate) fn is_empty(&self) -> bool {
        self.newest.is_empty()
            && self.older.as_ref().is_none_or(|older| match older {
                Older::V1(echoes) => echoes.is_empty(),
                Older::V2(copies) => copies.is_empty(),
            })
    }

    /// Whether `text` is or contains a copy.
    pub(crate) fn in_text(&self, text: &str) -> bool {
        self.clean.search(text, || {
            self.newest.is_in(text)
                || self.older.as_ref().is_some_and(|older| match older {
                    Older::V1(echoes) => echoes.in_text(text),
                    Older::V2(copies) => copies.in_text(text),
                })
        })
    }

    fn in_number(&self, digits: &str) -> bool {
        self.newest.is_in_number(digits)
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
