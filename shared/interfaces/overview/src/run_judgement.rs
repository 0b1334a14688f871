//! The judgement that a reader of a run gets: the stored one with the late findings, or that of an older run.

use std::collections::BTreeSet;

use plangate_base::hashing::HashSet;
use plangate_findings::{Detail, FindingCode, FindingRecord, Severity};
use plangate_policy_checks::Assessment;
use plangate_policy_checks::index::WorkspaceIndex;
use plangate_records::run::Run;
use plangate_redacted_plan::RedactedPlanView;

use crate::findings::{Explanation, Finding, Judged, explain, follows_first_apply, severities};
use crate::judgement::Judgement;
use crate::run_context::RunContext;
use crate::source_links::files_url;
use crate::unchecked::UncheckedChange;
use crate::verdict_line::VerdictLine;
use crate::verdicts::{PlanVerdicts, Verdict};
use crate::what_changes::WhatChanges;

const UNVERIFIED: &str = "Unverified: plangate has stored this finding, and this CLI cannot derive it from the plan";

impl Judgement {
    /// The `plan` is only needed for a run without a stored judgement, and for somebody who signs.
    pub fn of_run(run: &Run, plan: Option<&RedactedPlanView<'_>>, context: RunContext<'_>) -> Self {
        if run.guardrails.is_none() {
            return Self::default();
        }
        let stored = context.judgement.filter(|stored| stored.belongs_to(run, context));
        let mut judgement = match (stored, plan) {
            (Some(stored), Some(plan)) if context.is_for_signer => stored.verified(run, plan, context),
            (Some(stored), _) => stored.with_late_findings(run),
            (None, Some(plan)) => Self::derived(run, run.findings(), plan, context),
            (None, None) => Self::without_plan(run, context),
        };

        if let Some(plan) = plan
            && judgement.what_changes.is_empty()
        {
            judgement.what_changes = WhatChanges::new(plan, &WorkspaceIndex::new(plan), run.findings(), &[]);
        }
        // Only a rooted judgement gets links, so this comes first.
        if let Some(directory) = context.directory {
            judgement.root_at(directory);
        }
        judgement.link(files_url(run).as_deref());
        if run.looks_for_drift() {
            judgement.effects.iter_mut().for_each(Finding::defer_to_next_apply);
        }
        judgement
    }

    /// The object cannot be replaced, so it can be from an attempt of `guard` that had a finding which the last one had not.
    fn belongs_to(&self, run: &Run, context: RunContext<'_>) -> bool {
        let digest = context.plan_digest.or(run.projection.as_ref().map(|projection| projection.object.digest));
        self.projection == digest
            && (run.unrecorded_findings() > 0 || self.records.iter().all(|record| run.findings().contains(record)))
    }

    fn late_records(&self, run: &Run) -> Vec<FindingRecord> {
        let judged = BTreeSet::from_iter(&self.records);
        run.findings().iter().filter(|record| !judged.contains(record)).cloned().collect()
    }

    /// The commits of a first apply are judged only at the merge. Adds such late findings to its row, and returns the other ones.
    fn with_whole_first_apply(&self, run: &Run) -> (Self, Vec<FindingRecord>) {
        let (mut judgement, mut late) = (self.clone(), self.late_records(run));
        let is_first = self.records.iter().any(|record| record.detail() == Some(Detail::UnknownStateOrigin));
        let is_about_state =
            |row: &&mut Finding| row.reasons.iter().any(|code| code == FindingCode::StateWrittenOutside.code());
        if is_first && let Some(row) = judgement.effects.iter_mut().find(is_about_state) {
            let parts: Vec<_> = late.extract_if(.., |record| follows_first_apply(record.detail().as_ref())).collect();
            for part in explain(&parts, &Judged::default()) {
                row.details.push(part.headline);
                let codes: Vec<_> = part.reasons.into_iter().filter(|code| !row.reasons.contains(code)).collect();
                row.reasons.extend(codes);
            }
        }
        (judgement, late)
    }

    fn with_late_findings(&self, run: &Run) -> Self {
        let (mut judgement, late) = self.with_whole_first_apply(run);
        let late = explain(&late, &Judged::default());
        judgement.verdict.severities = self.verdict.severities.plus(severities(&late));
        judgement.effects.splice(..0, late);
        judgement.effects.sort_by_key(|effect| effect.severity.sort_key());
        judgement
    }

