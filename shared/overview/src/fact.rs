//! One line of a first screen.

use plangate_base::time::Timestamp;

/// How much a fact matters for the decision.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Weight {
    /// It tells what the decision is about.
    Plain,
    /// It is a reason to look closely.
    Notice,
    /// Something is lost or fails.
    Danger,
}

/// One fact: a label and a text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fact {
    /// The label.
    pub label: &'static str,
    /// The text.
    pub text: String,
    /// How much it matters.
    pub weight: Weight,
    /// A time behind the text. Each surface writes it in its own way.
    pub at: Option<Timestamp>,
    /// Whether the text is a web address.
    pub is_link: bool,
}

impl Fact {
    /// A fact that is only a text.
    pub fn new(label: &'static str, text: impl Into<String>, weight: Weight) -> Self {
        Self { label, text: text.into(), weight, at: None, is_link: false }
    }

    /// Whether it is a finding of the guardrails, of any gravity.
    #[must_use]
    pub fn is_finding(&self) -> bool {
        matches!(self.label, "danger" | "finding" | "limit")
    }

    /// The sign before the label, with a space, for surfaces without coloured text.
    #[must_use]
    pub fn sign(&self) -> &'static str {
        match self.weight {
            Weight::Danger => "🔴 ",
            Weight::Notice if self.is_finding() || self.label == "instances" => "🟠 ",
            Weight::Notice | Weight::Plain => "",
        }
    }
}
