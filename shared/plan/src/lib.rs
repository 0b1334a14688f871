//! Plan documents: the machine-readable plans of the engine, read strictly into types that have no field for a secret,
//! and their [`projection`], which is all that people and reviewers see of a plan.

#![allow(clippy::disallowed_methods, reason = "this crate masks the values of a plan")]

pub mod actions;
pub mod address;
pub mod canonical;
pub mod display;
pub mod document;
pub mod drift;
pub mod json;
pub mod mask;
pub mod own_account;
pub mod path;
pub mod projection;
pub mod provider_target;
pub mod references;
pub mod setup;
pub mod value;
