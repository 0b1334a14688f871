//! Reading a whole configuration as the engine will: which modules it calls and from where, which providers it
//! needs, whether it tries to move the state, and whether its lock file is complete.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;

use plangate_base::types::VariableSource;
use plangate_hcl::{ConfigFile, Definition, ModuleConfig};
use plangate_plan::document::{PlanDocument, Program, Proofs, is_aws_provider};
use plangate_plan::setup::{PlanSetup, ProviderVersion, RepositoryFiles};
use plangate_predictions::Modules;
use plangate_records::settings::aws_roles::AwsRole;
use relative_path::RelativePath;
use serde_json::{Value, json};

use crate::configuration::config::{self, Variable, is_override_file, is_tofu_file, read_file, reads_own_path};
use crate::configuration::ephemeral_blocks::EphemeralBlock;
use crate::configuration::extra_files::ExtraFiles;
use crate::configuration::literals::Literals;
use crate::configuration::lock::{LOCK_FILE_NAME, LockFile};
use crate::configuration::manifest::{EngineManifest, Installed, captured, package};
use crate::configuration::notes::{Notes, ResolvedCall};
use crate::configuration::programs::{self, LocalExec, ProviderCommand, is_of_encryption};
use crate::configuration::provider_blocks::ProviderBlocks;
use crate::configuration::references::variables_of_providers;
use crate::configuration::required_providers::{self, RequiredProvider};
use crate::configuration::{dynamic_blocks, ephemeral_blocks, values};
use crate::content::names::MODULES;
use crate::content::tree::Tree;
use crate::{BundleError, Dialect, Limits};

/// What a configuration needs, all of it found in its bundle.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CheckedConfiguration {
    module_manifest: Vec<u8>,
    /// The packages to copy before the engine starts, each with its new folder.
    pub(crate) copies: Vec<(String, String)>,
    notes: Notes,
    reads_own_path: bool,
    has_backend: bool,
    dynamic_blocks: BTreeSet<String>,
    definitions: Modules,
    lock: Option<LockFile>,
    providers: BTreeSet<String>,
    aws_blocks: BTreeMap<String, ProviderBlocks>,
    programs: BTreeSet<Program>,
    local_execs: BTreeSet<LocalExec>,
    provider_commands: BTreeSet<ProviderCommand>,
    repository_files: Option<RepositoryFiles>,
    ephemeral_blocks: Vec<EphemeralBlock>,
    ephemeral: BTreeSet<String>,
    variables: BTreeMap<String, Variable>,
    values: BTreeMap<String, VariableSource>,
    secrets: Vec<(String, Literals)>,
    of_providers: BTreeSet<String>,
}

impl CheckedConfiguration {
    /// The engine's module manifest for this bundle. Written to `modules/modules.json` of the engine's data folder, it
    /// makes `init -get=false` find every module where the bundle has it, and lets the engine fetch none.
    pub fn module_manifest(&self) -> &[u8] {
        &self.module_manifest
    }

    /// Its provider versions and its place, for the plan document.
    pub fn setup(&self) -> PlanSetup {
        let providers = self.lock.iter().flat_map(LockFile::providers).map(|entry| ProviderVersion {
            provider: entry.source.clone(),
            version: entry.version.clone(),
            committed: !self.notes.unlocked.contains(&entry.source),
            applied: None,
        });
        PlanSetup {
            providers: providers.collect(),
            top_folder: self.notes.top_folder.clone(),
            reads_own_path: self.reads_own_path,
            lacks_backend: !self.has_backend,
            dynamic_blocks: Some(self.dynamic_blocks.clone()),
            repository_files: self.repository_files,
            ..PlanSetup::default()
        }
    }

    /// Proves which unknown values of its plan are a single reference, or unset. Workspace secrets set `secret_variables`.
    pub fn proofs(&self, document: &PlanDocument<'_>, secret_variables: &[String]) -> Proofs {
        plangate_predictions::prove(&self.definitions, document, secret_variables)
    }

    /// Its modules, for predictions.
    pub const fn definitions(&self) -> &Modules {
        &self.definitions
    }

