//! The searches of the models, and their agreement with the code.

mod ahead;
mod configuration;
mod holds;
mod mistakes;
mod names;
mod on_merge;
mod signing;
mod transitions;
