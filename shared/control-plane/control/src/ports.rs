//! The interfaces to AWS. `functions/src/aws` implements them, and `memory` does so for tests.

pub mod change_worker;
pub mod event_bus;
pub mod logs;
pub mod objects;
pub mod page_key;
pub mod parameters;
pub mod reviewers;
pub mod signer;
pub mod store;
pub mod stream;
pub mod tasks;
pub mod trials;
pub mod workflow;
