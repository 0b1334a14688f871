//! Links the lines of findings to GitHub and GitLab.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use plangate_plan::source_lines::SourceLine;
use plangate_records::run::Run;

const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'/').remove(b'.').remove(b'-').remove(b'_');

/// Returns the URL of the planned commit's root directory. The proposer names the repository, and a link does not show its host, so
/// that has to be the workspace's own or a public one.
pub(crate) fn files_url(run: &Run) -> Option<String> {
    let purpose = run.purpose.as_ref().filter(|purpose| !purpose.uncommitted)?;
    let commit = run.commit()?;
    let repository = run.pull_request_id().map(|id| id.repository).or(purpose.repository.clone())?;
    let connected = run.pinned.as_ref().and_then(|pinned| pinned.spec.pull_requests.as_ref());

    let is_gitlab = match repository.host() {
        "github.com" => false,
        "gitlab.com" => true,
        _ if connected?.repository.is_same(&repository) => {
            purpose.pull_request.as_ref()?.as_str().contains("/merge_requests/")
        }
        _ => return None,
    };
    Some(format!("https://{repository}{}/blob/{commit}", if is_gitlab { "/-" } else { "" }))
}

pub(crate) fn line_url(files: &str, SourceLine { file, line }: &SourceLine) -> Option<String> {
    let is_inside = file.split('/').all(|name| !matches!(name, "" | ".."));
    is_inside.then(|| format!("{files}/{}#L{line}", utf8_percent_encode(file, ESCAPED)))
}

/// The URL of the line at which `run` has failed.
pub fn error_link(run: &Run, line: &SourceLine) -> Option<String> {
    line_url(&files_url(run)?, line)
}
