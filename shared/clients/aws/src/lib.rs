//! AWS calls that the control plane, the runner and the CLI share, and a client for services without an SDK crate.

mod calls;
mod endpoint;
mod iam;
mod kms;
mod lambda;
mod lookups;
mod parameters;
mod pricing;
mod service;
mod xml;

pub use calls::{failed_call, observed, with_s3_error};
pub use endpoint::{ServiceEndpoint, configured_endpoint};
pub use iam::Iam;
pub use kms::{KMS, key_arn, sign};
pub use lambda::{FunctionVariables, LAMBDA, function_variables};
pub use lookups::look_up;
pub use parameters::{PARAMETERS_AT_ONCE, get_parameters};
pub use pricing::PriceList;
pub use service::{CallError, Names, Post, Service};
