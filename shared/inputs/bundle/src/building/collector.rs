//! Adds files and folders of a repository to a tree, with what their links lead to.

use std::collections::BTreeSet;
use std::fs;
use std::path::PathBuf;

use crate::building::scan::{Rules, add, scan};
use crate::configuration::check::join;
use crate::configuration::manifest::package;
use crate::content::names::check_path;
use crate::content::tree::{Node, Tree, ancestors, is_above};
use crate::{BundleError, Source};

pub(super) struct Collector<'a> {
    pub(super) source: &'a Source,
    pub(super) rules: Rules<'a>,
    pub(super) tree: Tree,
    /// Folders that are in the tree with all below them.
    pub(super) included: BTreeSet<String>,
    pub(super) remarks: BTreeSet<String>,
}

impl Collector<'_> {
    /// Adds a file or folder of the repository. Returns whether it exists.
    pub(super) fn include(&mut self, path: &str) -> Result<bool, BundleError> {
        let has_top = self.included.contains("") && package(path).is_none();
        if (has_top || ancestors(path).any(|folder| self.included.contains(folder)))
            && self.tree.layout.resolve(path).is_some()
        {
            return Ok(true);
        }
        // Behind a link of the tree, a file has its real path.
        let real = self.tree.real(path).filter(|real| real != path);
        if ancestors(path).any(|folder| self.tree.layout.has_entry(folder)) {
            let is_in_tree = self.tree.layout.resolve(path).is_some();
            return match real {
                Some(real) if !is_in_tree || self.tree.disk(path).is_dir() => self.include(&real),
                _ => Ok(is_in_tree),
            };
        }
        let disk = self.tree.disk(path);
        let Ok(metadata) = fs::symlink_metadata(&disk) else { return Ok(false) };
        if !path.is_empty() && package(path) != Some(path) {
            // A folder on the way can be a link.
            let parent = disk.parent().unwrap_or(&disk);
            let real = fs::canonicalize(parent).map_err(BundleError::io("read", parent))?;
            if !real.starts_with(self.area(path)?) {
                let target = real.to_string_lossy().into_owned();
                return Err(BundleError::LinkEscapes { path: path.to_owned(), target });
            }
        }
        // Single files behind a link may be there already.
        if metadata.is_dir() || real.is_some() && self.tree.layout.is_folder(path) {
            let prefix = if path.is_empty() { String::new() } else { format!("{path}/") };
            scan(&disk, &prefix, &mut self.tree.layout, &self.rules)?;
        } else if self.rules.leaves_out(path)?
            || real.as_deref().map_or(Ok(false), |real| self.rules.leaves_out(real))?
        {
            return Ok(false);
        } else if !self.tree.layout.has_entry(path) {
            add(&disk, &metadata, path, &mut self.tree.layout, self.rules.limits)?;
            if !self.tree.layout.has_entry(path) {
                return Ok(false);
            }
        }
        self.included.insert(path.to_owned());
        loop {
            // The target of a link can be a folder of which the tree has only a part.
            let is_whole =
                |to: &str| self.included.contains("") || ancestors(to).any(|folder| self.included.contains(folder));
            let broken = self.tree.layout.broken_links(path, |to| is_whole(to) && !is_above(to, &self.tree.planned));
            if broken.is_empty() {
                return Ok(disk.is_dir() || self.tree.layout.has_entry(path));
            }
            for (link, target) in broken {
                self.replace_link(&link, target)?;
            }
        }
    }

    /// The folder on disk from which the bundle may get `path`: the repository, or the package of a remote module. A module gets
    /// nothing of the proposer's machine but what was fetched with it.
    fn area(&self, path: &str) -> Result<PathBuf, BundleError> {
        let area = package(path).map_or_else(|| self.source.top().to_owned(), |package| self.tree.disk(package));
        fs::canonicalize(&area).map_err(BundleError::io("read", &area))
    }

    /// Replaces a link that leads out of the included folders, or through another link, by a copy of what it leads to.
    fn replace_link(&mut self, link: &str, target: String) -> Result<(), BundleError> {
        let disk = self.tree.disk(link);
        let area = self.area(link)?;
        self.tree.layout.remove_link(link);
        self.require_target_checked_out(link)?;
        let Ok(real) = fs::canonicalize(&disk) else {
            if is_configuration(link) {
                return Err(BundleError::LinkUnresolved { path: link.to_owned(), target });
            }
            self.remarks.insert(format!(
                "the symbolic link `{link}` is not uploaded, because its target `{target}` does not exist"
            ));
            return Ok(());
        };
        let Ok(inside) = real.strip_prefix(&area) else {
            if !is_configuration(link)
                && self.source.checkout().ignored(link).is_some()
                && !self.included.contains(link)
            {
                self.remarks
                    .insert(format!("the symbolic link `{link}` is not uploaded, because git ignores it and it points outside the repository"));
                return Ok(());
            }
            return Err(BundleError::LinkEscapes { path: link.to_owned(), target });
        };
        let parent = disk.parent().and_then(|parent| fs::canonicalize(parent).ok());
        let is_endless = parent.is_some_and(|parent| parent.starts_with(&real));
        let is_withheld = !self.included.contains(link) && self.rules.withholds(&inside.to_string_lossy());
        if is_endless
            || is_withheld
            || self.rules.leaves_out(&check_path(inside.as_os_str().as_encoded_bytes(), self.rules.limits)?)?
        {
            self.remarks.insert(format!("the symbolic link `{link}` is not uploaded, because its target `{target}` cannot be part of a configuration bundle"));
            return Ok(());
        }
        let metadata = fs::metadata(&real).map_err(BundleError::io("read", &real))?;
        self.tree.place(link, real.clone());
        if metadata.is_dir() {
            scan(&real, &format!("{link}/"), &mut self.tree.layout, &self.rules)
        } else {
            add(&real, &metadata, link, &mut self.tree.layout, self.rules.limits)
        }
    }

    /// Gives files their changed contents. One that is not there yet is only added to the planned folder, where the engine finds it.
    pub(super) fn change_files(&mut self) -> Result<(), BundleError> {
        for (path, content) in &self.source.changed {
            let bytes = content.len() as u64;
            let file = match self.tree.layout.resolve(path) {
                Some(file) => file,
                None if path.rsplit_once('/').map_or("", |(folder, _)| folder) == self.tree.planned => {
                    self.tree.layout.insert(path, Node::File { executable: false, bytes }, self.rules.limits)?;
                    path.clone()
                }
                None => continue,
            };
            self.tree.layout.resize(&file, bytes);
            self.tree.write(&file, content)?;
        }
        Ok(())
    }

    /// Refuses a path that is, has or is in a submodule without files.
    pub(super) fn require_checked_out(&self, path: &str) -> Result<(), BundleError> {
        let absent = self
            .source
            .checkout()
            .absent
            .iter()
            .find(|absent| *absent == path || is_above(absent, path) || is_above(path, absent));
        absent.map_or_else(
            || self.require_target_checked_out(path),
            |path| Err(BundleError::NotCheckedOut { path: path.clone() }),
        )
    }

    /// Refuses a path that leads into such a submodule through a link.
    pub(super) fn require_target_checked_out(&self, path: &str) -> Result<(), BundleError> {
        let absent = &self.source.checkout().absent;
        if absent.is_empty() {
            return Ok(());
        }
        let target =
            |link: &str| join(link, &format!("../{}", fs::read_link(self.source.top().join(link)).ok()?.to_str()?));
        let mut targets = ancestors(path).filter_map(target);
        let found = targets.find_map(|target| ancestors(&target).find_map(|folder| absent.get(folder)));
        found.map_or(Ok(()), |path| Err(BundleError::NotCheckedOut { path: path.clone() }))
    }
}

/// Whether an engine could read the file as configuration.
fn is_configuration(path: &str) -> bool {
    [".tf", ".tf.json", ".tofu", ".tofu.json"].iter().any(|ending| path.ends_with(ending))
}
