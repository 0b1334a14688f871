//! `plangate config transfer`

use http::Method;
use plangate_api::{DocumentAnswer, TransferRequest};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::source::{DEFAULT_SOURCE, Source};

use crate::api::random_ids;
use crate::api::settings::{self, workspace_id};
use crate::api::{Api, RetryPolicy};
use crate::args::config::ConfigTransfer;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;

/// Gives documents another source. Their content stays as it is.
pub(super) fn transfer(api: &Api<'_>, console: &Console, args: &ConfigTransfer) -> Result<Exit, CliError> {
    let source = match args.to.as_str() {
        DEFAULT_SOURCE => Source::default(),
        name => Source::folder(name).map_err(|error| CliError::Usage(error.to_string()))?,
    };
    let mut answers = Vec::new();
    for document in &args.documents {
        let id = match args.kind {
            DocumentKind::Workspace => workspace_id(api, document)?.to_string(),
            _ => document.clone(),
        };
        let request = TransferRequest {
            etag: settings::document(api, args.kind, &id)?.document.etag,
            request_id: random_ids::request_id()?,
            source: source.clone(),
        };
        let path = ["v1", args.kind.plural(), &id, "transfer"];
        let answer: DocumentAnswer = api.send(&Method::POST, &path, &request, RetryPolicy::Idempotent)?;
        console.note(&format!(
            "{} {} is now managed by {}",
            args.kind.as_str(),
            inert(document),
            inert(&source.to_string())
        ));
        answers.push(answer.document);
    }
    if console.json {
        console.out_json(&serde_json::json!({ "documents": answers }))?;
    }
    Ok(Exit::Success)
}
