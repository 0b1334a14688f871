//! Everything that an approver sees of one run. The terminal, Slack, comments, pages and the console only lay it out.

use plangate_base::display::inert;
use plangate_records::run::Run;
use plangate_redacted_plan::RedactedPlanView;

use crate::counts::Tense;
use crate::decision::facts;
use crate::fact::{Fact, FactKind};
use crate::findings::Finding;
use crate::judgement::Judgement;
use crate::model::Overview;
use crate::run_context::RunContext;
use crate::upstream;
use crate::verdict_line::VerdictLine;

/// The summary of a run. Its text is safe to print.
#[derive(Debug, Clone)]
pub struct RunSummary<'a> {
    /// The record.
    pub run: &'a Run,
    /// The name of the workspace.
    pub workspace: String,
    /// The diff, if the redacted plan was available.
    pub overview: Option<Overview>,
    /// The judgement, with the late findings.
    pub judgement: Judgement,
    /// Its findings, the most severe first.
    pub findings: Vec<Finding>,
    /// The rows below the verdict, findings included.
    pub facts: Vec<Fact>,
    pub(crate) plan: Option<&'a RedactedPlanView<'a>>,
}

impl<'a> RunSummary<'a> {
    /// Summarizes a run. Without its `plan`, it has no diff.
    pub fn new(run: &'a Run, plan: Option<&'a RedactedPlanView<'a>>, context: RunContext<'_>) -> Self {
        let judgement = Judgement::of_run(run, plan, context);
        let overview = plan.map(|plan| Overview {
            unchecked: judgement.unchecked_addresses(),
            ..Overview::from_run(&plan.with_expected(&judgement.expected), run)
        });
        let facts = facts(run, overview.as_ref(), &judgement, context.waiting);

        let findings = judgement.findings().cloned().collect();
        let mut summary =
            Self { run, workspace: inert(run.workspace_name()), overview, judgement, findings, facts, plan };
        let comparisons = context.upstream.iter().map(|one| upstream::to_fact(one, summary.overview.as_ref()));
        summary.insert_after_findings(Vec::from_iter(comparisons));
        summary
    }

    /// Adds rows that only some readers get.
    pub fn insert_after_findings(&mut self, facts: impl IntoIterator<Item = Fact>) {
        let leading =
            self.facts.iter().take_while(|fact| fact.needs_attention() || fact.kind == FactKind::Summary).count();
        self.facts.splice(leading..leading, facts);
    }

    /// Returns the verdict, once a plan has been judged.
    pub fn verdict(&self) -> Option<VerdictLine> {
        (self.run.guardrails.is_some() && self.run.projection.is_some()).then_some(self.judgement.verdict)
    }

    /// Counts the changes as the engine does: `2 to add, 1 to destroy`. Empty for a run without a plan.
    pub fn tally(&self) -> String {
        let tense = Tense::of(self.run);
        let tally = match (&self.overview, self.run.change_counts()) {
            (Some(overview), _) => overview.tally(tense),
            (None, Some(counts)) => tense.tally(counts, self.judgement.other_counts(tense)),
            (None, None) => return String::new(),
        };
        if tally.is_empty() { "no resource changes".to_owned() } else { tally }
    }
}
