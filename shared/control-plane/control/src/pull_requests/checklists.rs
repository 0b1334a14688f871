//! The checklists that the reconciler has computed for the runs of a pull request. Only it knows the reviews and the branch, so Slack, the
//! console and the CLI read them here.
//!
//! A run changes before its checklist does. So each entry names the run as it was, and counts only while the run is still like that.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{ChangeState, Checklist, DecisionPlace, RunView, StepCode, UnfinishedApply, UnshownWorkspaces};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, Key, MOST_KEYS, Store, Write};
use crate::pull_requests::KEPT_SECONDS;
use crate::table::keys::checklists_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;

/// An item has at most 400 KB. Further runs show what their own records say.
const MAX_BYTES: usize = 250_000;
/// The same limit allows so many failed applies beside them.
const MAX_UNFINISHED_APPLIES: usize = 800;

/// The checklists of one pull request.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Checklists {
    /// Each distinct one once, because the workspaces of a wide pull request mostly need the same.
    distinct: Vec<Checklist>,
    runs: BTreeMap<RunId, Entry>,
    /// If the pull request changes several workspaces, whether each has the change. A card or a page can lack some of them.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    is_applied: BTreeMap<WorkspaceId, bool>,
    /// What failed applies have done in the workspaces that lack the change.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    unfinished: BTreeMap<WorkspaceId, Vec<UnfinishedApply>>,
    /// The workspaces in which no plan of the pull request is going to be applied, by the comment's clause about what has happened.
    #[serde(skip_serializing_if = "BTreeMap::is_empty", default)]
    endings: BTreeMap<String, BTreeSet<WorkspaceId>>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Entry {
    workspace: WorkspaceId,
    seen: Seen,
    /// Its position in `distinct`.
    checklist: usize,
}

/// The status of a run, whether it awaits its merge, and the numbers of its approvals and findings.
type Seen = (Status, bool, usize, u64);

fn seen(run: &Run) -> Seen {
    (run.status, run.awaits_merge(), run.approvals().count(), run.findings_total())
}

