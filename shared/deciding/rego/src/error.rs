//! The failures of an evaluation.

use serde::{Deserialize, Serialize};

/// Why the rules have no result. It contains no text of the rules or of the input.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
pub enum RuleError {
    /// A module is not valid Rego v1, or calls an unknown function.
    #[error("a Rego module cannot be parsed")]
    Module,
    /// The input is not JSON that the engine accepts.
    #[error("the input for the Rego rules cannot be read")]
    Input,
    /// The evaluation failed or exceeded a limit.
    #[error("the evaluation of the Rego rules failed")]
    Evaluation,
    /// The set is missing in `package main`, is undefined for this input, or is none.
    #[error("`package main` does not define the required set")]
    Undefined,
}
