//! What people read of a change. The terminal, Slack, comments and the page draw the same [`Overview`].
//!
//! It is made of a projection and contains nothing else. All text in it is [`inert`](plangate_base::display::inert). Resources are
//! sorted by what an apply does to them, the most severe first, and resources with the same change are one group.

mod compare;
mod counts;
mod coverage;
mod decision;
mod fact;
mod findings;
mod fold;
mod group;
mod heading;
mod hidden;
mod highlights;
mod instance_refresh;
mod losses;
mod members;
mod model;
mod notes;
mod outline;
mod places;
mod readers;
mod redaction_notes;
mod replacement;
mod resource;
mod text;
mod unreadable;
mod unreviewable;

use plangate_base::parallel;
use plangate_guardrails::objects::moved_blocks;
use plangate_guardrails::record::FindingRecord;
use plangate_guardrails::unknown_values::UnknownValues;
use plangate_projection::ProjectionView;
use plangate_records::run::Run;

pub use counts::{Tense, summary};
pub use coverage::NOT_COMPARED;
pub use decision::{Waiting, facts};
pub use fact::{Fact, FactKind, Weight};
pub use findings::{
    Explained, Judged, by_gravity, explain, explain_all, explain_run, finding, gravest_first, settings,
};
pub use model::{
    Content, Effect, Folded, Group, InstanceRefresh, Invocation, Line, Loss, Mark, Member, Overview, Row, Unreadable,
};
pub use plangate_guardrails::Gravity;
pub use plangate_guardrails::revisions::is_revision;
pub use redaction_notes::redaction_notes;
pub use text::{Marks, TextStyle};
pub use unreviewable::UnreviewableWarning;

impl Overview {
    /// The overview of a projection that was not judged.
    #[must_use]
    pub fn of(view: &ProjectionView<'_>) -> Self {
        Self::with_findings(view, &[])
    }

    /// Builds the overview of a run's projection, with its findings and the reasons for its redactions.
    #[must_use]
    pub fn from_run(view: &ProjectionView<'_>, run: &Run) -> Self {
        Self::with_findings(view, run.findings()).with_redaction_notes(&run.redactions)
    }

    /// The overview of a projection. What a finding is about has a line of its own.
    #[must_use]
    pub fn with_findings(view: &ProjectionView<'_>, findings: &[FindingRecord]) -> Self {
        let found = fold::Found::of(findings);
        let plan = &view.plan;
        let losses = losses::of(&view.resources);
        let resources = Vec::from_iter(view.resources.iter().zip(&losses));
        let planned = parallel::map(&resources, |(one, loss)| resource::planned(one, loss.as_ref(), &found));
        let gaps = || (unreadable::rank(&view.redacted_changes()).collect(), UnknownValues::from_plan(view));
        let (groups, (unreadable, unknown)) = parallel::join(planned.len(), || group::group(planned.into_iter()), gaps);
        Self {
            summary: summary(view),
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
            refreshes: view.resources.iter().filter_map(instance_refresh::of).collect(),
            losses: losses.into_iter().flatten().collect(),
            moved_blocks: moved_blocks(findings, view),
            unlocks: plan.options.unlock.is_some(),
        }
    }
}

#[cfg(test)]
mod tests;
