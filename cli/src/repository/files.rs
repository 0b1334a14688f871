//! The files of a repository, without those of tools.

use std::fs;
use std::path::Path;

/// The hidden folders that have files of people.
const PIPELINES: [&str; 4] = [".buildkite", ".circleci", ".github", ".gitlab"];

/// The files below `top`, relative to it and sorted. Links are not followed.
pub(crate) fn all(top: &Path) -> Vec<String> {
    let mut found = Vec::new();
    let mut open = vec![String::new()];
    while let Some(prefix) = open.pop() {
        for entry in fs::read_dir(top.join(&prefix)).into_iter().flatten().flatten() {
            let (Ok(name), Ok(kind)) = (entry.file_name().into_string(), entry.file_type()) else { continue };
            let is_of_tool = name == "node_modules" || name.starts_with('.') && !PIPELINES.contains(&name.as_str());
            if kind.is_file() {
                found.push(format!("{prefix}{name}"));
            } else if kind.is_dir() && !is_of_tool {
                open.push(format!("{prefix}{name}/"));
            }
        }
    }
    found.sort();
    found
}
