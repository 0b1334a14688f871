//! Bundles: a folder's configuration as one immutable, content-addressed archive (`R4`), with its provider lock
//! (`R11`) and its remote modules inside.
//!
//! The proposer's side builds ([`Bundle`], [`capture_modules`]); the runner's side unpacks and checks
//! ([`unpack_verified`], [`VerifiedBundle`]). Whatever the proposer's side promises, the runner's side checks again.

mod archive;
mod capture;
mod check;
mod config;
mod error;
mod evaluate;
mod ignore;
mod json;
mod limits;
mod literals;
mod lock;
mod manifest;
mod names;
mod pack;
mod paths;
mod planned;
mod programs;
mod provider_blocks;
mod questions;
mod ready;
mod references;
mod repository;
mod scan;
mod tree;
mod unpack;
mod usage;
mod values;
mod variable_file;
mod written;

pub use archive::inspect;
pub use capture::{CapturedModules, Fetcher, capture_modules};
pub use check::CheckedConfiguration;
pub use config::{Dialect, check_configuration_file};
pub use error::BundleError;
pub use limits::Limits;
pub use lock::{LOCK_FILE_NAME, LockFile, LockedProvider};
pub use pack::Bundle;
pub use planned::{PlanFileError, ReadyBundle};
pub use programs::{LocalExec, without_keys};
pub use repository::{SETTINGS_FILE_NAMES, Source};
pub use unpack::{VerifiedBundle, unpack_verified};
pub use usage::{Usage, UsageReader, configuration_folders};
pub use values::{Value, typed};
pub use variable_file::VariableFile;
pub use written::{FolderSnapshot, restore_written};
