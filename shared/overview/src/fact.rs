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

/// The facts that some surface places or marks in a way of its own. Labels are only for display.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FactKind {
    /// A finding of the guardrails, or that there is none.
    Finding,
    /// Running instances are replaced.
    InstanceRefresh,
    /// Something is unknown until apply, and cannot be reviewed.
    Unreviewable,
    /// Who proposed the run.
    Proposer,
    /// The proposer's message.
    Purpose,
    /// The commit or the pull request.
    Source,
    /// What waits for the workspace's lock.
    Lock,
    /// When the plan expires.
    Expiry,
    /// What an approval does.
    Approval,
    /// Anything else.
    Other,
}

/// One fact: a label and a text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Fact {
    /// What it is about.
    pub kind: FactKind,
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
        Self { kind: FactKind::Other, label, text: text.into(), weight, at: None, is_link: false }
    }

    pub(crate) fn with_kind(self, kind: FactKind) -> Self {
        Self { kind, ..self }
    }

    /// Whether it is a finding of the guardrails, of any gravity.
    #[must_use]
    pub fn is_finding(&self) -> bool {
        self.kind == FactKind::Finding
    }

    /// The sign before the label, with a space, for surfaces without coloured text.
    #[must_use]
    pub fn sign(&self) -> &'static str {
        match self.weight {
            Weight::Danger => "🔴 ",
            Weight::Notice
                if matches!(self.kind, FactKind::Finding | FactKind::InstanceRefresh | FactKind::Unreviewable) =>
            {
                "🟠 "
            }
            Weight::Notice | Weight::Plain => "",
        }
    }
}
