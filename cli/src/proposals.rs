//! `propose`, `reassemble` and `bundle`: a folder becomes a run.

pub(crate) mod bundle;
pub(crate) mod engine;
pub(crate) mod proposal;
pub(crate) mod propose;
pub(crate) mod proposed_values;
pub(crate) mod purpose;
pub(crate) mod reassemble;
pub(crate) mod terragrunt;
