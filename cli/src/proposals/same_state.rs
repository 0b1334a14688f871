//! A workspace that shares a state with the team's own runs must agree with them on its location and its key. Its locks
//! only have to overlap with theirs, and only for an apply, so the bundle notes them for the control plane.

use plangate_api::ErrorCode;
use plangate_bundle::{Backend, BundleError, DEFAULT_WORKSPACE, Source};
use plangate_plan::setup::BackendLocks;
use plangate_records::settings::backend::KeptBackend;
use plangate_records::settings::workspace::StateLocation;
use serde_json::Value;

use crate::api::settings::ProposedWorkspace;
use crate::error::CliError;
use crate::format::inert;
use crate::output::console::Console;
use crate::repository::Repository;
use crate::repository::backend::{ResolvedRoot, resolve};

/// In the details of a refusal: the URL of the workspace's state, which the configuration does not name.
pub(crate) const LEFT_STATE: &str = "left_state";

/// Refuses a configuration whose backend differs from that of the workspace. Returns its locks, if the workspace applies there.
///
/// # Errors
/// The refusal, with the difference.
pub(super) fn require(
    console: &Console,
    source: &Source,
    workspace: &ProposedWorkspace,
) -> Result<Option<BackendLocks>, CliError> {
    let Some((name, beside)) = &workspace.shared_state else { return Ok(None) };
    let engine_workspace = workspace.engine_workspace.as_deref().unwrap_or(DEFAULT_WORKSPACE);
    let backend = match backend(source, workspace, name, engine_workspace) {
        Ok(Some(backend)) => backend,
        Ok(None) => return Ok(None),
        // A pipeline can write that file, as it can the block.
        Err(CliError::Bundle(missing @ BundleError::AssignedFileMissing { .. })) => {
            console.note(&inert(&format!("warning: the backend was not compared with the workspace's: {missing}")));
            return Ok(None);
        }
        Err(error) => return Err(error),
    };
    // A pipeline can add the block, so a configuration without one names no state.
    if backend.kind == "local" && backend.config.is_empty() {
        let url = inert(&beside.url());
        console
            .note(&format!("warning: the configuration has no backend. The plan assumes that your tool uses `{url}`"));
        return Ok(None);
    }
    let url = beside.url();
    let other_state = other_state(&backend, engine_workspace, beside);
    let difference = match (&other_state, &workspace.backend) {
        (Some(other), None) => format!(
            "the configuration names {other}, but the workspace reads `{url}`, so its plan would not show what your tool will do. If the \
             state has moved"
        ),
        (Some(other), Some(_)) => {
            format!("the configuration names {other}, but the workspace applies to `{url}`. If the state has moved")
        }
        (None, Some(kept)) => {
            let Some(setting) = other_setting(&backend, kept) else {
                let locks = locks(&backend);
                warn_about_locks(console, kept, &locks);
                return Ok(Some(locks));
            };
            format!("{setting}. If the configuration is right")
        }
        (None, None) => return Ok(None),
    };

    let message = format!(
        "{difference}, run `plangate repo init DIRECTORY` and `plangate-install`. If your pipeline sets the backend, add its settings as \
         `backend_config` in `plangate.yaml`"
    );
    let mut refusal = CliError::refused(ErrorCode::WrongMigrationStatus, inert(&message));
    if let (CliError::Refused(body), Some(_), Some(_)) = (&mut refusal, other_state, &workspace.backend) {
        body.details = serde_json::json!({ LEFT_STATE: url });
    }
    Err(refusal)
}

/// The locks that the team's runs take with this backend.
pub(crate) fn locks(backend: &Backend) -> BackendLocks {
    BackendLocks {
        use_lockfile: backend.is_on("use_lockfile"),
        dynamodb_table: backend.text("dynamodb_table").map(str::to_owned),
        lockfile_unknown: backend.unknown.contains("use_lockfile"),
        table_unknown: backend.unknown.contains("dynamodb_table"),
    }
}

