//! The control plane: the steps of a run, the actions of people and the background work, over DynamoDB, S3 and Step Functions.
//!
//! Each of them reads, decides by the rules of `plangate-records`, and writes in one transaction on condition that nothing it read has changed
//! (`table/retry.rs`). All of them may be called again at any time. The interfaces to AWS are traits in [`ports`].

// What a run passes through.
pub mod actions;
pub mod advice;
pub mod background;
pub mod renewals;
pub mod steps;
pub mod upgrade;

// The parts that these share.
pub mod access;
pub mod approvals;
mod cached;
pub mod conditions;
pub mod console_urls;
mod context;
pub mod credentials;
pub mod documents;
mod error;
mod limits;
mod pause;
pub mod presses;
mod prices;
pub mod principals;
pub mod pull_requests;
pub mod rate_limits;
pub mod refused_callers;
pub mod retry_run;
pub mod runs;
pub mod sessions;
pub mod settings;
pub mod sign_in_codes;
pub mod slack_links;
pub mod waiting;
pub mod workspaces;
pub mod written_text;

// The table and the other interfaces to AWS.
#[cfg(any(test, feature = "memory"))]
pub mod memory;
pub mod ports;
pub mod table;

#[cfg(test)]
mod tests;

pub use cached::Cached;
pub use context::StepContext;
pub use error::{Error, Refusal};
pub use pause::Pause;
