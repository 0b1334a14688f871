//! The content of a bundle as a map of paths, whether it comes from a folder or from an archive.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::io::Read as _;
use std::path::PathBuf;

use plangate_base::digest::Digest;
use tempfile::TempDir;

use crate::content::names::{Disposition, MODULES, PLANNED, fate};
use crate::{BundleError, Limits};

/// One thing in a bundle.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Node {
    /// A folder: named by itself, or only by what is in it.
    Folder {
        /// Whether an entry of its own named it.
        named: bool,
    },
    File {
        /// Whether its owner may execute it.
        executable: bool,
        /// Its length in bytes.
        bytes: u64,
    },
    /// A symbolic link and its target as it is written.
    Link {
        /// The target.
        target: String,
    },
}

/// Paths and what stands there, in the byte order of the paths.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Layout {
    nodes: BTreeMap<String, Node>,
    /// The paths of the links, of which there are few.
    links: BTreeSet<String>,
    bytes: u64,
}

impl Layout {
    /// Adds one entry. `path` has been through `check_path`.
    pub(crate) fn insert(&mut self, path: &str, node: Node, limits: &Limits) -> Result<(), BundleError> {
        let engine_folder = path == ".terraform" || path == MODULES;
        if engine_folder && !matches!(node, Node::Folder { .. }) {
            return Err(BundleError::ForbiddenFile {
                path: path.to_owned(),
                why: "OpenTofu/Terraform needs a directory at this path",
            });
        }
        for (at, _) in path.match_indices('/') {
            let Some(parent) = path.get(..at) else { continue };
            match self.nodes.get(parent) {
                Some(Node::Folder { .. }) => {}
                Some(Node::Link { target }) => {
                    return Err(BundleError::LinkEscapes { path: parent.to_owned(), target: target.clone() });
                }
                Some(Node::File { .. }) => return Err(BundleError::DuplicateEntry { path: parent.to_owned() }),
                None => {
                    self.nodes.insert(parent.to_owned(), Node::Folder { named: false });
                }
            }
        }
        match (self.nodes.get_mut(path), &node) {
            (Some(Node::Folder { named: seen @ false }), Node::Folder { .. }) => *seen = true,
            (Some(_), _) => return Err(BundleError::DuplicateEntry { path: path.to_owned() }),
            (None, _) => {
                if let Node::File { bytes, .. } = node {
                    self.bytes = self.bytes.saturating_add(bytes);
                }
                if matches!(node, Node::Link { .. }) {
                    self.links.insert(path.to_owned());
                }
                self.nodes.insert(path.to_owned(), node);
            }
        }
        if self.bytes > limits.unpacked_bytes {
            return Err(self.too_large(limits.unpacked_bytes));
        }
        if self.nodes.len() > limits.files {
            return Err(BundleError::TooManyFiles { limit: limits.files, largest: self.fullest_folders() });
        }
        Ok(())
    }

    /// The three folders with the most entries, for people.
    fn fullest_folders(&self) -> String {
        let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
        for path in self.nodes.keys() {
            *counts
                .entry(ancestors(path).filter(|folder| folder != path).take(3).last().unwrap_or("."))
                .or_default() += 1;
        }
        let mut counts = Vec::from_iter(counts);
        counts.sort_by_key(|(_, count)| std::cmp::Reverse(*count));
        Vec::from_iter(counts.iter().take(3).map(|(folder, count)| format!("{count} in `{folder}`"))).join(", ")
    }

    /// The refusal of a layout above `limit` bytes, with its largest file.
    fn too_large(&self, limit: u64) -> BundleError {
        let files = self.nodes.iter().filter_map(|(path, node)| match node {
            Node::File { bytes, .. } => Some((*bytes, path.clone())),
            _ => None,
        });
        let (bytes, largest) = files.max().unwrap_or_default();
        BundleError::FilesTooLarge { largest, bytes, limit }
    }

    /// Whether a file or a link is at `path`.
    pub(crate) fn has_entry(&self, path: &str) -> bool {
        matches!(self.nodes.get(path), Some(Node::File { .. } | Node::Link { .. }))
    }

    /// Whether a regular file is at or below `path`.
    pub(crate) fn has_file_in(&self, path: &str) -> bool {
        let mut nearby = self.nodes.range(path.to_owned()..).take_while(|(other, _)| other.starts_with(path));
        nearby.any(|(other, node)| matches!(node, Node::File { .. }) && (other == path || is_above(path, other)))
    }

