//! What people read of a plan: diffs, verdicts, groups and their order.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    reason = "a test fails in the shortest way"
)]

mod default_region;
mod grouping;
mod judgement;
mod kinds_of_change;
mod limits;
mod on_merge;
mod planned_run;
mod provenance;
mod ranking;
mod replacements;
mod severities;
mod shared_values;
mod upstream;
mod verdicts;
mod yaml;
