//! `propose`, `reassemble`, `rollback`, `drift` and `bundle`: a folder or an earlier run becomes a run.

pub(crate) mod again;
pub(crate) mod bundle;
pub(crate) mod engine;
mod environment;
pub(crate) mod proposal;
pub(crate) mod propose;
pub(crate) mod proposed_values;
pub(crate) mod purpose;
pub(crate) mod reassemble;
pub(crate) mod recovery;
mod rollback_target;
pub(crate) mod same_state;
pub(crate) mod terragrunt;
