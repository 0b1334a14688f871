//! The order of workspaces as a drawing: a band for each connected group, with a column for each layer.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_api::{Document, WorkspaceCondition, WorkspaceOrder};
use plangate_base::display::inert;
use plangate_records::run::wording::State;

use crate::console::words::Link;

/// The most workspaces that are drawn.
const DRAWN: usize = 300;
/// The size of a box and the distances of boxes, in pixels.
const WIDTH: usize = 208;
const HEIGHT: usize = 34;
const COLUMN: usize = WIDTH + 64;
const ROW: usize = HEIGHT + 10;
/// The most characters that fit into a box.
const LABEL: usize = 23;

#[derive(Template)]
#[template(path = "drawing.html")]
pub(super) struct Drawing {
    nodes: Vec<Node>,
    /// The path of each arrow.
    arrows: Vec<String>,
    width: usize,
    height: usize,
    /// The number of connected workspaces for which there is no room.
    left_out: usize,
}

impl HtmlSafe for Drawing {}

struct Node {
    link: Link,
    label: String,
    /// The name, the state and the sources, for people who do not see the drawing.
    description: String,
    class: &'static str,
    x: usize,
    y: usize,
}

impl Drawing {
    /// Draws the groups of `all` that contain one of `wanted`.
    pub(super) fn of(all: &[Document], wanted: &[&Document]) -> Self {
        let by_id: BTreeMap<&str, &Document> = all.iter().map(|one| (one.id.as_str(), one)).collect();
        let order = WorkspaceOrder::of(all);
        let mut drawing = Self { nodes: Vec::new(), arrows: Vec::new(), width: 0, height: 0, left_out: 0 };
        let mut seen = BTreeSet::new();
        for first in wanted {
            let group = connected(&first.id, &by_id, &order, &mut seen);
            if group.len() > 1 {
                drawing.add_band(group, &by_id, &order);
            }
        }
        drawing
    }

    fn add_band(&mut self, mut group: Vec<&Document>, by_id: &BTreeMap<&str, &Document>, order: &WorkspaceOrder<'_>) {
        // A group begins with the nearest neighbours of a workspace that was searched for.
        let room = DRAWN - self.nodes.len();
        self.left_out += group.len().saturating_sub(room);
        group.truncate(room);
        let behind_all = group.iter().filter_map(|one| order.layer(&one.id)).max().map_or(0, |last| last + 1);
        let mut columns: BTreeMap<usize, Vec<&Document>> = BTreeMap::new();
        for one in &group {
            columns.entry(order.layer(&one.id).unwrap_or(behind_all)).or_default().push(one);
        }
        let rows = columns.values().map(Vec::len).max().unwrap_or(0);
        let mut places: BTreeMap<&str, (usize, usize)> = BTreeMap::new();
        for (number, mut column) in columns.into_values().enumerate() {
            // Arrows cross less if readers are in the order of their sources.
            let highest_source = |one: &Document| one.sources().iter().filter_map(|id| Some(places.get(id)?.1)).min();
            column.sort_by_cached_key(|one| (highest_source(one), one.name()));
            let top = self.height + (rows - column.len()) * ROW / 2 + 2;
            for (row, one) in column.into_iter().enumerate() {
                let (x, y) = (number * COLUMN + 2, top + row * ROW);
                places.insert(&one.id, (x, y));
                self.nodes.push(node(one, by_id, x, y));
                self.width = self.width.max(x + WIDTH + 2);
            }
        }
        for one in &group {
            let ends =
                one.sources().into_iter().filter_map(|source| places.get(source).zip(places.get(one.id.as_str())));
            self.arrows.extend(ends.map(|(from, to)| arrow(*from, *to)));
        }
        self.height += if rows > 0 { rows * ROW + HEIGHT / 2 } else { 0 };
    }
}

/// The workspaces that are connected to `first` and were not seen yet, the nearest first.
fn connected<'a>(
    first: &'a str,
    by_id: &BTreeMap<&str, &'a Document>,
    order: &WorkspaceOrder<'a>,
    seen: &mut BTreeSet<&'a str>,
) -> Vec<&'a Document> {
    let (mut group, mut queue) = (Vec::new(), std::collections::VecDeque::from([first]));
    while let Some(id) = queue.pop_front() {
        if let Some(workspace) = by_id.get(id)
            && seen.insert(id)
        {
            group.push(*workspace);
            queue.extend(workspace.sources());
            queue.extend(order.readers(id));
        }
    }
    group
}

fn node(workspace: &Document, by_id: &BTreeMap<&str, &Document>, x: usize, y: usize) -> Node {
    let WorkspaceCondition { label, state, .. } = WorkspaceCondition::from_document(workspace);
    let class = match state {
        Some(State::Failed) => "bad",
        Some(State::Waiting) => "warn",
        Some(State::Running) => "busy",
        Some(State::Passed) => "good",
        None => "none",
    };
    let link = Link::workspace(&workspace.id, workspace.name());
    let sources: Vec<&str> = workspace.sources().into_iter().filter_map(|id| Some(by_id.get(id)?.name())).collect();
    let after = if sources.is_empty() { String::new() } else { format!(", after {}", inert(&sources.join(", "))) };
    Node { label: shortened(&link.text), description: format!("{}: {label}{after}", link.text), link, class, x, y }
}

/// Names often differ only at their end, so the middle goes.
fn shortened(name: &str) -> String {
    let letters: Vec<char> = name.chars().collect();
    if letters.len() <= LABEL {
        return name.to_owned();
    }
    let end = letters.iter().skip(letters.len() - LABEL / 2);
    letters.iter().take(LABEL / 2).chain(&['…']).chain(end).collect()
}

/// A curve from the right side of one box to the left side of another.
fn arrow((from_x, from_y): (usize, usize), (to_x, to_y): (usize, usize)) -> String {
    let (start, from_y, to_y) = (from_x + WIDTH, from_y + HEIGHT / 2, to_y + HEIGHT / 2);
    let bend = (COLUMN - WIDTH) / 2;
    format!("M{start} {from_y}C{} {from_y} {} {to_y} {to_x} {to_y}", start + bend, to_x.saturating_sub(bend))
}