    /// Whether `init` can need variables to know the sources of modules.
    pub fn computes_sources(&self) -> bool {
        !self.notes.calls.is_empty()
    }

    /// The dependency lock (`R11`): present whenever [`Self::providers`] is not empty.
    pub const fn lock(&self) -> Option<&LockFile> {
        self.lock.as_ref()
    }

    /// The full addresses of the providers that the configuration names and that are not built into the engine.
    pub const fn providers(&self) -> &BTreeSet<String> {
        &self.providers
    }

    /// The roles and regions that AWS providers have during an apply, by the keys of a plan's `provider_config`. `variables` are
    /// those of the top that may be shown; the variables of called modules are unknown.
    pub fn aws_blocks(
        &self,
        variables: &BTreeMap<String, Value>,
        workspace: &str,
        mapped: &[AwsRole],
    ) -> BTreeMap<String, Value> {
        let engine = json!({ "applying": true, "workspace": workspace });
        let mut all = BTreeMap::new();
        for (module, blocks) in &self.aws_blocks {
            let names = json!({ "var": module.is_empty().then_some(variables), "terraform": engine, "tofu": engine });
            let colon = if module.is_empty() { "" } else { ":" };
            all.extend(blocks.evaluated(&names, mapped).map(|(key, block)| (format!("{module}{colon}{key}"), block)));
        }
        all
    }

    /// The AWS providers of this module with an `assume_role` that a workspace can map.
    pub(crate) fn assuming_providers(&self, module: &str) -> Vec<&str> {
        self.aws_blocks.get(module).into_iter().flat_map(ProviderBlocks::assuming).collect()
    }

    /// Programs that an apply can start and that the engine's plan document does not mention.
    pub const fn programs(&self) -> &BTreeSet<Program> {
        &self.programs
    }

    /// Whether `init` already runs code of the configuration.
    pub fn init_starts_programs(&self) -> bool {
        self.programs.iter().any(is_of_encryption)
    }

    /// The `local-exec` provisioners.
    pub const fn local_execs(&self) -> &BTreeSet<LocalExec> {
        &self.local_execs
    }

    /// The literal `exec` commands of its providers.
    pub const fn provider_commands(&self) -> &BTreeSet<ProviderCommand> {
        &self.provider_commands
    }

    /// The `ephemeral` blocks of all modules, sorted by their addresses.
    pub fn ephemeral_blocks(&self) -> &[EphemeralBlock] {
        &self.ephemeral_blocks
    }

    /// The ephemeral variables. A plan does not keep their values, so an apply needs them again.
    pub const fn ephemeral_variables(&self) -> &BTreeSet<String> {
        &self.ephemeral
    }

    /// Whether the configuration declares a variable.
    pub fn declares(&self, variable: &str) -> bool {
        self.variables.contains_key(variable)
    }

    pub(crate) fn variable(&self, name: &str) -> Option<&Variable> {
        self.variables.get(name)
    }

    /// Whether the configuration declares a variable as sensitive or ephemeral.
    pub fn is_secret(&self, variable: &str) -> bool {
        self.variables.get(variable).is_some_and(Variable::is_secret)
    }

    /// Whether the value of a variable can reach a `provider` or `terraform` block.
    pub fn reaches_provider(&self, variable: &str) -> bool {
        self.of_providers.contains(variable)
    }

    /// The variables that take a list, a map or any value.
    pub fn collections(&self) -> impl Iterator<Item = &str> {
        let collections = self.variables.iter().filter(|(_, variable)| variable.is_text == Some(false));
        collections.map(|(name, _)| name.as_str())
    }

    /// The variables that get a value from the files of the bundle which the engine finds by their names.
    pub const fn values(&self) -> &BTreeMap<String, VariableSource> {
        &self.values
    }

    /// The texts that the bundle itself gives to sensitive and ephemeral variables, each with the name of the variable: defaults,
    /// those of modules too, and values in files that the engine finds by their names.
    pub fn secret_texts(&self) -> impl Iterator<Item = (&str, &str)> {
        self.secrets.iter().flat_map(|(name, literals)| literals.texts().map(|text| (name.as_str(), text)))
    }

