//! One thing that happens to an existing object, and how several are said together.

use plangate_base::display::{count, list_some};
use plangate_plan::network::Traffic;

use crate::group::split;
use crate::nouns::counted;

pub(super) const MAX_ITEMS: usize = 2;

/// What is said first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Priority {
    /// Its resource has a critical or high finding.
    Severe,
    /// It changes what describes the type.
    Main,
    #[default]
    Normal,
    /// A tag, an order, or a value that is not known yet.
    Minor,
}

/// What a security group allows for one peer.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Flow {
    pub(super) is_outgoing: bool,
    /// In words.
    pub(super) peer: String,
    pub(super) traffic: Traffic,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) enum Edit {
    /// "`timeout` 3 → 30", or without an old value "sets `timeout` to 30".
    Value {
        label: String,
        old: Option<String>,
        new: String,
    },
    /// "adds `a`, `b` to `aliases`". The `end` has its space.
    Item {
        start: String,
        item: String,
        end: String,
    },
    /// "adds ingress from `lb` on port 80, port 443".
    Traffic {
        start: String,
        item: String,
        is_added: bool,
        flow: Flow,
    },
    /// "adds 2 listeners (port 80, port 443)".
    Part {
        verb: &'static str,
        noun: String,
        description: Option<String>,
    },
    Other(String),
}

pub(super) type Edits = Vec<(Priority, Edit)>;

impl Edit {
    /// Equal for edits of different objects that do the same with other values.
    pub(super) fn shape(&self) -> (&str, &str) {
        match self {
            Self::Value { label, .. } => ("→", label),
            Self::Item { start, item, .. } | Self::Traffic { start, item, .. } => (start, item),
            Self::Part { verb, noun, .. } => (verb, noun),
            Self::Other(text) => (text, ""),
        }
    }

    /// What is true of this edit and of another with the same shape.
    pub(super) fn in_common_with(self, other: &Self) -> Self {
        match (self, other) {
            (same, _) if same == *other => same,
            (Self::Value { label, new, .. }, Self::Value { new: theirs, .. }) if new == *theirs => {
                Self::Value { label, old: None, new }
            }
            (Self::Value { label, .. }, _) => Self::Other(format!("{label} changes (values differ)")),
            (Self::Item { start, item, .. }, _) => Self::Item { start, item, end: String::new() },
            (Self::Part { verb, noun, .. }, _) => Self::Part { verb, noun, description: None },
            (general, _) => general,
        }
    }
}

/// Writes the first `max` kinds of edit, and counts the others.
pub(super) fn in_words(edits: &Edits, max: usize) -> String {
    let mut sorted: Vec<_> = edits.iter().collect();
    sorted.sort_by_key(|(priority, _)| *priority);
    let kinds = split(sorted.into_iter().map(|(_, edit)| edit).collect(), |&edit| match edit {
        Edit::Item { start, end, .. } => Ok((start.as_str(), end.as_str())),
        Edit::Traffic { start, .. } => Ok((start.as_str(), "")),
        Edit::Part { .. } => Ok(edit.shape()),
        _ => Err(edit),
    });

    let mut phrases: Vec<String> = kinds.iter().take(max).filter_map(|same| phrase(same)).collect();
    let omitted: usize = kinds.iter().skip(max).map(Vec::len).sum();
    phrases.extend((omitted > 0).then(|| count(omitted as u64, "more change")));
    phrases.join("; ")
}

fn phrase(same: &[&Edit]) -> Option<String> {
    let items = same.iter().filter_map(|edit| match edit {
        Edit::Item { item, .. } | Edit::Traffic { item, .. } => Some(item),
        Edit::Part { description, .. } => description.as_ref(),
        _ => None,
    });
    let items = list_some(split(items.collect(), |&item| item).iter().filter_map(|equal| equal.first()), MAX_ITEMS);

    Some(match same.first()? {
        Edit::Value { label, old: Some(old), new } => format!("{label} {old} → {new}"),
        Edit::Value { label, old: None, new } => format!("sets {label} to {new}"),
        Edit::Item { start, end, .. } => format!("{start} {items}{end}").trim_start().to_owned(),
        Edit::Traffic { start, .. } => format!("{start} {items}"),
        Edit::Part { verb, noun, .. } if items.is_empty() => format!("{verb} {}", counted(same.len(), noun)),
        Edit::Part { verb, noun, .. } => format!("{verb} {} ({items})", counted(same.len(), noun)),
        Edit::Other(text) => text.clone(),
    })
}
