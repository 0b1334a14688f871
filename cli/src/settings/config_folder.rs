//! A folder with configuration documents, as people save them.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use plangate_api::{DocumentProblem, FolderDocument};
use plangate_files::document_file::{DocumentFile, documents, parse_kind};
use plangate_files::yaml::{Written, utf8};
use plangate_records::settings::DocumentKind;
use serde::Serialize;
use serde_json::Value;

use crate::error::CliError;
use crate::files::text_file::read_text;
use crate::format::inert;

/// The maximum size of a file, in bytes.
const FILE_LIMIT: u64 = 16 * 1024 * 1024;
/// The endings of files with documents.
const ENDINGS: [&str; 3] = ["yaml", "yml", "json"];

/// The documents of a folder, and what is wrong with its files.
#[derive(Debug, Default)]
pub(crate) struct ConfigFolder {
    documents: BTreeMap<(DocumentKind, String), PlacedDocument>,
    /// The problems of the files.
    pub(crate) problems: Vec<Problem>,
}

/// A document with the place where it begins.
#[derive(Debug)]
struct PlacedDocument {
    content: DocumentFile,
    file: String,
    line: Option<u64>,
}

/// What has to be corrected.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) struct Problem {
    /// The file, if the problem is in one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) file: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) line: Option<u64>,
    /// The kind of the document, if it is known.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) kind: Option<DocumentKind>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) id: Option<String>,
    /// The stable reason.
    pub(crate) reason: String,
    pub(crate) message: String,
}

impl ConfigFolder {
    /// Reads all files of a folder and of the folders in it. What is wrong in the folder is one of its problems.
    pub(crate) fn read(folder: &Path) -> Result<Self, CliError> {
        let mut read = Self::default();
        for path in read.files(folder)? {
            let file = inert(&path.to_string_lossy());
            match read_text(&path, FILE_LIMIT) {
                Ok(text) => read.add_file(&file, text),
                Err(error) => read.problem(&file, None, unreadable(&path, error)),
            }
        }
        read.problems.sort();
        Ok(read)
    }

    /// The files with documents, sorted by name. Hidden files and folders belong to other programs.
    fn files(&mut self, folder: &Path) -> Result<Vec<PathBuf>, CliError> {
        let failed = |source| CliError::read(inert(&folder.to_string_lossy()), source);
        let mut entries: Vec<PathBuf> = Vec::new();
        for entry in std::fs::read_dir(folder).map_err(failed)? {
            entries.push(entry.map_err(failed)?.path());
        }
        entries.sort();
        let mut files = Vec::new();
        for path in entries {
            let is_hidden = path.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'));
            let file = inert(&path.to_string_lossy());
            // The gate would lose the documents of each file that is left out here by mistake.
            if is_hidden {
                continue;
            } else if path.is_dir() && path.is_symlink() {
                // It could lead back here.
                self.problem(
                    &file,
                    None,
                    "symbolic links to directories are not followed: replace the link with the directory itself",
                );
            } else if path.is_dir() {
                match self.files(&path) {
                    Ok(inner) => files.extend(inner),
                    Err(error) => self.problem(&file, None, unreadable(&path, error)),
                }
            } else if has_documents(&path) {
                files.push(path);
            } else if path.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("txt"))
                && let Some(name) = path.file_stem().map(Path::new).filter(|name| has_documents(name))
            {
                // Windows hides the ending that Notepad adds.
                let name = inert(&name.to_string_lossy());
                self.problem(
                    &file,
                    None,
                    format!("rename this file to `{name}`, or delete the file if you want its configuration documents removed"),
                );
            }
        }
        Ok(files)
    }

    fn add_file(&mut self, file: &str, text: Vec<u8>) {
        let has_comment = |text: &str| text.lines().any(|line| line.trim_start().starts_with('#'));
        match utf8(text).and_then(|text| Ok((documents(&text)?, has_comment(&text)))) {
            // An editor or a full disk can leave such a file behind.
            Ok((documents, false)) if documents.is_empty() => {
                self.problem(
                    file,
                    None,
                    "this file is empty; delete the file if you want its configuration documents removed",
                );
            }
            Ok((documents, _)) => documents.into_iter().for_each(|document| self.add(file, document)),
            Err(error) => self.problem(file, error.line, error.problem),
        }
    }

    fn add(&mut self, file: &str, mut written: Written) {
        if is_schema(&written.value) {
            return;
        }
        let line = written.lines.get("").copied();
        let kind = match kind(&mut written) {
            Ok(kind) => kind,
            Err(problem) => return self.problem(file, written.lines.get("/kind").copied().or(line), problem),
        };
        let content = match DocumentFile::of(written, kind) {
            Ok(content) => content,
            Err(error) => return self.problem(file, error.line.or(line), error.problem),
        };
        let name = (kind, content.id.clone());
        if let Some(other) = self.documents.get(&name) {
            let place = place(Some(&other.file), other.line);
            return self.problem(file, line, format!("{place} has the same {} `{}`", kind.as_str(), inert(&name.1)));
        }
        self.documents.insert(name, PlacedDocument { content, file: file.to_owned(), line });
    }

    fn problem(&mut self, file: &str, line: Option<u64>, message: impl Into<String>) {
        self.problems.push(Problem {
            file: Some(file.to_owned()),
            line,
            kind: None,
            id: None,
            reason: "file-invalid".to_owned(),
            message: message.into(),
        });
    }

    /// Whether the folder has no documents.
    pub(crate) fn is_empty(&self) -> bool {
        self.documents.is_empty()
    }

    /// The documents for a request.
    pub(crate) fn documents(&self) -> Vec<FolderDocument> {
        self.documents.iter().map(|((kind, _), document)| document.content.in_folder(*kind)).collect()
    }

    /// Whether a document is in the file with this path.
    pub(crate) fn is_in(&self, document: &FolderDocument, path: &Path) -> bool {
        let placed = self.documents.get(&(document.kind, document.id.clone()));
        placed.is_some_and(|placed| placed.file == inert(&path.to_string_lossy()))
    }

    /// A document for a comparison.
    pub(crate) fn document(&self, kind: DocumentKind, id: &str) -> Option<FolderDocument> {
        let document = self.documents.get(&(kind, id.to_owned()))?;
        Some(document.content.in_folder(kind))
    }

    /// Where a document begins, such as `gate/payments.yaml:12`.
    pub(crate) fn place(&self, kind: DocumentKind, id: &str) -> Option<String> {
        let document = self.documents.get(&(kind, id.to_owned()))?;
        Some(place(Some(&document.file), document.line))
    }

    /// A problem that the control plane has found, with the line of the field that it names.
    pub(crate) fn located(&self, problem: DocumentProblem) -> Problem {
        let DocumentProblem { kind, id, reason, message } = problem;
        let (mut file, mut line, mut text) = (None, None, message);
        if let Some(document) = self.documents.get(&(kind, id.clone())) {
            let found;
            (text, found) = document.content.line_in(&text);
            (file, line) = (Some(document.file.clone()), found.or(document.line));
        }
        Problem { file, line, kind: Some(kind), id: Some(id), reason, message: text }
    }
}

