//! Texts of which only parts are known.

use std::sync::Arc;

use icu_normalizer::ComposingNormalizerBorrowed;

/// The kinds of unknown values. They differ in where a path with such a part can lead.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Gap {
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
pub(crate) enum Part {
    Gap(Gap),
    Known(String),
}

/// One position in a text.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Sign {
    Gap(Gap),
    Letter(char),
}

/// `"envs/${var.stage}.yaml"` is `envs/`, a gap, and `.yaml`. No known part is empty or follows another one.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Text(Arc<[Part]>);

/// The engines compose letters and accents in every text (Unicode NFC).
pub(crate) fn normalized(text: String) -> String {
    if text.is_ascii() { text } else { ComposingNormalizerBorrowed::new_nfc().normalize(&text).into_owned() }
}

impl FromIterator<Part> for Text {
    fn from_iter<I: IntoIterator<Item = Part>>(parts: I) -> Self {
        let mut joined = Vec::new();
        for part in parts {
            match (joined.last_mut(), part) {
                (_, Part::Known(next)) if next.is_empty() => {}
                (Some(Part::Known(last)), Part::Known(next)) => last.push_str(&next),
                (_, part) => joined.push(part),
            }
        }
        for part in &mut joined {
            if let Part::Known(known) = part {
                *known = normalized(std::mem::take(known));
            }
        }
        Self(joined.into())
    }
}

impl From<&str> for Text {
    fn from(text: &str) -> Self {
        Self::from_iter([Part::Known(text.to_owned())])
    }
}

impl From<String> for Text {
    fn from(text: String) -> Self {
        Self::from_iter([Part::Known(text)])
    }
}

impl From<Gap> for Text {
    fn from(gap: Gap) -> Self {
        Self::from_iter([Part::Gap(gap)])
    }
}

impl From<Sign> for Text {
    fn from(sign: Sign) -> Self {
        match sign {
            Sign::Gap(gap) => gap.into(),
            Sign::Letter(letter) => letter.to_string().into(),
        }
    }
}

impl Text {
    pub(crate) fn parts(&self) -> &[Part] {
        &self.0
    }

    pub(crate) fn signs(&self) -> impl Iterator<Item = Sign> {
        self.0.iter().flat_map(|part| match part {
            Part::Gap(gap) => vec![Sign::Gap(*gap)],
            Part::Known(known) => known.chars().map(Sign::Letter).collect(),
        })
    }

    /// The whole text, if it has no gap.
    pub(crate) fn exact(&self) -> Option<&str> {
        match self.parts() {
            [] => Some(""),
            [Part::Known(text)] => Some(text),
            _ => None,
        }
    }

    /// What is before the first gap.
    pub(crate) fn known_start(&self) -> &str {
        if let Some(Part::Known(start)) = self.0.first() { start } else { "" }
    }

    /// What is behind the last gap.
    pub(crate) fn known_end(&self) -> &str {
        if let Some(Part::Known(end)) = self.0.last() { end } else { "" }
    }

    pub(crate) fn starts_with(&self, gap: Gap) -> bool {
        self.0.first() == Some(&Part::Gap(gap))
    }

    pub(crate) fn ends_with(&self, gap: Gap) -> bool {
        self.0.last() == Some(&Part::Gap(gap))
    }

    pub(crate) fn has_any(&self, gaps: &[Gap]) -> bool {
        self.0.iter().any(|part| matches!(part, Part::Gap(gap) if gaps.contains(gap)))
    }

    /// Whether it has no gap but the path of the repository.
    pub(crate) fn is_fixed(&self) -> bool {
        !self.has_any(&[Gap::Anything, Gap::NoParent, Gap::GlobName, Gap::GlobPath])
    }

    /// The gap for something that is made of parts of this text.
    pub(crate) fn as_gap(&self) -> Gap {
        let leads_up = self.0.iter().any(|part| matches!(part, Part::Known(known) if known.contains("..")));
        if leads_up || self.has_any(&[Gap::Anything, Gap::Repository]) { Gap::Anything } else { Gap::NoParent }
    }

    /// Its bytes. A gap counts as one.
    pub(crate) fn size(&self) -> usize {
        self.0.iter().map(|part| if let Part::Known(known) = part { known.len() } else { 1 }).sum()
    }

    pub(crate) fn followed_by(&self, next: impl Into<Self>) -> Self {
        self.0.iter().chain(next.into().parts()).cloned().collect()
    }

    /// The text with `filler` in place of each gap.
    pub(crate) fn with_gaps_as(&self, filler: &str) -> String {
        self.0.iter().map(|part| if let Part::Known(known) = part { known.as_str() } else { filler }).collect()
    }

    /// The source of a template or a file in HCL. Nothing defines `unknown`, so each gap stays one.
    pub(crate) fn as_template(&self) -> String {
        self.with_gaps_as("${unknown}")
    }

    /// Splits the known parts. There is at least one piece.
    pub(crate) fn split(&self, separator: &str) -> Vec<Self> {
        let mut pieces = Vec::new();
        let mut current = Vec::new();
        for part in self.parts() {
            let Part::Known(known) = part else {
                current.push(part.clone());
                continue;
            };
            for (number, piece) in known.split(separator).enumerate() {
                if number > 0 {
                    pieces.push(current.drain(..).collect());
                }
                current.push(Part::Known(piece.to_owned()));
            }
        }
        pieces.push(current.into_iter().collect());
        pieces
    }

    pub(crate) fn join(pieces: &[Self], separator: &str) -> Self {
        let separator = [Part::Known(separator.to_owned())];
        pieces.iter().flat_map(|piece| separator.iter().chain(piece.parts())).skip(1).cloned().collect()
    }

    /// `None` unless the text is known to end with `suffix`.
    pub(crate) fn strip_suffix(&self, suffix: &str) -> Option<Self> {
        let end = self.known_end().strip_suffix(suffix)?;
        let mut parts = self.0.to_vec();
        if let Some(Part::Known(last)) = parts.last_mut() {
            last.truncate(end.len());
        }
        Some(parts.into_iter().collect())
    }
}
