//! One value, with what is not known about its type.

use std::collections::BTreeMap;
use std::rc::Rc;

use serde_json::Value as Json;

use crate::eval::{Decimal, normalize_nfc};

/// This many bytes of a string count as one part.
const BYTES_PER_PART: usize = 16;
/// The last private use area. No string from outside may have these characters.
const HOLES: std::ops::RangeInclusive<char> = '\u{100000}'..='\u{10fffd}';
/// Stands for a secret. To the functions it is a hole, so they move it and never inspect it.
pub const MASK: char = *HOLES.end();

/// A value. The type has no `Debug` or `Display`, because it may hold a secret.
#[derive(Clone)]
pub enum ExactValue {
    Unknown,
    /// The engine is certain to report an error.
    Failed,
    Null {
        /// Whether its type is known to convert to a string.
        is_scalar: bool,
        is_secret: bool,
    },
    Scalar(Scalar),
    List(Rc<List>),
    Map(Rc<Map>),
    /// An object whose attributes the context supplies on demand.
    Lazy {
        id: usize,
        is_loose: bool,
        is_secret: bool,
    },
}

#[derive(Clone)]
pub struct Scalar {
    /// As a template would insert it.
    pub text: Rc<str>,
    pub kind: ScalarKind,
    pub is_loose: bool,
    /// If it has a secret, its text with a [`MASK`] in the place of each.
    pub(super) masked: Option<Rc<str>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ScalarKind {
    Bool,
    Number,
    String,
}

pub struct List {
    pub items: Vec<ExactValue>,
    pub form: Form,
    /// If not, the engine may have reordered the items, and merged equal ones.
    pub is_ordered: bool,
    pub(super) extent: Extent,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Form {
    /// A tuple or a list.
    List,
    Set,
    Either,
}

pub struct Map {
    pub fields: BTreeMap<String, ExactValue>,
    pub(super) extent: Extent,
}

#[derive(Clone, Copy)]
pub(super) struct Extent {
    size: usize,
    pub(super) levels: usize,
    /// Whether a part has a secret.
    pub(super) has_secret: bool,
    /// Whether a secret decides which parts there are. Each of them is then a secret too.
    pub(super) is_secret: bool,
}

/// The character that stands for the hole with this number. A hole is not empty, and has only letters, digits and `-.:`.
pub fn hole(number: usize) -> Option<char> {
    char::from_u32(u32::from(*HOLES.start()).checked_add(number.try_into().ok()?)?).filter(|one| *one < MASK)
}

/// The inverse of [`hole`].
pub fn hole_number(character: char) -> Option<usize> {
    HOLES.contains(&character).then(|| character as usize - *HOLES.start() as usize)
}

pub(super) fn has_hole(text: &str) -> bool {
    !text.is_ascii() && text.chars().any(|character| HOLES.contains(&character))
}

impl ExactValue {
    /// A null of any type.
    pub const NULL: Self = Self::Null { is_scalar: false, is_secret: false };

    /// A string from a configuration or a plan.
    pub fn from_text(text: &str) -> Self {
        if has_hole(text) { Self::Unknown } else { Self::with_holes(text.to_owned(), false) }
    }

    /// A string that is made of other values.
    pub fn with_holes(text: String, is_loose: bool) -> Self {
        Self::Scalar(Scalar { text: normalize_nfc(text).into(), kind: ScalarKind::String, is_loose, masked: None })
    }

    pub fn from_bool(flag: bool) -> Self {
        Self::Scalar(Scalar { text: flag.to_string().into(), kind: ScalarKind::Bool, is_loose: false, masked: None })
    }

    pub fn from_digits(digits: &str) -> Self {
        let number = |number: Decimal| Scalar {
            text: number.as_str().into(),
            kind: ScalarKind::Number,
            is_loose: false,
            masked: None,
        };
        Decimal::parse(digits).map(number).map_or(Self::Unknown, Self::Scalar)
    }

    pub fn from_count(count: usize) -> Self {
        Self::from_digits(&count.to_string())
    }

