//! JSON values of a plan document: borrowed, with sorted keys, and numbers with the digits of the source.
//!
//! What is unknown, redacted or a reference has a variant that no JSON is read as, so that no text can imitate it. Such a value is
//! not empty, and has no text.

use std::borrow::Cow;
use std::fmt;

use crate::json::{FEW_KEYS, JsonKind, MAX_DEPTH, ReadResult, Reader, key_order};

/// The value of an attribute or an output.
#[derive(Clone, PartialEq, Eq)]
pub enum Value<'a> {
    /// `null`.
    Null,
    /// `true` or `false`.
    Bool(bool),
    /// A number, with the digits of the source.
    Number(&'a str),
    /// A string.
    String(Cow<'a, str>),
    /// A list.
    Array(Box<[Value<'a>]>),
    /// An object, sorted by the bytes of its keys, without duplicate keys.
    Object(Fields<'a>),
    /// It is known only after the apply.
    Unknown,
    /// It must not be shown. The content only tells it from other redacted values, and can be the secret itself.
    Redacted(Box<str>),
    /// A text of which the apply generates all or a part. Each such part is a [hole](crate::document::HOLE_BRACKETS) with the
    /// name of its source.
    Reference(Box<str>),
}

// A large plan has millions of values.
const _: () = assert!(size_of::<Value<'_>>() == size_of::<String>());

type Fields<'a> = Box<[(Cow<'a, str>, Value<'a>)]>;

impl<'a> Value<'a> {
    /// Reads the next value, at most [`MAX_DEPTH`] levels deep.
    pub fn read(reader: &mut Reader<'a>) -> ReadResult<Self> {
        Self::read_inner(reader, 0)
    }

    /// The same for a value inside `depth` containers.
    pub(super) fn read_inner(reader: &mut Reader<'a>, depth: usize) -> ReadResult<Self> {
        Self::read_at(reader, depth, &mut Parts::default())
    }

    /// Like [`Value::read`], but an object gets only the fields that `wanted` accepts.
    pub fn read_fields(reader: &mut Reader<'a>, wanted: impl Fn(&str) -> bool) -> ReadResult<Self> {
        if reader.kind()? != JsonKind::Object {
            return Self::read(reader);
        }
        let mut parts = Parts::of_resource();
        reader.object(|r, key| {
            if !wanted(&key) {
                return Self::check_at(r, 1);
            }
            let field = Self::read_at(r, 1, &mut parts)?;
            parts.fields.push((key, field));
            Ok(())
        })?;
        Ok(Self::Object(parts.object_from(0)))
    }

    /// The object or list of which `text` is the JSON.
    pub fn of_document(text: &'a str) -> Option<Self> {
        text.trim_start().starts_with(['{', '[']).then_some(())?;
        let mut reader = Reader::of(text);
        let value = Self::read(&mut reader).ok()?;
        reader.end().ok().map(|()| value)
    }

    #[inline(always)]
    fn read_at(reader: &mut Reader<'a>, depth: usize, parts: &mut Parts<'a>) -> ReadResult<Self> {
        let kind = reader.kind()?;
        if depth > MAX_DEPTH {
            return Err(reader.error("lists or objects nested too deeply"));
        }
        match kind {
            JsonKind::Null => reader.null().map(|()| Self::Null),
            JsonKind::Bool => reader.bool().map(Self::Bool),
            JsonKind::Number => reader.number().map(Self::Number),
            JsonKind::String => reader.string().map(Self::String),
            JsonKind::Array => Self::read_list(reader, depth, parts).map(Self::Array),
            JsonKind::Object => Self::read_object(reader, depth, parts).map(Self::Object),
        }
    }

    // Only containers cost a call.
    #[inline(never)]
    fn read_list(reader: &mut Reader<'a>, depth: usize, parts: &mut Parts<'a>) -> ReadResult<Box<[Self]>> {
        let first = parts.items.len();
        reader.array(|r, _| {
            let item = Self::read_at(r, depth + 1, parts)?;
            parts.items.push(item);
            Ok(())
        })?;
        Ok(take_from(&mut parts.items, first))
    }

    #[inline(never)]
    fn read_object(reader: &mut Reader<'a>, depth: usize, parts: &mut Parts<'a>) -> ReadResult<Fields<'a>> {
        let first = parts.fields.len();
        reader.object(|r, key| {
            // An error contains positions but no keys, because the proposer may choose the keys.
            let field = Self::read_at(r, depth + 1, parts).map_err(|error| error.within("*"))?;
            parts.fields.push((key, field));
            Ok(())
        })?;
        Ok(parts.object_from(first))
    }

    /// Skips the next value, with the same checks as [`Value::read`].
    pub(crate) fn check(reader: &mut Reader<'a>) -> ReadResult<()> {
        Self::check_at(reader, 0)
    }

    #[inline(always)]
    pub(super) fn check_at(reader: &mut Reader<'a>, depth: usize) -> ReadResult<()> {
        let kind = reader.kind()?;
        if depth > MAX_DEPTH {
            return Err(reader.error("lists or objects nested too deeply"));
        }
        match kind {
            JsonKind::Array => Self::check_list(reader, depth),
            JsonKind::Object => Self::check_object(reader, depth),
            scalar => reader.skip_scalar(scalar),
        }
    }

    #[inline(never)]
    fn check_list(reader: &mut Reader<'a>, depth: usize) -> ReadResult<()> {
        reader.array(|r, _| Self::check_at(r, depth + 1))
    }

    #[inline(never)]
    fn check_object(reader: &mut Reader<'a>, depth: usize) -> ReadResult<()> {
        reader.object(|r, _| Self::check_at(r, depth + 1).map_err(|error| error.within("*")))
    }

    /// The field `key` of an object.
    pub fn field(&self, key: &str) -> Option<&Self> {
        match self {
            // Most keys differ in their length, which is compared first.
            Self::Object(fields) if fields.len() <= FEW_KEYS => {
                fields.iter().find(|(name, _)| name == key).map(|(_, value)| value)
            }
            Self::Object(fields) => {
                let found = fields.binary_search_by(|(name, _)| key_order(name, key)).ok()?;
                fields.get(found).map(|(_, value)| value)
            }
            _ => None,
        }
    }

    /// The field `key` of an object, or null.
    pub fn get(&self, key: &str) -> &Self {
        self.field(key).unwrap_or(&Value::Null)
    }

    /// Like [`Value::get`], but each field of an unknown or redacted value is so too.
    pub fn get_or_unseen(&self, key: &str) -> &Self {
        if self.is_unseen() { self } else { self.get(key) }
    }

    /// Whether this is unknown or redacted as a whole.
    pub const fn is_unseen(&self) -> bool {
        matches!(self, Self::Unknown | Self::Redacted(_))
    }

    /// Whether this is redacted as a whole.
    pub const fn is_redacted(&self) -> bool {
        matches!(self, Self::Redacted(_))
    }

    /// Whether any part is unknown or redacted.
    pub fn has_unseen(&self) -> bool {
        self.has_leaf(Self::is_unseen)
    }

    /// Whether any part is redacted.
    pub fn has_redacted(&self) -> bool {
        self.has_leaf(Self::is_redacted)
    }

    /// Whether any part is unknown, redacted or a reference.
    pub fn has_gap(&self) -> bool {
        self.has_leaf(|leaf| leaf.is_unseen() || matches!(leaf, Self::Reference(_)))
    }

    /// Whether any value that is no container is wanted.
    pub fn has_leaf(&self, is_wanted: fn(&Self) -> bool) -> bool {
        match self {
            Self::Array(items) => items.iter().any(|item| item.has_leaf(is_wanted)),
            Self::Object(fields) => fields.iter().any(|(_, field)| field.has_leaf(is_wanted)),
            _ => is_wanted(self),
        }
    }

    /// Returns a copy in which `replace` gives each value that is no container.
    #[must_use]
    pub fn map_leaves(&self, replace: &impl Fn(&Self) -> Self) -> Self {
        match self {
            Self::Array(items) => Self::Array(items.iter().map(|item| item.map_leaves(replace)).collect()),
            Self::Object(fields) => {
                Self::Object(fields.iter().map(|(key, field)| (key.clone(), field.map_leaves(replace))).collect())
            }
            _ => replace(self),
        }
    }

    /// The sorted names of the fields in which two objects differ. A missing field is null.
    pub fn differing<'v>(&'v self, other: &'v Self) -> Vec<&'v str> {
        let names = self.fields().iter().chain(other.fields()).map(|(name, _)| name.as_ref());
        let mut names: Vec<&str> = names.filter(|name| self.get(name) != other.get(name)).collect();
        names.sort_unstable();
        names.dedup();
        names
    }

    /// Whether this is null or has no content. Providers use these forms interchangeably for what is not set.
    pub fn is_empty(&self) -> bool {
        match self {
            Self::Null => true,
            Self::String(text) => text.is_empty(),
            Self::Array(items) => items.is_empty(),
            Self::Object(fields) => fields.is_empty(),
            Self::Bool(_) | Self::Number(_) | Self::Unknown | Self::Redacted(_) | Self::Reference(_) => false,
        }
    }

    /// Whether this is empty, zero or false.
    pub fn is_zero(&self) -> bool {
        self.is_empty() || matches!(self, Self::Bool(false) | Self::Number("0"))
    }

    /// The number, if this is one.
    pub fn number(&self) -> Option<f64> {
        if let Self::Number(digits) = self { digits.parse().ok() } else { None }
    }

    /// The elements of a list. Any other value that is not empty is a list of one.
    pub fn as_list(&self) -> &[Self] {
        if self.is_empty() || matches!(self, Self::Array(_)) { self.elements() } else { std::slice::from_ref(self) }
    }

    /// The values at any depth that are no containers.
    pub fn leaves(&self) -> Vec<&Self> {
        let mut leaves = Vec::new();
        self.add_leaves(&mut leaves);
        leaves
    }

    /// Appends them to `leaves`.
    fn add_leaves<'v>(&'v self, leaves: &mut Vec<&'v Self>) {
        match self {
            Self::Array(items) => items.iter().for_each(|item| item.add_leaves(leaves)),
            Self::Object(fields) => fields.iter().for_each(|(_, field)| field.add_leaves(leaves)),
            _ => leaves.push(self),
        }
    }

    /// The strings at any depth that are not empty.
    pub fn texts(&self) -> impl Iterator<Item = &str> {
        self.leaves().into_iter().filter_map(Self::text).filter(|text| !text.is_empty())
    }

    /// The element of a list at `position`.
    pub fn element(&self, position: usize) -> Option<&Self> {
        match self {
            Self::Array(items) => items.get(position),
            _ => None,
        }
    }

    /// Returns the text of a string, or the digits of a number.
    pub fn scalar(&self) -> Option<&str> {
        if let Self::Number(digits) = self { Some(digits) } else { self.text() }
    }

    /// Returns a string, a number or a boolean as it is written.
    pub fn word(&self) -> Option<&str> {
        match self {
            Self::Bool(flag) => Some(if *flag { "true" } else { "false" }),
            _ => self.scalar(),
        }
    }

    /// Returns the text of a string, or that of a reference with its holes.
    pub fn text_with_holes(&self) -> Option<&str> {
        if let Self::Reference(text) = self { Some(text) } else { self.text() }
    }

    /// Iterates over the strings and numbers at any depth.
    pub fn scalars(&self) -> impl Iterator<Item = &str> {
        self.leaves().into_iter().filter_map(Self::scalar)
    }

    /// The text, if this is a string.
    pub fn text(&self) -> Option<&str> {
        match self {
            Self::String(text) => Some(text),
            _ => None,
        }
    }

    /// The elements, if this is a list.
    pub fn elements(&self) -> &[Self] {
        match self {
            Self::Array(items) => items,
            _ => &[],
        }
    }

    /// The fields, if this is an object.
    pub fn fields(&self) -> &[(Cow<'a, str>, Self)] {
        match self {
            Self::Object(fields) => fields,
            _ => &[],
        }
    }
}

/// The parts of the containers that are being read, those of the innermost one last. Each container gets its parts when it is
/// complete, in one allocation of the right size.
#[derive(Default)]
struct Parts<'a> {
    items: Vec<Value<'a>>,
    fields: Vec<(Cow<'a, str>, Value<'a>)>,
}

impl<'a> Parts<'a> {
    /// With room for the attributes of a usual resource.
    fn of_resource() -> Self {
        Self { items: Vec::with_capacity(8), fields: Vec::with_capacity(64) }
    }

    /// Takes the fields from `first` on, sorted by their keys.
    fn object_from(&mut self, first: usize) -> Fields<'a> {
        let fields = self.fields.get_mut(first..).unwrap_or_default();
        // The stable sort is faster here: it merges runs that are sorted already.
        fields.sort_by(|(one, _), (other, _)| key_order(one, other));
        take_from(&mut self.fields, first)
    }
}

/// Moves the parts from `first` on in one copy.
fn take_from<T>(parts: &mut Vec<T>, first: usize) -> Box<[T]> {
    parts.split_off(first).into_boxed_slice()
}

/// The text of a valid value that is not parsed yet. Most values of a plan are never needed.
#[derive(Clone, Copy)]
pub(crate) struct RawValue<'a>(&'a str);

impl<'a> RawValue<'a> {
    /// Checks the next value and keeps its text. Null is `None`. It needs no check if it repeats `former`, as in each resource
    /// that stays.
    pub(crate) fn read(reader: &mut Reader<'a>, former: Option<Self>) -> ReadResult<Option<Self>> {
        if former.is_some_and(|former| reader.skip_repeated(former.0)) {
            return Ok(former);
        }
        let text = reader.source_of(Value::check)?;
        Ok((text != "null").then_some(Self(text)))
    }

    /// Two objects without the fields that both write alike, which are most. `None` if one is no object.
    pub(crate) fn parse_differing(sides: [Self; 2]) -> Option<[Value<'a>; 2]> {
        sides.iter().all(|side| side.0.starts_with('{')).then_some(())?;
        let [mut old, mut new] = sides.map(Self::fields);
        // Most objects keep their keys and the order of them, so that little is left to sort.
        let mut others = new.iter();
        let alike: Vec<bool> = old.iter().map(|field| others.next() == Some(field)).collect();
        for fields in [&mut old, &mut new] {
            let mut alike = alike.iter();
            fields.retain(|_| alike.next() != Some(&true));
            fields.sort_unstable();
        }
        Some([(&old, &new), (&new, &old)].map(|(own, other)| {
            let differing = own.iter().filter(|field| other.binary_search(field).is_err());
            Value::Object(differing.filter_map(|(key, text)| Some((key.clone(), Self(text).parse().ok()?))).collect())
        }))
    }

    /// The JSON text.
    pub(crate) const fn source(self) -> &'a str {
        self.0
    }

    /// The JSON texts of the fields of an object.
    fn fields(self) -> Vec<(Cow<'a, str>, &'a str)> {
        let mut fields = Vec::with_capacity(16);
        drop(
            Reader::of_checked(self.0).object(|r, key| r.source_of(Reader::skip).map(|text| fields.push((key, text)))),
        );
        fields
    }

    /// Parses the value.
    ///
    /// # Errors
    /// Never, because the text was checked.
    pub(crate) fn parse(self) -> ReadResult<Value<'a>> {
        Value::read_at(&mut Reader::of_checked(self.0), 0, &mut Parts::of_resource())
    }

    /// Parses the value. An object gets only the fields that `wanted` accepts.
    ///
    /// # Errors
    /// Never, because the text was checked.
    pub(crate) fn parse_fields(self, wanted: impl Fn(&str) -> bool) -> ReadResult<Value<'a>> {
        Value::read_fields(&mut Reader::of_checked(self.0), wanted)
    }
}

