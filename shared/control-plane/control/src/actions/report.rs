//! What pipelines report about the commits of pull requests. Only `api` writes these items.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{
    ErrorCode, MAX_CAVEATS, MOST_LISTED, MOST_WORKSPACES, PullRequestReport, Push, PushOrigin, ReportedResult,
    ReportedWorkspace,
};
use plangate_base::display::list_some;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::Message;
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::Run;
use plangate_records::run::on_merge::OnMerge;
use plangate_records::settings::backend::KeptBackend;
use plangate_records::settings::grant::Action;
use plangate_records::settings::plain;

use crate::access::{Caller, person_may};
use crate::actions::backend_change;
use crate::context::StepContext;
use crate::documents::{of_workspaces, workspace_spec};
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, MOST_KEYS, Store, Write};
use crate::pull_requests::pushes::origin_of_report;
use crate::pull_requests::{KEPT_SECONDS, records};
use crate::table::keys::{push_report_key, report_key, run_key};
use crate::table::reports::{PREVIEW_ATTRIBUTE, REPORTER_ATTRIBUTE};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, RunRow};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::ci_jobs;
use crate::workspaces::dependency_order;
use crate::written_text::{redact_message, redact_purpose};

/// The most characters of the path of a folder.
const FOLDER_LIMIT: usize = 1_000;
/// The most characters of the name of a branch.
const BRANCH_LIMIT: usize = 1_000;
/// The most characters of a message.
const MESSAGE_LIMIT: usize = 2_000;
/// The most bytes of a stored report. DynamoDB takes 400 KB, and the item has other attributes, too.
const STORED_LIMIT: usize = 380_000;
/// How many workspaces a refusal names.
const NAMED: usize = 10;

/// Stores a report. Returns whether it differs from the stored one about this commit.
///
/// # Errors
/// The report is invalid or the caller may not report it in all of its workspaces (a refusal), or the table does not answer.
pub async fn put_report(context: &StepContext<'_>, caller: &Caller, report: &PullRequestReport) -> Result<bool, Error> {
    let StepContext { store, now, .. } = *context;
    let mut report = checked(report)?;
    let backends = require_workspaces(store, caller, &report).await?;
    require_runs(store, caller, &report).await?;
    if report.workspaces.iter().any(|one| matches!(one.result, ReportedResult::Uploaded { .. })) {
        // Without a run, nothing records who has made the bundle, so that person could approve it.
        if report.push.is_none() || !caller.is_bot() {
            return Err(invalid("only a bot can report a workspace as `uploaded`, and only for a push").into());
        }
    }
    report.target = match &report.pull_request {
        Some(id) => target_of(store, id, &report).await?,
        None => None,
    };
    let body = fitted(&mut report)?;
    dependency_order::update(store, &report, caller.is_bot()).await?;
    if caller.is_bot()
        && let Err(error) = ci_jobs::note(store, &report).await
    {
        tracing::warn!(%error, "the CI job was not noted");
    }
    // Before the report is stored, which can release an apply.
    if report.push.is_some() {
        for one in &report.workspaces {
            if let Some(backend) = backends.get(one.workspace.as_str()) {
                Box::pin(backend_change::note_push(context, &one.workspace, backend, &one.result)).await?;
            }
        }
    }
    let mut bodies = BTreeMap::new();
    if let Some(Push { repository, branch, earlier }) = &report.push {
        let key = |commit| push_report_key(repository, branch.as_str(), commit);
        let newest = rows::write("a commit", &report.commit)?;
        bodies.extend(earlier.iter().map(|commit| (key(commit), newest.clone())));
        bodies.insert(key(&report.commit), body);
    } else if let Some(id) = &report.pull_request {
        bodies.insert(report_key(id, &report.commit), body);
    }
    let keys: Vec<_> = bodies.keys().cloned().collect();
    let is_preview = report.workspaces.iter().any(|one| !caller.may(Action::ReportPush, Some(&one.workspace)));
    let mut attributes = BTreeMap::from_iter(is_preview.then(|| (PREVIEW_ATTRIBUTE.to_owned(), true.to_string())));
    attributes.extend(report.push.as_ref().map(|_| (REPORTER_ATTRIBUTE.to_owned(), caller.person().to_string())));
    let is_same = |item: &Item, body: &String| item.body == *body && item.attributes == attributes;
    commit(store, caller.identity(), async || {
        let stored = store.get_all(&keys).await?;
        if stored.iter().zip(bodies.values()).all(|(item, body)| item.as_ref().is_some_and(|item| is_same(item, body)))
        {
            return Ok(Attempt::Done(false));
        }
        // Each write wakes the pull request with its commit.
        let writes = stored.into_iter().zip(bodies.clone()).map(|(stored, (key, body))| {
            let (version, ttl) = (stored.map_or(0, |item| item.version), Some(now.unix_seconds() + KEPT_SECONDS));
            Write::Put(Item { version, ttl, attributes: attributes.clone(), ..Item::new(key, body) })
        });
        Ok(Attempt::Write(writes.collect(), true))
    })
    .await
}

