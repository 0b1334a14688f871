//! Migrating a repository with existing infrastructure: `repo init`, `report`, `adopt`, `retire` and `leave`.

pub(crate) mod adopt;
mod assignments;
mod atlantis;
mod deployment;
mod discovery;
mod engines;
pub(crate) mod init;
mod json_file;
mod layers;
pub(crate) mod leave;
mod local_workspace;
mod location;
mod marker;
mod migration;
mod old_state;
mod outcome;
mod pull;
mod readers;
pub(crate) mod retire;
mod s3_backend;
mod selection;
pub(crate) mod shared_outputs;
pub(crate) mod trial_report;
mod verify;
