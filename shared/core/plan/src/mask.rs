//! Masks: which parts of a value are sensitive, and which are unknown until the apply (`R25`, `R26`).

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::Arc;

use crate::json::{JsonKind, MAX_DEPTH, ReadResult, Reader, key_order};
use crate::path::PathStep;
use crate::value::Value;

/// The mask of one value. The reader drops the parts that mark nothing, so every mask except [`Mask::Clear`] marks
/// something.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub enum Mask<'a> {
    /// Marks nothing: `false`, `null`, no mask, or a container without a `true`.
    #[default]
    Clear,
    /// Marks the whole value: `true`.
    Whole,
    /// Marks parts of an object, sorted by key.
    Keys(Arc<[(Cow<'a, str>, Mask<'a>)]>),
    /// Marks parts of a list. Elements without a mark are kept, because the length must equal that of the value.
    Items(Arc<[Mask<'a>]>),
}

/// The mask of a part that the mask of its container does not mention.
pub static CLEAR: Mask<'static> = Mask::Clear;

/// The last masks that were read, with their texts. Neighbouring resources have the same masks, so they share them.
#[derive(Default)]
pub(crate) struct RecentMasks<'a>([(&'a str, Mask<'a>); 8]);

impl<'a> RecentMasks<'a> {
    /// Like [`Mask::read`].
    pub(crate) fn read(&mut self, reader: &mut Reader<'a>) -> ReadResult<Mask<'a>> {
        if let Some((_, mask)) = self.0.iter().find(|(text, _)| reader.skip_repeated(text)) {
            return Ok(mask.clone());
        }
        let mut mask = Mask::Clear;
        let text = reader.source_of(|r| Mask::read(r).map(|read| mask = read))?;
        if text.starts_with(['{', '[']) {
            self.0.rotate_right(1);
            let [newest, ..] = &mut self.0;
            *newest = (text, mask.clone());
        }
        Ok(mask)
    }
}

impl<'a> Mask<'a> {
    /// Reads the next value as a mask. A string or a number is an error.
    pub fn read(reader: &mut Reader<'a>) -> ReadResult<Self> {
        Self::read_at(reader, 0)
    }

    fn read_at(reader: &mut Reader<'a>, depth: usize) -> ReadResult<Self> {
        let kind = reader.kind()?;
        if depth > MAX_DEPTH {
            return Err(reader.error("lists or objects nested too deeply"));
        }
        match kind {
            JsonKind::Null => reader.null().map(|()| Self::Clear),
            JsonKind::Bool => reader.bool().map(|whole| if whole { Self::Whole } else { Self::Clear }),
            JsonKind::Number | JsonKind::String => {
                Err(reader.error("a sensitive or unknown marker that is not a boolean, a list or an object"))
            }
            JsonKind::Array => {
                let mut items = Vec::new();
                reader.array(|r, _| {
                    items.push(Self::read_at(r, depth + 1)?);
                    Ok(())
                })?;
                Ok(if items.iter().all(Self::is_clear) { Self::Clear } else { Self::Items(items.into()) })
            }
            JsonKind::Object => {
                let mut keys = Vec::new();
                reader.object(|r, key| {
                    let mask = Self::read_at(r, depth + 1).map_err(|error| error.within("*"))?;
                    if !mask.is_clear() {
                        keys.push((key, mask));
                    }
                    Ok(())
                })?;
                keys.sort_unstable_by(|(one, _), (other, _)| one.cmp(other));
                Ok(if keys.is_empty() { Self::Clear } else { Self::Keys(keys.into()) })
            }
        }
    }

    /// Reads the next value, which is at `depth`, and appends only its marked parts to `found`. It is an error if the shape of the
    /// mask is not exactly that of the value.
    pub(crate) fn read_marked(
        &self,
        reader: &mut Reader<'a>,
        depth: usize,
        found: &mut Vec<Value<'a>>,
    ) -> ReadResult<()> {
        match self {
            Self::Clear => Value::check_at(reader, depth),
            Self::Whole => Value::read_inner(reader, depth).map(|value| found.push(value)),
            Self::Keys(_) => reader.object(|r, key| match self.field(&key) {
                Self::Clear => Value::check_at(r, depth + 1),
                mask => mask.read_marked(r, depth + 1, found),
            }),
            Self::Items(masks) => {
                let mut length = 0;
                reader.array(|r, position| {
                    length += 1;
                    self.element(position).read_marked(r, depth + 1, found)
                })?;
                if length == masks.len() {
                    Ok(())
                } else {
                    Err(reader.error("a list of sensitive or unknown markers whose length differs from the value's"))
                }
            }
        }
    }

    /// Builds the mask of a container from the masks of its children.
    pub fn from_children(value: &Value<'a>, mut mask_of: impl FnMut(PathStep<'_>, &Value<'a>) -> Self) -> Self {
        let masks = Vec::from_iter(value.children().map(|(step, child)| mask_of(step, child)));
        match value {
            _ if masks.iter().all(Self::is_clear) => Self::Clear,
            Value::Object(fields) => {
                let keys = fields.iter().map(|(key, _)| key.clone());
                Self::Keys(keys.zip(masks).filter(|(_, mask)| !mask.is_clear()).collect())
            }
            _ => Self::Items(masks.into()),
        }
    }

    /// Returns a mask with the marks of both. Where their shapes differ, it marks everything.
    pub(crate) fn union(&self, other: &Self) -> Self {
        match (self, other) {
            (Self::Clear, mask) | (mask, Self::Clear) => mask.clone(),
            (Self::Keys(own), Self::Keys(others)) => {
                let keys = BTreeSet::from_iter(own.iter().chain(&**others).map(|(key, _)| key));
                Self::Keys(keys.into_iter().map(|key| (key.clone(), self.field(key).union(other.field(key)))).collect())
            }
            (Self::Items(own), Self::Items(others)) => Self::Items(
                (0..own.len().max(others.len())).map(|at| self.element(at).union(other.element(at))).collect(),
            ),
            _ => Self::Whole,
        }
    }

    /// Converts the mask to the form that it has in plan JSON.
    pub fn to_value(&self) -> Value<'a> {
        match self {
            Self::Clear | Self::Whole => Value::Bool(!self.is_clear()),
            Self::Keys(keys) => Value::Object(keys.iter().map(|(key, mask)| (key.clone(), mask.to_value())).collect()),
            Self::Items(items) => Value::Array(items.iter().map(Self::to_value).collect()),
        }
    }

    /// Returns the mask of a field or an element.
    pub fn child(&self, step: PathStep<'_>) -> &Self {
        match step {
            PathStep::Key(key) => self.field(key),
            PathStep::Position(position) => self.element(position),
        }
    }

    /// Whether the mask marks nothing.
    pub const fn is_clear(&self) -> bool {
        matches!(self, Self::Clear)
    }

    /// The mask of the field `key`.
    #[inline]
    pub fn field(&self, key: &str) -> &Self {
        match self {
            // Most masks mark few fields, and their names differ in length.
            Self::Keys(keys) if keys.len() <= 8 => {
                keys.iter().find(|(name, _)| name == key).map_or(&CLEAR, |(_, mask)| mask)
            }
            Self::Keys(keys) => keys
                .binary_search_by(|(name, _)| key_order(name, key))
                .ok()
                .and_then(|found| keys.get(found))
                .map_or(&CLEAR, |(_, mask)| mask),
            _ => &CLEAR,
        }
    }

    /// Whether the mask marks the field `key` or a part of it.
    pub fn marks_field(&self, key: &str) -> bool {
        match self {
            Self::Clear => false,
            Self::Keys(_) => !self.field(key).is_clear(),
            // A mask of another shape hides a whole object.
            Self::Whole | Self::Items(_) => true,
        }
    }

    /// The mask of the element at `position`.
    pub fn element(&self, position: usize) -> &Self {
        match self {
            Self::Items(items) => items.get(position).unwrap_or(&CLEAR),
            _ => &CLEAR,
        }
    }

    /// The marked fields, if this is the mask of an object.
    pub fn keys(&self) -> &[(Cow<'a, str>, Self)] {
        match self {
            Self::Keys(keys) => keys,
            _ => &[],
        }
    }

    /// Whether this sensitivity mask hides all of `value`, the value on the same side of the change. It does if it is
    /// `true`, or if its shape does not fit the value. Null is hidden only by `true`.
    pub fn hides(&self, value: Option<&Value<'_>>) -> bool {
        match (self, value) {
            (Self::Clear, _) => false,
            (Self::Whole, _) => true,
            (_, None | Some(Value::Null)) | (Self::Keys(_), Some(Value::Object(_))) => false,
            (Self::Items(masks), Some(Value::Array(items))) => masks.len() != items.len(),
            (Self::Keys(_) | Self::Items(_), Some(_)) => true,
        }
    }

    /// Whether this sensitivity mask hides all of `value`, the value on the *other* side of the change, whose mask is
    /// `own`. Elements of lists with different lengths cannot be matched by position. So the whole list is hidden,
    /// unless `own` marks elements itself.
    pub fn hides_across(&self, value: Option<&Value<'_>>, own: &Self) -> bool {
        match (self, value) {
            (Self::Items(masks), Some(Value::Array(items))) => {
                masks.len() != items.len() && !items.is_empty() && own.is_clear()
            }
            _ => self.hides(value),
        }
    }

    /// Whether this unknown mask makes all of `value` unknown: it is `true`, or its shape does not fit the value.
    pub fn makes_unknown(&self, value: Option<&Value<'_>>) -> bool {
        match (self, value) {
            (Self::Clear, _) | (Self::Keys(_), Some(Value::Object(_))) => false,
            (Self::Items(masks), Some(Value::Array(items))) => masks.len() != items.len(),
            _ => true,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn mask(text: &str) -> ReadResult<Mask<'_>> {
        Mask::read(&mut Reader::new(text.as_bytes())?)
    }

    fn hides(mask_text: &str, value: &str) -> bool {
        let value = Value::read(&mut Reader::new(value.as_bytes()).unwrap()).unwrap();
        mask(mask_text).unwrap().hides(Some(&value))
    }

    #[test]
    fn a_mask_without_a_true_hides_nothing_whatever_its_shape() {
        for text in ["false", "null", "{}", "[]", "[false,[false],{\"a\":null}]", "{\"a\":{\"b\":[false]}}"] {
            assert_eq!(mask(text), Ok(Mask::Clear), "`{text}`");
        }
    }

    #[test]
    fn a_mask_that_does_not_fit_hides_the_whole_value() {
        assert!(hides("true", "null"));
        assert!(hides("[true]", "[1,2]"), "another length");
        assert!(hides("[true,false]", "[1]"), "another length");
        assert!(hides("{\"a\":true}", "[1]"), "an object's on a list");
        assert!(hides("[true]", "{\"a\":1}"), "a list's on an object");
        assert!(hides("{\"a\":true}", "\"text\""), "a container's on a scalar");
        assert!(!hides("{\"a\":true}", "null"), "null is hidden by a true at itself alone");
        assert!(!hides("{\"b\":true}", "{\"a\":1}"), "a mark on a key that is not there fits");
        assert!(!hides("[false,true]", "[1,2]"));
    }

    #[test]
    fn a_mask_is_made_of_booleans_and_containers_only() {
        for text in ["1", "\"true\"", "{\"a\":0}", "[\"\"]"] {
            assert_eq!(
                mask(text).unwrap_err().problem,
                "a sensitive or unknown marker that is not a boolean, a list or an object",
                "`{text}`"
            );
        }
    }

    #[test]
    fn recent_masks_are_those_of_their_texts() {
        let mut rng = fastrand::Rng::with_seed(1);
        let mut texts: Vec<String> = ["true", "false", "null", "{}", "[]", "[1]", "[true"].map(String::from).into();
        for _ in 0..12 {
            let [one, other] = [(); 2].map(|()| texts[rng.usize(..5)].clone());
            texts.extend([format!("[{one},{other}]"), format!(r#"{{"a":{one},"b":[{other}]}}"#)]);
        }
        let mut recent = RecentMasks::default();
        for _ in 0..2000 {
            let text = &texts[rng.usize(..texts.len())];
            let mut reader = Reader::of(text);
            assert_eq!(recent.read(&mut reader).and_then(|read| reader.end().map(|()| read)), mask(text), "{text}");
        }
    }

    #[test]
    fn a_union_loses_no_mark() {
        for [one, other, expected] in [
            ["false", r#"{"a":true}"#, r#"{"a":true}"#],
            ["true", r#"{"a":true}"#, "true"],
            [r#"{"a":[true],"b":true}"#, r#"{"a":[false,true]}"#, r#"{"a":[true,true],"b":true}"#],
            [r#"{"a":[{"b":true}]}"#, r#"{"a":{"c":true}}"#, r#"{"a":true}"#],
        ] {
            assert_eq!(mask(one).unwrap().union(&mask(other).unwrap()).to_value().to_json(), expected);
        }
    }
}
