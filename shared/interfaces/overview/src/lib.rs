//! What people read of a change. The terminal, Slack, comments, pages and the console only lay it out.
//!
//! - [`Overview`] is the diff of one redacted plan. Resources with the same change are one group.
//! - [`Judgement`] has [`WhatChanges`] and its [`Finding`]s, and says of each resource whether it has one, is routine, or was not checked.
//! - [`RunSummary`] adds the context of a run, as rows of a first screen ([`Fact`]).
//! - [`PlanSummary`] is the summary of a plan that belongs to no run.
//! - [`GroupSummary`] shows what the runs of several workspaces have in common once.
//!
//! ```ignore
//! let summary = RunSummary::new(&run, Some(&plan), RunContext::default());
//! for finding in &summary.findings {
//!     println!("{}: {}", finding.severity, finding.headline);
//! }
//! ```
//!
//! The only inputs are run records, redacted plans and their judgements, and all text is [`inert`](plangate_base::display::inert).

mod apply_warnings;
mod compare;
mod configuration_notes;
mod cost;
mod counts;
mod coverage;
mod decision;
mod default_region;
mod fact;
mod filled_in;
mod findings;
mod fold;
mod group;
mod grouping;
mod heading;
mod hidden;
mod highlights;
mod instance_refresh;
mod items;
mod judgement;
mod losses;
mod members;
mod model;
mod notes;
mod nouns;
mod on_merge;
mod outline;
mod places;
mod plan_facts;
mod plan_summary;
mod readers;
mod redaction_notes;
mod relies_on;
mod replacement;
mod resource;
mod review_summary;
mod run_context;
mod run_judgement;
mod run_summary;
mod source_links;
mod text;
mod top_finding;
mod unchecked;
mod unreadable;
mod unreviewable;
mod upstream;
mod verdict_line;
mod verdicts;
mod warning;
mod what_changes;

use std::collections::BTreeSet;

use plangate_base::parallel;
use plangate_findings::FindingRecord;
use plangate_plan::value::Value;
use plangate_policy_checks::objects::moved_blocks;
use plangate_policy_checks::unknown_values::UnknownValues;
use plangate_records::run::Run;
use plangate_redacted_plan::{RedactedPlanView, ResourceChange};

pub use counts::{Tense, summary};
pub use coverage::NOT_COMPARED;
pub use decision::{Waiting, facts};
pub use fact::{Fact, FactKind, NOT_CHECKED, Weight, describe_omitted, severity_sign};
pub use findings::{
    Finding, FindingId, Judged, KnownSeverity, SourceLine, Subject, explain, explain_all, finding, settings, severities,
};
pub use grouping::{DiffSection, GroupSummary, SharedFinding, ValueRow, ValueTable};
pub use judgement::{Judgement, MAX_JUDGEMENT_BYTES};
pub use model::{
    Content, Effect, Folded, Group, InstanceRefresh, Invocation, Line, Mark, Member, Overview, Row, Unreadable,
};
pub use plan_summary::{PlanSummary, UnreviewableChange};
pub use plangate_findings::{Severity, SeverityCounts};
pub use plangate_policy_checks::revisions::is_revision;
pub use redaction_notes::redaction_notes;
pub use review_summary::ReviewSummary;
pub use run_context::RunContext;
pub use run_summary::RunSummary;
pub use source_links::error_link;
pub use text::{Marks, TextStyle};
pub use top_finding::TopFinding;
pub use unreviewable::UnreviewableWarning;
pub use upstream::{already_followed, upstream_differences};
pub use verdict_line::{VerdictCounts, VerdictLine};
pub use verdicts::{PlanVerdicts, Verdict};
pub use warning::Warning;
pub use what_changes::WhatChanges;

impl Overview {
    /// The overview of a projection that was not judged.
    pub fn of(view: &RedactedPlanView<'_>) -> Self {
        Self::with_findings(view, &[])
    }

    /// Builds the overview of a run's projection, with its findings and the reasons for its redactions.
    pub fn from_run(view: &RedactedPlanView<'_>, run: &Run) -> Self {
        let mut overview = Self::with_findings(view, run.findings()).with_redaction_notes(&run.redactions);
        overview.variables.retain(|variable| !default_region::is_repeated_by(run, variable));
        overview
    }

    /// The overview of a projection. What a finding is about has a line of its own.
    pub fn with_findings(view: &RedactedPlanView<'_>, findings: &[FindingRecord]) -> Self {
        Self::of_some(view, findings, |_| true)
    }

    /// The same, in which only some resources have a diff.
    fn of_some(
        view: &RedactedPlanView<'_>,
        findings: &[FindingRecord],
        is_wanted: impl Fn(&ResourceChange<'_, Value<'_>>) -> bool,
    ) -> Self {
        let view = &*view.with_placeholders();
        let plan = &view.plan;
        let planned = resource::some_planned(view, findings, is_wanted);
        let gaps = || (unreadable::rank(&view.redacted_changes()).collect(), UnknownValues::from_plan(view));
        let (groups, (unreadable, unknown)) = parallel::join(planned.len(), || group::group(planned.into_iter()), gaps);
        Self {
            summary: summary(view),
            counts: counts::change_counts(view),
            imports: view.resources.iter().filter(|one| one.details.import.is_some()).count(),
            moves: view.resources.iter().filter(|one| one.actions.is_no_op() && one.details.import.is_none()).count(),
            vanished: view.vanished_count(),
            notes: notes::before(plan),
            invocations: plan.invocations.iter().map(notes::invocation).collect(),
            groups,
            outputs: view.outputs.iter().filter_map(compare::output).collect(),
            drift: plan.drift.iter().map(|one| group::alone(resource::drifted(one))).collect(),
            deferred: plan.deferred.iter().map(notes::deferred).collect(),
            variables: plan.variables.iter().map(notes::variable).collect(),
            unreadable,
            redactions: Vec::new(),
            unknown,
            prediction_limits: Vec::new(),
            refreshes: view.resources.iter().filter_map(instance_refresh::of).collect(),
            moved_blocks: moved_blocks(findings, view),
            unlocks: plan.options.unlock.is_some(),
            unchecked: BTreeSet::new(),
        }
    }
}

#[cfg(test)]
mod tests;
