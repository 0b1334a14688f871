//! Folds the lines of a created, replaced or destroyed resource that have no value to read into one line that names them.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::inert;
use plangate_findings::FindingRecord;
use plangate_plan::path::top;
use plangate_plan::value::Value;
use plangate_policy_checks::is_about_access;
use plangate_redacted_plan::{ResourceChange, Shown};

use crate::compare::UNKNOWN;
use crate::model::{Content, Folded, Line, Mark};

/// The attributes that findings are about, by the address of their resource.
#[derive(Debug, Default)]
pub(super) struct Found<'f>(BTreeMap<&'f str, Vec<String>>);

impl<'f> Found<'f> {
    pub(super) fn of(findings: &'f [FindingRecord]) -> Self {
        let mut found = Self::default();
        for finding in findings {
            if let Some((address, attribute)) = finding.address.as_ref().zip(finding.attribute()) {
                found.0.entry(address).or_default().push(top(&attribute).to_owned());
            }
        }
        found
    }
}

/// Why a line is folded.
enum Fold {
    Empty,
    Unknown,
}

/// Takes the lines out of `lines` that are folded.
pub(super) fn take(resource: &ResourceChange<'_, Value<'_>>, found: &Found<'_>, lines: &mut Vec<Line>) -> Folded {
    let kept = kept_attributes(resource, found);
    // The configuration sets these, so they are no results of the provider.
    let configured = resource.attributes.iter().filter(|one| one.origin.is_some());
    let configured: BTreeSet<String> = configured.map(|one| inert(&one.path)).collect();
    let mut folded = Folded::default();
    for line in std::mem::take(lines) {
        match fold(&line, &resource.kind, &kept) {
            Some(Fold::Empty) => folded.empty.push(line.path),
            Some(Fold::Unknown) if !configured.contains(&line.path) => folded.unknown.push(line.path),
            Some(Fold::Unknown) | None => lines.push(line),
        }
    }
    folded
}

/// Takes the lines out of a replacement that only follow from making a new object. What causes it, and what the configuration
/// changes, stays.
pub(super) fn take_side_effects(
    resource: &ResourceChange<'_, Value<'_>>,
    found: &Found<'_>,
    lines: &mut Vec<Line>,
) -> Folded {
    let mut kept = kept_attributes(resource, found);
    kept.extend(resource.details.replaced_by.iter().map(|cause| inert(top(cause))));
    let configured = resource.attributes.iter().filter(|one| one.origin.is_some());
    kept.extend(configured.map(|one| inert(top(&one.path))));

    let mut folded = Folded::default();
    for line in std::mem::take(lines) {
        let is_kept =
            kept.contains(top(&line.path)) || kept.contains("") || is_about_access(&resource.kind, &line.path);
        // A provider stores these for what is not set. A key that a map loses is a change.
        let is_unset = |old: &str| {
            line.mark == Mark::Remove
                && top(&line.path) == line.path
                && (line.is_empty() || matches!(old, "false" | "0"))
        };
        match &line.content {
            _ if is_kept => lines.push(line),
            Content::Change(_, new) | Content::Value(new) if new == UNKNOWN => folded.unknown.push(line.path),
            Content::Value(old) if is_unset(old) => folded.unset.push(line.path),
            _ => lines.push(line),
        }
    }
    folded
}

/// Whether a line is folded. `false` and `0` are values, and so is the text `"[]"`, which has quotes.
fn fold(line: &Line, kind: &str, kept: &BTreeSet<String>) -> Option<Fold> {
    // The empty path is the whole resource.
    if kept.contains(top(&line.path)) || kept.contains("") {
        return None;
    }
    match &line.content {
        _ if line.is_empty() => Some(Fold::Empty),
        Content::Value(value) if value == UNKNOWN && !is_about_access(kind, &line.path) => Some(Fold::Unknown),
        _ => None,
    }
}

/// The attributes that keep all of their lines: those with a finding, and hidden ones, of which an outline can show empty parts.
fn kept_attributes(resource: &ResourceChange<'_, Value<'_>>, found: &Found<'_>) -> BTreeSet<String> {
    let attributes = resource.attributes.iter();
    let hidden = attributes.filter(|one| one.before == Some(Shown::Sensitive) || one.after == Some(Shown::Sensitive));
    let with_finding = found.0.get(resource.address.as_ref()).into_iter().flatten().map(String::as_str);
    hidden.map(|one| top(&one.path)).chain(with_finding).map(inert).collect()
}

impl Folded {
    /// The number of paths.
    pub(super) const fn count(&self) -> usize {
        self.empty.len() + self.unset.len() + self.unknown.len()
    }

    /// The line that names them: `empty: replica, tags; known after apply: arn, id`.
    pub fn text(&self) -> Option<String> {
        let mut parts = Vec::new();
        for (label, paths) in [
            ("empty", &self.empty),
            ("not set (was false, 0 or empty)", &self.unset),
            ("known after apply", &self.unknown),
        ] {
            if !paths.is_empty() {
                parts.push(format!("{label}: {}", paths.join(", ")));
            }
        }
        if parts.is_empty() { None } else { Some(parts.join("; ")) }
    }
}