    /// Sets the length of the file at `path`.
    pub(crate) fn resize(&mut self, path: &str, length: u64) {
        if let Some(Node::File { bytes, .. }) = self.nodes.get_mut(path) {
            self.bytes = self.bytes.saturating_sub(*bytes).saturating_add(length);
            *bytes = length;
        }
    }

    /// Removes the link at `path`.
    pub(crate) fn remove_link(&mut self, path: &str) {
        self.nodes.remove(path);
        self.links.remove(path);
    }

    /// The links at and below `start` that do not lead straight to a file or folder in here that `fits`, with their targets.
    pub(crate) fn broken_links(&self, start: &str, fits: impl Fn(&str) -> bool) -> Vec<(String, String)> {
        let broken = self.links(start).filter(|(path, target)| !self.follow(path, target).is_ok_and(|to| fits(&to)));
        broken.map(|(path, target)| (path.to_owned(), target.to_owned())).collect()
    }

    /// The links whose paths begin with `start`, with their targets.
    fn links(&self, start: &str) -> impl Iterator<Item = (&str, &str)> {
        self.links.range(start.to_owned()..).take_while(move |path| path.starts_with(start)).filter_map(|path| {
            match self.nodes.get(path)? {
                Node::Link { target } => Some((path.as_str(), target.as_str())),
                _ => None,
            }
        })
    }

    /// The layout without the beginning `prefix` of its paths. Folders on the way to it are left out.
    fn without_prefix(self, prefix: &str) -> Self {
        let on_the_way = |path: &str| prefix.starts_with(&format!("{path}/"));
        let nodes = self.nodes.into_iter().filter(|(path, _)| !on_the_way(path));
        let shortened = |path: String| path.strip_prefix(prefix).map(str::to_owned).unwrap_or(path);
        let nodes = nodes.map(|(path, node)| (shortened(path), node)).collect();
        Self { nodes, links: self.links.into_iter().map(shortened).collect(), bytes: self.bytes }
    }

    /// Checks that every link leads straight to a file or folder in here, never through another link, so that what the path
    /// says is where it leads.
    pub(crate) fn check_links(&self) -> Result<(), BundleError> {
        self.links("").try_for_each(|(path, target)| self.follow(path, target).map(drop))
    }

    /// Where the link at `path` leads.
    fn follow(&self, path: &str, target: &str) -> Result<String, BundleError> {
        let escapes = || BundleError::LinkEscapes { path: path.to_owned(), target: target.to_owned() };
        if target.starts_with('/') {
            return Err(escapes());
        }
        let mut at: Vec<&str> = path.split('/').collect();
        at.pop();
        for step in target.split('/') {
            match step {
                "" | "." => {}
                ".." => {
                    at.pop().ok_or_else(escapes)?;
                }
                name => {
                    at.push(name);
                    match self.nodes.get(&at.join("/")) {
                        Some(Node::Folder { .. } | Node::File { .. }) => {}
                        Some(Node::Link { .. }) | None => {
                            return Err(BundleError::LinkUnresolved {
                                path: path.to_owned(),
                                target: target.to_owned(),
                            });
                        }
                    }
                }
            }
        }
        Ok(at.join("/"))
    }

    /// The path with its links followed, if something stands there. The top is the empty path.
    pub(crate) fn resolve(&self, path: &str) -> Option<String> {
        let mut at = String::new();
        for name in path.split('/').filter(|name| !name.is_empty()) {
            let next = if at.is_empty() { name.to_owned() } else { format!("{at}/{name}") };
            at = match self.nodes.get(&next)? {
                Node::Link { target } => self.follow(&next, target).ok()?,
                Node::Folder { .. } | Node::File { .. } => next,
            };
        }
        Some(at)
    }

    /// Whether `path`, already resolved, is a folder.
    pub(crate) fn is_folder(&self, path: &str) -> bool {
        path.is_empty() || matches!(self.nodes.get(path), Some(Node::Folder { .. }))
    }

    /// Names of files (links to files too) directly in the resolved folder `folder`, in byte order.
    pub(crate) fn files_in<'a>(&'a self, folder: &'a str) -> impl Iterator<Item = &'a str> {
        let prefix = if folder.is_empty() { String::new() } else { format!("{folder}/") };
        let cut = prefix.len();
        self.nodes
            .range(prefix.clone()..)
            .take_while(move |(path, _)| path.starts_with(&prefix))
            .filter_map(move |(path, node)| Some((path.get(cut..)?, path, node)))
            .filter(|(name, _, _)| !name.contains('/'))
            .filter(|(_, path, node)| match node {
                Node::File { .. } => true,
                Node::Folder { .. } => false,
                Node::Link { .. } => self.resolve(path).is_some_and(|to| !self.is_folder(&to)),
            })
            .map(|(name, _, _)| name)
    }

