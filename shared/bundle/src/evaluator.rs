//! Evaluates expressions, templates and functions without an engine. A result is all that the engine's result can be, with its
//! origins. docs/decisions/one-evaluator.md has an example.

pub(crate) mod conversion;
pub(crate) mod functions;
pub(crate) mod number;
pub(crate) mod origin;
pub(crate) mod scope;
pub(crate) mod text;
pub(crate) mod value;

#[cfg(test)]
mod tests;