    /// Checks that the lock file belongs to this engine. Providers of the other engine's registry are other packages, so
    /// their entries pin nothing.
    fn check_lock_engine(&self, dialect: Dialect) -> Result<(), BundleError> {
        let (own, other) = (dialect.default_registry(), dialect.other_registry());
        let entries = self.lock.iter().flat_map(|lock| lock.providers()).map(|entry| entry.source.as_str());
        let unused = entries.filter(|source| !self.providers.contains(*source));
        let is_locked = |source: &str| self.lock.as_ref().is_some_and(|lock| lock.entry(source).is_some());
        let replaced = |source: &&str| {
            let counterpart = source.strip_prefix(other).map(|name| format!("{own}{name}"));
            counterpart.is_some_and(|address| self.providers.contains(&address) && !is_locked(&address))
        };
        match { unused }.find(replaced) {
            Some(provider) => {
                Err(BundleError::LockFileOfOtherEngine { provider: provider.to_owned(), engine: dialect })
            }
            None => Ok(()),
        }
    }

    /// Checks the configuration of a tree for the engine of its workspace, and that the lock file belongs to that engine.
    pub(crate) fn for_engine(tree: &Tree, engine: Dialect, limits: &Limits) -> Result<Self, BundleError> {
        let checked = Self::of(tree, engine, limits).map_err(|error| error.for_engine(engine))?;
        checked.check_lock_engine(engine)?;
        Ok(checked)
    }

    /// Checks the configuration of a tree.
    pub(crate) fn of(tree: &Tree, dialect: Dialect, limits: &Limits) -> Result<Self, BundleError> {
        let mut walked = walk_captured(tree, dialect, limits)?;
        let copies = own_copies(tree, &mut walked.modules, limits)?;
        let lock = tree
            .read(&tree.in_planned(LOCK_FILE_NAME), limits)?
            .map(|bytes| LockFile::read(&bytes, &|source| walked.providers.contains_key(source), limits))
            .transpose()?;
        if let (None, Some(provider)) = (&lock, walked.providers.keys().next()) {
            return Err(BundleError::LockFileMissing { provider: provider.clone(), engine: None });
        }
        let modules = walked.modules.iter().map(|module| {
            let dir = relative(&tree.planned, &module.installed.dir);
            Installed { dir, ..module.installed.clone() }
        });
        let modules = modules.collect();
        let module_manifest = serde_json::to_vec(&EngineManifest { modules }).map_err(|error| {
            BundleError::Damaged { detail: format!("the module manifest cannot be written: {error}") }
        })?;
        let Configuration {
            providers,
            aws_blocks,
            programs,
            local_execs,
            provider_commands,
            variables,
            mut secrets,
            of_providers,
            ..
        } = walked;
        let ephemeral = variables.iter().filter(|(_, variable)| variable.ephemeral == Some(true));
        let ephemeral = ephemeral.map(|(name, _)| name.clone()).collect();
        let values = values::found(tree, &variables, limits)?;
        secrets.extend(values::secrets_found(tree, &variables, limits)?);
        Ok(Self {
            module_manifest,
            lock,
            copies,
            notes: Notes::read(tree, limits)?,
            reads_own_path: walked.reads_own_path,
            has_backend: walked.has_backend,
            dynamic_blocks: walked.dynamic_blocks,
            definitions: walked.definitions,
            providers: providers.into_keys().collect(),
            aws_blocks,
            programs,
            local_execs,
            provider_commands,
            repository_files: ExtraFiles::describe(tree, limits)?,
            ephemeral_blocks: walked.ephemeral_blocks.into_iter().collect(),
            ephemeral,
            variables,
            values,
            secrets,
            of_providers,
        })
    }
}

/// Follows every module call, with the remote modules that the tree has.
pub(crate) fn walk_captured(tree: &Tree, dialect: Dialect, limits: &Limits) -> Result<Configuration, BundleError> {
    let captured = captured(tree, limits)?;
    walk(tree, dialect, limits, &mut |key, source, version| {
        let module = captured.get(key).ok_or(
            "its remote source is not in the uploaded configuration; propose with the plangate CLI, which fetches remote modules",
        )?;
        if module.written != source || module.written_version.as_deref() != version {
            return Err(
                "the uploaded copy of the module has a different source or version than the configuration specifies",
            );
        }
        let source = dialect.registry_source(source, &module.source);
        Ok(Some(ModuleLocation { source, version: module.version.clone(), dir: module.dir.clone() }))
    })
}

