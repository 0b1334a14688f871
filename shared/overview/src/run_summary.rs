//! Everything that an approver sees of one run. The terminal, Slack, comments, pages and the console only lay it out.

use plangate_base::display::inert;
use plangate_findings::{ChangeVerdicts, SeverityCounts};
use plangate_policy::Limits;
use plangate_projection::ProjectionView;
use plangate_records::run::Run;
use plangate_records::run::upstream_comparison::UpstreamComparison;

use crate::counts::Tense;
use crate::decision::{Waiting, facts};
use crate::fact::{Fact, FactKind, Weight};
use crate::findings::{Explanation, Finding, Judged};
use crate::model::Overview;
use crate::unchecked::UncheckedChange;
use crate::verdicts::PlanVerdicts;
use crate::{findings, unchecked, upstream};

/// What the record of a run does not contain.
#[derive(Debug, Clone, Copy, Default)]
pub struct RunContext<'a> {
    /// The limits of the run's policy.
    pub limits: Option<Limits>,
    /// The size of the redacted plan, if the record has that of an older format.
    pub plan_bytes: Option<u64>,
    /// What the workspace waits for.
    pub waiting: Waiting,
    /// The comparisons that this reader is allowed to see.
    pub upstream: &'a [UpstreamComparison],
}

/// The summary of a run. Its text is safe to print.
#[derive(Debug, Clone)]
pub struct RunSummary<'a> {
    /// The record.
    pub run: &'a Run,
    /// The name of the workspace.
    pub workspace: String,
    /// The diff, if the redacted plan was available.
    pub overview: Option<Overview>,
    /// The findings, the most severe first.
    pub findings: Vec<Finding>,
    /// The rows of the first screen, findings included.
    pub facts: Vec<Fact>,
    /// The changes without a finding.
    pub verdicts: ChangeVerdicts,
    /// The findings, and the deletions that the policy allows.
    pub(crate) effects: Vec<Finding>,
    pub(crate) unchecked: Vec<UncheckedChange>,
    pub(crate) plan: Option<&'a ProjectionView<'a>>,
}

impl<'a> RunSummary<'a> {
    /// Summarizes a run. Without its `plan`, findings have only the headline of their reason.
    #[must_use]
    pub fn new(run: &'a Run, plan: Option<&'a ProjectionView<'a>>, context: RunContext<'_>) -> Self {
        let overview = plan.map(|plan| Overview::from_run(plan, run));
        let explanation = explanation(run, plan, context);
        // A run without verdicts has met no rule set, so none of its changes is known to be routine.
        let without_rules =
            |plan| PlanVerdicts::from_explanation(plan, run.findings(), &explanation, Vec::new).summary();
        let verdicts = run.verdicts.clone().or_else(|| plan.filter(|_| run.guardrails.is_some()).map(without_rules));
        let verdicts = verdicts.unwrap_or_default();
        let unchecked = UncheckedChange::all(&verdicts.unchecked, overview.as_ref());

        let effects = explanation.effects;
        let mut facts = facts(run, overview.as_ref(), &effects, context.waiting);
        insert_verdicts(&mut facts, &verdicts, &unchecked, run.findings_total() > 0);

        let findings = effects.iter().filter(|effect| effect.is_recorded()).cloned().collect();
        let mut summary = Self {
            run,
            workspace: inert(run.workspace_name()),
            overview,
            findings,
            facts,
            verdicts,
            effects,
            unchecked,
            plan,
        };
        let comparisons = context.upstream.iter().map(|one| upstream::to_fact(one, summary.overview.as_ref()));
        summary.insert_after_findings(Vec::from_iter(comparisons));
        summary
    }

    /// Adds rows that only some readers get.
    pub fn insert_after_findings(&mut self, facts: impl IntoIterator<Item = Fact>) {
        let leading = self.facts.iter().take_while(|fact| fact.needs_attention()).count();
        self.facts.splice(leading..leading, facts);
    }

    /// Counts the findings by severity.
    #[must_use]
    pub fn severities(&self) -> SeverityCounts {
        self.run.severities.filter(|_| self.plan.is_none()).unwrap_or_else(|| findings::severities(&self.findings))
    }

    /// Counts the changes as the engine does: `2 to add, 1 to destroy`. Empty for a run without a plan.
    #[must_use]
    pub fn tally(&self) -> String {
        let tense = Tense::of(self.run);
        let tally = match (&self.overview, self.run.change_counts()) {
            (Some(overview), _) => overview.tally(tense),
            (None, Some(counts)) => tense.count(counts),
            (None, None) => return String::new(),
        };
        if tally.is_empty() { "no resource changes".to_owned() } else { tally }
    }
}

/// Explains the findings of a run without building its diff.
#[must_use]
pub fn explain_run(run: &Run, plan: Option<&ProjectionView<'_>>, context: RunContext<'_>) -> Vec<Finding> {
    explanation(run, plan, context).effects.into_iter().filter(Finding::is_recorded).collect()
}

/// Puts the changes that were not checked behind the last finding, and their number behind all that needs attention.
fn insert_verdicts(facts: &mut Vec<Fact>, verdicts: &ChangeVerdicts, changes: &[UncheckedChange], has_findings: bool) {
    let leading = |facts: &[Fact]| facts.iter().take_while(|fact| fact.needs_attention()).count();
    let position = facts.iter().rposition(Fact::is_finding).map_or_else(|| leading(facts), |last| last + 1);
    let unlisted = verdicts.unchecked_total.saturating_sub(changes.len() as u64);
    facts.splice(position..position, unchecked::to_facts(changes, unlisted));
    unchecked::drop_repeated_highlights(facts);

    if let Some(text) = unchecked::sentence(verdicts.unchecked_total, verdicts.routine, has_findings) {
        facts.insert(leading(facts), Fact::new("verdict", text, Weight::Plain).with_kind(FactKind::Verdicts));
    }
}

fn explanation(run: &Run, plan: Option<&ProjectionView<'_>>, context: RunContext<'_>) -> Explanation {
    let bytes = context.plan_bytes.or(run.projection.as_ref().map(|projection| projection.object.bytes));
    let judged =
        Judged { limits: context.limits, change: plan, bytes, account: Some(run.own_account()), ..Judged::default() };
    let mut explanation = Explanation::new(run.findings(), &judged, &[]);
    for finding in &mut explanation.effects {
        finding.subjects.iter_mut().for_each(|one| one.source = run.source_lines.locate(&one.address).cloned());
        if run.looks_for_drift() {
            finding.headline = finding.headline.replacen("This apply ", "The next apply ", 1);
        }
    }
    explanation
}
