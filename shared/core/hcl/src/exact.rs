//! Evaluates an expression to the one value that the engine computes, or else to [`ExactValue::Unknown`].
//!
//! [`crate::eval`] lists all that a value can be, which is right for paths and secrets, and too wide to show a policy. This evaluator
//! follows a single result, and records where it cannot know the engine's static types:
//!
//! - A *hole* is a part of a string that the apply generates. It can be moved, but whatever would inspect it is unknown.
//! - A *loose* number or boolean may have become a string. A loose string is a document whose layout may differ.
//! - A list may have become a set, and then has an unknown order.
//!
//! Each value also says which of its parts come from a secret: see `secrecy`.
//!
//! The tests of [`crate::eval`] compare both evaluators with the engine, on the same generated expressions.

mod budget;
mod collections;
mod scope;
mod secrecy;
mod strings;
mod types;
mod value;

pub use budget::{Budget, Limit};
pub use scope::{ExactContext, ExactScope};
pub use value::{ExactValue, Form, List, MASK, Scalar, ScalarKind, hole, hole_number};
