//! The basic types that every other crate speaks in: ids, digests, times, patterns, and the strict reading of untrusted JSON.
//!
//! Like all of `shared/core`, it has no I/O, no async code, no clock, no randomness and no AWS.

#[macro_use]
mod macros;

pub mod arn;
pub mod digest;
pub mod display;
pub mod hashing;
pub mod ids;
pub mod ordering;
pub mod outputs;
pub mod outside_call;
pub mod parallel;
pub mod part_address;
pub mod pattern;
pub mod purpose;
pub mod schema;
pub mod suggestion;
pub mod time;
pub mod types;
pub mod untrusted;
pub mod version;
pub mod words;
