//! The policy of a workspace: what people write, how it is validated, and which findings its entries select.
//!
//! This crate reads no plan's values. `policy-checks` compares a plan with a [`Policy`].

mod address_patterns;
pub mod apply_hours;
mod approval_rules;
mod dead_entries;
mod forbid_entry;
mod policy;
pub mod reassembly;
mod rule_effect;
mod selector;
mod test_case;
mod toggles;
mod trial;
mod type_patterns;

pub use address_patterns::useless_address;
pub use approval_rules::ApprovalRule;
pub use dead_entries::never_applies;
pub use forbid_entry::{ForbidEntry, ForbidMode};
pub use policy::{
    AccessWidening, CUSTOM_RULES_LIMIT, CustomRules, DEFAULT_BUDGET, LARGEST_BUDGET, Limits, MaxChanges, POLICY_LIMIT,
    Policy, PolicyError, PolicySchema, Protect, ProtectedFrom,
};
pub use rule_effect::RuleEffect;
pub use selector::{Selector, UNNAMED_RULE, is_valid_id};
pub use test_case::{TestAction, TestCase, TestChange};
pub use toggles::{ReassemblyRules, Toggle};
pub use trial::policy_for_trial;
pub use type_patterns::{UselessPattern, useless_patterns};
