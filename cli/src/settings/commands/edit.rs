//! `edit`: opens a configuration document in the editor, and writes it when the editor is closed.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Command;

use plangate_api::{ApiErrorBody, Document, ErrorCode};
use plangate_files::document_file::{DocumentFile, FILE_LIMIT};
use plangate_records::settings::DocumentKind;
use plangate_terminal::style::Paint;

use crate::api::Api;
use crate::api::settings::document;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::text_file::read_text;
use crate::format::inert;
use crate::output::console::Console;
use crate::output::interrupt::leave_terminal_to;
use crate::settings::{document_view, document_write};

/// What the lines with the last error begin with.
const ERROR: &str = "# error: ";

/// Edits a document.
///
/// # Errors
/// The API refuses, or the editor fails. The edited text is kept then.
pub(crate) fn edit(api: &Api<'_>, console: &Console, kind: DocumentKind, id: &str) -> Result<Exit, CliError> {
    let answer = document(api, kind, id)?;
    check_source(&answer.document)?;
    let etag = answer.document.etag.clone();
    let original = document_view::editable(&answer, Paint(false));
    // Other users of this machine must not read the document.
    let folder = tempfile::Builder::new().prefix("plangate-").permissions(Permissions::from_mode(0o700)).tempdir();
    let folder = folder.map_err(|source| CliError::Write { path: "a temporary directory".to_owned(), source })?;
    let path = folder.path().join(format!("{}.yaml", kind.as_str()));
    save(&path, &original)?;
    loop {
        let closed = open_editor(&path);
        // What is no text in UTF-8 is refused below, and stays in the file as it is.
        let text = read_text(&path, FILE_LIMIT).ok().and_then(|text| String::from_utf8(text).ok());
        let text = text.map(|text| without_error(&text));
        if text.as_ref().is_some_and(|text| text.trim().is_empty() || text.trim_end() == original.trim_end()) {
            closed?;
            console.note("nothing was changed");
            return Ok(Exit::Success);
        }
        let has_failed = closed.is_err();
        let error = match closed.and_then(|()| write(api, console, kind, id, &path, &etag)) {
            Ok(exit) => return Ok(exit),
            Err(error) => error,
        };
        // If the document has changed meanwhile, no text can be right.
        let is_outdated = error.is(ErrorCode::EtagMismatch);
        if !has_failed && !is_outdated && console.can_ask() {
            console.note(&error.to_string());
            if console.ask("edit the text again?")? {
                if let Some(text) = text {
                    save(&path, &format!("{ERROR}{}\n{text}", inert(&error.to_string())))?;
                }
                continue;
            }
        }
        let kept = folder.keep().join(path.file_name().unwrap_or_default());
        let shown = inert(&kept.to_string_lossy());
        let (kind, id) = (kind.as_str(), inert(id));
        console.note(&match is_outdated {
            true => format!("run `plangate {kind} edit {id}` again, and copy your change from `{shown}`"),
            false => format!("your edits are saved in `{shown}`; to submit them, run `plangate {kind} put {shown}`"),
        });
        return Err(error);
    }
}

/// Refuses a document that cannot be changed by hand, as the control plane would after the editor is closed.
fn check_source(document: &Document) -> Result<(), CliError> {
    let Some(source) = document.source.as_ref().filter(|source| !source.is_default()) else { return Ok(()) };
    let message = format!("the {} `{}` is managed by {source}", document.kind.as_str(), document.id);
    let details = serde_json::json!({ "source": source });
    Err(CliError::Refused(Box::new(ApiErrorBody { reason: ErrorCode::OwnedElsewhere, message, details })))
}

/// Writes the edited text in place of the version that was opened.
fn write(
    api: &Api<'_>,
    console: &Console,
    kind: DocumentKind,
    id: &str,
    path: &Path,
    etag: &str,
) -> Result<Exit, CliError> {
    let file = DocumentFile::read(path, kind)?;
    if file.id != id {
        return Err(CliError::Usage(format!(
            "the id `{}` cannot be changed while editing; use `put` to create a document with another id",
            inert(id)
        )));
    }
    document_write::write(api, console, kind, &file, Some(etag.to_owned()), false)
}

/// Opens a file in the editor of `VISUAL` or `EDITOR`, or else in `vi`, and waits until it is closed.
fn open_editor(path: &Path) -> Result<(), CliError> {
    let mut named = ["VISUAL", "EDITOR"].into_iter().filter_map(|name| std::env::var(name).ok());
    let editor = named.find(|editor| !editor.trim().is_empty()).unwrap_or_else(|| "vi".to_owned());
    // The variable can contain options, as in `code --wait`.
    let mut command = Command::new("sh");
    command.args(["-c", &format!("{editor} \"$1\""), "sh"]).arg(path);
    if leave_terminal_to(|| command.status()).is_ok_and(|status| status.success()) {
        return Ok(());
    }
    let message = format!(
        "the editor `{}` failed, so nothing was written; set VISUAL or EDITOR to a working editor",
        inert(&editor)
    );
    Err(CliError::Machine(message))
}

fn save(path: &Path, text: &str) -> Result<(), CliError> {
    std::fs::write(path, text).map_err(|source| CliError::Write { path: inert(&path.to_string_lossy()), source })
}

/// The text without the error that was added to it.
fn without_error(text: &str) -> String {
    text.lines().filter(|line| !line.starts_with(ERROR)).map(|line| format!("{line}\n")).collect()
}
