//! A folder to plan, with all that decides the content of its bundle.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::{fs, io};

use plangate_plan::setup::{BackendLocks, RequestedEngine, is_folder_name};
use plangate_records::settings::repository::RepositorySettings;
use tempfile::TempDir;

use crate::analysis::definitions::file_names;
use crate::building::checkout::Checkout;
use crate::building::environment::{EnvValue, Environment};
use crate::building::git::Git;
use crate::configuration::check::join;
use crate::configuration::unit::UnitNotes;
use crate::configuration::values::{expressions, is_found};
use crate::content::credentials::{is_key_file, looks_like_credentials};
use crate::content::names::{Disposition, MODULES, check_path, fate};
use crate::content::placeholder::require_content;
use crate::content::tree::{Layout, Tree};
use crate::{BundleError, LOCK_FILE_NAME, Limits, Value};

/// The names that the settings of a repository can have, at its top.
pub const SETTINGS_FILE_NAMES: [&str; 2] = ["plangate.yaml", "plangate.yml"];

/// Version control's own data, which marks the top of a repository too.
const GIT: &str = ".git";

/// A folder to plan, in its repository.
#[derive(Debug, Clone)]
pub struct Source {
    top: PathBuf,
    /// The folder to plan, relative to the top.
    folder: String,
    /// Files and folders that the bundle has besides, relative to the top.
    include: Vec<String>,
    pub(super) values: Vec<Value>,
    /// Variable files that the workspace names, relative to the folder.
    variable_files: Vec<String>,
    /// Files with other contents than on disk, by their paths relative to the top.
    pub(super) changed: BTreeMap<String, Vec<u8>>,
    /// The values in the workspace's document.
    fixed: BTreeMap<String, serde_json::Value>,
    pub(super) top_folder: Option<String>,
    /// The engines that its version files ask for.
    pub(super) requested_engines: Vec<RequestedEngine>,
    pub(super) backend_locks: Option<BackendLocks>,
    checkout: Arc<OnceLock<Checkout>>,
    settings: Arc<RepositorySettings>,
    environment: Environment,
    account: Account,
    /// Present if Terragrunt has rendered the folder.
    rendered: Option<Arc<Rendered>>,
    /// The unit in the checkout, if this is its rendering.
    unit: Option<Arc<Self>>,
}

/// The AWS account in which the workspace acts.
#[derive(Debug, Clone)]
pub enum Account {
    /// The folder is only read. A proposal will know it.
    Later,
    Known(String),
    /// The bundle is for no workspace, or the proposer may not read it.
    Unknown,
}

/// What belongs to the files that Terragrunt has rendered.
#[derive(Debug)]
pub struct Rendered {
    /// The files stand there until this is dropped.
    pub _scratch: TempDir,
    pub notes: UnitNotes,
    /// The AWS account of the unit's `iam_role`.
    pub role_account: Option<String>,
    /// The file in the checkout for each file that has one, by its path.
    pub originals: BTreeMap<String, PathBuf>,
    /// The files that Terragrunt has read.
    pub read: BTreeSet<PathBuf>,
    pub remarks: Vec<String>,
}

impl Source {
    /// A folder without a repository around it.
    pub fn alone(folder: &Path) -> Self {
        Self {
            top: folder.to_owned(),
            folder: String::new(),
            include: Vec::new(),
            values: Vec::new(),
            variable_files: Vec::new(),
            changed: BTreeMap::new(),
            fixed: BTreeMap::new(),
            top_folder: None,
            requested_engines: Vec::new(),
            backend_locks: None,
            checkout: Arc::default(),
            settings: Arc::default(),
            environment: Environment::default(),
            account: Account::Later,
            rendered: None,
            unit: None,
        }
    }

    /// Finds the repository of `folder`: the nearest folder above with `plangate.yaml` or `.git`, otherwise `current`, the
    /// current folder of the command, if `folder` is below it.
    ///
    /// # Errors
    ///
    /// The folder does not exist, or its path is not UTF-8.
    pub fn find(folder: &Path, current: &Path, limits: &Limits) -> Result<Self, BundleError> {
        let real = fs::canonicalize(folder).map_err(BundleError::io("read", folder))?;
        if real.is_file() {
            let source = io::Error::new(io::ErrorKind::NotADirectory, "this is a file; specify its directory instead");
            return Err(BundleError::io("read", folder)(source));
        }
        let is_top = |folder: &&Path| SETTINGS_FILE_NAMES.iter().chain([&GIT]).any(|name| folder.join(name).exists());
        let marked = real.ancestors().find(is_top);
        let current = fs::canonicalize(current).ok().filter(|current| real.starts_with(current));
        let top = marked.map(Path::to_owned).or(current).unwrap_or_else(|| real.clone());
        let relative = real.strip_prefix(&top).unwrap_or(Path::new(""));
        let folder = match relative.as_os_str().as_encoded_bytes() {
            b"" => String::new(),
            bytes => check_path(bytes, limits)?,
        };
        Ok(Self { folder, ..Self::alone(&top) })
    }

