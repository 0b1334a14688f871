//! Finds the configuration of a plan on disk.

use std::path::{Path, PathBuf};
use std::time::Duration;

use plangate_bundle::WorkingDirectory;
use plangate_findings::code;
use plangate_plan::document::PlanDocument;
use plangate_secrets::PlanOutline;
use walkdir::{DirEntry, WalkDir};

pub(crate) const TERRAGRUNT_CACHE: &str = ".terragrunt-cache";
pub(crate) const TERRAGRUNT_FILE: &str = "terragrunt.hcl";

/// Returns where `init` installs modules and providers, relative to the configuration.
pub(crate) fn data_directory() -> PathBuf {
    std::env::var_os("TF_DATA_DIR").filter(|path| !path.is_empty()).unwrap_or_else(|| ".terraform".into()).into()
}

/// Reads what is in `root`, unless a runner has analyzed the plan already.
pub(crate) fn read(root: &Path, plan: &PlanDocument<'_>) -> Option<WorkingDirectory> {
    plan.is_bare().then(|| WorkingDirectory::read(root, Some(&data_directory()), plan))?
}

/// Reads only the modules that match the plan. Also says why files were ignored, if any were.
pub(crate) fn read_matching(
    root: &Path,
    plan: &PlanDocument<'_>,
    outline: &PlanOutline<'_>,
) -> (Option<WorkingDirectory>, Option<String>) {
    let Some(all) = read(&working_directory(root), plan) else { return (None, None) };
    let unread = why_unread(&all);
    let matching = all.retain_modules(|prefix, config| outline.matches(prefix, config));

    let differs = !matching.as_ref().is_some_and(WorkingDirectory::is_complete);
    let difference = "they are missing a block or a reference that this plan contains";
    (matching, unread.or_else(|| differs.then(|| difference.to_owned())))
}

/// Says why a part of the configuration was not read. The text is safe to print.
pub(crate) fn why_unread(directory: &WorkingDirectory) -> Option<String> {
    let what = match directory.unparsed_file() {
        _ if directory.is_complete() => return None,
        Some((prefix, name)) if prefix.is_empty() => code(name),
        Some((prefix, name)) => format!("{} of {}", code(name), code(prefix.trim_end_matches('.'))),
        None => "a module".to_owned(),
    };
    Some(format!("{what} cannot be read, has a syntax error, or exceeds plangate's limits"))
}

/// Whether a file was written after the plan. A checkout or a copy writes both at nearly the same time.
pub(crate) fn is_newer_than(directory: &WorkingDirectory, plan: &Path) -> bool {
    let modified = |file: &Path| file.metadata().and_then(|metadata| metadata.modified()).ok();
    let limit = modified(plan).and_then(|time| time.checked_add(Duration::from_secs(1)));
    directory.files().any(|(_, file, _)| modified(&file) > limit)
}

/// Returns the directory in which the engine runs. For a Terragrunt unit, that is its copy in the cache, if there is exactly one.
pub(crate) fn working_directory(root: &Path) -> PathBuf {
    let unit = std::fs::read(root.join(TERRAGRUNT_FILE)).ok();
    let entries = WalkDir::new(root.join(TERRAGRUNT_CACHE)).into_iter().filter_entry(is_visible).flatten();
    let mut copies =
        entries.filter(|entry| entry.file_name() == TERRAGRUNT_FILE && std::fs::read(entry.path()).ok() == unit);

    if let Some(only) = copies.next()
        && copies.next().is_none()
    {
        return only.path().parent().unwrap_or(root).to_owned();
    }
    root.to_owned()
}

/// Returns the Terragrunt unit whose cache has `path`.
pub(crate) fn unit_of(path: &Path) -> Option<&Path> {
    path.ancestors().skip(1).find(|above| above.ends_with(TERRAGRUNT_CACHE))?.parent()
}

/// Returns the directory in Terragrunt's cache in which the engine has written `plan`.
pub(crate) fn cached_directory(plan: &Path) -> Option<&Path> {
    let mut cached = plan.ancestors().skip(1).take_while(|above| unit_of(above).is_some());
    cached.find(|directory| directory.join(TERRAGRUNT_FILE).is_file())
}

/// Whether `directory` has configuration files.
pub(crate) fn is_in(directory: &Path) -> bool {
    let entries = std::fs::read_dir(directory).into_iter().flatten().flatten();
    entries.map(|entry| entry.file_name().to_string_lossy().into_owned()).any(|name| {
        name == TERRAGRUNT_FILE || [".tf", ".tofu"].iter().any(|end| name.trim_end_matches(".json").ends_with(end))
    })
}

/// Hidden directories have downloaded modules and caches.
pub(crate) fn is_visible(entry: &DirEntry) -> bool {
    entry.depth() == 0 || !entry.file_name().as_encoded_bytes().starts_with(b".")
}