/// Moves the calls that need their own copy of a package to where the engine would install it. Gives the packages to copy.
fn own_copies(
    tree: &Tree,
    modules: &mut [VisitedModule],
    limits: &Limits,
) -> Result<Vec<(String, String)>, BundleError> {
    let (captured, mut copies) = (captured(tree, limits)?, Vec::new());
    let remote: BTreeSet<String> =
        modules.iter().filter(|module| module.written.is_some()).map(|module| module.installed.key.clone()).collect();
    for Installed { key, dir, .. } in modules.iter_mut().map(|module| &mut module.installed) {
        let mut callers = std::iter::successors(Some(key.as_str()), |key| Some(key.rsplit_once('.')?.0));
        let call =
            callers.find(|key| remote.contains(*key)).and_then(|key| captured.get(key)).filter(|call| call.own_copy);
        let Some((call, from)) = call.and_then(|call| Some((call, package(&call.dir)?))) else { continue };
        let to = tree.in_planned(&format!("{MODULES}/{}", call.key));
        // The engine must read the very files that were checked.
        if package(dir) != Some(from) || to != from && tree.layout.resolve(&to).is_some() {
            return Err(BundleError::DuplicateEntry { path: to });
        }
        *dir = dir.replacen(from, &to, 1);
        copies.extend((call.key == *key && to != from).then(|| (from.to_owned(), to)));
    }
    Ok(copies)
}

/// Where a remote module was installed.
pub(crate) struct ModuleLocation {
    pub(crate) source: String,
    pub(crate) version: Option<String>,
    pub(crate) dir: String,
}

/// Tells where the remote module of a key, source and version constraint is; `None`: nowhere yet, pass over it; or
/// why it is refused.
pub(crate) type Lookup<'a> = dyn FnMut(&str, &str, Option<&str>) -> Result<Option<ModuleLocation>, &'static str> + 'a;

/// A module that was walked.
#[derive(Debug)]
pub(crate) struct VisitedModule {
    pub(crate) installed: Installed,
    /// Source and version constraint as written, for remote ones.
    pub(crate) written: Option<(String, Option<String>)>,
}

/// All modules in the order of their keys, and all providers.
#[derive(Debug)]
pub(crate) struct Configuration {
    pub(crate) modules: Vec<VisitedModule>,
    /// Each with its version constraints.
    pub(crate) providers: BTreeMap<String, BTreeSet<String>>,
    reads_own_path: bool,
    has_backend: bool,
    dynamic_blocks: BTreeSet<String>,
    definitions: Modules,
    /// The blocks of AWS providers, by the address of their module.
    pub(crate) aws_blocks: BTreeMap<String, ProviderBlocks>,
    pub(crate) programs: BTreeSet<Program>,
    pub(crate) local_execs: BTreeSet<LocalExec>,
    provider_commands: BTreeSet<ProviderCommand>,
    ephemeral_blocks: BTreeSet<EphemeralBlock>,
    /// The variables of the top.
    pub(crate) variables: BTreeMap<String, Variable>,
    /// The defaults of all variables that are secrets.
    pub(crate) secrets: Vec<(String, Literals)>,
    /// The variables of the top that can reach a provider block.
    pub(crate) of_providers: BTreeSet<String>,
}