    /// A folder of the repository whose top is `top`. The top itself is the empty path.
    ///
    /// # Errors
    ///
    /// The path of the folder cannot be in a bundle.
    pub fn of_repository(top: &Path, folder: &str, limits: &Limits) -> Result<Self, BundleError> {
        let folder = if folder.is_empty() { String::new() } else { check_path(folder.as_bytes(), limits)? };
        Ok(Self { folder, ..Self::alone(top) })
    }

    /// The same folder, with more files and folders of the repository in its bundle.
    #[must_use]
    pub fn including(self, include: impl IntoIterator<Item = String>) -> Self {
        Self { include: include.into_iter().collect(), ..self }
    }

    /// The same folder, with the settings of its repository. A Terragrunt unit needs them.
    #[must_use]
    pub fn with_settings(self, settings: &RepositorySettings) -> Self {
        Self { settings: Arc::new(settings.clone()), ..self }
    }

    pub fn settings(&self) -> &RepositorySettings {
        &self.settings
    }

    /// The same folder, with the environment variables that the settings give to its workspace.
    #[must_use]
    pub fn with_env(self, assigned: BTreeMap<String, String>) -> Self {
        Self { environment: Environment { assigned }, ..self }
    }

    pub const fn environment(&self) -> &Environment {
        &self.environment
    }

    /// Whether the settings declare an environment variable public, for all workspaces or for this one.
    pub(super) fn is_public_env(&self, name: &str) -> bool {
        self.environment.assigned.contains_key(name) || self.settings.public_env().any(|public| public == name)
    }

    /// Whether a public environment variable has given the `value` of a variable, as `TF_VAR_NAME` or among the engine's arguments.
    pub(super) fn is_from_public_env(&self, value: &Value) -> bool {
        let Value::Variable { value, .. } = value else { return false };
        let mut names = self.settings.public_env().chain(self.environment.assigned.keys().map(String::as_str));
        names.any(|name| matches!(self.environment.get(name), EnvValue::Assigned(text) | EnvValue::Inherited(text) if text.contains(value)))
    }

    /// Whether `TF_WORKSPACE` is set to another engine workspace than this one.
    pub fn selects_other_workspace_than(&self, name: &str) -> bool {
        match self.environment.get("TF_WORKSPACE") {
            EnvValue::Unset => false,
            EnvValue::Assigned(selected) | EnvValue::Inherited(selected) => !selected.is_empty() && selected != name,
            EnvValue::Withheld | EnvValue::NotUnicode => true,
        }
    }

    /// The same folder, for a workspace that acts in this AWS account.
    #[must_use]
    pub fn with_account(self, account: Option<String>) -> Self {
        Self { account: account.map_or(Account::Unknown, Account::Known), ..self }
    }

    /// Returns the AWS account in which the workspace acts.
    pub const fn account(&self) -> &Account {
        &self.account
    }

    /// Returns the path of `name` in the folder to plan, relative to the top.
    pub fn in_folder(&self, name: &str) -> String {
        self.tree().in_planned(name)
    }

    /// The same folder, with the engines that `read` finds for it. That gets the top and the folder in the checkout.
    pub fn with_requested_engines(self, read: impl FnOnce(&Path, &str) -> Vec<RequestedEngine>) -> Self {
        let requested_engines = read(&self.unrendered().top, &self.unrendered().folder);
        Self { requested_engines, ..self }
    }

    /// The same folder, with the locks that its own backend takes.
    pub fn with_backend_locks(self, backend_locks: Option<BackendLocks>) -> Self {
        Self { backend_locks, ..self }
    }

    /// Another folder of the same repository.
    pub fn with_folder(self, folder: String) -> Self {
        Self { folder, ..self }
    }

