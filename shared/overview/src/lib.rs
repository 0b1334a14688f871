//! What people read of a change. The terminal, Slack, comments and the page draw the same [`Overview`].
//!
//! It is made of a projection and contains nothing else. All text in it is [`inert`](plangate_base::display::inert). Resources are
//! sorted by what an apply does to them, the most severe first, and resources with the same change are one group.

mod compare;
mod counts;
mod decision;
mod findings;
mod group;
mod heading;
mod hidden;
mod highlights;
mod members;
mod model;
mod notes;
mod outline;
mod readers;
mod resource;
mod text;
mod unreadable;

use plangate_plan::projection::ProjectionView;

pub use counts::summary;
pub use decision::{Fact, Waiting, Weight, facts};
pub use findings::{Explained, Judged, by_gravity, explain, explain_all, finding};
pub use model::{Content, Effect, Group, Invocation, Line, Mark, Member, Overview, Row, Unreadable};
pub use text::{Marks, TextStyle};

impl Overview {
    /// The overview of a projection.
    #[must_use]
    pub fn of(view: &ProjectionView<'_>) -> Self {
        let plan = &view.plan;
        Self {
            summary: summary(view),
            notes: notes::before(plan),
            invocations: plan.invocations.iter().map(notes::invocation).collect(),
            groups: group::group(view.resources.iter().map(resource::planned)),
            outputs: view.outputs.iter().filter_map(compare::output).collect(),
            drift: plan.drift.iter().map(|one| group::alone(resource::drifted(one))).collect(),
            deferred: plan.deferred.iter().map(notes::deferred).collect(),
            variables: plan.variables.iter().map(notes::variable).collect(),
            unreadable: unreadable::of(view),
        }
    }
}

#[cfg(test)]
mod tests;
