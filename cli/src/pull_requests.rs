//! `plangate repo`: the workspaces of a whole repository.

mod change;
pub(crate) mod check;
mod order;
pub(crate) mod plan;
mod report;
mod results;
mod workspaces;
