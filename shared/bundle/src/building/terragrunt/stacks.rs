//! Lets Terragrunt generate the units of a stack, as `terragrunt stack run` does before each plan.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use super::program::{AUTOINCLUDE_EXPERIMENT, output, without_settings};
use super::versions::{TESTED, Version};
use crate::BundleError;
use crate::building::environment::Environment;
use crate::building::questions;
use crate::content::names::{
    AUTOINCLUDE_FILE, STACK_AUTOINCLUDE_FILE, STACK_FILE, STACK_FOLDER, VALUES_FILE, is_tool_data,
};

/// The folder of the outermost stack that generates `folder`. The units need not exist yet.
#[must_use]
pub fn stack_of(folder: &Path) -> Option<&Path> {
    let generated = folder.ancestors().filter(|above| above.ends_with(STACK_FOLDER));
    generated.filter_map(Path::parent).filter(|stack| stack.join(STACK_FILE).is_file()).last()
}

/// Writes `.terragrunt-stack` in the folder `stack`. `may_ask` is whether git and ssh may ask a person.
///
/// # Errors
/// Terragrunt is missing or fails.
pub fn generate_stack(program: &Path, stack: &Path, may_ask: bool) -> Result<(), BundleError> {
    remove_generated_values(&stack.join(STACK_FOLDER))?;
    let mut command = Command::new(program);
    command.args(["stack", "generate", "--non-interactive", "--no-color"]);
    command.env("PWD", stack).current_dir(stack).stdin(Stdio::null());
    without_settings(&mut command, &Environment::default(), &|_| false)?;
    if Version::of(program)?.is_none_or(|version| version >= TESTED) {
        command.env("TG_EXPERIMENT", AUTOINCLUDE_EXPERIMENT);
    }
    if !may_ask {
        questions::forbid(&mut command);
    }
    if output(&mut command)?.status.success() {
        return Ok(());
    }
    Err(BundleError::unit(format!(
        "Terragrunt has not generated the stack. Its error can quote secrets, so it is not shown: run `terragrunt stack generate` in `{}` \
         to see it. In a CI job, a stack gets only the variables that `public_env` lists",
        stack.display()
    )))
}

/// Terragrunt leaves these files when their blocks are gone, and would go on using them. All else stays, because a unit's folder can
/// have its state.
fn remove_generated_values(folder: &Path) -> Result<(), BundleError> {
    for entry in fs::read_dir(folder).into_iter().flatten() {
        let entry = entry.map_err(BundleError::io("read", folder))?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) && !is_tool_data(&name) {
            remove_generated_values(&entry.path())?;
        } else if [VALUES_FILE, AUTOINCLUDE_FILE, STACK_AUTOINCLUDE_FILE].contains(&name.as_str()) {
            fs::remove_file(entry.path()).map_err(BundleError::io("remove", entry.path()))?;
        }
    }
    Ok(())
}
