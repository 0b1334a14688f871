//! The searches of the models, and their agreement with the code.

mod ahead;
mod holds;
mod lending;
mod mistakes;
mod names;
mod on_merge;
mod recorded_state;
mod settings;
mod signing;
mod transitions;
