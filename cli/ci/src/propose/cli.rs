//! Runs commands of the CLI under the job's identity.

use std::path::Path;
use std::process::Stdio;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tempfile::TempDir;

use crate::environment::{Environment, ProposalEnvironment};
use crate::error::JobError;
use crate::pipeline::Pipeline;
use crate::program::{self, Finished, Program};
use crate::{log, python_text};

const IDENTITY_FILE: &str = "identity";

pub(super) struct Cli<'a> {
    pipeline: &'a Pipeline<'a>,
    program: Program,
    environment: Environment,
    /// Has the file from which the AWS SDK reads the identity token.
    private: TempDir,
    on_behalf_of: Option<String>,
}

impl<'a> Cli<'a> {
    pub(super) fn new(pipeline: &'a Pipeline<'a>, program: Program) -> Result<Self, JobError> {
        let variables = pipeline.variables;
        let private = program::private_directory()?;
        let environment = ProposalEnvironment::new(variables, &private.path().join(IDENTITY_FILE))?;
        let public = public_names(&program, &environment.needed, &variables.directory())?;

        let environment = environment.complete(&public, |warning| pipeline.warn(warning));
        let on_behalf_of = variables.non_empty("PLANGATE_ON_BEHALF_OF").map(|name| format!("--on-behalf-of={name}"));
        Ok(Self { pipeline, program, environment, private, on_behalf_of })
    }

    /// The option with the person behind the change. Most workspaces refuse a bot's run without it.
    pub(super) fn on_behalf_of(&self) -> Option<&str> {
        self.on_behalf_of.as_deref()
    }

    pub(super) fn run(&self, arguments: &[&str]) -> Result<Finished, JobError> {
        self.run_in(Path::new("."), arguments)
    }

    pub(super) fn run_in(&self, directory: &Path, arguments: &[&str]) -> Result<Finished, JobError> {
        // GitHub's token is valid for minutes, and the previous command may have taken longer.
        let token = self.pipeline.identity_token()?;
        let file = self.private.path().join(IDENTITY_FILE);
        std::fs::write(&file, &token).map_err(|source| JobError::file(&file, source))?;

        let mut command = self.program.command(&self.environment);
        let finished = program::finish(command.args(arguments).current_dir(directory).stderr(Stdio::inherit()))?;
        if finished.code != 0
            && lacks_credentials(&finished.stdout)
            && let Some(subject) = subject(&token)
        {
            log::error(&format!(
                "the subject of this job is {}. The trust policy of {} must list it \
                 (docs/guides/troubleshoot-integrations.md#a-ci-job-cannot-sign-in)",
                python_text::json(&subject),
                self.pipeline.variables.required("PLANGATE_ROLE")?
            ));
        }
        Ok(finished)
    }
}

/// Parses the JSON of a command that prints nothing after some errors.
pub(super) fn parse_or_default<T: DeserializeOwned + Default>(stdout: &str) -> Result<T, JobError> {
    if stdout.trim().is_empty() { Ok(T::default()) } else { Ok(serde_json::from_str(stdout)?) }
}

/// The names of the job's variables that the repository declares public.
fn public_names(program: &Program, environment: &Environment, directory: &str) -> Result<Vec<String>, JobError> {
    #[derive(Deserialize)]
    struct Listed {
        public_env: Vec<String>,
    }

    let directory = std::path::absolute(directory).map_err(|source| JobError::file(directory, source))?;
    let has_settings = |above: &Path| ["plangate.yaml", "plangate.yml"].iter().any(|name| above.join(name).is_file());
    if !directory.ancestors().any(has_settings) {
        return Ok(Vec::new());
    }

    let mut command = program.command(environment);
    let finished =
        program::finish(command.args(["--json", "repo", "env", "--"]).arg(directory).stderr(Stdio::inherit()))?;
    // The next command fails for the same reason, or refuses a plan that lacks a value.
    if finished.code != 0 {
        return Ok(Vec::new());
    }
    Ok(serde_json::from_str::<Listed>(&finished.stdout)?.public_env)
}

fn lacks_credentials(stdout: &str) -> bool {
    let output: Value = serde_json::from_str(stdout).unwrap_or_default();
    output.pointer("/error/reason").is_some_and(|reason| reason == "credentials")
}

/// The claim `sub` of a JWT.
fn subject(token: &str) -> Option<Value> {
    let claims = URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?;
    serde_json::from_slice::<Value>(&claims).ok()?.get("sub").cloned()
}
