//! The proposer's side: a folder becomes a bundle.

pub(crate) mod capture;
mod checkout;
mod collector;
mod dialects;
mod engine;
pub(crate) mod environment;
pub(crate) mod environment_values;
pub(crate) mod examine;
pub(crate) mod git;
pub(crate) mod ignore;
pub(crate) mod lock_file;
pub(crate) mod obstacles;
mod old_paths;
pub(crate) mod outline;
pub(crate) mod pack;
mod packages;
mod placeholders;
pub(crate) mod plan_options;
pub(crate) mod questions;
mod read_files;
pub(crate) mod repository;
pub(crate) mod root_module;
pub(crate) mod scan;
pub(crate) mod source;
pub(crate) mod usage;
pub(crate) mod variable_file;
