//! Searches for variants of plans that require manual approval, and suggests those that can be auto-approved.

use std::path::Path;

use plangate_git_hosts::job::IfMissing;
use serde::Deserialize;
use serde_json::Value;

use super::cli::{Cli, parse_or_default};
use super::results::{self, PlannedRun};
use crate::error::JobError;
use crate::log;
use crate::pipeline::Pipeline;

/// The output of `reassemble --json`.
#[derive(Default, Deserialize)]
struct Search {
    runs: Vec<String>,
    comment: Option<String>,
}

struct Variant {
    run: String,
    comment: String,
}

/// The directories of the `planned` runs are relative to `top`.
pub(super) fn suggest(
    pipeline: &Pipeline<'_>,
    cli: &Cli<'_>,
    planned: &[PlannedRun],
    top: &Path,
) -> Result<(), JobError> {
    let mut variants = Vec::new();
    for run in planned {
        variants.extend(search(cli, run, top)?);
    }
    if pipeline.commented_pull_request().is_none() {
        return Ok(());
    }

    let mut comments = Vec::new();
    for Variant { run, comment } in variants {
        if still_passes(cli, &run)? {
            comments.push(comment);
        }
    }
    let (text, if_missing) = if comments.is_empty() {
        ("No variant is suggested for the newest commit.\n".to_owned(), IfMissing::Skip)
    } else {
        (comments.join("\n"), IfMissing::Create)
    };

    // Each job has its own comment. The marker must not begin like that of the plans, which would replace it.
    let place = pipeline.variables.non_empty("PLANGATE_WORKSPACE").unwrap_or_else(|| "all".to_owned());
    results::comment(pipeline, &format!("<!-- variants of plangate: {place} -->\n{text}"), if_missing);
    Ok(())
}

fn search(cli: &Cli<'_>, run: &PlannedRun, top: &Path) -> Result<Option<Variant>, JobError> {
    let finished = cli.run_in(top, &["--json", "reassemble", &run.id, "--", &run.directory])?;
    if finished.code != 0 {
        return Ok(None);
    }

    let Search { mut runs, comment } = parse_or_default(&finished.stdout)?;
    let Some(comment) = comment.filter(|comment| !comment.is_empty()) else {
        log::print(&format!(
            "a variant of {} can be auto-approved: {}. It is not posted, because the workspace is not set to suggest \
             variants\n",
            run.id,
            runs.join(", ")
        ));
        return Ok(None);
    };
    Ok(Some(Variant { run: runs.pop().ok_or(JobError::UnexpectedFormat)?, comment }))
}

/// Plans and judges a variant once more: the infrastructure or the policy may have changed since.
fn still_passes(cli: &Cli<'_>, run: &str) -> Result<bool, JobError> {
    let mut arguments = vec!["--json", "propose", "--again", run, "--origin=reassembly", "--watch"];
    arguments.extend(cli.on_behalf_of());
    let finished = cli.run(&arguments)?;
    if finished.code != 0 {
        return Ok(false);
    }

    let output: Value = serde_json::from_str(&finished.stdout)?;
    let checks = output.get("run").ok_or(JobError::UnexpectedFormat)?.get("guardrails");
    Ok(checks.is_none_or(|checks| checks.is_null() || checks.get("eligible") == Some(&Value::Bool(true))))
}
