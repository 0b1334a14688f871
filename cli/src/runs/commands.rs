//! The commands about existing runs, each in the file of its name.

pub(crate) mod annotate;
pub(crate) mod dismiss;
pub(crate) mod log;
pub(crate) mod purge_bundle;
pub(crate) mod renew;
pub(crate) mod runs;
pub(crate) mod show;
pub(crate) mod watch;
