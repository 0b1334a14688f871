//! Strict readers for plan JSON ([`document`]) and state files ([`state`]). Their values contain secrets: people and reviewers only
//! see what `plangate-redacted-plan` makes of them.

#![allow(clippy::disallowed_methods, reason = "this crate reads the values of a plan")]

pub mod actions;
pub mod address;
pub mod canonical;
pub mod clauses;
pub mod comparison;
pub mod data_reads;
pub mod display;
pub mod document;
pub mod drift;
pub mod json;
pub mod mask;
pub mod network;
pub mod path;
pub mod provider_target;
pub mod references;
pub mod restrictions;
pub mod setup;
pub mod source_lines;
pub mod state;
pub mod value;
pub mod yaml;
