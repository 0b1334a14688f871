//! One statement of a finding: what it claims, and how people read that.
//!
//! Findings with the same claims count as one, and their id depends on that. So the words can change freely, and a claim cannot.

use std::fmt::{self, Display, Write as _};

use plangate_base::display::capital;

/// Makes a [`Sentence`] from the code of its claim, a template, and the values: `say!("shared", "{OBJECT} is shared with {who}", OBJECT, who)`.
///
/// `concat!` keeps the template from capturing a variable, so it cannot show a value that the claim lacks.
#[macro_export]
macro_rules! say {
    ($code:literal, $template:literal $(, $name:ident $(= $value:expr)?)* $(,)?) => {{
        $($(let $name = &$value;)?)*
        $crate::Sentence::new($code, &[$(&$name),*], ::std::fmt::format(format_args!(concat!($template) $(, $name = $name)*)))
    }};
}
pub(crate) use say;

/// Its texts are safe to print, have names in backticks, and no final period.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Sentence {
    /// A code and its values. Nobody reads it.
    pub claim: String,
    pub words: String,
    /// What a headline says if the words are too long. Each is shorter than the one before.
    pub briefs: Vec<String>,
    /// The words that a name from the workspace can replace, such as "the bucket".
    pub subject: Option<&'static str>,
    /// Whether it would be critical or high by itself.
    pub is_severe: bool,
}

impl Sentence {
    /// The subject that stands for what a resource belongs to, or else for itself.
    pub const ANY_OWNER: &str = "the resource";

    /// For words that no single template gives. `values` must have everything in which they can differ.
    pub fn new(code: &str, values: &[&dyn Display], words: impl Into<String>) -> Self {
        let mut claim = code.to_owned();
        for value in values {
            let _ = write!(claim, "\0{value}");
        }
        Self { claim, words: words.into(), ..Self::default() }
    }

    #[must_use]
    pub(crate) fn or_briefly(mut self, brief: impl Into<String>) -> Self {
        self.briefs.push(brief.into());
        self
    }

    #[must_use]
    pub(crate) fn about(self, subject: &'static str) -> Self {
        Self { subject: Some(subject), ..self }
    }

    /// Says the same claim in other words.
    pub(crate) fn reword(&mut self, words: &str) {
        *self = Self { claim: std::mem::take(&mut self.claim), words: words.to_owned(), ..Self::default() };
    }

    pub(crate) fn append(&mut self, clause: &Self) {
        self.claim.extend(["\0", &clause.claim]);
        self.words += &clause.words;
    }

    /// Iterates over the words and their brief forms.
    pub fn texts_mut(&mut self) -> impl Iterator<Item = &mut String> {
        std::iter::once(&mut self.words).chain(&mut self.briefs)
    }

    /// Replaces a value.
    pub(crate) fn replace(&mut self, from: &str, to: &str) {
        self.claim = self.claim.replace(from, to);
        self.texts_mut().for_each(|text| *text = capital(&text.replace(from, to)));
    }
}

impl Display for Sentence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.words)
    }
}
