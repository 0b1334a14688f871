//! The `main` of each function.
//!
//! Rust compiles an `async fn` in each crate that awaits it. So these are in the library, where the clients, the Lambda runtime and the
//! control plane are compiled once for all binaries. The linker leaves out what a function does not call.

pub mod admit;
pub mod announce;
pub mod api;
pub mod archive;
pub mod authorize;
pub mod conclude;
pub mod configure;
pub mod console;
pub mod drift;
pub mod guard;
pub mod intake;
pub mod notify;
pub mod page;
pub mod prepare;
pub mod project;
pub mod pull_requests;
pub mod purge;
pub mod request_approval;
pub mod review;
pub mod review_workspace;
pub mod slack;
pub mod sweep;
pub mod test_reviewer;
pub mod webhook;
pub mod witness;
