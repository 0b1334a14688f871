//! Writes a configuration document, and reports what became of it.

use http::Method;
use plangate_api::{DocumentAnswer, DocumentPut};
use plangate_files::document_file::DocumentFile;
use plangate_records::settings::DocumentKind;

use crate::api::random_ids;
use crate::api::{Api, RetryPolicy};
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;
use crate::settings::changed_document_view::name;
use crate::settings::workspace_names;

/// Writes the document of a file in place of the version with this etag, and reports the result.
pub(crate) fn write(
    api: &Api<'_>,
    console: &Console,
    kind: DocumentKind,
    file: &DocumentFile,
    etag: Option<String>,
    validate_only: bool,
) -> Result<Exit, CliError> {
    let mut document = file.in_folder(kind);
    workspace_names::resolve(api, console, std::slice::from_mut(&mut document))?;

    let request = DocumentPut {
        etag,
        request_id: random_ids::request_id()?,
        validate_only,
        namespace: file.namespace.clone(),
        owner: file.owner.clone(),
        spec: document.spec,
    };
    let path = ["v1", kind.plural(), file.id.as_str()];
    let answer: DocumentAnswer =
        api.send(&Method::PUT, &path, &request, RetryPolicy::Idempotent).map_err(|error| error.in_document(file))?;
    report(console, &answer, if answer.committed { "written" } else { "valid, and not written" })
}

/// Prints what became of a document.
pub(crate) fn report(console: &Console, answer: &DocumentAnswer, result: &str) -> Result<Exit, CliError> {
    if console.json {
        console.out_json(answer)?;
    }
    let DocumentAnswer { document, change, warnings, .. } = answer;
    let what = name(document.kind, &document.id, Some(&document.spec));
    match change {
        Some(change) => {
            console.note(&format!("{what} is unchanged until a second administrator accepts {change}"));
            if matches!(document.kind.as_str(), "grant" | "group" | "principal") {
                console.note(
                    "if an administrator's change also removes permissions, the removal takes effect immediately",
                );
            }
            console.note(&format!("see `plangate config changes {change}`"));
        }
        None => console.note(&format!("{what} {result}")),
    }
    for warning in warnings {
        console.note(&format!("warning: {}", inert(warning)));
    }
    Ok(if change.is_some() { Exit::Waiting } else { Exit::Success })
}
