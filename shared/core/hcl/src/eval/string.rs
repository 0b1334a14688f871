//! Partially known strings.

use std::sync::Arc;

use icu_normalizer::ComposingNormalizerBorrowed;

/// An unknown value, classified by where a path that contains it can point.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Gap {
    /// A variable without a value, or an attribute of a resource.
    Anything,
    /// A value without `..`: a number, a hash, or a function of strings without `..`.
    NoParent,
    /// A match of `*` in a `fileset` pattern: part of one path segment.
    GlobName,
    /// A match of `**` in a `fileset` pattern: any number of path segments.
    GlobPath,
    /// The absolute path of the repository, which differs between machines.
    Repository,
}

/// A known or unknown section of a [`PartialString`].
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum StringPart {
    Gap(Gap),
    Known(String),
}

/// A character or a gap of a [`PartialString`].
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum PartialChar {
    Gap(Gap),
    Known(char),
}

/// A string with gaps: `"envs/${var.stage}.yaml"` is `envs/`, a gap, and `.yaml`. Known parts are never empty or
/// adjacent.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct PartialString(Arc<[StringPart]>);

/// Applies Unicode NFC normalization, as the engines do to every string.
pub fn normalize_nfc(text: String) -> String {
    if text.is_ascii() { text } else { ComposingNormalizerBorrowed::new_nfc().normalize(&text).into_owned() }
}

impl FromIterator<StringPart> for PartialString {
    fn from_iter<I: IntoIterator<Item = StringPart>>(parts: I) -> Self {
        let mut joined = Vec::new();
        for part in parts {
            match (joined.last_mut(), part) {
                (_, StringPart::Known(next)) if next.is_empty() => {}
                (Some(StringPart::Known(last)), StringPart::Known(next)) => last.push_str(&next),
                (_, part) => joined.push(part),
            }
        }

        for part in &mut joined {
            if let StringPart::Known(known) = part {
                *known = normalize_nfc(std::mem::take(known));
            }
        }

        Self(joined.into())
    }
}

impl From<&str> for PartialString {
    fn from(text: &str) -> Self {
        Self::from_iter([StringPart::Known(text.to_owned())])
    }
}

impl From<String> for PartialString {
    fn from(text: String) -> Self {
        Self::from_iter([StringPart::Known(text)])
    }
}

impl From<Gap> for PartialString {
    fn from(gap: Gap) -> Self {
        Self::from_iter([StringPart::Gap(gap)])
    }
}

impl From<PartialChar> for PartialString {
    fn from(character: PartialChar) -> Self {
        match character {
            PartialChar::Gap(gap) => gap.into(),
            PartialChar::Known(known) => known.to_string().into(),
        }
    }
}

impl PartialString {
    pub fn parts(&self) -> &[StringPart] {
        &self.0
    }

    pub fn chars(&self) -> impl Iterator<Item = PartialChar> {
        self.0.iter().flat_map(|part| match part {
            StringPart::Gap(gap) => vec![PartialChar::Gap(*gap)],
            StringPart::Known(known) => known.chars().map(PartialChar::Known).collect(),
        })
    }

    /// Returns the whole string, if it has no gap.
    pub fn as_exact(&self) -> Option<&str> {
        match self.parts() {
            [] => Some(""),
            [StringPart::Known(text)] => Some(text),
            _ => None,
        }
    }

    /// Returns the text before the first gap.
    pub fn known_prefix(&self) -> &str {
        if let Some(StringPart::Known(start)) = self.0.first() { start } else { "" }
    }

    /// Returns the text after the last gap.
    pub fn known_suffix(&self) -> &str {
        if let Some(StringPart::Known(end)) = self.0.last() { end } else { "" }
    }

    pub fn starts_with(&self, gap: Gap) -> bool {
        self.0.first() == Some(&StringPart::Gap(gap))
    }

    pub fn ends_with(&self, gap: Gap) -> bool {
        self.0.last() == Some(&StringPart::Gap(gap))
    }

    pub fn has_any_gap(&self, gaps: &[Gap]) -> bool {
        self.0.iter().any(|part| matches!(part, StringPart::Gap(gap) if gaps.contains(gap)))
    }

    /// Whether the string has no gap other than the repository's path.
    pub fn is_fixed(&self) -> bool {
        !self.has_any_gap(&[Gap::Anything, Gap::NoParent, Gap::GlobName, Gap::GlobPath])
    }

    /// Returns a gap that covers any string built from parts of this one.
    pub fn to_gap(&self) -> Gap {
        let has_parent_segment =
            self.0.iter().any(|part| matches!(part, StringPart::Known(known) if known.contains("..")));
        if has_parent_segment || self.has_any_gap(&[Gap::Anything, Gap::Repository]) {
            Gap::Anything
        } else {
            Gap::NoParent
        }
    }

    /// Returns the length in bytes, counting each gap as one.
    pub fn byte_len(&self) -> usize {
        self.0.iter().map(|part| if let StringPart::Known(known) = part { known.len() } else { 1 }).sum()
    }

    pub fn concat(&self, next: impl Into<Self>) -> Self {
        self.0.iter().chain(next.into().parts()).cloned().collect()
    }

    /// Replaces each gap with `filler`.
    pub fn fill_gaps(&self, filler: &str) -> String {
        self.0.iter().map(|part| if let StringPart::Known(known) = part { known.as_str() } else { filler }).collect()
    }

    /// Returns HCL source in which each gap is a reference to an undefined variable, and so stays unknown.
    pub fn to_template(&self) -> String {
        self.fill_gaps("${unknown}")
    }

    /// Splits the known parts. There is at least one piece.
    pub fn split(&self, separator: &str) -> Vec<Self> {
        let mut pieces = Vec::new();
        let mut current = Vec::new();
        for part in self.parts() {
            let StringPart::Known(known) = part else {
                current.push(part.clone());
                continue;
            };
            for (index, piece) in known.split(separator).enumerate() {
                if index > 0 {
                    pieces.push(current.drain(..).collect());
                }
                current.push(StringPart::Known(piece.to_owned()));
            }
        }

        pieces.push(current.into_iter().collect());
        pieces
    }

    pub fn join(pieces: &[Self], separator: &str) -> Self {
        let separator = [StringPart::Known(separator.to_owned())];
        pieces.iter().flat_map(|piece| separator.iter().chain(piece.parts())).skip(1).cloned().collect()
    }

    /// Removes `suffix`, if the string is known to end with it.
    pub fn strip_suffix(&self, suffix: &str) -> Option<Self> {
        let end = self.known_suffix().strip_suffix(suffix)?;
        let mut parts = self.0.to_vec();
        if let Some(StringPart::Known(last)) = parts.last_mut() {
            last.truncate(end.len());
        }
        Some(parts.into_iter().collect())
    }
}
