//! The program that Terragrunt starts in place of an engine. It reads no state, and notes what `plan` would get.

use std::collections::BTreeMap;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::{env, fs};

use serde::{Deserialize, Serialize};

/// The name of a link to the command line. The environment cannot carry this role, because hooks would inherit it.
pub(super) const NAME: &str = "plangate-stand-in";
/// Beside the link: the answer to `-version`, and the call of `plan`.
pub(super) const VERSION_FILE: &str = "version";
pub(super) const CALL_FILE: &str = "call.json";
/// In the folder of a dependency: the answer to `output -json`.
pub(super) const OUTPUTS_FILE: &str = "plangate-outputs.json";
/// The inputs that are null. Terragrunt deletes the file after the plan.
pub(super) const NULLS_FILE: &str = ".terragrunt-null-vars.auto.tfvars.json";

/// What Terragrunt has given to `plan`. It cannot be printed, because it may have secrets.
#[derive(Serialize, Deserialize)]
pub(super) struct Call {
    pub(super) folder: PathBuf,
    pub(super) arguments: Vec<String>,
    /// `TF_VAR_NAME`, by the names.
    pub(super) variables: BTreeMap<String, String>,
    pub(super) nulls: Option<String>,
}

/// Acts as the engine if Terragrunt has started this process as one. Call it first in `main`.
#[must_use]
pub fn stand_in_for_engine() -> Option<ExitCode> {
    let program = PathBuf::from(env::args_os().next()?);
    let scratch = program.parent().filter(|_| program.ends_with(NAME))?;
    Some(if answer(scratch).is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn answer(scratch: &Path) -> io::Result<()> {
    let mut arguments = env::args_os().skip(1).map(|argument| argument.to_string_lossy().into_owned());
    match arguments.next().unwrap_or_default().as_str() {
        "version" | "-version" | "--version" => io::stdout().write_all(&fs::read(scratch.join(VERSION_FILE))?),
        "init" => Ok(()),
        "output" => io::stdout().write_all(&fs::read(OUTPUTS_FILE)?),
        "plan" => {
            let variables = env::vars_os().filter_map(|(name, value)| {
                Some((name.to_str()?.strip_prefix("TF_VAR_")?.to_owned(), value.to_string_lossy().into_owned()))
            });
            let (folder, nulls) = (env::current_dir()?, fs::read_to_string(NULLS_FILE).ok());
            let call = Call { folder, arguments: arguments.collect(), variables: variables.collect(), nulls };
            // A second plan could only be that of a hook.
            fs::File::create_new(scratch.join(CALL_FILE))?.write_all(&serde_json::to_vec(&call)?)
        }
        _ => Err(io::ErrorKind::Unsupported.into()),
    }
}
