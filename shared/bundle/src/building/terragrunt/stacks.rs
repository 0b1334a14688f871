//! Lets Terragrunt generate the units of a stack, as `terragrunt stack run` does before each plan.

use std::path::Path;
use std::process::{Command, Stdio};

use super::program::{AUTOINCLUDE_EXPERIMENT, output, without_settings};
use super::versions::{TESTED, Version};
use crate::BundleError;
use crate::building::environment::Environment;
use crate::building::questions;
use crate::content::names::{STACK_FILE, STACK_FOLDER};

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
