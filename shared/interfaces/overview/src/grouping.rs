//! Shows what the plans of several workspaces have in common once.
//!
//! 1. [`crate::items`] cuts each plan into items, such as a resource or an output, and takes the values out of them.
//! 2. [`shared`] finds the equal items of plans that share addresses by hashing, so the work grows with the total size of the plans.
//! 3. [`sections`] puts the items that the same workspaces have into one diff, with a table of the values that differ.
//! 4. [`differences`] names what is unusual.
//! 5. [`summaries`] merges the lines that say what changes.
//!
//! Only the text that a reader sees is compared. Two redacted or unknown values look equal, which proves nothing, so changes with
//! such values are only called similar.

mod differences;
mod input;
mod sections;
mod shared;
mod summaries;
mod workspace_names;

use std::cmp::Reverse;
use std::hash::Hash;

use plangate_findings::SeverityCounts;

use crate::fact::{Fact, FactKind};
use crate::findings::{Finding, severities, to_facts};
use crate::group::split;
use crate::judgement::Judgement;
use crate::plan_summary::PlanSummary;
use crate::run_summary::RunSummary;
use crate::verdict_line::VerdictLine;
use crate::{cost, unchecked};
use input::GroupInput;
pub use sections::{DiffSection, ValueRow, ValueTable};
use workspace_names::WorkspaceNames;

const MAX_NAMED_WORKSPACES: usize = 5;

/// The summary of the runs of several workspaces. The caller passes only runs that its reader is allowed to see.
#[derive(Debug, Clone)]
pub struct GroupSummary {
    /// The rows of the first screen. What several runs have in common is one row.
    pub facts: Vec<Fact>,
    /// All findings, the most severe first. One that several workspaces share is listed once.
    pub findings: Vec<SharedFinding>,
    /// The verdict on all plans together, which counts a shared finding once too.
    pub verdict: VerdictLine,
    /// The diffs, which together contain every change of every available plan.
    pub sections: Vec<DiffSection>,
    /// The positions of the runs whose change is not the common one.
    pub outliers: Vec<usize>,
}

/// A finding, and the positions of the runs that have it.
#[derive(Debug, Clone)]
pub struct SharedFinding {
    pub finding: Finding,
    pub runs: Vec<usize>,
}

impl GroupSummary {
    /// The most rows that say what changes. An interface that shows fewer can drop a destruction.
    pub const MAX_SUMMARY_ROWS: usize = summaries::MAX_ROWS;

