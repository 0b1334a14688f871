//! The order between workspaces: a reader of outputs comes after their source.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::time::Timestamp;
use plangate_wire::Document;

use super::entries::{Entry, name_of};
use crate::format::age;

/// The ids in `reads`.
fn sources(workspace: &Document) -> BTreeSet<&str> {
    let reads = workspace.spec.get("reads").and_then(|reads| reads.as_array()).into_iter().flatten();
    reads.filter_map(|read| read.get("workspace")?.as_str()).collect()
}

/// All workspaces by layer and name. Those that read each other in a circle, and their readers, follow. Unconnected ones come last.
pub(super) fn entries(workspaces: &[Document], now: Timestamp) -> Vec<Entry> {
    let names: BTreeMap<&str, &str> = workspaces.iter().map(|one| (one.id.as_str(), name_of(one))).collect();
    let (mut readers, mut unplaced) = (BTreeMap::<&str, Vec<&str>>::new(), BTreeMap::new());
    for workspace in workspaces {
        let known: Vec<&str> = sources(workspace).into_iter().filter(|id| names.contains_key(id)).collect();
        known.iter().for_each(|source| readers.entry(source).or_default().push(&workspace.id));
        unplaced.insert(workspace.id.as_str(), known.len());
    }
    let mut layers = BTreeMap::new();
    let mut layer: Vec<&str> = unplaced.iter().filter(|(_, left)| **left == 0).map(|(id, _)| *id).collect();
    for number in 1..=workspaces.len() {
        for id in std::mem::take(&mut layer) {
            layers.insert(id, number);
            for reader in readers.get(id).into_iter().flatten() {
                let left = unplaced.entry(reader).and_modify(|left| *left -= 1).or_default();
                layer.extend((*left == 0).then_some(*reader));
            }
        }
    }
    let mut sorted: Vec<&Document> = workspaces.iter().collect();
    sorted.sort_by_cached_key(|one| {
        let is_unconnected = sources(one).is_empty() && !readers.contains_key(one.id.as_str());
        (is_unconnected, layers.get(one.id.as_str()).copied().unwrap_or(usize::MAX), name_of(one))
    });
    let entry = |workspace: &Document| {
        let id = workspace.id.as_str();
        let listed = |word: &str, ids: Vec<&str>| {
            let mut found: Vec<&str> = ids.into_iter().map(|id| names.get(id).copied().unwrap_or(id)).collect();
            found.sort_unstable();
            (!found.is_empty()).then(|| format!("{word} {}", found.join(", ")))
        };
        let last =
            workspace.status.as_ref().and_then(|status| status.last_run.as_ref()).map(|run| {
                format!("last run {} ago: {}", age(run.proposed_at.seconds_until(now)), run.status.in_words())
            });
        let parts = [
            listed("after", Vec::from_iter(sources(workspace))),
            listed("before", readers.get(id).cloned().unwrap_or_default()),
            (!layers.contains_key(id)).then(|| "in or behind a circle".to_owned()),
            Some(last.unwrap_or_else(|| "no run yet".to_owned())),
        ];
        let text = parts.into_iter().flatten().collect::<Vec<_>>().join("; ");
        Entry {
            name: name_of(workspace).to_owned(),
            state: "workspace",
            run: None,
            text,
            finding: None,
            next: Vec::new(),
            steps: Vec::new(),
        }
    };
    sorted.into_iter().map(entry).collect()
}
