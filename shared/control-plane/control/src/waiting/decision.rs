//! What people who decide about a run are told of its workspace.

use plangate_base::time::Timestamp;
use plangate_overview::Waiting;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use crate::error::Error;
use crate::ports::store::Store;
use crate::table::rows::LockRow;
use crate::waiting::{apply_hours, freeze_state, queue};

/// The hours, the queue and the freeze, as far as they concern `run` in its present status.
pub async fn waiting(store: &dyn Store, run: &Run, now: Timestamp) -> Result<Waiting, Error> {
    let mut waiting = Waiting::default();
    if run.keeps_hours() && matches!(run.status, Status::AwaitingApproval | Status::Approved) {
        waiting.hours = apply_hours::view(store, &run.workspace, now).await?.map(|hours| hours.status());
    }
    if run.status == Status::AwaitingApproval && !run.awaits_merge() {
        let lock = LockRow::load(store, &run.workspace).await?;
        waiting.frozen = freeze_state::active_freeze(store, &lock).await?.is_some();
        waiting.queued = Some(queue::count(store, &lock.lock, None).await?.0);
    }
    Ok(waiting)
}