    /// Groups the runs.
    pub fn new(runs: &[&RunSummary<'_>]) -> Self {
        let runs = Vec::from_iter(runs.iter().map(|run| GroupInput::from_run(run)));
        Self::from_inputs(&runs, compare(&runs))
    }

    /// Groups plans that belong to no run. A single plan is compared with nothing, so it has no sections.
    pub(crate) fn from_plans(plans: &[PlanSummary<'_>]) -> Self {
        let plans = Vec::from_iter(plans.iter().map(GroupInput::from_plan));
        Self::from_inputs(&plans, if plans.len() > 1 { compare(&plans) } else { Comparison::default() })
    }

    fn from_inputs(runs: &[GroupInput<'_>], Comparison { sections, differences }: Comparison) -> Self {
        let names = WorkspaceNames::new(runs.iter().map(|run| run.workspace).collect());
        let findings = merged_findings(runs, |_| ());
        // Findings that count as one can have other names in each workspace.
        let rows = if runs.len() > 1 { merged_findings(runs, Finding::to_texts) } else { findings.clone() };
        let recorded = Vec::from_iter(findings.into_iter().filter(|merged| merged.finding.is_recorded()));
        let judgements = || runs.iter().map(|run| run.judgement);
        let unlisted = judgements().map(|one| one.verdict.severities.beyond(severities(one.findings())));
        let all = unlisted.fold(severities(recorded.iter().map(|merged| &merged.finding)), SeverityCounts::plus);
        let verdict = VerdictLine::sum(judgements().map(|one| &one.verdict), all);
        let omitted = judgements().map(|one| one.omitted).fold(SeverityCounts::default(), SeverityCounts::plus);

        let workspaces =
            |at: &[usize]| if runs.len() > 1 { names.list(at, MAX_NAMED_WORKSPACES) } else { String::new() };

        let mut facts = summaries::merge(runs, &names);
        facts.extend(to_facts(rows.into_iter().map(|merged| (merged.finding, workspaces(&merged.runs))).collect()));
        facts.extend(Judgement::omitted_facts(omitted));
        let costs: Vec<_> = runs.iter().filter_map(|run| Some((run.workspace, run.judgement.cost.as_ref()?))).collect();
        facts.extend(cost::to_fact(&costs));
        facts.extend(differences.facts);
        let unlisted = judgements().map(|one| one.more_unchecked).sum();
        facts.extend(unchecked::to_fact(judgements().map(|one| one.unchecked.as_slice()), unlisted));
        facts.extend(merged_facts(runs, &names));
        facts.sort_by_key(position);

        Self { facts, findings: recorded, verdict, sections, outliers: differences.outliers }
    }
}

/// The diffs of one plan, in the form that a group has.
pub(crate) fn sections_of(plan: &PlanSummary<'_>) -> Vec<DiffSection> {
    compare(&[GroupInput::from_plan(plan)]).sections
}

#[derive(Default)]
struct Comparison {
    sections: Vec<DiffSection>,
    differences: differences::Differences,
}

fn compare(runs: &[GroupInput<'_>]) -> Comparison {
    let names = WorkspaceNames::new(runs.iter().map(|run| run.workspace).collect());
    let mut items = Vec::new();
    let mut differences = differences::Differences::default();
    for positions in input::related(runs) {
        let shared = shared::collect(runs, &positions);
        let found = differences::find(&shared, runs, positions, &names);
        differences.facts.extend(found.facts);
        differences.outliers.extend(found.outliers);
        items.extend(shared);
    }
    differences.outliers.sort_unstable();
    let mut sections = sections::build(&items, &differences.outliers, &names);
    for section in &mut sections {
        let overviews = section.runs.iter().filter_map(|position| runs.get(*position)?.overview);
        let addresses = section.overview.groups.iter().flat_map(|group| &group.members).map(|member| &member.address);
        let unchecked =
            addresses.filter(|address| overviews.clone().any(|overview| overview.unchecked.contains(*address)));
        section.overview.unchecked = unchecked.cloned().collect();
    }
    Comparison { sections, differences }
}

fn position(fact: &Fact) -> (u8, Option<u8>) {
    match fact.kind {
        FactKind::Summary => (0, None),
        FactKind::Forbidden | FactKind::Partial => (1, None),
        FactKind::Finding(severity) if fact.is_severe() => (2, Some(severity.sort_key())),
        FactKind::Unreviewable | FactKind::Limitation => (3, None),
        FactKind::Finding(severity) => (4, Some(severity.sort_key())),
        _ if fact.needs_attention() => (5, None),
        _ => (6, None),
    }
}

/// Within a severity, the finding of the fewest workspaces comes first.
fn merged_findings<K: Eq + Hash>(runs: &[GroupInput<'_>], further_key: impl Fn(&Finding) -> K) -> Vec<SharedFinding> {
    let all = runs
        .iter()
        .enumerate()
        .flat_map(|(index, run)| run.judgement.effects.iter().map(move |one| (index, one.clone())));
    // With other addresses, the row would claim resources for workspaces that do not have them.
    let mut equal =
        split(all.collect(), |(_, finding)| (finding.merge_key(), finding.resources.clone(), further_key(finding)));
    equal.sort_by_key(|same| (same.first().map(|(_, finding)| finding.severity.sort_key()), same.len()));

    let merged = equal.into_iter().filter_map(|same| {
        let (runs, findings) = same.into_iter().unzip();
        Some(SharedFinding { finding: Finding::merge(findings)?, runs })
    });
    merged.collect()
}

fn merged_facts(runs: &[GroupInput<'_>], names: &WorkspaceNames<'_>) -> Vec<Fact> {
    let all = runs.iter().enumerate().flat_map(|(index, run)| run.facts.iter().map(move |fact| (index, fact)));
    let all = all.filter(|(_, fact)| {
        !matches!(fact.kind, FactKind::Finding(_) | FactKind::Unchecked | FactKind::Summary | FactKind::Cost)
    });

    let mut merged = Vec::new();
    for with_label in split(all.collect(), |(_, fact)| fact.label) {
        // Only the first expiry matters.
        let time = |fact: &Fact| if fact.kind == FactKind::Expiry { None } else { fact.at.map(|at| at.unix_seconds()) };
        let mut equal = split(with_label, |&(_, fact)| (&fact.text, &fact.detail, time(fact)));
        equal.sort_by_key(|same| Reverse(same.len()));

        for same in equal {
            let mut workspaces = Vec::from_iter(same.iter().map(|(index, _)| *index));
            workspaces.dedup();
            let workspaces = if workspaces.len() < runs.len() {
                names.list(&workspaces, MAX_NAMED_WORKSPACES)
            } else {
                String::new()
            };
            merged.extend(
                same.into_iter().min_by_key(|(_, fact)| fact.at).map(|(_, fact)| Fact { workspaces, ..fact.clone() }),
            );
        }
    }
    merged
}
