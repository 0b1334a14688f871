//! The one answer to "what is missing?": a state, and a list of steps. Comments, commit statuses, Slack, the console and the CLI only
//! lay it out.
//!
//! The reconciler computes that of a pull request in each workspace, and stores it for the other interfaces. A run that has none gets
//! its own from [`Checklist::from_run`], and [`AdvisedWorkspace`] has the steps that concern a whole workspace. A checklist is advice: no decision reads it.

mod approval;
mod causes;
mod codes;
mod commands;
mod heading;
mod help;
mod list;
mod reader;
mod retries;
mod run;
mod step;
mod workspace;

pub use self::codes::{ChangeState, Role, StepCode};
pub use self::commands::{NextStep, StepKind, either};
pub use self::heading::{Heading, UnshownWorkspaces};
pub use self::help::StepHelp;
pub use self::list::Checklist;
pub use self::reader::StepReader;
pub use self::retries::Circumstances;
pub use self::step::Step;
pub use self::workspace::AdvisedWorkspace;

#[cfg(test)]
mod tests;