fn warn_about_locks(console: &Console, kept: &KeptBackend, locks: &BackendLocks) {
    if let Some(difference) = kept.lock_difference(locks) {
        let effect = if kept.locks_overlap(locks) { "" } else { ", so this configuration cannot be applied" };
        console.note(&format!(
            "warning: {difference}{effect}. If the configuration is right, run `plangate repo init DIRECTORY` and `plangate-install`"
        ));
    } else if kept.no_lock && !locks.use_lockfile {
        console.note("warning: your own runs take no state lock. Add `use_lockfile = true` to the backend");
    }
}

/// Describes the first known setting for the region, the key or the ACL in which `backend` differs from `kept`.
pub(crate) fn other_setting(backend: &Backend, kept: &KeptBackend) -> Option<String> {
    let key = backend.text("kms_key_id");
    let has_same_key = match backend.is_on("encrypt") {
        true => is_named(kept.kms_key_id.as_deref(), key) || (key.is_some() && key == kept.kms_alias.as_deref()),
        // The bucket chooses the key, and each run checks the one that the state has.
        false => !kept.encrypt || kept.kms_key_id.is_none() || backend.unknown.contains("encrypt"),
    };
    let same = [
        ("region", backend.text("region").is_none_or(|region| region == kept.region)),
        ("kms_key_id", has_same_key),
        ("acl", backend.text("acl") == kept.acl.as_deref()),
    ];
    let (name, _) = same.into_iter().find(|(name, is_same)| !is_same && !backend.unknown.contains(*name))?;

    let is_ignored = name == "kms_key_id" && !backend.is_on("encrypt");
    let shown = |value: Option<&Value>| value.map_or("not set".to_owned(), Value::to_string);
    Some(format!(
        "the backend's `{name}` is {} in the configuration, and {} in the workspace",
        if is_ignored { "without `encrypt`".to_owned() } else { shown(backend.config.get(name)) },
        shown(serde_json::json!(kept).get(name))
    ))
}

/// Whether `name` is that ARN or its last part, or neither is there.
fn is_named(arn: Option<&str>, name: Option<&str>) -> bool {
    name == arn || (name.is_some() && name == arn.and_then(|arn| arn.rsplit('/').next()))
}

/// The backend, unless a unit's files do not show it.
fn backend(
    source: &Source,
    workspace: &ProposedWorkspace,
    name: &str,
    engine_workspace: &str,
) -> Result<Option<Backend>, CliError> {
    let mut assignments = Repository::of(&source.planned())?.assignments.into_iter();
    let assignment = assignments.find(|one| [name, workspace.id.as_str()].contains(&one.workspace.as_str()));
    let source = source.clone().with_variable_files(workspace.var_files.clone());
    let source = source.with_workspace_values(workspace.variables.clone());

    let ResolvedRoot { root, unit, location_defaults } =
        resolve(&source, &assignment.unwrap_or_default(), engine_workspace, None)?;
    let mut backend = root.backend;
    // The environment of this job need not be that of the other tool.
    location_defaults.into_iter().for_each(|(_, setting)| backend.set(setting, None));
    let is_hidden = backend.kind == "local" && unit.is_some_and(|unit| unit.may_hide_backend());
    Ok((!is_hidden).then_some(backend))
}

/// Describes the state of `backend`, if a known setting differs from `beside`.
fn other_state(backend: &Backend, engine_workspace: &str, beside: &StateLocation) -> Option<String> {
    let text = |name: &str| backend.text(name);
    match backend.kind.as_str() {
        "s3" => {}
        "local" => return Some("a local state".to_owned()),
        kind => return Some(format!("a state in the backend `{kind}`")),
    }

    let key = match engine_workspace {
        DEFAULT_WORKSPACE => text("key").map(str::to_owned),
        _ if backend.unknown.contains("workspace_key_prefix") => None,
        name => text("key").map(|key| format!("{}/{name}/{key}", text("workspace_key_prefix").unwrap_or("env:"))),
    };
    let (bucket, key) = (text("bucket").unwrap_or(&beside.bucket), key.as_deref().unwrap_or(&beside.key));
    (bucket != beside.bucket || key != beside.key).then(|| format!("the state `s3://{bucket}/{key}`"))
}
