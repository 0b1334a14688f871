//! The change of one resource.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::inert;
use plangate_base::hashing::HashSet;
use plangate_base::parallel;
use plangate_base::words::has_part;
use plangate_catalog::plan_needs;
use plangate_findings::FindingRecord;
use plangate_plan::actions::Actions;
use plangate_plan::display::inline;
use plangate_plan::path::top;
use plangate_plan::value::Value;
use plangate_policy_checks::policy_preview::PolicyPreview;
use plangate_policy_checks::revisions::reads_as_revision;
use plangate_redacted_plan::{Attribute, Origin, Proof, RedactedPlanView, ResourceChange, Shown};

use crate::compare::{Filler, UNKNOWN, borrow, is_below};
use crate::filled_in::without_defaults;
use crate::fold::Found;
use crate::heading::{ActionWording, action, because, origin};
use crate::model::{Content, Effect, Folded, Line, Loss, Mark, Member};
use crate::{compare, fold, hidden, losses, replacement};

/// The attributes that identify an object to people.
const IDENTIFYING: [&str; 4] = ["arn", "id", "name", "tags.Name"];

/// What resources of one group have in common, besides their lines.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Heading {
    pub(super) effect: Effect,
    pub(super) mark: &'static str,
    pub(super) kind: String,
    pub(super) phrase: String,
    pub(super) reason: Option<String>,
    pub(super) causes: Vec<String>,
    pub(super) folded: Folded,
}

/// A resource with its lines.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub(super) struct Resource {
    pub(super) heading: Heading,
    pub(super) member: Member,
    pub(super) lines: Vec<Line>,
    pub(super) unchanged: usize,
}

/// The resources that a plan changes. What a finding is about has a line of its own.
pub(super) fn all_planned(plan: &RedactedPlanView<'_>, findings: &[FindingRecord]) -> Vec<Resource> {
    some_planned(plan, findings, |_| true)
}

pub(super) fn some_planned(
    plan: &RedactedPlanView<'_>,
    findings: &[FindingRecord],
    is_wanted: impl Fn(&ResourceChange<'_, Value<'_>>) -> bool,
) -> Vec<Resource> {
    let found = Found::of(findings);
    let resources = Vec::from_iter(plan.resources.iter().zip(losses::of(plan)).filter(|(one, _)| is_wanted(one)));
    parallel::map(&resources, |(resource, loss)| planned(resource, loss.as_ref(), &found))
}

fn planned(resource: &ResourceChange<'_, Value<'_>>, loss: Option<&Loss>, found: &Found<'_>) -> Resource {
    let mut one = with_values(resource, found);
    // The cause of a replacement stays first.
    let position = if one.heading.effect == Effect::Destroy { 0 } else { one.lines.len() };
    one.lines.splice(position..position, loss.into_iter().flat_map(Loss::lines));
    one
}

fn with_values(resource: &ResourceChange<'_, Value<'_>>, found: &Found<'_>) -> Resource {
    let causes = &resource.details.replaced_by;
    let kept = fold::kept_attributes(resource, found);
    let mut one = read(resource, &without_defaults(resource), |attributes, lines| {
        let unchanged = by_element(attributes, |name| kept.contains(&inert(name)), lines);
        // An update must show what it is for, even if that is only another form of nothing.
        if lines.is_empty() { by_element(attributes, |_| true, lines) } else { unchanged }
    });
    if !matches!(resource.actions, Actions::DeleteThenCreate | Actions::CreateThenDelete) {
        replacement::mark_causes(&mut one.lines, causes);
        if matches!(one.heading.effect, Effect::Create | Effect::Destroy) {
            one.unchanged += fold::drop_filler(&kept, &mut one.lines);
            one.heading.folded = fold::take(resource, &kept, &mut one.lines);
        }
        return one;
    }
    one.lines = replacement::cause_first(&one.lines, causes);
    let old_id = old_id(&one);
    one.heading.folded = fold::take_side_effects(resource, kept, &mut one.lines);
    if reads_as_revision(resource) {
        one.heading = as_revision(one.heading, resource);
    } else {
        one.member.identity.extend(old_id.filter(|id| one.heading.folded.unknown.contains(&id.path)));
        replacement::mark_causes(&mut one.lines, causes);
    }
    one
}

