//! Folds the lines of a created, replaced or destroyed resource that have no value to read into one line that names them, and drops the empty ones.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::inert;
use plangate_findings::FindingRecord;
use plangate_plan::path::top;
use plangate_plan::value::Value;
use plangate_policy_checks::is_about_access;
use plangate_redacted_plan::{ResourceChange, Shown};

use crate::compare::{UNKNOWN, is_filler};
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

/// Drops the attributes that a new or destroyed object does not set, and returns their number.
pub(super) fn drop_filler(kept: &BTreeSet<String>, lines: &mut Vec<Line>) -> usize {
    let count = lines.len();
    lines.retain(|line| {
        // An element of a list and a key of a map are there on purpose.
        let is_in_block = line.path.rsplit_once('.').is_none_or(|(parent, _)| parent.ends_with(']'));
        let is_object = matches!(&line.content, Content::Value(value) if value == "{}");
        let is_unset = line.is_empty() && (!is_object || is_filler(&line.path, &Value::Object(Box::default())));
        is_kept(line, kept) || !(is_unset && is_in_block && !line.path.ends_with(']'))
    });
    count - lines.len()
}

/// Takes the results of the provider out of `lines`.
pub(super) fn take(resource: &ResourceChange<'_, Value<'_>>, kept: &BTreeSet<String>, lines: &mut Vec<Line>) -> Folded {
    // The configuration sets these, so they are no results of the provider.
    let configured = resource.attributes.iter().filter(|one| one.origin.is_some());
    let configured: BTreeSet<String> = configured.map(|one| inert(&one.path)).collect();
    let results = lines.extract_if(.., |line| {
        matches!(&line.content, Content::Value(value) if value == UNKNOWN)
            && !is_kept(line, kept)
            && !configured.contains(&line.path)
            && !is_about_access(&resource.kind, &line.path)
    });
    Folded { unknown: results.map(|line| line.path).collect(), ..Folded::default() }
}

/// Takes the lines out of a replacement that only follow from making a new object. What causes it, and what the configuration
/// changes, stays.
pub(super) fn take_side_effects(
    resource: &ResourceChange<'_, Value<'_>>,
    mut kept: BTreeSet<String>,
    lines: &mut Vec<Line>,
) -> Folded {
    let configured = resource.attributes.iter().filter(|one| one.origin.is_some());
    kept.extend(configured.map(|one| inert(top(&one.path))));

    let mut folded = Folded::default();
    for line in std::mem::take(lines) {
        let is_kept = is_kept(&line, &kept) || is_about_access(&resource.kind, &line.path);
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

/// The empty path is the whole resource.
fn is_kept(line: &Line, kept: &BTreeSet<String>) -> bool {
    kept.contains(top(&line.path)) || kept.contains("")
}

/// The attributes that keep all of their lines: those with a finding, the causes of a replacement, and hidden ones, of which an
/// outline can show empty parts.
pub(super) fn kept_attributes(resource: &ResourceChange<'_, Value<'_>>, found: &Found<'_>) -> BTreeSet<String> {
    let attributes = resource.attributes.iter();
    let hidden = attributes.filter(|one| one.before == Some(Shown::Sensitive) || one.after == Some(Shown::Sensitive));
    let with_finding = found.0.get(resource.address.as_ref()).into_iter().flatten().map(String::as_str);
    let causes = resource.details.replaced_by.iter().map(|cause| top(cause));
    hidden.map(|one| top(&one.path)).chain(with_finding).chain(causes).map(inert).collect()
}

impl Folded {
    /// The number of paths.
    pub(super) const fn count(&self) -> usize {
        self.unset.len() + self.unknown.len()
    }

    /// The line that names them: `known after apply: arn, id`.
    pub fn text(&self) -> Option<String> {
        let mut parts = Vec::new();
        for (label, paths) in [("not set (was false, 0 or empty)", &self.unset), ("known after apply", &self.unknown)] {
            if !paths.is_empty() {
                parts.push(format!("{label}: {}", paths.join(", ")));
            }
        }
        if parts.is_empty() { None } else { Some(parts.join("; ")) }
    }
}
