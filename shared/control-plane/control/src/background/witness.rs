//! Witnesses: at intervals, the last events of all chains are written to the locked bucket, where nobody can change them
//! (`R52`).

use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_records::audit::ChainHead;
use plangate_records::audit::archive::witness_key;
use plangate_records::audit::witness::{WITNESS_LIMIT, Witness, WitnessedHead};
use serde::Serialize;

use crate::error::Error;
use crate::ports::objects::{Objects, PutOutcome};
use crate::ports::store::Store;
use crate::table::chain_index::changed_since;

/// How much earlier than the last witness a new one begins, in seconds, because the index lags and clocks differ.
const OVERLAP: u32 = 3600;
/// How much time the first witness covers, in seconds: a year.
const FIRST: u32 = 366 * 86_400;

/// The result of [`witness`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Witnessed {
    /// The number of the witness.
    pub seq: u64,
    /// How many chains it covers.
    pub heads: usize,
    /// Whether it was written now. Otherwise another process was faster.
    pub written: bool,
}

/// Writes the next witness: the last event of each chain that has changed since the previous one.
pub async fn witness(store: &dyn Store, objects: &dyn Objects, now: Timestamp) -> Result<Witnessed, Error> {
    let (before, since) = match last(objects).await? {
        0 => (None, now.minus_seconds(FIRST)),
        seq => {
            let bytes = objects.get(&witness_key(seq), None, WITNESS_LIMIT as u64).await?;
            let bytes = bytes.map(|object| object.bytes).unwrap_or_default();
            // An unreadable witness must not prevent the next one. `plangate audit verify` reports it.
            let at = Witness::parse(&bytes).map_or(now.minus_seconds(FIRST), |witness| witness.at);
            (Some(ChainHead { seq, digest: Digest::of(&bytes) }), at.minus_seconds(OVERLAP))
        }
    };
    let changed = changed_since(store, since, now).await?;
    let heads = changed.into_iter().map(|(chain, head)| WitnessedHead { chain, seq: head.seq, digest: head.digest });
    let witness = Witness::next(before.as_ref(), now, heads.collect());
    let outcome = objects.put_new(&witness_key(witness.seq), witness.to_bytes()?.into_bytes()).await?;
    let written = matches!(outcome, PutOutcome::Written { .. });
    Ok(Witnessed { seq: witness.seq, heads: witness.heads.len(), written })
}

/// The number of the last witness in a bucket, or 0. Witnesses are numbered without gaps, so this is a binary search.
pub(super) async fn last(objects: &dyn Objects) -> Result<u64, Error> {
    let (mut present, mut absent) = (0, 1);
    while objects.head(&witness_key(absent)).await?.is_some() {
        present = absent;
        absent *= 2;
    }
    while absent - present > 1 {
        let middle = present + (absent - present) / 2;
        if objects.head(&witness_key(middle)).await?.is_some() {
            present = middle;
        } else {
            absent = middle;
        }
    }
    Ok(present)
}
