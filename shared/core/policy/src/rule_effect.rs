//! The names by which Conftest, and so plangate, finds the custom rules to evaluate.

/// What the elements of a Rego set do to a plan.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RuleEffect {
    /// Each is a finding.
    Deny,
    /// Each is a note.
    Warn,
}

impl RuleEffect {
    /// Reads `deny`, `violation` and `warn`, each with an optional `_NAME`.
    pub fn from_name(name: &str) -> Option<Self> {
        match name.split('_').next()? {
            "deny" | "violation" => Some(Self::Deny),
            "warn" => Some(Self::Warn),
            _ => None,
        }
    }
}
