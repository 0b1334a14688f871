//! What an approved run waits for before its apply.

use plangate_base::time::Timestamp;
use plangate_records::run::Run;

use crate::error::Error;
use crate::ports::store::Store;
use crate::table::rows::LockRow;
use crate::waiting::apply_check::awaits_check;
use crate::waiting::apply_hours::must_wait;

/// Whether the apply has to wait for its forge, a freeze, the hours or a check. The workspace's lock was read before.
pub(crate) async fn apply_must_wait(
    store: &dyn Store,
    lock: &LockRow,
    run: &Run,
    now: Timestamp,
) -> Result<bool, Error> {
    Ok(run.lacks_answer_of_forge(now)
        || must_wait(store, lock, run, now).await?
        || awaits_check(store, run, now).await?)
}
