//! In side-by-side mode, a plan is of use only if it reads the state that the other tool will apply to.

use plangate_bundle::{Backend, DEFAULT_WORKSPACE, Limits, RootModule, Source};
use plangate_records::config::workspace::StateLocation;
use plangate_terragrunt::TerragruntUnit;
use plangate_wire::Reason;

use crate::api::configuration::ProposedWorkspace;
use crate::error::CliError;
use crate::format::inert;
use crate::output::console::Console;
use crate::repository::{Repository, assigned_backend};

/// Refuses a configuration whose backend names another state than the workspace reads.
///
/// # Errors
/// The refusal, with both locations.
pub(super) fn require_same_state(
    console: &Console,
    source: &Source,
    workspace: &ProposedWorkspace,
) -> Result<(), CliError> {
    let Some((name, beside)) = &workspace.beside else { return Ok(()) };
    let engine_workspace = workspace.engine_workspace.as_deref().unwrap_or(DEFAULT_WORKSPACE);
    // The bundle names what cannot be read.
    let Some(backend) = backend(source, workspace, name, engine_workspace) else { return Ok(()) };
    // A pipeline can add the block, so a configuration without one names no state.
    if backend.kind == "local" && backend.config.is_empty() {
        let url = inert(&beside.url());
        console
            .note(&format!("warning: the configuration has no backend. The plan assumes that your tool uses `{url}`"));
        return Ok(());
    }
    let Some(other) = other_state(&backend, engine_workspace, beside) else { return Ok(()) };

    let message = format!(
        "the configuration names {other}, but the workspace reads `{}`, so its plan would not show what your tool will do. If the \
         state has moved, run `plangate repo init DIRECTORY` and `plangate-install`. If your pipeline sets the backend, add its \
         settings as `backend_config` in `plangate.yaml`",
        beside.url()
    );
    Err(CliError::refused(Reason::WrongMigrationStatus, inert(&message)))
}

/// The backend, as far as the files show it. The environment of this job need not be that of the other tool.
fn backend(source: &Source, workspace: &ProposedWorkspace, name: &str, engine_workspace: &str) -> Option<Backend> {
    let limits = Limits::default();
    let assignments = Repository::of(&source.planned()).ok()?.assignments;
    let assignment = assignments.iter().find(|one| [name, workspace.id.as_str()].contains(&one.workspace.as_str()));
    let settings = assignment.map(|one| assigned_backend(source, one)).transpose().ok()?.unwrap_or_default();
    let source = source.clone().with_variable_files(workspace.var_files.clone());
    let source = source.with_workspace_values(workspace.variables.clone());

    let Some(unit) = TerragruntUnit::read(&source, &limits).ok()? else {
        let mut root = RootModule::read(&source, engine_workspace, &settings, &limits).ok()?;
        // Without a block, the settings have not been used yet.
        if root.backend.kind == "local" {
            root.override_backend(&settings, &limits).ok()?;
        }
        return Some(root.backend);
    };
    let mut root = unit.root_module(engine_workspace, &[], None, &limits).ok()?;
    unit.location_defaults().into_iter().for_each(|(_, setting)| root.backend.set(setting, None));
    root.override_backend(&settings, &limits).ok()?;
    Some(root.backend).filter(|backend| backend.kind != "local" || !unit.may_hide_backend())
}

/// Describes the state of `backend`, if a known setting differs from `beside`.
fn other_state(backend: &Backend, engine_workspace: &str, beside: &StateLocation) -> Option<String> {
    let text =
        |name: &str| backend.config.get(name).and_then(serde_json::Value::as_str).filter(|text| !text.is_empty());
    match backend.kind.as_str() {
        "s3" => {}
        // These are from `backend_config`, for a block that the pipeline adds.
        "local" if text("bucket").is_some() => {}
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
