//! The files of a bundle, in a folder or in an archive.

pub(crate) mod archive;
pub(crate) mod credentials;
pub(crate) mod names;
pub(crate) mod placeholder;
pub(crate) mod tree;
