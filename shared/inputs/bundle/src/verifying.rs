//! The runner's side: a bundle becomes a folder that an engine may see.

mod assumed_roles;
pub(crate) mod inputs;
mod overrides;
pub(crate) mod planned;
pub(crate) mod ready;
pub(crate) mod remote_states;
pub(crate) mod taint_input;
pub(crate) mod unpack;
mod variable_files;
pub(crate) mod written;
