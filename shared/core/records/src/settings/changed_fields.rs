//! The difference between two documents in lines, for people.

use std::collections::BTreeSet;

use plangate_base::display::inert;
use serde_json::Value;

/// The fields that differ, one a line: `- spec.name: "old"` is gone, and `+ spec.name: "new"` is new. Of a list, only the entries that are
/// gone or new are shown, unless the order alone has changed.
pub fn changed_fields(before: Option<&Value>, after: Option<&Value>) -> Vec<String> {
    let mut lines = Vec::new();
    compare(&mut lines, "", before, after);
    lines
}

fn compare<'a>(lines: &mut Vec<String>, path: &str, before: Option<&'a Value>, after: Option<&'a Value>) {
    if before == after {
        return;
    }
    if is_nested(before) && is_nested(after) {
        let objects = [before, after].into_iter().flatten().filter_map(Value::as_object);
        let dot = if path.is_empty() { "" } else { "." };
        for name in objects.flat_map(|object| object.keys()).collect::<BTreeSet<_>>() {
            let field = |object: Option<&'a Value>| object?.get(name);
            compare(lines, &format!("{path}{dot}{name}"), field(before), field(after));
        }
        return;
    }
    let mut push = |sign: char, value: &Value| lines.push(inert(&format!("{sign} {path}: {value}")));
    if let (Some(Value::Array(before)), Some(Value::Array(after))) = (before, after) {
        let (gone, new) = (without(before, after), without(after, before));
        if !(gone.is_empty() && new.is_empty()) {
            gone.into_iter().for_each(|entry| push('-', entry));
            new.into_iter().for_each(|entry| push('+', entry));
            return;
        }
    }
    before.into_iter().for_each(|value| push('-', value));
    after.into_iter().for_each(|value| push('+', value));
}

/// Whether the fields of a value are compared one by one. A missing value counts as an object, so each field of a new one has a line.
fn is_nested(value: Option<&Value>) -> bool {
    value.is_none_or(|value| value.as_object().is_some_and(|fields| !fields.is_empty()))
}

/// The entries that are left after each of `others` has removed an equal one.
fn without<'a>(entries: &'a [Value], others: &[Value]) -> Vec<&'a Value> {
    let mut others: Vec<&Value> = others.iter().collect();
    let is_left = |entry: &&Value| match others.iter().position(|other| other == entry) {
        Some(found) => {
            others.swap_remove(found);
            false
        }
        None => true,
    };
    entries.iter().filter(is_left).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_what_differs_has_a_line() {
        let before = json!({
            "person": "ana", "actions": ["read", "approve", "read"], "limits": { "changes": 5, "empty": {} }, "old": null, "order": [1, 2]
        });
        let after = json!({
            "person": "ana", "actions": ["propose", "read"], "limits": { "changes": 6, "empty": { "x": [] } }, "order": [2, 1]
        });
        assert_eq!(
            changed_fields(Some(&before), Some(&after)),
            [
                r#"- actions: "approve""#,
                r#"- actions: "read""#,
                r#"+ actions: "propose""#,
                "- limits.changes: 5",
                "+ limits.changes: 6",
                "- limits.empty: {}",
                r#"+ limits.empty: {"x":[]}"#,
                "- old: null",
                "- order: [1,2]",
                "+ order: [2,1]",
            ]
        );
        assert!(changed_fields(Some(&before), Some(&before)).is_empty());
    }

    #[test]
    fn a_new_document_has_a_line_for_each_field_and_nothing_that_controls_a_terminal() {
        let new = json!({ "spec": { "person": "\u{202e}ana", "actions": ["read"] }, "none": {} });
        let lines = [r"+ none: {}", r#"+ spec.actions: ["read"]"#, r#"+ spec.person: "\u{202e}ana""#];
        assert_eq!(changed_fields(None, Some(&new)), lines);
        assert_eq!(changed_fields(Some(&new), None), lines.map(|line| line.replacen('+', "-", 1)));
    }
}
