//! Which plan-only runs check an apply. The transaction that ends an applied run asks for the check, in an item beside the head of the run's
//! chain. `background/confirm.rs` proposes the runs. The record of the applied run never changes, so its view is made of these items.

use std::collections::BTreeMap;

use plangate_api::{ConfirmationView, RunView};
use plangate_base::ids::RunId;
use plangate_records::run::Run;
use plangate_records::run::confirmation::{Confirmation, ConfirmationResult};
use plangate_records::run::drift::DriftStatus;
use plangate_records::run::lifecycle::Status;

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::{OPEN_CONFIRMATIONS, confirmation_key, run_key};
use crate::table::rows::{RunRow, read, write};

/// The runs that check an apply, in the table.
#[derive(Debug)]
pub(crate) struct ConfirmationRow {
    pub(crate) confirmation: Confirmation,
    /// Whether a run may still have to be proposed.
    pub(crate) open: bool,
    applied: RunId,
    version: u64,
}

impl ConfirmationRow {
    /// The row of a run whose apply has just ended.
    pub(crate) fn fresh(applied: RunId) -> Self {
        Self { confirmation: Confirmation::default(), open: true, applied, version: 0 }
    }

    /// Reads the row of an applied run, if its apply has to be checked.
    pub(crate) async fn find(store: &dyn Store, applied: &RunId) -> Result<Option<Self>, Error> {
        let Some(item) = store.get(&confirmation_key(applied)).await? else { return Ok(None) };
        let (open, version) = (item.lists.is_some(), item.version);
        Ok(Some(Self { confirmation: read(&item)?, open, applied: applied.clone(), version }))
    }

    pub(crate) fn put(&self) -> Result<Write, Error> {
        let mut item = Item::new(confirmation_key(&self.applied), write("a confirmation", &self.confirmation)?);
        item.version = self.version;
        item.lists = self.open.then(|| (OPEN_CONFIRMATIONS.to_owned(), self.applied.to_string()));
        Ok(Write::Put(item))
    }
}

/// The applied runs for which a check may have to be proposed, oldest first.
pub(crate) async fn open(store: &dyn Store) -> Result<Vec<RunId>, Error> {
    let items = store.list(OPEN_CONFIRMATIONS, None, false, usize::MAX).await?;
    Ok(items.iter().filter_map(|item| item.lists.as_ref()?.1.parse().ok()).collect())
}

/// Adds to applied runs whether they are confirmed. There can be at most a hundred runs.
pub async fn add_to(store: &dyn Store, views: &mut [RunView]) -> Result<(), Error> {
    let needs = |view: &&mut RunView| view.run.status == Status::Applied && view.run.needs_confirmation();
    let views: Vec<&mut RunView> = views.iter_mut().filter(needs).collect();
    if views.is_empty() {
        return Ok(());
    }
    let keys: Vec<_> = views.iter().map(|view| confirmation_key(&view.run.id)).collect();
    let items = store.get_all(&keys).await?;
    let last = |item: &Option<Item>| -> Result<Option<RunId>, Error> {
        let confirmation: Option<Confirmation> = item.as_ref().map(read).transpose()?;
        Ok(confirmation.and_then(|mut confirmation| confirmation.runs.pop()))
    };
    let checks = items.iter().map(last).collect::<Result<Vec<_>, _>>()?;
    let keys: Vec<_> = checks.iter().flatten().map(run_key).collect();
    let records = if keys.is_empty() { Vec::new() } else { store.get_all(&keys).await? };
    let records = records.iter().flatten().map(|item| RunRow::from_item(item).map(|row| (row.run.id.clone(), row.run)));
    let records = records.collect::<Result<BTreeMap<RunId, Run>, _>>()?;
    for ((view, item), check) in views.into_iter().zip(items).zip(checks) {
        let check = check.and_then(|id| records.get(&id));
        view.confirmation = match (check, item) {
            (Some(check), _) => Some(view_of(&view.run, check)),
            (None, Some(item)) => {
                // A check that is no longer open without a run was impossible, because the bundle or the workspace is gone.
                let result =
                    if item.lists.is_some() { ConfirmationResult::Pending } else { ConfirmationResult::Failed };
                Some(ConfirmationView { result, run: None, counts: None, known_since: None })
            }
            (None, None) => None,
        };
    }
    Ok(())
}

fn view_of(applied: &Run, check: &Run) -> ConfirmationView {
    let result = ConfirmationResult::of(applied, check);
    let found = (result == ConfirmationResult::Changes).then_some(check);
    let known_since = found.and_then(|check| match &check.drift {
        Some(DriftStatus::Standing { first } | DriftStatus::Behind { first: Some(first), .. }) => Some(first.clone()),
        _ => None,
    });
    let counts = found.and_then(|check| check.projection.as_ref()).map(|projection| projection.counts);
    ConfirmationView { result, run: Some(check.id.clone()), counts, known_since }
}
