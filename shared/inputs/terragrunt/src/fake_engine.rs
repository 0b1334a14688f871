//! The fake engine that Terragrunt runs in place of OpenTofu or Terraform. It reads no state, and records the arguments
//! of `plan`.

use std::collections::BTreeMap;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::{env, fs};

use serde::{Deserialize, Serialize};

/// The name of the symlink to the CLI. An environment variable cannot select this mode, because hooks would inherit it.
pub(crate) const FAKE_ENGINE_NAME: &str = "plangate-stand-in";
/// The file next to the symlink that holds the response to `-version`.
pub(crate) const VERSION_FILE: &str = "version";
/// The file next to the symlink that records the `plan` invocation.
pub(crate) const CALL_FILE: &str = "call.json";
/// The file in a dependency's stub that holds the response to `output -json`.
pub(crate) const OUTPUTS_FILE: &str = "plangate-outputs.json";
/// The inputs that are null. Terragrunt deletes the file after the plan.
pub(crate) const NULLS_FILE: &str = ".terragrunt-null-vars.auto.tfvars.json";

/// A recorded `plan` invocation. The type has no `Debug`, because it may hold secrets.
#[derive(Serialize, Deserialize)]
pub(crate) struct PlanInvocation {
    #[serde(rename = "folder")]
    pub(crate) directory: PathBuf,
    pub(crate) arguments: Vec<String>,
    /// The values of `TF_VAR_NAME`, keyed by `NAME`.
    pub(crate) variables: BTreeMap<String, String>,
    pub(crate) nulls: Option<String>,
}

/// Acts as the engine if Terragrunt has started this process as one. Call it first in `main`.
pub fn run_as_fake_engine() -> Option<ExitCode> {
    let binary = PathBuf::from(env::args_os().next()?);
    if !binary.ends_with(FAKE_ENGINE_NAME) {
        return None;
    }
    let scratch = binary.parent()?;
    Some(if respond(scratch).is_ok() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

fn respond(scratch: &Path) -> io::Result<()> {
    let mut arguments = env::args_os().skip(1).map(|argument| argument.to_string_lossy().into_owned());
    match arguments.next().unwrap_or_default().as_str() {
        "version" | "-version" | "--version" => io::stdout().write_all(&fs::read(scratch.join(VERSION_FILE))?),
        "init" => Ok(()),
        "output" => io::stdout().write_all(&fs::read(OUTPUTS_FILE)?),
        "plan" => {
            let variables = env::vars_os().filter_map(|(name, value)| {
                Some((name.to_str()?.strip_prefix("TF_VAR_")?.to_owned(), value.to_string_lossy().into_owned()))
            });
            let directory = env::current_dir()?;
            let nulls = fs::read_to_string(NULLS_FILE).ok();
            let call =
                PlanInvocation { directory, arguments: arguments.collect(), variables: variables.collect(), nulls };

            // A second plan can only come from a hook.
            fs::File::create_new(scratch.join(CALL_FILE))?.write_all(&serde_json::to_vec(&call)?)
        }
        _ => Err(io::ErrorKind::Unsupported.into()),
    }
}
