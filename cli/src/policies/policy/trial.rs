//! `plangate policy try`

use std::collections::BTreeMap;

use http::Method;
use plangate_api::{NotJudged, RunView, TrialAnswer, TrialRequest, TrialResult};
use plangate_files::policy_file::PolicyFile;
use plangate_findings::{FindingRecord, ForbidMatch};
use plangate_overview::Judged;
use plangate_terminal::style::Tone;
use serde::Serialize;

use crate::api::settings::workspace_id;
use crate::api::{Api, RetryPolicy};
use crate::args::policies::TryPolicy;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::text_file::invalid;
use crate::format::{count, inert};
use crate::output::console::Console;
use crate::runs::run_list;
use crate::runs::run_list::RunFilter;

/// How many runs are read to find those with the policy.
const READ: usize = 5_000;
/// How many runs are read at once.
const PAGE: usize = 100;

/// What the policy would have changed for one run.
#[derive(Serialize)]
struct Difference {
    run: String,
    workspace: String,
    /// Whether the plan was eligible by the policy of the run.
    eligible_before: bool,
    /// Whether it is by this policy.
    eligible_after: bool,
    /// The entries of `forbid` that match by this policy, and did not before.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    forbid: Vec<ForbidMatch>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    no_longer_forbidden: bool,
    appeared: Vec<FindingRecord>,
    vanished: Vec<FindingRecord>,
}

impl Difference {
    /// `None` if the findings are the same.
    fn of(run: &RunView, result: TrialResult) -> Option<Self> {
        let TrialResult { before, after } = result;
        let only_in = |these: &[FindingRecord], others: &[FindingRecord]| -> Vec<FindingRecord> {
            these.iter().filter(|finding| !others.contains(finding)).cloned().collect()
        };
        let appeared = only_in(&after.findings, &before.findings);
        let vanished = only_in(&before.findings, &after.findings);
        let has_other_findings = !(appeared.is_empty() && vanished.is_empty());
        let is_new =
            |new: &&ForbidMatch| !before.forbid.iter().any(|old| old.name == new.name && old.effect == new.effect);
        let difference = Self {
            run: run.run.id.to_string(),
            workspace: run.run.workspace_name().to_owned(),
            eligible_before: before.eligible,
            eligible_after: after.eligible,
            appeared,
            vanished,
            forbid: after.forbid.iter().filter(is_new).cloned().collect(),
            no_longer_forbidden: before.forbidden_by().is_some() && after.forbidden_by().is_none(),
        };
        (has_other_findings || difference.has_other_outcome()).then_some(difference)
    }

    const fn has_other_outcome(&self) -> bool {
        self.eligible_before != self.eligible_after || !self.forbid.is_empty() || self.no_longer_forbidden
    }
}

/// Judges past runs again, and shows which have another outcome.
///
/// # Errors
/// The file is not a policy, or the API refuses.
pub(super) fn try_policy(api: &Api<'_>, console: &Console, args: &TryPolicy) -> Result<Exit, CliError> {
    let PolicyFile { id, policy } = PolicyFile::read(&args.file)?;
    let spec = serde_json::to_value(&policy).map_err(|error| invalid(&args.file, error))?;
    let runs = runs(api, args, id.as_deref())?;
    if runs.is_empty() {
        console.note("no past runs to check; pass a workspace with `--workspace`, or an earlier date with `--since`");
    } else {
        console.note(&format!("checking {} against the policy", count(runs.len() as u64, "run")));
    }
    let mut differences = Vec::new();
    let mut not_judged: BTreeMap<NotJudged, u64> = BTreeMap::new();
    for run in &runs {
        let path = ["v1", "runs", run.run.id.as_str(), "trial"];
        let request = TrialRequest { policy: spec.clone() };
        let answer: TrialAnswer = api.send(&Method::POST, &path, &request, RetryPolicy::Idempotent)?;
        match answer.result {
            Some(result) => differences.extend(Difference::of(run, result)),
            None => *not_judged.entry(answer.not_judged.unwrap_or(NotJudged::NoPlan)).or_default() += 1,
        }
    }
    let judged = runs.len() as u64 - not_judged.values().sum::<u64>();
    let different = differences.iter().filter(|difference| difference.has_other_outcome()).count();
    if console.json {
        console.out_json(&serde_json::json!({
            "judged": judged, "different": different, "not_judged": not_judged, "runs": differences,
        }))?;
    } else {
        show(console, &differences, judged, different)?;
        for (why, number) in &not_judged {
            let text = format!("{} not checked: {}", count(*number, "run"), why.meaning().trim());
            console.out(&format!("{}\n", console.paint.tone(Tone::Dim, &text)))?;
        }
    }
    Ok(if different == 0 { Exit::Success } else { Exit::Refused })
}

/// The runs to judge, newest first: those with a result of the guardrails, without drift checks. If no workspace is named, they had the policy with
/// this id.
fn runs(api: &Api<'_>, args: &TryPolicy, id: Option<&str>) -> Result<Vec<RunView>, CliError> {
    let workspace = args.workspace.as_deref().map(|name| workspace_id(api, name)).transpose()?;
    let policy = if workspace.is_some() { None } else { id };
    let wanted = args.runs as usize;
    let mut filter = RunFilter { workspace, ..RunFilter::default() };
    let (mut found, mut read) = (Vec::new(), 0);
    while found.len() < wanted && read < READ {
        let page = run_list::list(api, &filter, PAGE)?;
        read += PAGE;
        let is_recent = |run: &RunView| args.since.is_none_or(|since| run.run.proposed_at >= since);
        let reached_end = page.cursor.is_none() || !page.runs.iter().all(is_recent);
        found.extend(page.runs.into_iter().filter(|view| {
            let run = &view.run;
            let has_policy = |id: &str| run.pinned.as_ref().is_some_and(|pinned| pinned.spec.policy.as_str() == id);
            let is_check = run.looks_for_drift() || run.checked_run().is_some();
            is_recent(view) && run.guardrails.is_some() && !is_check && policy.is_none_or(has_policy)
        }));
        if reached_end {
            break;
        }
        filter.before = page.cursor;
    }
    found.truncate(wanted);
    Ok(found)
}

fn show(console: &Console, differences: &[Difference], judged: u64, different: usize) -> Result<(), CliError> {
    for difference in differences.iter().filter(|difference| difference.has_other_outcome()) {
        let (outcome, tone) = if difference.eligible_after {
            ("could be auto-approved", Tone::Good)
        } else if difference.forbid.iter().any(ForbidMatch::is_blocking) {
            ("would be forbidden", Tone::Bad)
        } else {
            ("would require manual approval", Tone::Wait)
        };
        let outcome = console.paint.tone(tone, outcome);
        console.out(&format!("{}  {}  {outcome}\n", difference.run, inert(&difference.workspace)))?;
        for entry in &difference.forbid {
            console.out(&format!("  + {entry}\n"))?;
        }
        for (sign, findings) in [('+', &difference.appeared), ('-', &difference.vanished)] {
            let judged = Judged::default();
            for finding in plangate_overview::explain(findings, &judged) {
                console.out(&format!("  {sign} {}\n", finding.with_code()))?;
            }
        }
    }
    let others = differences.len() - different;
    let others = match others {
        0 => String::new(),
        _ => format!("; {} with different findings but the same outcome, see `--json`", count(others as u64, "run")),
    };
    console.out(&format!("{different} of {} would have a different outcome{others}\n", count(judged, "run")))
}
