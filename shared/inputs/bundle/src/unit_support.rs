//! The parts of bundling that `plangate-terragrunt` builds on. No other crate should need this module.
//!
//! This crate never evaluates a unit. It receives the results as a [`UnitSummary`], a [`UnitUsage`] or a [`Rendered`]
//! directory, and owns [`UnitNotes`], which the runner reads.

use std::collections::BTreeMap;
use std::path::Path;

use crate::building::environment_values::declared_variables;
use crate::content::names::{Disposition, fate};
use crate::{BundleError, Dialect, Limits, Source};

pub use crate::analysis::definitions::file_names;
pub use crate::building::environment::{EnvValue, Environment};
pub use crate::building::examine::{UnitSummary, examine_unit, paths_outside, to_obstacle};
pub use crate::building::ignore::{IGNORE_FILE_NAME, IgnoreFile};
pub use crate::building::module_env::withhold_module_env;
pub use crate::building::obstacles::Remedy;
pub use crate::building::outline::bodies;
pub use crate::building::plan_options::{is_harmless, removal_advice, shown};
pub use crate::building::questions::forbid as forbid_prompts;
pub use crate::building::root_module::engine as detect_engine;
pub use crate::building::source::{Account, Rendered};
pub use crate::building::usage::UnitUsage;
pub use crate::configuration::check::relative;
pub use crate::configuration::config::{Variable, is_configuration_file, parse_hcl};
pub use crate::configuration::unit::{
    Dependency, INPUTS_FILE, Merge, Piece, RenderedWith, UnitNotes, input_value, is_among, withheld,
};
pub use crate::configuration::values::{constants_in_file, is_found, is_json, names_in_file};
pub use crate::content::names::{TERRAGRUNT_FILES, UNIT_FILE, is_tool_data};
pub use crate::content::placeholder::require_content_of;
pub use crate::content::tree::ancestors;

/// Whether a file or directory with this name can be part of a bundle.
pub fn is_bundled(name: &str) -> bool {
    fate(name) == Disposition::Keep
}

/// Reads the variable declarations of the module in `directory`, which is relative to `root`.
///
/// # Errors
/// A configuration file cannot be read or parsed.
pub fn read_variables(
    root: &Path,
    directory: &str,
    engine: Option<Dialect>,
    limits: &Limits,
) -> Result<BTreeMap<String, Variable>, BundleError> {
    declared_variables(Source::alone(root).with_folder(directory.to_owned()).tree(), engine, limits)
}
