//! From a plan document to what people read: findings, masking and kinds of change, against oracles and real plans.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    reason = "a test fails in the shortest way"
)]

mod corpus;
mod default_region;
mod findings;
mod grouping;
mod judgement;
mod kinds_of_change;
mod limits;
mod masking;
mod on_merge;
mod oracle;
mod outages;
mod planned_run;
mod properties;
mod provenance;
mod ranking;
mod replacements;
mod severities;
mod shared_values;
mod unmarked;
mod upstream;
mod verdicts;
mod yaml;
