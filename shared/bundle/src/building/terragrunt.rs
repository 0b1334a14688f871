//! Terragrunt units. The proposer's own Terragrunt renders a unit, and decides all of its values. plangate reads the unit's files
//! too, to learn what Terragrunt does not tell: where each value comes from, and which files and outputs the unit uses.

mod additions;
mod backend;
mod dependencies;
mod evaluation;
mod inputs;
mod mirror;
mod obstacles;
mod origin;
mod parallelism;
pub(crate) mod program;
mod references;
mod rendering;
pub(crate) mod stacks;
mod staging;
pub(crate) mod stand_in;
mod surroundings;
pub(crate) mod unit;
mod usage;
mod versions;
