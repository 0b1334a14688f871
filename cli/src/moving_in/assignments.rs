//! Adds folders to the text of `plangate.yaml`, so that its comments and its layout stay.

use std::collections::BTreeMap;

use plangate_records::config::repository::{Assignment, Workspaces};
use serde_json::json;

use crate::error::CliError;
use crate::files::yaml;
use crate::repository::settings::SettingsFile;

/// The `text` of `file` with these further folders.
///
/// # Errors
/// The layout of the file has no place for further lines.
pub(super) fn added(
    file: &SettingsFile,
    text: &str,
    folders: BTreeMap<String, Vec<Assignment>>,
) -> Result<String, CliError> {
    let folders: BTreeMap<_, _> = folders.into_iter().map(|(folder, all)| (folder, shortest(all))).collect();
    let new = yaml::to_text(&json!(folders));
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    let start = lines.iter().position(|line| line.starts_with("folders:")).unwrap_or_else(|| {
        lines.push("folders:".to_owned());
        lines.len() - 1
    });
    let content = lines.iter().enumerate().skip(start + 1);
    let content = content.filter(|(_, line)| !line.trim().is_empty() && !line.trim_start().starts_with('#'));
    let block: Vec<(usize, &String)> = content.take_while(|(_, line)| line.starts_with(' ')).collect();
    let indent = block.first().map_or(2, |(_, line)| line.len() - line.trim_start().len());
    let end = block.last().map_or(start, |(number, _)| *number) + 1;
    lines.splice(end..end, new.lines().map(|line| " ".repeat(indent) + line));
    let ending = if text.contains("\r\n") { "\r\n" } else { "\n" };
    let (text, mut expected) = (lines.join(ending) + ending, file.settings.clone());
    expected.folders.extend(folders);
    if SettingsFile::parse(&file.name, text.as_bytes()).is_ok_and(|written| written.settings == expected) {
        return Ok(text);
    }
    let next = "write `folders:` in a line of its own without braces, and each folder below it";
    Err(CliError::Usage(format!("no folder can be added to `{}`, and nothing was written: {next}", file.name)))
}

fn shortest(all: Vec<Assignment>) -> Workspaces {
    match all.as_slice() {
        [one] if one.var_files.is_empty() && one.backend_config.is_empty() => Workspaces::Name(one.workspace.clone()),
        [one] => Workspaces::One(one.clone()),
        _ => Workspaces::Several(all),
    }
}