    /// All entries in the byte order of their paths.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, &Node)> {
        self.nodes.iter().map(|(path, node)| (path.as_str(), node))
    }

    /// How many files, links and folders.
    pub(crate) fn len(&self) -> usize {
        self.nodes.len()
    }

    /// The bytes of all files.
    pub(crate) const fn bytes(&self) -> u64 {
        self.bytes
    }
}

/// Whether the folder `path` is above the folder `planned`.
pub(crate) fn is_above(path: &str, planned: &str) -> bool {
    path != planned && (path.is_empty() || planned.starts_with(&format!("{path}/")))
}

/// The folders on the way to `path`, from the top, and then `path`.
pub fn ancestors(path: &str) -> impl Iterator<Item = &str> {
    path.match_indices('/').filter_map(|(end, _)| path.get(..end)).chain([path])
}

/// A layout and where its files are on disk.
#[derive(Debug)]
pub(crate) struct Tree {
    /// The paths.
    pub(crate) layout: Layout,
    /// The folder that the engine plans. The top is the empty path.
    pub(crate) planned: String,
    /// Where paths are on disk, by the beginnings of the paths.
    places: BTreeMap<String, PathBuf>,
    /// Files that are made for the bundle, until the tree is dropped.
    made: Option<TempDir>,
}

impl Tree {
    /// A layout whose files are under `root`. The link [`PLANNED`] leads to the folder that is planned.
    pub(crate) fn new(layout: Layout, root: PathBuf) -> Self {
        let planned = layout.has_entry(PLANNED).then(|| layout.resolve(PLANNED)).flatten().unwrap_or_default();
        Self { layout, planned, places: BTreeMap::from([(String::new(), root)]), made: None }
    }

    /// Sets where `path` and all below it are on disk.
    pub(crate) fn place(&mut self, path: &str, disk: PathBuf) {
        self.places.insert(path.to_owned(), disk);
    }

    /// Makes the content of the file at `path`, which is not in the proposer's folder.
    pub(crate) fn write(&mut self, path: &str, content: &[u8]) -> Result<(), BundleError> {
        let folder = match self.made.take() {
            Some(folder) => folder,
            None => tempfile::tempdir().map_err(BundleError::io("create", std::env::temp_dir()))?,
        };
        let disk = folder.path().join(Digest::of(path.as_bytes()).hex());
        fs::write(&disk, content).map_err(BundleError::io("write", &disk))?;
        self.made = Some(folder);
        self.place(path, disk);
        Ok(())
    }

    /// Adds such a file.
    pub(crate) fn add(&mut self, path: &str, content: &[u8], limits: &Limits) -> Result<(), BundleError> {
        self.layout.insert(path, Node::File { executable: false, bytes: content.len() as u64 }, limits)?;
        self.write(path, content)
    }

    /// The path with the links on disk followed. `None` if nothing is there, or if it is outside. That of a remote module stays.
    pub(crate) fn real(&self, path: &str) -> Option<String> {
        let area = if path.starts_with(MODULES) { MODULES } else { "" };
        let real = fs::canonicalize(self.disk(path)).ok()?;
        let inside = real.strip_prefix(fs::canonicalize(self.disk(area)).ok()?).ok()?.to_str()?;
        Some(if area.is_empty() { inside } else { path }.to_owned())
    }

    /// Where a path is on disk.
    pub(crate) fn disk(&self, path: &str) -> PathBuf {
        let mut beginning = path;
        loop {
            if let Some(place) = self.places.get(beginning) {
                let rest = path.get(beginning.len()..).unwrap_or_default().trim_start_matches('/');
                return if rest.is_empty() { place.clone() } else { place.join(rest) };
            }
            beginning = beginning.rsplit_once('/').map_or("", |(parent, _)| parent);
        }
    }

    /// The same tree with the planned folder as its top. All entries have to be below it, or among the captured modules.
    pub(crate) fn with_planned_as_top(self) -> Self {
        if self.planned.is_empty() {
            return self;
        }
        let top = self.disk(&self.planned);
        let prefix = format!("{}/", self.planned);
        let places = self.places.into_iter().filter(|(path, _)| !path.is_empty());
        let places = places.map(|(path, place)| (path.strip_prefix(&prefix).unwrap_or(&path).to_owned(), place));
        let places = places.chain([(String::new(), top)]).collect();
        Self { layout: self.layout.without_prefix(&prefix), planned: String::new(), places, made: self.made }
    }

