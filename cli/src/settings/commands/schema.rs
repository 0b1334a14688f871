//! `plangate schema`

use plangate_records::settings::{DocumentKind, published_schema};

use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;

/// Prints the JSON schema of files with a document of this kind. This needs no API.
pub(crate) fn schema(console: &Console, kind: DocumentKind) -> Result<Exit, CliError> {
    let schema = published_schema::of_document(kind);
    if console.json {
        console.out_json(&schema)?;
    } else {
        console.out(&format!("{schema:#}\n"))?;
    }
    Ok(Exit::Success)
}
