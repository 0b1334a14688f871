//! Whether a later commit of a branch has taken a change back that was never applied.

use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use super::stop::is_full;
use super::touched::Touched;
use crate::ports::objects::Objects;

/// How much of a change is taken back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Revert {
    /// The later plan changes only some of its resources.
    Part,
    /// The later plan changes none of them.
    Whole,
}

/// Compares the plan of a change with that of a later commit. They have to start from the same state and the same outputs of other
/// workspaces, because otherwise the later one may lack the change for another reason.
pub async fn revert(objects: &dyn Objects, plan: &Run, later: &Run) -> Option<Revert> {
    let start = |run: &Run| {
        let outputs: Vec<_> = run.reads().iter().map(|read| (read.workspace.clone(), read.outputs.digest)).collect();
        Some((run.plan.as_ref()?.state.clone(), outputs))
    };
    let has_ended = matches!(later.status, Status::Planned | Status::NoChanges);
    if !has_ended || !is_full(later) || plan.options.is_partial() || start(plan)? != start(later)? {
        return None;
    }
    let (wanted, left) = (Touched::by_run(objects, plan).await, Touched::by_run(objects, later).await);
    left.is_part_of(&wanted).then(|| if left.may_overlap(&wanted) { Revert::Part } else { Revert::Whole })
}
