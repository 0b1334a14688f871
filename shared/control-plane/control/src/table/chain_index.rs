//! Which audit chains have new events: an index of their heads by day.

use std::collections::BTreeMap;

use plangate_base::time::Timestamp;
use plangate_records::audit::{Chain, ChainHead};

use crate::error::Error;
use crate::ports::store::{MOST_KEYS, Store, StoreError};
use crate::table::keys::{chain_head_key, chain_of_head, changed_chains_list};
use crate::table::rows;

/// How many heads are read at a time.
const PAGE: usize = 500;
/// One day, in seconds.
const DAY: u32 = 86_400;

/// The chains with an event since `since`, and the last event of each. The index may lag, so ask for more time than you need.
pub(crate) async fn changed_since(
    store: &dyn Store,
    since: Timestamp,
    now: Timestamp,
) -> Result<Vec<(Chain, ChainHead)>, Error> {
    let mut chains = BTreeMap::new();
    let mut at = since;
    // The clock of another process may be ahead.
    let end = changed_chains_list(now.plus_seconds(DAY));
    while changed_chains_list(at) <= end {
        let list = changed_chains_list(at);
        let mut after = if at == since { Some(since.to_string()) } else { None };
        loop {
            let page = store.list(&list, after.as_deref(), false, PAGE).await?;
            let more = page.len() == PAGE;
            for item in page {
                after = item.lists.map(|(_, position)| position).or(after);
                let corrupt = || StoreError::Corrupt(format!("{}/{}", item.key.pk, item.key.sk));
                let chain = chain_of_head(&item.key.pk).ok_or_else(corrupt)?;
                chains.insert(item.key.pk.clone(), chain);
            }
            if !more {
                break;
            }
        }
        at = at.plus_seconds(DAY);
    }
    let chains: Vec<Chain> = chains.into_values().collect();
    let mut found = Vec::new();
    for chains in chains.chunks(MOST_KEYS) {
        // The index names the chains; their heads are read consistently.
        let keys: Vec<_> = chains.iter().map(chain_head_key).collect();
        for (chain, item) in chains.iter().zip(store.get_all(&keys).await?) {
            if let Some(item) = item {
                found.push((chain.clone(), rows::read(&item)?));
            }
        }
    }
    Ok(found)
}
