//! `plangate repo`: the workspaces of a whole repository.

mod built_inputs;
mod change;
pub(crate) mod check;
mod merge;
mod new_roots;
mod on_merge;
mod order;
mod other_branches;
mod own_settings;
pub(crate) mod plan;
mod polling;
pub(crate) mod public_env;
mod remote_modules;
mod report;
mod repository_workspace;
mod results;
mod root_modules;
mod uploads;
mod workspaces;
