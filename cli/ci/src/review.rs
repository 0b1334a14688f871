//! The job that reviews a pipeline's own plans offline, writes the summary, and keeps one comment up to date.

mod acceptances;
mod commit;
mod name;
mod plans;
mod report;

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use plangate_git_hosts::job::IfMissing;
use serde_json::Value;

use self::name::ReviewName;
use self::report::{INCOMPLETE, Outputs, Reviewer};
use crate::error::JobError;
use crate::pipeline::{Host, Pipeline, append};
use crate::program::{Binary, Program};
use crate::variables::Variables;

const NO_REVIEW: &str = "### plangate review: failed\n\nNothing was reviewed. The job's log has the error.\n";
const NO_PLAN: &str = "### plangate review: planning failed\n\nNothing was reviewed. The job's log has the error.\n";
/// Nobody expects a comment after these events.
const EVENTS_WITHOUT_PULL_REQUEST: [&str; 3] = ["push", "schedule", "merge_group"];

/// Returns the exit code of `plangate review`.
pub(crate) fn run(variables: &Variables, binary: Binary) -> Result<u8, JobError> {
    let pipeline = find_pipeline(variables)?;
    let name = ReviewName::new(variables)?;
    let reviewer = Reviewer::new(variables, Program::find(variables, binary)?, &name.marker);
    let heading = name.heading(commit::describe(&pipeline));
    let job = ReviewJob { pipeline, reviewer, marker: name.marker, heading };

    let directory = variables.directory();
    let sarif = variables.trimmed("PLANGATE_SARIF");
    // A later step would upload the findings of an earlier run.
    if let Some(sarif) = &sarif
        && let Err(source) = std::fs::remove_file(Path::new(&directory).join(sarif))
        && source.kind() != ErrorKind::NotFound
    {
        return Err(JobError::file(sarif, source));
    }

    if let Err(source) = std::env::set_current_dir(&directory) {
        job.publish(NO_REVIEW, IfMissing::Create, Outputs::default())?;
        return Err(JobError::file(directory, source));
    }
    match variables.trimmed("PLANGATE_PLAN_OUTCOME").as_deref() {
        None | Some("success") => job.review(sarif.as_deref()),
        Some("failure") => job.report_failed_plan(&plans::expand(&variables.get("PLANGATE_PLANS").unwrap_or_default())),
        // The step has not run, so any plan is from an earlier run.
        Some(_) => job.report_failed_plan(&["-".into()]),
    }
}

/// A comment on a pull request can start a review too.
fn find_pipeline(variables: &Variables) -> Result<Pipeline<'_>, JobError> {
    let mut pipeline = Pipeline::detect(variables)?;
    let Host::GitHub { event, .. } = &pipeline.host else { return Ok(pipeline) };
    if pipeline.number.is_none() && event.pointer("/issue/pull_request").is_some_and(Value::is_object) {
        pipeline.number = event.pointer("/issue/number").and_then(Value::as_u64);
    }

    if pipeline.number.is_none()
        && let Some(event) = variables.trimmed("GITHUB_EVENT_NAME")
        && !EVENTS_WITHOUT_PULL_REQUEST.contains(&event.as_str())
        && variables.trimmed("PLANGATE_COMMENT").as_deref() != Some("false")
    {
        pipeline.warn(&format!(
            "no comment is posted, because the event {event} names no pull request. The review is in the job's summary"
        ));
    }
    Ok(pipeline)
}

struct ReviewJob<'a> {
    pipeline: Pipeline<'a>,
    reviewer: Reviewer,
    marker: String,
    heading: String,
}

impl ReviewJob<'_> {
    fn review(&self, sarif: Option<&str>) -> Result<u8, JobError> {
        let accepted = self.accepted()?;
        let plans = plans::expand(&self.pipeline.variables.required("PLANGATE_PLANS")?);
        let review = self.reviewer.review(&accepted, &plans)?;
        // The comment and the summary can be shortened.
        self.pipeline.print_untrusted(&format!("{}{}", review.text, review.errors))?;

        let markdown = if review.markdown.is_empty() { NO_REVIEW } else { &review.markdown };
        let if_missing = if review.is_empty() { IfMissing::Skip } else { IfMissing::Create };
        // The output must not say `routine` beside a comment that says the review has failed.
        let outputs = if review.code == INCOMPLETE { review.outputs().without_verdict() } else { review.outputs() };
        self.publish(markdown, if_missing, outputs)?;

        if let Some(path) = sarif
            && !review.markdown.is_empty()
        {
            std::fs::write(path, &review.sarif).map_err(|source| JobError::file(path, source))?;
        }
        Ok(review.code)
    }

    /// Shows the errors of the log, and the Terragrunt units that were planned.
    fn report_failed_plan(&self, plans: &[PathBuf]) -> Result<u8, JobError> {
        let has_log = self.pipeline.variables.trimmed("PLANGATE_LOG").is_some();
        let review = if has_log { Some(self.reviewer.review(&[], plans)?) } else { None };
        let (markdown, outputs) = match &review {
            Some(review) if review.explains_failure() => (review.markdown.as_str(), review.outputs().without_verdict()),
            _ => (NO_PLAN, Outputs::default()),
        };

        self.pipeline.print_untrusted(markdown)?;
        self.publish(markdown, IfMissing::Create, outputs)?;
        Ok(INCOMPLETE)
    }

    /// Reads the current description: the event has the one of its time, even when the job is run again.
    fn accepted(&self) -> Result<Vec<acceptances::Acceptance>, JobError> {
        let setting = self.pipeline.variables.trimmed("PLANGATE_ACCEPT_FROM_DESCRIPTION");
        let Some(pull_request) = self.pipeline.pull_request() else { return Ok(Vec::new()) };
        if !setting.is_some_and(|value| value.eq_ignore_ascii_case("true")) {
            return Ok(Vec::new());
        }

        match pull_request.description() {
            Ok(description) => acceptances::find(&description).map_err(JobError::failed),
            Err(error) => {
                self.pipeline.warn(&format!("no finding is accepted, because the description cannot be read: {error}"));
                Ok(Vec::new())
            }
        }
    }

    /// Writes the summary, the comment and the outputs. The review counts without a comment too.
    fn publish(&self, markdown: &str, if_missing: IfMissing, outputs: Outputs) -> Result<(), JobError> {
        let Self { pipeline, marker, heading, .. } = self;
        let markdown = format!("{heading}{markdown}");
        pipeline.add_summary(&markdown)?;

        if pipeline.comment_token().is_some()
            && let Some(pull_request) = pipeline.commented_pull_request()
            && let Err(error) = pull_request.write_comment(&format!("{marker}\n{markdown}"), if_missing)
        {
            pipeline.warn(&format!(
                "the comment was not posted: {error}. The token needs the permission to write comments"
            ));
        }

        let Some(path) = pipeline.variables.non_empty("GITHUB_OUTPUT") else { return Ok(()) };
        append(&path, &format!("verdict={}\nseverity={}\n", outputs.verdict, outputs.severity))
    }
}
