//! The interface between the control plane and the runner: orders, signed approvals, receipts, logs, and the keys of their objects.

pub mod ahead;
pub mod approvers;
pub mod identity;
pub mod keys;
pub mod log_parts;
pub mod order;
pub mod printed;
pub mod progress;
pub mod public_key;
pub mod receipt;
pub mod receipt_keys;
