//! Renders a Terragrunt unit before it is bundled. This program is Terragrunt's engine meanwhile.

use std::collections::BTreeSet;
use std::path::PathBuf;

use plangate_api::ErrorCode;
use plangate_base::outputs::Outputs;
use plangate_base::types::Kind;
use plangate_bundle::{BundleError, Dialect, Limits, Source};
use plangate_terragrunt::{TerragruntCli, TerragruntUnit, find_stack, generate_stack};

use crate::api::Api;
use crate::api::settings::{ProposedWorkspace, workspace_id};
use crate::error::CliError;
use crate::format::inert;
use crate::operations::outputs::published;
use crate::output::console::Console;
use crate::proposals::engine::reaches_a_person;
use crate::proposals::environment;

/// The run that a unit is rendered for.
#[derive(Clone, Copy)]
pub(crate) struct Purpose<'a> {
    pub(crate) api: &'a Api<'a>,
    pub(crate) workspace: &'a ProposedWorkspace,
    pub(crate) kind: Kind,
}

/// What to bundle for `source`: the folder itself, unless it is a unit.
///
/// # Errors
/// The unit is refused, or Terragrunt fails.
pub(crate) fn rendered(source: Source, purpose: Option<Purpose<'_>>, console: &Console) -> Result<Source, CliError> {
    let limits = Limits::default();
    let workspace = purpose.map(|purpose| purpose.workspace);
    let source = source.with_account(workspace.and_then(|workspace| workspace.account.clone()));
    let Some(unit) = TerragruntUnit::read(&source, &limits)? else { return Ok(source) };
    let unit = unit.side_by_side(workspace.is_some_and(|workspace| workspace.may_be_side_by_side));
    environment::note_unset(&unit.unset_public_env(), console);
    let program = local_terragrunt();
    let stand_in = std::env::current_exe()
        .map_err(|error| CliError::Machine(format!("cannot find the path of the plangate binary: {error}")))?;
    let engine = workspace.and_then(|workspace| workspace.engine).map(Dialect::from);
    let terragrunt =
        TerragruntCli { binary: &program, fake_engine: &stand_in, engine, is_interactive: reaches_a_person(console) };
    let outputs = |name: &str| {
        match purpose {
        Some(Purpose { api, .. }) => outputs_of(api, name).map_err(|error| error.to_string()),
        None => Err("this command does not use the API, so it cannot read the outputs of other workspaces; use `plangate propose`".to_owned()),
    }
    };
    console.step("rendering the unit with Terragrunt");
    let source =
        unit.render(terragrunt, &outputs, purpose.is_some_and(|purpose| purpose.kind == Kind::PlanOnly), &limits)?;
    // The runner decides what is open here.
    let is_certain = workspace.is_some_and(|workspace| workspace.secrets.is_some() && workspace.var_files.is_empty());
    let is_given = |name: &String| {
        workspace.is_some_and(|known| {
            known.variables.contains_key(name) || known.secrets.iter().flatten().any(|secret| secret == name)
        })
    };
    let causes =
        Vec::from_iter(source.missing_inputs().filter(|(name, _)| !is_given(name)).map(|(_, cause)| inert(cause)));
    if is_certain && !causes.is_empty() {
        return Err(BundleError::Unit { detail: causes.join("; ") }.into());
    }
    causes.iter().for_each(|cause| console.note(&format!("note: {cause}")));
    Ok(source)
}

/// Generates the stacks that have these folders as units. A unit from an earlier `terragrunt stack generate` could be outdated.
pub(crate) fn generate_stacks(folders: &[PathBuf], console: &Console) -> Result<(), CliError> {
    // A unit can be behind a link, or not exist yet.
    let real = |folder: &PathBuf| std::fs::canonicalize(folder).or_else(|_| std::path::absolute(folder)).ok();
    let folders = Vec::from_iter(folders.iter().filter_map(real));
    let stacks = BTreeSet::from_iter(folders.iter().filter_map(|folder| find_stack(folder)));
    for stack in stacks {
        console.step("generating the stack with Terragrunt");
        generate_stack(&local_terragrunt(), stack, reaches_a_person(console))?;
    }
    Ok(())
}

/// The Terragrunt of this machine.
pub(crate) fn local_terragrunt() -> PathBuf {
    let named = std::env::var_os("PLANGATE_TERRAGRUNT").filter(|name| !name.is_empty());
    // Terragrunt starts in another folder.
    let program = named.map_or("terragrunt".into(), PathBuf::from);
    if program.components().count() > 1 { std::path::absolute(&program).unwrap_or(program) } else { program }
}

/// The outputs of a workspace. They are empty if it has published none.
fn outputs_of(api: &Api<'_>, name: &str) -> Result<Outputs, CliError> {
    match published(api, &workspace_id(api, name)?) {
        Err(CliError::Refused(body)) if body.reason == ErrorCode::NotThereYet => Ok(Outputs::default()),
        answer => Ok(answer?.outputs),
    }
}
