//! Plan JSON in memory. It has secrets, so it is never written or printed.

use std::path::{Path, PathBuf};

use plangate_files::FileError;
use plangate_files::text_file::{PLAN_DOCUMENT_LIMIT, read_text};
use plangate_plan::document::{DocumentError, PlanDocument};
use plangate_secrets::{RedactionPolicy, SecretSearch};

use crate::wrong_input::{TopLevelFields, diagnose};
use crate::{configuration, redaction};

/// The most lines that are tried as the start of the JSON.
const MAX_STARTS: usize = 1000;

/// The decoded content of a file that should be plan JSON.
pub struct PlanJson {
    pub(crate) path: PathBuf,
    pub(crate) bytes: Vec<u8>,
    /// The directory that may have the plan's configuration.
    pub(crate) configuration: Option<PathBuf>,
    note: Option<&'static str>,
}

impl PlanJson {
    /// Reads a file; `-` is standard input. `configuration` is the plan's configuration directory, if the file is elsewhere.
    ///
    /// # Errors
    /// The file cannot be read or is too large, or the directory does not exist.
    pub fn read(path: &Path, configuration: Option<&Path>) -> Result<Self, FileError> {
        if let Some(directory) = configuration.filter(|directory| !directory.is_dir()) {
            return Err(FileError::invalid(directory, "`--configuration` needs a directory"));
        }

        let bytes = read_text(path, PLAN_DOCUMENT_LIMIT)?;
        Ok(Self::new(path, bytes, configuration.or_else(|| directory_of(path))))
    }

    /// Skips text around the JSON, such as a warning of the shell.
    pub(crate) fn new(path: &Path, mut bytes: Vec<u8>, configuration: Option<&Path>) -> Self {
        let note = surrounded_document(&bytes).map(|(start, end)| {
            let is_wrapped = bytes.starts_with(b"[command]") || end < bytes.trim_ascii_end().len();
            bytes.truncate(end);
            bytes.drain(..start);

            if is_wrapped {
                "skipped text around the plan JSON; to avoid it, set `terraform_wrapper: false` for setup-terraform"
            } else {
                "skipped text around the plan JSON"
            }
        });
        Self { path: path.to_owned(), bytes, configuration: configuration.map(Path::to_owned), note }
    }

    /// Says that text was skipped. It is not quoted, because a wrapper repeats the plan there.
    #[must_use]
    pub const fn note(&self) -> Option<&'static str> {
        self.note
    }

    /// Parses the plan and finds its secrets, with whatever configuration is at hand.
    ///
    /// # Errors
    /// The file is not plan JSON; see [`Self::explain`].
    pub fn analyze(&self, policy: &RedactionPolicy) -> Result<(PlanDocument<'_>, SecretSearch), DocumentError> {
        let mut plan = PlanDocument::parse_untrusted(&self.bytes)?;
        let directory = self.configuration.as_deref().and_then(|root| configuration::read(root, &plan));

        let search = redaction::with_files(&mut plan, policy, directory.as_ref());
        Ok((plan, search))
    }

    /// Says what the file is instead of plan JSON, and how to get the right one.
    #[must_use]
    pub fn explain(&self, error: &DocumentError) -> FileError {
        let detail = diagnose(&self.bytes, &self.path.to_string_lossy());
        let detail = detail.unwrap_or_else(|| format!("{error}; pass the whole, unchanged output of `show -json`"));
        FileError::invalid(&self.path, format!("{detail} ({})", error.reason()))
    }
}

/// Standard input has no directory.
pub(crate) fn directory_of(file: &Path) -> Option<&Path> {
    match file.parent() {
        _ if file == Path::new("-") => None,
        Some(directory) if directory.as_os_str().is_empty() => Some(Path::new(".")),
        directory => directory,
    }
}

/// The place of a document that is surrounded by other text. `None` if the bytes are only a document, or have none.
fn surrounded_document(bytes: &[u8]) -> Option<(usize, usize)> {
    let starts_with_it = bytes.trim_ascii_start().starts_with(b"{");
    // Engines write the document on one line, so this passes all of it.
    let text = bytes.trim_ascii_end();
    let last_line = memchr::memrchr(b'\n', text).and_then(|at| text.get(at + 1..)).unwrap_or(text);
    if starts_with_it && !is_workflow_command(last_line) {
        return None;
    }
    let line_starts = std::iter::once(0).chain(memchr::memchr_iter(b'\n', bytes).map(|at| at + 1));
    let starts = line_starts.filter(|start| bytes.get(*start) == Some(&b'{')).take(MAX_STARTS);
    starts.into_iter().find_map(|start| {
        let (fields, length) = TopLevelFields::parse(bytes.get(start..)?)?;
        let end = start + length;
        let is_over = bytes
            .get(end..)?
            .split(|byte| *byte == b'\n')
            .all(|line| line.trim_ascii().is_empty() || is_workflow_command(line));
        (fields.format_version.is_some() && is_over).then_some((start, end))
    })
}

/// Whether a line is a command for GitHub Actions, such as `::debug::`. Wrappers of an engine print them after its output.
fn is_workflow_command(line: &[u8]) -> bool {
    line.starts_with(b"::")
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLAN: &str = r#"{"format_version":"1.2","resource_changes":[]}"#;

    #[test]
    fn text_around_a_document_is_found() {
        for (before, after) in [
            ("[command]/bin/terraform show -json plan.tfplan\n", "\n"),
            ("\nWarning: {\n{ not this }\n", ""),
            ("", "\n::debug::Terraform exited with code 0.\r\n::set-output name=stdout::x\n"),
        ] {
            let text = format!("{before}{PLAN}{after}");
            let found = surrounded_document(text.as_bytes()).and_then(|(start, end)| text.get(start..end));
            assert_eq!(found, Some(PLAN), "{text}");
        }
        for text in [PLAN, "", "Plan: 1 to add", "x\n{}", &format!("x\n{PLAN}{PLAN}"), &format!("{PLAN}\nmore")] {
            assert_eq!(surrounded_document(text.as_bytes()), None, "{text}");
        }
    }
}
