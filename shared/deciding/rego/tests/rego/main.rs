//! The rule engine in its own process.

mod policies;
mod sandbox;
mod vectors;
