//! Changes of configuration documents.

pub(crate) mod apply_folder;
mod bots;
pub(crate) mod configure_rights;
mod defaults;
pub(crate) mod deletion;
pub(crate) mod documents;
pub(crate) mod loosening;
pub(crate) mod pending_changes;
pub(crate) mod sources;
