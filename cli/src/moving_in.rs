//! `plangate repo init` and `plangate repo adopt`: a repository with existing infrastructure moves into plangate.

pub(crate) mod adopt;
mod assignments;
mod atlantis;
mod deployment;
mod discovery;
mod engines;
pub(crate) mod init;
mod json_file;
mod layers;
mod local_workspace;
mod location;
mod pull;
mod readers;
mod selection;