    /// Converts JSON. Its arrays get this `form`, and `string` converts its strings.
    pub fn from_json(json: &Json, form: Form, string: fn(&str) -> Self) -> Self {
        let part = |part| Self::from_json(part, form, string);
        match json {
            Json::Null => Self::NULL,
            Json::Bool(flag) => Self::from_bool(*flag),
            // A fraction may have lost digits.
            Json::Number(number) if number.is_f64() => Self::Unknown,
            Json::Number(number) => Self::from_digits(&number.to_string()),
            Json::String(text) => string(text),
            Json::Array(items) => Self::list(items.iter().map(part).collect(), form, true),
            Json::Object(fields) if fields.keys().any(|key| has_hole(key)) => Self::Unknown,
            Json::Object(fields) => Self::map(fields.iter().map(|(key, one)| (normalize_nfc(key.clone()), part(one)))),
        }
    }

    pub fn tuple(items: impl IntoIterator<Item = Self>) -> Self {
        Self::list(items.into_iter().collect(), Form::List, true)
    }

    pub fn list(items: Vec<Self>, form: Form, is_ordered: bool) -> Self {
        let is_ordered = is_ordered || items.len() < 2;
        Extent::of(items.iter())
            .map_or(Self::Failed, |extent| Self::List(Rc::new(List { items, form, is_ordered, extent })))
    }

    /// Of equal keys, the last one wins.
    pub fn map(fields: impl IntoIterator<Item = (String, Self)>) -> Self {
        let fields = Vec::from_iter(fields);
        let Some(mut extent) = Extent::of(fields.iter().map(|(_, field)| field)) else { return Self::Failed };
        extent.size += fields.iter().map(|(key, _)| key.len() / BYTES_PER_PART).sum::<usize>();
        Self::Map(Rc::new(Map { fields: fields.into_iter().collect(), extent }))
    }

    /// Returns a collection with other items or fields. `change` also gets the key of a field. Any other value stays as it is.
    pub fn map_parts(&self, change: impl Fn(Option<&str>, &Self) -> Self) -> Self {
        match self {
            Self::List(list) => {
                Self::list(list.items.iter().map(|item| change(None, item)).collect(), list.form, list.is_ordered)
            }
            Self::Map(map) => Self::map(map.fields.iter().map(|(key, field)| (key.clone(), change(Some(key), field)))),
            other => other.clone(),
        }
    }

    pub(super) fn extent(&self) -> Extent {
        let (size, has_secret, is_secret) = match self {
            Self::List(list) => return list.extent,
            Self::Map(map) => return map.extent,
            Self::Scalar(Scalar { text, masked, .. }) => {
                let is_secret = masked.as_ref().is_some_and(|masked| masked.chars().eq([MASK]));
                (1 + text.len() / BYTES_PER_PART, masked.is_some(), is_secret)
            }
            Self::Null { is_secret, .. } | Self::Lazy { is_secret, .. } => (1, *is_secret, *is_secret),
            Self::Unknown | Self::Failed => (1, false, false),
        };
        Extent { size, levels: 0, has_secret, is_secret }
    }

    /// The number of its parts. A shared part counts each time.
    pub fn size(&self) -> usize {
        self.extent().size
    }

    pub const fn scalar(&self) -> Option<&Scalar> {
        if let Self::Scalar(scalar) = self { Some(scalar) } else { None }
    }

    /// The text of a scalar, if all of it is known.
    pub fn plain(&self) -> Option<&str> {
        self.scalar().filter(|one| !one.is_document() && !has_hole(&one.text)).map(|one| &*one.text)
    }

    pub fn to_bool(&self) -> Option<bool> {
        self.plain()?.parse().ok()
    }

    pub(super) fn to_count(&self) -> Option<usize> {
        self.plain().filter(|text| !text.starts_with('+'))?.parse().ok()
    }

    pub(super) fn is_string(&self) -> bool {
        self.scalar().is_some_and(|scalar| scalar.kind == ScalarKind::String)
    }

    pub fn as_list(&self) -> Option<&List> {
        if let Self::List(list) = self { Some(list) } else { None }
    }

    pub fn as_map(&self) -> Option<&BTreeMap<String, Self>> {
        if let Self::Map(map) = self { Some(&map.fields) } else { None }
    }

