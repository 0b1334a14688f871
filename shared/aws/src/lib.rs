//! AWS calls that the control plane, the runner and the CLI share, and a client for services without an SDK crate.

mod endpoint;
mod kms;
mod parameters;
mod service;

pub use endpoint::ServiceEndpoint;
pub use kms::{KMS, sign};
pub use parameters::{PARAMETERS_AT_ONCE, get_parameters};
pub use service::{CallError, Names, Post, Service};