impl Problem {
    /// The place of the problem. One that is in no file is about a document that only the gate has.
    pub(crate) fn place(&self) -> String {
        match (&self.file, self.kind, &self.id) {
            (None, Some(kind), Some(id)) => format!("{} {}", kind.as_str(), inert(id)),
            (file, ..) => place(file.as_deref(), self.line),
        }
    }
}

fn place(file: Option<&str>, line: Option<u64>) -> String {
    let file = file.unwrap_or_default();
    line.map_or_else(|| file.to_owned(), |line| format!("{file}:{line}"))
}

/// Whether a file with this name has documents.
fn has_documents(path: &Path) -> bool {
    path.extension().is_some_and(|ending| ENDINGS.iter().any(|known| ending.eq_ignore_ascii_case(known)))
}

/// Why a file or a folder in the folder cannot be read.
fn unreadable(path: &Path, error: CliError) -> String {
    match error {
        CliError::File { detail, .. } => detail,
        CliError::Read { source, .. } if path.is_symlink() => format!("this symbolic link is broken: {source}"),
        CliError::Read { source, .. } => format!("this cannot be read: {source}"),
        error => error.to_string(),
    }
}

/// Whether this is a JSON schema, such as `plangate schema` prints for editors, and no document.
fn is_schema(value: &Value) -> bool {
    let dialect = value.get("$schema").and_then(Value::as_str).unwrap_or_default();
    value.get("kind").is_none()
        && ["https://json-schema.org/", "http://json-schema.org/"].iter().any(|home| dialect.starts_with(home))
}

/// The kind that a document names, in any letter case. It is written back as plangate writes it.
fn kind(written: &mut Written) -> Result<DocumentKind, String> {
    let names = || DocumentKind::ALL.map(|kind| format!("`{}`", kind.as_str())).join(", ");
    let Some(named) = written.value.get_mut("kind") else {
        return Err(format!("a document needs `kind`, which is one of {}", names()));
    };
    let kind = parse_kind(named.as_str().unwrap_or_default())?;
    *named = Value::from(kind.as_str());
    Ok(kind)
}
