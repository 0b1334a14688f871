//! `plangate people`

mod identity_store;
pub(crate) mod import;
pub(crate) mod link;
pub(crate) mod remove;
mod slack_users;
