//! The projection against planted secrets and real plans.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    reason = "a test fails in the shortest way"
)]

mod echoes;
mod masking;
mod partial;
mod planted;
mod readable_copies;
mod unmarked;
mod unmarked_results;