    /// The keys and values of a loop over it, and whether they come in this order.
    pub fn entries(&self) -> Option<(Vec<(Self, Self)>, bool)> {
        if let Some(fields) = self.as_map() {
            let key = |key: &str| Self::from_text(key).secret_if(self.is_secret());
            return Some((fields.iter().map(|(name, field)| (key(name), field.clone())).collect(), true));
        }
        let list = self.as_list()?;
        let key = |position, item: &Self| match list.form {
            Form::Set => item.clone(),
            Form::List if list.is_ordered => Self::from_count(position).secret_if(self.is_secret()),
            _ => Self::Unknown,
        };
        let entries = list.items.iter().enumerate().map(|(position, item)| (key(position, item), item.clone()));
        Some((entries.collect(), list.is_ordered))
    }

    /// Returns it as it is after a conversion to a type that is not known, but that it shares with other values.
    pub(super) fn loosen(&self) -> Self {
        let loose = match self {
            Self::Scalar(scalar) if scalar.kind != ScalarKind::String => {
                Self::Scalar(Scalar { is_loose: true, ..scalar.clone() })
            }
            Self::List(list) => Self::list(list.loose_items(), Form::Either, list.is_ordered && list.is_sorted()),
            Self::Map(_) => self.map_parts(|_, field| field.loosen()),
            Self::Lazy { id, .. } => Self::Lazy { id: *id, is_loose: true, is_secret: false },
            Self::Null { .. } => Self::NULL,
            other => other.clone(),
        };
        loose.secret_if(self.is_secret())
    }

    /// Encodes it as `jsonencode` does, and says whether the result is loose.
    pub fn to_json(&self) -> Option<(String, bool)> {
        let (mut text, mut is_loose) = (String::new(), false);
        self.write_json(&mut text, &mut is_loose).map(|()| (text, is_loose))
    }

    fn write_json(&self, out: &mut String, is_loose: &mut bool) -> Option<()> {
        match self {
            Self::Unknown | Self::Failed | Self::Lazy { .. } => return None,
            Self::Null { .. } => out.push_str("null"),
            Self::Scalar(scalar) => {
                *is_loose |= scalar.is_loose;
                match scalar.kind {
                    ScalarKind::String => write_string(&scalar.text, out, is_loose),
                    ScalarKind::Bool | ScalarKind::Number => out.push_str(&scalar.text),
                }
            }
            Self::List(list) => {
                *is_loose |= !list.is_ordered;
                out.push('[');
                for (position, item) in list.items.iter().enumerate() {
                    out.extend((position > 0).then_some(','));
                    item.write_json(out, is_loose)?;
                }
                out.push(']');
            }
            Self::Map(map) => {
                out.push('{');
                for (position, (key, field)) in map.fields.iter().enumerate() {
                    out.extend((position > 0).then_some(','));
                    write_string(key, out, is_loose);
                    out.push(':');
                    field.write_json(out, is_loose)?;
                }
                out.push('}');
            }
        }
        Some(())
    }
}

/// The engines escape further characters, and some of them differently in each version.
fn write_string(text: &str, out: &mut String, is_loose: &mut bool) {
    *is_loose |= text.contains(['<', '>', '&', '\u{8}', '\u{c}', '\u{2028}', '\u{2029}']);
    out.push_str(&Json::from(text).to_string());
}

impl Scalar {
    pub(super) fn is_document(&self) -> bool {
        self.is_loose && self.kind == ScalarKind::String
    }
}

impl List {
    /// The items, if their order is known.
    pub(super) fn ordered(&self) -> Option<&[ExactValue]> {
        self.is_ordered.then_some(&self.items)
    }

    pub(super) fn loose_items(&self) -> Vec<ExactValue> {
        self.items.iter().map(ExactValue::loosen).collect()
    }

    /// Whether a set would have the same items in the same order.
    fn is_sorted(&self) -> bool {
        let texts: Option<Vec<_>> =
            self.items.iter().map(|item| if item.is_string() { item.plain() } else { None }).collect();
        texts.is_some_and(|texts| texts.is_sorted_by(|one, next| one < next))
    }
}

impl Extent {
    /// Returns `None` if a part has failed.
    fn of<'v>(parts: impl Iterator<Item = &'v ExactValue>) -> Option<Self> {
        let mut all = Self { size: 1, levels: 1, has_secret: false, is_secret: false };
        for part in parts {
            if matches!(part, ExactValue::Failed) {
                return None;
            }
            let own = part.extent();
            all.size = all.size.saturating_add(own.size);
            all.levels = all.levels.max(own.levels + 1);
            all.has_secret |= own.has_secret;
        }
        Some(all)
    }
}
