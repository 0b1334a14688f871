//! Runs of many workspaces, newest first.
//!
//! The table lists runs by workspace, with their whole records. To find the newest runs of a thousand workspaces, a thousand lists would
//! have to be read. So the head of each run's chain is also an entry in one of five lists by status: it is small, and is written in the same
//! transaction as each status.
//!
//! Releases before these lists did not write the entries. The first request after an update notes the time (`StatusLists`), once no
//! function of such a release can run any more. Runs that were proposed before are read from the lists of their workspaces.
//!
//! A new index would have to be filled during an upgrade, and a separate item would cost a write for each status.

use std::collections::{BTreeSet, VecDeque};

use futures_util::stream::{self, StreamExt as _, TryStreamExt as _};
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use serde::{Deserialize, Serialize};

use crate::documents::workspaces;
use crate::error::Error;
use crate::ports::store::{Item, MOST_KEYS, Store, StoreError, Write};
use crate::table::keys::{OPEN_RUNS, run_key, run_of_key, runs_list, status_list, status_lists_key};
use crate::table::rows::{self, RunRow};

/// How many runs are read of a list at once.
const READ: usize = 100;
/// How many lists are read at the same time.
const PARALLEL: usize = 16;

/// From when on the lists by status have all runs, and the workspaces of that time, which may have older ones.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StatusLists {
    since: Timestamp,
    workspaces: Vec<WorkspaceId>,
}

impl StatusLists {
    /// The lists by status, if a request has noted their beginning.
    pub async fn noted(store: &dyn Store) -> Result<Option<Self>, Error> {
        Ok(store.get(&status_lists_key()).await?.as_ref().map(rows::read).transpose()?)
    }

    /// The lists by status. The first call notes their beginning.
    pub async fn find(store: &dyn Store, now: Timestamp) -> Result<Option<Self>, Error> {
        let noted = Self::noted(store).await?;
        if noted.is_some() {
            return Ok(noted);
        }
        let key = status_lists_key();
        let lists = Self { since: now, workspaces: workspaces(store).await? };
        match store.transact(vec![Write::Put(Item::new(key, rows::write("the lists of runs", &lists)?))]).await {
            Ok(()) => Ok(Some(lists)),
            // Another request was faster, or the next one tries again.
            Err(error) => {
                tracing::info!(%error, "the time of the lists by status was not noted");
                Ok(None)
            }
        }
    }
}

/// A run in a list.
#[derive(Debug, Clone)]
pub struct ListedRun {
    /// The id.
    pub id: RunId,
    /// What the list tells of the run.
    pub content: Content,
}

/// What a list tells of a run.
#[derive(Debug, Clone)]
pub enum Content {
    /// Only its id.
    Id,
    /// What filters compare.
    Entry {
        /// The status.
        status: Status,
        /// The workspace.
        workspace: WorkspaceId,
        /// The proposer.
        proposer: Person,
        /// The person for whom a bot proposed the run.
        on_behalf_of: Option<Person>,
    },
    /// The whole record.
    Record(Box<Run>),
}

impl ListedRun {
    fn of(item: &Item) -> Result<Self, Error> {
        if run_of_key(&item.key).is_some() {
            let run = RunRow::from_item(item)?.run;
            return Ok(Self { id: run.id.clone(), content: Content::Record(Box::new(run)) });
        }
        let entry = || {
            let text = |name: &str| item.attributes.get(name);
            let (_, id) = item.open.as_ref()?;
            let status = Status::ALL.iter().find(|status| text("status").is_some_and(|text| status.as_str() == text));
            let (workspace, proposer) = (text("workspace")?.parse().ok()?, text("proposer")?.parse().ok()?);
            let on_behalf_of = text("on_behalf_of").map(|person| person.parse()).transpose().ok()?;
            let content = Content::Entry { status: *status?, workspace, proposer, on_behalf_of };
            Some(Self { id: id.parse().ok()?, content })
        };
        Ok(entry().ok_or_else(|| StoreError::Corrupt(format!("{}/{}", item.key.pk, item.key.sk)))?)
    }
}

/// Several lists of runs as one, newest first.
#[derive(Debug)]
pub struct RunLists {
    lists: Vec<List>,
    last: Option<RunId>,
    /// The lists that follow these: older runs.
    older: Vec<List>,
}

/// One list.
#[derive(Debug)]
struct List {
    name: String,
    /// The last run that was read.
    before: Option<String>,
    /// Runs with lower ids are left out.
    from: Option<RunId>,
    runs: VecDeque<ListedRun>,
    /// How many runs are read next. 0: there are no more.
    next: usize,
}

impl RunLists {
    fn new(lists: Vec<List>) -> Self {
        Self { lists, last: None, older: Vec::new() }
    }

