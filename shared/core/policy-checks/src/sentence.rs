//! One statement of a finding: what it claims, and how people read that.
//!
//! Findings with the same claims count as one, and their id depends on that. So the words can change freely, and a claim cannot.

use std::fmt::{self, Display, Write as _};

use plangate_base::display::capital;
use plangate_findings::{Part, Text};

/// Makes a [`Sentence`] from the code of its claim, a template, and the values: `say!("shared", "{OBJECT} is|are shared with {who}", OBJECT, who)`.
///
/// The template is one of [`plangate_findings::text!`], so it cannot show a value that the claim lacks.
#[macro_export]
macro_rules! say {
    ($code:literal, $template:literal $(, $name:ident $(= $value:expr)?)* $(,)?) => {{
        $($(let $name = &$value;)?)*
        $crate::Sentence::new($code, &[$(&$name),*], ::plangate_findings::text!($template $(, $name)*))
    }};
}
pub(crate) use say;

#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Sentence {
    /// A code and its values. Nobody reads it.
    pub claim: String,
    pub words: Text,
    /// What a headline says if the words are too long. Each is shorter than the one before.
    pub briefs: Vec<Text>,
    /// Whether it would be critical or high by itself.
    pub is_severe: bool,
}

impl Sentence {
    /// For words that no single template gives. `values` must have everything in which they can differ.
    pub fn new(code: &str, values: &[&dyn Display], words: impl Into<Text>) -> Self {
        let mut claim = code.to_owned();
        for value in values {
            let _ = write!(claim, "\0{value}");
        }
        Self { claim, words: words.into(), ..Self::default() }
    }

    #[must_use]
    pub(crate) fn or_briefly(mut self, brief: Text) -> Self {
        self.briefs.push(brief);
        self
    }

    /// Says the same claim in other words.
    pub(crate) fn reword(&mut self, words: Text) {
        *self = Self { claim: std::mem::take(&mut self.claim), words, ..Self::default() };
    }

    pub(crate) fn append(&mut self, clause: &Self) {
        self.claim.extend(["\0", &clause.claim]);
        self.words.append(&clause.words);
    }

    /// Iterates over the words and their brief forms.
    pub fn texts_mut(&mut self) -> impl Iterator<Item = &mut Text> {
        std::iter::once(&mut self.words).chain(&mut self.briefs)
    }

    /// Replaces a value.
    pub(crate) fn substitute(&mut self, old: &Part, new: &Text) {
        self.claim = self.claim.replace(&old.to_string(), &new.to_string());
        self.texts_mut().for_each(|text| text.substitute(old, new));
    }
}

impl Display for Sentence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&capital(&self.words.to_string()))
    }
}
