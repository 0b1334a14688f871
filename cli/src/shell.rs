//! Completions and manual pages.

pub(crate) mod complete;
pub(crate) mod completions;
pub(crate) mod docs;
pub(crate) mod man;
