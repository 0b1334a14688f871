//! Works out which files and modules a configuration can read, without an engine. It may find too many, and never too few.

pub(crate) mod backend;
pub(crate) mod data_reads;
pub(crate) mod definitions;
mod functions;
pub(crate) mod listings;
pub(crate) mod modules;
pub(crate) mod pattern;
pub(crate) mod programs;
pub(crate) mod reads;
pub(crate) mod states;
