//! Finds the items that are equal in several workspaces, apart from their values.

use std::cmp::Reverse;

use plangate_base::hashing::HashMap;

use super::input::GroupInput;
use crate::group::split;
use crate::items;
use crate::items::Item;
use crate::model::{Content, Line, Mark};

/// An item, and the workspaces that have it.
pub(super) struct SharedItem {
    /// The item of the first workspace, as its own diff has it.
    pub(super) original: Item,
    /// The same without its identity.
    pub(super) item: Item,
    /// Sorted positions of runs.
    pub(super) workspaces: Vec<usize>,
    /// Whether it gets a redacted or unknown value in any of them.
    pub(super) is_uncompared: bool,
    /// For each line of `item`, the value in each of the workspaces.
    columns: Vec<Vec<Content>>,
}

/// A line whose value is not the same in all workspaces.
pub(super) struct VaryingLine<'s> {
    pub(super) position: usize,
    pub(super) line: &'s Line,
    /// Each workspace with its value.
    pub(super) cells: Vec<(usize, &'s Content)>,
}

/// Compares the runs at these `positions`.
pub(super) fn collect(runs: &[GroupInput<'_>], positions: &[usize]) -> Vec<SharedItem> {
    let mut shared: Vec<SharedItem> = Vec::new();
    let mut by_shape = HashMap::<Item, usize>::default();

    for (workspace, run) in positions.iter().filter_map(|at| Some((*at, runs.get(*at)?))) {
        let Some((plan, overview)) = run.plan.as_deref().zip(run.overview) else { continue };
        let uncompared = run.uncompared_items();
        for original in items::from_plan(plan, overview, run.records) {
            let is_uncompared = uncompared.contains(&original.name());
            let mut shape = original.clone().without_identity();
            let values = Vec::from_iter(shape.lines_mut().into_iter().map(take_value));

            let index = *by_shape.entry(shape).or_insert(shared.len());
            // A plan can have the same item twice, such as an action that runs twice.
            if let Some(known) = shared.get_mut(index).filter(|known| known.workspaces.last() != Some(&workspace)) {
                known.workspaces.push(workspace);
                known.is_uncompared |= is_uncompared;
                known.columns.iter_mut().zip(values).for_each(|(column, value)| column.push(value));
            } else {
                let item = original.clone().without_identity();
                let columns = values.into_iter().map(|value| vec![value]).collect();
                shared.push(SharedItem { original, item, workspaces: vec![workspace], is_uncompared, columns });
            }
        }
    }
    shared
}

/// A text of several lines does not fit into a table, so it stays a part of the shape.
fn take_value(line: &mut Line) -> Content {
    let blank = Content::Value(String::new());
    if matches!(line.content, Content::Rows(_)) {
        return blank;
    }
    // An attribute that was unset in one workspace ends like one that had a value.
    if line.mark == Mark::Add && !line.path.ends_with(']') {
        line.mark = Mark::Change;
    }
    std::mem::replace(&mut line.content, blank)
}

impl SharedItem {
    pub(super) fn varying_lines(&self) -> impl Iterator<Item = VaryingLine<'_>> {
        let lines = self.item.lines().into_iter().zip(&self.columns).enumerate();
        lines.filter(|(_, (_, column))| column.iter().any(|value| Some(value) != column.first())).map(
            |(position, (line, column))| VaryingLine {
                position,
                line,
                cells: self.workspaces.iter().copied().zip(column).collect(),
            },
        )
    }
}

impl VaryingLine<'_> {
    /// Returns the value that all workspaces end with, if only the old ones differ.
    pub(super) fn shared_new_value(&self) -> Option<&str> {
        let mut values = self.cells.iter().map(|(_, value)| match value {
            Content::Change(_, after) | Content::Value(after) => Some(after.as_str()),
            Content::Rows(_) => None,
        });
        let first = values.next()??;
        values.all(|value| value == Some(first)).then_some(first)
    }

    /// Whether the workspaces get different values, and do not only have different ones now.
    pub(super) fn has_different_new_values(&self) -> bool {
        // Without an attribute, all end alike. Lists do not, if each loses another element.
        let loses_element = self.line.mark == Mark::Remove && self.line.path.ends_with(']');
        (loses_element || matches!(self.line.mark, Mark::Add | Mark::Change)) && self.shared_new_value().is_none()
    }
}

/// Returns each distinct value with its workspaces, the most common first.
pub(super) fn variants<'s>(cells: &[(usize, &'s Content)]) -> Vec<(&'s Content, Vec<usize>)> {
    let mut equal = split(cells.to_vec(), |&(_, value)| value);
    equal.sort_by_key(|same| Reverse(same.len()));
    equal
        .iter()
        .filter_map(|same| Some((same.first()?.1, same.iter().map(|(workspace, _)| *workspace).collect())))
        .collect()
}
