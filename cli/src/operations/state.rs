//! `plangate state adopt`: brings an existing state into a workspace.

use std::path::Path;

use aws_config::sts::AssumeRoleProvider;
use aws_credential_types::provider::ProvideCredentials as _;
use aws_sdk_s3::error::ProvideErrorMetadata as _;
use aws_sdk_s3::primitives::ByteStream;
use http::Method;
use plangate_base::digest::Digest;
use plangate_base::display::shell_word;
use plangate_base::ids::WorkspaceId;
use plangate_wire::{AdoptAnswer, AdoptRequest};

use crate::api::configuration::{proposed_workspace, workspace_id};
use crate::api::{Api, RetryPolicy};
use crate::api::{credentials, random_ids};
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::state_file::StateFile;
use crate::files::text_file::{PLAN_DOCUMENT_LIMIT, invalid, read_file};
use crate::format::{count, inert};
use crate::output::console::Console;

/// Makes the state in a file that of a workspace.
///
/// # Errors
/// The file is no state, the API refuses, or the state cannot be written.
pub(crate) fn adopt_file(
    api: &Api<'_>,
    console: &Console,
    workspace: &str,
    file: &Path,
    encrypted: bool,
) -> Result<Exit, CliError> {
    let bytes = read_file(file, PLAN_DOCUMENT_LIMIT)?;
    let state = StateFile::parse(bytes, encrypted).map_err(|detail| invalid(file, detail))?;
    let id = workspace_id(api, workspace)?;
    let (lineage, serial, resources, digest) =
        (state.lineage.clone(), state.serial, state.resources, Digest::of(&state.bytes));
    console.status("writing the state");
    let written = adopt(api, &id, state);
    console.clear_status();
    let Written::Created(version) = written? else {
        return Err(CliError::StateNotWritten("the workspace has a state already, and it was not changed".to_owned()));
    };
    if console.json {
        console.out_json(&serde_json::json!({
            "workspace": id, "lineage": lineage, "serial": serial, "resources": resources, "digest": digest, "version_id": version
        }))?;
    }
    let resources = resources.map_or("an encrypted state".to_owned(), |number| count(number as u64, "resource"));
    let name = shell_word(&inert(workspace));
    console.note(&format!("{name} has adopted {resources}, serial {serial} of lineage {}", inert(&lineage)));
    console.note(&format!(
        "next: `plangate propose FOLDER --workspace {name} --plan-only --watch` shows whether anything would change"
    ));
    Ok(Exit::Success)
}

/// What became of a state.
#[derive(Debug)]
pub(crate) enum Written {
    /// It is the workspace's state, with this version of the object.
    Created(Option<String>),
    /// The workspace has a state that no plan has read yet. That one stays.
    Exists,
}

/// Records the adoption, and writes the state.
///
/// # Errors
/// The API refuses, or the state cannot be written.
pub(crate) fn adopt(api: &Api<'_>, id: &WorkspaceId, state: StateFile) -> Result<Written, CliError> {
    let StateFile { bytes, lineage, serial, resources } = state;
    // An engine workspace cannot be planned without a state.
    if resources == Some(0) && proposed_workspace(api, id.as_str())?.engine_workspace.is_none() {
        let detail = "it has no resources, so there is nothing to adopt: propose the configuration";
        return Err(CliError::StateNotWritten(detail.to_owned()));
    }
    let request = AdoptRequest { request_id: random_ids::request_id()?, lineage, serial, digest: Digest::of(&bytes) };
    let path = ["v1", "workspaces", id.as_str(), "adopt"];
    write(&api.send(&Method::POST, &path, &request, RetryPolicy::Idempotent)?, bytes)
}

/// Creates the state object, under the role of the workspace that can do only this.
fn write(answer: &AdoptAnswer, bytes: Vec<u8>) -> Result<Written, CliError> {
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
        let error = match request.send().await {
            Ok(written) => return Ok(Written::Created(written.version_id)),
            Err(error) => error,
        };
        let detail = match error.as_service_error().and_then(|error| error.code()).unwrap_or("no answer") {
            "PreconditionFailed" => return Ok(Written::Exists),
            "AccessDenied" => format!(
                "S3 refused it (AccessDenied): `plangate-install` sets the parameter StateKey of the workspace's stack, which has to be `{}`",
                inert(&state.key)
            ),
            code => format!("S3 refused it ({})", inert(code)),
        };
        Err(CliError::StateNotWritten(detail))
    })
}
