//! Expands the job's list of plans.

use std::path::{Path, PathBuf};

use glob::{MatchOptions, Pattern};

/// A line is one path or pattern if that finds something, and otherwise several. A pattern without a match stays, so that the review reports it.
pub(super) fn expand(list: &str) -> Vec<PathBuf> {
    let mut paths = Vec::new();
    for line in list.lines().map(str::trim).filter(|line| !line.is_empty()) {
        if let Some(found) = find(line) {
            paths.extend(found);
        } else {
            paths.extend(line.split_whitespace().flat_map(|word| find(word).unwrap_or_else(|| vec![word.into()])));
        }
    }
    paths
}

fn find(pattern: &str) -> Option<Vec<PathBuf>> {
    if Path::new(pattern).exists() {
        return Some(vec![pattern.into()]);
    }

    let root = if pattern.starts_with('/') { "/" } else { "" };
    let parts: Vec<&str> = pattern.trim_start_matches('/').split('/').collect();
    let mut found = Vec::new();
    walk(Path::new(root), &parts, &mut found);
    found.sort_by(|one, other| one.as_os_str().cmp(other.as_os_str()));
    (!found.is_empty()).then_some(found)
}

/// As in a shell, only a literal dot matches a hidden name. `glob::glob` finds either all hidden directories, or not even
/// `**/.terragrunt-cache`.
fn walk(path: &Path, parts: &[&str], found: &mut Vec<PathBuf>) {
    match parts {
        [] if path.symlink_metadata().is_ok() => found.push(path.to_owned()),
        [] => {}
        ["**"] => {
            walk(path, &[""], found);
            walk(path, &["**", "*"], found);
        }
        ["**", rest @ ..] => {
            walk(path, rest, found);
            for directory in children(path, "*").iter().filter(|child| child.is_dir()) {
                walk(directory, parts, found);
            }
        }
        [part, rest @ ..] if part.contains(['*', '?', '[']) => {
            for child in children(path, part) {
                walk(&child, rest, found);
            }
        }
        [part, rest @ ..] => walk(&path.join(part), rest, found),
    }
}

fn children(directory: &Path, part: &str) -> Vec<PathBuf> {
    // Within a name, `**` is `*`.
    let Ok(pattern) = Pattern::new(&part.replace("**", "*")) else { return Vec::new() };
    let options = MatchOptions { require_literal_leading_dot: !part.starts_with('.'), ..MatchOptions::new() };
    let Ok(entries) = Path::new(".").join(directory).read_dir() else { return Vec::new() };

    let names = entries.flatten().map(|entry| entry.file_name());
    names
        .filter(|name| pattern.matches_with(&name.to_string_lossy(), options))
        .map(|name| directory.join(name))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_match_as_in_a_shell() {
        let top = tempfile::tempdir().unwrap();
        for file in ["a/plan", "a-b/plan", "my app/plan", "a/.cache/x/plan", "[c]/plan"] {
            let file = top.path().join(file);
            std::fs::create_dir_all(file.parent().unwrap()).unwrap();
            std::fs::write(file, "").unwrap();
        }

        let prefix = format!("{}/", top.path().display());
        for (list, expected) in [
            ("@**/plan", "[c]/plan,a-b/plan,a/plan,my app/plan"),
            ("@**/.cache/*/plan", "a/.cache/x/plan"),
            ("@a/.c*/**", "a/.cache/,a/.cache/x,a/.cache/x/plan"),
            ("@a**/pl?n", "a-b/plan,a/plan"),
            ("@a/*/", "a/*/"),
            (" @my app \n\n@[c]/plan", "my app,[c]/plan"),
            ("@a/plan @none/* @[a]-b", "a/plan,none/*,a-b"),
        ] {
            let paths = expand(&list.replace('@', &prefix));
            let paths: Vec<String> = paths.iter().map(|path| path.to_string_lossy().replace(&prefix, "")).collect();
            assert_eq!(paths.join(","), expected, "{list}");
        }
    }
}
