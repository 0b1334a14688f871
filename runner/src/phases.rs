//! The plan and apply phases, and the steps that they share.

pub(crate) mod apply;
pub(crate) mod approvers;
pub(crate) mod backend;
pub(crate) mod cli_config;
mod copies;
mod ephemeral;
mod hidden_places;
mod inputs;
mod interruption;
pub mod local_exec;
mod new_attributes;
mod partial;
mod pinned_providers;
pub(crate) mod plan;
pub(crate) mod plan_document;
pub(crate) mod prepare;
mod publish;
pub(crate) mod reads;
pub(crate) mod redaction;
pub(crate) mod secrets;
pub(crate) mod sections;
mod show;
mod signed_variables;
mod tokens;
pub(crate) mod unlock;
pub(crate) mod variables;
mod written_files;
