//! What plangate says about one plan. A run is judged once, and every interface lays out the result.
//!
//! ```text
//! redacted plan, findings ── Judgement::new ── stored ──┬── of_run ── RunSummary, TopFinding
//!                                  │         older run ─┘
//!                             PlanSummary
//! ```
//!
//! The sentences come from the redacted plan alone. A stored judgement lacks the fields that later releases have added.

mod stored;
mod stored_predictions;

use std::collections::{BTreeMap, BTreeSet};

use plangate_auto_approval::rules::Acceptance;
use plangate_base::digest::Digest;
use plangate_base::display::inert;
use plangate_base::hashing::{HashMap, HashSet};
use plangate_findings::{ChangeVerdicts, FindingRecord, SeverityCounts};
use plangate_plan::actions::Actions;
use plangate_plan::address::is_data_source;
use plangate_policy_checks::Assessment;
use plangate_policy_checks::cost::CostEstimate;
use plangate_policy_checks::index::WorkspaceIndex;
use plangate_policy_checks::predictions::{MAX_EXPECTED_BYTES, PredictedPlan};
use plangate_policy_checks::subject_key;
use plangate_redacted_plan::RedactedPlanView;
use serde::{Deserialize, Serialize};

use crate::counts::Tense;
use crate::fact::Fact;
use crate::findings::{Explanation, Finding, Judged, SourceLine, severities};
use crate::model::Overview;
use crate::plan_facts::PlanWarnings;
use crate::relies_on;
use crate::unchecked::UncheckedChange;
use crate::verdict_line::VerdictLine;
use crate::verdicts::{PlanVerdicts, Verdict, is_policy_document};
use crate::what_changes::WhatChanges;

/// The most bytes of a stored judgement. Quoting can double those of the expected values.
pub const MAX_JUDGEMENT_BYTES: u64 = 1024 * 1024 + 2 * MAX_EXPECTED_BYTES as u64;

/// About as many as a stored one has room for.
const MAX_UNCHECKED_CHANGES: usize = 1_000;

/// The findings and verdicts of a plan. Its text is safe to print.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Judgement {
    /// The digest of the redacted plan, in a stored one.
    pub projection: Option<Digest>,
    /// The predicted values, for [`RedactedPlanView::with_expected`]. They are redacted, but not escaped.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) expected: String,
    /// Whether `expected` has only listed fields as text. Release 0.7 has stored all of them.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) has_listed_texts: bool,
    /// Empty in one that release 0.7 has stored. A CLI of 0.8 could not read a list under the former name.
    #[serde(rename = "summary", alias = "what_changes", skip_serializing_if = "WhatChanges::is_empty")]
    pub what_changes: WhatChanges,
    /// `None` without a price file.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cost: Option<CostEstimate>,
    /// The objects outside the workspace that the change names, in words.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub relies_on: String,
    /// The counts.
    pub verdict: VerdictLine,
    /// The findings, and the deletions that the policy allows. The most severe comes first.
    pub(crate) effects: Vec<Finding>,
    /// The findings that the `verdict` counts, and that are not listed.
    pub(crate) omitted: SeverityCounts,
    pub(crate) unchecked: Vec<UncheckedChange>,
    /// The number of further changes that were not checked.
    pub(crate) more_unchecked: u64,
    /// The verdict on each resource in use, by its printable address.
    pub resources: BTreeMap<String, Verdict>,
    pub(crate) warnings: PlanWarnings,
    /// What the engine's three numbers leave out, in words: as planned, and as done.
    pub(crate) other_counts: [String; 2],
    /// The records behind a stored one. Any other record of its run has come later.
    pub(crate) records: Vec<FindingRecord>,
    /// Whether the files of the findings begin at the root of the repository, and not at the planned directory.
    pub(crate) is_rooted: bool,
}

