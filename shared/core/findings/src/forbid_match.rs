//! A match of a `forbid` entry, as a run records and shows it.

use std::fmt;

use plangate_base::display::{and_more, inert};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An entry of the policy's `forbid` that matches a plan, or may match it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.forbid_match")]
pub struct ForbidMatch {
    /// The name of the `forbid` entry, or `plan-role-granted` for the built-in rule about `aws_caller_identity`.
    pub name: String,
    /// The entry's `message`: why the change is forbidden, and what to do instead.
    pub message: String,
    /// What the match does to the run.
    pub effect: ForbidEffect,
    /// How certain the match is.
    pub certainty: Certainty,
    /// The first matching resource.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<String>,
    /// The number of matching resources.
    pub resources: u64,
}

/// What a match of a `forbid` entry does to a run, with the most severe effect first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
pub enum ForbidEffect {
    /// The plan cannot be applied.
    Forbidden,
    /// The run requires manual approval.
    ManualApproval,
    /// The run only shows a warning, because the entry has `mode: warn`.
    Warning,
}

/// How certain a match is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
pub enum Certainty {
    /// The plan shows the match.
    Definite,
    /// A rule that the entry depends on returned no result.
    RuleFailed,
    /// The plan does not show enough, for example because a value is unknown or redacted.
    Open,
}

impl ForbidMatch {
    /// Whether the plan cannot be applied.
    pub fn is_blocking(&self) -> bool {
        self.effect == ForbidEffect::Forbidden
    }
}

impl fmt::Display for ForbidMatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let code = |name: &str| format!("`{}`", inert(name).replace('`', "'"));
        let verb = match (self.effect, self.certainty) {
            (ForbidEffect::Forbidden, _) => "forbids",
            (ForbidEffect::ManualApproval, _) => "may forbid",
            (ForbidEffect::Warning, Certainty::Open) => "(warn mode) may forbid",
            (ForbidEffect::Warning, _) => "(warn mode) would forbid",
        };
        let doubt = match self.certainty {
            Certainty::Definite => "",
            Certainty::RuleFailed => ", because it could not be evaluated",
            Certainty::Open => ", because the plan does not show enough to rule out a match",
        };
        write!(f, "Policy rule {} {verb} this change{doubt}: {}", code(&self.name), inert(&self.message))?;

        match (&self.address, self.resources.saturating_sub(1)) {
            (None, _) => Ok(()),
            (Some(address), more) => write!(f, " ({})", and_more(&code(address), more)),
        }
    }
}
