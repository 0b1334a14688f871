//! Fetching remote modules on the proposer's machine, so that they are part of the bundle (`R4`).

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use tempfile::TempDir;

use crate::building::dialects::dialects;
use crate::building::engine::{engine_command, run};
use crate::building::packages::originals;
use crate::building::repository::{Gathered, gather};
use crate::building::scan::{Rules, scan};
use crate::building::{module_env, questions};
use crate::configuration::check::{ModuleLocation, relative, walk};
use crate::configuration::config::{is_configuration_file, parse_hcl};
use crate::configuration::manifest::{CAPTURED_MANIFEST, Captured, EngineManifest, Installed, package};
use crate::configuration::values;
use crate::content::names::MODULES;
use crate::content::tree::{Node, Tree};
use crate::{BundleError, Dialect, Limits, Source};

const REQUIRED_VERSION: &str = "required_version";

/// The engine that fetches modules.
#[derive(Clone, Copy)]
pub struct Fetcher<'e> {
    /// The engine's program.
    pub program: &'e Path,
    /// Called before the engine starts. Then git and ssh may ask a person on the terminal of this process. `None` if nobody is
    /// there: they fail instead.
    pub on_terminal: Option<&'e dyn Fn()>,
}

/// Remote modules fetched for one folder. They stand in a temporary folder until this is dropped.
#[derive(Debug)]
pub struct CapturedModules {
    scratch: Option<TempDir>,
    /// The remote calls, as the engine installed them.
    pub(crate) calls: Vec<Captured>,
    /// For each package, the first one with the same content.
    pub(crate) originals: BTreeMap<String, String>,
}

impl CapturedModules {
    /// No modules: for a configuration that names no remote ones.
    pub const fn none() -> Self {
        Self { scratch: None, calls: Vec::new(), originals: BTreeMap::new() }
    }

    /// The folder that becomes `.terraform/modules` of the bundle.
    pub(crate) fn folder(&self) -> Option<PathBuf> {
        self.scratch.as_ref().map(|scratch| scratch.path().join(MODULES))
    }
}

/// Fetches the remote modules of the configuration in `source` with the engine's `get`, in a copy: the folder itself and
/// whatever was installed in it stay untouched. The engine is not started when no remote module is named. It runs as the
/// proposer, with their environment but for `TF_` settings that would change what it does. `engine` is that of the workspace, if
/// it is known.
///
/// # Errors
///
/// What [`crate::Bundle::build`] would refuse, or `module-capture-failed`.
pub fn capture_modules(
    source: &Source,
    fetcher: Fetcher<'_>,
    engine: Option<Dialect>,
    limits: &Limits,
) -> Result<CapturedModules, BundleError> {
    fetch(source, gather(source, &CapturedModules::none(), engine, limits)?, fetcher, engine, limits)
}

/// The same for files that are gathered already.
pub(crate) fn fetch(
    source: &Source,
    Gathered { tree, analyses, .. }: Gathered,
    fetcher: Fetcher<'_>,
    engine: Option<Dialect>,
    limits: &Limits,
) -> Result<CapturedModules, BundleError> {
    let dialects = engine.map_or_else(|| dialects(&tree), |engine| vec![engine]);
    let mut remote = false;
    for dialect in &dialects {
        walk(&tree, *dialect, limits, &mut |_, _, _| {
            remote = true;
            Ok(None)
        })?;
    }
    if !remote {
        return Ok(CapturedModules::none());
    }
    let Some(dialect) = dialects.last().copied() else { return Ok(CapturedModules::none()) };
    let scratch = tempfile::tempdir().map_err(BundleError::io("create", std::env::temp_dir()))?;
    copy(&tree, scratch.path())?;
    // The engine follows the links to modules itself.
    for (folder, real) in analyses
        .iter()
        .flat_map(|analysis| analysis.local.keys())
        .filter_map(|folder| Some((folder, source.tree().real(folder)?)))
    {
        let link = scratch.path().join(folder);
        if real != *folder && !link.exists() {
            let made = fs::create_dir_all(link.parent().unwrap_or(&link))
                .and_then(|()| symlink(scratch.path().join(real), &link));
            made.map_err(BundleError::io("copy", &link))?;
        }
    }
    for (path, node) in tree.layout.iter() {
        if is_configuration_file(path.rsplit('/').next().unwrap_or(path)) && !matches!(node, Node::Folder { .. }) {
            allow_any_engine(&scratch.path().join(path), limits)?;
        }
    }
    // A source can depend on them.
    for file in values::files(&source.workspace_values(limits), &BTreeMap::new(), |_| false, limits)? {
        let path = scratch.path().join(tree.in_planned(&format!("~{}", file.name)));
        fs::write(&path, file.content).map_err(BundleError::io("write", &path))?;
    }
    get(fetcher, scratch.path(), &tree.planned)?;
    installed(tree, scratch, dialect, limits)
}

