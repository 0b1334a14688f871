//! What AWS refuses or what cannot work, and the changes that weaken a firewall, rebuild an index or make something public.

use plangate_findings::{FindingCode, Severity};
use serde::Deserialize;

use crate::terms::{Clauses, ValuePath};

/// A bad state of a resource, or a bad change. `constraints.md` explains the fields.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Constraint {
    /// Records store it, so a released one must not change.
    pub id: String,
    pub each: Option<ValuePath>,
    #[serde(rename = "if")]
    pub state: Clauses,
    pub was: Option<Clauses>,
    #[serde(default = "setting_invalid")]
    pub reason: FindingCode,
    #[serde(default = "high")]
    pub severity: Severity,
    pub text: String,
    pub fix: Option<String>,
}

const fn setting_invalid() -> FindingCode {
    FindingCode::SettingInvalid
}

const fn high() -> Severity {
    Severity::High
}

impl Constraint {
    /// Iterates over all that it reads.
    pub fn paths(&self) -> impl Iterator<Item = &ValuePath> {
        self.state.paths().chain(self.was.iter().flat_map(Clauses::paths))
    }

    /// Iterates over the attributes of the resource that it reads.
    pub fn attributes(&self) -> impl Iterator<Item = &str> {
        let blocks = self.each.iter().map(|each| each.attribute(None));
        blocks.chain(self.paths().map(|path| path.attribute(self.each.as_ref())))
    }
}
