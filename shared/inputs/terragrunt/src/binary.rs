//! Runs the proposer's Terragrunt binary. Its output is never forwarded, because its errors quote values.

use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::{fs, io};

use plangate_bundle::unit_support::{EnvValue, Environment, forbid_prompts, withhold_module_env};
use plangate_bundle::{BundleError, Dialect};
use regex::Regex;

use crate::evaluation::normalize_path;
use crate::fake_engine::{CALL_FILE, FAKE_ENGINE_NAME, PlanInvocation, VERSION_FILE};
use crate::mirror::CheckoutMirror;
use crate::unit::TerragruntUnit;

/// The `TG_*` settings that would give a unit values that its files do not have.
const FORBIDDEN_SETTINGS: [&str; 3] = ["FEATURE", "SOURCE", "SOURCE_MAP"];

/// The experiment that makes Terragrunt 1.0.6 merge `terragrunt.autoinclude.hcl`, as 1.1 always does.
pub(crate) const AUTOINCLUDE_EXPERIMENT: &str = "stack-dependencies";

/// The binaries and options that render a unit.
#[derive(Debug, Clone, Copy)]
pub struct TerragruntCli<'a> {
    /// The Terragrunt binary.
    pub binary: &'a Path,
    /// A binary whose `main` calls [`crate::run_as_fake_engine`].
    pub fake_engine: &'a Path,
    /// The engine of the workspace, if it is known. It decides the registry of `tfr://` sources.
    pub engine: Option<Dialect>,
    /// Whether git and ssh are allowed to prompt the user.
    pub is_interactive: bool,
}

impl TerragruntCli<'_> {
    /// Runs `terragrunt plan` against the fake engine. Terragrunt downloads the module into `cache`.
    pub(crate) fn plan(
        &self,
        unit: &TerragruntUnit,
        mirror: &CheckoutMirror<'_>,
        scratch: &Path,
        cache: &Path,
    ) -> Result<PlanInvocation, BundleError> {
        let fake_engine = scratch.join(FAKE_ENGINE_NAME);
        // With a later version, Terragrunt would make a cache for providers in the home directory.
        let version = if self.engine == Some(Dialect::Terraform) { "Terraform v1.6.0\n" } else { "OpenTofu v1.6.0\n" };
        std::os::unix::fs::symlink(self.fake_engine, &fake_engine)
            .and_then(|()| fs::write(scratch.join(VERSION_FILE), version))
            .map_err(BundleError::io("write", scratch))?;

        let mut command = build_command(self.binary, unit, mirror)?;
        command.args(["run", "--non-interactive", "--no-color", "--tf-path"]).arg(fake_engine);
        command.arg("--download-dir").arg(cache).args(["--", "plan"]);
        command.stdout(Stdio::null());
        if !self.is_interactive {
            forbid_prompts(&mut command);
        }

        let output = run(&mut command)?;
        if !output.status.success() {
            return Err(render_error(unit, &output, "plan"));
        }
        let call = fs::read(scratch.join(CALL_FILE))
            .ok()
            .and_then(|bytes| serde_json::from_slice::<PlanInvocation>(&bytes).ok());
        call.ok_or_else(|| render_error(unit, &output, "plan"))
    }
}

/// Builds a Terragrunt command that runs in the unit's directory of the mirror.
pub(crate) fn build_command(
    binary: &Path,
    unit: &TerragruntUnit,
    mirror: &CheckoutMirror<'_>,
) -> Result<Command, BundleError> {
    let mut command = Command::new(binary);
    let directory = mirror.to_mirror_path(&unit.absolute_path());
    command.env("PWD", &directory).current_dir(directory).stdin(Stdio::null());

    command.envs(&unit.source.environment().assigned);
    remove_env_settings(&mut command, unit.source.environment(), &|name| unit.trace.environment.contains(name))?;
    if unit.has_autoinclude() {
        command.env("TG_EXPERIMENT", AUTOINCLUDE_EXPERIMENT);
    }
    Ok(command)
}

