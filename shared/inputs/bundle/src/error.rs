//! Why a folder cannot become a bundle, or a bundle is not used.

use std::io;
use std::path::PathBuf;

use plangate_base::digest::Digest;
use plangate_records::failure::FailureReason;

use crate::Dialect;

/// The command that completes the lock file, for the engine if it is known.
fn lock_command(engine: Option<Dialect>) -> String {
    let either = || format!("`{}` or `{}`", Dialect::OpenTofu.lock_command(), Dialect::Terraform.lock_command());
    engine.map_or_else(either, |engine| format!("`{}`", engine.lock_command()))
}

/// What to do about the link at `path`. `.terraformignore` has no effect on what the engine or Terragrunt has fetched.
fn link_advice(path: &str) -> &'static str {
    if path.starts_with(".terraform/modules/") || path.split('/').any(|name| name == ".terragrunt-cache") {
        "outside its remote module; use a version of the module without this link, or copy the module into the \
         repository and remove the link there"
    } else {
        "outside the repository; list the link in `.terraformignore`, or replace it with a copy of its target"
    }
}

/// Every refusal of this crate. The message names what is wrong and what to do next; [`BundleError::reason`] is the
/// stable code.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum BundleError {
    /// An absolute path, or one with `..`, in an archive.
    #[error("the path `{path}` points outside the configuration bundle; build the bundle with `plangate bundle`")]
    PathEscapes {
        /// The path, escaped for printing.
        path: String,
    },
    /// A name that is not UTF-8, holds a control character, or has an empty or `.` component.
    #[error(
        "the file name `{path}` is not allowed in a configuration bundle; rename it to printable UTF-8 without control characters"
    )]
    NameInvalid {
        /// The name, escaped for printing.
        path: String,
    },
    /// A path or a component of it is longer than allowed.
    #[error("the path `{path}` is longer than {limit} bytes; shorten it")]
    PathTooLong {
        /// The beginning of the path, escaped for printing.
        path: String,
        /// The most that is allowed, in bytes.
        limit: usize,
    },
    /// The same path twice, or a file where another entry needs a folder.
    #[error("the configuration bundle contains `{path}` more than once; build the bundle with `plangate bundle`")]
    DuplicateEntry {
        /// The path.
        path: String,
    },
    /// More bytes than allowed, packed or unpacked.
    #[error("the {what} exceeds {limit} bytes; leave out what the configuration does not need")]
    TooLarge {
        /// What is too large.
        what: String,
        /// The most that is allowed, in bytes.
        limit: u64,
    },
    /// More bytes in files than allowed.
    #[error(
        "the configuration bundle exceeds {} MB; the largest file is `{largest}` with {} MB: list what the \
         configuration does not need in `.terraformignore`",
        .limit >> 20, .bytes >> 20
    )]
    FilesTooLarge {
        /// The largest file.
        largest: String,
        /// Its size in bytes.
        bytes: u64,
        /// The most that is allowed for all files, in bytes.
        limit: u64,
    },
    /// More files, links and folders than allowed.
    #[error(
        "the configuration bundle has more than {limit} files and directories, with {largest}: list what the \
         configuration does not need in `.terraformignore`"
    )]
    TooManyFiles {
        /// The folders with the most of them.
        largest: String,
        /// The most that is allowed.
        limit: usize,
    },
    /// A link whose target is absolute or outside of the folder, or an entry below a link.
    #[error("the symbolic link `{path}` points to `{target}`, {}", link_advice(path))]
    LinkEscapes {
        /// The link.
        path: String,
        /// What it leads to, as it is written.
        target: String,
    },
    /// A link that leads to nothing in the bundle, or to or through another link.
    #[error(
        "the symbolic link `{path}` points to `{target}`, which is not a file or directory in the configuration \
         bundle; correct the link"
    )]
    LinkUnresolved {
        /// The link.
        path: String,
        /// What it leads to, as it is written.
        target: String,
    },
    /// A device, a pipe, a socket, a hard link or another kind of entry that a bundle never has.
    #[error(
        "`{path}` is a {kind}; a configuration bundle can contain only files, directories and symbolic links: remove it"
    )]
    SpecialFile {
        /// The path.
        path: String,
        /// What it is.
        kind: &'static str,
    },
    /// The archive's bytes are not those that the digest names (`R4`).
    #[error("the configuration bundle's digest is {found}, but {expected} was expected; upload and propose again")]
    DigestMismatch {
        /// The digest that was asked for.
        expected: Digest,
        /// The digest of the bytes at hand.
        found: Digest,
    },
    /// The archive is cut short or is no zstd tar.
    #[error("the configuration bundle is damaged ({detail}); build and upload it again")]
    Damaged {
        /// What was found, without content.
        detail: String,
    },
    /// A file that changes how the engine works, or holds state, and so may not come from a proposer.
    #[error("`{path}` may not be in a bundle: {why}; remove it")]
    ForbiddenFile {
        /// The path.
        path: String,
        /// Why.
        why: &'static str,
    },
    /// A proposal gives the value of a variable that the configuration declares as a secret.
    #[error(
        "the variable `{variable}` is sensitive or ephemeral, and the uploaded configuration is not kept secret: \
         set its value in the workspace's `secrets`"
    )]
    ValueIsSecret {
        /// The variable.
        variable: String,
    },
    /// A variable file that the workspace names is not there, or cannot be in a bundle.
    #[error(
        "the workspace reads variables from `{path}`, which is not in the uploaded configuration; the path is \
         relative to the proposed directory. If you are not allowed to read the workspace's settings, list the \
         file under `include` in `plangate.yaml`"
    )]
    VariableFileMissing {
        /// The path, as the workspace names it.
        path: String,
    },
    /// A variable file that the settings of the repository name for a folder is not there.
    #[error(
        "`plangate.yaml` lists the variable file `{path}` for the directory `{folder}`, but the repository has no \
         such file; the path is relative to that directory"
    )]
    AssignedFileMissing {
        /// The path, as the settings name it.
        path: String,
        /// The folder.
        folder: String,
    },
    /// The settings of the repository include what is not there, or what a bundle cannot have.
    #[error(
        "`plangate.yaml` lists `{path}` under `include`, but that path is not in the repository, or cannot be part \
         of a configuration bundle"
    )]
    IncludeMissing {
        /// The path.
        path: String,
    },
    /// No configuration file for the engine at the top of the folder.
    #[error(
        "the directory has no configuration files ({expected}) at its top level; specify the directory of the root module"
    )]
    Empty {
        /// The file endings that were looked for.
        expected: &'static str,
    },
    /// A workspace of Terraform gets a folder for OpenTofu.
    #[error(
        "the directory has only `.tofu` files, which Terraform does not read: rename them to `.tf`, or use a workspace with OpenTofu"
    )]
    OnlyTofuFiles,
    /// The environment would change the plan by hand, and the runner would not get that.
    #[error("{detail}")]
    Environment {
        /// The names and the next step. It has no value.
        detail: String,
    },
    /// A Terragrunt unit cannot run as it is.
    #[error("{detail}")]
    Unit {
        /// The cause and the next step. It has no value of the unit.
        detail: String,
    },
    /// The outputs in an order do not complete the inputs of a unit.
    #[error("{detail}")]
    Outputs {
        /// Why the run fails.
        reason: FailureReason,
        /// The cause and the next step. It has no value.
        detail: String,
    },
    /// The plan could differ from that in the checkout for want of a file.
    #[error("`{file}` line {line} can read {what}")]
    FileNotBundled {
        /// The file with the expression.
        file: String,
        /// Its line.
        line: usize,
        /// What it reads, and what to do.
        what: String,
    },
    /// The plan would lack a part of the configuration.
    #[error("OpenTofu/Terraform loads `{path}`, but `.terraformignore` excludes it from the upload: add the line `!{}` \
        there, or remove the file from git", path.rsplit('/').next().unwrap_or(path))]
    ConfigurationExcluded {
        /// The file.
        path: String,
    },
    /// With the files that it reads, the folder would lose the name that 0.2 gave it.
    #[error(
        "the configuration reads its own absolute path and files outside its directory, but the workspace still \
         uses the layout of plangate 0.2, in which the directory is unpacked alone under the name `source`: an \
         administrator must set the workspace's `top_folder` (docs/reference/differences.md#use-absolute-paths)"
    )]
    PathWouldChange,
    /// The configuration needs a part of the repository that this clone lacks.
    #[error(
        "`{path}` is not checked out: for a submodule, run `git submodule update --init --recursive`, or set `submodules: recursive` (GitHub) or `GIT_SUBMODULE_STRATEGY: recursive` (GitLab) in the job; in a sparse checkout, add it"
    )]
    NotCheckedOut {
        /// The submodule or the file.
        path: String,
    },
    /// A file that the configuration can read is only a pointer of Git LFS.
    #[error(
        "`{path}` is a Git LFS pointer instead of the real file: run `git lfs install` and `git lfs pull`, or set \
         `lfs: true` in the step with `actions/checkout`"
    )]
    LfsPointer {
        /// The file.
        path: String,
    },
    /// A file that the configuration can read is encrypted.
    #[error(
        "`{path}` is locked by git-crypt: run `git-crypt unlock`, after which its plain text is uploaded with the \
         configuration, or move its values to the workspace's `secrets`"
    )]
    LockedByGitCrypt {
        /// The file.
        path: String,
    },
    /// The folder of a local module does not exist, and git ignores it.
    #[error(
        "module `{module}` needs the directory `{folder}`, which does not exist and which git ignores: run the \
         step that fetches it, such as `make`, before plangate"
    )]
    ModuleNotFetched {
        /// The module's path in the configuration.
        module: String,
        /// The folder that its source names.
        folder: String,
    },
    /// `--var` names a variable that the configuration does not declare.
    #[error("the configuration declares no variable `{variable}`{}", .similar.as_ref().map(|name| format!("; did you mean `{name}`?")).unwrap_or_default())]
    VariableUndeclared {
        /// The name that was given.
        variable: String,
        /// The most similar declared one.
        similar: Option<String>,
    },
    /// The engine could not complete the lock file.
    #[error("cannot add the missing providers or hashes to the lock file: {detail}")]
    LockFailed {
        /// The engine's error.
        detail: String,
    },
    /// A file cannot be read, or the folder to unpack into cannot be written.
    #[error("cannot {action} `{path}`: {source}")]
    Io {
        /// What was tried.
        action: &'static str,
        /// On what.
        path: PathBuf,
        /// How it failed.
        source: io::Error,
    },
    /// An override file carries a `backend`, `cloud` or `state_store` block.
    #[error(
        "the override file `{path}` has a `{block}` block, but the workspace determines where the state is stored: remove the block"
    )]
    BackendInOverride {
        /// The file.
        path: String,
        /// The block's type.
        block: &'static str,
    },
    /// An override file that an engine would read after the one that sets the backend, or in its place.
    #[error(
        "the override file `{path}` sorts after the override file in which plangate sets the backend: rename it so \
         that it sorts earlier"
    )]
    OverrideBehind {
        /// The file.
        path: String,
    },
    /// OpenTofu would encrypt its plan files, which the gate has to read.
    #[error(
        "`{path}` encrypts plan files, which plangate must be able to read: remove the `plan` block from \
         `encryption`; plangate encrypts plan files with the workspace's KMS key"
    )]
    PlanEncrypted {
        /// The file.
        path: String,
    },
    /// A configuration or lock file does not parse.
    #[error(
        "`{path}` cannot be read as configuration: {detail}; correct it (`tofu validate` or `terraform validate` shows more)"
    )]
    ConfigurationUnparseable {
        /// The file.
        path: String,
        /// Where and what, without content.
        detail: String,
    },
    /// The engines refuse a setting of the backend.
    #[error(
        "`{place}`: the backend setting `{setting}` must be {expected}{}",
        .found.as_ref().map_or_else(String::new, |found| format!(", but is `{found}`"))
    )]
    BackendInvalid {
        /// The file and line, or what else gives the setting.
        place: String,
        /// Its name.
        setting: String,
        /// Its value, unless that can be a credential.
        found: Option<String>,
        /// What the engines take.
        expected: &'static str,
    },
    /// A module's source is not in the bundle.
    #[error("module `{module}` in `{path}`: {why}")]
    ModuleNotCaptured {
        /// The module's path in the configuration, such as `network.subnets`.
        module: String,
        /// The folder of the call.
        path: String,
        /// What is missing.
        why: String,
    },
    /// A module's source is absolute or lies outside of the folder or of its package.
    #[error(
        "module `{module}` in `{path}` has a source outside the repository; the repository root is the nearest \
         parent directory with `.git` or `plangate.yaml`, or else the current directory"
    )]
    ModulePathEscapes {
        /// The module's path in the configuration.
        module: String,
        /// The folder of the call.
        path: String,
    },
    /// More module calls than allowed, or modules that call each other in a circle.
    #[error("the configuration has more than {limit} module calls; look for modules that call each other in a cycle")]
    TooManyModules {
        /// The most that is allowed.
        limit: usize,
    },
    /// The engine could not fetch the remote modules.
    #[error("`{engine} get` could not fetch the remote modules: {detail}")]
    CaptureFailed {
        /// The engine.
        engine: String,
        /// Its error.
        detail: String,
    },
    /// A provider is needed and there is no lock file (`R11`).
    #[error(
        "the configuration needs `{provider}` and has no `.terraform.lock.hcl`; run {} and commit the file", lock_command(*.engine)
    )]
    LockFileMissing {
        /// One of the providers.
        provider: String,
        /// The workspace's engine, if it is known.
        engine: Option<Dialect>,
    },
    /// An entry of the lock file has no `h1` hash: the engine would take any binary for it (`R11`).
    #[error(
        "the lock file has no `h1` hash for `{provider}`; run {} and commit the file", lock_command(*.engine)
    )]
    LockFileWithoutH1 {
        /// The provider.
        provider: String,
        /// The workspace's engine, if it is known.
        engine: Option<Dialect>,
    },
    /// The lock file has entries that the other engine wrote, where this engine needs its own.
    #[error(
        "the lock file has `{provider}`, which `{}` does not use here; run `{} init`, then `{}`, and commit the file",
        .engine.program(), .engine.program(), .engine.lock_command()
    )]
    LockFileOfOtherEngine {
        /// The provider.
        provider: String,
        /// The workspace's engine.
        engine: Dialect,
    },
}

