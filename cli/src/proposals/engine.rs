//! Builds bundles. OpenTofu or Terraform on this machine only downloads remote modules and the hashes of providers for them.

use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use plangate_bundle::{
    Bundle, BundleError, CapturedModules, Dialect, Fetcher, Limits, Locker, Obstacle, Source, capture_modules,
    this_platform,
};
use plangate_files::{is_executable, locate_engine};
use plangate_plan::setup::CheckoutPaths;
use plangate_records::settings::workspace::EngineName;

use crate::api::settings::ProposedWorkspace;
use crate::error::CliError;
use crate::format::inert;
use crate::output::console::Console;
use crate::proposals::environment;
use crate::repository::version_files::requested_engines;

/// The program to use: that of PLANGATE_ENGINE, otherwise the first on the search path. The workspace's engine is
/// preferred.
fn find(configured: Option<PathBuf>, search_path: Option<&OsStr>, workspace: Option<EngineName>) -> Option<PathBuf> {
    if configured.is_some() {
        return configured;
    }
    let folders: Vec<PathBuf> = search_path.map(|path| std::env::split_paths(path).collect()).unwrap_or_default();
    let names = match workspace {
        Some(EngineName::Terraform) => ["terraform", "tofu"],
        Some(EngineName::Opentofu) | None => ["tofu", "terraform"],
    };
    names.iter().find_map(|name| folders.iter().map(|folder| folder.join(name)).find(|file| is_executable(file)))
}

/// The engine of this machine. `workspace` is the preferred one.
pub(crate) fn local_engine(workspace: Option<EngineName>) -> Option<PathBuf> {
    let program = find(setting("PLANGATE_ENGINE"), std::env::var_os("PATH").as_deref(), workspace)?;
    Some(locate_engine(&program).unwrap_or(program))
}

fn setting(name: &str) -> Option<PathBuf> {
    std::env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from)
}

/// Builds the bundle of `source` with its remote modules and a complete lock file. If the bundle depends on the paths of the
/// workspace, `paths` is asked for them, with a draft of it.
///
/// # Errors
/// The folder contains files that a bundle must not have, or a module cannot be downloaded.
pub(crate) fn build_bundle(
    source: Source,
    workspace: Option<&ProposedWorkspace>,
    console: &Console,
    paths: impl FnOnce(&Bundle) -> Result<Option<CheckoutPaths>, CliError>,
) -> Result<Bundle, CliError> {
    let (limits, own) = (Limits::default(), source.own_top_folder());
    let mut source = source.with_top_folder(Some(own.clone())).with_requested_engines(requested_engines);
    if let Some(workspace) = workspace {
        source =
            source.with_variable_files(workspace.var_files.clone()).with_workspace_values(workspace.variables.clone());
    }
    let known = workspace.and_then(|workspace| workspace.engine).map(Dialect::from);
    source = environment::with_values(source, workspace, console)?;
    let downloads = download(&source, workspace, console)?;
    if let Some(lock_file) = &downloads.lock_file {
        source = source.with_lock_file(lock_file.clone());
    }
    let built = Bundle::build_with_modules(&source, &downloads.modules, known, &limits);
    if !downloads.has_engine
        && matches!(built, Err(BundleError::ModuleNotCaptured { .. } | BundleError::LockFileMissing { .. }))
    {
        console.note("OpenTofu or Terraform is needed to download remote modules and lock providers: install `tofu` or `terraform`, or set PLANGATE_ENGINE");
    }
    if downloads.lock_file.is_none() {
        explain_lock_file(&built, known, workspace.and_then(|workspace| workspace.platform.as_deref()), console);
    }
    let mut bundle = built?;
    let refusal = bundle.refusal_by_new_workspaces();
    if bundle.depends_on_paths() || refusal.is_some() {
        let top_folder = paths(&bundle)?.map(|paths| paths.top_folder.unwrap_or_else(|| own.clone()));
        if top_folder.is_some()
            && let Some(refusal) = refusal
        {
            return Err(refusal.into());
        }
        if top_folder.as_ref() != Some(&own) {
            bundle = Bundle::build_with_modules(
                &source.clone().with_top_folder(top_folder.clone()),
                &downloads.modules,
                known,
                &limits,
            )?;
            if let Some(reader) = bundle.obstacles().iter().find(|obstacle| obstacle.code == "own-path") {
                let how = top_folder.map_or("still uses the directory layout of release 0.2".to_owned(), |name| {
                    format!("names the repository's root directory `{name}`")
                });
                console.note(&inert(&format!(
                    "note: {} reads an absolute path, which can differ between your machine and the runner. The workspace {how} (docs/reference/differences.md#use-absolute-paths)",
                    reader.place
                )));
            }
        }
    }
    environment::check_engine_workspace(&source, &bundle, workspace)?;
    let is_default = workspace.is_none_or(|workspace| workspace.engine_workspace.is_none());
    let concerns_the_run = |code: &str| code == "eks-token" || code == "engine-workspace" && is_default;
    // `repo check` may not have had the remote modules. A proposal has a workspace, and its plan names what that lacks.
    let is_remote_need = |one: &Obstacle| {
        let is_need = one.code == "program" || one.setting.is_some();
        workspace.is_none() && is_need && one.place.starts_with(".terraform/modules/")
    };
    let obstacles =
        bundle.obstacles().iter().filter(|one| one.blocks || concerns_the_run(one.code) || is_remote_need(one));
    for remark in obstacles.map(|one| format!("{}: {}", one.place, one.message)).chain(bundle.remarks().iter().cloned())
    {
        console.note(&format!("note: {}", inert(&remark)));
    }
    Ok(bundle)
}