/// Removes Terragrunt's own settings from the environment of `command`, unless `get_env` reads them.
pub(crate) fn remove_env_settings(
    command: &mut Command,
    environment: &Environment,
    is_read: &dyn Fn(&str) -> bool,
) -> Result<(), BundleError> {
    withhold_module_env(command);
    for name in environment.names() {
        // These can contain secrets, and the fake engine does not read them.
        if name.starts_with("TF_CLI_ARGS") {
            command.env_remove(&name);
        }

        let Some(setting) = name.strip_prefix("TG_").or_else(|| name.strip_prefix("TERRAGRUNT_")) else { continue };
        if FORBIDDEN_SETTINGS.contains(&setting) && environment.get(&name) != EnvValue::Inherited(String::new()) {
            return Err(BundleError::unit(format!(
                "the environment variable `{name}` changes the Terragrunt unit, but the uploaded configuration must come \
                 from the repository alone: unset it"
            )));
        }
        // Other settings could create the old backend, or run more units.
        if !is_read(&name) || setting.contains("BOOTSTRAP") {
            command.env_remove(name);
        }
    }
    Ok(())
}

pub(crate) fn run(command: &mut Command) -> Result<Output, BundleError> {
    command.output().map_err(|error| match error.kind() {
        io::ErrorKind::NotFound => BundleError::unit(
            "the directory is a Terragrunt unit, but `terragrunt` was not found: install 1.0 or later, or set PLANGATE_TERRAGRUNT",
        ),
        _ => BundleError::io("start", command.get_program())(error),
    })
}

/// Builds the error for a failed Terragrunt run. `name` is the subcommand that the user can run for details.
pub(crate) fn render_error(unit: &TerragruntUnit, output: &Output, name: &str) -> BundleError {
    let cause = safe_error_summary(unit, &String::from_utf8_lossy(&output.stderr)).map(|cause| format!(" ({cause})"));
    BundleError::unit(format!(
        "Terragrunt could not render the unit{}. Its error can quote secrets, so it is not shown: run `terragrunt \
         {name}` in `{}` to see it",
        cause.unwrap_or_default(),
        if unit.directory().is_empty() { "." } else { unit.directory() }
    ))
}

/// Extracts the parts of Terragrunt's error that cannot contain a value.
fn safe_error_summary(unit: &TerragruntUnit, printed: &str) -> Option<String> {
    let diagnostic = || {
        let found = Regex::new(r"Error: ([A-Z][a-z]+(?: [a-z]+){1,6})\s[^\n]*\n?[^\n]*?\n?[^\n]*? on (\S+) line (\d+)")
            .ok()?
            .captures(printed)?;
        let title = found.get(1)?.as_str();
        let path = Path::new(found.get(2)?.as_str());
        let line = found.get(3)?.as_str();

        let files = unit.trace.files.keys().filter_map(|file| Some((file.strip_prefix(&unit.root).ok()?, file)));
        let relative = normalize_path(&unit.absolute_path().join(path));
        let (file, _) = files
            .filter(|(inside, file)| path.ends_with(inside) || **file == relative)
            .max_by_key(|(inside, _)| inside.as_os_str().len())?;
        Some(format!("{}:{line}: {title}", file.display()))
    };

    let known = [
        ("downloading source url", "it cannot download the `source`"),
        ("not compatible with the version constraint", "its version does not satisfy `terragrunt_version_constraint`"),
        ("flag provided but not defined", "plangate needs Terragrunt 1.0 or later"),
        ("executable file not found", "a program that it runs was not found"),
    ];
    let known = known.into_iter().find(|(text, _)| printed.contains(text)).map(|(_, cause)| cause.to_owned());

    let causes = Vec::from_iter(
        [diagnostic(), known, unit.unset_env_note(), unit.withheld_env_note(), unit.identity_note()]
            .into_iter()
            .flatten(),
    );
    (!causes.is_empty()).then(|| causes.join("; "))
}
