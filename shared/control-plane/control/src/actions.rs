//! The actions of people: propose, retry, check for drift, decide, cancel, withdraw, dismiss, interrupt, annotate, freeze,
//! acknowledge, adopt, unlock and purge.

pub mod acknowledge;
pub mod adopt;
pub mod annotate;
pub(crate) mod apply_check;
pub(crate) mod backend_change;
pub mod callbacks;
pub mod cancel;
pub mod check_drift;
pub mod decide;
pub mod dismiss;
pub mod freeze;
pub mod interrupt;
pub mod migrate;
pub mod on_merge;
pub mod propose;
pub mod pull_request_runs;
pub mod purge;
pub mod replace;
pub mod report;
mod unlock;
pub mod withdraw;