/// The target that a report names. That of an older job names none, and gets the one that the pull request has with this commit.
async fn target_of(store: &dyn Store, id: &PullRequestId, report: &PullRequestReport) -> Result<Option<String>, Error> {
    if report.target.is_some() {
        return Ok(report.target.clone());
    }
    let seen = records::find(store, id).await?.newest.filter(|newest| newest.commit == report.commit);
    Ok(seen.and_then(|seen| seen.targets).map(|targets| targets.last))
}

/// The workspaces that a stored report calls unaffected, although they are reserved for its pull request or one that it merges.
pub async fn applied_before(store: &dyn Store, report: &PullRequestReport) -> Result<Vec<WorkspaceId>, Error> {
    let unaffected = report.workspaces.iter().filter(|one| one.result == ReportedResult::Unaffected {});
    let ids: Vec<&WorkspaceId> = unaffected.map(|one| &one.workspace).collect();
    let histories = ApplyHistory::load_all(store, &ids).await?;
    let merged = origin_of_report(store, report).await?.and_then(PushOrigin::merged);
    let mut applied = Vec::new();
    for (workspace, history) in ids.into_iter().zip(histories) {
        let Some(holder) = history.holder() else { continue };
        let is_meant = match &report.push {
            Some(push) => {
                let newest = records::find(store, holder).await?.newest;
                // Its record has the commit of the merge only when a reconciliation has ended.
                (push.repository.is_same(&holder.repository) && merged == Some(holder.number))
                    || newest
                        .is_some_and(|newest| newest.commit == report.commit || push.earlier.contains(&newest.commit))
            }
            None => report.pull_request.as_ref().is_some_and(|id| id.is_same(holder)),
        };
        applied.extend(is_meant.then(|| workspace.clone()));
    }
    Ok(applied)
}

fn invalid(message: impl Into<String>) -> Refusal {
    Refusal::new(ErrorCode::InvalidRequest, message)
}

