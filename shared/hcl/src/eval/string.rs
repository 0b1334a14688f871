//! Texts of which only parts are known.

use std::sync::Arc;

use icu_normalizer::ComposingNormalizerBorrowed;

/// The kinds of unknown values. They differ in where a path with such a part can lead.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Gap {
    /// A variable without a value, or an attribute of a resource.
    Anything,
    /// Anything without `..`: a number, a hash, or what a function makes of texts without `..`.
    NoParent,
    /// What the `*` of a `fileset` finds: a part of one name.
    GlobName,
    /// What its `**` finds: any number of names.
    GlobPath,
    /// The absolute path of the repository, which differs between machines.
    Repository,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum StringPart {
    Gap(Gap),
    Known(String),
}

/// One position in a text.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum PartialChar {
    Gap(Gap),
    Known(char),
}

/// `"envs/${var.stage}.yaml"` is `envs/`, a gap, and `.yaml`. No known part is empty or follows another one.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct PartialString(Arc<[StringPart]>);

/// The engines compose letters and accents in every text (Unicode NFC).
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
    fn from(sign: PartialChar) -> Self {
        match sign {
            PartialChar::Gap(gap) => gap.into(),
            PartialChar::Known(letter) => letter.to_string().into(),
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

    /// The whole text, if it has no gap.
    pub fn as_exact(&self) -> Option<&str> {
        match self.parts() {
            [] => Some(""),
            [StringPart::Known(text)] => Some(text),
            _ => None,
        }
    }

    /// What is before the first gap.
    pub fn known_prefix(&self) -> &str {
        if let Some(StringPart::Known(start)) = self.0.first() { start } else { "" }
    }

    /// What is behind the last gap.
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

    /// Whether it has no gap but the path of the repository.
    pub fn is_fixed(&self) -> bool {
        !self.has_any_gap(&[Gap::Anything, Gap::NoParent, Gap::GlobName, Gap::GlobPath])
    }

    /// The gap for something that is made of parts of this text.
    pub fn to_gap(&self) -> Gap {
        let leads_up = self.0.iter().any(|part| matches!(part, StringPart::Known(known) if known.contains("..")));
        if leads_up || self.has_any_gap(&[Gap::Anything, Gap::Repository]) { Gap::Anything } else { Gap::NoParent }
    }

    /// Its bytes. A gap counts as one.
    pub fn byte_len(&self) -> usize {
        self.0.iter().map(|part| if let StringPart::Known(known) = part { known.len() } else { 1 }).sum()
    }

    pub fn concat(&self, next: impl Into<Self>) -> Self {
        self.0.iter().chain(next.into().parts()).cloned().collect()
    }

    /// The text with `filler` in place of each gap.
    pub fn fill_gaps(&self, filler: &str) -> String {
        self.0.iter().map(|part| if let StringPart::Known(known) = part { known.as_str() } else { filler }).collect()
    }

    /// The source of a template or a file in HCL. Nothing defines `unknown`, so each gap stays one.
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
            for (number, piece) in known.split(separator).enumerate() {
                if number > 0 {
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

    /// `None` unless the text is known to end with `suffix`.
    pub fn strip_suffix(&self, suffix: &str) -> Option<Self> {
        let end = self.known_suffix().strip_suffix(suffix)?;
        let mut parts = self.0.to_vec();
        if let Some(StringPart::Known(last)) = parts.last_mut() {
            last.truncate(end.len());
        }
        Some(parts.into_iter().collect())
    }
}
