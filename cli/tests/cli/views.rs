//! How a change is shown.

pub(crate) mod changes;
pub(crate) mod comments;
pub(crate) mod finding_counts;
mod output;
pub(crate) mod pages;
pub(crate) mod surfaces;
