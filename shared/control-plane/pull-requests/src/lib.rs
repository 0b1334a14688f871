//! Keeps pull requests, their runs and their comments in step. GitLab's merge requests count as pull requests.
//!
//! The reconciler is level-triggered: an event only says which pull request to look at. So events can arrive in any order, twice, or
//! never, and a crash at any point loses nothing.
//!
//! # Data flow
//!
//! 1. `wakes` maps changed items of the table to pull requests, and `pushes` asks which one a reported commit has merged.
//!    `reconciler` leases the record of each.
//! 2. `survey` reads GitHub or GitLab, the pipeline's report and the runs into a `Situation`. For an apply, it also records
//!    how each commit came to the branch: the rule for auto-approval in `plangate_control::conditions` makes no network call.
//!    `progress` says when the responses of the last reconciliation will do.
//! 3. `requirements`, `obstacles`, `order` and `commands` decide from that alone what is allowed. `merge_effect` and
//!    `expected_approval` tell what a merge will lead to.
//! 4. `executor` proposes, cancels and decides runs, through `plangate-control`. `withdrawal` cancels a commit and its merge, and `pauses` resumes workspaces.
//!    `on_merge` looks after the runs that only the merge can apply, and `replacement` ends those for which the branch has newer files.
//!    `side_runs` has the runs of readers and of other workspaces whose files the pull request does not change.
//! 5. `checklist` lists what is missing. `display` and `statuses` make the comment and the commit statuses of that, and `publish` writes
//!    those that changed.
//!
//! # Example
//!
//! ```no_run
//! use std::time::{Duration, Instant};
//!
//! use plangate_base::time::Timestamp;
//! use plangate_pull_requests::Worker;
//!
//! async fn on_webhook(worker: &Worker<'_>, now: Timestamp) -> Result<(), plangate_control::Error> {
//!     let changed = [(0, "EVENT#github.com/acme/shop#42")];
//!     let deadline = Instant::now() + Duration::from_secs(200);
//!     if let Some(position) = worker.reconcile_changed(&changed, now, deadline).await? {
//!         println!("deliver the batch again from record {position}");
//!     }
//!     Ok(())
//! }
//! ```

mod approval_places;
mod batch;
mod branch_files;
mod changes;
mod checklist;
mod commands;
mod commit_graph;
mod display;
mod executor;
mod expected_approval;
mod forecasts;
mod git_hosts;
mod held_back;
mod inbox;
mod known_commits;
mod locks;
mod merge_batch;
mod merge_effect;
mod newer_files;
mod next_steps;
mod obstacles;
mod on_merge;
mod order;
mod pauses;
mod planned_uses;
mod progress;
mod publish;
mod pushes;
mod reconciler;
mod rejections;
mod replacement;
mod repository_workspaces;
mod requeue;
mod requirements;
mod reverts;
mod second_reads;
mod settled_rejections;
mod shown_plans;
mod side;
mod side_runs;
mod situation;
mod slack_cards;
mod state_locks;
mod statuses;
mod stops;
mod survey;
mod targets;
#[cfg(test)]
mod tests;
mod turns;
mod unread_withdrawals;
mod update_proof;
mod uploads;
mod wakes;
mod withdrawal;

pub use display::Condensing;
pub use git_hosts::GitHosts;
pub use progress::LastReadings;
pub use reconciler::Worker;
pub use repository_workspaces::RepositoryWorkspaces;