/// The report with its messages in plain text and without credentials, if it is valid in itself.
fn checked(report: &PullRequestReport) -> Result<PullRequestReport, Refusal> {
    let mut report = report.clone();
    if !(1..=MOST_WORKSPACES).contains(&report.workspaces.len()) {
        return Err(invalid(format!("`workspaces` must have 1 to {MOST_WORKSPACES} entries")));
    }
    if report.push.as_ref().map_or(0, |push| push.earlier.len()).max(report.unknown_folders.len()) > MOST_LISTED {
        return Err(invalid(format!("`push.earlier` and `unknown_folders` must have at most {MOST_LISTED} entries")));
    }
    if report.caveats.len() > MAX_CAVEATS || report.caveats.iter().any(|caveat| caveat.names.len() > MOST_LISTED) {
        return Err(invalid(format!(
            "`caveats` must have at most {MAX_CAVEATS} entries, each with at most {MOST_LISTED} names"
        )));
    }
    if report.root_modules.added.len().max(report.root_modules.removed.len()) > MOST_LISTED {
        return Err(invalid(format!("each list of `root_modules` must have at most {MOST_LISTED} entries")));
    }
    if report.target.as_ref().is_some_and(|target| !plain(target, BRANCH_LIMIT)) {
        return Err(invalid(format!("`target` must be one line of 1 to {BRANCH_LIMIT} characters")));
    }
    let mut seen = BTreeSet::new();
    for ReportedWorkspace { workspace, folder, result, .. } in &mut report.workspaces {
        if !seen.insert(workspace.clone()) {
            return Err(invalid(format!("`workspaces` has `{workspace}` twice")));
        }
        if !folder.is_empty() && !plain(folder, FOLDER_LIMIT) {
            let message = format!("`folder` of `{workspace}` must be one line of at most {FOLDER_LIMIT} characters");
            return Err(invalid(message));
        }
        if let ReportedResult::Failed { message, left_state } = result {
            if left_state.as_ref().is_some_and(|url| !plain(url, FOLDER_LIMIT)) {
                return Err(invalid(format!("`left_state` of `{workspace}` must be the URL of a state")));
            }
            if message.chars().count() > MESSAGE_LIMIT {
                let message = format!("`message` of `{workspace}` must have at most {MESSAGE_LIMIT} characters");
                return Err(invalid(message));
            }
            let text: Message =
                message.parse().map_err(|_| invalid(format!("`message` of `{workspace}` must not be empty")))?;
            *message = redact_message(&text).map(|text| text.as_str().to_owned()).unwrap_or_default();
        }
        if let ReportedResult::Uploaded { purpose: Some(purpose), .. } = result {
            **purpose = redact_purpose(purpose);
        }
    }
    Ok(report)
}

/// Requires that the caller may make such a report about the workspaces, and that their documents name the repository. Returns the
/// backends of those that keep one, by their ids.
async fn require_workspaces(
    store: &dyn Store,
    caller: &Caller,
    report: &PullRequestReport,
) -> Result<BTreeMap<String, KeptBackend>, Error> {
    let ids: Vec<WorkspaceId> = report.workspaces.iter().map(|one| one.workspace.clone()).collect();
    let (action, subject) = match report.push {
        Some(_) => (Action::ReportPush, "a push (`report-push`)"),
        None => (Action::PlanPullRequest, "a pull request (`plan-pull-request`)"),
    };
    let denied: Vec<&str> = ids.iter().filter(|id| !caller.may(action, Some(id))).map(WorkspaceId::as_str).collect();
    if !denied.is_empty() {
        let message = format!("you are not allowed to report {subject} in {}", in_words(denied.iter().copied()));
        let is_other_job = ids.iter().any(|id| caller.may_plan(id) && !caller.may(action, Some(id)));
        let details = match is_other_job {
            true => serde_json::json!({ "workspaces": denied, "wrong_role": true }),
            false => serde_json::json!({ "workspaces": denied }),
        };
        return Err(Refusal::new(ErrorCode::NotPermitted, message).with(details).into());
    }
    let repository =
        report.repository().ok_or_else(|| invalid("a report must have either `pull_request` or `push`"))?;
    // The names of the workspaces that do not belong to the repository. One without a document has no other name than its id.
    let mut others: BTreeMap<&str, String> = ids.iter().map(|id| (id.as_str(), id.to_string())).collect();
    let mut backends = BTreeMap::new();
    for document in of_workspaces(store, &ids).await? {
        let spec = workspace_spec(document.spec)?;
        backends.extend(spec.backend.clone().map(|backend| (document.id.clone(), backend)));
        // A person could report any folder as the reviewed commit.
        if !caller.is_bot() && spec.pull_requests.as_ref().is_some_and(|rules| rules.only) {
            let message =
                format!("`{}` accepts applies only from pull requests, so only a bot can report its plans", spec.name);
            return Err(Refusal::new(ErrorCode::NotPermitted, message).into());
        }
        // The report of one branch's job must not replace that of another branch.
        let tracked = spec.pull_requests.as_ref().and_then(|rules| rules.branch.as_ref());
        if let Some((push, tracked)) = report.push.as_ref().zip(tracked)
            && push.branch.as_str() != tracked.as_str()
            && !caller.may(Action::Propose, document.id.parse().ok().as_ref())
        {
            let message = format!("`{}` tracks another branch than that of this push", spec.name);
            return Err(Refusal::new(ErrorCode::NotPermitted, message).into());
        }
        if spec.pull_requests.is_some_and(|rules| rules.repository.is_same(repository)) {
            others.remove(document.id.as_str());
        } else if let Some(name) = others.get_mut(document.id.as_str()) {
            *name = spec.name;
        }
    }
    if others.is_empty() {
        return Ok(backends);
    }
    let names = in_words(others.values().map(String::as_str));
    let message = format!(
        "`pull_requests.repository` is not `{repository}` in {names}, so pull requests of this repository cannot report plans there"
    );
    let details = serde_json::json!({ "workspaces": others.keys().collect::<Vec<_>>() });
    Err(Refusal::new(ErrorCode::InvalidDocument, message).with(details).into())
}

