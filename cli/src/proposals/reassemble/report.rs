//! What a search for a variant has found.

use std::collections::BTreeMap;

use plangate_base::ids::RunId;
use plangate_comment::{SuggestedChange, of_variant};
use plangate_findings::FindingRecord;
use plangate_overview::Judged;
use plangate_policy::reassembly::Stop;
use plangate_policy::{ReassemblyRules, Toggle};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::workspace::Variants;
use plangate_terminal::style::Tone;
use serde::Serialize;

use crate::error::CliError;
use crate::format::{count, inert};
use crate::output::console::Console;

/// The variables of a toggle, and what they avoid.
#[derive(Debug, Serialize)]
pub(super) struct ToggleChange {
    variables: BTreeMap<String, serde_json::Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    note: Option<String>,
    findings: Vec<FindingRecord>,
    diff: String,
}

impl ToggleChange {
    pub(super) fn new(toggle: &Toggle, findings: &[FindingRecord], diff: String) -> Self {
        Self { variables: toggle.set.clone(), note: toggle.note.clone(), findings: findings.to_vec(), diff }
    }

    /// The variables in one line: `public = false`.
    pub(super) fn variables(&self) -> String {
        assignments(&self.variables)
    }
}

/// The variables of a toggle and what they do, in one line.
pub(super) fn describe(toggle: &Toggle) -> String {
    let note = toggle.note.as_deref().map_or(String::new(), |note| format!(": {}", inert(note)));
    format!("{}{note}", assignments(&toggle.set))
}

fn assignments(variables: &BTreeMap<String, serde_json::Value>) -> String {
    let each = variables.iter().map(|(name, value)| inert(&format!("{name} = {value}")));
    each.collect::<Vec<_>>().join(", ")
}

/// The findings in sentences.
pub(super) fn explained(findings: &[FindingRecord]) -> Vec<String> {
    let judged = Judged::default();
    plangate_overview::explain(findings, &judged).into_iter().map(|finding| finding.to_line()).collect()
}

/// The result of a search.
#[derive(Debug, Serialize)]
pub(super) struct Report {
    run: RunId,
    /// Whether that run holds the lock, so that the corrected proposal would wait behind it.
    #[serde(skip)]
    holds_lock: bool,
    /// Whether the last plan is eligible.
    pub(super) passes: bool,
    /// Whether the workspace lets pipelines suggest the variant.
    suggest: bool,
    /// Why there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) reason: Option<String>,
    /// The findings that no toggle avoids.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    open: Vec<FindingRecord>,
    /// The plan-only runs, each derived from the one before.
    pub(super) runs: Vec<RunId>,
    pub(super) changes: Vec<ToggleChange>,
    /// The suggestion for the pull request, in Markdown. Only if the workspace suggests variants.
    #[serde(skip_serializing_if = "Option::is_none")]
    comment: Option<String>,
}

impl Report {
    pub(super) fn new(run: &Run, variants: Variants) -> Self {
        Self {
            run: run.id.clone(),
            holds_lock: run.status == Status::AwaitingApproval && !run.awaits_merge(),
            passes: false,
            suggest: variants == Variants::Suggest,
            reason: None,
            open: Vec::new(),
            runs: Vec::new(),
            changes: Vec::new(),
            comment: None,
        }
    }

    /// Records that the last plan is eligible.
    pub(super) fn pass(&mut self, workspace: &str) {
        self.passes = true;
        if !self.suggest {
            return;
        }
        let Some(last) = self.runs.last() else { return };
        let findings: Vec<Vec<String>> = self.changes.iter().map(|change| explained(&change.findings)).collect();
        let variables: Vec<String> = self.changes.iter().map(ToggleChange::variables).collect();
        let changes = self.changes.iter().zip(&findings).zip(&variables);
        let changes = changes.map(|((change, findings), variables)| SuggestedChange {
            variables,
            note: change.note.as_deref(),
            findings,
            diff: &change.diff,
        });
        self.comment = Some(of_variant(workspace, last, &changes.collect::<Vec<_>>()));
    }

    /// Records why the search has failed.
    pub(super) fn stop(&mut self, stop: &Stop, rules: &ReassemblyRules) {
        let toggle = |place: usize| rules.toggles.get(place).map(describe).unwrap_or_default();
        self.reason = Some(match stop {
            Stop::WithoutEffect(place) => format!("{stop} ({})", toggle(*place)),
            Stop::Asks(chosen) => {
                let toggles: Vec<String> = chosen.iter().map(|one| toggle(one.toggle)).collect();
                format!("{stop} ({}); use `--yes`", toggles.join("; "))
            }
            _ => stop.to_string(),
        });
        if let Stop::NoToggle(findings) = stop {
            self.open.clone_from(findings);
        }
    }

    /// Prints the result.
    pub(super) fn show(&self, console: &Console, is_written: bool) -> Result<(), CliError> {
        if console.json {
            return console.out_json(self);
        }
        let Some(reason) = &self.reason else {
            let changes = count(self.changes.len() as u64, "change");
            console
                .out(&format!("{}\n", console.paint.tone(Tone::Good, &format!("a variant passes, with {changes}"))))?;
            for change in &self.changes {
                let note = change.note.as_deref().map_or(String::new(), |note| format!("  {}", inert(note)));
                console.out(&format!("\n{}{note}\n", change.variables()))?;
                for finding in explained(&change.findings) {
                    console.out(&format!("  avoids: {finding}\n"))?;
                }
                change.diff.lines().try_for_each(|line| console.out(&format!("{}\n", inert(line))))?;
            }
            let next = if is_written {
                "the variable files are updated: commit them"
            } else {
                "commit this change, or repeat the command with `--write`"
            };
            let cancel =
                format!(". The original run holds the workspace lock; release it with `plangate cancel {}`", self.run);
            return console.out(&format!("\nnext: {next}{}\n", if self.holds_lock { &cancel } else { "" }));
        };
        console.out(&format!("{}\n", console.paint.tone(Tone::Wait, &format!("no variant passes: {reason}"))))?;
        explained(&self.open).iter().try_for_each(|finding| console.out(&format!("  {finding}\n")))?;
        if let Some(last) = self.runs.last() {
            console.out(&format!("next: see `plangate show {last}`\n"))?;
        }
        Ok(())
    }
}
