//! Adds folders and workspaces to the text of `plangate.yaml`, so that its comments and its layout stay.

use std::collections::BTreeMap;

use plangate_files::yaml;
use plangate_records::settings::repository::{Assignment, Workspaces, plain};
use serde_json::{Value, json};

use crate::error::CliError;
use crate::repository::settings::SettingsFile;

/// The `text` of `file` with these further workspaces of each folder.
///
/// # Errors
/// The layout of the file has no place for further lines.
pub(super) fn added(
    file: &SettingsFile,
    text: &str,
    folders: BTreeMap<String, Vec<Assignment>>,
) -> Result<String, CliError> {
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    let mut expected = file.settings.clone();
    let mut new_entries = BTreeMap::new();
    let mut longer_entries = Vec::new();
    for (folder, further) in folders {
        let rule = file.settings.rule(plain(&folder)).ok().flatten();
        let present = rule.as_ref().map(|rule| rule.assignments.clone()).unwrap_or_default();
        let all = shortest([present, further.clone()].concat());
        // A folder that a pattern assigns gets an entry of its own, which wins.
        match rule.map(|rule| rule.pattern).filter(|pattern| !pattern.contains('*')) {
            Some(key) => {
                longer_entries.extend(file.line(key).map(|line| (line as usize - 1, key, further)));
                expected.folders.insert(key.to_owned(), all);
            }
            None => drop(new_entries.insert(folder, all)),
        }
    }
    // From the end, so that earlier line numbers stay valid.
    longer_entries.sort_by_key(|(line, ..)| std::cmp::Reverse(*line));
    for (line, key, further) in longer_entries {
        extend_entry(&mut lines, line, &json!({ key: expected.folders.get(key) }), &json!(further));
    }
    let new = if new_entries.is_empty() { String::new() } else { yaml::to_text(&json!(new_entries)) };
    let start = lines.iter().position(|line| line.starts_with("folders:")).unwrap_or_else(|| {
        lines.push("folders:".to_owned());
        lines.len() - 1
    });
    let content = lines.iter().enumerate().skip(start + 1);
    let content = content.filter(|(_, line)| has_content(line));
    let block: Vec<(usize, &String)> = content.take_while(|(_, line)| line.starts_with(' ')).collect();
    let indent = block.first().map_or(2, |(_, line)| indent_of(line));
    let end = block.last().map_or(start, |(number, _)| *number) + 1;
    lines.splice(end..end, new.lines().map(|line| " ".repeat(indent) + line));
    let ending = if text.contains("\r\n") { "\r\n" } else { "\n" };
    let text = lines.join(ending) + ending;
    expected.folders.extend(new_entries);
    if SettingsFile::parse(&file.name, text.as_bytes()).is_ok_and(|written| written.settings == expected) {
        return Ok(text);
    }
    let next = "put `folders:` on its own line without braces, with each directory on a line below it";
    Err(CliError::Usage(format!(
        "cannot add directories to `{}` because of its YAML layout, so nothing was written: {next}",
        file.name
    )))
}

/// Adds the items `further` to the entry that begins in the line `start`. A list with hyphens gets them at its end. Any other entry is
/// replaced by `whole`, below its comments.
fn extend_entry(lines: &mut Vec<String>, start: usize, whole: &Value, further: &Value) {
    let indent = lines.get(start).map_or(0, |line| indent_of(line));
    let is_item = |line: &str| line.trim_start().starts_with('-');
    let below = lines.iter().enumerate().skip(start + 1).filter(|(_, line)| has_content(line));
    let inside: Vec<(usize, &String)> =
        below.take_while(|(_, line)| indent_of(line) > indent || indent_of(line) == indent && is_item(line)).collect();
    let end = inside.last().map_or(start, |(number, _)| *number) + 1;
    let indented = |value: &Value, indent: usize| -> Vec<String> {
        yaml::to_text(value).lines().map(|line| " ".repeat(indent) + line).collect()
    };
    if let Some((_, item)) = inside.first().filter(|(_, line)| is_item(line)) {
        let items = indented(further, indent_of(item));
        lines.splice(end..end, items);
        return;
    }
    let comments = lines.iter().take(end).skip(start).filter_map(|line| line.split_once(" #"));
    let mut replacement: Vec<String> =
        comments.map(|(_, comment)| format!("{}#{comment}", " ".repeat(indent))).collect();
    replacement.extend(indented(whole, indent));
    lines.splice(start..end, replacement);
}

fn has_content(line: &str) -> bool {
    !line.trim().is_empty() && !line.trim_start().starts_with('#')
}

fn indent_of(line: &str) -> usize {
    line.len() - line.trim_start().len()
}

fn shortest(all: Vec<Assignment>) -> Workspaces {
    match all.as_slice() {
        [one] if *one == Assignment { workspace: one.workspace.clone(), ..Assignment::default() } => {
            Workspaces::Name(one.workspace.clone())
        }
        [one] => Workspaces::One(one.clone()),
        _ => Workspaces::Several(all),
    }
}
