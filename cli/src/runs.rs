//! Finds, follows and shows runs.

pub(crate) mod change;
pub(crate) mod commands;
pub(crate) mod confirmation;
pub(crate) mod engine_error;
pub(crate) mod facts;
pub(crate) mod find_run;
pub(crate) mod follow;
pub(crate) mod gravest;
pub(crate) mod log_tail;
pub(crate) mod projection;
pub(crate) mod run_events;
pub(crate) mod run_list;
pub(crate) mod run_table;
pub(crate) mod run_view;
pub(crate) mod state_lock;
pub(crate) mod stored_secrets;
pub(crate) mod waiting;
pub(crate) mod who_approves;
