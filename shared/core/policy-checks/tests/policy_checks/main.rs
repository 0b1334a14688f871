//! The findings of single changes, and the comparison of access against an independent evaluator.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    reason = "a test fails in the shortest way"
)]

mod access;
mod evaluator;
mod findings;
