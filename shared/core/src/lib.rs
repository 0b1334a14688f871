//! The decision core: configuration, plan documents, projections, guardrails, reviews, the record of a run, and the
//! audit trail.
//!
//! The core is pure: no I/O, no async code, no clock, no randomness and no AWS. A value that proves a check has a type
//! that only this check can create, such as [`guardrails::Eligible`].
//!
//! Modules import each other in one direction only; [`types`] has what several of them share.

#[macro_use]
mod macros;

pub mod audit;
pub mod config;
pub mod conformance;
pub mod digest;
pub mod display;
pub mod failure;
pub mod guardrails;
pub mod ids;
pub mod ordering;
pub mod outputs;
pub mod overview;
pub mod pattern;
pub mod plan;
pub mod projection;
pub mod protocol;
pub mod pull_request;
pub mod purpose;
pub mod reassembly;
pub mod record_format;
pub mod review;
pub mod run;
pub mod schema;
pub mod state;
pub mod suggestion;
pub mod time;
pub mod types;
pub mod untrusted;
