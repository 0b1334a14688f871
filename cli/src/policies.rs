//! The commands that try policies, rules and masking, each in the file of its name.

pub(crate) mod conformance;
pub(crate) mod guard;
pub(crate) mod policy;
pub(crate) mod project;
pub(crate) mod reviewer;
