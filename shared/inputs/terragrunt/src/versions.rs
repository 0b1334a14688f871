//! Checks compatibility with the installed Terragrunt. A later version can give meaning to a new file or block, as 1.1
//! did for `terragrunt.autoinclude.hcl`, and plangate would not know where those values come from.

use std::path::Path;
use std::process::{Command, Stdio};

use plangate_base::version;
use plangate_bundle::unit_support::file_names;
use plangate_bundle::unit_support::withhold_module_env;
use plangate_bundle::{BundleError, STACK_FILE};
use plangate_hcl::Body;

use crate::binary::run;
use crate::stack_files::{AUTOINCLUDE_FILE, VALUES_FILE};
use crate::unit::TerragruntUnit;

/// The version that the tests run.
pub(crate) const TESTED_VERSION: TerragruntVersion = TerragruntVersion([1, 0, 6]);

/// The arguments and blocks of the tested version, keyed by the enclosing block. The empty name is the file itself. An
/// unlisted block, such as `locals`, has user-defined names.
const KNOWN_NAMES: [(&str, &str); 18] = [
    (
        "",
        "catalog dependencies dependency download_dir engine errors exclude feature generate iam_assume_role_duration \
         iam_assume_role_session_name iam_role iam_web_identity_token include inputs locals prevent_destroy remote_state terraform \
         terraform_binary terraform_version_constraint terragrunt_version_constraint",
    ),
    (
        "terraform",
        "after_hook before_hook copy_terraform_lock_file error_hook exclude_from_copy extra_arguments include_in_copy mutable source \
         update_source_with_cas version",
    ),
    ("before_hook", HOOK_NAMES),
    ("after_hook", HOOK_NAMES),
    ("error_hook", "commands execute on_errors suppress_stdout working_dir"),
    ("extra_arguments", "arguments commands env_vars optional_var_files required_var_files"),
    ("include", "expose merge_strategy path"),
    (
        "dependency",
        "config_path enabled mock_outputs mock_outputs_allowed_terraform_commands mock_outputs_merge_strategy_with_state \
         mock_outputs_merge_with_state skip_outputs",
    ),
    ("dependencies", "paths"),
    ("generate", "comment_prefix contents disable disable_signature if_disabled if_exists path"),
    ("remote_state", "backend config disable_dependency_optimization disable_init encryption generate"),
    ("feature", "default"),
    ("exclude", "actions exclude_dependencies if no_run"),
    ("engine", "meta source type version"),
    ("errors", "ignore retry"),
    ("stack file", "include locals stack unit"),
    ("unit", COMPONENT_NAMES),
    ("stack", COMPONENT_NAMES),
];
const HOOK_NAMES: &str = "commands execute if run_on_error suppress_stdout working_dir";
const COMPONENT_NAMES: &str =
    "autoinclude mutable no_dot_terragrunt_stack no_validation path source update_source_with_cas values";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct TerragruntVersion([u32; 3]);

impl TerragruntVersion {
    /// Runs `terragrunt --version`. Returns `None` for a build without a version number.
    pub(crate) fn detect(binary: &Path) -> Result<Option<Self>, BundleError> {
        let printed = run(withhold_module_env(&mut Command::new(binary)).arg("--version").stdin(Stdio::null()))?.stdout;
        Ok(String::from_utf8_lossy(&printed).split_whitespace().find_map(Self::parse))
    }

    /// Parses `v1.0.6` or `1.1.0-rc1`.
    fn parse(word: &str) -> Option<Self> {
        version::numbers_of_tag::<u32>(word)?.try_into().ok().map(Self)
    }
}

impl std::fmt::Display for TerragruntVersion {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let [major, minor, patch] = self.0;
        write!(f, "{major}.{minor}.{patch}")
    }
}

impl TerragruntUnit {
    /// Fails if this Terragrunt version may interpret the unit differently from plangate.
    pub(crate) fn require_known_version(&self, binary: &Path) -> Result<(), BundleError> {
        let unknown = self.unknown_parts();
        if unknown.is_empty() && !self.has_autoinclude() {
            return Ok(());
        }

        let version = TerragruntVersion::detect(binary)?;
        if self.has_autoinclude() && version.is_some_and(|version| version < TESTED_VERSION) {
            return Err(BundleError::unit(format!("`{AUTOINCLUDE_FILE}` needs Terragrunt {TESTED_VERSION} or later")));
        }
        if !unknown.is_empty() && version.is_none_or(|version| version > TESTED_VERSION) {
            let yours =
                version.map_or("your Terragrunt, which reports no version,".to_owned(), |version| version.to_string());
            return Err(BundleError::unit(format!(
                "plangate is tested with Terragrunt {TESTED_VERSION}, and does not know what {yours} does with {}: remove or rename that",
                unknown.join(", ")
            )));
        }

        Ok(())
    }

    pub(crate) fn has_autoinclude(&self) -> bool {
        self.trace.files.keys().any(|file| file.ends_with(AUTOINCLUDE_FILE))
    }

    /// Describes the files, blocks and arguments that the tested version does not support.
    fn unknown_parts(&self) -> Vec<String> {
        let mut unknown = Vec::new();
        for name in file_names(&self.absolute_path()) {
            let file = self.absolute_path().join(&name);
            let is_read = self.trace.read.contains(&file);
            if is_terragrunt_file(&name) && !is_read && name != STACK_FILE {
                unknown.push(format!("the file `{}`", self.to_repository_path(&file).unwrap_or(name)));
            }
        }

        for file in self.trace.files.values().filter(|file| !file.path.ends_with(VALUES_FILE)) {
            let is_stack = file.body.blocks.iter().any(|block| matches!(block.kind.as_str(), "unit" | "stack"));
            let shown = self.to_repository_path(&file.path).unwrap_or_default();
            let mut names = Vec::new();
            collect_unknown_names(&file.body, if is_stack { "stack file" } else { "" }, &mut names);
            unknown.extend(names.into_iter().map(|(name, line)| format!("`{name}` in {shown}:{line}")));
        }

        unknown
    }
}

/// Whether a name is of the kind that Terragrunt finds by itself, such as `terragrunt.values.hcl`.
pub(crate) fn is_terragrunt_file(name: &str) -> bool {
    let name = name.trim_start_matches('.');
    name.starts_with("terragrunt")
        && Path::new(name.trim_end_matches(".json")).extension().is_some_and(|end| end == "hcl")
}

fn collect_unknown_names<'b>(body: &'b Body, block: &str, found: &mut Vec<(&'b str, usize)>) {
    let Some((_, known)) = KNOWN_NAMES.iter().find(|(name, _)| *name == block) else { return };
    let is_known = |name: &str| known.split_whitespace().any(|known| known == name);

    for argument in body.attributes.iter().filter(|argument| !is_known(&argument.key)) {
        found.push((&argument.key, argument.line));
    }
    for inner in &body.blocks {
        if is_known(&inner.kind) {
            collect_unknown_names(&inner.body, &inner.kind, found);
        } else {
            found.push((&inner.kind, inner.line));
        }
    }
}