impl BundleError {
    /// The stable code of this refusal.
    pub const fn reason(&self) -> &'static str {
        match self {
            Self::PathEscapes { .. } => "bundle-path-escapes",
            Self::NameInvalid { .. } => "bundle-name-invalid",
            Self::PathTooLong { .. } => "bundle-path-too-long",
            Self::DuplicateEntry { .. } => "bundle-duplicate-entry",
            Self::TooLarge { .. } | Self::FilesTooLarge { .. } => "bundle-too-large",
            Self::TooManyFiles { .. } => "bundle-too-many-files",
            Self::LinkEscapes { .. } => "bundle-link-escapes",
            Self::LinkUnresolved { .. } => "bundle-link-unresolved",
            Self::SpecialFile { .. } => "bundle-special-file",
            Self::DigestMismatch { .. } => "bundle-digest-mismatch",
            Self::Damaged { .. } => "bundle-damaged",
            Self::ForbiddenFile { .. } => "bundle-forbidden-file",
            Self::ValueIsSecret { .. } => "value-is-secret",
            Self::VariableFileMissing { .. } | Self::AssignedFileMissing { .. } => "variable-file-missing",
            Self::IncludeMissing { .. } => "bundle-include-missing",
            Self::FileNotBundled { .. } | Self::ConfigurationExcluded { .. } | Self::PathWouldChange => {
                "bundle-file-left-out"
            }
            Self::NotCheckedOut { .. } | Self::LfsPointer { .. } | Self::LockedByGitCrypt { .. } => {
                "bundle-not-checked-out"
            }
            Self::Environment { .. } => "value-in-environment",
            Self::VariableUndeclared { .. } => "variable-undeclared",
            Self::Empty { .. } | Self::OnlyTofuFiles => "bundle-empty",
            Self::Unit { .. } | Self::Outputs { .. } => "terragrunt",
            Self::Io { .. } => "bundle-io",
            Self::BackendInOverride { .. } => "backend-in-override",
            Self::BackendInvalid { .. } => "backend-invalid",
            Self::OverrideBehind { .. } => "override-behind-the-gates",
            Self::PlanEncrypted { .. } => "plan-encrypted",
            Self::ConfigurationUnparseable { .. } => "configuration-unparseable",
            Self::ModuleNotCaptured { .. } | Self::ModuleNotFetched { .. } => "module-not-captured",
            Self::ModulePathEscapes { .. } => "module-path-escapes",
            Self::TooManyModules { .. } => "module-too-many",
            Self::CaptureFailed { .. } => "module-capture-failed",
            Self::LockFileMissing { .. } | Self::LockFailed { .. } => "lock-file-missing",
            Self::LockFileWithoutH1 { .. } => "lock-file-without-h1",
            Self::LockFileOfOtherEngine { .. } => "lock-file-of-other-engine",
        }
    }

    /// Whether a complete checkout or a setting ends this refusal, so that the configuration can stay as it is.
    pub(crate) const fn is_about_the_setup(&self) -> bool {
        matches!(
            self,
            Self::NotCheckedOut { .. }
                | Self::LfsPointer { .. }
                | Self::LockedByGitCrypt { .. }
                | Self::ModuleNotFetched { .. }
                | Self::ConfigurationExcluded { .. }
                | Self::IncludeMissing { .. }
        )
    }

    /// The same refusal, with the commands of this engine in its advice.
    pub(crate) fn for_engine(mut self, dialect: Dialect) -> Self {
        if let Self::LockFileMissing { engine, .. } | Self::LockFileWithoutH1 { engine, .. } = &mut self {
            *engine = Some(dialect);
        }
        self
    }

    /// The refusal of a Terragrunt unit.
    pub fn unit(detail: impl Into<String>) -> Self {
        Self::Unit { detail: detail.into() }
    }

    /// An archive or a list that cannot be read.
    pub fn damaged(error: impl std::fmt::Display) -> Self {
        Self::Damaged { detail: error.to_string() }
    }

    /// An input/output failure with the place and the act.
    pub fn io(action: &'static str, path: impl Into<PathBuf>) -> impl FnOnce(io::Error) -> Self {
        let path = path.into();
        move |source| Self::Io { action, path, source }
    }
}
