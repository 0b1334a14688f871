//! Changes of the configuration that wait for a second administrator, with all that they allow, and their old and new values.

use std::collections::BTreeSet;

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_api::{ChangeStatus, ChangeView, ChangedDocumentView, Document, FolderDocument};
use plangate_base::display::inert;
use plangate_base::ids::ChangeId;
use plangate_control::Error;
use plangate_control::settings::pending_changes;
use plangate_page::{Prose, Time};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;
use plangate_records::settings::published_schema::with_defaults;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde_json::Value;

use super::reader::has_cli;
use crate::console::visit::Visit;

/// Further changes have only their effects.
const MAX_DETAILED_CHANGES: usize = 10;
const MAX_LISTED_FIELDS: usize = 50;
const NOT_SET: &str = "not set";

#[derive(Template)]
#[template(path = "held_change.html")]
pub(super) struct PendingChange {
    id: ChangeId,
    by: String,
    /// Whether the reader has asked for it.
    pub(super) is_own: bool,
    until: Time,
    alone_at: Option<Time>,
    effects: Vec<Prose>,
    fields: Vec<ChangedField>,
    /// How many documents lack their `fields`.
    unread_documents: usize,
    has_cli: bool,
}

impl HtmlSafe for PendingChange {}

struct ChangedField {
    /// The document, and the path in it.
    place: String,
    old: String,
    new: String,
}

/// Values name those of `workspaces` that they refer to.
pub(super) async fn waiting(visit: &Visit<'_>, workspaces: &[Document]) -> Result<Vec<PendingChange>, Error> {
    let caller = visit.caller;
    let may_write = |action: &Action| matches!(action, Action::Administer | Action::Configure);
    if !caller.grants().any(|grant| grant.actions.iter().any(may_write)) {
        return Ok(Vec::new());
    }
    let me = Some(caller.person());
    let is_waiting = |change: &ChangeView| change.status == ChangeStatus::Waiting;

    let step = visit.api.step();
    let mut found = Vec::new();
    let changes = Vec::from_iter(pending_changes::list(&step, caller).await?.into_iter().filter(is_waiting));
    let has_cli = !changes.is_empty() && has_cli(visit).await;
    for mut change in changes {
        let is_detailed = found.len() < MAX_DETAILED_CHANGES;
        if is_detailed {
            change = pending_changes::read(&step, caller, &change.id).await?;
        }
        found.push(PendingChange {
            by: change.by.name().to_owned(),
            is_own: change.by.person() == me || change.on_behalf_of.as_ref() == me,
            until: Time::from_now(change.until, visit.api.now),
            alone_at: change.alone_at.filter(|at| *at > visit.api.now).map(|at| Time::from_now(at, visit.api.now)),
            unread_documents: if is_detailed { 0 } else { change.documents.len() },
            effects: change.effects.iter().map(|effect| Prose::new(&inert(&effect.text))).collect(),
            fields: change.documents.iter().flat_map(|document| changed_fields(document, workspaces)).collect(),
            id: change.id,
            has_cli,
        });
    }
    Ok(found)
}

fn changed_fields(document: &ChangedDocumentView, workspaces: &[Document]) -> Vec<ChangedField> {
    let name = |text: &str| workspaces.iter().find(|one| one.id == text).map_or(text, Document::name).to_owned();
    // In a document that stays, a field that is left out has its default.
    let stays = document.before.is_some() && document.after.is_some();
    let text = |path: &str, value: Option<&Value>| match value {
        Some(value) => inert(&Vec::from_iter(value.to_string().split('"').map(name)).join("\"")),
        None if stays && document.kind == DocumentKind::Workspace => {
            WorkspaceSpec::describe_outside_default(path).unwrap_or(NOT_SET).to_owned()
        }
        None => NOT_SET.to_owned(),
    };

    let content = |one: &FolderDocument| {
        let spec = if stays { with_defaults(one.kind, &one.spec) } else { one.spec.clone() };
        serde_json::json!({ "namespace": one.namespace, "owner": one.owner, "spec": spec })
    };
    let [before, after] = [&document.before, &document.after].map(|one| one.as_ref().map(content));
    // An administrator does not need the permission to read a workspace.
    let own_name = document.before.iter().chain(&document.after).find_map(|one| one.spec.get("name")?.as_str());
    let own_name = own_name.unwrap_or(&document.id);
    let mut fields = Vec::new();
    compare("", before.as_ref(), after.as_ref(), &mut |path, old, new| {
        let path = path.strip_prefix(".spec.").or(path.strip_prefix('.')).unwrap_or(path);
        let place = inert(&format!("{} {own_name}: {path}", document.kind.as_str()));
        fields.push(ChangedField { place, old: text(path, old), new: text(path, new) });
    });
    fields
}

/// Calls `found` for each innermost field that differs. A list counts as one value.
fn compare(
    path: &str,
    old: Option<&Value>,
    new: Option<&Value>,
    found: &mut impl FnMut(&str, Option<&Value>, Option<&Value>),
) {
    if old == new {
        return;
    }
    let values = || old.into_iter().chain(new);
    let keys: BTreeSet<&String> = values().filter_map(Value::as_object).flat_map(|object| object.keys()).collect();
    if keys.is_empty() || !values().all(Value::is_object) {
        return found(path, old, new);
    }

    for key in keys {
        compare(&format!("{path}.{key}"), old.and_then(|old| old.get(key)), new.and_then(|new| new.get(key)), found);
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_setting_that_was_left_out_shows_what_was_in_force() {
        let side = |spec| json!({ "kind": "workspace", "id": "w", "namespace": "n", "owner": "o", "spec": spec });
        let size = json!({ "cpu": 2048, "memory": 8192 });
        let after = side(json!({ "drift_hours": 6, "parallelism": 3, "plan_minutes": 20, "task_size": size }));
        let old_values = |before: Option<Value>| {
            let change =
                json!({ "kind": "workspace", "id": "w", "action": "update", "before": before, "after": after });
            let fields = changed_fields(&serde_json::from_value(change).unwrap(), &[]);
            fields.into_iter().map(|field| field.old).collect::<Vec<_>>()
        };

        let old = old_values(Some(side(json!({}))));
        let expected = [NOT_SET, "10", "50", "RunnerCpu", "RunnerMemory"];
        assert!(old.len() == 5 && old.iter().zip(expected).all(|(old, part)| old.contains(part)), "{old:?}");
        assert!(old_values(None).iter().all(|old| old == NOT_SET), "a new workspace had no values");
    }

    #[test]
    fn only_the_innermost_fields_that_differ_are_listed() {
        let old = json!({ "max_changes": { "total": 10, "delete": 0 }, "protect": ["a"], "hours": {} });
        let new = json!({ "max_changes": { "total": 50, "delete": 0 }, "protect": [] });

        let mut found = Vec::new();
        compare("", Some(&old), Some(&new), &mut |path, old, new| found.push(json!([path, old, new])));
        assert_eq!(
            json!(found),
            json!([[".hours", {}, null], [".max_changes.total", 10, 50], [".protect", ["a"], []]])
        );
    }
}
