//! The Lambda functions.
//!
//! `entry` has one file for each function, which names the step or the background work that it runs. `api`, `console`, `notify`, `page`,
//! `pull-requests`, `purge`, `slack`, `test-reviewer` and `webhook` have more code, in folders here. On AWS each function is a program, a
//! zip and a role of its own; the laptop stack runs all of them from one program (`src/sandbox.rs`). `aws` implements the
//! control plane's ports.

pub mod api;
pub mod aws;
mod browser;
pub mod console;
pub mod entry;
pub mod events;
pub mod notify;
pub mod page;
pub mod pull_requests;
pub mod purge;
pub mod runtime;
mod secret;
pub mod slack;
pub mod test_reviewer;
#[cfg(test)]
mod testing;
pub mod webhook;
