//! Orders the workspaces of a change. The worst case is measured: each comes after all before it, and half are outside of the change.

use std::collections::BTreeSet;
use std::time::Instant;

use plangate_base::ordering::{Graph, ordered};

use crate::Outcome;

/// The seconds in which a change of so many workspaces is ordered.
pub(crate) fn seconds(workspaces: usize) -> Outcome<f64> {
    let names: Vec<String> = (0..2 * workspaces).rev().map(|number| format!("workspace-{number:05}")).collect();
    let graph: Graph<&str> =
        (0..names.len()).map(|at| (names[at].as_str(), names[..at].iter().map(String::as_str).collect())).collect();
    let change: BTreeSet<&&str> = graph.keys().step_by(2).collect();
    let start = Instant::now();
    let sorted = ordered(&graph, &change).map_err(|cycle| cycle.refusal(ToString::to_string))?;
    let seconds = start.elapsed().as_secs_f64();
    println!("{} workspaces of {} are ordered in {seconds:.3} s", sorted.len(), names.len());
    Ok(seconds)
}
