//! From plan JSON through redaction and the policy checks to what people read, against oracles and real plans.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    clippy::panic,
    clippy::print_stdout,
    reason = "a test fails in the shortest way"
)]

mod corpus;
mod findings;
mod masking;
mod oracle;
mod outages;
#[path = "../../../../shared/interfaces/overview/tests/overview/planned_run.rs"]
#[allow(dead_code, reason = "the tests of `overview` use the rest")]
mod planned_run;
mod properties;
mod unmarked;
