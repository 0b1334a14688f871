//! The output formats. Markdown and HTML are in the crates that write the comments and pages of runs.

pub(crate) mod files;
pub(crate) mod json;
pub(crate) mod sarif;
pub(crate) mod text;
