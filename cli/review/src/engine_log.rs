//! The output of `plan -json`, unredacted.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use plangate_bundle::Dialect;
use plangate_files::FileError;
use plangate_files::text_file::{PLAN_DOCUMENT_LIMIT, read_engine_output};
use serde::{Deserialize, Serialize};

pub(crate) struct EngineLog {
    pub(crate) path: PathBuf,
    pub(crate) dialect: Dialect,
    /// When the first engine started.
    pub(crate) start: Option<SystemTime>,
    pub(crate) diagnostics: BTreeSet<RawDiagnostic>,
}

#[derive(Deserialize)]
struct Event {
    #[serde(rename = "@level")]
    _level: String,
    #[serde(rename = "@timestamp")]
    timestamp: Option<String>,
    /// The version, in the first event of that engine.
    terraform: Option<String>,
    diagnostic: Option<RawDiagnostic>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Level {
    Warning,
    #[serde(other)]
    Error,
}

#[derive(PartialEq, Eq, PartialOrd, Ord, Deserialize)]
pub(crate) struct RawDiagnostic {
    pub(crate) severity: Level,
    #[serde(default)]
    pub(crate) summary: String,
    #[serde(default)]
    pub(crate) detail: String,
    pub(crate) address: Option<String>,
    pub(crate) range: Option<SourceRange>,
    pub(crate) snippet: Option<Snippet>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord, Deserialize)]
pub(crate) struct Snippet {
    pub(crate) code: String,
    pub(crate) start_line: Option<usize>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord, Deserialize)]
pub(crate) struct SourceRange {
    pub(crate) filename: String,
    pub(crate) start: Position,
}

#[derive(PartialEq, Eq, PartialOrd, Ord, Deserialize)]
pub(crate) struct Position {
    pub(crate) line: usize,
}

impl EngineLog {
    /// Skips the lines of other programs, such as Terragrunt.
    pub(crate) fn read(path: &Path) -> Result<Self, FileError> {
        let bytes = read_engine_output(path, PLAN_DOCUMENT_LIMIT)?;
        let lines = bytes.split(|byte| *byte == b'\n');
        let events = lines.filter_map(|line| {
            serde_json::from_slice::<Event>(line.get(memchr::memmem::find(line, b"{\"@level\"")?..)?).ok()
        });
        let events = Vec::from_iter(events);
        if events.is_empty() {
            let advice = "`--log` needs the output of `plan -json`; run `tofu plan -json -out tfplan >plan.log`";
            return Err(FileError::invalid(path, advice));
        }

        let is_of_terraform = events.iter().any(|event| event.terraform.is_some());
        Ok(Self {
            path: path.to_owned(),
            dialect: if is_of_terraform { Dialect::Terraform } else { Dialect::OpenTofu },
            start: events.iter().filter_map(|event| parse_time(event.timestamp.as_ref()?)).min(),
            diagnostics: events.into_iter().filter_map(|event| event.diagnostic).collect(),
        })
    }

    pub(crate) fn has_errors(&self) -> bool {
        self.diagnostics.iter().any(|one| one.severity == Level::Error)
    }
}

pub(crate) fn parse_time(text: &str) -> Option<SystemTime> {
    text.parse::<jiff::Timestamp>().ok()?.try_into().ok()
}
