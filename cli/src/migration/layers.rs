//! The order in which workspaces can complete their adoptions.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ordering::{Graph, ordered};

/// The workspaces of `graph` by layers. Each reads only workspaces of earlier layers, except in the cycles.
#[derive(Debug, Default)]
pub(super) struct Layers {
    pub(super) layers: Vec<Vec<String>>,
    /// A message for each cycle.
    pub(super) cycles: Vec<String>,
}

impl Layers {
    pub(super) fn of(mut graph: Graph<String>) -> Self {
        let mut found = Self::default();
        let sorted = loop {
            let cycle = match ordered(&graph, &graph.keys().collect()) {
                Ok(sorted) => break sorted,
                Err(cycle) => cycle,
            };
            let (Some(reader), Some(source)) = (cycle.0.last(), cycle.0.first()) else { return found };
            let (reader, source) = ((*reader).clone(), (*source).clone());
            let refusal = cycle.refusal(|name| (*name).clone());
            found.cycles.push(format!(
                "{refusal}. One change cannot affect two workspaces in this cycle, and `{reader}` cannot be planned while its `reads` lists \
                 `{source}`, which has no outputs yet"
            ));
            if !graph.get_mut(&reader).is_some_and(|sources| sources.remove(&source)) {
                return found;
            }
        };
        let mut depths: BTreeMap<&String, usize> = BTreeMap::new();
        let mut layers: BTreeMap<usize, BTreeSet<&String>> = BTreeMap::new();
        for (name, earlier) in sorted {
            let depth = earlier.iter().filter_map(|one| depths.get(one)).max().map_or(0, |depth| depth + 1);
            depths.insert(name, depth);
            layers.entry(depth).or_default().insert(name);
        }
        found.layers = layers.into_values().map(|names| names.into_iter().cloned().collect()).collect();
        found
    }
}
