//! A team with several pull requests in one workspace, over the real steps of runs. Each change adds a resource that is named after its author.

mod auto_approval;
mod cases;
mod checks;
mod dead_ends;
mod ending_stops;
mod every_step;
mod false_alarms;
mod gate;
mod kept_history;
mod late_findings;
mod limits;
mod machines;
mod mergers;
mod next_steps;
mod one_plan;
mod partial_plans;
mod pauses;
mod repository;
mod reviewed_plans;
mod rollbacks;
mod simulation;
mod stops;
mod summaries;
mod unknown_merges;
mod ways_out;
mod withdrawals;
