//! The sets that plangate reads from rules in `package main`.

use plangate_redacted_plan::rule_shape::{REVIEW_INPUT, RULE_INPUT, Shape};
use serde::{Deserialize, Serialize};

/// The set that is evaluated.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum RuleSet {
    /// What the custom rules of a policy deny.
    Deny,
    /// What the rules of a reviewer accept.
    Accept,
}

impl RuleSet {
    /// The name of the set.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Deny => "deny",
            Self::Accept => "accept",
        }
    }

    /// What the input of the rules can have.
    pub(crate) const fn input(self) -> &'static Shape {
        match self {
            Self::Deny => &RULE_INPUT,
            Self::Accept => &REVIEW_INPUT,
        }
    }
}
