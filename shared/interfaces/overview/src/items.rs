//! Cuts a plan into the items that are compared between workspaces.

use plangate_base::display::truncate;
use plangate_findings::{FindingRecord, code};
use plangate_redacted_plan::RedactedPlanView;

use crate::compare::UNKNOWN;
use crate::model::{Content, Invocation, Line, Mark, Overview, Row, Unreadable};
use crate::resource::Resource;
use crate::{group, resource};

const MAX_QUOTED_CHARS: usize = 110;

/// One part of an [`Overview`].
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(crate) enum Item {
    Note(String),
    Invocation(Invocation),
    Resource(Resource),
    Output(Line),
    Drift(Resource),
    Redactions(Vec<Unreadable>, Vec<String>),
    Deferred(String),
    Variable(Line),
    MovedBlock(String),
}

pub(crate) fn from_plan(plan: &RedactedPlanView<'_>, overview: &Overview, findings: &[FindingRecord]) -> Vec<Item> {
    // Every field is named, so that a new one cannot be missing from a grouped diff.
    let Overview {
        notes,
        invocations,
        outputs,
        deferred,
        variables,
        unreadable,
        redactions,
        moved_blocks,
        groups: _,
        drift: _,
        summary: _,
        counts: _,
        unknown: _,
        prediction_limits: _,
        refreshes: _,
        unlocks: _,
        unchecked: _,
        imports: _,
        moves: _,
        vanished: _,
    } = overview;

    let mut items = Vec::from_iter(notes.iter().cloned().map(Item::Note));
    items.extend(invocations.iter().cloned().map(Item::Invocation));
    items.extend(resource::all_planned(plan, findings).into_iter().map(Item::Resource));
    items.extend(outputs.iter().cloned().map(Item::Output));
    items.extend(plan.plan.drift.iter().map(resource::drifted).map(Item::Drift));
    items.extend((!redactions.is_empty()).then(|| Item::Redactions(unreadable.clone(), redactions.clone())));
    items.extend(deferred.iter().cloned().map(Item::Deferred));
    items.extend(variables.iter().cloned().map(Item::Variable));
    items.extend(moved_blocks.iter().cloned().map(Item::MovedBlock));
    items
}

/// The inverse of [`from_plan`], as far as the diff is concerned.
pub(crate) fn to_overview(items: Vec<Item>) -> Overview {
    let mut overview = Overview::default();
    let mut resources = Vec::new();
    for item in items {
        match item {
            Item::Note(text) => overview.notes.push(text),
            Item::Invocation(invocation) => overview.invocations.push(invocation),
            Item::Resource(resource) => resources.push(resource),
            Item::Output(line) => overview.outputs.push(line),
            Item::Drift(resource) => overview.drift.push(group::alone(resource)),
            Item::Redactions(values, reasons) => (overview.unreadable, overview.redactions) = (values, reasons),
            Item::Deferred(text) => overview.deferred.push(text),
            Item::Variable(line) => overview.variables.push(line),
            Item::MovedBlock(text) => overview.moved_blocks.push(text),
        }
    }
    Overview { groups: group::group(resources.into_iter()), ..overview }
}

impl Item {
    /// Identifies the item in a plan.
    pub(crate) fn name(&self) -> String {
        match self {
            Self::Resource(resource) => resource.member.address.clone(),
            Self::Drift(resource) => format!("drift of {}", resource.member.address),
            Self::Invocation(invocation) => invocation.title.clone(),
            Self::Output(line) => format!("output.{}", line.path),
            Self::Variable(line) => format!("var.{}", line.path),
            Self::Note(text) | Self::Deferred(text) | Self::MovedBlock(text) => text.clone(),
            Self::Redactions(..) => String::new(),
        }
    }

    /// Says what happens to the item, after its name. `None` if it only explains the changes, as a variable does.
    pub(crate) fn action(&self) -> Option<String> {
        Some(match self {
            Self::Resource(Resource { member, heading, .. }) => {
                member.origin.iter().fold(heading.phrase.clone(), |phrase, origin| format!("{origin} and {phrase}"))
            }
            Self::Invocation(_) => "will run".to_owned(),
            Self::Output(_) => "will change".to_owned(),
            Self::Deferred(_) => "is left to a later run".to_owned(),
            Self::Drift(_) => "was found".to_owned(),
            Self::Note(_) | Self::Redactions(..) | Self::Variable(_) | Self::MovedBlock(_) => return None,
        })
    }

    /// Names one of its lines.
    pub(crate) fn place(&self, line: &Line) -> String {
        match self {
            Self::Output(_) | Self::Variable(_) => self.name(),
            _ => format!("{}.{}", self.name(), line.path),
        }
    }

    pub(crate) fn lines(&self) -> Vec<&Line> {
        match self {
            Self::Resource(one) | Self::Drift(one) => one.member.identity.iter().chain(&one.lines).collect(),
            Self::Invocation(invocation) => invocation.lines.iter().collect(),
            Self::Output(line) | Self::Variable(line) => vec![line],
            _ => Vec::new(),
        }
    }

    pub(crate) fn lines_mut(&mut self) -> Vec<&mut Line> {
        match self {
            Self::Resource(one) | Self::Drift(one) => one.member.identity.iter_mut().chain(&mut one.lines).collect(),
            Self::Invocation(invocation) => invocation.lines.iter_mut().collect(),
            Self::Output(line) | Self::Variable(line) => vec![line],
            _ => Vec::new(),
        }
    }

    /// Drops what only tells one workspace's object from another's: unchanged identifiers, and the old id and ARN of a replacement.
    pub(crate) fn without_identity(mut self) -> Self {
        if let Self::Resource(resource) | Self::Drift(resource) = &mut self {
            resource.member.identity.retain(|line| line.mark != Mark::None);
            resource.unchanged = 0;
            for line in resource.lines.iter_mut().filter(|line| line.path == "id" || line.path == "arn") {
                if matches!(&line.content, Content::Change(_, after) if after == UNKNOWN) {
                    line.content = Content::Value(UNKNOWN.to_owned());
                }
            }
        }
        self
    }
}

/// Quotes a value or its change for a sentence. The diff has all of it.
pub(crate) fn quote(content: &Content) -> String {
    let quote = |text: &str| code(&truncate(text, MAX_QUOTED_CHARS));
    match content {
        Content::Value(value) => quote(value),
        Content::Change(before, after) => format!("{} → {}", quote(before), quote(after)),
        Content::Rows(rows) => {
            let changed = rows.iter().filter_map(|row| match row {
                Row::Text(mark @ (Mark::Add | Mark::Remove), text) => Some(format!("{}{}", mark.sign(), text.trim())),
                _ => None,
            });
            let changed = Vec::from_iter(changed).join(" ");
            if changed.is_empty() { "(several lines)".to_owned() } else { quote(&changed) }
        }
    }
}

/// Like [`quote`], and says whether a single value comes or goes.
pub(crate) fn quote_line(line: &Line) -> String {
    match (&line.content, line.mark) {
        (Content::Value(_), Mark::Remove) => format!("{} (removed)", quote(&line.content)),
        _ => quote(&line.content),
    }
}
