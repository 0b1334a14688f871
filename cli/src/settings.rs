//! Configuration documents: folders of them, their views, and the commands that change them.

pub(crate) mod automatic_approval_view;
pub(crate) mod changed_document_view;
pub(crate) mod commands;
pub(crate) mod config_folder;
mod deletion_view;
pub(crate) mod document_diff;
pub(crate) mod document_view;
pub(crate) mod document_write;
pub(crate) mod pending_change_view;
mod permissions;
pub(crate) mod workspace_names;
pub(crate) mod workspace_view;
