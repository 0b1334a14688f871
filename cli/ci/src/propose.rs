//! The job that has plangate plan a change, and shows the redacted plan on the pull request.

mod cli;
mod results;
mod variants;

use std::path::Path;

use plangate_git_hosts::job::IfMissing;
use serde::Deserialize;
use serde_json::{Map, json};

use self::cli::Cli;
use self::results::{PlannedRun, Summary};
use crate::error::JobError;
use crate::log;
use crate::pipeline::Pipeline;
use crate::program::{Binary, Finished, Program};
use crate::variables::Variables;

/// The exit code of a run that waits, for approval or behind another run.
const WAITING: u8 = 8;
/// The exit codes with which the CLI prints a run.
const FOLLOWED: [u8; 6] = [0, 4, 5, 6, 7, WAITING];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Mode {
    PlanOnly,
    Applicable,
}

/// Returns the exit code of the job.
pub(crate) fn run(variables: &Variables, binary: Binary) -> Result<u8, JobError> {
    let pipeline = Pipeline::detect(variables)?;
    let mode = match variables.non_empty("PLANGATE_MODE").as_deref() {
        None | Some("plan-only") => Mode::PlanOnly,
        Some("applicable") => Mode::Applicable,
        Some(other) => {
            return Err(JobError::Failed(format!("PLANGATE_MODE is {other:?}, but must be plan-only or applicable")));
        }
    };
    variables.required("PLANGATE_API")?;
    let program = Program::find(variables, binary)?;

    let Some(workspace) = variables.non_empty("PLANGATE_WORKSPACE") else {
        if mode == Mode::Applicable {
            return Err(JobError::failed(
                "PLANGATE_MODE is applicable, which needs PLANGATE_WORKSPACE. To apply a pull request that is planned \
                 through plangate.yaml, comment `/plangate apply`",
            ));
        }
        // Here plangate itself can write the comment, so the job needs no token for it.
        return plan_repository(&pipeline, &Cli::new(&pipeline, program)?);
    };

    let directory = variables.required("PLANGATE_FOLDER")?;
    if pipeline.commented_pull_request().is_some() && pipeline.comment_token().is_none() {
        return Err(JobError::failed(
            "PLANGATE_COMMENT_TOKEN is not set. On GitLab, a protected variable is empty in merge requests from \
             unprotected branches. To run without posting a comment, set PLANGATE_COMMENT=false",
        ));
    }
    propose_directory(&pipeline, &Cli::new(&pipeline, program)?, mode, workspace, directory)
}

/// The output of `propose --json`.
#[derive(Deserialize)]
struct Proposed {
    run: Run,
}

#[derive(Deserialize)]
struct Run {
    id: String,
    status: String,
}

impl Run {
    /// Both become outputs, which later steps put into commands.
    fn is_valid(&self) -> bool {
        let is_id = |id: &str| id.len() == 26 && id.chars().all(|c| c.is_ascii_digit() || c.is_ascii_lowercase());
        self.id.strip_prefix("run-").is_some_and(is_id)
            && !self.status.is_empty()
            && self.status.chars().all(|c| c.is_ascii_lowercase() || c == '_')
    }
}

/// Proposes the directory of one workspace, and follows the run until it ends or waits.
fn propose_directory(
    pipeline: &Pipeline<'_>,
    cli: &Cli<'_>,
    mode: Mode,
    workspace: String,
    directory: String,
) -> Result<u8, JobError> {
    let mut arguments = match mode {
        Mode::PlanOnly => vec!["--json", "propose", "--plan-only", "--watch"],
        // The run ahead may wait for a person for days. The job does not.
        Mode::Applicable => vec!["--json", "propose", "--until-queued"],
    };
    // With `=` and `--`, nothing that a pull request can choose is taken for an option.
    let workspace_option = format!("--workspace={workspace}");
    arguments.extend([&workspace_option, "--origin=ci"]);
    arguments.extend(cli.on_behalf_of());
    arguments.extend(["--", &directory]);

    let Finished { code, stdout, .. } = cli.run(&arguments)?;
    if !FOLLOWED.contains(&code) {
        return Ok(code);
    }
    let Proposed { run } = serde_json::from_str(&stdout)?;
    if !run.is_valid() {
        return Err(JobError::failed("the output of the plangate CLI does not contain a valid run ID and status"));
    }

    let Run { id, status } = run;
    let shown = cli.run(&["show", "--markdown", &id])?;
    if shown.code != 0 {
        return Err(JobError::Failed(format!("{id} is {status}, but `plangate show` failed for it")));
    }
    results::write_outputs(pipeline, &Summary { run: &id, status: &status, runs: None, markdown: &shown.stdout })?;
    log::print(&format!("{id} is {status}\n"));
    results::comment(pipeline, &shown.stdout, IfMissing::Create);

    let planned = [PlannedRun { id, workspace, directory }];
    if pipeline.variables.searches_variants() && ["planned", "awaiting_approval"].contains(&status.as_str()) {
        variants::suggest(pipeline, cli, &planned, Path::new("."))?;
    }
    if code != 0 && code != WAITING {
        return Ok(code);
    }
    results::write_plans(pipeline, cli, &planned)?;
    Ok(0)
}

