//! Evaluates expressions, templates and functions by abstract interpretation.
//!
//! An [`AbstractValue`] over-approximates the result of OpenTofu or Terraform: it lists every alternative that the
//! result can be. It also carries taint labels ([`ValueOrigin`]) for the inputs that can influence the result.
//!
//! Implement [`EvalContext`] to resolve references, then call [`EvalScope::evaluate`].
//! docs/develop/architecture.md#one-hcl-evaluator has an example.
//!
//! Two assumptions are unproven. A function does not produce `..` from strings without it, although `replace(".x.",
//! "/x/", "")` does. And an unknown part of a string does not start with a combining accent. When you add a function,
//! add it to `eval/tests/generator.rs`, whose expressions are compared with the real engine.

mod conversion;
mod functions;
mod number;
mod origin;
mod scope;
mod string;
#[cfg(test)]
mod tests;
mod value;

pub use conversion::widen;
pub(crate) use functions::call_function;
pub use functions::{Concatenation, unknown_result};
pub use number::Decimal;
pub use origin::{OriginSet, ValueOrigin};
pub use scope::{EvalContext, EvalLimits, EvalScope, ReferencePrefix, ResolvedPrefix, has_optional_default};
pub use string::{Gap, PartialChar, PartialString, StringPart, normalize_nfc};
pub use value::{AbstractValue, BlockRef, Conversion, MAX_KEY_ALTERNATIVES, PartialObject, Symbol, ValueShape};
