//! What the `warn` rules of a policy say about a plan. No decision depends on it.

use std::collections::BTreeSet;

use plangate_base::display::{count, truncate};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::quote::{code, quote};

const MAX_WARNINGS: usize = 10;
const MAX_CHARS: usize = 300;

/// The notes of a policy's custom `warn` rules. They do not prevent auto-approval.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.rule_warnings")]
pub struct RuleWarnings {
    /// The first ten warnings.
    #[schemars(length(max = 10))]
    pub first: Vec<RuleWarning>,
    /// The total number of warnings.
    pub total: u64,
}

/// An element of a custom `warn` rule.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.rule_warning")]
pub struct RuleWarning {
    /// The element's `id`, or else the name of its rule.
    pub rule: String,
    /// The address of the resource, if the element names one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// The message. It can quote the redacted plan.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
}

impl RuleWarnings {
    /// Keeps what fits into a record. One warning of each rule comes first, so that a noisy rule hides no other.
    pub fn new(warnings: Vec<RuleWarning>) -> Self {
        let total = warnings.len() as u64;
        let mut rules = BTreeSet::new();
        let (firsts, others): (Vec<_>, Vec<_>) = warnings.into_iter().partition(|one| rules.insert(one.rule.clone()));

        let shorten = |text: Option<String>| text.map(|text| truncate(&text, MAX_CHARS));
        let first = firsts.into_iter().chain(others).take(MAX_WARNINGS);
        let first =
            first.map(|one| RuleWarning { address: shorten(one.address), message: shorten(one.message), ..one });
        Self { first: first.collect(), total }
    }

    pub const fn is_empty(&self) -> bool {
        self.total == 0
    }

    /// Returns sentences that are safe to print, with all text of the rules in backticks.
    pub fn to_sentences(&self) -> Vec<String> {
        let sentences = self.first.iter().map(|RuleWarning { rule, address, message }| {
            let address = address.as_ref().map(|address| format!(" about {}", code(address))).unwrap_or_default();
            let message = message.as_ref().map(|message| format!(": {}", quote(message))).unwrap_or_default();
            format!("Custom rule {} warns{address}{message}", code(rule))
        });
        let more = self.total.saturating_sub(self.first.len() as u64);
        sentences.chain((more > 0).then(|| format!("The custom rules have {}", count(more, "more warning")))).collect()
    }
}
