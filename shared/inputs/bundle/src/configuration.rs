//! Reads a configuration as the engines do.

pub(crate) mod backend;
pub(crate) mod backend_locks;
pub(crate) mod check;
pub(crate) mod config;
mod dynamic_blocks;
pub(crate) mod engine_request;
pub(crate) mod ephemeral_blocks;
pub(crate) mod extra_files;
pub(crate) mod flows;
pub(crate) mod literals;
pub(crate) mod lock;
pub(crate) mod manifest;
pub(crate) mod notes;
pub(crate) mod output_uses;
pub(crate) mod programs;
pub(crate) mod provider_blocks;
mod provider_names;
pub(crate) mod references;
mod required_providers;
pub(crate) mod unit;
pub(crate) mod values;
pub(crate) mod versions;
pub(crate) mod working_directory;