/// Shows the kind of the value and not its content: debug output ends in logs.
impl fmt::Debug for Value<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Null => "Null",
            Self::Bool(_) => "Bool",
            Self::Number(_) => "Number",
            Self::String(_) => "String",
            Self::Array(_) => "Array",
            Self::Object(_) => "Object",
            Self::Unknown => "Unknown",
            Self::Redacted(_) => "Redacted",
            Self::Reference(_) => "Reference",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> ReadResult<Value<'_>> {
        Value::read(&mut Reader::new(text.as_bytes())?)
    }

    #[test]
    fn numbers_keep_their_digits_and_objects_are_found_by_key() {
        let value = read(r#"{"z":1E5,"a":[123456789012345678901234567890,-0.10]}"#).unwrap();
        assert_eq!(value.field("z"), Some(&Value::Number("1E5")));
        assert_eq!(
            value.field("a").unwrap().elements(),
            [Value::Number("123456789012345678901234567890"), Value::Number("-0.10")]
        );
        assert_eq!(value.field("b"), None);
    }

    #[test]
    fn each_field_is_found_in_objects_of_any_size() {
        for count in 0..3 * FEW_KEYS {
            let fields = Vec::from_iter((0..count).rev().map(|number| format!(r#""k{number}":{number}"#)));
            let text = format!("{{{}}}", fields.join(","));
            let object = read(&text).unwrap();
            for number in 0..count {
                assert_eq!(object.get(&format!("k{number}")), &Value::Number(&number.to_string()));
            }
            assert_eq!(object.field(&format!("k{count}")), None);
        }
    }

    #[test]
    fn an_object_with_the_magic_key_of_serde_json_stays_an_object() {
        let value = read(r#"{"$serde_json::private::Number":"7"}"#).unwrap();
        assert!(matches!(value, Value::Object(_)));
    }

    #[test]
    fn parsed_values_have_a_depth_limit() {
        assert!(read(&("[".repeat(128) + &"]".repeat(128))).is_ok());
        assert!(read(&"[".repeat(1_000_000)).is_err());
    }

    #[test]
    fn raw_values_and_parsed_values_reject_the_same_text() {
        for bad in [
            "",
            "{\"a\":1,\"\\u0061\":2}",
            "[1,]",
            "{\"a\":[{\"b\":1,\"b\":2}]}",
            "01",
            "\"\\ud800\"",
            &"[".repeat(1000),
        ] {
            let mut reader = Reader::new(bad.as_bytes()).unwrap();
            assert_eq!(RawValue::read(&mut reader, None).err(), read(bad).err(), "{bad}");
        }
        let text = " {\"a\":[1,\"\\n\",{}]}";
        let raw = RawValue::read(&mut Reader::new(text.as_bytes()).unwrap(), None).unwrap().unwrap();
        assert_eq!(raw.parse(), read(text));
        assert!(RawValue::read(&mut Reader::new(b" null").unwrap(), None).unwrap().is_none());
    }

    #[test]
    fn no_text_passes_for_what_is_unknown_redacted_or_a_reference() {
        let redacted = Value::Redacted("hunter2".into());
        for gap in [Value::Unknown, redacted.clone(), Value::Reference("⟨aws_vpc.main⟩".into())] {
            assert!(gap.has_gap() && !gap.is_zero() && gap.word().is_none());
            assert!(read(&gap.to_json()).is_err());
            for text in [gap.to_json(), crate::display::inline(&gap), "\0".to_owned()] {
                let imitation = Value::String(text.into());
                assert!(!imitation.has_gap() && imitation.to_json() != gap.to_json());
            }
        }
        assert!(!format!("{redacted:?} {}", crate::display::inline(&redacted)).contains("hunter2"));
    }

    #[test]
    fn debug_output_contains_no_value() {
        assert_eq!(format!("{:?}", read(r#"{"password":"hunter2"}"#).unwrap()), "Object");
    }

    #[test]
    fn the_differing_fields_are_those_of_the_whole_objects() {
        let mut rng = fastrand::Rng::with_seed(1);
        for _ in 0..2000 {
            let texts = [(); 2].map(|()| {
                let mut keys = ["a", "b", "c", "d", "e"];
                keys.swap(rng.usize(..5), rng.usize(..5));
                let fields: Vec<_> =
                    keys.iter().take(rng.usize(..6)).map(|key| format!(r#""{key}":{}"#, rng.u8(..2))).collect();
                format!("{{{}}}", fields.join(","))
            });
            let [old, new] = texts.each_ref().map(|text| read(text).unwrap());
            let expected = [(&old, &new), (&new, &old)].map(|(own, other)| {
                Value::Object(own.fields().iter().filter(|field| !other.fields().contains(field)).cloned().collect())
            });
            assert_eq!(
                RawValue::parse_differing(texts.each_ref().map(|text| RawValue(text))),
                Some(expected),
                "{texts:?}"
            );
        }
    }
}
