//! What there is to say about one resource: its edits, or what describes it.

use plangate_base::display::list_some;
use plangate_findings::code;
use plangate_plan::clauses::values::values_at;
use plangate_plan::network::ListKind;
use plangate_plan::path::top;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, Shown};

use super::changes::{Changed, Changes, Verb, is_document};
use super::edit::{Edit, Edits, Priority, in_words};
use super::values::{short, sides};
use super::{comparison, statements, traffic};
use crate::filled_in::{CONTAINERS, without_defaults};
use crate::nouns;

const MAX_DESCRIBING_EDITS: usize = 4;
const MAX_DESCRIBING_VALUES: usize = 2;
const MAX_CAUSES: usize = 2;
/// What a line has room for after the name.
const MAX_REPLACEMENT_CHARS: usize = 135;

/// The edits of an update or a replacement, without what only follows another change or is computed anew.
pub(super) fn edits(changed: Changed<'_>, changes: &Changes<'_>) -> Edits {
    let Changed { planned, shown, entry, .. } = changed;
    let rules = traffic::edits(changed, changes, traffic::VERBS);
    let has_rules = rules.is_some();
    let mut edits = normal(rules.unwrap_or_default());
    // `tags_all` has the tags that AWS gets.
    let has_all_tags = shown
        .attributes
        .iter()
        .any(|one| one.path.starts_with("tags_all") && matches!(one.after, Some(Shown::Known(_))));

    for parts in without_defaults(shown).chunk_by(|one, next| one.name() == next.name()) {
        let name = parts.first().map_or("", Attribute::name);
        if parts.iter().all(Attribute::keeps_value)
            || (name == "tags" && has_all_tags)
            || (has_rules && traffic::covers(name))
        {
            continue;
        }
        let as_planned = if std::ptr::eq(planned, shown) { parts } else { &planned.attributes };
        let mut differing = as_planned.iter().filter(|one| one.name() == name && !one.keeps_value());
        if differing.all(|one| changes.cause(entry, one).is_some())
            || parts.iter().all(|one| one.keeps_value() || is_computed(one))
        {
            continue;
        }
        edits.extend(of_attribute(name, parts, changed, changes));
    }
    edits
}