    /// A signature must not depend on the control plane's words, so the stored findings only add to those from the plan, and
    /// the stored predictions are left out.
    fn verified(&self, run: &Run, plan: &RedactedPlanView<'_>, context: RunContext<'_>) -> Self {
        let mut own = Self::derived(run, &[self.late_records(run), self.records.clone()].concat(), plan, context);
        let is_about_same = |one: &Finding, other: &Finding| {
            let [ours, theirs] = [one, other].map(|finding| BTreeSet::from_iter(&finding.resources));
            one.reasons == other.reasons && (ours == theirs || !ours.is_disjoint(&theirs))
        };

        let mut unverified = Vec::new();
        for stored in self.with_whole_first_apply(run).0.findings() {
            if !own.findings().any(|one| is_about_same(one, stored) && one.severity.is_at_least(stored.severity)) {
                let details = [UNVERIFIED.to_owned()].into_iter().chain(stored.details.clone()).collect();
                unverified.push(Finding {
                    details,
                    severe_details: stored.severe_details + 1,
                    is_unverified: true,
                    texts: Vec::new(),
                    ..stored.clone()
                });
            }
        }
        own.effects.extend(unverified);
        own.effects.sort_by_key(|effect| effect.severity.sort_key());

        let subjects = Vec::from_iter(self.effects.iter().flat_map(|finding| &finding.subjects));
        for subject in own.effects.iter_mut().flat_map(|finding| &mut finding.subjects) {
            let stored = subjects.iter().find(|one| one.address == subject.address && one.path == subject.path);
            subject.source = stored.and_then(|one| one.source.clone());
        }
        (own.is_rooted, own.projection) = (self.is_rooted, self.projection);

        // Only the control plane has run the rule sets on all changes, and knows the findings whose records it has cut.
        let listed = severities(own.findings());
        if (self.records.len() as u64) + run.late_findings.unwrap_or(0) < run.findings_total() {
            own.omitted = self.verdict.severities.beyond(listed);
        }
        own.verdict.severities = listed.plus(own.omitted);
        if own.verdict.resources.map(|all| all.with_findings) <= self.verdict.resources.map(|all| all.with_findings) {
            own.verdict = VerdictLine { severities: own.verdict.severities, unrated: 0, ..self.verdict };
        }
        own
    }

    fn derived(run: &Run, records: &[FindingRecord], plan: &RedactedPlanView<'_>, context: RunContext<'_>) -> Self {
        let index = WorkspaceIndex::new(plan);
        let assessment = &recorded_assessment(run, context);
        let explanation = Explanation::new(records, &Judged { change: Some(plan), assessment }, &[], Some(&index));
        let mut verdicts = PlanVerdicts::from_explanation(plan, records, &explanation, Vec::new);
        // The rule sets have accepted what a complete list in the record leaves out. Any other run has met none.
        if let Some(recorded) = &run.verdicts
            && recorded.unchecked_total == recorded.unchecked.len() as u64
            && records.len() as u64 >= run.findings_total()
        {
            let unchecked = HashSet::<_>::from_iter(&recorded.unchecked);
            for (place, verdict) in &mut verdicts.changes {
                if *verdict == Verdict::NotChecked
                    && recorded.routine > 0
                    && !unchecked.contains(&place.clone().shortened())
                {
                    *verdict = Verdict::Routine;
                }
            }
        }

        let mut judgement = Self::from_verdicts(plan, records, &explanation, &verdicts, &assessment.predicted);
        judgement.what_changes = WhatChanges::new(plan, &index, records, &explanation.effects);
        judgement.locate(plan, |address, _| run.source_lines.locate(address).cloned());
        judgement
    }

    fn without_plan(run: &Run, context: RunContext<'_>) -> Self {
        let mut effects =
            explain(run.findings(), &Judged { change: None, assessment: &recorded_assessment(run, context) });
        for finding in effects.iter_mut().filter(|finding| needs_plan(finding)) {
            (finding.severity, finding.is_unrated) = (Severity::Critical, true);
        }
        effects.sort_by_key(|effect| (effect.severity.sort_key(), effect.is_unrated));

        // Releases 0.5 and 0.6 have counted the findings, with the plan.
        let rated = severities(&effects);
        let unrated = if run.severities.is_some() { 0 } else { effects.len() as u64 - rated.total() };
        let severities = run.severities.unwrap_or(rated);
        let changes = run.verdicts.clone().unwrap_or_default();
        Self {
            verdict: VerdictLine { severities, unrated, ..VerdictLine::default() },
            effects,
            unchecked: UncheckedChange::all(&changes.unchecked),
            more_unchecked: changes.unchecked_total.saturating_sub(changes.unchecked.len() as u64),
            ..Self::default()
        }
    }
}

fn recorded_assessment(run: &Run, context: RunContext<'_>) -> Assessment {
    let bytes = context.plan_bytes.or(run.projection.as_ref().map(|projection| projection.object.bytes));
    Assessment { limits: context.limits, bytes, account: Some(run.own_account().to_owned()), ..Assessment::default() }
}

/// Whether the values of a resource decide the severity.
fn needs_plan(finding: &Finding) -> bool {
    use FindingCode::{DriftPresent, ProtectedDeleted, ProtectedForgotten, ProtectedReplaced};
    finding.reasons.iter().map(|code| FindingCode::of_code(code)).any(|reason| match reason {
        Some(DriftPresent | ProtectedDeleted | ProtectedForgotten | ProtectedReplaced) => !finding.subjects.is_empty(),
        Some(reason) => reason.is_described(),
        None => true,
    })
}
