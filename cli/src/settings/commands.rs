//! The commands about the configuration. `grant`, `principal`, `group` and `profile` are in `documents`.

mod baseline;
pub(crate) mod config;
pub(crate) mod documents;
pub(crate) mod edit;
pub(crate) mod schema;
pub(crate) mod whoami;
pub(crate) mod workspace;