    /// The path of a file in the folder that is planned.
    pub(crate) fn in_planned(&self, name: &str) -> String {
        if self.planned.is_empty() { name.to_owned() } else { format!("{}/{name}", self.planned) }
    }

    /// The bytes of a configuration or lock file, links followed; `None` if nothing stands there.
    pub(crate) fn read(&self, path: &str, limits: &Limits) -> Result<Option<Vec<u8>>, BundleError> {
        self.layout.resolve(path).map(|resolved| self.read_disk(&resolved, limits)).transpose()
    }

    /// The same for a file that need not be in the layout.
    pub(crate) fn read_disk(&self, path: &str, limits: &Limits) -> Result<Vec<u8>, BundleError> {
        let limit = limits.configuration_file_bytes;
        let disk = self.disk(path);
        let file = fs::File::open(&disk).map_err(BundleError::io("read", &disk))?;
        let mut bytes = Vec::new();
        file.take(limit.saturating_add(1)).read_to_end(&mut bytes).map_err(BundleError::io("read", &disk))?;
        if bytes.len() as u64 > limit {
            return Err(BundleError::TooLarge { what: format!("file `{path}`"), limit });
        }
        Ok(bytes)
    }
}

/// What an archive may not have although a build would only pass over it.
pub(crate) fn forbid(path: &str) -> Result<(), BundleError> {
    match fate(path) {
        Disposition::Keep | Disposition::Needless => Ok(()),
        Disposition::LeaveOut(why) | Disposition::Refuse(why) => {
            Err(BundleError::ForbiddenFile { path: path.to_owned(), why })
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file() -> Node {
        Node::File { executable: false, bytes: 1 }
    }

    fn link(target: &str) -> Node {
        Node::Link { target: target.to_owned() }
    }

    fn layout(entries: &[(&str, Node)]) -> Result<Layout, BundleError> {
        let mut layout = Layout::default();
        for (path, node) in entries {
            layout.insert(path, node.clone(), &Limits::default())?;
        }
        layout.check_links()?;
        Ok(layout)
    }

    #[test]
    fn a_link_must_lead_straight_to_something_inside() {
        for (target, reason) in [
            ("/etc/passwd", "bundle-link-escapes"),
            ("../../x", "bundle-link-escapes"),
            ("../..", "bundle-link-escapes"),
            ("../a/../../a/f", "bundle-link-escapes"),
            ("absent", "bundle-link-unresolved"),
            // `b` leads to the top, so `b/../x` would be outside although the words say otherwise.
            ("../b/../a/f", "bundle-link-unresolved"),
            ("self", "bundle-link-unresolved"),
        ] {
            let error = layout(&[("a/f", file()), ("b", link(".")), ("a/self", link(target))]).unwrap_err();
            assert_eq!(error.reason(), reason, "{target}");
        }
        let good = layout(&[("a/f", file()), ("a/deep/g", file()), ("a/l", link("f")), ("m", link("a/deep/../deep"))])
            .unwrap();
        assert_eq!(good.resolve("m/g").as_deref(), Some("a/deep/g"));
        assert_eq!(good.resolve("a/l").as_deref(), Some("a/f"));
        assert_eq!(good.files_in("a").collect::<Vec<_>>(), ["f", "l"]);
        assert!(good.is_folder("a/deep") && !good.is_folder("a/f"));
    }

    #[test]
    fn nothing_stands_twice_or_below_a_file_or_link() {
        let folder = || Node::Folder { named: true };
        for entries in [
            vec![("a", file()), ("a", file())],
            vec![("a", file()), ("a/b", file())],
            vec![("a/b", file()), ("a", file())],
            vec![("a/b", file()), ("a", link("x"))],
            vec![("a", folder()), ("a", folder())],
        ] {
            assert_eq!(layout(&entries).unwrap_err().reason(), "bundle-duplicate-entry", "{entries:?}");
        }
        let through = layout(&[("d/f", file()), ("l", link("d")), ("l/g", file())]).unwrap_err();
        assert_eq!(through.reason(), "bundle-link-escapes");
        assert!(layout(&[("a/b", file()), ("a", folder())]).is_ok());
    }
}
