//! Reads the files that a person names, as people save them.

pub(crate) mod plan_file;
pub(crate) mod state_file;
pub(crate) mod text_file;
