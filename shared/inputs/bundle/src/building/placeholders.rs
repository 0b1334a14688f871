//! Refuses pointers of Git LFS and files locked by git-crypt, if the configuration can read them.
//!
//! Functions such as `file` have exact rules. But any argument of a provider can be a path, and so can any word of a command. So a file
//! also counts as read if a text of the configuration or of its values names it, or a folder around it.

use std::collections::BTreeMap;

use plangate_hcl::{Body, Expression};

use crate::BundleError;
use crate::analysis::reads::{Access, Analysis};
use crate::content::placeholder::require_content_of;
use crate::content::tree::{Tree, is_above};

/// Parts of the names of arguments that can take a folder.
const FOLDER_ARGUMENTS: [&str; 5] = ["chart", "context", "dir", "path", "source"];

/// Refuses the first of `files` that lacks its content and can be read. `given` are the values of variables.
pub(super) fn require_read_files<'f>(
    files: impl Iterator<Item = &'f str>,
    tree: &Tree,
    analyses: &[Analysis],
    given: &BTreeMap<String, Expression>,
) -> Result<(), BundleError> {
    let mut names = None;
    for path in files {
        let Err(refusal) = require_content_of(path, &tree.disk(path)) else { continue };
        let names = names.get_or_insert_with(|| Names::of(analyses, given));
        let is_read = analyses.iter().any(|analysis| has_path(analysis, tree, path)) || names.include(tree, path);
        if is_read && !analyses.iter().any(|analysis| is_written(analysis, path)) {
            return Err(refusal);
        }
    }
    Ok(())
}

/// Whether the plan replaces the file, as `archive_file` does with a committed zip.
fn is_written(analysis: &Analysis, path: &str) -> bool {
    analysis.paths.keys().any(|(pattern, access)| *access == Access::Written && pattern.is_exact() && pattern.has(path))
}

fn has_path(analysis: &Analysis, tree: &Tree, path: &str) -> bool {
    analysis.paths.keys().any(|(pattern, access)| match access {
        Access::Written | Access::Computed => false,
        Access::Optional | Access::Required => pattern.has(path),
        Access::Mentioned | Access::Passed => {
            let is_around = pattern.base == tree.planned || is_above(&pattern.base, &tree.planned);
            pattern.has(path) || !is_around && pattern.below().has(path)
        }
    })
}

/// What the texts of a configuration can name.
#[derive(Default)]
struct Names {
    /// `app.zip` for `"build/app.zip"`.
    files: Vec<String>,
    /// `.zip` for `"${var.name}.zip"`.
    endings: Vec<String>,
    /// `site` for `"./site"`, and for `source_dir = "site"`.
    folders: Vec<String>,
    /// The folders of the modules with `source_dir = path.module`.
    whole_modules: Vec<String>,
}

impl Names {
    fn of(analyses: &[Analysis], given: &BTreeMap<String, Expression>) -> Self {
        let mut names = Self::default();
        for module in analyses.iter().flat_map(|analysis| &analysis.modules) {
            for (_, block) in module.config.located_blocks() {
                if block.kind != "terraform" {
                    names.add_body(&block.body, &block.kind, &module.folder);
                }
            }
        }
        for (variable, value) in given {
            names.add_argument(variable, value);
        }
        names
    }

    fn add_body(&mut self, body: &Body, kind: &str, module: &str) {
        for attribute in &body.attributes {
            let key = attribute.key.as_str();
            if matches!((kind, key), (_, "description" | "excludes") | ("module", "source")) {
                continue;
            }
            if key.starts_with("source") && is_own_folder(&attribute.value) {
                self.whole_modules.push(module.to_owned());
            }
            self.add_argument(key, &attribute.value);
        }
        for block in &body.blocks {
            self.add_body(&block.body, &block.kind, module);
        }
    }

    fn add_argument(&mut self, name: &str, value: &Expression) {
        let takes_folder = FOLDER_ARGUMENTS.iter().any(|part| name.contains(part));
        self.add_expression(value, takes_folder);
    }

    fn add_expression(&mut self, expression: &Expression, takes_folder: bool) {
        match expression {
            // The analysis has the exact paths of these.
            Expression::Call(call) if call.name.starts_with("file") => return,
            Expression::String(text) => {
                for word in text.split(is_separator).chain([text.as_str()]) {
                    let name =
                        word.rsplit('/').find(|name| !name.is_empty() && !name.contains('*')).unwrap_or_default();
                    self.files.push(name.to_owned());
                    if takes_folder || word.contains('/') {
                        self.folders.push(name.to_owned());
                    }
                }
            }
            Expression::Template(parts) => {
                let continued = parts.iter().skip(1).filter_map(Expression::as_str);
                let words = continued.filter_map(|text| text.split(is_separator).next());
                self.endings.extend(words.filter(|word| word.len() > 1 && word.contains('.')).map(str::to_owned));
            }
            _ => {}
        }
        for part in expression.parts() {
            self.add_expression(part, takes_folder);
        }
    }

    fn include(&self, tree: &Tree, path: &str) -> bool {
        // The names of the planned folder and of those above it are in many texts, such as tags.
        let inside = path.strip_prefix(&tree.in_planned("")).unwrap_or(path);
        let (folders, file) = inside.rsplit_once('/').unwrap_or(("", inside));
        self.files.iter().any(|name| name == file)
            || self.endings.iter().any(|ending| file.ends_with(ending))
            || folders.split_terminator('/').any(|folder| self.folders.iter().any(|name| name == folder))
            || self.whole_modules.iter().any(|module| is_above(module, path))
    }
}

fn is_separator(letter: char) -> bool {
    letter.is_whitespace() || "\"'=;".contains(letter)
}

fn is_own_folder(value: &Expression) -> bool {
    match value {
        Expression::Template(parts) => parts.iter().all(is_own_folder),
        Expression::String(text) => matches!(text.as_str(), "." | "./" | "/"),
        _ => matches!(value.reference(), Some(("path", _))),
    }
}
