//! What a reader sees of a plan that belongs to no run.

use std::collections::BTreeMap;

use plangate_auto_approval::rules::Acceptance;
use plangate_base::display::inert;
use plangate_findings::{ChangeVerdicts, FindingRecord, SeverityCounts};
use plangate_policy_checks::Assessment;
use plangate_policy_checks::index::WorkspaceIndex;
use plangate_redacted_plan::{PredictedView, RedactedPlanView};
use plangate_secrets::RedactionNote;

use crate::counts::Tense;
use crate::fact::Fact;
use crate::findings::{Explanation, Finding, Judged, KnownSeverity, SourceLine};
use crate::judgement::Judgement;
use crate::model::Overview;
use crate::plan_facts;
use crate::relies_on;
use crate::verdicts::PlanVerdicts;
use crate::what_changes::WhatChanges;

/// The summary of a plan. Its text is safe to print.
#[derive(Debug, Clone)]
pub struct PlanSummary<'a> {
    /// What to call the plan.
    pub name: String,
    /// The diff.
    pub overview: Overview,
    /// The rows of the first screen, other than the findings.
    pub facts: Vec<Fact>,
    /// The changes without a finding.
    pub verdicts: ChangeVerdicts,
    /// As in [`PlanVerdicts`].
    pub is_routine: bool,
    /// The findings and the verdict. No list is cut.
    pub judgement: Judgement,
    /// The resources with an access change that cannot be reviewed, by their addresses.
    pub unreviewable: BTreeMap<String, UnreviewableChange>,
    vague: Vec<Finding>,
    pub(crate) records: Vec<FindingRecord>,
    /// The redacted plan, with its expected values.
    pub plan: PredictedView<'a>,
}

/// What `--accept` knows of a resource with an access change that cannot be reviewed.
#[derive(Debug, Clone, Default)]
pub struct UnreviewableChange {
    /// Its id, if one can cover all that decides the value.
    pub id: Option<String>,
    /// Why it is accepted, as the user has written it.
    pub acceptance: Option<String>,
}

impl<'a> PlanSummary<'a> {
    /// Summarizes a redacted plan and the `records` of its findings. [`PlanVerdicts::new`] explains `rules`.
    pub fn new(
        name: &str,
        plan: &'a RedactedPlanView<'a>,
        records: &'a [FindingRecord],
        redactions: &[RedactionNote],
        assessment: &'a Assessment,
        known: &[KnownSeverity],
        rules: impl FnOnce() -> Vec<Acceptance>,
    ) -> Self {
        let judged = Judged { change: None, assessment };
        let (completed, shown) = judged.complete(plan, records);
        let (planned, plan, records) = (plan, &*completed, &*shown);
        let mut overview =
            Overview::with_findings(plan, records).with_redaction_notes(redactions).with_grades(&assessment.predicted);

        let index = WorkspaceIndex::with_predictions(plan, planned, Some(&assessment.supplement));
        let explanation = Explanation::new(records, &Judged { change: Some(plan), ..judged }, known, Some(&index));
        let all = PlanVerdicts::from_explanation(planned, records, &explanation, rules);
        let (verdicts, is_routine) = (all.summary(), all.is_routine);
        let mut judgement = Judgement::from_overview(plan, &explanation, &all, &verdicts, &overview);
        judgement.what_changes = WhatChanges::new(planned, &index, records, &explanation.effects);
        judgement.cost.clone_from(&assessment.cost);
        judgement.relies_on = relies_on::to_line(&assessment.relies_on);
        overview.unchecked = judgement.unchecked_addresses();

        let mut facts = judgement.warnings.unreviewable(true);
        facts.extend(judgement.warnings.instance_refresh());
        facts.extend(plan_facts::redactions(&overview));
        facts.extend(relies_on::to_fact(&judgement.relies_on));
        let vague = explanation.vague;
        let unreviewable = BTreeMap::new();
        let mut summary = Self {
            name: inert(name),
            unreviewable,
            overview,
            judgement,
            facts,
            verdicts,
            is_routine,
            vague,
            records: shown,
            plan: completed,
        };
        let addresses =
            summary.unreviewable_access().into_iter().map(|(address, _)| (address.to_owned(), Default::default()));
        summary.unreviewable = addresses.collect();
        summary
    }

    /// Gives the findings their files and lines, as [`Judgement::locate`] and [`Judgement::link`] do. The files begin at the repository's root.
    pub fn locate(&mut self, locate: impl Fn(&str, Option<&str>) -> Option<SourceLine>, files_url: Option<&str>) {
        self.judgement.root_at("");
        self.judgement.locate(&self.plan, &locate);
        self.judgement.link(files_url);
        for subject in self.vague.iter_mut().flat_map(|finding| &mut finding.subjects) {
            subject.source = locate(&subject.address, subject.path.as_deref());
        }
    }

    /// Iterates over the findings, the most severe first.
    pub fn findings(&self) -> impl Iterator<Item = &Finding> {
        self.judgement.findings()
    }

    /// Like [`Self::findings`], to add what only a review knows.
    pub fn findings_mut(&mut self) -> impl Iterator<Item = &mut Finding> {
        self.judgement.effects.iter_mut().filter(|finding| finding.is_recorded())
    }

    /// Iterates over the findings, and then over the records that are only shown as "not checked".
    pub fn all_findings(&self) -> impl Iterator<Item = &Finding> {
        self.findings().chain(&self.vague)
    }

    /// Counts the findings by severity.
    pub fn severities(&self) -> SeverityCounts {
        self.judgement.verdict.severities
    }

    /// Lists the addresses and paths of the access changes that are redacted or unknown until apply.
    pub fn unreviewable_access(&self) -> Vec<(&str, &str)> {
        let subjects = plan_facts::unreviewable_subjects(self.all_findings());
        plan_facts::unreviewable_definitions(&self.overview).chain(subjects).collect()
    }

    /// Whether `--accept` covers a finding, or a record that is only shown as "not checked".
    pub fn is_accepted(&self, finding: &Finding) -> bool {
        let is_accepted = |address: &String| self.unreviewable.get(address).is_some_and(|one| one.acceptance.is_some());
        let mut subjects = finding.subjects.iter();
        finding.acceptance.is_some()
            || finding.is_vague && subjects.all(|one| one.is_unreviewable && is_accepted(&one.address))
    }

    /// Counts the changes as the engine does: `2 to add, 1 to destroy`.
    pub fn tally(&self) -> String {
        Some(self.overview.tally(Tense::Planned))
            .filter(|text| !text.is_empty())
            .unwrap_or_else(|| "no resource changes".to_owned())
    }
}
