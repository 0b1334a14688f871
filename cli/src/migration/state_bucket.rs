//! Asks the bucket of an `s3` backend for what the files leave open. It only reads.

use plangate_bundle::DEFAULT_WORKSPACE;

use super::kept_backend::require_aws;
use super::local_workspace::LocalWorkspace;
use super::s3_backend::S3Backend;

/// Any region of the partition tells where a bucket is.
const ANY_REGION: &str = "us-east-1";

/// Gives a backend without a region that of its bucket. The engines take it from `AWS_REGION`, and work with no other.
pub(super) fn with_region(workspace: &LocalWorkspace) -> LocalWorkspace {
    let in_region = |region: &str| {
        let mut workspace = workspace.clone();
        workspace.root.backend.set("region", Some(region.into()));
        workspace
    };
    if !workspace.has_s3_backend() || workspace.root.backend.text("region").is_some() {
        return workspace.clone();
    }

    let own = std::env::var("AWS_REGION").ok().filter(|region| !region.is_empty());
    let found = open(&in_region(own.as_deref().unwrap_or(ANY_REGION))).and_then(|s3| s3.bucket.region());
    found.map_or_else(|| workspace.clone(), |region| in_region(&region))
}

/// The engine workspaces that have a state, as `workspace list` finds them. `None` if the bucket does not tell.
pub(super) fn engine_workspaces(default: &LocalWorkspace) -> Option<Vec<String>> {
    let default = with_region(default);
    let prefix = default.root.backend.config.get("workspace_key_prefix").map_or(Some("env:"), |one| one.as_str())?;
    if prefix.is_empty() || default.beside().is_err() {
        return None;
    }

    let s3 = open(&default)?;
    let (start, end) = (format!("{prefix}/"), format!("/{}", s3.key));
    let keys = s3.bucket.list(&start).ok()?;
    let names = keys.iter().filter_map(|key| key.strip_prefix(&start)?.strip_suffix(&end));
    let mut names: Vec<String> = names.filter(|name| !name.contains('/')).map(str::to_owned).collect();
    if s3.bucket.list(&s3.key).ok()?.contains(&s3.key) {
        names.insert(0, DEFAULT_WORKSPACE.to_owned());
    }
    Some(names)
}

/// Keeping the backend reports why this fails.
fn open(workspace: &LocalWorkspace) -> Option<S3Backend> {
    require_aws(workspace).and_then(|()| S3Backend::open(workspace)).ok()
}
