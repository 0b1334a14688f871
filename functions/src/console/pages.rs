//! The pages. Each reads what the API would give the person, and fills its template.

mod change;
pub(super) mod decisions;
mod drawing;
mod failure;
mod held_changes;
pub(super) mod home;
mod next_steps;
mod offer;
mod phase_log;
mod problems;
mod progress;
pub(super) mod pull_request;
mod pull_request_runs;
pub(super) mod retry;
pub(super) mod run;
mod run_lines;
pub(super) mod runs;
mod timeline;
mod words;
pub(super) mod workspace;
pub(super) mod workspaces;
