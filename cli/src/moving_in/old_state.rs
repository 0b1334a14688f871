//! Reads the state that a root module has outside of plangate.

use std::path::Path;

use plangate_bundle::Unlocated;
use plangate_plan::state::State;

use super::local_workspace::listed;
use super::marker::RetirementMarker;
use super::migration::Workspace;
use super::pull::pull;
use super::s3_backend::S3Backend;
use crate::files::state_file::StateFile;
use crate::files::text_file::{PLAN_DOCUMENT_LIMIT, read_file};
use crate::proposals::engine::local_engine;

const BY_HAND: &str = "fix this, or run `terraform state pull | plangate state adopt WORKSPACE -` (or with `tofu`) in the root module's directory";

/// Returns the state with its location.
pub(super) fn read(top: &Path, workspace: &Workspace) -> Result<(String, StateFile), String> {
    let from = match workspace.local.location() {
        Ok(location) => location,
        Err(Unlocated::Kind(kind)) => kind,
        Err(cause) => {
            return Err(format!(
                "cannot locate the root module's state, because {cause}: add the missing setting under `backend_config` in `plangate.yaml`"
            ));
        }
    };
    let bytes = read_bytes(top, workspace, &from)?.ok_or_else(|| {
        format!("there is no state at `{from}`: correct the backend settings, or run `plangate propose` if the root module was never applied")
    })?;

    if let Some(marker) = RetirementMarker::parse(&bytes) {
        return Err(format!(
            "the state at `{from}` was retired after it was migrated to the workspace {}",
            marker.plangate_workspace
        ));
    }
    if State::parse(&bytes).is_encrypted() && !workspace.local.root.has_encryption {
        return Err(format!(
            "`{from}` is encrypted, but the configuration has no `encryption` block (docs/guides/migrating.md#encrypted-states)"
        ));
    }
    Ok((from, StateFile::parse(bytes, true)?))
}

fn read_bytes(top: &Path, workspace: &Workspace, location: &str) -> Result<Option<Vec<u8>>, String> {
    if workspace.local.root.backend.kind == "local" {
        let file = Some(top.join(location)).filter(|file| file.exists());
        return file.map(|file| read_file(&file, PLAN_DOCUMENT_LIMIT).map_err(|error| error.to_string())).transpose();
    }

    // The exact bytes stay encrypted, and show later whether the state has changed.
    match S3Backend::new(&workspace.local).map(|backend| backend.read()) {
        // The engine converts an older format.
        Ok(Ok(Some(object))) if State::parse(&object.bytes).version.is_some_and(|version| version < 4) => {
            pull_with_engine(top, workspace)
        }
        Ok(Ok(found)) => Ok(found.map(|object| object.bytes)),
        // The engine knows more ways to get credentials.
        Ok(Err(cause)) => pull_with_engine(top, workspace).map_err(|_| format!("{cause}: {BY_HAND}")),
        Err(_) => pull_with_engine(top, workspace),
    }
}

pub(super) fn pull_with_engine(top: &Path, workspace: &Workspace) -> Result<Option<Vec<u8>>, String> {
    let local = &workspace.local;
    let backend = &local.root.backend;
    if !backend.unknown.is_empty() {
        return Err(format!(
            "cannot determine the backend settings {}: {BY_HAND}",
            listed(backend.unknown.iter().map(String::as_str))
        ));
    }

    let program = local_engine(Some(workspace.remote.spec.engine.name)).ok_or(
        "OpenTofu or Terraform is needed to read this backend: install `tofu` or `terraform`, or set PLANGATE_ENGINE",
    )?;
    pull(&program, &top.join(&local.folder), backend, local.engine_workspace())
        .map_err(|cause| format!("{cause}: {BY_HAND}"))
}
