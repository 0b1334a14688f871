//! Changes of configuration documents: who can make them, their effects, and those that wait for a second person.

pub(crate) mod administrators;
pub mod apply_folder;
pub mod change_document;
pub mod configure;
pub mod configure_rights;
pub mod confirm_baselines;
pub(crate) mod defaults;
pub mod deletion_effects;
pub mod document_pages;
pub mod document_write;
pub mod grant_warnings;
pub(crate) mod loosening;
pub(crate) mod new_bots;
pub mod pending_changes;
pub(crate) mod profiles;
pub mod revision;
pub mod revocation;
pub(crate) mod source_documents;
pub mod too_few_approvers;
