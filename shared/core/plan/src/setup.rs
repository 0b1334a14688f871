//! What the runner tells about a plan besides its changes: provider versions, paths and warnings.

use std::collections::BTreeSet;

use plangate_base::digest::Digest;
use plangate_base::version;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::source_lines::SourceLines;

/// The section of a plan document with a [`PlanSetup`]. No projection is made of it.
pub const SETUP_SECTION: &str = "plangate_setup";

/// The content of the section. Runners before 0.3 write none.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct PlanSetup {
    /// The entries of the bundle's lock file.
    pub providers: Vec<ProviderVersion>,
    /// The name that the bundle gave to its top.
    pub top_folder: Option<String>,
    /// Whether the configuration reads an absolute path.
    pub reads_own_path: bool,
    /// The `dynamic` blocks of all resources, each as `TYPE.NAME.BLOCK`, and what they ignore, as `TYPE.NAME.lifecycle.ARGUMENT`. The
    /// engine's document leaves both out.
    pub dynamic_blocks: Option<BTreeSet<String>>,
    /// The warnings of the plan.
    pub warnings: EngineWarnings,
    /// The `terraform_remote_state` blocks of which every instance has read published outputs in place of its backend.
    pub replaced_states: BTreeSet<String>,
    /// The id of the AWS account in which the workspace's own role plans.
    pub account: Option<String>,
    /// The image's time limit for an apply, which holds unless the workspace sets one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub apply_seconds: Option<u32>,
    /// Where the blocks of the configuration begin.
    #[serde(skip_serializing_if = "SourceLines::is_empty")]
    pub source_lines: SourceLines,
    /// The planned directory in the repository, if the bundle has kept its path.
    pub directory: Option<String>,
    /// Whether the root module has neither a `backend` nor a `cloud` block.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lacks_backend: bool,
    /// Present if a version file asks for another engine than the one that planned.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requested_engine: Option<RequestedEngine>,
    /// The locks of the configuration's own backend, if the workspace applies there.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub backend_locks: Option<BackendLocks>,
    /// Present if the configuration can read any file of its repository.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repository_files: Option<RepositoryFiles>,
}

/// Whether the uploaded configuration includes all of the repository's tracked files, for scripts and providers to
/// read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
#[schemars(inline)]
pub enum RepositoryFiles {
    /// The repository's tracked files are included.
    Included {
        /// The digest of the configuration without these additional files. plangate compares configurations by this
        /// digest.
        configuration: Digest,
    },
    /// The repository's tracked files are not included, because they exceed the upload limits.
    Omitted,
}

impl RepositoryFiles {
    /// What proposer and approver are told about [`Self::Omitted`].
    pub const OMITTED: &str = "Scripts and providers may be missing files, because the whole repository is too large to upload. List the \
        files that they read under `include` in `plangate.yaml`";

    /// Returns the digest by which configurations are compared, unless it is that of the bundle.
    pub const fn configuration(self) -> Option<Digest> {
        match self {
            Self::Included { configuration } => Some(configuration),
            Self::Omitted => None,
        }
    }
}

/// The engine in a file of a version manager, such as `.opentofu-version`. It is the proposer's claim, and selects nothing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct RequestedEngine {
    /// `opentofu` or `terraform`.
    pub name: String,
    /// An exact version, or its beginning, such as `1.12`.
    pub version: String,
    /// The path of the file in the repository.
    pub file: String,
}

impl RequestedEngine {
    /// Whether the engine with this name and version is the requested one.
    pub fn is_met_by(&self, name: &str, version: &str) -> bool {
        let rest = version.strip_prefix(self.version.as_str());
        self.name == name && rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
    }

    /// Whether it is small, and has only what such a file can say.
    pub fn is_valid(&self) -> bool {
        let is_version = self.version.len() <= 32 && version::numbers::<u32>(&self.version).is_some();
        is_version && matches!(self.name.as_str(), "opentofu" | "terraform") && self.file.len() <= 512
    }
}

