//! The environment variables that would change a plan by hand. A proposal takes public ones, and refuses undeclared ones.

use plangate_bundle::{Bundle, BundleError, DEFAULT_WORKSPACE, Dialect, EnvironmentValues, Limits, Source};

use crate::api::settings::ProposedWorkspace;
use crate::error::CliError;
use crate::format::inert;
use crate::output::console::Console;

/// The folder with the public values of the environment.
///
/// # Errors
/// The environment has another value, which the plan would lack. Without a workspace, which could set it, that is a note.
pub(super) fn with_values(
    source: Source,
    workspace: Option<&ProposedWorkspace>,
    console: &Console,
) -> Result<Source, CliError> {
    let secrets = workspace.and_then(|workspace| workspace.secrets.as_deref());
    let engine = workspace.and_then(|workspace| workspace.engine).map(Dialect::from);
    let mut found = EnvironmentValues::of(&source, secrets.unwrap_or_default(), engine, &Limits::default())?;
    note_unset(&found.unset, console);
    if found.has_parallelism {
        console
            .note("note: `-parallelism` in `TF_CLI_ARGS` is ignored; runs use the workspace's `parallelism` setting");
    }
    if workspace.is_none() {
        found.refusals.drain(..).for_each(|refusal| console.note(&format!("note: {}", inert(&refusal))));
    }
    if found.refusals.is_empty() {
        return Ok(source.with_weaker_values(found.values));
    }
    if secrets.is_none() {
        found.refusals.push("you are not allowed to read the workspace's settings, so also unset any variable that the workspace sets itself".to_owned());
    }
    Err(BundleError::Environment { detail: inert(&found.refusals.join("; ")) }.into())
}

pub(super) fn note_unset(names: &[String], console: &Console) {
    for name in names {
        console.note(&format!(
            "note: `public_env` lists `{}`, which is not set in this environment, so the plan does not get it",
            inert(name)
        ));
    }
}

/// Refuses a `TF_WORKSPACE` that would give `terraform.workspace` another value than the workspace does.
pub(super) fn check_engine_workspace(
    source: &Source,
    bundle: &Bundle,
    workspace: Option<&ProposedWorkspace>,
) -> Result<(), CliError> {
    // `secrets` is `None` without the grant `read`, and then `engine_workspace` is unknown too.
    let Some(workspace) = workspace.filter(|workspace| workspace.secrets.is_some()) else { return Ok(()) };
    let Some(reader) = bundle.obstacles().iter().find(|obstacle| obstacle.code == "engine-workspace") else {
        return Ok(());
    };
    let own = workspace.engine_workspace.as_deref().unwrap_or(DEFAULT_WORKSPACE);
    if !source.selects_other_workspace_than(own) {
        return Ok(());
    }
    let detail = format!(
        "{} reads `terraform.workspace`, which is `{own}` in this workspace, and `TF_WORKSPACE` selects another one: unset it, or \
         set `engine_workspace` (docs/reference/differences.md#use-terraformworkspace)",
        reader.place
    );
    Err(BundleError::Environment { detail: inert(&detail) }.into())
}
