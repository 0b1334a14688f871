//! Which pull requests a batch of the table's stream concerns.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::CommitId;
use plangate_control::Error;
use plangate_control::documents::known_workspace;
use plangate_control::ports::store::{Key, MOST_KEYS, Store};
use plangate_control::pull_requests::checklists::Checklists;
use plangate_control::pull_requests::pushes::PushedCommit;
use plangate_control::pull_requests::records::{PullRequestRecord, followed};
use plangate_control::table::keys::{
    checked_commit_of_key, pull_request_of_key, pushed_commit_of_key, run_key, run_of_key,
};
use plangate_control::table::rows::RunRow;
use plangate_control::workspaces::pauses::merges_to_reconcile;
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::Origin;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::pull_requests::ApplyTime;

/// What a batch asks for.
pub(crate) struct Concerned {
    /// The pull requests that need a reconciliation, each with the position of its first record.
    pub(crate) pull_requests: Vec<(usize, PullRequestId)>,
    /// Those of them whose own runs have changed, without news from the forge.
    pub(crate) progressed: BTreeSet<PullRequestId>,
    /// The commits that jobs have reported on a branch, each with the position of its first record.
    pub(crate) pushes: Vec<(usize, PushedCommit)>,
}

/// Runs lead to pull requests by their purpose. The end of an apply concerns the pull requests that can be applied in its workspace, and
/// the job of a push those that were merged with it.
pub(crate) async fn concerned<'a>(
    store: &dyn Store,
    written: impl Iterator<Item = (usize, &'a str)>,
) -> Result<Concerned, Error> {
    let mut found: BTreeMap<PullRequestId, usize> = BTreeMap::new();
    let mut runs: BTreeMap<RunId, usize> = BTreeMap::new();
    let (mut commits, mut applied, mut planned) = (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
    let mut checked = BTreeMap::new();
    let mut reported = BTreeSet::new();
    let mut pushes = Vec::new();
    for (position, pk) in written {
        let key = Key::new(pk, "");
        if let Some(run) = run_of_key(&key) {
            runs.entry(run).or_insert(position);
        } else if let Some((repository, commit)) = pushed_commit_of_key(&key) {
            if reported.insert(pk) {
                let on_branches = PushedCommit::reported(store, &repository, &commit).await?;
                pushes.extend(on_branches.into_iter().map(|pushed| (position, pushed)));
            }
            commits.entry(commit).or_insert(position);
        } else if let Some(commit) = checked_commit_of_key(&key) {
            checked.entry(commit).or_insert(position);
        } else if let Some(id) = pull_request_of_key(&key)
            && !pk.starts_with("PULL#")
        {
            found.entry(id).or_insert(position);
        }
    }
    // A push or a check can concern any pull request.
    let has_only_runs = commits.is_empty() && checked.is_empty();
    let with_events = BTreeSet::from_iter(found.keys().cloned().map(to_lowercase));
    let mut progressed = BTreeSet::new();
    let runs: Vec<(RunId, usize)> = runs.into_iter().collect();
    let mut planned_commits = BTreeSet::new();
    let mut planned_workspaces = BTreeSet::new();
    let mut may_resume = BTreeMap::new();
    let mut changed_states = BTreeSet::new();
    let mut unlocked = BTreeSet::new();
    let mut queued = BTreeMap::new();
    for runs in runs.chunks(MOST_KEYS) {
        let keys: Vec<Key> = runs.iter().map(|(run, _)| run_key(run)).collect();
        for ((run, position), item) in runs.iter().zip(store.get_all(&keys).await?) {
            let Some(item) = item else { continue };
            match RunRow::from_item(&item) {
                Ok(RunRow { run, .. }) => {
                    // A side run that holds the lock gives way to newer files, and a failed one needs no retry beside them.
                    if matches!(run.status, Status::Queued | Status::AwaitingApproval) && run.pull_request().is_some() {
                        queued.entry(run.workspace.clone()).or_insert(*position);
                    }
                    // The removal of a state lock is a step of each pull request that has met the lock.
                    unlocked.extend(run.unlocks().then(|| run.workspace.clone()));
                    if (run.status.is_terminal() && !run.is_preview()) || run.unlocks() {
                        applied.entry(run.workspace.clone()).or_insert(*position);
                        if run.apply.is_some() {
                            changed_states.insert(run.workspace.clone());
                        }
                    } else if run.status.is_terminal() && run.origin == Origin::Ci {
                        planned.insert(run.id.clone(), *position);
                        planned_commits.extend(run.commit().cloned());
                        planned_workspaces.insert(run.workspace.clone());
                    }
                    let is_empty_plan = run.status == Status::NoChanges && run.origin == Origin::Ci;
                    if (is_empty_plan || run.status == Status::Applied)
                        && !run.is_from_forge()
                        && run.commit().is_some()
                    {
                        may_resume.entry(run.workspace.clone()).or_insert(*position);
                    }
                    if let Some(id) = run.pull_request_id().map(to_lowercase) {
                        progressed.extend((has_only_runs && !with_events.contains(&id)).then(|| id.clone()));
                        let first = found.entry(id).or_insert(*position);
                        *first = (*first).min(*position);
                    }
                }
                Err(error) => tracing::error!(%run, %error, "a run cannot be read"),
            }
        }
    }

    if let Some(earliest) = may_resume.values().min() {
        for id in merges_to_reconcile(store, &Vec::from_iter(may_resume.keys())).await? {
            found.entry(to_lowercase(id)).or_insert(*earliest);
        }
    }

    // Where applies follow the merge, an open pull request shows nothing about them, except that they outdate a plan that its merge
    // would apply. Older formats do not record which are open.
    let mut applied_after_merge = BTreeSet::new();
    let mut overtaken = BTreeSet::new();
    for workspace in applied.keys() {
        let rules = known_workspace(store, workspace).await.ok().and_then(|spec| spec.pull_requests);
        let applies_on_merge = rules.as_ref().is_some_and(|rules| rules.apply == ApplyTime::OnMerge);
        if applies_on_merge && changed_states.contains(workspace) {
            overtaken.insert(workspace);
        }
        if rules.is_some_and(|rules| rules.apply != ApplyTime::BeforeMerge) {
            applied_after_merge.insert(workspace);
        }
    }

    if let Some(earliest) = commits
        .values()
        .chain(checked.values())
        .chain(applied.values())
        .chain(planned.values())
        .chain(queued.values())
        .min()
    {
        let has_news = |commit: &CommitId| commits.contains_key(commit) || planned_commits.contains(commit);
        for (record, is_leased) in followed(store).await? {
            // A later commit of the branch can take a merge back that is not applied. Its plan may name another pull request.
            let may_be_reverted = record.merged
                && record
                    .unapplied
                    .keys()
                    .chain(record.unplanned.keys())
                    .any(|one| !commits.is_empty() || planned_workspaces.contains(one));
            let shows_apply = |workspace| {
                applied.contains_key(workspace) && (record.merged || !applied_after_merge.contains(workspace))
            };
            let concerns_side = record.side_runs.iter().any(|(workspace, entry)| {
                // A push whose job fails has no plan, and still replaces the run. A plan of its source can end its wait.
                let has_source_plan = record.runs.keys().any(|source| planned_workspaces.contains(source));
                let may_be_replaced = entry.is_running && (!commits.is_empty() || has_source_plan);
                let has_moved =
                    applied.contains_key(workspace) || planned_workspaces.contains(workspace) || may_be_replaced;
                (entry.is_open() && (has_moved || queued.contains_key(workspace))) || unlocked.contains(workspace)
            });
            // A record that is being changed may be about to name the commit or the run.
            if is_leased
                || may_be_reverted
                || concerns_side
                || record.newest.iter().map(|newest| &newest.commit).chain(&record.awaited_reports).any(has_news)
                || record.runs.iter().any(|(workspace, run)| shows_apply(workspace) || planned.contains_key(run))
                || record.runs.keys().any(|workspace| unlocked.contains(workspace))
                || record.unplanned.keys().any(shows_apply)
                || record.awaited_checks.iter().any(|commit| checked.contains_key(commit))
                || is_newly_overtaken(store, &record, &overtaken).await?
            {
                found.entry(to_lowercase(record.id)).or_insert(*earliest);
            }
        }
    }
    let mut found: Vec<_> = found.into_iter().map(|(id, position)| (position, id)).collect();
    found.sort();
    Ok(Concerned { pull_requests: found, progressed, pushes })
}

/// Whether a reviewer could spend a review on a plan in one of `workspaces`. Each plan is told once, which spares the forge's requests.
async fn is_newly_overtaken(
    store: &dyn Store,
    record: &PullRequestRecord,
    workspaces: &BTreeSet<&WorkspaceId>,
) -> Result<bool, Error> {
    let plans: Vec<_> = workspaces.iter().filter_map(|workspace| record.runs.get(workspace)).collect();
    if plans.is_empty() {
        return Ok(false);
    }
    let shown = Checklists::load(store, &record.id).await?;
    Ok(plans.into_iter().any(|run| !shown.is_out_of_date(run)))
}

/// The id as the keys of the table have it.
fn to_lowercase(id: PullRequestId) -> PullRequestId {
    let repository = id.repository.as_str().to_ascii_lowercase().parse().unwrap_or(id.repository);
    PullRequestId { repository, number: id.number }
}
