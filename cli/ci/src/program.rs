//! The binary that does a job's work, as a child process.

use std::fs::Permissions;
use std::io;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use tempfile::TempDir;

use crate::environment::Environment;
use crate::error::JobError;
use crate::variables::Variables;

/// One of plangate's binaries.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Binary {
    /// `plangate`.
    Cli,
    /// `plangate-review`.
    Review,
}

pub(crate) struct Program {
    path: PathBuf,
    pub(crate) binary: Binary,
}

/// How a child has ended.
pub(crate) struct Finished {
    pub(crate) code: u8,
    pub(crate) stdout: String,
    /// Empty if it went to the job's log.
    pub(crate) stderr: String,
}

impl Program {
    /// The binary that the job names, which can be a wrapper. Otherwise the `running` one.
    pub(crate) fn find(variables: &Variables, running: Binary) -> Result<Self, JobError> {
        // `plangate` is the default of the action's input.
        let Some(name) = variables.non_empty("PLANGATE_CLI").filter(|name| name != "plangate") else {
            let path = std::env::current_exe().map_err(|source| JobError::file("plangate", source))?;
            return Ok(Self { path, binary: running });
        };

        let is_review = name.rsplit('/').next().is_some_and(|file| file.starts_with("plangate-review"));
        // The child can have another working directory.
        let path = if name.contains('/') {
            std::path::absolute(&name).map_err(|source| JobError::file(&name, source))?
        } else {
            PathBuf::from(name)
        };
        Ok(Self { path, binary: if is_review { Binary::Review } else { Binary::Cli } })
    }

    pub(crate) fn command(&self, environment: &Environment) -> Command {
        command(&self.path, environment)
    }
}

/// Every child is started here, so that none inherits the job's variables.
pub(crate) fn command(program: &Path, environment: &Environment) -> Command {
    let mut command = Command::new(program);
    command.env_clear().envs(environment).stdin(Stdio::null());
    command
}

pub(crate) fn finish(command: &mut Command) -> Result<Finished, JobError> {
    let Output { status, stdout, stderr } = command.output().map_err(|error| not_started(command, &error))?;
    Ok(Finished {
        // A signal has no code.
        code: status.code().and_then(|code| code.try_into().ok()).unwrap_or(1),
        stdout: String::from_utf8_lossy(&stdout).into_owned(),
        stderr: String::from_utf8_lossy(&stderr).into_owned(),
    })
}

fn not_started(command: &Command, error: &io::Error) -> JobError {
    let directory = command.get_current_dir().unwrap_or(Path::new("."));
    JobError::Failed(format!(
        "{} cannot be started in directory `{}`: {error}. Check `cli` (PLANGATE_CLI) and `folder` (PLANGATE_FOLDER)",
        command.get_program().display(),
        directory.display()
    ))
}

/// A temporary directory for the files that a job shares with its child, and with no other user.
pub(crate) fn private_directory() -> Result<TempDir, JobError> {
    let created = tempfile::Builder::new().prefix("plangate-").permissions(Permissions::from_mode(0o700)).tempdir();
    created.map_err(|source| JobError::file(std::env::temp_dir(), source))
}
