//! The words of a finding, as typed parts. They are merged, named and shortened as parts, and written out last.

use std::borrow::Cow;
use std::fmt;

use plangate_base::display::and_more;
use serde::{Deserialize, Serialize};

use crate::quote::escape_name;

/// A sentence, or a part of one. It is safe to print, and has no final period. [`text!`](crate::text!) makes one from a template.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Text(Vec<Part>);

/// Stored judgements have these, so a variant keeps its serialized name.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Part {
    /// Our own words, and numbers.
    Words(Cow<'static, str>),
    /// A name or a value from the plan, escaped. It is set off as code.
    Name(String),
    List(List),
    /// The objects of the finding: "role `web`", or "2 roles".
    Subject,
    /// One object. It becomes the subject if the finding is about it.
    Object(Box<ObjectName>),
    /// What the resource belongs to, by its noun: "the bucket". People read its name, if the workspace has that.
    Owner(Cow<'static, str>),
    /// Stands before a policy: "any identity with". People read the roles that have it, if the workspace has some.
    Holders,
    /// What a holder does, and what a policy without a known holder allows.
    Gains,
    /// A word for one object, and for several.
    Forms(Cow<'static, str>, Cow<'static, str>),
    /// The wildcard of a policy's resources, which a headline need not explain.
    AllResources,
    /// The apply of this plan. A drift check has none, and speaks of the next.
    ThisApply,
    /// What stands before this is true by itself, so a headline can end here.
    Break,
}

/// Some items, and the number of those that are left out.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct List {
    pub items: Vec<Text>,
    pub omitted: usize,
    /// Whether "and" stands before the last item of a whole list.
    pub has_conjunction: bool,
}

impl Text {
    /// A name from a plan.
    pub fn name(name: &str) -> Self {
        Part::Name(escape_name(name)).into()
    }

    /// Lists the first `max` items, and counts the rest: `a, b and 3 more`.
    pub fn list(items: impl IntoIterator<Item = Self>, max: usize) -> Self {
        Self::new_list(items, max, false)
    }

    /// Like [`Self::list`], and `a, b and c` if none is left out.
    pub fn enumeration(items: impl IntoIterator<Item = Self>, max: usize) -> Self {
        Self::new_list(items, max, true)
    }

    /// Adds the number of further items.
    #[must_use]
    pub fn and_more(self, omitted: usize) -> Self {
        if omitted == 0 {
            return self;
        }
        Part::List(List { items: vec![self], omitted, has_conjunction: false }).into()
    }

    fn new_list(items: impl IntoIterator<Item = Self>, max: usize, has_conjunction: bool) -> Self {
        let mut rest = items.into_iter();
        let mut items: Vec<Self> = rest.by_ref().take(max).collect();
        let omitted = rest.count();
        if items.len() + omitted <= 1 {
            return items.pop().unwrap_or_default();
        }
        Part::List(List { items, omitted, has_conjunction }).into()
    }

    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn parts(&self) -> &[Part] {
        &self.0
    }

    pub fn push(&mut self, part: Part) {
        if !matches!(&part, Part::Words(words) if words.is_empty()) {
            self.0.push(part);
        }
    }

    pub fn append(&mut self, other: &Self) {
        self.0.extend_from_slice(&other.0);
    }

    /// Whether a part passes `test`, also in a list.
    pub fn has(&self, test: &impl Fn(&Part) -> bool) -> bool {
        let is_in_list = |part: &Part| matches!(part, Part::List(list) if list.items.iter().any(|item| item.has(test)));
        self.0.iter().any(|part| test(part) || is_in_list(part))
    }

    /// Whether it speaks of the objects of its finding by name or number.
    pub fn has_subject(&self) -> bool {
        self.has(&|part| *part == Part::Subject)
    }

