//! The commands of operators, each in the file of its name. `unfreeze` is in `freeze`.

pub(crate) mod break_glass;
pub(crate) mod freeze;
pub(crate) mod gate;
pub(crate) mod outputs;
pub(crate) mod resource;
pub(crate) mod slack;
pub(crate) mod state;
pub(crate) mod state_roles;