    /// The runs of these workspaces, without those that are not older than `before`. The caller wants about `wanted` runs.
    pub fn of_workspaces<'a>(
        workspaces: impl IntoIterator<Item = &'a WorkspaceId>,
        before: Option<&RunId>,
        wanted: usize,
    ) -> Self {
        let names: Vec<String> = workspaces.into_iter().map(runs_list).collect();
        // Most of the newest runs are in a few of many lists, which are then read further.
        let first = wanted.div_ceil(names.len().max(1));
        Self::new(List::all(names, before, None, first))
    }

    /// The runs of all workspaces that have one of these statuses, or one that is in the same list.
    pub async fn with_status(
        store: &dyn Store,
        lists: &StatusLists,
        statuses: &[Status],
        before: Option<&RunId>,
        wanted: usize,
    ) -> Result<Self, Error> {
        let since = RunId::new(lists.since, [0; 10]);
        let names: BTreeSet<String> = statuses.iter().map(|status| status_list(*status)).collect();
        let names = names.into_iter().collect();
        if statuses.iter().any(|status| status.is_terminal()) {
            let mut found = Self::new(List::all(names, before, Some(&since), wanted));
            let before = before.filter(|before| **before < since).unwrap_or(&since);
            found.older = Self::of_workspaces(&lists.workspaces, Some(before), wanted).lists;
            return Ok(found);
        }
        // An open run that was proposed before has its entry since its last change, unless that was before too.
        let mut found = Self::new(List::all(names, before, None, wanted));
        let unchanged = store.list(OPEN_RUNS, Some(&lists.since.to_string()), true, usize::MAX).await?;
        let unchanged = unchanged.iter().map(ListedRun::of).collect::<Result<Vec<_>, _>>()?;
        found.lists.push(List::read(unchanged, before));
        Ok(found)
    }

    /// All open runs, for installations without lists by status.
    pub async fn open(store: &dyn Store, before: Option<&RunId>) -> Result<Self, Error> {
        let mut runs = Vec::new();
        let mut page = None;
        loop {
            let (keys, next) = store.open(page).await?;
            runs.extend(keys.iter().filter_map(run_of_key).map(|id| ListedRun { id, content: Content::Id }));
            page = next;
            if page.is_none() {
                return Ok(Self::new(vec![List::read(runs, before)]));
            }
        }
    }

    /// The next run.
    pub async fn next(&mut self, store: &dyn Store) -> Result<Option<ListedRun>, Error> {
        loop {
            if self.lists.iter().any(List::is_unread) {
                let lists = stream::iter(std::mem::take(&mut self.lists)).map(|list| list.filled(store));
                self.lists = lists.buffered(PARALLEL).try_collect().await?;
            }
            let newest = self.lists.iter_mut().max_by(|a, b| a.newest().cmp(&b.newest()));
            match newest.and_then(|list| list.runs.pop_front()) {
                // A run whose status changes while the lists are read can have two entries.
                Some(run) if self.last.as_ref() == Some(&run.id) => {}
                Some(run) => {
                    self.last = Some(run.id.clone());
                    return Ok(Some(run));
                }
                None if self.older.is_empty() => return Ok(None),
                None => self.lists = std::mem::take(&mut self.older),
            }
        }
    }
}

impl List {
    /// Unread lists, of each of which `first` runs are read at the beginning.
    fn all(names: Vec<String>, before: Option<&RunId>, from: Option<&RunId>, first: usize) -> Vec<Self> {
        let (before, from, next) = (before.map(RunId::to_string), from.cloned(), first.min(READ));
        let list = |name| Self { name, before: before.clone(), from: from.clone(), runs: VecDeque::new(), next };
        names.into_iter().map(list).collect()
    }

    /// A list that was read completely.
    fn read(mut runs: Vec<ListedRun>, before: Option<&RunId>) -> Self {
        runs.retain(|run| before.is_none_or(|before| run.id < *before));
        runs.sort_by(|a, b| b.id.cmp(&a.id));
        Self { name: String::new(), before: None, from: None, runs: runs.into(), next: 0 }
    }

    fn is_unread(&self) -> bool {
        self.runs.is_empty() && self.next > 0
    }

    fn newest(&self) -> Option<&RunId> {
        self.runs.front().map(|run| &run.id)
    }

    /// The list with its next runs, if none is left.
    async fn filled(mut self, store: &dyn Store) -> Result<Self, Error> {
        if !self.is_unread() {
            return Ok(self);
        }
        let items = store.list(&self.name, self.before.as_deref(), true, self.next).await?;
        let mut is_last = items.len() < self.next;
        for item in &items {
            let run = ListedRun::of(item)?;
            if self.from.as_ref().is_some_and(|from| run.id < *from) {
                is_last = true;
                break;
            }
            self.runs.push_back(run);
        }
        self.next = if is_last { 0 } else { (self.next * 4).min(READ) };
        self.before = self.runs.back().map(|run| run.id.to_string());
        Ok(self)
    }
}

/// The records of listed runs, in the same order. Those that the lists did not contain are read.
pub async fn records(store: &dyn Store, listed: Vec<ListedRun>) -> Result<Vec<Run>, Error> {
    let mut found = Vec::with_capacity(listed.len());
    let is_read = |run: &ListedRun| matches!(run.content, Content::Record(_));
    let keys: Vec<_> = listed.iter().filter(|run| !is_read(run)).map(|run| run_key(&run.id)).collect();
    let mut read = Vec::new();
    for keys in keys.chunks(MOST_KEYS) {
        read.extend(store.get_all(keys).await?);
    }
    let mut read = read.into_iter();
    for run in listed {
        match run.content {
            Content::Record(run) => found.push(*run),
            Content::Id | Content::Entry { .. } => {
                if let Some(item) = read.next().flatten() {
                    found.push(RunRow::from_item(&item)?.run);
                }
            }
        }
    }
    Ok(found)
}
