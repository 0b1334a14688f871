//! `plangate repo report`: what plangate would have done during a side-by-side trial.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use plangate_api::RunView;
use plangate_auto_approval::rules;
use plangate_auto_approval::rules::Circumstances;
use plangate_findings::{FindingCode, Severity};
use plangate_overview::Judgement as PlanJudgement;
use plangate_plan::provider_target::{Setting, common_account};
use plangate_records::automated_review::verdict::{Judgement, Verdict};
use plangate_records::rule_sets::{NamedSet, ReviewRules};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_rego::Sandbox;
use serde::Serialize;

use super::workspaces::Assignments;
use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::api::settings::workspace_id;
use crate::args::repo::RepoReport;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert, table};
use crate::output::console::Console;
use crate::runs::projection::VerifiedRedactedPlan;
use crate::runs::run_list::RunFilter;
use crate::runs::{projection, run_list};

/// The usual choices of rule sets, from the narrowest to the widest.
const CHOICES: [&[NamedSet]; 4] = [
    &[NamedSet::Basic],
    &[NamedSet::Everyday],
    &[NamedSet::ModuleDefaults],
    &[NamedSet::ModuleDefaults, NamedSet::Releases],
];

/// The output with `--json`.
#[derive(Debug, Default, Serialize)]
struct TrialReport {
    plans: usize,
    with_changes: usize,
    no_changes: usize,
    failed: usize,
    /// The runs by the reason of their failure, the newest last.
    failures: BTreeMap<String, Vec<String>>,
    /// The runs by the reasons of their findings.
    findings: BTreeMap<String, Vec<String>>,
    /// The runs by the severities and the headlines of their findings. `None` is an unknown severity.
    #[serde(skip)]
    headlines: HashMap<(Option<Severity>, String), BTreeSet<String>>,
    /// The runs that each choice of rule sets would have approved.
    auto_approved: BTreeMap<String, Vec<String>>,
}

/// Prints the report for the repository's workspaces.
pub(crate) fn report(api: &Api<'_>, console: &Console, args: &RepoReport) -> Result<Exit, CliError> {
    let repository = Assignments::read(&args.folders)?;
    let names = Vec::from_iter(BTreeSet::from_iter(repository.chosen().map(|assignment| &assignment.workspace)));
    let lists = in_parallel(&names, |name| {
        let filter = RunFilter { workspace: Some(workspace_id(api, name)?), ..RunFilter::default() };
        Ok::<_, CliError>(run_list::list(api, &filter, usize::MAX)?.runs)
    });
    let mut views = Vec::from_iter(lists.into_iter().collect::<Result<Vec<_>, _>>()?.into_iter().flatten());
    views.retain(|view| view.run.is_beside() && args.since.is_none_or(|since| view.run.proposed_at >= since));
    views.sort_by(|one, other| one.run.id.cmp(&other.run.id));

    let mut report = TrialReport {
        auto_approved: CHOICES.iter().map(|sets| (label(sets), Vec::new())).collect(),
        ..TrialReport::default()
    };
    for (number, view) in (1..).zip(&views) {
        console.status(&format!("reading plan {number} of {}", views.len()));
        report.add(api, view)?;
    }
    console.clear_status();

    if console.json { console.out_json(&report) } else { console.out(&report.to_text()) }.map(|()| Exit::Success)
}

impl TrialReport {
    fn add(&mut self, api: &Api<'_>, view: &RunView) -> Result<(), CliError> {
        let run = &view.run;
        *match run.status {
            Status::Planned => &mut self.with_changes,
            Status::NoChanges => &mut self.no_changes,
            Status::Failed => &mut self.failed,
            _ => return Ok(()),
        } += 1;
        self.plans += 1;

        let list = |lists: &mut BTreeMap<String, Vec<String>>, key: &str| {
            lists.entry(key.to_owned()).or_default().push(run.id.to_string())
        };
        if let Some(failure) = &run.failure {
            list(&mut self.failures, failure.reason.code());
        }
        if run.status != Status::Planned {
            return Ok(());
        }

        let view = api.run(&run.id)?;
        let reasons = BTreeSet::from_iter(view.run.findings().iter().map(|finding| finding.reason.as_str()));
        reasons.iter().for_each(|reason| list(&mut self.findings, reason));
        self.add_headlines(api, &view);
        if reasons.iter().all(|reason| ends_with_first_apply(reason, &view.run)) {
            let plan = projection::fetch(api, &view)?;
            for sets in CHOICES.into_iter().filter(|sets| approves(sets, &view.run, &plan) == Some(true)) {
                list(&mut self.auto_approved, &label(sets));
            }
        }
        Ok(())
    }

