//! What the refreshes of plans have found changed outside plangate. Every run counts, and each change is recorded once.
//!
//! All refreshes find a change again until an apply writes it into the state, so the workspace remembers it until then.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_base::display::truncate;
use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_plan::document::PlanDocument;
use plangate_policy_checks::providers;
use plangate_policy_checks::refreshed::{self, RefreshedChange};
use plangate_records::audit::EventKind;
use plangate_records::run::Run;
use plangate_records::run::drift::OutsideEdits;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::state_tracker::StateComparison;
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};
use plangate_secrets::RedactionPolicy;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::objects::{Objects, read_to_compare};
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::outside_changes_key;
use crate::table::rows::{read, write};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::state_origin::latest_applies;

/// The most changes of one plan that are compared. They fit into one item.
const MAX_CHANGES: usize = 2000;
const MAX_ADDRESSES: usize = 10;
const MAX_ADDRESS_CHARS: usize = 300;

/// A change that was recorded.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Recorded {
    /// The start of the digest of its value, if a plan has shown that.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    value: Option<String>,
    /// When the plan that found it was received.
    at: Timestamp,
    /// Whether it was recorded as one that may be nobody's change.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    unclear: bool,
}

/// The recorded changes of a workspace, by the start of the digest of address and attribute.
struct RecordedRow {
    changes: BTreeMap<String, Recorded>,
    version: u64,
}

impl RecordedRow {
    async fn load(store: &dyn Store, workspace: &WorkspaceId) -> Result<Self, Error> {
        let item = store.get(&outside_changes_key(workspace)).await?;
        let changes = item.as_ref().map(read).transpose()?.unwrap_or_default();
        Ok(Self { changes, version: item.map_or(0, |item| item.version) })
    }

    /// The write that stores `changes` instead, if they differ.
    fn replace(&self, workspace: &WorkspaceId, changes: &BTreeMap<String, Recorded>) -> Result<Option<Write>, Error> {
        if *changes == self.changes {
            return Ok(None);
        }
        let item = Item::new(outside_changes_key(workspace), write("the outside changes", changes)?);
        Ok(Some(Write::Put(Item { version: self.version, ..item })))
    }
}

/// The outside changes that the plan of `run` has found. `None` if its refresh says nothing about them.
pub(crate) async fn find(
    store: &dyn Store,
    objects: &dyn Objects,
    run: &Run,
    document: &PlanDocument<'_>,
    projection: Option<&RedactedPlan>,
    redactions: &RedactionPolicy,
) -> Result<Option<Vec<RefreshedChange>>, Error> {
    // Beside another tool, or during an apply, a difference can be the work of that apply.
    if matches!(run.compared, None | Some(StateComparison::Unclear)) || run.has_skipped_refresh() || run.unlocks() {
        return Ok(None);
    }
    if !refreshed::has_differences(document) {
        return Ok(Some(Vec::new()));
    }

    let (incomplete, last_full) = latest_applies(store, &ApplyHistory::load(store, &run.workspace).await?).await?;
    // Files that look in another account or region do not find what is still there.
    let targets = providers::targets(document, redactions, run.account());
    let has_moved = last_full.iter().flat_map(|applied| &applied.providers).any(|old| {
        targets
            .iter()
            .any(|new| new.provider == old.provider && (new.account != old.account || new.region != old.region))
    });
    if has_moved {
        return Ok(None);
    }

    let mut failed = Vec::new();
    for stored in
        incomplete.iter().filter(|one| one.status != Status::Applied).filter_map(|one| one.projection.as_ref())
    {
        failed.extend(read_to_compare(objects, &stored.object).await);
    }
    let failed = Vec::from_iter(failed.iter().filter_map(|bytes| RedactedPlanView::parse(bytes).ok()));
    let mut changes = match projection {
        Some(projection) => refreshed::find(document, projection, &failed, run.account()),
        None => refreshed::find(document, &RedactedPlan::from_plan(document, redactions), &failed, run.account()),
    };
    changes.sort_by_key(|change| (!change.is_undone, change.is_unclear));
    changes.truncate(MAX_CHANGES);
    Ok(Some(changes))
}

/// What the changes that a plan has found add to the transaction that records the plan.
#[derive(Debug, Default)]
pub(crate) struct Recording {
    pub(crate) write: Option<Write>,
    /// The event for the workspace's ledger, if a change is new.
    pub(crate) event: Option<EventKind>,
}

/// Records the changes that the plan of `run` has `found`, also in `run`.
pub(crate) async fn record(
    store: &dyn Store,
    run: &mut Run,
    found: Option<&[RefreshedChange]>,
) -> Result<Recording, Error> {
    let (Some(found), Some(plan)) = (found, &run.plan) else { return Ok(Recording::default()) };
    let row = RecordedRow::load(store, &run.workspace).await?;
    // What this refresh should have found and has not, somebody has changed back.
    let mut recorded = row.changes.clone();
    recorded.retain(|_, one| run.options.is_partial() || Some(one.at) > run.plan_ordered_at);

    let mut new = Vec::new();
    for change in found {
        let key = abbreviate(Digest::of(format!("{}\n{}", change.address, change.attribute).as_bytes()));
        let value = change.value.map(abbreviate);
        // Whether a value is shown depends on the plan, so a missing one equals any other.
        let is_same = |one: &&Recorded| {
            (one.value.is_none() || value.is_none() || one.value == value) && (change.is_unclear || !one.unclear)
        };
        let entry = match row.changes.get(&key).filter(is_same) {
            Some(known) => Recorded { value: value.or_else(|| known.value.clone()), ..known.clone() },
            None => {
                new.push(change);
                Recorded { value, at: plan.received_at, unclear: change.is_unclear }
            }
        };
        if recorded.len() < 2 * MAX_CHANGES {
            recorded.insert(key, entry);
        }
    }

    let unclear = new.iter().all(|change| change.is_unclear);
    let (resources, total) = addresses(new.iter().copied().filter(|change| change.is_unclear == unclear));
    let event =
        (total > 0).then(|| EventKind::ResourcesChangedOutside { run: run.id.clone(), resources, total, unclear });

    let (resources, total) = addresses(new.into_iter().filter(|change| !change.is_unclear && !change.is_ignored));
    let undone = found.iter().any(|change| change.is_undone);
    run.outside_edits =
        (total > 0 || undone).then(|| Box::new(OutsideEdits { resources, total, undone, other_files: false }));
    Ok(Recording { write: row.replace(&run.workspace, &recorded)?, event })
}

/// Forgets the changes that the apply of `run` has written into the state, so that the same edit is a new one next time.
pub(crate) async fn forget_applied(store: &dyn Store, run: &Run) -> Result<Option<Write>, Error> {
    if !run.was_fully_applied() || run.unlocks() {
        return Ok(None);
    }
    let Some(plan) = &run.plan else { return Ok(None) };
    let row = RecordedRow::load(store, &run.workspace).await?;
    let mut recorded = row.changes.clone();
    recorded.retain(|_, one| one.at > plan.received_at || plan.refresh_skipped);
    row.replace(&run.workspace, &recorded)
}

/// The first addresses of `changes`, and the number of all.
fn addresses<'c>(changes: impl Iterator<Item = &'c RefreshedChange>) -> (Vec<String>, u64) {
    let all: BTreeSet<&str> = changes.map(|change| change.address.as_str()).collect();
    (all.iter().take(MAX_ADDRESSES).map(|address| truncate(address, MAX_ADDRESS_CHARS)).collect(), all.len() as u64)
}

fn abbreviate(digest: Digest) -> String {
    digest.hex().chars().take(12).collect()
}
