//! The work beside the runs.

pub(crate) mod announce;
pub(crate) mod archive;
pub(crate) mod confirmations;
pub(crate) mod drift;
pub(crate) mod notices;
mod outside_changes;
pub(crate) mod task_listings;
pub(crate) mod witness_copies;
