//! Lets a reviewed merge say which objects a workspace in side-by-side mode uses. No apply of plangate ever does.

use plangate_control::StepContext;
use plangate_control::background::readers::request_adoption;
use plangate_records::run::lifecycle::Status;

use crate::situation::{Situation, reported_runs};
use crate::survey::{ReconcileError, Surveyor};

/// Asks for the adoption of the lists that the pipeline's plans of a merged and reviewed pull request have.
pub(crate) async fn adopt_planned_uses(
    context: &StepContext<'_>,
    surveyor: &Surveyor<'_>,
    situation: &Situation,
) -> Result<(), ReconcileError> {
    for (workspace, plan) in reported_runs(situation.report.as_ref()).filter(|(one, _)| situation.is_beside(one)) {
        let is_planned = situation.runs.get(plan).is_some_and(|run| {
            run.workspace == *workspace && matches!(run.status, Status::Planned | Status::NoChanges)
        });
        if is_planned && surveyor.is_for_branch_of(situation, workspace).await? {
            request_adoption(context.store, plan).await?;
        }
    }
    Ok(())
}