/// Follows every module call from the top.
pub(crate) fn walk(
    tree: &Tree,
    dialect: Dialect,
    limits: &Limits,
    lookup: &mut Lookup<'_>,
) -> Result<Configuration, BundleError> {
    let mut cache: BTreeMap<String, Rc<Module>> = BTreeMap::new();
    let top = Installed { key: String::new(), source: String::new(), version: None, dir: tree.planned.clone() };
    let mut modules = BTreeMap::from([(String::new(), VisitedModule { installed: top, written: None })]);
    let mut open = vec![(String::new(), tree.planned.clone())];
    let notes = Notes::read(tree, limits)?;
    let mut providers: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    let mut aws_blocks = BTreeMap::new();
    let mut programs = BTreeSet::new();
    let mut local_execs = BTreeSet::new();
    let mut ephemeral_blocks = BTreeSet::new();
    let mut variables = BTreeMap::new();
    let mut secrets = Vec::new();
    while let Some((key, dir)) = open.pop() {
        let module = match cache.get(&dir) {
            Some(module) => Rc::clone(module),
            None => {
                let module = Rc::new(Module::read(tree, &dir, dialect, limits)?);
                let variables = module.variables.iter().filter(|(_, variable)| variable.is_secret());
                secrets
                    .extend(variables.filter_map(|(name, variable)| Some((name.clone(), variable.default.clone()?))));
                cache.insert(dir.clone(), Rc::clone(&module));
                module
            }
        };
        if key.is_empty() {
            module.require_files(tree, dialect)?;
        }
        for RequiredProvider { address, versions } in module.providers.values() {
            providers.entry(address.clone()).or_default().extend(versions.iter().cloned());
        }
        let prefix: String =
            key.split('.').filter(|name| !name.is_empty()).map(|name| format!("module.{name}.")).collect();
        aws_blocks.extend(module.aws_blocks.clone().map(|blocks| (prefix.trim_end_matches('.').to_owned(), blocks)));
        for body in module.config.files().map(|file| &file.body) {
            let address = |own: &str| format!("{prefix}{own}");
            programs
                .extend(programs::find(body).into_iter().map(|one| Program { address: address(&one.address), ..one }));
            let found = programs::local_execs(body).into_iter();
            local_execs.extend(found.map(|one| LocalExec { address: address(&one.address), ..one }));
        }
        ephemeral_blocks.extend(module.ephemeral_blocks.iter().map(|block| {
            let address = format!("{prefix}{}", block.address);
            EphemeralBlock { address, ..block.clone() }
        }));
        if key.is_empty() {
            variables.clone_from(&module.variables);
        }
        for call in module.config.definitions_of("module") {
            let name = call.label();
            let child = if key.is_empty() { name.to_owned() } else { format!("{key}.{name}") };
            let Some(walked) = locate(tree, &child, &dir, call, notes.calls.get(&child), lookup)? else { continue };
            open.push((child.clone(), walked.installed.dir.clone()));
            modules.insert(child, walked);
            if modules.len() > limits.module_calls {
                return Err(BundleError::TooManyModules { limit: limits.module_calls });
            }
        }
    }
    let definitions = modules
        .iter()
        .filter_map(|(key, walked)| Some((key.clone(), Arc::clone(&cache.get(&walked.installed.dir)?.config))))
        .collect();
    let modules = modules.into_values().collect();
    let of_providers = variables_of_providers(&definitions);
    let configs = || cache.values().map(|module| &*module.config);
    let files = configs().flat_map(ModuleConfig::files);
    Ok(Configuration {
        modules,
        reads_own_path: configs().any(|config| config.has_expression(reads_own_path)),
        has_backend: cache
            .get(&tree.planned)
            .is_some_and(|root| root.config.files().any(|file| state_block(file).is_some())),
        dynamic_blocks: configs().flat_map(dynamic_blocks::find).collect(),
        definitions,
        providers,
        aws_blocks,
        programs,
        local_execs,
        provider_commands: files.flat_map(|file| programs::provider_commands(&file.body)).collect(),
        ephemeral_blocks,
        variables,
        secrets,
        of_providers,
    })
}