/// Copies what would be bundled.
fn copy(tree: &Tree, into: &Path) -> Result<(), BundleError> {
    for (path, node) in tree.layout.iter() {
        let to = into.join(path);
        match node {
            Node::Folder { .. } => fs::create_dir_all(&to),
            Node::File { .. } => fs::copy(tree.disk(path), &to).map(|_| ()),
            Node::Link { target } => symlink(target, &to),
        }
        .map_err(BundleError::io("copy", &to))?;
    }
    Ok(())
}

/// Lifts `required_version` in the copy of a file. Only the workspace's engine has to fit it, not the one that fetches.
fn allow_any_engine(file: &Path, limits: &Limits) -> Result<(), BundleError> {
    // The engine reports a file that it cannot read.
    let Ok(mut text) = fs::read_to_string(file) else { return Ok(()) };
    if !text.contains(REQUIRED_VERSION) {
        return Ok(());
    }
    if file.extension().is_some_and(|ending| ending == "json") {
        // A property with this name is a comment.
        text = text.replace(&format!("\"{REQUIRED_VERSION}\""), "\"//\"");
    } else if let Ok(body) = parse_hcl(&file.to_string_lossy(), text.as_bytes(), limits) {
        let settings = body.blocks_of("terraform").filter_map(|block| block.body.attribute(REQUIRED_VERSION));
        for constraint in Vec::from_iter(settings).into_iter().rev() {
            text.replace_range(constraint.span.clone(), "\">= 0.0.0\"");
        }
    }
    // The copy can be read-only, or a link.
    fs::remove_file(file).and_then(|()| fs::write(file, text)).map_err(BundleError::io("write", file))
}

/// Runs the engine's `get` in the folder `planned` of the copy `top`. Modules are installed at the top.
fn get(fetcher: Fetcher<'_>, top: &Path, planned: &str) -> Result<(), BundleError> {
    let engine = fetcher.program;
    let mut command = engine_command(engine);
    command.envs(module_env::variables()).args(["get", "-no-color"]).current_dir(top.join(planned));
    command.env("TF_DATA_DIR", relative(planned, ".terraform"));
    match fetcher.on_terminal {
        Some(starts) => starts(),
        None => questions::forbid(&mut command),
    }
    let Err(error) = run(&mut command) else { return Ok(()) };
    let engine = engine.file_name().unwrap_or(engine.as_os_str()).to_string_lossy().into_owned();
    let advice = questions::advice(&error).map(|advice| format!(" {advice}")).unwrap_or_default();
    Err(BundleError::CaptureFailed { engine, detail: error + &advice })
}

/// Reads the remote modules from the engine's manifest, which may name anything.
fn installed(
    mut tree: Tree,
    scratch: TempDir,
    dialect: Dialect,
    limits: &Limits,
) -> Result<CapturedModules, BundleError> {
    let modules = scratch.path().join(MODULES);
    let file = modules.join("modules.json");
    let bytes = fs::read(&file).map_err(BundleError::io("read", &file))?;
    let engine_manifest: EngineManifest = serde_json::from_slice(&bytes).map_err(|error| {
        let detail = format!("line {}, column {}", error.line(), error.column());
        BundleError::ConfigurationUnparseable { path: CAPTURED_MANIFEST.to_owned(), detail }
    })?;
    let installed: BTreeMap<String, Installed> =
        engine_manifest.modules.into_iter().map(|module| (module.key.clone(), module)).collect();
    // The modules as the engine installed them, whole. The bundle gets only the folders that are used.
    let unlimited = Limits { unpacked_bytes: u64::MAX, files: usize::MAX, ..limits.clone() };
    scan(&modules, &format!("{MODULES}/"), &mut tree.layout, &Rules::new(&unlimited, &[], None))?;
    tree.place(MODULES, modules);
    let walked = walk(&tree, dialect, limits, &mut |key, _, _| {
        let module = installed.get(key).ok_or("OpenTofu/Terraform did not install this module")?;
        let dir = join_installed(&tree.planned, &module.dir);
        let dir = dir.ok_or("OpenTofu/Terraform installed this module outside `.terraform/modules`")?;
        Ok(Some(ModuleLocation { source: module.source.clone(), version: module.version.clone(), dir }))
    })?;
    let calls = walked
        .modules
        .into_iter()
        .filter_map(|module| {
            let (written, written_version) = module.written?;
            let Installed { key, source, version, dir } = module.installed;
            Some(Captured { key, source, version, dir, written, written_version, own_copy: false })
        })
        .collect();
    Ok(CapturedModules { originals: originals(&tree)?, scratch: Some(scratch), calls })
}

/// The folder of an installed module in the bundle. The engine notes it relative to the planned folder.
fn join_installed(planned: &str, dir: &str) -> Option<String> {
    let rest = dir.strip_prefix(&relative(planned, MODULES))?;
    let dir = format!("{MODULES}{rest}");
    package(&dir).is_some().then_some(dir)
}