    /// The folder below `top` into which this unit was rendered.
    pub fn with_rendering(self, top: PathBuf, folder: String, rendered: Rendered) -> Self {
        let originals = rendered
            .originals
            .iter()
            .filter_map(|(path, file)| Some((path.as_str(), file.strip_prefix(&self.top).ok()?.to_str()?)));
        let checkout = Arc::new(self.checkout().of_copies(originals).into());
        let unit = Some(Arc::new(self.clone()));
        Self { top, folder, checkout, unit, rendered: Some(Arc::new(rendered)), ..self }
    }

    /// Returns the directory as it is in the checkout, before Terragrunt has rendered it.
    pub(super) fn unrendered(&self) -> &Self {
        self.unit.as_deref().unwrap_or(self)
    }

    pub(super) fn rendered(&self) -> Option<&Rendered> {
        self.rendered.as_deref()
    }

    /// The inputs of a rendered unit that its bundle lacks, each with the cause and what to do.
    pub fn missing_inputs(&self) -> impl Iterator<Item = (&String, &String)> {
        let proposed = expressions(&self.values, &BTreeMap::new());
        let missing = self.rendered().into_iter().flat_map(|rendered| &rendered.notes.secrets);
        missing.filter(move |(name, _)| !proposed.contains_key(*name))
    }

    /// The files of the checkout that these files of a bundle were made of.
    pub(super) fn originals(&self, files: impl Iterator<Item = PathBuf>) -> Vec<PathBuf> {
        let Some(rendered) = self.rendered() else { return files.collect() };
        let copied = files.filter_map(|file| rendered.originals.get(file.strip_prefix(&self.top).ok()?.to_str()?));
        copied.chain(&rendered.read).cloned().collect()
    }

    /// The same folder, with values for its variables.
    #[must_use]
    pub fn with_values(self, values: Vec<Value>) -> Self {
        Self { values, ..self }
    }

    /// The same folder, with further values over which its other values win.
    #[must_use]
    pub fn with_weaker_values(mut self, mut values: Vec<Value>) -> Self {
        values.append(&mut self.values);
        Self { values, ..self }
    }

    /// The same folder, with the variable files that the workspace names relative to it.
    #[must_use]
    pub fn with_variable_files(self, variable_files: Vec<String>) -> Self {
        Self { variable_files, ..self }
    }

    /// The same folder, as if these files had other contents, or were there. Their paths are relative to the top.
    #[must_use]
    pub fn with_changed_files(self, changed: BTreeMap<String, Vec<u8>>) -> Self {
        Self { changed, ..self }
    }

    /// The same folder, with the values in the workspace's document. They decide paths, and are not bundled.
    #[must_use]
    pub fn with_workspace_values(self, fixed: BTreeMap<String, serde_json::Value>) -> Self {
        Self { fixed, ..self }
    }

    /// The same folder, with this lock file in its bundle.
    #[must_use]
    pub fn with_lock_file(mut self, content: Vec<u8>) -> Self {
        self.changed.insert(self.tree().in_planned(LOCK_FILE_NAME), content);
        self
    }

    /// The same folder, which keeps its path below a top with this name. Without a name, it has the paths of 0.2.
    #[must_use]
    pub fn with_top_folder(self, top_folder: Option<String>) -> Self {
        Self { top_folder, ..self }
    }

    /// The same folder, with what git has told about `other`, a folder of the same repository.
    #[must_use]
    pub fn beside(self, other: &Self) -> Self {
        Self { checkout: Arc::clone(&other.checkout), ..self }
    }

    /// The name of the top on this machine.
    pub fn own_top_folder(&self) -> String {
        self.top
            .file_name()
            .and_then(|name| name.to_str())
            .filter(|name| is_folder_name(name))
            .unwrap_or("source")
            .to_owned()
    }

    pub(crate) fn checkout(&self) -> &Checkout {
        self.checkout.get_or_init(|| Checkout::read(&self.top))
    }

    /// Whether a file of the repository looks like credentials, by its name or its content.
    pub(crate) fn has_credentials(&self, path: &str) -> bool {
        !path.starts_with(MODULES) && (looks_like_credentials(path) || is_key_file(&self.top.join(path)))
    }

    /// Whether the file at the real path `file` can be a secret: it is outside, git ignores it, or it looks like credentials and git
    /// does not track it.
    pub fn is_private(&self, file: &Path) -> bool {
        let Some(path) = file.strip_prefix(&self.top).ok().and_then(Path::to_str) else { return true };
        let checkout = self.checkout();
        fate(path) != Disposition::Keep
            || checkout.ignored(path).is_some()
            || !checkout.tracked.contains(path) && self.has_credentials(path)
    }

