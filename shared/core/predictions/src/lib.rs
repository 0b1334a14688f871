//! Finds out from the configuration what the values of a plan will be that are "known after apply". The crate does no I/O.
//!
//! ```text
//! plan, modules ─┬─ prove ─────── "this is exactly `aws_iam_role.task.arn`" ── a part of the redacted plan
//!                ├─ predict ───── "this will be `arn:aws:s3:::logs/*`" ─────── shown and judged beside it
//!                └─ fingerprint ─ a digest of all that can decide a value ──── the id for `--accept`
//! ```
//!
//! Proofs decide the digest of a redacted plan, so they are frozen with each release. No approval and no digest depends on a
//! prediction. README.md explains what is predicted, and what stays unknown.

#![allow(
    clippy::disallowed_methods,
    reason = "this crate computes values from those of a plan, and marks what derives from a secret"
)]

mod fingerprint;
mod modules;
mod objects;
pub mod policy_document;
mod predictions;
mod proofs;
mod steadiness;

pub use fingerprint::fingerprints;
pub use modules::Modules;
pub use predictions::{Sources, predict};
pub use proofs::{omit_constants, prove};
