//! A configuration document as rows that people can read: one for each innermost field, with names in place of ids.

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_api::Document;
use plangate_base::display::inert;
use serde_json::Value;

#[derive(Template)]
#[template(path = "setting_rows.html")]
pub(super) struct SettingRows {
    /// The path and the text of each field that the document sets.
    written: Vec<(String, String)>,
    defaults: Vec<(String, String)>,
}

impl HtmlSafe for SettingRows {}

impl SettingRows {
    /// `effective` is the `written` document with its defaults. The ids of `workspaces` are shown as their names.
    pub(super) fn new(written: &Value, effective: &Value, workspaces: &[Document]) -> Self {
        let mut rows = Self { written: Vec::new(), defaults: Vec::new() };
        for (name, value) in effective.as_object().into_iter().flatten() {
            let list = if written.get(name).is_some() { &mut rows.written } else { &mut rows.defaults };
            flatten(name, value, workspaces, list);
        }
        rows
    }
}

fn flatten(path: &str, value: &Value, workspaces: &[Document], rows: &mut Vec<(String, String)>) {
    match value {
        Value::Object(fields) if !fields.is_empty() => {
            fields.iter().for_each(|(name, field)| flatten(&format!("{path}.{name}"), field, workspaces, rows));
        }
        Value::Array(items) if items.iter().any(|item| item.is_object() || item.is_array()) => {
            (0..).zip(items).for_each(|(index, item)| flatten(&format!("{path}[{index}]"), item, workspaces, rows));
        }
        _ => rows.push((inert(path), in_words(value, workspaces))),
    }
}

fn in_words(value: &Value, workspaces: &[Document]) -> String {
    match value {
        Value::Bool(true) => "yes".to_owned(),
        Value::Bool(false) => "no".to_owned(),
        Value::Number(number) => number.to_string(),
        Value::String(text) if !text.is_empty() => {
            let text = workspaces.iter().find(|one| one.id == *text).map_or(text.as_str(), Document::name);
            Vec::from_iter(text.split('\n').map(inert)).join("\n")
        }
        Value::Array(items) if !items.is_empty() => {
            Vec::from_iter(items.iter().map(|item| in_words(item, workspaces))).join(", ")
        }
        _ => "none".to_owned(),
    }
}
