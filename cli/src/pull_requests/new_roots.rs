//! Finds the root modules that a change adds without a workspace. Nothing would plan them, and nobody would notice.

use std::collections::BTreeSet;
use std::path::Path;

use plangate_api::{Caveat, CaveatCause};
use plangate_bundle::{Git, Limits, Outline, Source, UsageReader, configuration_folders};
use plangate_records::settings::repository::RepositorySettings;
use plangate_terragrunt::read_usage;

use super::change::Changeset;
use super::workspaces::{folder_of, is_configuration};
use crate::error::CliError;
use crate::repository::roots::{Role, Roles};
use crate::repository::shown;

/// Names the new root modules of the checkout at `top` that none of the `settings` mention.
pub(super) fn find(
    top: &Path,
    change: &Changeset,
    settings: &[&RepositorySettings],
) -> Result<Option<Caveat>, CliError> {
    let limits = Limits::default();
    let changed = change.paths.iter().filter(|path| is_configuration(path) && top.join(path).exists());
    let mut candidates = BTreeSet::from_iter(changed.map(|path| folder_of(path)));
    candidates.retain(|folder| settings.iter().all(|settings| matches!(settings.rule(folder), Ok(None))));
    candidates.retain(|folder| is_new(top, folder, &change.base, &limits));
    if candidates.is_empty() {
        return Ok(None);
    }

    // Only its callers show that a directory is a module.
    let (mut reader, mut roles) = (UsageReader::new(top, &limits)?, Roles::new(top));
    let folders = configuration_folders(top, &limits)?;
    for folder in &folders {
        let source = Source::of_repository(top, folder, &limits)?;
        roles.add(&source, &read_usage(&mut reader, &source).unwrap_or_default(), &limits);
    }
    let roots = folders.iter().filter(|folder| candidates.contains(folder.as_str()) && roles.of(folder) == Role::Root);
    Ok(Caveat::about(CaveatCause::NoWorkspace, roots.map(|folder| shown(folder))))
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