    /// The same folder, below the real path of its top.
    pub fn with_real_top(self) -> Result<Self, BundleError> {
        Ok(Self { top: fs::canonicalize(&self.top).map_err(BundleError::io("read", &self.top))?, ..self })
    }

    /// An empty tree over the repository.
    pub(crate) fn tree(&self) -> Tree {
        let mut tree = Tree::new(Layout::default(), self.top.clone());
        tree.planned.clone_from(&self.folder);
        tree
    }

    /// The lock file of the last commit. Outside of git, the folder's own file counts as committed.
    pub(crate) fn committed_lock_file(&self) -> Option<Vec<u8>> {
        let original =
            self.rendered().and_then(|rendered| rendered.originals.get(&self.tree().in_planned(LOCK_FILE_NAME)));
        // That of a remote source is as committed as its configuration.
        let file = fs::canonicalize(original.cloned().unwrap_or_else(|| self.planned().join(LOCK_FILE_NAME))).ok()?;
        if !file.ancestors().any(|folder| folder.join(GIT).exists()) {
            return fs::read(file).ok();
        }
        Git::new(file.parent()?).ask(&["cat-file", "blob", &format!("HEAD:./{}", file.file_name()?.to_str()?)])
    }

    /// The values of the workspace, the weakest first.
    pub(crate) fn workspace_values(&self, limits: &Limits) -> Vec<Value> {
        let files = self.variable_files.iter().filter_map(|path| self.value_file(path, limits).ok());
        files.chain([Value::of_json(&self.fixed)]).collect()
    }

    /// All values that the engine gets except secrets, the weakest first.
    pub(crate) fn all_values(&self, is_excluded: &dyn Fn(&str) -> bool, limits: &Limits) -> Vec<Value> {
        let names = file_names(&self.planned()).into_iter();
        let added = self.changed.keys().filter_map(|path| path.rsplit('/').next()).map(str::to_owned);
        let mut names: Vec<String> =
            names.chain(added).filter(|name| is_found(name) && !is_excluded(&self.tree().in_planned(name))).collect();
        names.sort_by_key(|name| (name.contains(".auto."), name.clone()));
        let found = names.iter().filter_map(|name| self.value_file(name, limits).ok());
        found.chain(self.values.iter().cloned()).chain(self.workspace_values(limits)).collect()
    }

    /// Reads a variable file of the repository, whose path is relative to the folder, as a value of the proposal.
    ///
    /// # Errors
    ///
    /// `variable-file-missing` if the repository does not have it.
    pub fn value_file(&self, path: &str, limits: &Limits) -> Result<Value, BundleError> {
        let missing = || BundleError::AssignedFileMissing { path: path.to_owned(), folder: self.folder.clone() };
        let place = join(&self.folder, path).ok_or_else(missing)?;
        if let Some(content) = self.changed.get(&place) {
            return Ok(Value::File { name: path.to_owned(), content: content.clone() });
        }
        let file = self.top.join(place);
        let top = fs::canonicalize(&self.top).map_err(BundleError::io("read", &self.top))?;
        // A link can lead out of the repository.
        let file = fs::canonicalize(&file).ok().filter(|file| file.starts_with(&top) && file.is_file());
        let file = file.ok_or_else(missing)?;
        let limit = limits.configuration_file_bytes;
        if fs::metadata(&file).is_ok_and(|metadata| metadata.len() > limit) {
            return Err(BundleError::TooLarge { what: format!("file `{path}`"), limit });
        }
        let content = fs::read(&file).map_err(BundleError::io("read", &file))?;
        require_content(path, &content)?;
        Ok(Value::File { name: path.to_owned(), content })
    }

    /// The files and folders that the bundle has besides, relative to the top.
    pub fn included(&self) -> impl Iterator<Item = &str> {
        self.include.iter().map(String::as_str)
    }

    /// The variable files that the workspace names, relative to the folder.
    pub(crate) fn named_variable_files(&self) -> impl Iterator<Item = &str> {
        self.variable_files.iter().map(String::as_str)
    }

    /// The top of the repository.
    pub fn top(&self) -> &Path {
        &self.top
    }

    /// The folder to plan, relative to the top, which is the empty path.
    pub fn folder(&self) -> &str {
        &self.folder
    }

    /// Where the folder to plan is.
    pub fn planned(&self) -> PathBuf {
        self.top.join(&self.folder)
    }
}