/// Finds the folder of one module call.
fn locate(
    tree: &Tree,
    key: &str,
    dir: &str,
    call: &Definition,
    resolved: Option<&ResolvedCall>,
    lookup: &mut Lookup<'_>,
) -> Result<Option<VisitedModule>, BundleError> {
    let place = || if dir.is_empty() { ".".to_owned() } else { dir.to_owned() };
    let missing =
        |why: &str| BundleError::ModuleNotCaptured { module: key.to_owned(), path: place(), why: why.to_owned() };
    let escapes = || BundleError::ModulePathEscapes { module: key.to_owned(), path: place() };
    let unknown = |what: &str| {
        missing(&format!(
            "its {what} must consist of constants and variables with known values, because the module is fetched and \
             uploaded before the plan"
        ))
    };
    let source = call.argument("source").ok_or_else(|| missing("it has no `source`"))?;
    let source = source.as_str().or(resolved.map(|call| call.source.as_str())).ok_or_else(|| unknown("source"))?;
    let source = &with_slashes(source);
    let version = match call.argument("version") {
        None => None,
        Some(version) => {
            Some(version.as_str().or_else(|| resolved?.version.as_deref()).ok_or_else(|| unknown("version"))?)
        }
    };
    let (found, written) = match classify(source) {
        Place::Outside => return Err(escapes()),
        Place::Local => {
            let dir =
                resolved.and_then(|call| call.folder.clone()).or_else(|| join(dir, source)).ok_or_else(escapes)?;
            (ModuleLocation { source: normalized(source), version: None, dir }, None)
        }
        Place::Remote => match lookup(key, source, version).map_err(missing)? {
            None => return Ok(None),
            Some(found) => (found, Some((source.clone(), version.map(str::to_owned)))),
        },
    };
    if !tree.layout.resolve(&found.dir).is_some_and(|folder| tree.layout.is_folder(&folder)) {
        return Err(missing("its directory is not in the uploaded configuration"));
    }
    let installed = Installed { key: key.to_owned(), source: found.source, version: found.version, dir: found.dir };
    Ok(Some(VisitedModule { installed, written }))
}

/// Where a source points.
enum Place {
    /// Relative to the calling module.
    Local,
    /// A file of this machine that is not relative.
    Outside,
    /// A registry, a repository, a server.
    Remote,
}

fn classify(source: &str) -> Place {
    if source.contains('\\') {
        return Place::Outside;
    }
    if source.starts_with("./") || source.starts_with("../") {
        return Place::Local;
    }
    let lower = source.to_ascii_lowercase();
    let drive = source.as_bytes().get(1) == Some(&b':');
    if drive || lower.starts_with(['/', '~']) || lower.starts_with("file:") {
        return Place::Outside;
    }
    Place::Remote
}

/// The folder of a local source. It may not leave the folder, nor the package that it is in, nor enter the engine's
/// own folder.
pub(crate) fn join(dir: &str, source: &str) -> Option<String> {
    let package = package(dir);
    let mut at: Vec<&str> = dir.split('/').filter(|name| !name.is_empty()).collect();
    let floor = package.map_or(0, |package| package.split('/').count());
    for step in source.split('/') {
        match step {
            "" | "." => {}
            ".." if at.len() > floor => {
                at.pop();
            }
            ".." => return None,
            name => at.push(name),
        }
    }
    let joined = at.join("/");
    (package.is_some() || at.first() != Some(&".terraform")).then_some(joined)
}

/// The folder `to` as seen from `from`.
pub fn relative(from: &str, to: &str) -> String {
    let path = RelativePath::new(from).relative(to).into_string();
    if path.is_empty() { ".".to_owned() } else { path }
}

/// Engines also read a local source as Windows writes it.
pub(crate) fn with_slashes(source: &str) -> String {
    Some(source.replace('\\', "/")).filter(|source| is_local(source)).unwrap_or_else(|| source.to_owned())
}

/// Whether the source of a module is relative to the calling module.
pub(crate) fn is_local(source: &str) -> bool {
    matches!(classify(source), Place::Local)
}

/// A local source as the engine writes it in its manifest.
fn normalized(source: &str) -> String {
    let path = RelativePath::new(source).normalize().into_string();
    if path == ".." {
        "../".to_owned()
    } else if path.starts_with("../") {
        path
    } else {
        format!("./{path}")
    }
}

/// One folder's configuration.
#[derive(Debug)]
pub(crate) struct Module {
    config: Arc<ModuleConfig>,
    /// By their local names.
    providers: BTreeMap<String, RequiredProvider>,
    aws_blocks: Option<ProviderBlocks>,
    ephemeral_blocks: Vec<EphemeralBlock>,
    pub(crate) variables: BTreeMap<String, Variable>,
}

