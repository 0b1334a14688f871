//! The IAM actions without which a change cannot be applied. `tests/permissions` makes the tables.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::value::Value;

const ACTIONS: &str = include_str!("actions.txt");
const SERVICES: &str = include_str!("services.txt");
const NOT_CHECKED: &str = "-";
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
    lines(ACTIONS).chain(lines(SERVICES)).map(|line| -> &'a str { line })
}

/// Lists what a change needs: an action, alternatives joined by `|`, or `SERVICE:*` for any write action.
pub(super) fn of_row(document: &PlanDocument<'_>, row: &Row<'_>) -> Vec<String> {
    static TABLE: LazyLock<Table> = LazyLock::new(|| parse(ACTIONS));
    let is_update = row.actions == Actions::Update;
    if !row.kind.starts_with("aws_") || !(is_update || row.actions.creates() || row.actions.destroys()) {
        return Vec::new();
    }
    let (create, delete, role_attributes) = match TABLE.get(row.kind.as_ref()).map(Vec::as_slice) {
        Some([create, delete, role_attributes @ ..]) => (*create, *delete, role_attributes),
        _ => (NOT_CHECKED, NOT_CHECKED, &[][..]),
    };

    let change = row.change();
    let [before, after] = [&change.before, &change.after].map(|side| side.as_ref().unwrap_or(&Value::Null));
    // Directory buckets and Outposts have IAM services of their own.
    let is_other_service = |bucket: &str| bucket.ends_with("--x-s3") || bucket.starts_with("arn:");
    if [before, after].iter().any(|side| side.get("bucket").text().is_some_and(is_other_service)) {
        return Vec::new();
    }

    let updates = is_update && before.differing(after).iter().any(|name| !LOCAL_ATTRIBUTES.contains(name));
    // Without a reference, an unknown role may be one that the provider leaves empty.
    let references = document.sole_references().and_then(|all| all.0.get(row.address.as_ref()));
    let deletes = row.actions.destroys() && *before.get("skip_destroy") != Value::Bool(true);
    let passes_role = role_attributes.iter().any(|name| {
        let is_new = !after.get(name).is_empty() && (!is_update || before.get(name) != after.get(name));
        is_new || references.is_some_and(|paths| paths.contains_key(*name))
    });

    let calls =
        [(row.actions.creates(), create), (deletes, delete), (updates, NOT_CHECKED), (passes_role, "iam:PassRole")];
    let needed = calls.into_iter().filter(|(is_made, _)| *is_made);
    needed
        .filter_map(|(_, call)| if call == NOT_CHECKED { any_write(&row.kind) } else { Some(call.to_owned()) })
        .collect()
}

fn any_write(kind: &str) -> Option<String> {
    static TABLE: LazyLock<Table> = LazyLock::new(|| parse(SERVICES));
    let service = (0..=kind.len()).rev().find_map(|end| TABLE.get(kind.get(..end)?))?.first()?;
    (*service != NOT_CHECKED).then(|| format!("{service}:*"))
}