/// Some workspaces in words.
fn in_words<'a>(names: impl Iterator<Item = &'a str>) -> String {
    format!("the workspaces {}", list_some(names.map(|name| format!("`{name}`")), NAMED))
}

/// Requires that each reported run is a plan-only run of its workspace. Otherwise a plan could count for another workspace.
async fn require_runs(store: &dyn Store, caller: &Caller, report: &PullRequestReport) -> Result<(), Error> {
    let planned: Vec<(&WorkspaceId, &RunId)> = report
        .workspaces
        .iter()
        .filter_map(|one| match &one.result {
            ReportedResult::Planned { run } => Some((&one.workspace, run)),
            _ => None,
        })
        .collect();
    for planned in planned.chunks(MOST_KEYS) {
        let keys: Vec<_> = planned.iter().map(|(_, run)| run_key(run)).collect();
        if keys.iter().collect::<BTreeSet<_>>().len() < keys.len() {
            return Err(invalid("the report lists the same run for two workspaces").into());
        }
        for ((workspace, run), item) in planned.iter().zip(store.get_all(&keys).await?) {
            let record = item.as_ref().map(RunRow::from_item).transpose()?.map(|row| row.run);
            let Some(record) = record.filter(|record| record.workspace == **workspace && is_plan_for(record, report))
            else {
                return Err(invalid(format!("`{run}` is not a plan-only run of the workspace `{workspace}`")).into());
            };
            if !record.options.is_default() {
                return Err(
                    invalid(format!("`{run}` has options, and a report requires a full plan without any")).into()
                );
            }
            let planner = &record.proposer.person;
            if report.push.is_some()
                && planner != caller.person()
                && !person_may(store, planner, Action::ReportPush, workspace, caller.identified_at()).await?
            {
                return Err(invalid(format!("`{run}` is a plan by `{planner}`, who cannot report a push")).into());
            }
        }
    }
    Ok(())
}

/// A run that awaits a merge counts only for the commit that it was proposed for.
fn is_plan_for(run: &Run, report: &PullRequestReport) -> bool {
    let is_reported = |one: &OnMerge| {
        one.commit == report.commit && report.pull_request.as_ref().is_some_and(|id| id.is_same(&one.pull_request))
    };
    run.is_preview() && run.on_merge.as_deref().is_none_or(is_reported)
}

/// The report as it is stored. Many long messages are shortened until it fits.
fn fitted(report: &mut PullRequestReport) -> Result<String, Error> {
    for most in [MESSAGE_LIMIT, 500, 100, 40] {
        for one in &mut report.workspaces {
            if let ReportedResult::Failed { message, .. } = &mut one.result
                && message.chars().count() > most
            {
                *message = message.chars().take(most - 1).chain(['…']).collect();
            }
        }
        let body = rows::write("a report", report)?;
        if body.len() <= STORED_LIMIT {
            return Ok(body);
        }
    }
    Err(invalid("the report is too large, because its directory names are too long").into())
}
