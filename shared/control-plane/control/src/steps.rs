//! The steps of a run, one for each state of the state machine that calls a function.

pub mod admit;
mod apply_warnings;
pub mod ask_reviewer;
pub mod authorize;
pub mod await_apply;
pub mod conclude;
pub mod guard;
pub mod intake;
pub mod prepare;
pub mod project;
pub mod request_approval;
pub mod review_workspace;
mod stored_summary;
