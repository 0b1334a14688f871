//! What lets a run through without a person, judged by the real policy checks.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    reason = "a test fails in the shortest way"
)]

mod combinations;
mod weaker_policies;