/// Tells which object a replacement destroys, unless its name does.
fn old_id(resource: &Resource) -> Option<Line> {
    let Content::Change(old, _) = &resource.lines.iter().find(|line| line.path == "id")?.content else { return None };
    let id = Line { remark: Some("of the old object".to_owned()), ..Line::value(Mark::None, "id", old) };
    resource.member.identity.iter().all(|known| known.content != id.content).then_some(id)
}

/// A resource that was changed outside. The projection has only its changed parts, which make no whole elements.
pub(super) fn drifted(resource: &ResourceChange<'_, Value<'_>>) -> Resource {
    let mut drifted = read(resource, &resource.with_placeholders().attributes, |attributes, lines| {
        by_path(attributes, Filler::Shown, lines)
    });
    if resource.actions == Actions::Delete && plan_needs().may_hide_denial(&resource.kind) {
        drifted.heading.reason = Some("not found: it was deleted, or plans are not allowed to read it".to_owned());
    }
    drifted
}

/// The heading of a replacement that is a new revision. No attribute of it can change in place, so that is no reason to give.
fn as_revision(heading: Heading, resource: &ResourceChange<'_, Value<'_>>) -> Heading {
    let is_edit = resource.details.reason.as_deref() == Some("replace_because_cannot_update");
    let reason = if is_edit { None } else { heading.reason };
    Heading {
        effect: Effect::Revise,
        mark: "~",
        phrase: "will be replaced by a new revision".to_owned(),
        reason,
        ..heading
    }
}