impl Module {
    /// Refuses a planned folder in which the engine finds nothing, because its plan would destroy everything.
    pub(crate) fn require_files(&self, tree: &Tree, dialect: Dialect) -> Result<(), BundleError> {
        match self.config.files().count() {
            0 if tree.layout.files_in(&tree.planned).any(is_tofu_file) => Err(BundleError::OnlyTofuFiles),
            0 => Err(BundleError::Empty { expected: dialect.endings() }),
            _ => Ok(()),
        }
    }

    pub(crate) fn read(tree: &Tree, dir: &str, dialect: Dialect, limits: &Limits) -> Result<Self, BundleError> {
        let folder = tree.layout.resolve(dir).unwrap_or_default();
        let names: Vec<&str> = tree.layout.files_in(&folder).collect();
        let mut files = Vec::new();
        for name in dialect.select(&names) {
            let path = if folder.is_empty() { name.to_owned() } else { format!("{folder}/{name}") };
            let Some(bytes) = tree.read(&path, limits)? else { continue };
            let file = read_file(&path, &bytes, limits)?;
            check_file(&file, package(dir).is_none(), dialect)?;
            files.push(file);
        }

        let config = Arc::new(ModuleConfig::new(files));
        let providers = required_providers::find(&config, dialect);
        let is_aws = |local: &str| providers.get(local).is_some_and(|provider| is_aws_provider(&provider.address));
        Ok(Self {
            aws_blocks: ProviderBlocks::find(&config, is_aws),
            ephemeral_blocks: ephemeral_blocks::find(&config, &providers),
            variables: config::variables(&config),
            providers,
            config,
        })
    }
}

/// Refuses a file that would encrypt the plan or move the state. A downloaded module can do neither.
fn check_file(file: &ConfigFile, is_local: bool, dialect: Dialect) -> Result<(), BundleError> {
    let path = file.path.clone();
    let mut encryption = file.body.blocks_of("terraform").flat_map(|block| block.body.blocks_of("encryption"));
    if is_local && dialect == Dialect::OpenTofu && encryption.any(|one| one.body.blocks_of("plan").next().is_some()) {
        return Err(BundleError::PlanEncrypted { path });
    }
    if is_local
        && is_override_file(&path)
        && let Some(block) = state_block(file)
    {
        return Err(BundleError::BackendInOverride { path, block });
    }
    let mut names = file.body.blocks_of("module").map(|call| call.labels.join("."));
    if names.any(|name| name.is_empty() || name.contains(['.', '/'])) {
        let detail = "a module name is not a valid identifier".to_owned();
        return Err(BundleError::ConfigurationUnparseable { path, detail });
    }
    Ok(())
}

/// The type of a block that says where the state is kept.
fn state_block(file: &ConfigFile) -> Option<&'static str> {
    let mut settings = file.body.blocks_of("terraform").flat_map(|block| &block.body.blocks);
    settings.find_map(|block| ["backend", "cloud", "state_store"].into_iter().find(|kind| block.kind == *kind))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn local_sources_stay_in_the_folder_and_in_their_package() {
        for (dir, source, expected) in [
            ("", "./net", Some("net")),
            ("", "./a/../b/", Some("b")),
            ("a/b", "../c", Some("a/c")),
            ("a", "../", Some("")),
            ("a", "../../x", None),
            ("", "../x", None),
            ("", "./.terraform/modules/vpc", None),
            (".terraform/modules/vpc/sub", "../other", Some(".terraform/modules/vpc/other")),
            (".terraform/modules/vpc", "../dns", None),
            (".terraform/modules/vpc/sub", "../../../../x", None),
        ] {
            assert_eq!(join(dir, source).as_deref(), expected, "{dir} {source}");
        }
    }

    #[test]
    fn absolute_sources_are_told_from_remote_ones() {
        for outside in ["/etc", "~/m", "file:///m", "FILE::/m", "file::/m", "C:/m", ".\\m", "..\\m"] {
            assert!(matches!(classify(outside), Place::Outside), "{outside}");
        }
        for remote in
            ["hashicorp/consul/aws", "git::https://example.org/m.git", "github.com/a/b", "s3::https://b/m.zip"]
        {
            assert!(matches!(classify(remote), Place::Remote), "{remote}");
        }
    }
}
