//! Asks the rules that decide after a merge about a plan whose pull request is still open. It writes nothing.

use plangate_records::run::Run;
use plangate_records::run::on_merge::Outdated;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::workspace::WorkspaceSpec;

use super::rule::{RecordedFacts, violations};
use super::shown::ShownReasons;
use crate::context::StepContext;
use crate::documents::{find_workspace, stored_policy};
use crate::error::Error;
use crate::ports::store::Store;
use crate::table::keys::{
    apply_history_key, config_key, migration_key, pause_key, shown_reasons_key, state_tracker_key, stops_key,
};
use crate::table::prefetch::PrefetchedStore;
use crate::workspaces::branch_facts::BranchFacts;
use crate::workspaces::pauses::WorkspacePause;
use crate::workspaces::state_origin::StateOrigin;
use crate::workspaces::state_tracker::StateTrackerRow;
use crate::workspaces::stops::Stops;

/// Why a merge now would not apply a plan with the approvals that it collects. A new plan removes either.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Staleness {
    /// The plan no longer fits the workspace.
    Outdated(Outdated),
    /// A stop or a pause has begun that its approvers are not shown.
    NewFinding,
}

pub async fn staleness(context: &StepContext<'_>, run: &Run) -> Result<Option<Staleness>, Error> {
    let workspace = &run.workspace;
    let keys = [apply_history_key, migration_key, pause_key, state_tracker_key, stops_key].map(|key| key(workspace));
    let others = [shown_reasons_key(&run.id), config_key(DocumentKind::Workspace, workspace.as_str())];
    let store: &dyn Store = &PrefetchedStore::of(context.store, &[&keys[..], &others].concat()).await?;
    let context = &StepContext { store, ..*context };

    let Some(spec) = find_workspace(store, workspace).await? else { return Ok(None) };
    match outdated(context, run, &spec).await {
        Ok(Some(cause)) => return Ok(Some(Staleness::Outdated(cause))),
        Err(error @ Error::Store(_)) => return Err(error),
        // An unreadable policy must not keep the pull request from everything else.
        Ok(None) | Err(_) => {}
    }

    let stops = Stops::load(store, workspace).await?;
    let pause = WorkspacePause::load(store, workspace).await?;
    let findings = Box::pin(ShownReasons::load(store, &run.id).await?.update(context, run, &stops, &pause)).await?;
    Ok(findings.iter().any(|finding| !run.findings().contains(&finding.into())).then_some(Staleness::NewFinding))
}

/// Why the plan of a pull request no longer fits the settings, the policy or the state of its workspace.
pub(crate) async fn outdated(
    context: &StepContext<'_>,
    run: &Run,
    spec: &WorkspaceSpec,
) -> Result<Option<Outdated>, Error> {
    let StepContext { store, now, .. } = *context;
    let (Some(pinned), Some(plan)) = (&run.pinned, &run.plan) else { return Ok(Some(Outdated::Unfinished)) };
    if run.plan_expired(now) {
        return Ok(Some(Outdated::Expired));
    }
    let with_former_backend = WorkspaceSpec { backend: pinned.spec.backend.clone(), ..spec.clone() };
    if !pinned.spec.plans_like(&with_former_backend) || !run.fits_backend(spec.backend.as_ref()) {
        return Ok(Some(Outdated::OtherSettings));
    }
    if stored_policy(store, &spec.policy).await?.digest() != pinned.policy {
        return Ok(Some(Outdated::OtherPolicy));
    }
    let tracker = StateTrackerRow::load(store, &run.workspace).await?.tracker;
    Ok((!tracker.is_current(&plan.state)).then_some(Outdated::OtherState))
}

/// The first finding that the merge will get from the commits before it, as a clause. Only an approval after the merge covers it.
pub fn finding_of_branch(branch: BranchFacts) -> Option<String> {
    let facts = RecordedFacts {
        state: StateOrigin::Plangate,
        upstream: Vec::new(),
        outside_outputs: Vec::new(),
        outputs_of_others: Vec::new(),
        branch: Some(branch),
        is_waiting: true,
    };
    violations(&facts).first().map(ToString::to_string)
}