    fn add_headlines(&mut self, api: &Api<'_>, view: &RunView) {
        let is_older = view.judgement.is_none() && view.run.findings_total() > 0;
        let plan = is_older.then(|| projection::fetch(api, view).ok()).flatten();
        let plan = plan.as_ref().and_then(|plan| plan.view().ok());
        for finding in PlanJudgement::of_run(&view.run, plan.as_ref(), view.context()).findings() {
            let key = ((!finding.is_unrated).then_some(finding.severity), finding.headline.clone());
            self.headlines.entry(key).or_default().insert(view.run.id.to_string());
        }
    }

    /// The most severe first, and of those the most frequent.
    fn headline_rows(&self) -> Vec<Vec<String>> {
        let mut all = Vec::from_iter(&self.headlines);
        all.sort_by_key(|((severity, headline), runs)| {
            (severity.map(Severity::sort_key), std::cmp::Reverse(runs.len()), headline)
        });
        let rows = all.into_iter().map(|((severity, headline), runs)| {
            let severity = severity.map_or("unknown", Severity::code).to_owned();
            vec![severity, runs.len().to_string(), runs.last().cloned().unwrap_or_default(), headline.clone()]
        });
        rows.collect()
    }

    fn to_text(&self) -> String {
        let Self { plans, with_changes, no_changes, failed, .. } = *self;
        if plans == 0 {
            return "No plan has finished in a side-by-side trial yet (docs/guides/side-by-side.md).\n".to_owned();
        }
        let section = |headings: &[&str], rows: Vec<Vec<String>>| match rows.is_empty() {
            true => String::new(),
            false => format!("\n{}", table(headings, &rows, |_, _, cell: &str| cell.to_owned(), str::to_owned)),
        };
        let by_frequency = |lists: &BTreeMap<String, Vec<String>>| {
            let mut lists = Vec::from_iter(lists);
            lists.sort_by_key(|(_, runs)| std::cmp::Reverse(runs.len()));
            lists
                .into_iter()
                .map(|(reason, runs)| {
                    vec![inert(reason), runs.len().to_string(), runs.last().cloned().unwrap_or_default()]
                })
                .collect()
        };
        let shares = self.auto_approved.iter().filter_map(|(sets, runs)| {
            let percent = (runs.len() * 100).checked_div(with_changes)?;
            Some(vec![sets.clone(), format!("{} of {with_changes} ({percent} %)", runs.len())])
        });

        [
            format!(
                "{}: {with_changes} with changes, {no_changes} without, {failed} failed.\n",
                count(plans as u64, "plan")
            ),
            section(&["FAILURE", "PLANS", "LATEST"], by_frequency(&self.failures)),
            section(&["SEVERITY", "PLANS", "LATEST", "FINDING"], self.headline_rows()),
            section(&["RULE SETS", "WOULD AUTO-APPROVE"], shares.collect()),
            "\n`plangate show RUN` explains a failure or a finding.\n".to_owned(),
        ]
        .concat()
    }
}

fn label(sets: &[NamedSet]) -> String {
    Vec::from_iter(sets.iter().map(|set| set.code())).join(" + ")
}

/// Whether a finding exists only because no apply has recorded the providers yet.
fn ends_with_first_apply(reason: &str, run: &Run) -> bool {
    match FindingCode::of_code(reason) {
        Some(FindingCode::ProviderVersionUnlocked) => true,
        Some(FindingCode::ProviderRoleUnconfirmed) => {
            run.providers.iter().all(|provider| provider.role != Setting::Unknown)
        }
        _ => false,
    }
}

/// Returns `None` if the rules give no verdict. A run would then need manual approval.
fn approves(sets: &[NamedSet], run: &Run, plan: &VerifiedRedactedPlan) -> Option<bool> {
    let view = plan.view().ok()?;
    let programs = rules::programs_with_input(
        &ReviewRules::new(sets, &BTreeMap::new()),
        plan.bytes(),
        Circumstances { policy: "", account: common_account(&run.providers, run.account()) },
    )
    .ok()?;

    let mut accepted = Vec::new();
    for (program, input) in programs {
        accepted
            .extend(Sandbox::of_this_program().explain_review(&program, Some(&input)).unwrap_or_default().accepted?);
    }
    let addresses = view.resources.iter().map(|resource| resource.address.as_ref());
    Some(
        Verdict::parse_untrusted(rules::verdict(&view, &accepted).as_bytes(), addresses).ok()?.decision()
            == Judgement::Approve,
    )
}
