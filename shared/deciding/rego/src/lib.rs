//! Evaluates Rego rules. Each element of a set such as `deny` in `package main` is a denial by a policy, as in Conftest,
//! and each element of the set `accept` a part of a change that a reviewer without a model accepts.
//!
//! This is a separate crate, because the Rego engine is as large as all other dependencies of the core. Only the functions
//! `guard`, `review`, `test-reviewer` and `api` and the command line use it. The engine has no functions for network, time
//! and randomness, and it counts steps instead of reading a clock. It runs in its own process with limited memory. An endless
//! or memory-hungry rule ends only that process, and the missing result makes the run ineligible.

#[cfg(test)]
mod default_rules_tests;
mod defects;
mod error;
mod evaluate;
mod explanation;
mod fields;
mod functions;
mod graph;
mod mistake;
mod nesting;
mod references;
mod rule_set;
#[cfg(test)]
mod rule_sets_tests;
mod sandbox;

pub use defects::Defect;
pub use error::RuleError;
pub use evaluate::Member;
pub use explanation::Explanation;
pub use fields::MissingField;
pub use mistake::Mistake;
pub use sandbox::{ExplainingEngine, Sandbox, serve};
