//! Configuration documents for people: one as YAML, which `put` and `edit` read, or many in a table.

use plangate_api::{Document, DocumentAnswer, FreezeScope, LockStatus, WorkspaceCondition, WorkspaceStatus};
use plangate_base::time::Timestamp;
use plangate_files::yaml;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::profile::ProfileUse;
use plangate_terminal::sheet::Sheet;
use plangate_terminal::style::{Paint, Tone};
use serde_json::{Map, Value, json};

use crate::format::{age, inert, table};
use crate::settings::workspace_names::{WorkspaceNames, granted};
use crate::settings::workspace_view;

/// The width of the labels.
const LABELS: usize = 10;

/// One document as YAML. Comments have its source, the status of a workspace, warnings, and the values that apply because the document leaves
/// them out.
pub(crate) fn document(answer: &DocumentAnswer, names: &WorkspaceNames, paint: Paint) -> String {
    let mut sheet = Sheet::new(paint, LABELS);
    if let Some(source) = &answer.document.source {
        sheet.row("source", &inert(&source.name));
    }
    if let Some(url) = &answer.console {
        sheet.row("console", &inert(url));
    }
    for id in granted(&answer.document).filter(|id| names.get(id) != *id) {
        sheet.row("workspace", &format!("{} ({})", names.get(id), inert(id)));
    }
    workspace_view::add_status(&mut sheet, &answer.document);
    for warning in &answer.warnings {
        let warning = sheet.tone(Tone::Wait, &inert(warning));
        sheet.row("warning", &warning);
    }
    let status = sheet.into_text();
    // The rows of a sheet begin with two spaces.
    let comments = status.lines().map(|line| comment(line.get(2..).unwrap_or_default(), paint));
    comments.collect::<String>() + &editable(answer, paint)
}

/// The document without the status of a workspace.
pub(crate) fn editable(answer: &DocumentAnswer, paint: Paint) -> String {
    let DocumentAnswer { document, effective, .. } = answer;
    let Document { kind, id, namespace, owner, etag, spec, profile, .. } = document;
    let spec = profile.as_ref().map_or_else(|| spec.clone(), ProfileUse::to_spec);
    let fields = [
        ("kind", json!(kind)),
        ("id", json!(id)),
        ("namespace", json!(namespace)),
        ("owner", json!(owner)),
        ("etag", json!(etag)),
        ("spec", spec.clone()),
    ];
    let mut text: String = fields.into_iter().map(|(name, value)| yaml::to_text(&json!({ name: value }))).collect();
    if let Some(added) = effective.as_ref().and_then(|effective| added(&spec, effective)) {
        text += &comment("These values apply too, because the document does not set them:", paint);
        text.extend(yaml::to_text(&added).lines().map(|line| comment(&format!("  {line}"), paint)));
    }
    text
}

/// The parts of `whole` that are not in `spec`.
fn added(spec: &Value, whole: &Value) -> Option<Value> {
    let (Value::Object(spec), Value::Object(whole)) = (spec, whole) else { return None };
    let mut found = Map::new();
    for (name, value) in whole {
        let part = match spec.get(name) {
            Some(written) => added(written, value),
            None => Some(value.clone()),
        };
        found.extend(part.map(|part| (name.clone(), part)));
    }
    (!found.is_empty()).then_some(Value::Object(found))
}

/// A line as a comment of YAML.
fn comment(line: &str, paint: Paint) -> String {
    format!("{} {line}\n", paint.tone(Tone::Dim, "#"))
}

/// Documents of one kind in a table.
pub(crate) fn documents(
    kind: DocumentKind,
    documents: &[Document],
    names: &WorkspaceNames,
    now: Timestamp,
    paint: Paint,
) -> String {
    let columns: &[&str] = match kind {
        DocumentKind::Workspace => &["ID", "OWNER", "NAME", "ENGINE", "LOCK", "LAST RUN", "STATUS"],
        DocumentKind::Policy | DocumentKind::Profile => &["ID", "OWNER"],
        DocumentKind::Grant => &["ID", "OWNER", "PERSON", "ACTIONS", "WORKSPACES"],
        DocumentKind::Principal => &["ID", "OWNER", "PERSON"],
        DocumentKind::Group => &["ID", "OWNER", "MEMBERS"],
    };
    let rows: Vec<Vec<String>> = documents
        .iter()
        .map(|document| columns.iter().map(|column| cell(document, column, names, now)).collect())
        .collect();
    let painted = |row: usize, column: usize, cell: &str| {
        let status = documents.get(row).and_then(|document| document.status.as_ref());
        let tone = match (columns.get(column), status) {
            (Some(&"LOCK"), Some(status)) if status.lock == LockStatus::Quarantined || !status.frozen.is_empty() => {
                Some(Tone::Bad)
            }
            (Some(&"LAST RUN"), Some(status)) => status.last_run.as_ref().map(|run| Tone::of(run.status)),
            _ => None,
        };
        tone.map_or_else(|| cell.to_owned(), |tone| paint.tone(tone, cell))
    };
    table(columns, &rows, painted, |name| paint.tone(Tone::Dim, name))
}

fn cell(document: &Document, column: &str, names: &WorkspaceNames, now: Timestamp) -> String {
    let text = |pointer: &str| inert(document.spec.pointer(pointer).and_then(Value::as_str).unwrap_or("-"));
    let list = |pointer: &str| {
        let items = document.spec.pointer(pointer).and_then(Value::as_array).into_iter().flatten();
        inert(&items.filter_map(Value::as_str).collect::<Vec<_>>().join(", "))
    };
    match column {
        "ID" => inert(&document.id),
        "OWNER" => inert(&document.owner),
        "NAME" => text("/name"),
        "ENGINE" => format!("{} {}", text("/engine/name"), text("/engine/version")),
        "LOCK" => document.status.as_ref().map_or_else(|| "?".to_owned(), lock),
        "STATUS" => WorkspaceCondition::from_document(document).label.to_owned(),
        "LAST RUN" => {
            let last = document.status.as_ref().and_then(|status| status.last_run.as_ref());
            last.map_or_else(
                || "-".to_owned(),
                |run| format!("{} {} ago", run.status, age(run.proposed_at.seconds_until(now))),
            )
        }
        "PERSON" if document.spec.get("group").is_some_and(Value::is_string) => format!("group {}", text("/group")),
        "PERSON" => text("/person"),
        "ACTIONS" => list("/actions"),
        "WORKSPACES" => {
            let namespaces = document.spec.get("namespaces").and_then(Value::as_array).into_iter().flatten();
            let namespaces = namespaces.filter_map(Value::as_str).map(|name| format!("{}/*", inert(name)));
            granted(document).map(|id| names.get(id)).chain(namespaces).collect::<Vec<_>>().join(", ")
        }
        "MEMBERS" => list("/members"),
        _ => String::new(),
    }
}

/// The state of a lock with the freezes: `held, frozen`.
fn lock(status: &WorkspaceStatus) -> String {
    let freeze = match status.frozen.as_slice() {
        [] => "",
        [FreezeScope::Gate] => ", gate frozen",
        _ => ", frozen",
    };
    format!("{}{freeze}", status.lock)
}
