//! What the runner tells about a plan besides its changes: provider versions, paths and warnings.

use std::collections::BTreeSet;

use plangate_base::digest::Digest;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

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
    /// The `dynamic` blocks of all resources, each as `TYPE.NAME.BLOCK`. The engine's document leaves them out.
    pub dynamic_blocks: Option<BTreeSet<String>>,
    /// The warnings of the plan.
    pub warnings: EngineWarnings,
    /// The `terraform_remote_state` blocks of which every instance has read published outputs in place of its backend.
    pub replaced_states: BTreeSet<String>,
    /// The id of the AWS account in which the workspace's own role plans.
    pub account: Option<String>,
    /// Present if the configuration can read any file of its repository.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub repository_files: Option<RepositoryFiles>,
}

/// Whether a bundle has the repository's tracked files, which programs and providers can read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
#[schemars(inline)]
pub enum RepositoryFiles {
    /// It has them.
    Included {
        /// The digest of all other files, by which configurations are compared.
        configuration: Digest,
    },
    /// They did not fit.
    Omitted,
}

impl RepositoryFiles {
    /// What proposer and approver are told about [`Self::Omitted`].
    pub const OMITTED: &str = "Scripts and providers may miss files, because the whole repository does not fit into this bundle. \
        List what they read under `include` in `plangate.yaml`";

    /// Returns the digest by which configurations are compared, unless it is that of the bundle.
    #[must_use]
    pub const fn configuration(self) -> Option<Digest> {
        match self {
            Self::Included { configuration } => Some(configuration),
            Self::Omitted => None,
        }
    }
}

/// The version of a provider in a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct ProviderVersion {
    /// The full address of the provider.
    pub provider: String,
    /// Its version.
    pub version: String,
    /// Whether a committed lock file chose the version, as the bundle says.
    pub committed: bool,
    /// Its version in the last applied run, if that has recorded one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub applied: Option<String>,
}

/// The engine's warnings. Their texts can repeat values, so only the log has them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct EngineWarnings {
    /// How many there are.
    pub count: u32,
    /// The first ten places, each a file and a line.
    pub places: Vec<String>,
}

/// The folders of a workspace have the paths that they have in a checkout.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct CheckoutPaths {
    /// The name of the repository's top. It is open until a run that reads it is applied.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub top_folder: Option<String>,
}

/// Whether a text can be the name of one folder.
#[must_use]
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
            && self.top_folder.as_deref().is_none_or(is_folder_name)
    }

    /// The paths that the workspace has once this plan is applied. `offered` are those that it has now.
    #[must_use]
    pub fn paths(&self, offered: Option<CheckoutPaths>) -> Option<CheckoutPaths> {
        let top_folder = offered?.top_folder.or_else(|| self.top_folder.clone());
        (top_folder.is_some() || !self.reads_own_path).then_some(CheckoutPaths { top_folder })
    }
}

impl ProviderVersion {
    /// The version and what it was, unless the last applied run had the same.
    #[must_use]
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
        write!(f, "{} of the engine{before}{} (see `plangate log`)", self.count, self.places.join(", "))
    }
}