/// `comparison` adds the lines of attributes, and returns how many of them have none.
fn read(
    resource: &ResourceChange<'_, Value<'_>>,
    attributes: &[Attribute<Value<'_>>],
    comparison: impl Fn(&[Attribute<Value<'_>>], &mut Vec<Line>) -> usize,
) -> Resource {
    let details = &resource.details;
    let ActionWording { effect, mark, mut phrase } = action(&resource.actions);
    if let Some(key) = &details.deposed {
        // The address is that of the object in use, which stays.
        phrase = format!("(leftover {} of an interrupted replacement, not the object in use) {phrase}", inert(key));
    }
    let mut lines = Vec::new();
    let unchanged =
        if resource.actions.is_no_op() { 0 } else { comparison(&with_policy_previews(attributes), &mut lines) };
    drop_repeated_tags(&mut lines);
    name_origins(attributes, &mut lines);
    mark_expected(attributes, &mut lines);
    let mut identity = unchanged_identity(resource);
    if matches!(effect, Effect::Destroy | Effect::Forget) {
        let identifies = |line: &Line| IDENTIFYING.contains(&line.path.as_str()) && !line.is_empty();
        let (names, others) = lines.into_iter().partition(identifies);
        identity.extend::<Vec<Line>>(names);
        lines = others;
    }
    let reason = details.reason.as_deref().map(|reason| because(reason, &details.replaced_by));
    let causes = details.replaced_by.iter().map(|path| inert(path)).collect();
    Resource {
        heading: Heading {
            effect,
            mark,
            kind: inert(&resource.kind),
            phrase,
            reason,
            causes,
            folded: Folded::default(),
        },
        member: Member { address: inert(&resource.address), origin: origin(details), identity, lines: Vec::new() },
        lines,
        unchanged,
    }
}

/// Shows what is known of policies from `jsonencode`, in place of `(known after apply)`.
fn with_policy_previews<'r, 'a>(attributes: &'r [Attribute<Value<'a>>]) -> Cow<'r, [Attribute<Value<'a>>]> {
    let mut shown = Cow::Borrowed(attributes);
    for (index, attribute) in attributes.iter().enumerate() {
        let Some(PolicyPreview { text, .. }) = PolicyPreview::from_attribute(attribute) else { continue };
        // A placeholder must not read as unchanged because the current policy has the same words.
        let is_ambiguous =
            matches!(&attribute.before, Some(Shown::Known(old)) if old.texts().any(|old| old.contains("(known after")));
        if !is_ambiguous && let Some(attribute) = shown.to_mut().get_mut(index) {
            attribute.after = Some(Shown::Known(Value::String(text.into())));
        }
    }
    shown
}

/// Adds to an unknown value the resources from which it comes: `role = (known after apply) (aws_iam_role.task.arn)`.
fn name_origins(attributes: &[Attribute<Value<'_>>], lines: &mut [Line]) {
    let origins: BTreeMap<String, &Origin> =
        attributes.iter().filter_map(|one| Some((inert(&one.path), one.origin.as_deref()?))).collect();
    for line in lines.iter_mut().filter(|line| line.remark.is_none()) {
        let Some(origin) = origins.get(&line.path) else { continue };
        let names: Vec<String> =
            origin.referred.all().iter().map(|one| format!("{}.{}", one.address, one.attribute)).collect();
        if !names.is_empty() {
            let how = if origin.proof == Proof::Alone { "" } else { "made from " };
            line.remark = Some(format!("{how}{}", inert(&names.join(", "))));
        }
    }
}

/// Tells predictions from planned values. One that changes nothing gets a line too, because the plan does not promise that.
fn mark_expected(attributes: &[Attribute<Value<'_>>], lines: &mut Vec<Line>) {
    let names = BTreeSet::from_iter(attributes.iter().filter(|one| one.is_expected()).map(|one| inert(one.name())));
    let is_heading = |line: &Line| matches!(&line.content, Content::Value(text) if text == hidden::PARTLY);
    for name in names {
        if !lines.iter().any(|line| top(&line.path) == name) {
            lines.push(Line {
                remark: Some("expected to stay the same".to_owned()),
                ..Line::value(Mark::Change, &name, UNKNOWN)
            });
            continue;
        }

        // One line says both, if the whole value follows its heading.
        let heading = lines
            .windows(2)
            .position(|pair| matches!(pair, [one, next] if one.path == name && next.path == name && is_heading(one)));
        let words = match heading.map(|position| lines.remove(position)) {
            Some(_) => "expected, partly sensitive",
            None => "expected",
        };
        for line in lines.iter_mut().filter(|line| top(&line.path) == name) {
            line.remark =
                Some(line.remark.take().map_or_else(|| words.to_owned(), |remark| format!("{words}, {remark}")));
        }
    }
}

/// Leaves filler out, unless an attribute that `needs_line` has nothing else.
fn by_element(attributes: &[Attribute<Value<'_>>], needs_line: impl Fn(&str) -> bool, lines: &mut Vec<Line>) -> usize {
    let mut unchanged = 0;
    for parts in attributes.chunk_by(|one, next| top(&one.path) == top(&next.path)) {
        let count = lines.len();
        let without_line = of_attribute(parts, Filler::Omitted, lines);
        let lacks_line = lines.len() == count && parts.iter().any(|one| !one.stays() && needs_line(one.name()));
        unchanged += if lacks_line { of_attribute(parts, Filler::Shown, lines) } else { without_line };
    }
    unchanged
}

/// Compares the parts of a split attribute as one value if its elements move, and everything else path by path.
fn of_attribute(parts: &[Attribute<Value<'_>>], filler: Filler, lines: &mut Vec<Line>) -> usize {
    // An outline belongs to its path, and a joined value would lose what can be read of it.
    let has_text = parts.iter().filter_map(|part| part.outline.as_ref()).any(|outline| outline.is_partly_readable());
    let has_both_sides = parts.iter().any(|one| one.before.is_some()) && parts.iter().any(|one| one.after.is_some());
    let whole = if parts.len() > 1 && has_both_sides && !has_text { compare::joined(parts) } else { None };
    match whole.filter(|(before, after)| !compare::keeps_positions(before, after)) {
        Some((before, after)) => {
            compare::change("", &before, &after, filler, lines);
            0
        }
        None => by_path(parts, filler, lines),
    }
}

fn by_path(attributes: &[Attribute<Value<'_>>], filler: Filler, lines: &mut Vec<Line>) -> usize {
    let mut unchanged = 0;
    let mut attributes = attributes.iter().peekable();
    while let Some(attribute) = attributes.next() {
        let path = if attribute.path.is_empty() { "(the whole resource)" } else { &attribute.path };
        let before = attribute.before.as_ref().map(borrow);
        let after = attribute.after.as_ref().map(borrow);
        let count = lines.len();
        if before.is_none() && after == Some(Shown::Unknown) {
            // The parts of the value before have paths of their own, because some of them are hidden.
            let mut parts = 0;
            while attributes.next_if(|part| is_former_part(part, &attribute.path)).is_some() {
                parts += 1;
            }
            if parts > 0 {
                let change = Content::Change("(partly sensitive)".to_owned(), UNKNOWN.to_owned());
                lines.push(Line::new(Mark::Change, path, change));
            }
        }
        if lines.len() == count {
            match &attribute.outline {
                Some(outline) => hidden::attribute(path, outline, lines),
                None => compare::attribute(path, before, after, filler, lines),
            }
        }
        unchanged += usize::from(lines.len() == count);
    }
    unchanged
}

/// Leaves out the lines of `tags_all` that `tags` has, too. What remains comes from the provider's `default_tags`.
fn drop_repeated_tags(lines: &mut Vec<Line>) {
    let has_all = |line: &Line| has_part(&line.path, &["tags_all"]);
    if !lines.iter().any(has_all) {
        return;
    }
    let tags: HashSet<Line> = lines.iter().filter(|line| has_part(&line.path, &["tags"])).cloned().collect();
    lines.retain(|line| {
        if !has_all(line) {
            return true;
        }
        let Some((owner, key)) = line.path.split_once("tags_all") else { return true };
        // A map of the user's, such as the variables of a function, can have both keys.
        let is_attribute = (owner.is_empty() || owner.ends_with("].")) && is_below(key);
        !(is_attribute && tags.contains(&Line { path: format!("{owner}tags{key}"), ..line.clone() }))
    });
}

/// Whether an attribute is a part of the value that `path` had before the change, and is gone.
fn is_former_part(attribute: &Attribute<Value<'_>>, path: &str) -> bool {
    let below = attribute.path.strip_prefix(path).is_some_and(|rest| !rest.is_empty() && is_below(rest));
    below && attribute.after.is_none()
}

/// The attributes that identify an object and stay as they are.
fn unchanged_identity(resource: &ResourceChange<'_, Value<'_>>) -> Vec<Line> {
    let mut lines = Vec::new();
    for attribute in &resource.attributes {
        let (before, after) = (attribute.before.as_ref().map(borrow), attribute.after.as_ref().map(borrow));
        // An import has no value before.
        let stays = before == after || (before.is_none() && resource.actions.is_no_op());
        if !stays {
            continue;
        }
        let Some(Shown::Known(value)) = after else { continue };
        let named = match attribute.path.as_str() {
            "tags" => value.field("Name").map(|name| ("tags.Name", name)),
            path => IDENTIFYING.iter().find(|name| **name == path).map(|name| (*name, value)),
        };
        if let Some((name, value)) = named.filter(|(_, value)| **value != Value::Null) {
            lines.push(Line::value(Mark::None, name, inline(value)));
        }
    }
    lines
}
