//! Builds one diff for each set of workspaces that share changes.

use std::cmp::Reverse;
use std::fmt;

use plangate_base::display::{count, list_some, truncate};
use plangate_catalog::summary::Importance;

use super::shared::{SharedItem, variants};
use super::workspace_names::WorkspaceNames;
use crate::compare::{DIFFERS, VARIOUS};
use crate::group::split;
use crate::items;
use crate::items::Item;
use crate::model::{Content, Effect, Line, Mark, Overview};
use crate::text::TextStyle;

const MAX_GIST_CHARS: usize = 200;
const MAX_NAMED_LOSSES: usize = 3;
const MAX_ADDRESS_CHARS: usize = 100;

/// The changes that exactly these workspaces have. All text is safe to print.
#[derive(Debug, Clone)]
pub struct DiffSection {
    /// For example `Same change in 20 workspaces: 2 resources`.
    pub title: String,
    /// The positions of its runs.
    pub runs: Vec<usize>,
    /// The names of all its workspaces. Empty if the title has the name.
    pub workspaces: String,
    /// The diff. It has no counts, because it is only a part of each plan.
    pub overview: Overview,
    /// The values that differ between its workspaces.
    pub tables: Vec<ValueTable>,
}

/// The values of one attribute.
#[derive(Debug, Clone)]
pub struct ValueTable {
    /// The address and the path.
    pub place: String,
    /// Whether the new values differ. Otherwise the diff has all that the apply sets, and the table can be folded.
    pub has_new_values: bool,
    /// The rarest value comes first.
    pub rows: Vec<ValueRow>,
}

/// A value, and where it occurs.
#[derive(Debug, Clone)]
pub struct ValueRow {
    /// The names of all workspaces with the value.
    pub workspaces: String,
    /// The value, or its change.
    pub value: String,
}

impl DiffSection {
    /// Writes the diff and the tables, without the title.
    pub fn text(&self, style: &TextStyle<'_>) -> String {
        self.text_with(style, |_| true)
    }

    /// Like [`Self::text`], with only some of the tables.
    pub fn text_with(&self, style: &TextStyle<'_>, is_shown: impl Fn(&ValueTable) -> bool) -> String {
        let mut text = if self.workspaces.is_empty() { String::new() } else { format!("# in {}\n", self.workspaces) };
        text += &self.overview.diff(style);
        text.extend(self.tables.iter().filter(|table| is_shown(table)).map(|table| format!("\n\n{table}")));
        text
    }
}

impl fmt::Display for ValueTable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "# {}", self.place)?;
        self.rows.iter().try_for_each(|row| write!(f, "\n  {} | {}", row.workspaces, row.value))
    }
}

/// The section of the most workspaces comes first.
pub(super) fn build(items: &[SharedItem], outliers: &[usize], names: &WorkspaceNames<'_>) -> Vec<DiffSection> {
    let by_workspaces = split(items.iter().collect(), |&item| &item.workspaces);
    let mut sections = Vec::from_iter(by_workspaces.iter().filter_map(|items| section(items, outliers, names)));
    sections.sort_by_key(|section| Reverse(section.runs.len()));
    sections
}

fn section(shared: &[&SharedItem], outliers: &[usize], names: &WorkspaceNames<'_>) -> Option<DiffSection> {
    let runs = shared.first()?.workspaces.clone();
    let mut tables = Vec::new();
    let overview =
        items::to_overview(shared.iter().map(|item| without_varying_values(item, names, &mut tables)).collect());

    let same = match tables.iter().map(|table| table.has_new_values).max() {
        _ if shared.iter().any(|item| item.is_uncompared) => "Similar change",
        Some(true) => "Similar change",
        // From another old value, the same new one can have another effect.
        Some(false) if runs.iter().any(|run| outliers.binary_search(run).is_ok()) => {
            "Same result from different old values"
        }
        _ => "Same change",
    };
    let (title, workspaces) = match runs.as_slice() {
        [only] if names.len() == 1 => (format!("Changes in {}", names.get(*only)), String::new()),
        [only] => (format!("Only in {}", names.get(*only)), String::new()),
        _ => (format!("{same} in {} workspaces", runs.len()), names.list(&runs, usize::MAX)),
    };
    // The summary of a single plan has said what changes.
    let is_counted = names.len() == 1 && !overview.groups.is_empty();
    let gist = if is_counted { count(changed_resources(&overview), "resource") } else { gist(&overview) };
    Some(DiffSection { title: format!("{title}: {gist}"), runs, workspaces, overview, tables })
}

