//! What plangate stores and exchanges, and the rules for changing it: configuration documents, the record of a run with its
//! review and approvals, orders and receipts of the runner, and the audit trail.

pub mod audit;
pub mod automated_review;
pub mod failure;
pub mod migration;
pub mod protocol;
pub mod pull_request;
pub mod rule_sets;
pub mod run;
pub mod settings;
pub mod state;
