//! The inputs that the tests of several crates share: files, their encodings, and the size of random searches.

#![allow(clippy::unwrap_used, reason = "only tests use this crate")]

pub mod encodings;
pub mod files;
pub mod search;
