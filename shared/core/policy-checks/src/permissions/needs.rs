//! The IAM actions without which a change cannot be applied. `tests/permissions` makes and checks the tables.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::path;
use plangate_plan::value::Value;

use crate::objects::is_deletion_skipped;

const ACTIONS: &str = include_str!("actions.txt");
const UPDATES: &str = include_str!("updates.txt");
const ROLES: &str = include_str!("roles.txt");
const SERVICES: &str = include_str!("services.txt");
const DATA_ACTIONS: &str = include_str!("data_actions.txt");
const NOT_CHECKED: &str = "-";
const TAGS: &str = "tags_all";
/// How the table of updates names the removal of a tag.
const REMOVED_TAGS: &str = "tags_all-removed";
/// The provider keeps these in the state, and tells AWS nothing.
const LOCAL_ATTRIBUTES: [&str; 8] = [
    "apply_immediately",
    "force_delete",
    "force_destroy",
    "force_detach_policies",
    "recovery_window_in_days",
    "skip_destroy",
    "skip_final_snapshot",
    "timeouts",
];

type Table = BTreeMap<&'static str, Vec<&'static str>>;

fn lines(table: &'static str) -> impl Iterator<Item = &'static str> {
    table.lines().filter(|line| !line.starts_with('#'))
}

fn parse(table: &'static str) -> Table {
    lines(table).map(str::split_whitespace).filter_map(|mut words| Some((words.next()?, words.collect()))).collect()
}

pub(crate) fn digest_lines<'a>() -> impl Iterator<Item = &'a str> {
    [ACTIONS, UPDATES, ROLES, SERVICES, DATA_ACTIONS].into_iter().flat_map(lines).map(|line| -> &'a str { line })
}

/// Returns the patterns of the actions that do not count as a write action of their service.
pub(super) fn data_actions() -> Vec<String> {
    let of_service = |(service, names): (&'static str, Vec<&'static str>)| {
        names.into_iter().map(move |name| format!("{service}:{name}"))
    };
    parse(DATA_ACTIONS).into_iter().flat_map(of_service).collect()
}

/// Lists what a change needs: an action, alternatives joined by `|`, or `SERVICE:*` for any write action.
pub(super) fn of_row(document: &PlanDocument<'_>, row: &Row<'_>) -> Vec<String> {
    static TABLE: LazyLock<Table> = LazyLock::new(|| parse(ACTIONS));
    let is_update = row.actions == Actions::Update;
    if !row.kind.starts_with("aws_") || !(is_update || row.actions.creates() || row.actions.destroys()) {
        return Vec::new();
    }
    let kind = plangate_catalog::canonical(&row.kind);
    let change = row.change();
    let [before, after] = [&change.before, &change.after].map(|side| side.as_ref().unwrap_or(&Value::Null));
    if makes_other_calls(before) || makes_other_calls(after) {
        return Vec::new();
    }

    let (create, delete) = match TABLE.get(kind).map(Vec::as_slice) {
        Some([create, delete]) => (*create, *delete),
        _ => (NOT_CHECKED, NOT_CHECKED),
    };
    let deletes = row.actions.destroys() && is_deletion_skipped(kind, before) != Some(true);
    let mut calls = Vec::from_iter(row.actions.creates().then_some(create));
    calls.extend(deletes.then_some(delete));
    if is_update {
        calls.extend(update_calls(kind, before, after));
    }
    calls.extend(passes_role(document, row, before, after).then_some("iam:PassRole"));

    let need = |call: &str| if call == NOT_CHECKED { any_write(kind) } else { Some(call.to_owned()) };
    calls.into_iter().filter_map(need).collect()
}

/// Directory buckets and Outposts have IAM services of their own, and S3 is not told that versioning is disabled.
fn makes_other_calls(side: &Value<'_>) -> bool {
    let is_other_service = |bucket: &str| bucket.ends_with("--x-s3") || bucket.starts_with("arn:");
    let is_disabled = |block: &Value<'_>| block.get("status").text() == Some("Disabled");

    side.get("bucket").text().is_some_and(is_other_service)
        || side.get("versioning_configuration").as_list().iter().any(is_disabled)
}

/// The recorded calls of the attributes that change, or else any write.
fn update_calls(kind: &str, before: &Value<'_>, after: &Value<'_>) -> Vec<&'static str> {
    static TABLE: LazyLock<Table> = LazyLock::new(|| parse(UPDATES));
    let mut changed = before.differing(after);
    changed.retain(|name| !LOCAL_ATTRIBUTES.contains(name));
    // The provider sends `tags_all`, which stays the same if a tag only moves to `default_tags`.
    changed.retain(|name| *name != "tags" || after.field(TAGS).is_none() && before.field(TAGS).is_none());
    if changed.is_empty() {
        return Vec::new();
    }

    // Unsetting an attribute often takes another call. One that is missing is unknown, and will probably be set.
    let mut recorded =
        Vec::from_iter(changed.into_iter().filter(|name| after.field(name).is_none_or(|new| !new.is_zero())));
    recorded.retain(|name| *name != TAGS);
    if let Some(new) = after.field(TAGS) {
        let old = before.get(TAGS);
        recorded.extend(new.fields().iter().any(|(key, value)| old.get(key) != value).then_some(TAGS));
        recorded.extend(old.fields().iter().any(|(key, _)| new.field(key).is_none()).then_some(REMOVED_TAGS));
    }

    let call = |name: &str| TABLE.get(format!("{kind}.{name}").as_str())?.first().copied();
    let mut calls = Vec::from_iter(recorded.into_iter().filter_map(call));
    calls.sort_unstable();
    calls.dedup();
    if calls.is_empty() { vec![NOT_CHECKED] } else { calls }
}

fn passes_role(document: &PlanDocument<'_>, row: &Row<'_>, before: &Value<'_>, after: &Value<'_>) -> bool {
    static TABLE: LazyLock<Table> = LazyLock::new(|| parse(ROLES));
    // Without a reference, an unknown role may be one that the provider leaves empty.
    let references = document.sole_references().and_then(|all| all.0.get(row.address.as_ref()));

    TABLE.get(row.kind.as_ref()).into_iter().flatten().any(|attribute| {
        let steps = path::parse(attribute).unwrap_or_default();
        let text = |side: &Value<'_>| {
            steps.iter().try_fold(side, |value, step| value.child(step.as_step()))?.text().map(str::to_owned)
        };
        let role = text(after).filter(|role| !role.is_empty());
        let is_new = role.is_some() && (row.actions != Actions::Update || role != text(before));
        is_new || references.is_some_and(|paths| paths.contains_key(*attribute))
    })
}

fn any_write(kind: &str) -> Option<String> {
    static TABLE: LazyLock<Table> = LazyLock::new(|| parse(SERVICES));
    let service = (0..=kind.len()).rev().find_map(|end| TABLE.get(kind.get(..end)?))?.first()?;
    (*service != NOT_CHECKED).then(|| format!("{service}:*"))
}
