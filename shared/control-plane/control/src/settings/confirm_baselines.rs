//! An administrator confirms plans without changes as the baselines of their workspaces. Each run has its own result.

use std::collections::BTreeSet;

use plangate_api::{
    BaselineProgress, BaselineRefusal, BaselineRequest, BaselineResult, Document, ErrorCode, MAX_BASELINE_RUNS,
};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_records::run::Run;
use plangate_records::run::state_tracker::Baseline;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::effect::{Effect, EffectKind};
use plangate_records::settings::grant::Action;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::access::{Caller, first_administrator, not_permitted, person_may};
use crate::context::StepContext;
use crate::documents;
use crate::error::{Error, Refusal};
use crate::settings::document_write::{ConfigurationRules, DocumentWrite};
use crate::settings::pending_changes::hold;
use crate::table::rows::RunRow;
use crate::workspaces::baseline;
use crate::workspaces::state_tracker::StateTrackerRow;

/// Confirms the runs that qualify. With a second administrator, they wait together as one change.
///
/// # Errors
/// The caller is no administrator or is a bot, nobody could accept the change, or AWS does not answer.
pub async fn confirm(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    caller: &Caller,
    request: &BaselineRequest,
) -> Result<Vec<BaselineResult>, Error> {
    let StepContext { store, now, .. } = *context;
    if !caller.may(Action::Administer, None)
        && caller.grants().all(|grant| !grant.actions.contains(&Action::Administer))
    {
        return Err(not_permitted().into());
    }
    if caller.is_bot() {
        let message = format!("`{}` is a bot, and only a person can confirm a baseline", caller.person());
        return Err(Refusal::new(ErrorCode::NotPermitted, message).into());
    }
    if !(1..=MAX_BASELINE_RUNS).contains(&request.runs.len()) {
        let message = format!("`runs` must have 1 to {MAX_BASELINE_RUNS} entries");
        return Err(Refusal::new(ErrorCode::InvalidRequest, message).into());
    }

    let mut taken = BTreeSet::new();
    let mut results = Vec::new();
    let mut held = Vec::new();
    for id in &request.runs {
        let Some((run, document)) = find(context, caller, id).await? else {
            results.push(refused(unknown(id), BaselineRefusal::NotPermitted));
            continue;
        };
        let spec = documents::workspace_spec(document.spec.clone())?;
        let named =
            BaselineResult { workspace: Some(run.workspace.clone()), name: Some(spec.name.clone()), ..unknown(id) };

        // The answer to the first request may have been lost.
        let tracker = StateTrackerRow::load(store, &run.workspace).await?.tracker;
        if let Some(confirmed) = tracker.valid_baseline().filter(|one| one.run == *id && !request.validate_only) {
            results.push(passed(named, &spec, confirmed, BaselineProgress::Confirmed));
            continue;
        }

        results.push(match baseline::check(store, &run, &spec, &tracker).await? {
            Err(refusal) => refused(named, refusal),
            Ok(_) if !is_by_administrator(context, &run).await? => refused(named, BaselineRefusal::NotByAdministrator),
            Ok(_) if !taken.insert(run.workspace.clone()) => refused(named, BaselineRefusal::Duplicate),
            Ok(found) if request.validate_only => passed(named, &spec, &found, BaselineProgress::Ready),
            Ok(found) if rules.second_person => {
                held.push((DocumentWrite::baseline(&document, id), vec![effect(&run.workspace, &spec, &found)]));
                passed(named, &spec, &found, BaselineProgress::Waiting)
            }
            Ok(found) => match baseline::record(store, id, caller.actor(), None, now).await? {
                None => passed(named, &spec, &found, BaselineProgress::Confirmed),
                Some(refusal) => refused(named, refusal),
            },
        });
    }

    if !held.is_empty() {
        let change = Box::pin(hold(context, rules, caller, None, held)).await?;
        for waiting in results.iter_mut().filter(|one| one.result == BaselineProgress::Waiting) {
            waiting.change = Some(change.id.clone());
        }
    }
    Ok(results)
}

/// The run and the document of its workspace, if the caller administers that.
async fn find(context: &StepContext<'_>, caller: &Caller, id: &RunId) -> Result<Option<(Run, Document)>, Error> {
    let row = RunRow::find(context.store, id).await?;
    let Some(RunRow { run, .. }) = row.filter(|row| caller.may(Action::Administer, Some(&row.run.workspace))) else {
        return Ok(None);
    };
    let document = documents::get(context.store, DocumentKind::Workspace, run.workspace.as_str()).await?;
    Ok(document.map(|document| (run, document)))
}

/// Only its proposer says that the planned files are those of the commit. The job of a pull request could say anything.
///
/// Whether the branch has the commit is checked at the first merge, because only `pull-requests` can ask the git host.
async fn is_by_administrator(context: &StepContext<'_>, run: &Run) -> Result<bool, Error> {
    let proposer = &run.proposer.person;
    Ok(*proposer == first_administrator()?
        || person_may(context.store, proposer, Action::Administer, &run.workspace, context.now).await?)
}

/// What a second administrator accepts.
fn effect(workspace: &WorkspaceId, spec: &WorkspaceSpec, baseline: &Baseline) -> Effect {
    let Baseline { run, commit, state, .. } = baseline;
    let text = format!(
        "`{}`: commit {} and the state at {} ({state}) become the baseline, as {run} has planned them, so the first apply needs \
         no approval of its own",
        spec.name,
        commit.short(),
        spec.applied_state().url(),
    );
    Effect { workspace: Some(workspace.clone()), ..Effect::new(EffectKind::WeakerWorkspace, text) }
        .coded("baseline", &[run])
}

fn unknown(run: &RunId) -> BaselineResult {
    BaselineResult {
        run: run.clone(),
        result: BaselineProgress::Refused,
        workspace: None,
        name: None,
        location: None,
        state: None,
        commit: None,
        change: None,
        code: None,
        message: None,
    }
}

fn refused(named: BaselineResult, refusal: BaselineRefusal) -> BaselineResult {
    BaselineResult { code: Some(refusal), message: Some(refusal.message().to_owned()), ..named }
}

fn passed(
    named: BaselineResult,
    spec: &WorkspaceSpec,
    baseline: &Baseline,
    result: BaselineProgress,
) -> BaselineResult {
    BaselineResult {
        result,
        location: Some(spec.applied_state().url()),
        state: Some(baseline.state.clone()),
        commit: Some(baseline.commit.clone()),
        ..named
    }
}
