//! The request that compares a folder with the gate, or applies it.

use std::path::Path;
use std::time::Duration;

use http::Method;
use plangate_api::{ConfigurationRequest, ErrorCode, FOLDER_LIMIT};
use plangate_base::digest::Digest;
use plangate_base::purpose::RepositoryName;
use plangate_bundle::Git;

use crate::api::{Api, RetryPolicy};
use crate::args::config::FolderArguments;
use crate::error::CliError;
use crate::format::{bytes, inert};
use crate::output::console::Console;
use crate::settings::commands::config::report::Report;
use crate::settings::config_folder::ConfigFolder;
use crate::settings::workspace_names;

/// A folder without problems in its files, and the request for it.
pub(super) struct FolderRequest {
    pub(super) folder: ConfigFolder,
    request: ConfigurationRequest,
}

impl FolderRequest {
    /// The request for a folder that was read.
    ///
    /// # Errors
    /// The folder has no documents, or too many, or its source has no name.
    pub(super) fn new(
        api: &Api<'_>,
        console: &Console,
        folder: ConfigFolder,
        args: &FolderArguments,
    ) -> Result<Self, CliError> {
        let name = inert(&args.folder.to_string_lossy());
        if folder.is_empty() && !args.allow_empty {
            return Err(CliError::Usage(format!(
                "`{name}` has no configuration documents; to delete all documents that this source manages, add --allow-empty"
            )));
        }
        let source = match &args.source {
            Some(source) => source.clone(),
            None => source_of(&args.folder).ok_or_else(|| {
                CliError::Usage(format!(
                    "`{name}` is not in a Git repository with a remote, so there is no default source name: pass a name with --source"
                ))
            })?,
        };
        let mut documents = folder.documents();
        workspace_names::resolve(api, console, &mut documents)?;
        let request = ConfigurationRequest {
            source,
            validate_only: true,
            take_over: args.take_over,
            on_behalf_of: args.on_behalf_of.clone(),
            digest: None,
            documents,
        };
        let size = serde_json::to_string(&request).map_or(0, |text| text.len());
        if size > FOLDER_LIMIT {
            let (size, limit) = (bytes(size as u64), bytes(FOLDER_LIMIT as u64));
            return Err(CliError::Usage(format!(
                "`{name}` contains {size} of configuration documents, over the request limit of {limit}: move some into another directory with \
                 its own --source"
            )));
        }
        Ok(Self { folder, request })
    }

    /// Asks what the folder would change.
    pub(super) fn plan(&self, api: &Api<'_>) -> Result<Report, CliError> {
        self.send(api, &self.request)
    }

    /// Writes as many documents as one request has time for, and only the changes with the digest `seen` if there is one. Waits while the limit
    /// of writes in a minute is reached.
    pub(super) fn apply(&self, api: &Api<'_>, console: &Console, seen: Option<Digest>) -> Result<Report, CliError> {
        let request = ConfigurationRequest { validate_only: false, digest: seen, ..self.request.clone() };
        loop {
            let answer = self.send(api, &request);
            let Some(seconds) = answer.as_ref().err().and_then(seconds_to_wait) else { return answer };
            console
                .note(&format!("reached the rate limit for saving configuration documents; continuing in {seconds} s"));
            std::thread::sleep(Duration::from_secs(seconds));
        }
    }

    /// Repeated, a request continues where the one before has ended, so it can always be sent again.
    fn send(&self, api: &Api<'_>, request: &ConfigurationRequest) -> Result<Report, CliError> {
        let answer = api.send(&Method::POST, &["v1", "configuration"], request, RetryPolicy::Idempotent)?;
        Ok(Report::new(&request.source, &self.folder, answer))
    }
}

/// How long a refused request has to wait, if it only came too early.
fn seconds_to_wait(error: &CliError) -> Option<u64> {
    let CliError::Refused(body) = error else { return None };
    if body.reason != ErrorCode::LimitReached {
        return None;
    }
    body.details.get("retry_after_seconds")?.as_u64()
}

/// The repository of a folder with the path in it, such as `github.com/acme/infrastructure/gate`. Two folders never have the same one.
fn source_of(folder: &Path) -> Option<String> {
    let git = Git::new(folder);
    let repository: RepositoryName = git.text(&["ls-remote", "--get-url"])?.parse().ok()?;
    let path = git.text(&["rev-parse", "--show-prefix"])?;
    Some(format!("{repository}/{path}").trim_end_matches('/').to_owned())
}
