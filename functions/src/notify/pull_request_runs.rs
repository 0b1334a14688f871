//! Which runs the message of a pull request has, and when the channel hears of them.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::RunId;
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_control::Error;
use plangate_control::background::notices::{self, Announcement, Topic, is_overdue};
use plangate_control::documents::find_workspace;
use plangate_control::ports::store::{MOST_KEYS, Store};
use plangate_control::table::keys::{config_key, run_key};
use plangate_control::table::prefetch::PrefetchedStore;
use plangate_control::table::rows::RunRow;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::workspace::WorkspaceSpec;

/// A run with the present settings of its workspace.
pub(super) struct ChannelRun {
    pub(super) run: Run,
    pub(super) workspace: WorkspaceSpec,
}

/// The pull request on whose card a run can be.
pub(super) fn pull_request_of(run: &Run) -> Option<&PullRequestId> {
    let planned_for = || run.on_merge.as_ref().map(|on_merge| &on_merge.pull_request);
    run.pull_request().map(|source| &source.id).or_else(planned_for)
}

/// Whether the present status of a run is a reason to post or update the card of its pull request.
pub(super) fn changes_card(run: &Run) -> bool {
    match run.status {
        _ if run.kind != Kind::Applicable => false,
        Status::AwaitingApproval => !run.is_only_claimed(),
        // The merge takes the buttons away.
        status => status > Status::AwaitingApproval || status == Status::Queued || run.has_merged_plan(),
    }
}

/// Loads the runs among `ids` that post to `channel`: in each workspace the newest, and those that have not ended. A failed plan-only run
/// counts, or a card would look complete without its workspace. Other plan-only runs count only where the card has nothing else.
pub(super) async fn load(store: &dyn Store, channel: &str, ids: BTreeSet<RunId>) -> Result<Vec<ChannelRun>, Error> {
    let counts = |run: &Run| run.kind == Kind::Applicable || run.status == Status::Failed;
    let mut seen = BTreeSet::new();
    let mut found = Vec::new();
    for ids in Vec::from_iter(ids.iter().rev()).chunks(MOST_KEYS / 2) {
        let keys = Vec::from_iter(ids.iter().flat_map(|id| [run_key(id), Topic::Run(id).key()]));
        let rows = PrefetchedStore::of(store, &keys).await?;
        let mut runs = Vec::new();
        for id in ids {
            let has_own_message = notices::find(&rows, Topic::Run(id)).await?.is_some();
            if let Some(row) = RunRow::find(&rows, id).await?
                && !has_own_message
            {
                runs.push(row.run);
            }
        }
        runs.retain(|run| !counts(run) || seen.insert(run.workspace.clone()) || !run.status.is_terminal());

        let workspaces: BTreeSet<&str> = runs.iter().map(|run| run.workspace.as_str()).collect();
        let keys = Vec::from_iter(workspaces.into_iter().map(|id| config_key(DocumentKind::Workspace, id)));
        let documents = PrefetchedStore::of(store, &keys).await?;
        for run in runs {
            let workspace = find_workspace(&documents, &run.workspace).await?;
            let workspace = workspace.filter(|spec| spec.slack.as_ref().is_some_and(|slack| slack.channel == channel));
            found.extend(workspace.map(|workspace| ChannelRun { run, workspace }));
        }
    }

    if found.iter().any(|listed| counts(&listed.run)) {
        found.retain(|listed| counts(&listed.run));
    }
    found.sort_by(|one, other| one.workspace.name.cmp(&other.workspace.name));
    Ok(found)
}

/// Keeps the runs that say something about the pull request as it is now.
pub(super) fn keep_current(runs: &mut Vec<ChannelRun>, id: &PullRequestId) {
    // The record also names runs of later merges that contain this one.
    runs.retain(|ChannelRun { run, .. }| pull_request_of(run).map_or(run.kind == Kind::PlanOnly, |of| of.is_same(id)));

    // After a push, a workspace may have no plan any more that would replace its old one.
    let commit = |run: &Run| run.on_merge.as_ref().map(|on_merge| on_merge.commit.clone());
    let newest =
        runs.iter().filter_map(|listed| Some((&listed.run.id, commit(&listed.run)?))).max_by_key(|(id, _)| *id);
    let newest = newest.map(|(_, commit)| commit);
    runs.retain(|ChannelRun { run, .. }| !run.awaits_merge() || commit(run) == newest);

    let is_empty = |listed: &ChannelRun| listed.run.awaits_merge() && listed.run.status == Status::NoChanges;
    if !runs.iter().all(is_empty) {
        runs.retain(|listed| !is_empty(listed));
    }
}

/// Returns what the channel should know of each run that awaits approval, or did.
///
/// New runs are held back while others are about to get their plans, so that people read and decide once. A run that awaits its merge
/// is only on the card. It is news if it still needs a person after the merge.
pub(super) fn announcements(
    runs: &[ChannelRun],
    known: &BTreeMap<RunId, Announcement>,
    now: Timestamp,
) -> BTreeMap<RunId, Announcement> {
    let runs = || runs.iter().map(|listed| &listed.run);
    let statuses: BTreeMap<&RunId, Status> = runs().map(|run| (&run.id, run.status)).collect();
    let is_coming = |run: &Run| match run.status {
        Status::Proposed => {
            run.after.iter().all(|earlier| statuses.get(&earlier.run).is_some_and(|status| *status >= Status::Approved))
        }
        status => matches!(status, Status::Planning | Status::Evaluating | Status::Reviewing),
    };

    let stage = |run: &Run| known.get(&run.id).copied().unwrap_or(Announcement::Held);
    let asks = |run: &Run| run.status == Status::AwaitingApproval && !run.awaits_merge();
    let waiting = |wanted| runs().filter(move |run| asks(run) && stage(run) == wanted);
    let announces = !runs().any(is_coming) || waiting(Announcement::Held).any(|run| is_overdue(run, now));
    let reminds = waiting(Announcement::Announced).any(|run| run.expires_soon(now));

    let next = runs().filter_map(|run| {
        let next = match stage(run) {
            _ if run.collects_approvals() => Announcement::Held,
            _ if !asks(run) => *known.get(&run.id)?,
            Announcement::Held if announces => Announcement::Announced,
            // Plans of one pull request expire minutes apart, and share one reminder.
            Announcement::Announced
                if reminds && (run.expires_soon(now) || run.expires_soon(now.plus_seconds(300))) =>
            {
                Announcement::Reminded
            }
            stage => stage,
        };
        Some((run.id.clone(), next))
    });
    next.collect()
}
