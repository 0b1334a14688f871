//! Bundles: a folder's configuration as one immutable, content-addressed archive (`R4`), with its provider lock
//! (`R11`) and its remote modules inside.
//!
//! The proposer's side builds ([`Bundle`], [`capture_modules`]); the runner's side unpacks and checks
//! ([`unpack_verified`], [`VerifiedBundle`]). Whatever the proposer's side promises, the runner's side checks again.

mod analysis;
mod building;
mod configuration;
mod content;
pub mod encoding;
mod error;
mod limits;
pub mod unit_support;
mod verifying;

pub use analysis::backend::BackendInputs;
pub use analysis::data_reads::DataBlock;
pub use analysis::states::RemoteStateBlock;
pub use building::capture::{CapturedModules, Fetcher, capture_modules};
pub use building::environment_values::EnvironmentValues;
pub use building::examine::examine_plain;
pub use building::git::Git;
pub use building::lock_file::{Locker, this_platform};
pub use building::obstacles::Obstacle;
pub use building::outline::Outline;
pub use building::pack::Bundle;
pub use building::root_module::RootModule;
pub use building::source::{SETTINGS_FILE_NAMES, Source};
pub use building::usage::{RemoteCaller, Usage, UsageReader, configuration_folders};
pub use building::variable_file::VariableFile;
pub use configuration::backend::{Backend, DEFAULT_WORKSPACE, Unlocated};
pub use configuration::check::CheckedConfiguration;
pub use configuration::config::{Dialect, check_configuration_file};
pub use configuration::ephemeral_blocks::EphemeralBlock;
pub use configuration::flows::FlowGraph;
pub use configuration::lock::{LOCK_FILE_NAME, LockFile, LockedProvider};
pub use configuration::output_uses::OutputUses;
pub use configuration::programs::{LocalExec, ProviderCommand};
pub use configuration::values::{FileOrigin, Value, typed};
pub use configuration::versions::{engine_fits, is_too_old};
pub use configuration::working_directory::WorkingDirectory;
pub use content::archive::inspect;
pub use content::names::{STACK_FILE, STACK_FOLDER};
pub use error::BundleError;
pub use limits::Limits;
pub use verifying::inputs::Inputs;
pub use verifying::planned::{PlanFileError, REVOCABLE_MARKER, ReadyBundle};
pub use verifying::remote_states::{LOCATIONS_FILE, output_file_name, output_files};
pub use verifying::unpack::{VerifiedBundle, unpack_verified};
pub use verifying::written::{Area, FolderSnapshot, Written, restore_written, seal_written};
