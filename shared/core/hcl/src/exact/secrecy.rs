//! Which parts of a value come from a secret.
//!
//! What is not marked is the same for every value of the secrets. So whatever inspects a secret gives one, be it a text, a key or the
//! length of a list. Whatever only moves a secret, or selects its neighbor, does not.

use std::rc::Rc;

use super::value::{ExactValue, MASK, Scalar};

/// These functions put texts together, or take a document apart.
const MOVE_TEXTS: [&str; 10] = [
    "chomp",
    "format",
    "formatlist",
    "join",
    "jsondecode",
    "jsonencode",
    "replace",
    "tostring",
    "trimspace",
    "trimsuffix",
];
/// These inspect their arguments, but nothing inside them.
const MOVE_PARTS: [&str; 14] = [
    "coalesce",
    "coalescelist",
    "concat",
    "element",
    "keys",
    "length",
    "lookup",
    "merge",
    "one",
    "reverse",
    "slice",
    "tolist",
    "tomap",
    "values",
];

impl ExactValue {
    /// Whether all of it is secret, even its type and its shape.
    pub fn is_secret(&self) -> bool {
        self.extent().is_secret
    }

    /// Whether any part of it is secret.
    pub fn has_secret(&self) -> bool {
        self.extent().has_secret
    }

    /// Whether a secret decides the text of a scalar, or the shape of a collection.
    pub(super) fn is_secret_at_top(&self) -> bool {
        self.is_secret() || self.scalar().is_some_and(|scalar| scalar.masked.is_some())
    }

    /// Makes all of it secret, if `is_secret` is set.
    #[must_use]
    pub fn secret_if(self, is_secret: bool) -> Self {
        if !is_secret || self.is_secret() {
            return self;
        }
        let mut secret = self.map_parts(|_, part| part.clone().secret_if(true));
        let extent = match &mut secret {
            Self::List(list) => Rc::get_mut(list).map(|list| &mut list.extent),
            Self::Map(map) => Rc::get_mut(map).map(|map| &mut map.extent),
            Self::Scalar(scalar) => {
                scalar.masked = Some(MASK.to_string().into());
                return secret;
            }
            Self::Null { is_secret, .. } | Self::Lazy { is_secret, .. } => {
                *is_secret = true;
                return secret;
            }
            Self::Unknown | Self::Failed => return secret,
        };
        let Some(extent) = extent else { return Self::Unknown };
        (extent.is_secret, extent.has_secret) = (true, true);
        secret
    }

    /// Returns it with a [`MASK`] in the place of each secret. The result has no secret.
    pub fn masked(&self) -> Self {
        match self {
            _ if !self.has_secret() => self.clone(),
            Self::Scalar(Scalar { masked: Some(text), is_loose, .. }) if !self.is_secret() => {
                Self::with_holes(text.to_string(), *is_loose)
            }
            _ if self.is_secret() => Self::with_holes(MASK.into(), false),
            _ => self.map_parts(|_, part| part.masked()),
        }
    }

    /// Marks the secrets in the result of a function. `masked` is its result for the [`Self::masked`] arguments.
    #[must_use]
    pub fn with_masks(self, masked: Option<&Self>) -> Self {
        match (&self, masked) {
            (Self::Scalar(real), Some(Self::Scalar(Scalar { text, .. }))) if text.contains(MASK) => {
                Self::Scalar(Scalar { masked: Some(text.clone()), ..real.clone() })
            }
            (Self::Scalar(real), Some(Self::Scalar(masked))) if real.text == masked.text => self,
            (Self::Null { .. }, Some(Self::Null { .. })) => self,
            (Self::List(real), Some(Self::List(masked))) if real.items.len() == masked.items.len() => {
                let items =
                    real.items.iter().zip(&masked.items).map(|(real, mask)| real.clone().with_masks(Some(mask)));
                Self::list(items.collect(), real.form, real.is_ordered)
            }
            (Self::Map(real), Some(Self::Map(masked))) if real.fields.keys().eq(masked.fields.keys()) => {
                self.map_parts(|key, field| field.clone().with_masks(key.and_then(|key| masked.fields.get(key))))
            }
            _ => self.secret_if(true),
        }
    }
}

/// Whether the function `name` leaves the rest of a text readable.
pub(super) fn moves_texts(name: &str) -> bool {
    MOVE_TEXTS.contains(&name)
}

/// Whether any other function inspects a secret. One that is not listed inspects everything.
pub(super) fn inspects_secret(name: &str, arguments: &[ExactValue]) -> bool {
    match (name, arguments) {
        ("zipmap", [keys, values]) => keys.has_secret() || values.is_secret(),
        ("flatten", _) => arguments.iter().any(has_secret_list),
        _ if MOVE_PARTS.contains(&name) => arguments.iter().any(ExactValue::is_secret_at_top),
        _ => arguments.iter().any(ExactValue::has_secret),
    }
}

/// A secret can be a list of any length.
fn has_secret_list(value: &ExactValue) -> bool {
    value.is_secret() || value.as_list().is_some_and(|list| list.items.iter().any(has_secret_list))
}
