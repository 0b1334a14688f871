//! The inputs of a folder that git does not track, such as a built package or a generated `.tf` file. No diff shows a change of them.

use std::collections::BTreeSet;
use std::fs;

use super::{Usage, UsageReader};
use crate::LOCK_FILE_NAME;
use crate::analysis::definitions::file_names;
use crate::analysis::listings::Listings;
use crate::building::git::Git;
use crate::configuration::check::join;
use crate::configuration::config::is_configuration_file;
use crate::configuration::values::is_found;
use crate::content::names::{Disposition, STACK_FOLDER, TERRAGRUNT_FILES, fate, is_tool_data};
use crate::content::tree::is_above;

impl UsageReader<'_> {
    /// The files that a folder reads and git does not track. Other files that only lie in the folder do not count.
    pub fn untracked_inputs(&self, usage: &Usage) -> BTreeSet<String> {
        let (tree, checkout) = (self.repository.tree(), self.repository.checkout());
        let mut inputs = BTreeSet::new();
        for folder in usage.modules.iter().chain([&usage.folder]) {
            let is_loaded = |name: &String| {
                is_configuration_file(name) || is_found(name) || TERRAGRUNT_FILES.contains(&name.as_str())
            };
            let loaded = file_names(&tree.disk(folder)).into_iter().filter(is_loaded);
            inputs.extend(loaded.filter_map(|name| join(folder, &name)));
            if usage.has_unpredictable_reads {
                self.add_files(folder, &mut inputs);
            }
        }
        // The empty path stands for any file, as a wide guess does, and a bundle takes only tracked files for those.
        for path in usage.files.iter().chain(&usage.of_unit).filter(|path| !path.is_empty()) {
            self.add_files(path, &mut inputs);
        }
        let listings = Listings::default();
        let patterns = usage.patterns.iter().filter(|one| !(one.is_guess() && is_above(&one.base, &usage.folder)));
        inputs.extend(patterns.flat_map(|pattern| pattern.files(&tree, &listings)));

        let is_tracked = |path: &String| {
            checkout.tracked.contains(path) || tree.real(path).is_some_and(|real| checkout.tracked.contains(&real))
        };
        inputs.retain(|path| !is_tracked(path));
        // A build that leaves out a required file has changed the plan too.
        let missing = usage.required.iter().filter(|path| !tree.disk(path).exists());
        let is_ignored = |path: &&String| Git::new(&self.top).ask(&["check-ignore", "--", path]).is_some();
        inputs.extend(missing.filter(is_ignored).cloned());

        let is_of_stack =
            |path: &str| is_above(&usage.folder, path) || path.split('/').any(|name| name == STACK_FOLDER);
        inputs.retain(|path| {
            usage.includes(path)
                && fate(path) == Disposition::Keep
                && !usage.written.contains(path)
                // Any `init` writes it.
                && path.rsplit('/').next() != Some(LOCK_FILE_NAME)
                && !(usage.is_generated && is_of_stack(path))
        });
        inputs
    }

    /// Adds the file at `path`, or the files below it. `Usage::files` has the targets of links.
    fn add_files(&self, path: &str, files: &mut BTreeSet<String>) {
        let mut open = vec![path.to_owned()];
        while let Some(path) = open.pop() {
            let disk = self.top.join(&path);
            let Ok(metadata) = fs::symlink_metadata(&disk) else { continue };
            if metadata.is_dir() {
                let entries = fs::read_dir(&disk).into_iter().flatten().flatten();
                let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
                open.extend(names.filter(|name| !is_tool_data(name)).filter_map(|name| join(&path, &name)));
            } else {
                files.insert(path);
            }
        }
    }
}
