//! The files below the folders of a repository. Each folder is read once, however many patterns lead into it.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::rc::Rc;

use crate::analysis::definitions::file_names;
use crate::content::names::is_tool_data;
use crate::content::tree::Tree;

/// A part of a repository.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Area {
    pub(super) folder: String,
    /// The beginning of the names directly in the folder.
    pub(super) name_start: String,
    /// The most names of a path below the folder.
    pub(super) levels: usize,
    /// Whether it ends at a link that leads out of the repository.
    pub(super) stays_inside: bool,
}

/// It is valid as long as nothing changes on disk.
#[derive(Default)]
pub(crate) struct Listings {
    /// The sorted names in each folder.
    names: RefCell<BTreeMap<String, Rc<[String]>>>,
    /// The files of each area, sorted from their last letters, so that those with the same end are neighbours.
    files: RefCell<BTreeMap<Area, Rc<[String]>>>,
}

impl Listings {
    /// The files of an area with `end` as the suffix of their paths. Like the engines, it follows links.
    pub(super) fn files(&self, tree: &Tree, area: &Area, end: &str) -> Vec<String> {
        let mut known = self.files.borrow_mut();
        let files = known.entry(area.clone()).or_insert_with(|| {
            let mut found = Vec::new();
            self.walk(tree, area, &area.folder, &mut Vec::new(), &mut found);
            found.sort_by(|one, other| one.bytes().rev().cmp(other.bytes().rev()));
            found.into()
        });
        let first = files.partition_point(|file| file.bytes().rev().lt(end.bytes().rev()));
        files.iter().skip(first).take_while(|file| file.ends_with(end)).cloned().collect()
    }

    /// `around` are the real paths of the folders on the way, at which a circle of links ends.
    fn walk(&self, tree: &Tree, area: &Area, folder: &str, around: &mut Vec<PathBuf>, found: &mut Vec<String>) {
        if around.len() >= area.levels || area.stays_inside && tree.real(folder).is_none() {
            return;
        }
        let Ok(real) = fs::canonicalize(tree.disk(folder)) else { return };
        if around.contains(&real) {
            return;
        }
        let start = if around.is_empty() { area.name_start.as_str() } else { "" };
        let names = self.names(tree, folder);
        let first = names.partition_point(|name| name.as_str() < start);
        around.push(real);
        for name in names.iter().skip(first).take_while(|name| name.starts_with(start)) {
            let path = if folder.is_empty() { name.clone() } else { format!("{folder}/{name}") };
            match fs::metadata(tree.disk(&path)) {
                Ok(metadata) if metadata.is_dir() => self.walk(tree, area, &path, around, found),
                Ok(metadata) if metadata.is_file() => found.push(path),
                _ => {}
            }
        }
        around.pop();
    }

    fn names(&self, tree: &Tree, folder: &str) -> Rc<[String]> {
        let read = || file_names(&tree.disk(folder)).into_iter().filter(|name| !is_tool_data(name)).collect();
        Rc::clone(self.names.borrow_mut().entry(folder.to_owned()).or_insert_with(read))
    }
}