impl Checklists {
    /// Leaves out those that a run's record gives too. So the progress of plans and applies writes nothing.
    pub fn new<'a>(all: impl IntoIterator<Item = (&'a Run, Checklist)>) -> Self {
        const ENTRY_BYTES: usize = 150;
        let mut kept = Self::default();
        let mut bytes = 0;
        for (run, checklist) in all.into_iter().filter(|(run, checklist)| *checklist != Checklist::from_run(run, &[])) {
            let known = kept.distinct.iter().position(|known| *known == checklist);
            bytes +=
                ENTRY_BYTES + known.map_or_else(|| serde_json::to_vec(&checklist).map_or(0, |text| text.len()), |_| 0);
            if bytes > MAX_BYTES {
                break;
            }
            let entry = Entry {
                workspace: run.workspace.clone(),
                seen: seen(run),
                checklist: known.unwrap_or(kept.distinct.len()),
            };
            kept.runs.insert(run.id.clone(), entry);
            kept.distinct.extend(known.is_none().then_some(checklist));
        }
        kept
    }

    /// Adds what no run tells: the state of each affected workspace, and its failed applies.
    #[must_use]
    pub fn with_workspaces(mut self, all: &[(&WorkspaceId, ChangeState, &[UnfinishedApply])]) -> Self {
        let mut applies = 0;
        for &(id, state, unfinished) in all {
            if all.len() > 1 && !matches!(state, ChangeState::NoChanges | ChangeState::PlanOnly) {
                self.is_applied.insert(id.clone(), state == ChangeState::Applied);
            }
            applies += unfinished.len();
            if !unfinished.is_empty() && applies <= MAX_UNFINISHED_APPLIES {
                self.unfinished.insert(id.clone(), unfinished.to_vec());
            }
        }
        self
    }

    /// Adds what has become of a change that was taken back, such as `reverted by #43 before it was applied`.
    #[must_use]
    pub fn with_endings<'a>(mut self, all: impl IntoIterator<Item = (&'a WorkspaceId, String)>) -> Self {
        for (id, clause) in all {
            self.endings.entry(clause).or_default().insert(id.clone());
        }
        self
    }

    /// That clause for the workspace of `run`, unless the run can still be applied.
    pub fn ending(&self, run: &Run) -> Option<&str> {
        if !run.status.is_terminal() {
            return None;
        }
        let found = self.endings.iter().find(|(_, workspaces)| workspaces.contains(&run.workspace));
        found.map(|(clause, _)| clause.as_str())
    }

    /// Counts the workspaces for which none of the `shown` runs stands.
    pub fn unshown<'a>(&self, shown: impl IntoIterator<Item = &'a Run>) -> UnshownWorkspaces {
        let shown: BTreeSet<&WorkspaceId> = shown.into_iter().map(|run| &run.workspace).collect();
        let others = self.is_applied.iter().filter(|(id, _)| !shown.contains(id));
        let applied = others.clone().filter(|(_, is_applied)| **is_applied).count();
        UnshownWorkspaces { applied, unapplied: others.count() - applied }
    }

    /// What failed applies have done in the workspace of `run`, unless that run has completed them since.
    pub fn unfinished(&self, run: &Run) -> &[UnfinishedApply] {
        if run.was_fully_applied() {
            return &[];
        }
        self.unfinished.get(&run.workspace).map_or(&[], Vec::as_slice)
    }

    pub async fn load(store: &dyn Store, id: &PullRequestId) -> Result<Self, Error> {
        Ok(Self::from_item(store.get(&checklists_key(id)).await?.as_ref()))
    }

    /// What another release has written can be unreadable. The next reconciliation replaces it.
    fn from_item(item: Option<&Item>) -> Self {
        item.and_then(|item| rows::read(item).ok()).unwrap_or_default()
    }

    /// Stores them, unless they are stored already. `notify` follows each write.
    pub async fn store(&self, store: &dyn Store, id: &PullRequestId, now: Timestamp) -> Result<(), Error> {
        let key = checklists_key(id);
        commit(store, &key.pk, async || {
            let stored = store.get(&key).await?;
            if Self::from_item(stored.as_ref()) == *self {
                return Ok(Attempt::Done(()));
            }
            let mut item = Item::new(key.clone(), rows::write("the checklists", self)?);
            item.version = stored.map_or(0, |stored| stored.version);
            item.ttl = Some(now.unix_seconds() + KEPT_SECONDS);
            Ok(Attempt::Write(vec![Write::Put(item)], ()))
        })
        .await
    }

    /// The checklist of `run`, unless the run has changed since.
    pub fn of(&self, run: &Run) -> Option<&Checklist> {
        match self.runs.get(&run.id) {
            Some(entry) if entry.seen == seen(run) => self.distinct.get(entry.checklist),
            // While a merge waits for its turn, its plan-only run is the newest.
            None if run.collects_approvals() => self.of_other(run, |other| *other > run.id),
            _ => None,
        }
    }

    /// The checklist of the workspace for which `run` stands in a view of the whole pull request. Such a view keeps an ended run until
    /// another one can be applied.
    pub fn of_workspace(&self, run: &Run) -> Option<&Checklist> {
        let replaces = |other: &RunId| *other > run.id || (*other != run.id && run.outdated().is_some());
        match self.of(run) {
            None if run.status.is_terminal() => self.of_other(run, replaces),
            own => own,
        }
    }

    fn of_other(&self, run: &Run, counts: impl Fn(&RunId) -> bool) -> Option<&Checklist> {
        let (_, entry) = self.runs.iter().find(|(id, entry)| entry.workspace == run.workspace && counts(id))?;
        self.distinct.get(entry.checklist)
    }

    /// Whether people have been told that the plan of this run is out of date.
    pub fn is_out_of_date(&self, run: &RunId) -> bool {
        let checklist = self.runs.get(run).and_then(|entry| self.distinct.get(entry.checklist));
        checklist.is_some_and(|checklist| checklist.state == ChangeState::OutOfDate)
    }

    /// The rejected runs that stand for their workspaces, also where a later plan shows the same change.
    pub fn rejected_runs(&self) -> impl Iterator<Item = (&RunId, &WorkspaceId)> {
        let is_rejected = |entry: &Entry| {
            let (status, awaits_merge, ..) = entry.seen;
            let state = self.distinct.get(entry.checklist).map(|checklist| checklist.state);
            // The rejection of an approved run ends it as canceled.
            let has_ended_so = status == Status::Rejected || (status == Status::Canceled && !awaits_merge);
            has_ended_so && state == Some(ChangeState::Rejected)
        };
        self.runs.iter().filter(move |(_, entry)| is_rejected(entry)).map(|(run, entry)| (run, &entry.workspace))
    }

    /// Whether a step sends people to Slack for the log of a failed run.
    pub fn names_log(&self) -> bool {
        let mut steps = self.distinct.iter().flat_map(Checklist::open);
        steps.any(|step| step.code == StepCode::FixPlan && step.places.contains(&DecisionPlace::Slack))
    }

    /// The runs that have one, with their workspaces. The reconciler has confirmed that they belong to the pull request.
    pub fn runs(&self) -> impl Iterator<Item = (&RunId, &WorkspaceId)> {
        self.runs.iter().map(|(run, entry)| (run, &entry.workspace))
    }
}

/// Gives each of the runs the checklist that its pull request has for it.
pub async fn add_to(store: &dyn Store, views: impl IntoIterator<Item = &mut RunView>) -> Result<(), Error> {
    let mut by_key = BTreeMap::<Key, Vec<&mut RunView>>::new();
    for view in views {
        if let Some(id) = view.run.pull_request_id() {
            by_key.entry(checklists_key(&id)).or_default().push(view);
        }
    }

    for keys in Vec::from_iter(by_key.keys().cloned()).chunks(MOST_KEYS) {
        for (key, item) in keys.iter().zip(store.get_all(keys).await?) {
            let stored = Checklists::from_item(item.as_ref());
            for view in by_key.remove(key).unwrap_or_default() {
                view.checklist = stored.of(&view.run).cloned();
            }
        }
    }
    Ok(())
}
