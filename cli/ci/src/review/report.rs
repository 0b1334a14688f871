//! Runs `plangate review` in a child process, once for all formats. Reading a plan file starts its providers, which costs far more than the review.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use serde::Deserialize;

use super::acceptances::Acceptance;
use crate::environment::{self, Environment};
use crate::error::JobError;
use crate::program::{self, Binary, Finished, Program};
use crate::variables::Variables;

/// The exit code of a review that may lack findings.
pub(super) const INCOMPLETE: u8 = 1;

const OPTIONS: [(&str, &str); 4] = [
    ("PLANGATE_FAIL_ON", "--fail-on"),
    ("PLANGATE_POLICY", "--policy"),
    ("PLANGATE_CONFIGURATION", "--configuration"),
    ("PLANGATE_LOG", "--log"),
];
const VERDICTS: [&str; 3] = ["routine", "needs-review", "forbidden"];
const SEVERITIES: [&str; 4] = ["critical", "high", "medium", "low"];

pub(super) struct Reviewer {
    program: Program,
    arguments: Vec<String>,
    environment: Environment,
}

impl Reviewer {
    pub(super) fn new(variables: &Variables, program: Program, name: &str) -> Self {
        let mut arguments = Vec::new();
        if program.binary == Binary::Cli {
            arguments.push("review".to_owned());
        }
        for (variable, option) in OPTIONS {
            arguments.extend(variables.trimmed(variable).map(|value| format!("{option}={value}")));
        }
        if variables.trimmed("PLANGATE_ALLOW_UNKNOWN").is_some_and(|value| value.eq_ignore_ascii_case("true")) {
            arguments.push("--allow-unknown".to_owned());
        }

        let mut environment = environment::for_review(variables);
        environment.insert("PLANGATE_REVIEW_NAME".into(), name.into());
        Self { program, arguments, environment }
    }

    pub(super) fn review(&self, accepted: &[Acceptance], plans: &[PathBuf]) -> Result<Review, JobError> {
        let files = program::private_directory()?;
        let mut command = self.program.command(&self.environment);
        command.env("PLANGATE_REVIEW_FILES", files.path()).args(&self.arguments);
        command.args(accepted.iter().map(|Acceptance { id, reason }| format!("--accept={id}:{reason}")));
        let Finished { code, stdout, stderr } = program::finish(command.args(["--markdown", "--"]).args(plans))?;

        let json = read_if_written(&files.path().join("review.json"))?;
        // Without its report, the outputs would say that nothing was found.
        if !stdout.is_empty() && json.is_empty() {
            return Err(JobError::failed(
                "the reviewing binary has written no report. If `cli` (PLANGATE_CLI) is a wrapper, let it pass on \
                 PLANGATE_REVIEW_FILES",
            ));
        }
        Ok(Review {
            code,
            markdown: stdout,
            errors: stderr,
            text: read_if_written(&files.path().join("review.txt"))?,
            sarif: read_if_written(&files.path().join("review.sarif"))?,
            report: serde_json::from_str(&json).unwrap_or_default(),
        })
    }
}

fn read_if_written(path: &Path) -> Result<String, JobError> {
    match std::fs::read_to_string(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(String::new()),
        read => read.map_err(|source| JobError::file(path, source)),
    }
}

/// A review in all formats. Each is empty if the review did not start.
pub(super) struct Review {
    pub(super) code: u8,
    pub(super) markdown: String,
    pub(super) text: String,
    pub(super) sarif: String,
    pub(super) errors: String,
    report: Report,
}

/// The output of `--json`.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Report {
    verdict: String,
    severities: BTreeMap<String, u64>,
    plans: Vec<ReviewedPlan>,
    diagnostics: Vec<Diagnostic>,
    failed_units: Vec<String>,
}

#[derive(Deserialize)]
struct ReviewedPlan {
    verdict: String,
    has_changes: bool,
}

#[derive(Deserialize)]
struct Diagnostic {
    severity: String,
}

impl Review {
    /// Whether it has neither changes, errors nor findings.
    pub(super) fn is_empty(&self) -> bool {
        let plans = &self.report.plans;
        self.code == 0 && !plans.is_empty() && plans.iter().all(|plan| !plan.has_changes && plan.verdict == "routine")
    }

    /// Whether it says why planning has failed.
    pub(super) fn explains_failure(&self) -> bool {
        let Report { failed_units, diagnostics, .. } = &self.report;
        !failed_units.is_empty() || diagnostics.iter().any(|diagnostic| diagnostic.severity == "error")
    }

    pub(super) fn outputs(&self) -> Outputs {
        let Report { verdict, severities, .. } = &self.report;
        let is_found = |severity: &&str| severities.get(*severity).is_some_and(|count| *count > 0);
        let unknown = Outputs::default();
        Outputs {
            verdict: VERDICTS.into_iter().find(|known| known == verdict).unwrap_or(unknown.verdict),
            severity: SEVERITIES.into_iter().find(is_found).unwrap_or(unknown.severity),
        }
    }
}

/// The outputs of the action. They are fixed words, because later steps put them into commands.
#[derive(Clone, Copy)]
pub(super) struct Outputs {
    pub(super) verdict: &'static str,
    pub(super) severity: &'static str,
}

impl Default for Outputs {
    fn default() -> Self {
        Self { verdict: "needs-review", severity: "none" }
    }
}

impl Outputs {
    pub(super) fn without_verdict(self) -> Self {
        Self { severity: self.severity, ..Self::default() }
    }
}
