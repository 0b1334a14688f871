//! The inputs that the tests of several crates share: files, and the size of random searches.

#![allow(clippy::unwrap_used, reason = "only tests use this crate")]

pub mod files;
pub mod search;
