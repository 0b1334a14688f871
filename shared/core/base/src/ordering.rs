//! The order between the workspaces of one change.

use std::collections::{BTreeMap, BTreeSet};

/// Each workspace with those that come before it.
pub type Graph<K> = BTreeMap<K, BTreeSet<K>>;

/// Workspaces that each come after the next one, and the last after the first.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cycle<K>(pub Vec<K>);

impl<K> Cycle<K> {
    /// The refusal, with the names of the workspaces.
    pub fn refusal(&self, name: impl Fn(&K) -> String) -> String {
        let names: Vec<String> = self.0.iter().chain(self.0.first()).map(|one| format!("`{}`", name(one))).collect();
        format!("the workspaces have a dependency cycle: {}", names.join(" comes after "))
    }
}

/// The workspaces of a change, the earliest first, each with those of the change that it waits for. A workspace outside of the
/// change passes the order on: if `app` comes after `cluster` and that after `network`, `app` waits for `network` too.
///
/// # Errors
/// Workspaces of the change wait for each other.
pub fn ordered<'g, K: Ord>(
    graph: &'g Graph<K>,
    change: &BTreeSet<&'g K>,
) -> Result<Vec<(&'g K, BTreeSet<&'g K>)>, Cycle<&'g K>> {
    let mut open: BTreeMap<&K, BTreeSet<&K>> = change.iter().map(|one| (*one, nearest(graph, change, one))).collect();
    let mut sorted = Vec::new();
    // A walk in depth, without recursion, because a chain can be long.
    while let Some(first) = open.keys().next().copied() {
        let (mut path, mut on_path) = (vec![first], BTreeSet::from([first]));
        while let Some(last) = path.last().copied() {
            match open.get(last).into_iter().flatten().copied().find(|earlier| open.contains_key(earlier)) {
                Some(earlier) if !on_path.insert(earlier) => {
                    return Err(Cycle(path.into_iter().skip_while(|one| *one != earlier).collect()));
                }
                Some(earlier) => path.push(earlier),
                None => {
                    sorted.extend(open.remove_entry(last));
                    path.pop();
                }
            }
        }
    }
    Ok(sorted)
}

/// The workspaces of the change that come before `later`, without another one of the change between them.
fn nearest<'g, K: Ord>(graph: &'g Graph<K>, change: &BTreeSet<&K>, later: &'g K) -> BTreeSet<&'g K> {
    let (mut found, mut seen, mut open) = (BTreeSet::new(), BTreeSet::from([later]), vec![later]);
    while let Some(one) = open.pop() {
        for earlier in graph.get(one).into_iter().flatten().filter(|earlier| seen.insert(earlier)) {
            if change.contains(earlier) {
                found.insert(earlier);
            } else {
                open.push(earlier);
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    /// `ab` means that `a` comes after `b`.
    fn order(edges: &str, change: &str) -> Result<String, String> {
        let mut graph = Graph::<char>::new();
        for edge in edges.split(' ') {
            graph.entry(edge.chars().next().unwrap()).or_default().extend(edge.chars().skip(1));
        }
        let change: Vec<char> = change.chars().collect();
        let sorted = ordered(&graph, &change.iter().collect()).map_err(|cycle| cycle.refusal(ToString::to_string))?;
        let each = sorted.into_iter().map(|(one, earlier)| [one].into_iter().chain(earlier).collect::<String>());
        Ok(each.collect::<Vec<_>>().join(" "))
    }

    #[test]
    fn a_workspace_outside_of_the_change_passes_the_order_on() {
        assert_eq!(order("ab bc", "abc").unwrap(), "c bc ab");
        assert_eq!(order("ab bc", "acx").unwrap(), "c ac x");
    }

    #[test]
    fn a_cycle_is_named_if_the_change_has_two_of_its_workspaces() {
        let refusal = "the workspaces have a dependency cycle: `b` comes after `c` comes after `d` comes after `b`";
        assert_eq!(order("ab bc cd db", "abcd").unwrap_err(), refusal);
        assert_eq!(order("ab bc cd db", "ab").unwrap(), "b ab");
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            cases: 300, rng_seed: RngSeed::Fixed(45), failure_persistence: None, ..ProptestConfig::default()
        })]

        #[test]
        fn the_order_agrees_with_the_transitive_closure(
            edges in prop::collection::vec((0..9_usize, 0..9_usize), 0..14),
            change in prop::collection::btree_set(0..9_usize, 0..9),
        ) {
            let (mut graph, mut reaches) = (Graph::new(), [[false; 9]; 9]);
            for (later, earlier) in edges {
                graph.entry(later).or_default().insert(earlier);
                reaches[later][earlier] = true;
            }
            for (between, later, earlier) in (0..729).map(|n| (n / 81, n / 9 % 9, n % 9)) {
                reaches[later][earlier] |= reaches[later][between] && reaches[between][earlier];
            }
            let pairs = || change.iter().flat_map(|a| change.iter().map(move |b| (a, b))).filter(|(a, b)| a != b);
            let sorted = ordered(&graph, &change.iter().collect());
            prop_assert_eq!(sorted.is_err(), pairs().any(|(a, b)| reaches[*a][*b] && reaches[*b][*a]));
            if let Ok(sorted) = sorted {
                let place = |one| sorted.iter().position(|(other, _)| *other == one).unwrap();
                prop_assert_eq!(sorted.len(), change.len());
                prop_assert!(pairs().all(|(a, b)| !reaches[*a][*b] || place(a) > place(b)));
            }
        }
    }
}
