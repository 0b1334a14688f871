//! What the files of a new root module say about its state. No program is started for it.

use std::collections::BTreeMap;
use std::path::Path;

use plangate_api::NEW_ROOT_BACKEND_SETTINGS;
use plangate_bundle::DEFAULT_WORKSPACE;
use plangate_records::settings::repository::Assignment;
use serde_json::Value;

use super::discovery::engine_workspaces;
use super::hints::Hints;
use super::local_workspace::{LocalWorkspace, Setup};
use super::value_files::words;

/// The settings of its `s3` backend, or none if it has no backend.
///
/// # Errors
/// Why nobody can check that it has no state, as a clause.
pub(crate) fn backend_settings(
    top: &Path,
    folder: &str,
    assignment: &Assignment,
) -> Result<BTreeMap<String, String>, String> {
    let local = LocalWorkspace::read(top, folder, assignment.clone(), Setup::default())
        .map_err(|_| "its files cannot be read: run `plangate repo check`".to_owned())?;
    let backend = &local.root.backend;
    if !engine_workspaces(top, &local, &Hints::default(), false).is_ok_and(|names| names == [DEFAULT_WORKSPACE]) {
        return Err("it uses the workspaces of OpenTofu or Terraform".to_owned());
    }
    if !local.has_s3_backend() {
        return match local.old_state(top) {
            None => Ok(BTreeMap::new()),
            Some(_) => Err("it may have a state outside of S3".to_owned()),
        };
    }

    if let Err(cause) = local.location() {
        return Err(format!("{cause}: add it to the directory's entry in `plangate.yaml`"));
    }
    let is_missing = |name: &str| name == "region" && backend.text(name).is_none();
    if let Some(name) =
        NEW_ROOT_BACKEND_SETTINGS.iter().find(|name| is_missing(name) || backend.unknown.contains(**name))
    {
        return Err(format!(
            "its backend's `{name}` is not known: add it as `backend_config` to its entry in `plangate.yaml`"
        ));
    }
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let setting = |name: &str| Some((name.to_owned(), text(backend.config.get(name).filter(|one| !one.is_null())?)));
    Ok(NEW_ROOT_BACKEND_SETTINGS.into_iter().filter_map(setting).collect())
}

/// A name for the workspace of `folder` that `is_free` accepts.
pub(crate) fn workspace_name(folder: &str, is_free: impl Fn(&str) -> bool) -> String {
    let name = Some(Vec::from_iter(words(folder)).join("-")).filter(|name| !name.is_empty());
    let name = name.unwrap_or_else(|| "root".to_owned());
    let numbered = (2..u32::MAX).map(|number| format!("{name}-{number}"));
    std::iter::once(name.clone()).chain(numbered).find(|name| is_free(name)).unwrap_or_default()
}
