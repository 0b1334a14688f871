//! Rules that span several documents and records.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    reason = "a test fails in the shortest way"
)]

mod history;
mod loosening;
