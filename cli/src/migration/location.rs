//! The place of a state, in one spelling for all settings that lead to it.

use std::path::Path;

use plangate_records::settings::reads::RemoteState;
use relative_path::RelativePath;
use serde_json::Value;

/// The location of a state that the root module in `folder` names. That of a file is its path from the top of the repository.
pub(super) fn location(state: &RemoteState, folder: &str) -> String {
    let text = |name: &str| state.config.get(name).and_then(Value::as_str).filter(|text| !text.is_empty());
    let part = |name: &str| text(name).unwrap_or_default();
    match (state.backend.as_str(), &state.workspace) {
        ("s3", None) => format!("s3://{}/{}", part("bucket"), part("key")),
        ("s3", Some(name)) => {
            format!("s3://{}/{}/{name}/{}", part("bucket"), text("workspace_key_prefix").unwrap_or("env:"), part("key"))
        }
        ("gcs", _) => {
            let object = Path::new(part("prefix").trim_matches('/')).join(state.engine_workspace());
            format!("gs://{}/{}.tfstate", part("bucket"), object.display())
        }
        ("local", None) => file(folder, text("path").unwrap_or("terraform.tfstate")),
        ("local", Some(name)) => {
            file(folder, &format!("{}/{name}/terraform.tfstate", text("workspace_dir").unwrap_or(LOCAL_WORKSPACES)))
        }
        ("remote" | "cloud", _) => {
            let inner = |name: &str| state.config.get("workspaces")?.get(name)?.as_str();
            let chosen = || format!("{}{}", inner("prefix").unwrap_or_default(), state.engine_workspace());
            let name = inner("name").map_or_else(chosen, str::to_owned);
            format!("{}/{}/{name}", text("hostname").unwrap_or("app.terraform.io"), part("organization"))
        }
        (kind, name) => {
            let parts = state.config.values().filter_map(Value::as_str).chain(name.as_deref());
            format!("{kind}:{}", Vec::from_iter(parts).join(","))
        }
    }
}

/// The folder in which the backend `local` keeps the states of engine workspaces.
pub(super) const LOCAL_WORKSPACES: &str = "terraform.tfstate.d";

fn file(folder: &str, path: &str) -> String {
    if path.starts_with('/') {
        return format!("/{}", RelativePath::new(path).normalize());
    }
    RelativePath::new(folder).join_normalized(path).into_string()
}
