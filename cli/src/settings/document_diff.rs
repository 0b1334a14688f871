//! What changes in a configuration document, as a comparison of lines.

use plangate_api::FolderDocument;
use plangate_files::yaml;
use plangate_terminal::style::{Paint, Tone};
use serde_json::json;
use similar::{ChangeTag, TextDiff};

use crate::format::inert_line;

/// How many lines are shown around a change.
const CONTEXT: usize = 3;

/// The changed lines between two versions of a document, each with two spaces before it.
pub(crate) fn document_diff(before: &FolderDocument, after: &FolderDocument, paint: Paint) -> String {
    let (before, after) = (text(before), text(after));
    let diff = TextDiff::from_lines(&before, &after);
    let mut shown = String::new();
    for (number, group) in diff.grouped_ops(CONTEXT).iter().enumerate() {
        if number > 0 {
            shown += "    ...\n";
        }
        for change in group.iter().flat_map(|op| diff.iter_changes(op)) {
            let line = inert_line(change.value().trim_end_matches('\n'));
            shown += &match change.tag() {
                ChangeTag::Delete => format!("  {}\n", paint.tone(Tone::Bad, &format!("- {line}"))),
                ChangeTag::Insert => format!("  {}\n", paint.tone(Tone::Good, &format!("+ {line}"))),
                ChangeTag::Equal => format!("    {line}\n"),
            };
        }
    }
    shown
}

/// All lines of a new document, each with two spaces before it.
pub(crate) fn document_lines(document: &FolderDocument, paint: Paint) -> String {
    let line = |line: &str| format!("  {}\n", paint.tone(Tone::Good, &format!("+ {}", inert_line(line))));
    text(document).lines().map(line).collect()
}

/// A document without its name, which the heading has.
fn text(document: &FolderDocument) -> String {
    let FolderDocument { namespace, owner, spec, .. } = document;
    yaml::to_text(&json!({ "namespace": namespace, "owner": owner, "spec": spec }))
}

#[cfg(test)]
mod tests {
    use plangate_records::settings::DocumentKind;

    use super::*;

    #[test]
    fn only_changed_lines_and_those_around_them_are_shown() {
        let document = |total: u32, rules: &str| FolderDocument {
            kind: DocumentKind::Policy,
            id: "strict".to_owned(),
            namespace: "shop".to_owned(),
            owner: "platform".to_owned(),
            spec: json!({ "allow_types": ["a", "b"], "deny_drift": true, "max_changes": { "total": total }, "rules": rules }),
        };
        let diff = document_diff(&document(5, "one\ntwo\n"), &document(10, "one\nthree\n"), Paint(false));
        let expected = "        - b
      deny_drift: true
      max_changes:
  -     total: 5
  +     total: 10
      rules: |
        one
  -     two
  +     three
";
        assert_eq!(diff, expected);
    }
}
