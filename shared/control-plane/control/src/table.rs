//! The table: its keys, its items as types, and the one way to change it.

pub(crate) mod chain_index;
pub mod keys;
pub mod metered;
pub mod prefetch;
pub mod reports;
pub(crate) mod requests;
pub(crate) mod retry;
pub mod rows;
