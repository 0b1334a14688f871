//! The inputs that are files.

use std::fs;
use std::path::{Path, PathBuf};

/// The plans of the real AWS provider in `tests/real/plans`, and those in the folder that `PLANGATE_CORPUS` names.
pub fn real_plans() -> Vec<PathBuf> {
    let own = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/real/plans");
    let mut plans = Vec::new();
    for folder in std::env::var_os("PLANGATE_CORPUS").map(PathBuf::from).into_iter().chain([own]) {
        let found = json_files(&folder);
        assert!(!found.is_empty(), "there are no plan documents in {}", folder.display());
        plans.extend(found);
    }
    plans
}

/// The names and plans of fifty workspaces with the same module. Log retention goes from 30 to 90 days, and a queue's visibility
/// timeout from 30 to 60 seconds, but to 600 in `team-37`.
///
/// OpenTofu 1.11.5 and AWS provider 6.46.0 planned fifty calls of the module on the emulator. The plan is cut by module.
pub fn fifty_workspaces() -> impl Iterator<Item = (&'static str, &'static str)> {
    include_str!("../fifty_workspaces.txt").lines().map(|line| line.split_once(' ').unwrap())
}

/// The folders of the cases in `vectors/`.
pub fn cases() -> Vec<PathBuf> {
    let files = json_files(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../vectors"));
    files.iter().filter(|file| file.ends_with("case.json")).map(|file| file.parent().unwrap().to_owned()).collect()
}

fn json_files(folder: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in fs::read_dir(folder).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            found.extend(json_files(&path));
        } else if path.extension().is_some_and(|extension| extension == "json") {
            found.push(path);
        }
    }
    found.sort();
    found
}
