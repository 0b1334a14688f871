//! Models of the protocols of a run, of a task that is started ahead, of a lent lock, of a merge that applies its plan, of a restored state, of the
//! configuration and of signed approvals, and a checker that explores all of them.
//! See `README.md` for what is modelled and what is left out.

pub mod ahead;
mod authorize;
pub mod bounds;
mod checker;
mod claims;
mod conclude;
mod freeze;
pub mod lending;
mod mistake;
pub mod on_merge;
mod people;
mod properties;
mod propose;
mod protocols;
pub mod recorded_state;
pub mod settings;
pub mod signing;
mod state;
mod steps;
mod table;
mod world;

pub use checker::{Action, Broken, Class, Model, Possibility, Report, check};
pub use mistake::Mistake;
pub use properties::PROPERTIES;
pub use protocols::Protocols;
pub use state::*;
