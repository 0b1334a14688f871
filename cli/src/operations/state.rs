//! `plangate state`: brings an existing state into a workspace.

use aws_config::sts::AssumeRoleProvider;
use aws_credential_types::provider::ProvideCredentials as _;
use aws_sdk_s3::error::ProvideErrorMetadata as _;
use aws_sdk_s3::primitives::ByteStream;
use http::Method;
use plangate_core::digest::Digest;
use plangate_wire::{AdoptAnswer, AdoptRequest};

use crate::api::configuration::workspace_id;
use crate::api::{Api, RetryPolicy};
use crate::api::{credentials, random_ids};
use crate::args::documents::StateCommand;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::state_file::StateFile;
use crate::files::text_file::{PLAN_DOCUMENT_LIMIT, invalid, read_file};
use crate::format::{count, inert};
use crate::operations::outputs;
use crate::output::console::Console;

/// Runs a command about states.
///
/// # Errors
/// The file is no state, the API refuses, or the state cannot be written.
pub(crate) fn state(api: &Api<'_>, console: &Console, command: &StateCommand) -> Result<Exit, CliError> {
    let (workspace, file, encrypted) = match command {
        StateCommand::Adopt { workspace, file, encrypted } => (workspace, file, encrypted),
        StateCommand::List { workspace } => return outputs::list(api, console, workspace),
    };
    let bytes = read_file(file, PLAN_DOCUMENT_LIMIT)?;
    let state = StateFile::parse(bytes, *encrypted).map_err(|detail| invalid(file, detail))?;
    let id = workspace_id(api, workspace)?;
    let request = AdoptRequest {
        request_id: random_ids::request_id()?,
        lineage: state.lineage.clone(),
        serial: state.serial,
        digest: Digest::of(&state.bytes),
    };
    let path = ["v1", "workspaces", id.as_str(), "adopt"];
    let answer: AdoptAnswer = api.send(&Method::POST, &path, &request, RetryPolicy::Idempotent)?;
    console.status("writing the state");
    let version = write(&answer, state.bytes);
    console.clear_status();
    let version = version?;
    if console.json {
        console.out_json(&serde_json::json!({
            "workspace": id, "lineage": state.lineage, "serial": state.serial, "resources": state.resources,
            "digest": request.digest, "version_id": version
        }))?;
    }
    let resources = state.resources.map_or("an encrypted state".to_owned(), |number| count(number as u64, "resource"));
    console.note(&format!(
        "{id} has adopted {resources}, serial {} of lineage {}",
        state.serial,
        inert(&state.lineage)
    ));
    console.note(&format!(
        "next: `plangate propose FOLDER --workspace {id} --plan-only --watch` shows whether anything would change"
    ));
    Ok(Exit::Success)
}

/// Creates the state object, under the role of the workspace that can do only this. Returns the version of the object.
fn write(answer: &AdoptAnswer, bytes: Vec<u8>) -> Result<Option<String>, CliError> {
    let AdoptAnswer { role, state } = answer;
    let (runtime, config) = credentials::load(Some(&state.region))?;
    runtime.block_on(async {
        let provider = AssumeRoleProvider::builder(role).session_name("plangate-state-adopt").configure(&config);
        let session = provider.build().await.provide_credentials().await.map_err(|_| {
            CliError::StateNotWritten(format!(
                "you cannot assume `{}`: name your IAM role in the parameter AdoptPrincipalArns of the workspace's stack",
                inert(role)
            ))
        })?;
        let config = aws_sdk_s3::config::Builder::from(&config).credentials_provider(session).build();
        let request = aws_sdk_s3::Client::from_conf(config).put_object().bucket(&state.bucket).key(&state.key);
        // The object is only created, never replaced.
        let request = request.if_none_match("*").content_type("application/json").body(ByteStream::from(bytes));
        let written = request.send().await.map_err(|error| {
            let code = error.as_service_error().and_then(|error| error.code()).unwrap_or("no answer");
            CliError::StateNotWritten(if code == "PreconditionFailed" {
                "the workspace has a state already, and it was not changed".to_owned()
            } else {
                format!("S3 refused it ({})", inert(code))
            })
        })?;
        Ok(written.version_id)
    })
}
