//! Terragrunt units. The proposer's own Terragrunt renders a unit, and decides all of its values. plangate reads the unit's files
//! too, to learn what Terragrunt does not tell: where each value comes from, and which files and outputs the unit uses.

mod evaluation;
mod obstacles;
mod origin;
mod references;
pub(crate) mod unit;
mod usage;
mod value;
