//! The runner's side: a bundle becomes a folder that an engine may see.

pub(crate) mod inputs;
pub(crate) mod planned;
pub(crate) mod ready;
pub(crate) mod remote_states;
pub(crate) mod unpack;
pub(crate) mod written;
