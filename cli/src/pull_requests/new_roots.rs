//! Finds the directories with configuration that a change adds, and the root modules among them that no settings mention.

use std::collections::BTreeSet;
use std::path::Path;

use plangate_bundle::{Git, Limits, Outline, Source, UsageReader, configuration_folders};
use plangate_records::settings::repository::RepositorySettings;
use plangate_terragrunt::read_usage;

use super::change::Changeset;
use crate::error::CliError;
use crate::repository::roots::{Role, Roles};
use crate::repository::shown;

/// Whether a file makes its directory a module or a unit.
pub(super) fn is_configuration(path: &str) -> bool {
    [".tf", ".tf.json", ".tofu", ".tofu.json", "terragrunt.hcl"].iter().any(|end| path.ends_with(end))
}

pub(super) fn folder_of(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(folder, _)| folder)
}

/// Whether the change gives `folder` of the checkout at `top` its first configuration, or its first backend.
pub(super) fn is_added(top: &Path, change: &Changeset, folder: &str) -> bool {
    changed_folders(top, change).contains(folder) && is_new(top, folder, &change.base, &Limits::default())
}

fn changed_folders<'a>(top: &Path, change: &'a Changeset) -> BTreeSet<&'a str> {
    let changed = change.paths.iter().filter(|path| is_configuration(path) && top.join(path).exists());
    changed.map(|path| folder_of(path)).collect()
}

/// The new root modules of the checkout at `top` that none of the `settings` mention.
pub(super) fn unassigned(
    top: &Path,
    change: &Changeset,
    settings: &[&RepositorySettings],
) -> Result<Vec<String>, CliError> {
    let limits = Limits::default();
    let mut candidates = changed_folders(top, change);
    candidates.retain(|folder| settings.iter().all(|settings| matches!(settings.rule(folder), Ok(None))));
    candidates.retain(|folder| is_new(top, folder, &change.base, &limits));
    if candidates.is_empty() {
        return Ok(Vec::new());
    }

    // Only its callers show that a directory is a module.
    let (mut reader, mut roles) = (UsageReader::new(top, &limits)?, Roles::new(top));
    let folders = configuration_folders(top, &limits)?;
    for folder in &folders {
        let source = Source::of_repository(top, folder, &limits)?;
        roles.add(&source, &read_usage(&mut reader, &source).unwrap_or_default(), &limits);
    }
    let roots = folders.iter().filter(|folder| candidates.contains(folder.as_str()) && roles.of(folder) == Role::Root);
    Ok(roots.cloned().collect())
}

/// Whether the commit `base` has no configuration in `folder`, or none with the backend that it has now.
fn is_new(top: &Path, folder: &str, base: &str, limits: &Limits) -> bool {
    let git = Git::new(top);
    let listed =
        git.text(&["--literal-pathspecs", "ls-tree", "-z", "--name-only", base, "--", &format!("{}/", shown(folder))]);
    let listed = listed.unwrap_or_default();
    let files = Vec::from_iter(listed.split_terminator('\0').filter(|path| is_configuration(path)));
    let has_backend = || {
        let outline = Source::of_repository(top, folder, limits).and_then(|source| Outline::read(&source, limits));
        outline.is_ok_and(|outline| outline.has_backend)
    };
    let had_backend = || {
        let search =
            ["--literal-pathspecs", "grep", "-qE", r#"(^|\{)[[:space:]]*"?(backend|cloud)[[:space:]"{]"#, base, "--"];
        git.ask(&[&search[..], &files].concat()).is_some()
    };
    files.is_empty() || has_backend() && !had_backend()
}
