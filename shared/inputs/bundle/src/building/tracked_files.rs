//! Adds the repository's tracked files to the bundle of a configuration whose reads cannot be predicted.

use std::collections::BTreeSet;
use std::fs;

use crate::building::git::Git;
use crate::building::ignore::{IGNORE_FILE_NAME, IgnoreFile};
use crate::building::scan::{Rules, add};
use crate::content::names::{TERRAGRUNT_FILES, check_path, is_tool_data, is_value_file};
use crate::content::placeholder::require_content_of;
use crate::content::tree::{Tree, ancestors};
use crate::{BundleError, Limits, Source};

/// Adds the files that `tree` lacks, and returns their paths. A file that no bundle can have is skipped.
///
/// # Errors
/// The files exceed the limits, or git does not respond.
pub(super) fn add_to(tree: &mut Tree, source: &Source, limits: &Limits) -> Result<BTreeSet<String>, BundleError> {
    let checkout = source.unrendered();
    let ignore = IgnoreFile::all(checkout.top(), checkout.folder(), limits)?;
    let rules = Rules::new(limits, &ignore, Some(checkout));
    let on_disk = checkout.tree();
    let decrypted = decrypted_files(checkout)?;

    let mut added = BTreeSet::new();
    for path in &checkout.checkout().tracked {
        let disk = on_disk.disk(path);
        let parent = path.rsplit_once('/').map_or("", |(parent, _)| parent);
        let is_skipped = ancestors(path).any(|above| tree.layout.has_entry(above))
            || tree.layout.is_folder(path)
            || check_path(path.as_bytes(), limits).is_err()
            || path.split('/').any(is_tool_data)
            || rules.leaves_out(path).unwrap_or(true)
            // A directory on the way can have become a link.
            || on_disk.real(parent).as_deref() != Some(parent)
            || is_settings_file(path)
            || checkout.has_credentials(path)
            || decrypted.contains(path)
            // These can have the value of a secret input.
            || source.rendered().is_some_and(|unit| unit.read.contains(&disk))
            || require_content_of(path, &disk).is_err();
        if is_skipped {
            continue;
        }
        let Ok(metadata) = fs::symlink_metadata(&disk) else { continue };

        match add(&disk, &metadata, path, &mut tree.layout, limits) {
            Err(error @ (BundleError::TooManyFiles { .. } | BundleError::FilesTooLarge { .. })) => return Err(error),
            Ok(()) if tree.layout.has_entry(path) => {
                tree.place(path, disk);
                added.insert(path.clone());
            }
            _ => {}
        }
    }

    // An archive has no empty directories, so a link needs a file behind it.
    let has_file = |target: &str| tree.layout.has_file_in(target);
    for (link, _) in tree.layout.broken_links("", has_file) {
        if added.remove(&link) {
            tree.layout.remove_link(&link);
        }
    }
    Ok(added)
}

/// Whether a file has values or backend settings, which can be the secrets of another environment.
fn is_settings_file(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path);
    is_value_file(name) || name.ends_with(".tfbackend") || name == IGNORE_FILE_NAME || TERRAGRUNT_FILES.contains(&name)
}

/// Returns the files with a filter other than Git LFS. git-crypt and similar tools decrypt secrets that way.
fn decrypted_files(source: &Source) -> Result<BTreeSet<String>, BundleError> {
    let checkout = source.checkout();
    if checkout.tracked.is_empty() && !checkout.is_silent {
        return Ok(BTreeSet::new());
    }

    let mut files = BTreeSet::new();
    for prefix in &checkout.repositories {
        let arguments = ["ls-files", "-z", "--", ":(exclude,attr:!filter)", ":(exclude,attr:filter=lfs)"];
        let list = if checkout.is_silent { None } else { Git::new(&source.top().join(prefix)).ask(&arguments) };
        let list = list.ok_or_else(|| BundleError::damaged("git could not list the tracked files"))?;
        files.extend(String::from_utf8_lossy(&list).split_terminator('\0').map(|path| format!("{prefix}{path}")));
    }
    Ok(files)
}