impl Judgement {
    /// Judges the plan of a run, without building its whole diff. Also returns what the run's record keeps of the single changes.
    /// [`PlanVerdicts::new`] explains `rules`.
    pub fn new(
        plan: &RedactedPlanView<'_>,
        assessment: &Assessment,
        rules: impl FnOnce() -> Vec<Acceptance>,
    ) -> (Self, ChangeVerdicts) {
        let planned = plan;
        let judged = Judged { change: None, assessment };
        let (plan, records) = judged.complete(planned, &assessment.records());
        let index = WorkspaceIndex::with_predictions(&plan, planned, Some(&assessment.supplement));
        let explanation = Explanation::new(&records, &Judged { change: Some(&plan), ..judged }, &[], Some(&index));
        let verdicts = PlanVerdicts::from_explanation(planned, &records, &explanation, rules);
        let expected = assessment.predicted.expected.clone();
        let judgement = Self {
            has_listed_texts: !expected.is_empty(),
            expected,
            cost: assessment.cost.clone(),
            relies_on: relies_on::to_line(&assessment.relies_on),
            what_changes: WhatChanges::new(planned, &index, &records, &explanation.effects),
            ..Self::from_verdicts(&plan, &records, &explanation, &verdicts, &assessment.predicted)
        };
        (judgement, verdicts.summary().into_record())
    }

    pub(crate) fn from_verdicts(
        plan: &RedactedPlanView<'_>,
        records: &[FindingRecord],
        explanation: &Explanation,
        verdicts: &PlanVerdicts,
        completion: &PredictedPlan,
    ) -> Self {
        let mut changes = verdicts.summary();
        changes.unchecked.truncate(MAX_UNCHECKED_CHANGES);
        let overview = Overview::of_some(plan, records, |one| one.actions.counted().is_none() || one.actions.forgets());
        Self::from_overview(plan, explanation, verdicts, &changes, &overview.with_grades(completion))
    }

    /// `overview` has at least the resources that the engine does not count.
    pub(crate) fn from_overview(
        plan: &RedactedPlanView<'_>,
        explanation: &Explanation,
        verdicts: &PlanVerdicts,
        changes: &ChangeVerdicts,
        overview: &Overview,
    ) -> Self {
        let mut judgement = Self {
            effects: explanation.effects.clone(),
            unchecked: UncheckedChange::all(&changes.unchecked),
            more_unchecked: changes.unchecked_total.saturating_sub(changes.unchecked.len() as u64),
            warnings: PlanWarnings::new(overview, explanation),
            other_counts: [Tense::Planned, Tense::Done].map(|tense| overview.other_counts(tense)),
            ..Self::default()
        };
        judgement.count(plan, verdicts);
        judgement
    }

    /// The printable addresses with a change that was not checked.
    pub(crate) fn unchecked_addresses(&self) -> BTreeSet<String> {
        let whole = self.resources.iter().filter(|(_, verdict)| **verdict == Verdict::NotChecked);
        let listed = self.unchecked.iter().map(|change| inert(&change.place.address));
        whole.map(|(address, _)| address.clone()).chain(listed).collect()
    }