/// Moves the values that differ from an item into `tables`.
fn without_varying_values(shared: &SharedItem, names: &WorkspaceNames<'_>, tables: &mut Vec<ValueTable>) -> Item {
    if shared.workspaces.len() == 1 {
        return shared.original.clone();
    }

    let mut item = shared.item.clone();
    let mut lines = item.lines_mut();
    for varying in shared.varying_lines() {
        let mut variants = variants(&varying.cells);
        variants.sort_by_key(|(_, workspaces)| workspaces.len());
        let rows = variants.into_iter().map(|(content, workspaces)| ValueRow {
            workspaces: names.list(&workspaces, usize::MAX),
            value: Line { content: content.clone(), ..varying.line.clone() }.short().unwrap_or_default(),
        });
        tables.push(ValueTable {
            place: shared.item.place(varying.line),
            has_new_values: varying.has_different_new_values(),
            rows: rows.collect(),
        });

        if let Some(line) = lines.get_mut(varying.position) {
            (line.mark, line.content) = match varying.shared_new_value() {
                Some(new) => (Mark::Change, Content::Change(VARIOUS.to_owned(), new.to_owned())),
                None => (line.mark, Content::Value(DIFFERS.to_owned())),
            };
        }
    }
    item
}

/// Names what changes, because a comment shows only the title of a folded diff. No other change displaces a destruction.
fn gist(overview: &Overview) -> String {
    let in_place = [Effect::Revise, Effect::Update];
    let named = overview.main_changes(&in_place);
    let resources = count(changed_resources(overview), "resource");

    let losses = [(Effect::Destroy, "destroys"), (Effect::Replace, "replaces")].into_iter();
    let losses: Vec<_> =
        losses.filter_map(|(effect, verb)| Some(format!("{verb} {}", list(overview, effect)?))).collect();
    if !losses.is_empty() {
        let total = (overview.groups.len() > 1).then_some(resources);
        let updates = named.map(|text| truncate(&text, MAX_GIST_CHARS));
        return total.into_iter().chain(losses).chain(updates).collect::<Vec<_>>().join("; ");
    }

    let text = match (overview.groups.as_slice(), named) {
        ([], _) => without_resources(overview),
        ([group], Some(changes)) if in_place.contains(&group.effect) => changes,
        ([group], _) => group.title(),
        ([first, ..], changes) => format!("{resources}, including {}", changes.unwrap_or_else(|| first.title())),
    };
    truncate(&text, MAX_GIST_CHARS)
}

/// Names the most important resources with an effect, and counts the others.
fn list(overview: &Overview, effect: Effect) -> Option<String> {
    let mut all: Vec<_> = overview.resources(effect).collect();
    all.sort_by_key(|(group, _)| {
        plangate_catalog::summary_rule(&group.kind).map_or(Importance::Normal, |(_, rule)| rule.importance)
    });
    let addresses = all.iter().map(|(_, member)| truncate(&member.address, MAX_ADDRESS_CHARS));
    (!all.is_empty()).then(|| list_some(addresses, MAX_NAMED_LOSSES))
}

/// Names what a diff has if no resource changes.
fn without_resources(overview: &Overview) -> String {
    let parts = [
        (overview.outputs.len(), "output"),
        (overview.invocations.len(), "action"),
        (overview.drift.len(), "outside change"),
        (overview.variables.len(), "variable"),
    ];
    let parts = parts.into_iter().filter(|(number, _)| *number > 0).map(|(number, noun)| count(number as u64, noun));
    parts.reduce(|first, next| format!("{first}, {next}")).unwrap_or_else(|| "notes only".to_owned())
}

/// A data source is no resource in any other count.
fn changed_resources(overview: &Overview) -> u64 {
    overview.groups.iter().filter(|group| group.effect != Effect::Read).map(|group| group.members.len() as u64).sum()
}