fn of_attribute(name: &str, parts: &[Attribute<Value<'_>>], changed: Changed<'_>, changes: &Changes<'_>) -> Edits {
    // The containers have much more than the images that describe a task.
    let describing =
        changed.rule().into_iter().flat_map(|rule| &rule.described_by).filter(|path| top(path) != CONTAINERS);
    let priority = match name {
        "tags" | "tags_all" => Priority::Minor,
        _ if describing.chain(&changed.planned.details.replaced_by).any(|path| top(path) == name) => Priority::Main,
        _ => Priority::Normal,
    };
    let is_known = parts.iter().all(|one| one.after != Some(Shown::Unknown));
    if is_known && let Some(words) = changed.rule().and_then(|rule| rule.edits.get(name)) {
        return vec![(Priority::Main, Edit::Other(words.clone()))];
    }
    if let [whole] = parts
        && let [source] = changes.sources(changed.entry, whole)[..]
        && whole.after == Some(Shown::Unknown)
        && !is_document(whole)
    {
        let source = nouns::object(source, changes.directory);
        return vec![(priority, Edit::Other(format!("{} now comes from {source}", code(name))))];
    }

    match sides(parts) {
        [Some(before), Some(after)] if !name.is_empty() => {
            comparison::edits(&before, &after, priority, changes.directory)
        }
        _ if name.is_empty() => vec![(priority, Edit::Other("redacted values may change".to_owned()))],
        _ => vec![(priority, Edit::Other(format!("{} changes", code(name))))],
    }
}

fn is_computed(attribute: &Attribute<Value<'_>>) -> bool {
    attribute.after == Some(Shown::Unknown) && attribute.origin.is_none() && !is_document(attribute)
}

/// For an update that has no other edits.
pub(super) fn unknown_values(changed: Changed<'_>) -> Edits {
    let unknown = changed.shown.attributes.iter().filter(|one| one.after == Some(Shown::Unknown));
    unknown.map(|one| (Priority::Minor, comparison::unknown(code(one.name())))).collect()
}

/// Says which part an update is about, where its owner can have several: "updates a listener (port 443: …)".
pub(super) fn within_owner(part: Changed<'_>, edits: Edits, changes: &Changes<'_>) -> Edits {
    let has_siblings =
        part.rule().is_some_and(|rule| !rule.described_by.is_empty()) && !part.entry.kind.contains("security_group");
    if !has_siblings || edits.iter().all(|(priority, _)| *priority == Priority::Minor) {
        return edits;
    }
    let is_said = edits.iter().any(|(priority, _)| *priority == Priority::Main);
    let which =
        if is_said { String::new() } else { description(part, changes).map(|which| which + ": ").unwrap_or_default() };
    normal(vec![Edit::Part {
        verb: "updates",
        noun: part.noun(),
        description: Some(which + &in_words(&edits, MAX_CAUSES)),
    }])
}

/// What a part that comes, goes or is replaced does to its owner.
pub(super) fn edits_of_owner(part: Changed<'_>, changes: &Changes<'_>) -> Edits {
    let verb = match part.verb {
        Verb::Create => "adds",
        Verb::Destroy => "removes",
        _ => "replaces",
    };
    let policy = changes.directory.attached_by(part.entry).and_then(|policy| changes.of(policy)).unwrap_or(part);
    let of_policy = || match part.verb {
        Verb::Replace => None,
        Verb::Destroy => statements::of_policy(verb, policy.former("policy")?, changes.directory),
        _ => statements::of_policy(verb, policy.known("policy")?, changes.directory),
    };
    let specific = traffic::edits(part, changes, traffic::VERBS).or_else(of_policy);
    normal(
        specific
            .unwrap_or_else(|| vec![Edit::Part { verb, noun: part.noun(), description: description(part, changes) }]),
    )
}

/// Why resources are replaced, where their values differ.
pub(super) fn common_cause(all: &[Changed<'_>]) -> Option<String> {
    let causes = &all.first()?.planned.details.replaced_by;
    let is_common = !causes.is_empty() && all.iter().all(|one| one.planned.details.replaced_by == *causes);
    is_common.then(|| format!("new {}", list_some(causes.iter().map(|path| code(top(path))), MAX_CAUSES)))
}

/// What stands in parentheses after a resource: why it is replaced, or what describes it.
pub(super) fn description(changed: Changed<'_>, changes: &Changes<'_>) -> Option<String> {
    let directory = changes.directory;
    if changed.verb == Verb::Replace {
        return replacement(changed, changes);
    }
    if changed.entry.is_part()
        && let Some(policy) = directory.attached_by(changed.entry)
    {
        return Some(nouns::name(policy, directory));
    }

    let with_parts = [changed].into_iter().chain(directory.parts_of(changed.entry).filter_map(|part| changes.of(part)));
    let access = match changed.entry.kind.as_str() {
        "aws_security_group" => with_parts.filter_map(|one| traffic::edits(one, changes, [""; 2])).flatten().collect(),
        "aws_iam_role" | "aws_iam_policy" => with_parts.flat_map(|one| permissions(one, changes)).collect(),
        _ => Vec::new(),
    };
    if !access.is_empty() {
        return Some(in_words(&normal(access), MAX_DESCRIBING_EDITS));
    }

    let [before, after] = sides(&changed.shown.attributes);
    let resource = if changed.verb == Verb::Destroy { before } else { after }?;
    let values = changed.rule()?.described_by.iter().filter_map(|path| {
        // What the number means depends on the protocol.
        if path == "from_port"
            && let Some(list) = ListKind::of_rule(&changed.entry.kind)
        {
            return Some(list.parse_traffic(&resource)?.to_string());
        }
        let found = values_at(&resource, &Vec::from_iter(path.split('.').map(str::to_owned)));
        let all: Vec<String> = found.iter().map(|value| short(value, directory)).collect::<Option<_>>()?;
        let value = Some(list_some(all, MAX_DESCRIBING_VALUES)).filter(|text| !text.is_empty())?;
        Some(if path.ends_with("port") { format!("port {value}") } else { value })
    });
    values.reduce(|all, next| format!("{all} {next}"))
}

/// The cause of a replacement, and as far as there is room its other edits. The cause can be the least of them.
fn replacement(changed: Changed<'_>, changes: &Changes<'_>) -> Option<String> {
    let mut all = edits(changed, changes);
    all.retain(|(priority, _)| *priority != Priority::Minor);
    let causes: Edits = all.iter().filter(|(priority, _)| *priority == Priority::Main).cloned().collect();
    if causes.is_empty() {
        return None;
    }

    // What only goes or becomes unknown was mostly filled in for the old object. Parts share the line of their owner.
    let has_other_values =
        all.iter().any(|(priority, edit)| *priority != Priority::Main && matches!(edit, Edit::Value { .. }));
    let shown = if has_other_values && !changed.entry.is_part() { &all } else { &causes };
    let mut forms = (1..=MAX_CAUSES).rev().map(|max| in_words(shown, max));
    forms.find(|words| words.chars().count() <= MAX_REPLACEMENT_CHARS)
}

fn permissions(changed: Changed<'_>, changes: &Changes<'_>) -> Vec<Edit> {
    let policy = changes.directory.attached_by(changed.entry).and_then(|policy| changes.of(policy)).unwrap_or(changed);
    let by_name = || {
        let item = short(changed.known("policy_arn")?, changes.directory)?;
        Some(vec![Edit::Item { start: "has".to_owned(), item, end: String::new() }])
    };
    policy
        .known("policy")
        .and_then(|text| statements::of_policy("has", text, changes.directory))
        .or_else(by_name)
        .unwrap_or_default()
}

fn normal(edits: Vec<Edit>) -> Edits {
    edits.into_iter().map(|edit| (Priority::Normal, edit)).collect()
}
