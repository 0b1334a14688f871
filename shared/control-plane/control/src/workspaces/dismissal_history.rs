//! The dismissals of a workspace, for its page. The audit log has them too, but among the events of all its runs.

use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::audit::DismissalEffect;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::{dismissal_key, dismissals_key};
use crate::table::rows;

/// How many dismissals are read at once.
const PAGE: usize = 10;

/// One dismissal.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DismissalRecord {
    /// The run that it names.
    pub run: Option<RunId>,
    /// Otherwise the number of the pull request whose cancellation it names.
    pub pull_request: Option<u64>,
    /// The approver.
    pub by: Person,
    /// The time.
    pub at: Timestamp,
    /// The approver's words.
    pub reason: String,
    /// What it has ended.
    pub ended: DismissalEffect,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Stored {
    count: u64,
    /// The failed plan that was cleared last. Only the last run of a workspace is a problem, so older ones do not matter.
    failed_plan: Option<RunId>,
}

#[derive(Debug)]
pub(crate) struct DismissalHistory {
    stored: Stored,
    version: u64,
}

impl DismissalHistory {
    pub(crate) async fn load(store: &dyn Store, workspace: &WorkspaceId) -> Result<Self, Error> {
        Self::from_item(store.get(&dismissals_key(workspace)).await?.as_ref())
    }

    pub(crate) fn from_item(item: Option<&Item>) -> Result<Self, Error> {
        let stored = item.map(rows::read).transpose()?.unwrap_or_default();
        Ok(Self { stored, version: item.map_or(0, |item| item.version) })
    }

    pub(crate) fn has_cleared(&self, run: &RunId) -> bool {
        self.stored.failed_plan.as_ref() == Some(run)
    }

    pub(crate) fn append(mut self, workspace: &WorkspaceId, record: &DismissalRecord) -> Result<[Write; 2], Error> {
        self.stored.count += 1;
        if record.ended.failed_plan {
            self.stored.failed_plan.clone_from(&record.run);
        }

        let head = Item::new(dismissals_key(workspace), rows::write("the dismissals", &self.stored)?);
        let entry = Item::new(dismissal_key(workspace, self.stored.count), rows::write("a dismissal", record)?);
        Ok([Write::Put(Item { version: self.version, ..head }), Write::Put(entry)])
    }
}

/// The newest dismissals, or those up to the number `last`, newest first. Also returns how many are older.
pub async fn page(
    store: &dyn Store,
    workspace: &WorkspaceId,
    last: Option<u64>,
) -> Result<(Vec<DismissalRecord>, u64), Error> {
    let count = DismissalHistory::load(store, workspace).await?.stored.count;
    let last = last.map_or(count, |last| last.min(count));
    let keys: Vec<_> = (1..=last).rev().take(PAGE).map(|number| dismissal_key(workspace, number)).collect();
    if keys.is_empty() {
        return Ok((Vec::new(), 0));
    }

    let records = store.get_all(&keys).await?.iter().flatten().map(rows::read).collect::<Result<_, _>>()?;
    Ok((records, last - keys.len() as u64))
}
