//! Migrating a repository with existing infrastructure: `repo init`, `report`, `adopt`, `retire` and `leave`.
//!
//! `handover` decides what happens to one state, between `old_state` and `own_state`. `advice` turns its obstacles into next steps.

pub(crate) mod adopt;
mod advice;
mod assignments;
mod atlantis;
mod backend_keys;
mod backend_search;
mod deployment;
mod differences;
mod discovery;
mod engines;
mod handover;
mod hints;
pub(crate) mod init;
mod json_file;
mod kept_backend;
mod key_lookup;
mod layers;
pub(crate) mod leave;
mod left_behind;
mod left_out;
mod local_workspace;
mod location;
mod manual_steps;
pub(crate) mod mapped_reads;
mod marker;
pub(crate) mod new_root;
mod old_state;
mod outcome;
mod own_state;
mod pull;
mod readers;
pub(crate) mod retire;
mod s3_backend;
mod selection;
pub(crate) mod shared_outputs;
pub(crate) mod single_state;
mod start_empty;
mod state_bucket;
pub(crate) mod trial_report;
mod value_files;
mod verify;
mod workspaces;
