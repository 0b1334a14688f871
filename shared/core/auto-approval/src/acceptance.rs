//! What rules accept, and what evaluates them.

use plangate_policy::CustomRules;
use plangate_policy_checks::{NoRuleEngine, RuleEngine};
use serde::{Deserialize, Serialize};

/// A member of the set `accept`: a part of a change that nobody needs to read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Acceptance {
    /// The name of the rule, for the reasoning.
    pub rule: Option<String>,
    /// The address of a resource.
    pub address: Option<String>,
    /// The path of one attribute. Without it, the whole change of the resource is accepted.
    pub path: Option<String>,
    /// The name of an output.
    pub output: Option<String>,
    /// The address of a resource of which a new revision is judged like an update, attribute by attribute.
    pub revision: Option<String>,
}

/// Evaluates the rules of a reviewer. The result must depend on the arguments only.
pub trait AcceptanceEngine: std::fmt::Debug + Send + Sync {
    /// The members of `accept` for `input`, a JSON text. `None` if there is no result: an error, an undefined value, or an
    /// exceeded limit.
    fn accepted(&self, rules: &CustomRules, input: &[u8]) -> Option<Vec<Acceptance>>;
}

/// The engines of the step `guard`, which evaluates a policy's rules and the rule sets.
pub trait Engines: RuleEngine + AcceptanceEngine {}

impl<T: RuleEngine + AcceptanceEngine> Engines for T {}

impl AcceptanceEngine for NoRuleEngine {
    fn accepted(&self, _: &CustomRules, _: &[u8]) -> Option<Vec<Acceptance>> {
        None
    }
}
