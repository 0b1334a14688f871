//! Merges the lines that say what each plan changes. Every destruction is named or counted.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use plangate_base::display::count;

use super::MAX_NAMED_WORKSPACES;
use super::input::GroupInput;
use super::workspace_names::WorkspaceNames;
use crate::fact::Fact;
use crate::group::split;
use crate::what_changes::{MAX_LINES, to_fact};

/// One more counts the other destructions, and updates and additions have one each.
const MAX_DESTRUCTION_ROWS: usize = MAX_LINES - 3;
pub(super) const MAX_ROWS: usize = MAX_LINES + 1;

/// A line, and the sorted positions of the runs that have it.
type SharedLine = (String, Vec<usize>);

pub(super) fn merge(runs: &[GroupInput<'_>], names: &WorkspaceNames<'_>) -> Vec<Fact> {
    if let [first, others @ ..] = runs
        && others.iter().all(|other| other.judgement.what_changes == first.judgement.what_changes)
    {
        return first.judgement.what_changes.to_facts();
    }

    let [destructions, updates, additions] = [0, 1, 2].map(|number| distinct_lines(runs, number));
    let scoped = |(line, positions): &SharedLine| match positions.len() < runs.len() {
        true => format!("In {}: {line}", names.list(positions, MAX_NAMED_WORKSPACES)),
        false => line.clone(),
    };
    let most_common = |lines: &[SharedLine], what: &str| {
        let others: Vec<usize> = runs_after(lines, 1).into_iter().collect();
        let mut text = scoped(lines.first()?);
        if !others.is_empty() {
            text += &format!(" Other {what} in {}.", names.list(&others, MAX_NAMED_WORKSPACES));
        }
        Some(text)
    };

    // The removal of a part, such as a rule or a policy, reads as an update of its owner.
    let unsaid = &runs_after(&destructions, MAX_DESTRUCTION_ROWS) | &runs_after(&updates, 1);
    let mut rows: Vec<String> = destructions.iter().take(MAX_DESTRUCTION_ROWS).map(scoped).collect();
    rows.extend(count_destructions(runs, &unsaid));
    rows.extend(most_common(&updates, "updates"));
    rows.extend(most_common(&additions, "additions"));
    rows.iter().map(|row| to_fact(row)).collect()
}

/// Joins the lines of each run about one kind of change. That of the most workspaces comes first.
fn distinct_lines(runs: &[GroupInput<'_>], number: usize) -> Vec<SharedLine> {
    let lines = runs.iter().enumerate().filter_map(|(at, run)| Some((at, run.judgement.what_changes.0.get(number)?)));
    let mut equal = split(lines.filter(|(_, lines)| !lines.is_empty()).collect(), |&(_, lines)| lines);
    equal.sort_by_key(|same| Reverse(same.len()));
    equal
        .iter()
        .filter_map(|same| Some((same.first()?.1.join(" "), same.iter().map(|(at, _)| *at).collect())))
        .collect()
}

/// The runs whose line is not among the first `shown`.
fn runs_after(lines: &[SharedLine], shown: usize) -> BTreeSet<usize> {
    lines.iter().skip(shown).flat_map(|(_, positions)| positions).copied().collect()
}

/// `Destroys or replaces 3 resources in a, 1 in b.`
fn count_destructions(runs: &[GroupInput<'_>], positions: &BTreeSet<usize>) -> Option<String> {
    let mut all: Vec<_> = positions.iter().filter_map(|at| runs.get(*at)).filter(|run| run.destroyed > 0).collect();
    all.sort_by_key(|run| Reverse(run.destroyed));
    let (first, others) = all.split_first()?;

    let mut parts = vec![format!("{} in {}", count(first.destroyed, "resource"), first.workspace)];
    let mut others = others.iter();
    let named = others.by_ref().take(MAX_NAMED_WORKSPACES - 1);
    parts.extend(named.map(|run| format!("{} in {}", run.destroyed, run.workspace)));
    if let more @ 1.. = others.len() as u64 {
        let destroyed: u64 = others.map(|run| run.destroyed).sum();
        parts.push(format!("and {destroyed} in {}", count(more, "more workspace")));
    }
    Some(format!("Destroys or replaces {}.", parts.join(", ")))
}