/// The state locks that the configuration's `s3` backend sets, and that your own runs therefore take. It is the proposer's claim.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(inline)]
pub struct BackendLocks {
    /// Whether it sets `use_lockfile`.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub use_lockfile: bool,
    /// The name or the ARN in its `dynamodb_table`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub dynamodb_table: Option<String>,
    /// Whether the files do not show the value of `use_lockfile`. The workspace's then counts.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lockfile_unknown: bool,
    /// Whether the files do not show the value of `dynamodb_table`. The workspace's then counts.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub table_unknown: bool,
}

impl BackendLocks {
    /// Whether it is small enough for the record of a run.
    pub fn is_valid(&self) -> bool {
        self.dynamodb_table.as_ref().is_none_or(|table| table.len() <= 1024)
    }
}

/// The version of a provider in a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct ProviderVersion {
    /// The full source address of the provider.
    pub provider: String,
    /// The provider version that this run uses.
    pub version: String,
    /// Whether a committed lock file pins this version, as reported by the uploaded configuration.
    pub committed: bool,
    /// The provider's version in the last applied run, if that run recorded one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub applied: Option<String>,
}

/// The warnings that OpenTofu or Terraform printed for the plan. Their text can contain values, so only the log has it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct EngineWarnings {
    /// The number of warnings.
    pub count: u32,
    /// The first ten locations of warnings, each a file and a line.
    pub places: Vec<String>,
}

/// Present if the runner gives the workspace's directories the same paths as in a checkout of the repository.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct CheckoutPaths {
    /// The name of the repository's root directory on the runner. It is absent until a run that reads an absolute path
    /// is applied.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub top_folder: Option<String>,
}

/// Whether a text can be the name of one folder.
pub fn is_folder_name(name: &str) -> bool {
    !matches!(name, "" | "." | "..") && name.len() <= 255 && !name.contains(|c: char| c == '/' || c.is_control())
}

impl PlanSetup {
    /// Whether it is small enough for the record of a run.
    pub(crate) fn is_valid(&self) -> bool {
        let texts = self.providers.iter().flat_map(|one| [&one.provider, &one.version]).chain(&self.warnings.places);
        self.providers.len() <= 100
            && self.warnings.places.len() <= EngineWarnings::PLACES
            && texts.map(String::len).sum::<usize>() <= 16 * 1024
            && self.requested_engine.as_ref().is_none_or(RequestedEngine::is_valid)
            && self.backend_locks.as_ref().is_none_or(BackendLocks::is_valid)
            && self.top_folder.as_deref().is_none_or(is_folder_name)
    }

    /// The paths that the workspace has once this plan is applied. `offered` are those that it has now.
    pub fn paths(&self, offered: Option<CheckoutPaths>) -> Option<CheckoutPaths> {
        let top_folder = offered?.top_folder.or_else(|| self.top_folder.clone());
        (top_folder.is_some() || !self.reads_own_path).then_some(CheckoutPaths { top_folder })
    }
}

impl ProviderVersion {
    /// The version and what it was, unless the last applied run had the same.
    pub fn change(&self) -> Option<String> {
        match &self.applied {
            Some(applied) if *applied == self.version => None,
            Some(applied) => Some(format!("{}, was {applied}", self.version)),
            None => Some(format!("{}, new", self.version)),
        }
    }
}

impl EngineWarnings {
    const PLACES: usize = 10;

    /// Counts a warning.
    pub fn add(&mut self, place: Option<String>) {
        self.count = self.count.saturating_add(1);
        let place = place.filter(|place| self.places.len() < Self::PLACES && !self.places.contains(place));
        self.places.extend(place);
    }
}

impl std::fmt::Display for EngineWarnings {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let before = if self.places.is_empty() { "" } else { ", in " };
        write!(f, "{} from OpenTofu/Terraform{before}{} (see the plan log)", self.count, self.places.join(", "))
    }
}
