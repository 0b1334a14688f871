//! `plangate config export`

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use plangate_api::Document;
use plangate_files::yaml;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::profile::ProfileUse;
use plangate_records::settings::source::Source;
use serde_json::json;

use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::api::settings::all;
use crate::args::config::ConfigExport;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert};
use crate::output::console::Console;

/// Writes each document of a source into a file of its own.
pub(super) fn export(api: &Api<'_>, console: &Console, args: &ConfigExport) -> Result<Exit, CliError> {
    let folder = inert(&args.folder.to_string_lossy());
    let is_empty = std::fs::read_dir(&args.folder).map_or(true, |mut entries| entries.next().is_none());
    if !is_empty {
        return Err(CliError::Usage(format!("`{folder}` is not empty: pass a new or empty directory")));
    }
    let wanted = match &args.source {
        Some(name) => Source::folder(name).map_err(|error| CliError::Usage(error.to_string()))?,
        None => Source::default(),
    };
    let mut documents = Vec::new();
    for of_kind in in_parallel(&DocumentKind::ALL, |kind| all(api, *kind)) {
        documents.extend(of_kind?);
    }
    let source = |document: &Document| document.source.clone().unwrap_or_default();
    let (documents, others): (Vec<_>, Vec<_>) = documents.into_iter().partition(|document| source(document) == wanted);
    let files = files(&documents);
    for (path, document) in &files {
        write(&args.folder.join(path), &text(document))?;
    }

    let others_of: BTreeSet<String> = others.iter().map(|document| inert(&source(document).to_string())).collect();
    if console.json {
        let paths: Vec<_> = files.keys().map(|path| path.to_string_lossy()).collect();
        console.out_json(&json!({ "files": paths, "left_out": others.len() }))?;
        return Ok(Exit::Success);
    }
    console.note(&format!("`{folder}` has {}", counts(&documents)));
    if !others.is_empty() {
        let sources: Vec<String> = others_of.into_iter().collect();
        console.note(&format!(
            "{} not exported, because other sources manage them: {}",
            others.len(),
            sources.join(", ")
        ));
    }
    if documents.iter().all(|document| document.kind == DocumentKind::Workspace) {
        console.note("only workspaces were exported; only administrators of the whole installation can read other configuration documents");
    }
    if args.source.is_none() {
        console.note(&format!(
            "next: commit the directory to a repository, then run `plangate config plan {folder} --take-over`"
        ));
    }
    Ok(Exit::Success)
}

/// The numbers of documents: `3 workspaces, 1 policy`.
fn counts(documents: &[Document]) -> String {
    let of_kind = |kind: DocumentKind| match documents.iter().filter(|document| document.kind == kind).count() {
        0 => None,
        1 => Some(format!("1 {}", kind.as_str())),
        number => Some(format!("{number} {}", kind.plural())),
    };
    let counts: Vec<String> = DocumentKind::ALL.into_iter().filter_map(of_kind).collect();
    if counts.is_empty() { count(0, "document") } else { counts.join(", ") }
}

/// The documents by their paths, such as `shop/workspaces/payments.yaml`.
fn files(documents: &[Document]) -> BTreeMap<PathBuf, &Document> {
    // Some file systems do not distinguish letter cases.
    let mut taken = BTreeSet::new();
    let mut files = BTreeMap::new();
    for document in documents {
        let folder = Path::new(&file_name(&document.namespace)).join(document.kind.plural());
        let name = match document.spec.get("name").and_then(|name| name.as_str()) {
            Some(name) if document.kind == DocumentKind::Workspace => file_name(name),
            _ => file_name(&document.id),
        };
        let mut path = folder.join(format!("{name}.yaml"));
        if !taken.insert(path.to_string_lossy().to_lowercase()) {
            path = folder.join(format!("{name}-{}.yaml", document.id));
        }
        files.insert(path, document);
    }
    files
}

/// A name that every file system accepts, and that is not hidden.
fn file_name(name: &str) -> String {
    let is_safe = |c: char| c.is_alphanumeric() || "-_.".contains(c);
    let name: String = name.chars().map(|c| if is_safe(c) { c } else { '-' }).take(60).collect();
    if name.starts_with('.') { format!("-{name}") } else { name }
}

/// A document as people write it.
fn text(document: &Document) -> String {
    let Document { id, namespace, owner, .. } = document;
    let spec = document.profile.as_ref().map_or_else(|| document.spec.clone(), ProfileUse::to_spec);
    let content = json!({ "id": id, "namespace": namespace, "owner": owner, "spec": spec });
    format!("kind: {}\n{}", document.kind.as_str(), yaml::to_text(&content))
}

fn write(path: &Path, text: &str) -> Result<(), CliError> {
    let written = path.parent().map_or(Ok(()), std::fs::create_dir_all).and_then(|()| std::fs::write(path, text));
    written.map_err(|source| CliError::Write { path: inert(&path.to_string_lossy()), source })
}