    /// Gives each resource its worst verdict. A deposed object is a resource of its own, as it is to the engine.
    fn count(&mut self, plan: &RedactedPlanView<'_>, verdicts: &PlanVerdicts) {
        let mut by_address = HashMap::<&str, Vec<Verdict>>::default();
        for (place, verdict) in verdicts.in_use() {
            by_address.entry(&place.address).or_default().push(*verdict);
        }
        let worst = |address: &str| by_address.get(address).and_then(|all| all.iter().copied().min());
        let subjects = self.findings().flat_map(|finding| &finding.subjects);
        let subjects = HashSet::<_>::from_iter(subjects.map(|one| (one.address.as_str(), one.deposed.as_deref())));

        let counted = plan
            .resources
            .iter()
            .filter(|one| !is_policy_document(&one.address) || by_address.contains_key(&*one.address));
        let resources = Vec::from_iter(counted.map(|one| {
            let others = by_address.get(&*one.address).into_iter().flatten().filter(|own| **own != Verdict::Finding);
            match subject_key(one).1 {
                deposed if subjects.contains(&(&*one.address, deposed)) => (one, Verdict::Finding),
                None => (one, others.copied().min().unwrap_or(Verdict::NotChecked)),
                Some(_) => (one, Verdict::NotChecked),
            }
        }));
        let with = |is_read: bool| {
            resources
                .iter()
                .filter(move |(one, _)| is_data_source(&one.address) == is_read)
                .map(|(_, verdict)| *verdict)
        };
        let actions = plan.plan.invocations.iter().map(|one| &one.address);
        let unplanned = actions.chain(plan.plan.deferred.iter().map(|one| &one.address));

        self.verdict = VerdictLine {
            severities: severities(self.findings()),
            unrated: 0,
            resources: Some(with(false).collect()),
            outputs: plan.outputs.iter().filter_map(|one| worst(&format!("output.{}", one.name))).collect(),
            others: with(true).chain(unplanned.filter_map(|address| worst(address))).collect(),
        };
        let in_use = resources.iter().filter(|(one, _)| one.details.deposed.is_none());
        self.resources = in_use.map(|(one, verdict)| (inert(&one.address), *verdict)).collect();
    }

    /// Iterates over the listed findings, the most severe first.
    pub fn findings(&self) -> impl Iterator<Item = &Finding> {
        self.effects.iter().filter(|effect| effect.is_recorded())
    }

    /// Gives each finding the line that changes. `locate` takes an address and an attribute, and falls back to the line of the block.
    pub fn locate(&mut self, plan: &RedactedPlanView<'_>, locate: impl Fn(&str, Option<&str>) -> Option<SourceLine>) {
        let in_use = plan.resources.iter().filter(|one| one.details.deposed.is_none());
        let changed = in_use.filter(|one| one.actions == Actions::Update || one.actions.replaces());
        let changed = HashMap::<&str, _>::from_iter(changed.map(|one| (&*one.address, one)));

        for subject in self.effects.iter_mut().flat_map(|finding| &mut finding.subjects) {
            let is_whole_resource = subject.deposed.is_none() && subject.path.is_none();
            let resource = if is_whole_resource { changed.get(subject.address.as_str()) } else { None };
            let causes = resource.iter().flat_map(|one| &one.details.replaced_by);
            let updated = resource.iter().filter(|one| one.actions == Actions::Update).flat_map(|one| &one.attributes);
            let paths =
                subject.path.iter().chain(causes).chain(updated.filter(|one| !one.stays()).map(|one| &one.path));

            let block = locate(&subject.address, None);
            let mut lines = paths.map(|path| locate(&subject.address, Some(path)));
            subject.source = lines.find(|line| *line != block).unwrap_or(block);
        }
    }

    /// Makes the files of the findings begin at the root of the repository, in which `directory` was planned.
    pub fn root_at(&mut self, directory: &str) {
        if !std::mem::replace(&mut self.is_rooted, true) {
            for subject in self.effects.iter_mut().flat_map(|finding| &mut finding.subjects) {
                subject.source = subject.source.take().and_then(|line| line.below(directory));
            }
        }
    }

    /// Links the findings to their lines. `files` is the URL of the planned commit's root directory.
    pub fn link(&mut self, files: Option<&str>) {
        let files = if self.is_rooted { files } else { None };
        self.effects.iter_mut().for_each(|finding| finding.files_url = files.map(str::to_owned));
    }

    pub(crate) fn other_counts(&self, tense: Tense) -> &str {
        let [planned, done] = &self.other_counts;
        if tense == Tense::Planned { planned } else { done }
    }

    /// One row for each severity of which findings are not listed.
    pub(crate) fn omitted_facts(omitted: SeverityCounts) -> impl Iterator<Item = Fact> {
        omitted.nonzero().map(|(severity, number)| {
            let mut finding = Finding::new(severity, format!("{number} more of this kind, which the diff shows"));
            finding.reasons.push(String::new());
            Fact { finding_count: number, ..finding.to_fact() }
        })
    }
}
