//! Describes applies that undo a change that was made outside the configuration.

use std::collections::BTreeSet;

use plangate_findings::{Severity, Text, text};
use plangate_plan::actions::Actions;
use plangate_plan::path::{self, PathStep};
use plangate_plan::value::Value;
use plangate_secrets::free_text::is_public;

use super::consequence::{Consequence, ConsequenceKind};
use super::not_found;
use crate::description::{APPLY, Description, OBJECT};
use crate::index::WorkspaceIndex;
use crate::object_name::name_resource;
use crate::sentence::{Sentence, say};
use crate::sides;
use crate::subject::{Resource, subject_key};

/// A longer value is left to the diff.
const MAX_VALUE_BYTES: usize = 60;

pub(super) fn describe<'v>(index: &WorkspaceIndex<'v, '_>) -> Vec<Consequence<'v>> {
    let consequences = index.plan.plan.drift.iter().filter_map(|drift| {
        let planned = index.resource(subject_key(drift)).filter(|one| !one.actions.is_no_op());
        let description = match (&drift.actions, planned) {
            (Actions::Delete, None) => not_found::describe(&drift.kind, false),
            (Actions::Delete, Some(one)) if one.actions == Actions::Create => not_found::describe(&drift.kind, true),
            _ => revert(&drift.with_placeholders(), planned?)?.with_severity(Severity::Medium),
        };
        let object = name_resource(planned.unwrap_or(drift));
        let description = description.name_object(&object);
        Some(Consequence {
            address: &drift.address,
            deposed: subject_key(drift).1,
            kind: ConsequenceKind::RevertedDrift,
            object,
            description,
            owner: None,
        })
    });
    consequences.collect()
}

fn revert(drift: &Resource<'_>, planned: &Resource<'_>) -> Option<Description> {
    if drift.actions == Actions::Delete || (planned.actions != Actions::Update && !planned.actions.replaces()) {
        return None;
    }

    let [current, next] = sides::of_projection(planned);
    let [former, found] = sides::of_projection(drift);
    let kept = planned.attributes.iter().filter(|one| one.keeps_value());
    let kept = BTreeSet::from_iter(kept.map(|one| one.path.as_str()));
    // In the stored plans of releases before 0.7, drift has every redacted attribute.
    let drifted = drift.attributes.iter().filter(|one| !one.keeps_value()).map(|one| one.path.as_str());
    let paths = Vec::from_iter(drifted.filter(|path| !kept.contains(path)));
    let repeats_tag = |path: &str| {
        path.starts_with("tags_all") && paths.iter().any(|other| other.starts_with("tags.") || *other == "tags")
    };
    let mut parts = Vec::new();
    for path in paths.iter().filter(|path| !repeats_tag(path)) {
        let sides = [&former, &found, &current, &next].map(|side| value_at(side, path).unwrap_or(&Value::Null));
        collect_overwritten(&mut (*path).to_owned(), sides, &mut parts);
    }

    let details = parts.iter().map(|(path, [_, _, current, next])| {
        // The engine does not print the elements that stay.
        let is_printed = || current.texts().all(|text| is_public(text) || next.texts().all(|other| other != text));
        match (short(current), short(next)) {
            (Some(current), Some(next)) if is_printed() => {
                say!("reverted-value", "{path} goes from {current} to {next}", path = Text::name(path), current, next)
            }
            _ => say!("overwritten", "{path} is overwritten", path = Text::name(path)),
        }
    });
    let details = Vec::from_iter(details);
    let has_third_value = parts
        .iter()
        .any(|(_, [former, _, _, next])| short(former).zip(short(next)).is_some_and(|(old, new)| old != new));
    let text = if has_third_value {
        Sentence::new(
            "overwrites-drift",
            &[&OBJECT],
            text!("{APPLY} overwrites an outside change to {OBJECT}", APPLY, OBJECT),
        )
    } else {
        Sentence::new(
            "reverts-drift",
            &[&OBJECT],
            text!("{APPLY} reverts an outside change to {OBJECT}", APPLY, OBJECT),
        )
    };
    (!details.is_empty()).then(|| Description { details, ..Description::graded(text, []) })
}

/// A value in the state, as the drift shows it now, as the planned change shows it now, and after the apply.
type Sides<'v, 'a> = [&'v Value<'a>; 4];

/// Finds the drifted parts that the apply changes. It can also change what only stands beside them.
fn collect_overwritten<'v, 'a>(path: &mut String, sides: Sides<'v, 'a>, parts: &mut Vec<(String, Sides<'v, 'a>)>) {
    let [former, found, current, next] = sides;
    // A value that the provider computes again is not reverted.
    if former == found || current == next || *next == Value::Unknown {
        return;
    }

    let is_map = |value: &Value<'_>| !value.fields().is_empty();
    let steps = if sides.iter().all(|side| matches!(side.elements(), [block] if is_map(block))) {
        vec![PathStep::Position(0)]
    } else if sides.into_iter().any(is_map) && sides.iter().all(|side| is_map(side) || side.is_empty()) {
        former.differing(found).into_iter().map(PathStep::Key).collect()
    } else {
        return parts.push((path.clone(), sides));
    };
    for step in steps {
        let children = sides.map(|side| side.child(step).unwrap_or(&Value::Null));
        path::descend(path, step, |path| collect_overwritten(path, children, parts));
    }
}

fn value_at<'v, 'a>(resource: &'v Value<'a>, path: &str) -> Option<&'v Value<'a>> {
    let steps = path::parse(path)?;
    Some(steps.iter().fold(resource, |value, step| {
        if value.is_unseen() { value } else { value.child(step.as_step()).unwrap_or(&Value::Null) }
    }))
}

fn short(value: &Value<'_>) -> Option<Text> {
    if value.is_empty() {
        return Some("unset".into());
    }
    let text = value.text().map_or_else(|| value.to_json(), str::to_owned);
    (!value.has_unseen() && text.len() <= MAX_VALUE_BYTES).then(|| Text::name(&text))
}
