//! Lets Terragrunt generate the units of a stack, as `terragrunt stack run` does before each plan.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use plangate_bundle::unit_support::{Environment, forbid_prompts, is_tool_data};
use plangate_bundle::{BundleError, STACK_FILE, STACK_FOLDER};

use crate::binary::{AUTOINCLUDE_EXPERIMENT, remove_env_settings, run};
use crate::stack_files::{AUTOINCLUDE_FILE, STACK_AUTOINCLUDE_FILE, VALUES_FILE};
use crate::versions::{TESTED_VERSION, TerragruntVersion};

/// Finds the outermost stack that generates `directory`. Its units need not exist yet.
pub fn find_stack(directory: &Path) -> Option<&Path> {
    let generated = directory.ancestors().filter(|above| above.ends_with(STACK_FOLDER));
    generated.filter_map(Path::parent).filter(|stack| stack.join(STACK_FILE).is_file()).last()
}

/// Generates `.terragrunt-stack` in the directory `stack`. `is_interactive` allows git and ssh to prompt the user.
pub fn generate_stack(binary: &Path, stack: &Path, is_interactive: bool) -> Result<(), BundleError> {
    remove_generated_values(&stack.join(STACK_FOLDER))?;

    let mut command = Command::new(binary);
    command.args(["stack", "generate", "--non-interactive", "--no-color"]);
    command.env("PWD", stack).current_dir(stack).stdin(Stdio::null());
    remove_env_settings(&mut command, &Environment::default(), &|_| false)?;
    if TerragruntVersion::detect(binary)?.is_none_or(|version| version >= TESTED_VERSION) {
        command.env("TG_EXPERIMENT", AUTOINCLUDE_EXPERIMENT);
    }
    if !is_interactive {
        forbid_prompts(&mut command);
    }

    if run(&mut command)?.status.success() {
        return Ok(());
    }
    Err(BundleError::unit(format!(
        "Terragrunt could not generate the stack. Its error can quote secrets, so it is not shown: run `terragrunt \
         stack generate` in `{}` to see it. In a CI job, a stack gets only the environment variables that \
         `public_env` lists",
        stack.display()
    )))
}

/// Deletes generated values and autoincludes, which Terragrunt would keep using after their blocks are removed. Other
/// files stay, because a unit's directory can hold its state.
fn remove_generated_values(directory: &Path) -> Result<(), BundleError> {
    for entry in fs::read_dir(directory).into_iter().flatten() {
        let entry = entry.map_err(BundleError::io("read", directory))?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) && !is_tool_data(&name) {
            remove_generated_values(&entry.path())?;
        } else if [VALUES_FILE, AUTOINCLUDE_FILE, STACK_AUTOINCLUDE_FILE].contains(&name.as_str()) {
            fs::remove_file(entry.path()).map_err(BundleError::io("remove", entry.path()))?;
        }
    }
    Ok(())
}
