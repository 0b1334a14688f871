//! `plangate policy`, `grant`, `principal`, `group` and `profile`, and the same commands for workspaces: get, put, edit, list and delete
//! configuration documents.

use plangate_api::{Document, DocumentAnswer, DocumentsAnswer, ErrorCode};
use plangate_files::document_file::DocumentFile;
use plangate_records::settings::DocumentKind;
use serde::Serialize;

use super::edit;
use crate::api::Api;
use crate::api::random_ids;
use crate::api::settings::{all, document, workspaces_with_status};
use crate::args::documents::{DocumentCommand, Put};
use crate::clock;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;
use crate::settings::changed_document_view::name;
use crate::settings::deletion_view;
use crate::settings::document_view;
use crate::settings::document_write::{report, write};
use crate::settings::permissions::{self, Permission};
use crate::settings::workspace_names::WorkspaceNames;

/// The output of `grant list --json`.
#[derive(Serialize)]
struct GrantList {
    documents: Vec<Document>,
    permissions: Vec<Permission>,
}

/// Runs a command about documents of a kind.
pub(crate) fn documents(
    api: &Api<'_>,
    console: &Console,
    kind: DocumentKind,
    command: &DocumentCommand,
) -> Result<Exit, CliError> {
    match command {
        DocumentCommand::Get { id } => get(api, console, kind, id),
        DocumentCommand::Put(args) => put(api, console, kind, args),
        DocumentCommand::Edit { id } => edit::edit(api, console, kind, id),
        DocumentCommand::Delete { id, yes } => delete(api, console, kind, id, *yes),
        DocumentCommand::List => list(api, console, kind),
    }
}

/// Shows a document.
pub(crate) fn get(api: &Api<'_>, console: &Console, kind: DocumentKind, id: &str) -> Result<Exit, CliError> {
    let answer = document(api, kind, id)?;
    if console.json {
        console.out_json(&answer)?;
    } else {
        let names = WorkspaceNames::for_grants(api, std::slice::from_ref(&answer.document));
        console.out(&document_view::document(&answer, &names, console.paint))?;
    }
    Ok(Exit::Success)
}

/// Lists all documents of a kind.
pub(crate) fn list(api: &Api<'_>, console: &Console, kind: DocumentKind) -> Result<Exit, CliError> {
    let mut documents = match kind {
        DocumentKind::Workspace => workspaces_with_status(api)?,
        kind => all(api, kind)?,
    };
    if console.json && kind == DocumentKind::Grant {
        let permissions = permissions::resolve(api, &documents, clock::now()?)?;
        console.out_json(&GrantList { documents, permissions })?;
    } else if console.json {
        console.out_json(&DocumentsAnswer { documents, cursor: None, revision: None })?;
    } else if documents.is_empty() {
        console.note(&format!("there are no {} that you are allowed to read", kind.plural()));
    } else {
        if kind == DocumentKind::Workspace {
            documents.sort_by_cached_key(|one| one.name().to_lowercase());
        }
        let names = WorkspaceNames::for_grants(api, &documents);
        console.out(&document_view::documents(kind, &documents, &names, clock::now()?, console.paint))?;
    }
    Ok(Exit::Success)
}

/// Writes a document from a file.
pub(crate) fn put(api: &Api<'_>, console: &Console, kind: DocumentKind, args: &Put) -> Result<Exit, CliError> {
    let file = DocumentFile::read(&args.file, kind)?;
    let etag = match args.etag.as_deref() {
        Some("none") => None,
        Some(etag) => Some(etag.to_owned()),
        None if file.etag.is_some() => file.etag.clone(),
        None => match document(api, kind, &file.id) {
            Ok(answer) => Some(answer.document.etag),
            Err(error) if error.is(ErrorCode::NotFound) => None,
            Err(error) => return Err(error),
        },
    };
    write(api, console, kind, &file, etag, args.validate_only)
}

/// Deletes a document, after a question.
pub(crate) fn delete(
    api: &Api<'_>,
    console: &Console,
    kind: DocumentKind,
    id: &str,
    yes: bool,
) -> Result<Exit, CliError> {
    let current = document(api, kind, id)?;
    let send = |validate_only: bool| -> Result<DocumentAnswer, CliError> {
        let request_id = random_ids::request_id()?;
        let mut query = vec![("etag", current.document.etag.as_str()), ("request_id", request_id.as_str())];
        query.extend(validate_only.then_some(("validate_only", "true")));
        api.delete(&["v1", kind.plural(), id], &query)
    };

    if !yes {
        let preview = if kind == DocumentKind::Workspace { send(true)?.deletion } else { None };
        deletion_view::print(console, preview.as_ref(), false);
        if !is_confirmed(console, &current.document)? {
            if console.json {
                console.out_json(&DocumentAnswer { deletion: preview, ..current })?;
            }
            console.note("nothing was deleted");
            return Ok(Exit::Canceled);
        }
    }

    let answer = send(false)?;
    let exit = report(console, &answer, if answer.committed { "deleted" } else { "not deleted" })?;
    deletion_view::print(console, answer.deletion.as_ref(), answer.committed);
    Ok(exit)
}

fn is_confirmed(console: &Console, document: &Document) -> Result<bool, CliError> {
    if !console.can_ask() {
        return Err(CliError::Usage("confirm the deletion with --yes".to_owned()));
    }
    let name = name(document.kind, &document.id, Some(&document.spec));
    let consequence = match document.kind {
        DocumentKind::Workspace => {
            " (its waiting runs end and its name can be reused; its infrastructure, state and audit log are kept)"
        }
        _ => "",
    };
    console.ask(&format!("delete the {name}{consequence}?"))
}
