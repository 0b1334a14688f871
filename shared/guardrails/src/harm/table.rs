//! Reads `aws.txt`, which explains its own notation.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::LazyLock;

use plangate_base::pattern::Pattern;

use crate::finding::Reason;
use crate::harm::direction::Direction;

/// The table. Its lines are part of the digest of the rule set.
pub(crate) const TABLE: &str = include_str!("aws.txt");

/// A kind of attribute, and its harmful direction.
pub(super) struct Entry {
    pub(super) reason: Reason,
    /// What people call it.
    pub(super) subject: &'static str,
    pub(super) direction: Direction,
    types: Vec<Pattern>,
    /// Whether a path begins at the top of the resource, and its names.
    paths: Vec<(bool, Vec<Pattern>)>,
}

/// The entries for a resource type, in the order of the table.
#[derive(Default)]
pub(crate) struct Entries {
    pub(super) all: Vec<&'static Entry>,
    /// Hundreds of patterns are matched only once for each path.
    by_path: RefCell<BTreeMap<Vec<String>, Vec<&'static Entry>>>,
}

impl Entries {
    /// Those about the value at `path`.
    pub(super) fn at(&self, path: &[&str]) -> Vec<&'static Entry> {
        let matching = || self.all.iter().copied().filter(|entry| entry.names(path)).collect();
        self.by_path.borrow_mut().entry(path.iter().map(ToString::to_string).collect()).or_insert_with(matching).clone()
    }
}

/// The entries for the types that were asked for.
#[derive(Default)]
pub(crate) struct Tables<'k>(BTreeMap<&'k str, Entries>);

impl<'k> Tables<'k> {
    pub(crate) fn of(&mut self, kind: &'k str) -> &Entries {
        static ENTRIES: LazyLock<Vec<Entry>> = LazyLock::new(|| parse().unwrap_or_default());
        let applies = |entry: &&Entry| {
            kind.strip_prefix("aws_").is_some_and(|kind| entry.types.iter().any(|one| one.matches(kind)))
        };
        self.0
            .entry(kind)
            .or_insert_with(|| Entries { all: ENTRIES.iter().filter(applies).collect(), ..Entries::default() })
    }
}

fn parse() -> Option<Vec<Entry>> {
    let patterns = |text: &str, separator| -> Vec<Pattern> { text.split(separator).flat_map(Pattern::new).collect() };
    let (mut entries, mut heading) = (Vec::new(), None);
    for line in TABLE.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let Some(line) = line.strip_prefix("  ") else {
            let (code, subject) = line.split_once(": ")?;
            heading = Some((Reason::of_code(code)?, subject));
            continue;
        };
        let ((reason, subject), mut columns) = (heading?, line.split(" | "));
        let (direction, types) = (Direction::parse(columns.next()?)?, patterns(columns.next()?, ' '));
        let paths = columns.flat_map(|paths| paths.split(' ')).map(|path| (path.starts_with('.'), patterns(path, '.')));
        entries.push(Entry { reason, subject, direction, types, paths: paths.collect() });
    }
    Some(entries)
}

impl Entry {
    /// Whether the entry is about the value at `path`.
    fn names(&self, path: &[&str]) -> bool {
        self.paths.iter().any(|(from_top, names)| {
            (names.len() == path.len() || !from_top && names.len() < path.len())
                && names.iter().rev().zip(path.iter().rev()).all(|(pattern, name)| pattern.matches(name))
        })
    }
}