    /// Replaces each part for which `replacement` returns a text, also in lists. It also gets the parts before.
    pub fn replace(&mut self, replacement: &mut impl FnMut(&Part, &[Part]) -> Option<Self>) {
        let mut position = 0;
        while let Some((before, [part, ..])) = self.0.split_at_mut_checked(position) {
            if let Some(text) = replacement(part, before) {
                let end = position + text.0.len();
                self.0.splice(position..=position, text.0);
                position = end;
                continue;
            }
            if let Part::List(list) = part {
                list.items.iter_mut().for_each(|item| item.replace(replacement));
            }
            position += 1;
        }
    }

    /// Replaces each part that equals `old`.
    pub fn substitute(&mut self, old: &Part, new: &Self) {
        self.replace(&mut |part, _| (part == old).then(|| new.clone()));
    }

    /// Keeps the words for one object, however many the finding has.
    pub fn make_singular(&mut self) {
        self.replace(&mut |part, _| matches!(part, Part::Forms(..) | Part::Gains).then(|| part.to_string().into()));
    }
}

impl From<Part> for Text {
    fn from(part: Part) -> Self {
        Self::from_iter([part])
    }
}

impl From<&'static str> for Text {
    fn from(words: &'static str) -> Self {
        Part::Words(words.into()).into()
    }
}

impl From<String> for Text {
    fn from(words: String) -> Self {
        Part::Words(words.into()).into()
    }
}

impl From<ObjectName> for Text {
    fn from(object: ObjectName) -> Self {
        Part::Object(Box::new(object)).into()
    }
}

impl FromIterator<Part> for Text {
    fn from_iter<I: IntoIterator<Item = Part>>(parts: I) -> Self {
        let mut text = Self::default();
        parts.into_iter().for_each(|part| text.push(part));
        text
    }
}

/// Writes the words for one object. A subject that nothing has replaced is a control character, which no escaped text has.
impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|part| part.fmt(f))
    }
}

impl fmt::Display for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Words(words) | Self::Forms(words, _) => f.write_str(words),
            Self::Name(name) => write!(f, "`{name}`"),
            Self::List(list) => list.fmt(f),
            Self::Subject => f.write_str("\u{1}"),
            Self::Object(object) => object.fmt(f),
            Self::Owner(noun) => write!(f, "the {noun}"),
            Self::Holders => f.write_str("any identity with "),
            Self::Gains => f.write_str("gains"),
            Self::AllResources => f.write_str("all resources (`*`)"),
            Self::ThisApply => f.write_str("this apply"),
            Self::Break => Ok(()),
        }
    }
}

impl fmt::Display for List {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (position, item) in self.items.iter().enumerate() {
            let is_last = position + 1 == self.items.len() && self.omitted == 0;
            if position > 0 {
                f.write_str(if is_last && self.has_conjunction { " and " } else { ", " })?;
            }
            item.fmt(f)?;
        }
        f.write_str(&and_more("", self.omitted))
    }
}

/// What a sentence calls an object, such as "table `ledger`". Its texts are safe to print.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ObjectName {
    /// For example `log group`.
    pub noun: String,
    /// The escaped name, or the address if no name is visible.
    pub name: String,
    /// Whether `name` is only that of a resource which configures the object.
    pub is_name_of_part: bool,
}

impl ObjectName {
    /// Escapes `name`.
    pub fn new(noun: impl Into<String>, name: &str) -> Self {
        Self { noun: noun.into(), name: escape_name(name), is_name_of_part: false }
    }

    /// Returns the words after the noun.
    pub fn name_to_text(&self) -> Text {
        let preposition = if self.is_name_of_part { "of " } else { "" };
        Text::from_iter([Part::Words(preposition.into()), Part::Name(self.name.clone())])
    }

    /// Returns the noun and the name as ordinary parts.
    pub fn to_text(&self) -> Text {
        let mut text = Text::from(format!("{} ", self.noun));
        text.append(&self.name_to_text());
        text
    }
}

impl fmt::Display for ObjectName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_text().fmt(f)
    }
}
