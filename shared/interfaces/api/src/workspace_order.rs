//! The order between workspaces: a reader of outputs comes after their source.

use std::collections::{BTreeMap, BTreeSet};

use crate::Document;

impl Document {
    /// The name of a workspace.
    pub fn name(&self) -> &str {
        self.spec.get("name").and_then(|name| name.as_str()).unwrap_or(&self.id)
    }

    /// The ids in the `reads` of a workspace.
    pub fn sources(&self) -> BTreeSet<&str> {
        let reads = self.spec.get("reads").and_then(|reads| reads.as_array()).into_iter().flatten();
        reads.filter_map(|read| read.get("workspace")?.as_str()).collect()
    }
}

/// The order of some workspaces, by their ids. Sources that are not among them do not count.
#[derive(Debug)]
pub struct WorkspaceOrder<'a> {
    layers: BTreeMap<&'a str, usize>,
    readers: BTreeMap<&'a str, Vec<&'a str>>,
}

impl<'a> WorkspaceOrder<'a> {
    /// The order of these workspaces.
    pub fn of(workspaces: impl IntoIterator<Item = &'a Document>) -> Self {
        let workspaces: BTreeMap<&str, &Document> = workspaces.into_iter().map(|one| (one.id.as_str(), one)).collect();
        let (mut readers, mut unplaced) = (BTreeMap::<&str, Vec<&str>>::new(), BTreeMap::new());
        for (id, workspace) in &workspaces {
            let known: Vec<&str> = workspace.sources().into_iter().filter(|id| workspaces.contains_key(id)).collect();
            known.iter().for_each(|source| readers.entry(source).or_default().push(id));
            unplaced.insert(*id, known.len());
        }
        let mut layers = BTreeMap::new();
        let mut layer: Vec<&str> = unplaced.iter().filter(|(_, left)| **left == 0).map(|(id, _)| *id).collect();
        for number in 0..workspaces.len() {
            for id in std::mem::take(&mut layer) {
                layers.insert(id, number);
                for reader in readers.get(id).into_iter().flatten() {
                    let left = unplaced.entry(reader).and_modify(|left| *left -= 1).or_default();
                    layer.extend((*left == 0).then_some(*reader));
                }
            }
        }
        Self { layers, readers }
    }

    /// The layer of a workspace, from 0. `None` if it is in or behind a circle.
    pub fn layer(&self, id: &str) -> Option<usize> {
        self.layers.get(id).copied()
    }

    /// The workspaces that read this one.
    pub fn readers(&self, id: &str) -> &[&'a str] {
        self.readers.get(id).map_or(&[], Vec::as_slice)
    }
}
