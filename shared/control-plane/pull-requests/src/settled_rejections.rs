//! A rejected merge that needs nothing more. It stays rejected, unless applies are shown to have made its whole change.

use std::collections::BTreeMap;

use plangate_control::pull_requests::records::{MergeRejection, PullRequestRecord};
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_control::workspaces::plan_comparison::AppliedPart;
use plangate_control::workspaces::stops::applied_part;
use plangate_control::{Error, StepContext};
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::Run;

use crate::situation::{SettledRejection, Situation};
use crate::survey::Surveyor;

/// Notes the rejections of a merge in its record, and finds the settled ones. It needs the reverts.
pub(crate) async fn update(
    context: &StepContext<'_>,
    surveyor: &Surveyor<'_>,
    record: &mut PullRequestRecord,
    situation: &mut Situation,
) -> Result<(), Error> {
    let mut settled = BTreeMap::new();
    for (workspace, history) in &situation.survey.histories {
        if let Some(run) = situation.rejection(workspace) {
            record.rejections.insert(workspace.clone(), MergeRejection { run: run.id.clone(), is_applied: false });
        }
        let known = record.rejections.get_mut(workspace);
        let mut reverted_by = match situation.outcome(workspace) {
            _ if known.as_ref().is_some_and(|known| known.is_applied) => continue,
            Outcome::Reverted(by) => Some(by.to_owned()),
            Outcome::AppliedWith(_) => None,
            // People have approved the pull request itself after all.
            Outcome::Run(own) if let Some(known) = known => {
                known.is_applied = own.has_set_configuration();
                continue;
            }
            _ => continue,
        };

        let recorded = surveyor.run(record.rejections.get(workspace).map(|known| &known.run)).await?;
        let reviewed = surveyor.run(situation.survey.reviewed.get(workspace)).await?;
        let runs = [
            situation.newest_run(workspace),
            recorded.as_ref(),
            situation.earlier_rejection(workspace),
            reviewed.as_ref(),
        ];
        let Some(rejected) = runs.into_iter().flatten().find(|run| run.rejected_by().is_some()) else { continue };

        let mut is_applied = false;
        if reverted_by.is_none() {
            let (applies, is_complete) = applies_since(surveyor, history, rejected).await?;
            match Box::pin(applied_part(context, rejected, &applies)).await? {
                AppliedPart::Whole => is_applied = true,
                AppliedPart::Nothing if is_complete => reverted_by = applies.first().map(Run::short_name),
                AppliedPart::Nothing | AppliedPart::Unclear => {}
            }
        }
        record.rejections.insert(workspace.clone(), MergeRejection { run: rejected.id.clone(), is_applied });
        if !is_applied {
            settled.insert(workspace.clone(), SettledRejection { run: rejected.clone(), reverted_by });
        }
    }
    situation.survey.settled_rejections = settled;
    Ok(())
}

/// Returns the applies since the rejection, oldest first, and whether these are all.
async fn applies_since(
    surveyor: &Surveyor<'_>,
    history: &ApplyHistory,
    rejected: &Run,
) -> Result<(Vec<Run>, bool), Error> {
    let mut applies = Vec::new();
    for id in history.newest_first() {
        match surveyor.run(Some(id)).await? {
            Some(run) if run.ended_at >= rejected.ended_at => applies.insert(0, run),
            earlier => return Ok((applies, earlier.is_some())),
        }
    }
    Ok((applies, !history.is_truncated()))
}
