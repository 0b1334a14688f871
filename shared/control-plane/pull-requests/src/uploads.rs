//! Decides where a merge proposes its apply from the bundle that the pipeline has uploaded, without a plan-only run before it.
//!
//! That is only where the merge is alone in its push and in a workspace, and certain to be proposed. Everywhere else the pipeline plans, because its plan
//! shows whether there are changes, notices a revert, and ends stops.

use std::collections::BTreeMap;

use plangate_api::ReportedResult;
use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_control::ports::store::Store;
use plangate_control::workspaces::stops::Stops;
use plangate_records::pull_request::accepted::Action;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::lifecycle::Status;

use crate::situation::Situation;
use crate::survey::{ReconcileError, Surveyor};

/// The bundles that the pipeline has uploaded without planning them.
pub(crate) fn uploaded(situation: &Situation) -> BTreeMap<WorkspaceId, Digest> {
    let reported = situation.report.iter().flat_map(|report| &report.workspaces);
    let bundles = reported.filter_map(|one| match &one.result {
        ReportedResult::Uploaded { bundle, .. } => Some((one.workspace.clone(), *bundle)),
        _ => None,
    });
    bundles.collect()
}

/// The applies that need no plan-only run, among those of these `bundles`.
pub(crate) async fn applies(
    store: &dyn Store,
    surveyor: &mut Surveyor<'_>,
    situation: &mut Situation,
    bundles: &BTreeMap<WorkspaceId, Digest>,
) -> Result<BTreeMap<WorkspaceId, Action>, ReconcileError> {
    if surveyor.shares_push(situation).await? {
        return Ok(BTreeMap::new());
    }
    surveyor.requirements(situation).await?;
    let workspaces: Vec<&WorkspaceId> = bundles.keys().collect();
    let all_stops = Stops::load_all(store, &workspaces).await?;
    let mut actions = BTreeMap::new();
    let mut unchanged = BTreeMap::new();
    for ((workspace, bundle), stops) in bundles.iter().zip(all_stops) {
        let is_free = matches!(situation.outcome(workspace), Outcome::Expected)
            && situation.holder(workspace).is_none()
            && stops.open().is_empty()
            && !situation.survey.pauses.contains_key(workspace);
        let is_asked_for = !situation.is_beside(workspace)
            && situation.proposes_on_merge(workspace)
            && situation.obstacles(workspace).is_empty();
        if !is_free || !is_asked_for || surveyor.contents(situation, workspace).await?.has_others {
            continue;
        }
        let Some(reviewed) = surveyor.plan_of_pipeline(situation, workspace).await? else { continue };
        let action = Action::ApplyUpload { bundle: *bundle };
        if reviewed.has_preview() {
            actions.insert(workspace.clone(), action);
        } else if reviewed.status == Status::NoChanges || reviewed.lacks_outputs() {
            unchanged.insert(workspace.clone(), action);
        }
    }
    // A workspace that reads the outputs of a changed one is proposed, whatever its own plan has shown.
    for (workspace, _) in situation.order(bundles.keys()).unwrap_or_default() {
        let mut reads = situation.workspaces.get(&workspace).into_iter().flat_map(|spec| &spec.reads);
        if reads.any(|read| actions.contains_key(&read.workspace)) {
            actions.extend(unchanged.remove_entry(&workspace));
        }
    }
    Ok(actions)
}
