//! What the job leaves behind: outputs, comments, and plans for scanners.

use std::path::Path;

use plangate_git_hosts::job::IfMissing;
use serde_json::Value;

use super::cli::Cli;
use crate::error::JobError;
use crate::pipeline::{Host, Pipeline, append};
use crate::python_text;

/// GitLab passes its variables to later jobs.
const DOTENV_REPORT: &str = "plangate.env";

pub(super) struct Summary<'a> {
    /// Empty for a whole repository.
    pub(super) run: &'a str,
    pub(super) status: &'a str,
    /// For a whole repository, the run and the status of each workspace.
    pub(super) runs: Option<Value>,
    pub(super) markdown: &'a str,
}

pub(super) struct PlannedRun {
    pub(super) id: String,
    pub(super) workspace: String,
    pub(super) directory: String,
}

pub(super) fn write_outputs(pipeline: &Pipeline<'_>, summary: &Summary<'_>) -> Result<(), JobError> {
    let Summary { run, status, runs, markdown } = summary;
    if let Host::GitLab { .. } = pipeline.host {
        let report = format!("PLANGATE_RUN={run}\nPLANGATE_STATUS={status}\n");
        return std::fs::write(DOTENV_REPORT, report).map_err(|source| JobError::file(DOTENV_REPORT, source));
    }

    let mut outputs = format!("run={run}\nstatus={status}\n");
    if let Some(runs) = runs {
        outputs += &format!("runs={}\n", python_text::json(runs));
    }
    append(&pipeline.variables.required("GITHUB_OUTPUT")?, &outputs)?;
    pipeline.add_summary(markdown)
}

/// A failure is only a warning, because the run is there without the comment too.
pub(super) fn comment(pipeline: &Pipeline<'_>, text: &str, if_missing: IfMissing) {
    if let Some(pull_request) = pipeline.commented_pull_request()
        && let Err(error) = pull_request.write_comment(text, if_missing)
    {
        let advice = if error.is_denied() { "; the comment token needs the permission to write comments" } else { "" };
        pipeline.warn(&format!("the comment was not posted: {error}{advice}"));
    }
}

/// Writes the redacted plans for scanners, if the job asks for them.
pub(super) fn write_plans(pipeline: &Pipeline<'_>, cli: &Cli<'_>, runs: &[PlannedRun]) -> Result<(), JobError> {
    let Some(directory) = pipeline.variables.non_empty("PLANGATE_PLAN_JSON") else { return Ok(()) };
    for PlannedRun { id, workspace, .. } in runs {
        let shown = cli.run(&["show", "--plan-json", id])?;
        // A scanner would pass a workspace without a file.
        if shown.code != 0 {
            return Err(JobError::Failed(format!(
                "the plan of {id} cannot be written for scanners (PLANGATE_PLAN_JSON), because `plangate show \
                 --plan-json` failed"
            )));
        }

        let name = if is_plain_file_name(workspace) { workspace } else { id };
        std::fs::create_dir_all(&directory)
            .and_then(|()| std::fs::write(Path::new(&directory).join(format!("{name}.json")), shown.stdout))
            .map_err(|source| JobError::file(&directory, source))?;
    }
    Ok(())
}

/// A workspace's name can be any text, and `*.json` does not match a leading dot.
fn is_plain_file_name(name: &str) -> bool {
    name.starts_with(|c: char| c.is_ascii_alphanumeric())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c))
}
