//! The values of a plan as people read them.

use std::fmt::{self, Write as _};

use plangate_base::display::{inert, is_active};

use crate::path::is_name;
use crate::provider_target::{ProviderTarget, Setting};
use crate::value::Value;

/// How a value is shown that the engine does not know yet.
pub const UNKNOWN: &str = "(known after apply)";
/// How a redacted value is shown.
pub const SENSITIVE: &str = "(sensitive value)";

/// A longer value takes several lines, in bytes.
const WIDTH: usize = 100;

/// A value on one line: strings in quotes, keys only if they need them.
pub fn inline(value: &Value<'_>) -> String {
    let mut out = String::new();
    write_value(&mut out, value);
    out
}

/// A value on one line if it is short, otherwise with a line for each part.
pub fn rows(value: &Value<'_>) -> Vec<String> {
    let mut rows = Vec::new();
    write_rows(&mut rows, 0, String::new(), value);
    rows
}

fn write_rows(rows: &mut Vec<String>, depth: usize, key: String, value: &Value<'_>) {
    let indent = "  ".repeat(depth);
    let fits = room_after(value, WIDTH.saturating_sub(indent.len() + key.len())).is_some();
    if !fits && let Some(document) = value.text().and_then(Value::of_document) {
        return write_rows(rows, depth, format!("{key}JSON "), &document);
    }
    match value {
        Value::Array(items) if !fits => {
            rows.push([&indent, &key, "["].concat());
            items.iter().for_each(|item| write_rows(rows, depth + 1, String::new(), item));
            rows.push([&indent, "]"].concat());
        }
        Value::Object(fields) if !fits => {
            rows.push([&indent, &key, "{"].concat());
            for (name, field) in fields {
                let mut key = String::with_capacity(name.len() + ": ".len());
                write_key(&mut key, name);
                write_rows(rows, depth + 1, key, field);
            }
            rows.push([&indent, "}"].concat());
        }
        _ => rows.push([indent, key, inline(value)].concat()),
    }
}

/// The bytes that are left of `room` after a value, `None` if it does not fit. It reads no more of the value than fits.
fn room_after(value: &Value<'_>, room: usize) -> Option<usize> {
    match value {
        Value::Null | Value::Bool(_) => room.checked_sub(4),
        Value::Number(digits) => room.checked_sub(digits.len()),
        Value::String(text) => room.checked_sub(text.len() + 2),
        Value::Unknown | Value::Reference(_) => room.checked_sub(UNKNOWN.len()),
        Value::Redacted(_) => room.checked_sub(SENSITIVE.len()),
        Value::Array(items) => {
            items.iter().try_fold(room.checked_sub(2)?, |room, item| room_after(item, room)?.checked_sub(2))
        }
        Value::Object(fields) => fields
            .iter()
            .try_fold(room.checked_sub(2)?, |room, (key, field)| room_after(field, room)?.checked_sub(key.len() + 4)),
    }
}

fn write_value(out: &mut String, value: &Value<'_>) {
    match value {
        Value::Null => out.push_str("null"),
        Value::Bool(flag) => out.push_str(if *flag { "true" } else { "false" }),
        Value::Number(digits) => out.push_str(digits),
        Value::String(text) => write_quoted(out, text),
        Value::Unknown | Value::Reference(_) => out.push_str(UNKNOWN),
        Value::Redacted(_) => out.push_str(SENSITIVE),
        Value::Array(items) => {
            out.push('[');
            for (position, item) in items.iter().enumerate() {
                out.push_str(if position > 0 { ", " } else { "" });
                write_value(out, item);
            }
            out.push(']');
        }
        Value::Object(fields) => {
            out.push('{');
            for (position, (key, field)) in fields.iter().enumerate() {
                out.push_str(if position > 0 { ", " } else { "" });
                write_key(out, key);
                write_value(out, field);
            }
            out.push('}');
        }
    }
}

fn write_key(out: &mut String, key: &str) {
    if is_name(key) {
        out.push_str(key);
    } else {
        write_quoted(out, key);
    }
    out.push_str(": ");
}

/// A text in quotes.
pub fn quoted(text: &str) -> String {
    let mut out = String::with_capacity(text.len() + 2);
    write_quoted(&mut out, text);
    out
}

fn write_quoted(out: &mut String, text: &str) {
    out.push('"');
    for c in text.chars() {
        match c {
            '"' => out.push_str("\\\""),
            '\\' => out.push_str("\\\\"),
            '\n' => out.push_str("\\n"),
            '\t' => out.push_str("\\t"),
            c if is_active(c) => {
                let _ = write!(out, "\\u{{{:x}}}", u32::from(c));
            }
            c => out.push(c),
        }
    }
    out.push('"');
}

/// `444455556666 as role/deploy in eu-west-1`
impl fmt::Display for ProviderTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.account {
            Setting::Known(id) => f.write_str(&inert(id))?,
            Setting::Workspace => f.write_str("the workspace's account")?,
            Setting::Unknown => f.write_str("an unknown account")?,
        }
        match &self.role {
            Setting::Known(arn) => write!(f, " as {}", inert(arn.rsplit(':').next().unwrap_or_default()))?,
            Setting::Workspace => f.write_str(" as the workspace's role")?,
            Setting::Unknown => f.write_str(" as an unknown role")?,
        }
        match &self.region {
            Setting::Known(name) => write!(f, " in {}", inert(name)),
            Setting::Workspace => f.write_str(" in the region of plangate"),
            Setting::Unknown => f.write_str(" in an unknown region"),
        }
    }
}
