//! Converts a binary plan file with `show -json` of the engine that wrote it.

use std::ffi::OsString;
use std::io;
use std::io::{IsTerminal as _, Read as _, Write as _};
use std::path::Path;
use std::process::{Command, Stdio};

use plangate_base::display::{inert, shell_word};
use plangate_bundle::LOCK_FILE_NAME;
use plangate_files::text_file::PLAN_DOCUMENT_LIMIT;
use plangate_files::{FileError, locate_engine};

/// These would change the output, or make the engine or its wrapper write the plan to a file.
const REMOVED_VARIABLES: [&str; 5] =
    ["TF_CLI_ARGS", "TF_LOG", "TF_TEMP_LOG_PATH", "GITHUB_OUTPUT", "GITHUB_STEP_SUMMARY"];

/// Why an engine printed no plan. The most informative cause sorts first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum ShowError {
    TooLarge,
    NotInitialized,
    Other,
    OtherVersion,
    NotInstalled,
}

/// Returns the plan JSON. The engine's own errors are not shown, because they can quote secrets.
pub(crate) fn show_json(plan: &Path, directory: &Path) -> Result<Vec<u8>, FileError> {
    let absolute = std::path::absolute(plan).map_err(|source| FileError::read(plan, source))?;
    // The engine starts the providers for this, which takes far longer than the review.
    if io::stderr().is_terminal() {
        drop(writeln!(
            io::stderr(),
            "Waiting for OpenTofu or Terraform to convert {} to JSON...",
            inert(&plan.to_string_lossy())
        ));
    }

    let mut errors = Vec::new();
    for engine in candidates(directory) {
        match show(&engine, &absolute, directory).unwrap_or(Err(ShowError::NotInstalled)) {
            Ok(json) => return Ok(json),
            Err(error) => errors.push((error, engine)),
        }
    }

    let (error, engine) =
        errors.into_iter().min_by_key(|(error, _)| *error).unwrap_or((ShowError::NotInstalled, "tofu".into()));
    let [engine, directory, file] =
        [engine.as_ref(), directory, &absolute].map(|path| shell_word(&inert(&path.to_string_lossy())));
    let detail = match error {
        ShowError::TooLarge => format!("its plan JSON has more than {PLAN_DOCUMENT_LIMIT} bytes"),
        ShowError::NotInitialized => format!(
            "directory `{directory}` is not initialized for this plan; run `{engine} init` there, or pass the plan's directory with `--configuration`"
        ),
        ShowError::OtherVersion => {
            format!(
                "`{engine}` is not the OpenTofu or Terraform version that wrote this plan; set PLANGATE_ENGINE to that binary, or plan again"
            )
        }
        ShowError::Other => {
            format!("`{engine}` cannot read this plan; to see why, run `{engine} -chdir={directory} show {file}`")
        }
        ShowError::NotInstalled => format!(
            "`{engine}` cannot be started; install the OpenTofu or Terraform that wrote this plan, set PLANGATE_ENGINE to it, or pass plan JSON"
        ),
    };
    Err(FileError::invalid(plan, detail))
}

/// An engine refuses the plans of other versions, so trying both is safe. The lock file tells which is more likely.
fn candidates(directory: &Path) -> Vec<OsString> {
    if let Some(named) = std::env::var_os("PLANGATE_ENGINE").filter(|name| !name.is_empty()) {
        return vec![named];
    }

    let lock_file = std::fs::read_to_string(directory.join(LOCK_FILE_NAME)).unwrap_or_default();
    let names = if lock_file.contains("\"terraform init\"") { ["terraform", "tofu"] } else { ["tofu", "terraform"] };
    names.map(OsString::from).into()
}

fn show(engine: impl AsRef<Path>, plan: &Path, directory: &Path) -> io::Result<Result<Vec<u8>, ShowError>> {
    let mut command = Command::new(locate_engine(engine.as_ref())?);
    command.args(["show", "-json", "-no-color"]).arg(plan).current_dir(directory).env("CHECKPOINT_DISABLE", "1");
    for (name, _) in std::env::vars_os() {
        if REMOVED_VARIABLES.iter().any(|prefix| name.as_encoded_bytes().starts_with(prefix.as_bytes())) {
            command.env_remove(name);
        }
    }

    let mut child = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
    let stdout = child.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?;
    let mut json = Vec::new();
    let rest = std::thread::scope(|scope| {
        // Closing the pipe at the limit ends the engine.
        scope.spawn(|| stdout.take(PLAN_DOCUMENT_LIMIT + 1).read_to_end(&mut json));
        child.wait_with_output()
    })?;

    Ok(if json.len() as u64 > PLAN_DOCUMENT_LIMIT {
        Err(ShowError::TooLarge)
    } else if rest.status.success() {
        Ok(json)
    } else {
        Err(classify(&String::from_utf8_lossy(&[rest.stderr, json].concat())))
    })
}

fn classify(message: &str) -> ShowError {
    let message = Vec::from_iter(message.split_whitespace()).join(" ");
    if message.contains("cannot be transferred between") {
        ShowError::OtherVersion
    } else if ["provider plugins", "plugin schemas", "plugins are not installed", " init\"", "dependency lock file"]
        .iter()
        .any(|one| message.contains(one))
    {
        ShowError::NotInitialized
    } else {
        ShowError::Other
    }
}