/// Reports a lock file that may lack the hashes for `platform`, that of the runner.
fn explain_lock_file(
    built: &Result<Bundle, BundleError>,
    engine: Option<Dialect>,
    platform: Option<&str>,
    console: &Console,
) {
    match (built, platform) {
        (Err(BundleError::LockFileMissing { .. } | BundleError::LockFileWithoutH1 { .. }), Some(runner)) => {
            console.note(&format!(
                "plangate runs OpenTofu/Terraform on {}, so `.terraform.lock.hcl` needs the provider hashes for that platform",
                inert(runner)
            ));
        }
        (Ok(bundle), _) => {
            if let Some(provider) = bundle.single_platform_provider()
                && platform != Some(&this_platform())
            {
                let runner = platform.map_or("another platform".to_owned(), inert);
                let is_terraform = provider.starts_with("registry.terraform.io/");
                let written_by = if is_terraform { Dialect::Terraform } else { Dialect::OpenTofu };
                let command = engine.unwrap_or(written_by).lock_command();
                console.note(&format!(
                    "note: the lock file has the hash of only one platform for `{}`. If plangate runs OpenTofu/Terraform on {runner}, the run may \
                     fail: run `{command}` and commit the file",
                    inert(provider)
                ));
            }
        }
        (Err(_), _) => {}
    }
}

/// What the engine on this machine has added to a folder.
struct Downloads {
    has_engine: bool,
    modules: CapturedModules,
    lock_file: Option<Vec<u8>>,
}

fn download(source: &Source, workspace: Option<&ProposedWorkspace>, console: &Console) -> Result<Downloads, CliError> {
    let limits = Limits::default();
    let name = workspace.and_then(|workspace| workspace.engine);
    let known = name.map(Dialect::from);
    let Some(engine) = local_engine(name) else {
        return Ok(Downloads { has_engine: false, modules: CapturedModules::none(), lock_file: None });
    };
    console.status(&format!("packing {}", inert(&source.planned().to_string_lossy())));
    // A question of git or ssh would be hard to read behind the status line.
    let starts = || console.note("fetching the remote modules");
    let on_terminal: Option<&dyn Fn()> = if reaches_a_person(console) { Some(&starts) } else { None };
    let captured = capture_modules(source, Fetcher { program: &engine, on_terminal }, known, &limits);
    console.clear_status();
    let modules = captured?;
    let folder = setting("PLANGATE_PROVIDER_MIRROR").and_then(|folder| std::path::absolute(folder).ok());
    let mirror = folder.as_deref().and_then(Path::to_str).or_else(|| workspace?.network_mirror.as_deref());
    let locker = Locker {
        program: &engine,
        adds_platforms: workspace.is_some(),
        platform: workspace.and_then(|workspace| workspace.platform.as_deref()),
        mirror,
    };
    let starts = || {
        console.note(
            "completing the lock file before the upload; commit a complete `.terraform.lock.hcl` to skip this download \
         (docs/guides/providers.md#commit-the-provider-lock-file)",
        )
    };
    let lock_file = match locker.complete(source, &modules, known, &limits, &starts) {
        // The folder's own file may do. If not, the bundle or the runner refuses it.
        Err(error @ BundleError::LockFailed { .. }) => {
            console.note(&inert(&error.to_string()));
            None
        }
        completed => completed?,
    };
    Ok(Downloads { has_engine: true, modules, lock_file })
}

/// Whether somebody can answer a question on the terminal. CI systems set `CI`, and some of them give their jobs a terminal.
pub(super) fn reaches_a_person(console: &Console) -> bool {
    console.can_ask() && std::env::var_os("CI").is_none_or(|value| value.is_empty() || value == "false")
}

/// The number of files and folders in a bundle, for people.
pub(crate) fn file_count(bundle: &Bundle) -> String {
    match bundle.files() {
        1 => "1 file".to_owned(),
        entries => format!("{entries} files and directories"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn create_engine(path: &Path) {
        use std::os::unix::fs::PermissionsExt as _;
        std::fs::write(path, "").unwrap();
        std::fs::set_permissions(path, std::fs::Permissions::from_mode(0o755)).unwrap();
    }

    #[test]
    fn configured_engine_is_preferred_then_that_of_the_workspace() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().as_os_str();
        let (tofu, terraform) = (folder.path().join("tofu"), folder.path().join("terraform"));
        assert_eq!(find(None, Some(path), None), None);
        std::fs::write(&tofu, "not executable").unwrap();
        create_engine(&terraform);
        assert_eq!(find(None, Some(path), Some(EngineName::Opentofu)), Some(terraform.clone()));
        create_engine(&tofu);
        assert_eq!(find(None, Some(path), None), Some(tofu.clone()));
        assert_eq!(find(None, Some(path), Some(EngineName::Terraform)), Some(terraform));
        assert_eq!(find(Some("/opt/e".into()), Some(path), None), Some("/opt/e".into()));
    }
}
