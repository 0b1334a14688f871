//! Proves that an unknown value of a plan is one reference alone, or that its argument is null.
//!
//! The HCL evaluator does the work. Each attribute of a resource is a symbol to it, and a proof is a result that still is that symbol.
//!
//! The plan's own `references` prove nothing: `x.json` and `replace(x.json, "Deny", "Allow")` have the same list. A
//! data source that depends on a file or the environment gets no proof, because the apply evaluates its arguments again
//! and does not compare them with the plan.

mod constants;
mod prover;

use plangate_plan::document::{PlanDocument, Proofs};
use plangate_plan::references::{self, SettledValues, Term};

use crate::modules::Modules;
use crate::proofs::prover::Prover;

pub use constants::omit_constants;

/// Proves what it can about the unknown values of `document`. Workspace secrets set the root variables `secret_variables`.
pub fn prove(modules: &Modules, document: &PlanDocument<'_>, secret_variables: &[String]) -> Proofs {
    let settled = SettledValues::of(document);
    let is_settled = |block: &str, attribute: Option<&str>| settled.is_settled(block, attribute);
    let prover = Prover::new(modules, document, &is_settled, secret_variables);
    references::prove(document, |address, name| prover.argument(address, name).unwrap_or(Term::Other))
}
