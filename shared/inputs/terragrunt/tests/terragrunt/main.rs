//! Terragrunt units, as far as they can be tested without Terragrunt.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::indexing_slicing)]

mod placeholders;
mod units;
mod verdicts;

use std::fs;
use std::path::Path;

use tempfile::TempDir;

/// Creates a temporary directory with these files.
fn create_directory(files: &[(&str, &str)]) -> TempDir {
    let dir = tempfile::tempdir().unwrap();
    for (path, content) in files {
        write(dir.path(), path, content);
    }
    dir
}

fn write(dir: &Path, path: &str, content: &str) {
    let file = dir.join(path);
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    fs::write(file, content).unwrap();
}
