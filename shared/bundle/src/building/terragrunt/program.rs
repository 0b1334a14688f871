//! Starts the proposer's Terragrunt. Nothing that it prints is passed on, because its errors quote values.

use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::{fs, io};

use regex::Regex;

use super::evaluation::clean;
use super::mirror::Mirror;
use super::stand_in::{CALL_FILE, Call, NAME, VERSION_FILE};
use super::unit::Unit;
use crate::building::environment::{EnvValue, Environment};
use crate::building::questions;
use crate::{BundleError, Dialect};

/// The settings in the environment that give a unit other values than its files have.
const REFUSED: [&str; 3] = ["FEATURE", "SOURCE", "SOURCE_MAP"];

/// With it, Terragrunt 1.0.6 merges `terragrunt.autoinclude.hcl` as 1.1 always does.
pub(super) const AUTOINCLUDE_EXPERIMENT: &str = "stack-dependencies";

/// The programs that render a unit.
#[derive(Debug, Clone, Copy)]
pub struct Terragrunt<'a> {
    /// Terragrunt itself.
    pub program: &'a Path,
    /// A program that calls [`crate::stand_in_for_engine`].
    pub stand_in: &'a Path,
    /// The engine of the workspace, if it is known. It decides the registry of `tfr://` sources.
    pub engine: Option<Dialect>,
    /// Whether git and ssh may ask a person.
    pub may_ask: bool,
}

impl Terragrunt<'_> {
    /// Lets Terragrunt plan with the stand-in. It puts the module below `cache`.
    pub(super) fn plan(
        &self,
        unit: &Unit,
        mirror: &Mirror<'_>,
        scratch: &Path,
        cache: &Path,
    ) -> Result<Call, BundleError> {
        let stand_in = scratch.join(NAME);
        // With a later version, Terragrunt would make a cache for providers in the home folder.
        let version = if self.engine == Some(Dialect::Terraform) { "Terraform v1.6.0\n" } else { "OpenTofu v1.6.0\n" };
        std::os::unix::fs::symlink(self.stand_in, &stand_in)
            .and_then(|()| fs::write(scratch.join(VERSION_FILE), version))
            .map_err(BundleError::io("write", scratch))?;
        let mut command = command(self.program, unit, mirror)?;
        command.args(["run", "--non-interactive", "--no-color", "--tf-path"]).arg(stand_in);
        command.arg("--download-dir").arg(cache).args(["--", "plan"]);
        command.stdout(Stdio::null());
        if !self.may_ask {
            questions::forbid(&mut command);
        }
        let ended = output(&mut command)?;
        let call = fs::read(scratch.join(CALL_FILE)).ok().and_then(|bytes| serde_json::from_slice::<Call>(&bytes).ok());
        call.filter(|_| ended.status.success()).ok_or_else(|| failure(unit, &ended, "plan"))
    }
}

/// Terragrunt in the unit's folder of the mirror.
pub(super) fn command(program: &Path, unit: &Unit, mirror: &Mirror<'_>) -> Result<Command, BundleError> {
    let mut command = Command::new(program);
    let folder = mirror.path(&unit.disk());
    command.env("PWD", &folder).current_dir(folder).stdin(Stdio::null());
    command.envs(&unit.source.environment().assigned);
    without_settings(&mut command, unit.source.environment(), &|name| unit.found.environment.contains(name))?;
    if unit.has_autoinclude() {
        command.env("TG_EXPERIMENT", AUTOINCLUDE_EXPERIMENT);
    }
    Ok(command)
}

/// Keeps Terragrunt's own settings from `command`, except those that `is_read` by `get_env`.
pub(super) fn without_settings(
    command: &mut Command,
    environment: &Environment,
    is_read: &dyn Fn(&str) -> bool,
) -> Result<(), BundleError> {
    for name in environment.names() {
        // They can have secrets, and the stand-in does not read them.
        if name.starts_with("TF_CLI_ARGS") {
            command.env_remove(&name);
        }
        let Some(setting) = name.strip_prefix("TG_").or_else(|| name.strip_prefix("TERRAGRUNT_")) else { continue };
        if REFUSED.contains(&setting) && environment.get(&name) != EnvValue::Inherited(String::new()) {
            return Err(BundleError::unit(format!(
                "`{name}` changes the unit, and a bundle has only what the repository says: unset it"
            )));
        }
        // Others could create the old backend, or run further units.
        if !is_read(&name) || setting.contains("BOOTSTRAP") {
            command.env_remove(name);
        }
    }
    Ok(())
}

pub(super) fn output(command: &mut Command) -> Result<Output, BundleError> {
    command.output().map_err(|error| match error.kind() {
            io::ErrorKind::NotFound => BundleError::unit(
                "the folder is a Terragrunt unit, and `terragrunt` was not found: install 1.0 or later, or set PLANGATE_TERRAGRUNT",
            ),
            _ => BundleError::io("start", command.get_program())(error),
        })
}

/// The error for a Terragrunt that has `ended` without a result. `name` is the command that shows more.
pub(super) fn failure(unit: &Unit, ended: &Output, name: &str) -> BundleError {
    let cause = cause(unit, &String::from_utf8_lossy(&ended.stderr)).map(|cause| format!(" ({cause})"));
    BundleError::unit(format!(
        "Terragrunt has not rendered the unit{}. Its error can quote secrets, so it is not shown: run `terragrunt {name}` in `{}` to see it",
        cause.unwrap_or_default(),
        if unit.folder().is_empty() { "." } else { unit.folder() }
    ))
}

/// As much of Terragrunt's error as is sure to have no value.
fn cause(unit: &Unit, printed: &str) -> Option<String> {
    let diagnostic = || {
        let found = Regex::new(r"Error: ([A-Z][a-z]+(?: [a-z]+){1,6})\s[^\n]*\n?[^\n]*?\n?[^\n]*? on (\S+) line (\d+)")
            .ok()?
            .captures(printed)?;
        let (title, path, line) = (found.get(1)?.as_str(), Path::new(found.get(2)?.as_str()), found.get(3)?.as_str());
        let files = unit.found.files.keys().filter_map(|file| Some((file.strip_prefix(&unit.root).ok()?, file)));
        let relative = clean(&unit.disk().join(path));
        let (file, _) = files
            .filter(|(inside, file)| path.ends_with(inside) || **file == relative)
            .max_by_key(|(inside, _)| inside.as_os_str().len())?;
        Some(format!("{}:{line}: {title}", file.display()))
    };
    let known = [
        ("downloading source url", "it cannot download the `source`"),
        ("not compatible with the version constraint", "its version does not fit `terragrunt_version_constraint`"),
        ("flag provided but not defined", "plangate needs Terragrunt 1.0 or later"),
        ("executable file not found", "a program is missing"),
    ];
    let known = known.into_iter().find(|(text, _)| printed.contains(text)).map(|(_, cause)| cause.to_owned());
    let causes = Vec::from_iter(
        [diagnostic(), known, unit.unset_variables(), unit.withheld_variables(), unit.identity_functions()]
            .into_iter()
            .flatten(),
    );
    (!causes.is_empty()).then(|| causes.join("; "))
}