/// The output of `repo plan --json`. After an error, it has no workspaces.
#[derive(Default, Deserialize)]
struct RepositoryPlan {
    workspaces: Option<Vec<Workspace>>,
    comment: Option<String>,
}

#[derive(Deserialize)]
struct Workspace {
    name: String,
    folder: Option<String>,
    affected: bool,
    run: Option<String>,
    kind: Option<String>,
    status: Option<String>,
}

impl Workspace {
    /// The apply that a merge has proposed goes on after its plan.
    fn plan_status(&self) -> &str {
        let status = self.status.as_deref().unwrap_or("not_planned");
        let goes_on = self.kind.as_deref() == Some("applicable") && !["failed", "no_changes"].contains(&status);
        if goes_on { "planned" } else { status }
    }

    fn to_planned_run(&self) -> Result<PlannedRun, JobError> {
        Ok(PlannedRun {
            id: self.run.clone().ok_or(JobError::UnexpectedFormat)?,
            workspace: self.name.clone(),
            directory: self.folder.clone().filter(|folder| !folder.is_empty()).unwrap_or_else(|| ".".to_owned()),
        })
    }
}

/// Plans the workspaces that the change affects.
fn plan_repository(pipeline: &Pipeline<'_>, cli: &Cli<'_>) -> Result<u8, JobError> {
    let top = pipeline.variables.directory();
    let top = Path::new(&top);
    let arguments: Vec<&str> = ["--json", "repo", "plan"].into_iter().chain(cli.on_behalf_of()).collect();
    let Finished { code, stdout, .. } = cli.run_in(top, &arguments)?;
    let plan: RepositoryPlan = cli::parse_or_default(&stdout)?;
    let Some(mut workspaces) = plan.workspaces else { return Ok(code.max(1)) };
    workspaces.retain(|workspace| workspace.affected);

    let markdown = plan.comment.unwrap_or_default();
    let runs: Map<_, _> = workspaces
        .iter()
        .map(|workspace| (workspace.name.clone(), json!({ "run": workspace.run, "status": workspace.status })))
        .collect();
    let summary =
        Summary { run: "", status: overall_status(&workspaces), runs: Some(runs.into()), markdown: &markdown };
    results::write_outputs(pipeline, &summary)?;
    if !markdown.is_empty() {
        results::comment(pipeline, &markdown, IfMissing::Create);
    }

    if pipeline.variables.searches_variants() {
        variants::suggest(pipeline, cli, &runs_with(&workspaces, &["planned"])?, top)?;
    }
    // Last, so that the files get into no bundle.
    results::write_plans(pipeline, cli, &runs_with(&workspaces, &["planned", "no_changes"])?)?;
    Ok(code)
}

/// The status of the first run without a plan, if there is one.
fn overall_status(workspaces: &[Workspace]) -> &str {
    let statuses: Vec<&str> = workspaces.iter().map(Workspace::plan_status).collect();
    match statuses.iter().find(|status| !["planned", "no_changes"].contains(status)) {
        Some(status) => status,
        None if statuses.contains(&"planned") => "planned",
        None => "no_changes",
    }
}

fn runs_with(workspaces: &[Workspace], statuses: &[&str]) -> Result<Vec<PlannedRun>, JobError> {
    workspaces
        .iter()
        .filter(|workspace| workspace.status.as_deref().is_some_and(|status| statuses.contains(&status)))
        .map(Workspace::to_planned_run)
        .collect()
}
