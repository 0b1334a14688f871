//! The locks of the configuration's own backend. Its settings can be outside of the bundle, so the proposer notes them.

use plangate_plan::setup::BackendLocks;

use crate::content::tree::Tree;
use crate::{BundleError, Limits};

/// Every runner accepts any file in this folder, and no module can have this name.
const FILE: &str = ".terraform/modules/~locks.json";

pub(crate) fn write(tree: &mut Tree, locks: Option<&BackendLocks>, limits: &Limits) -> Result<(), BundleError> {
    let Some(locks) = locks else { return Ok(()) };
    tree.add(FILE, &serde_json::to_vec(locks).map_err(BundleError::damaged)?, limits)
}

/// A note that cannot be read names no lock.
pub(crate) fn read(tree: &Tree, limits: &Limits) -> Result<Option<BackendLocks>, BundleError> {
    let parse = |bytes: &[u8]| serde_json::from_slice(bytes).ok().filter(BackendLocks::is_valid).unwrap_or_default();
    Ok(tree.read(FILE, limits)?.map(|bytes| parse(&bytes)))
}
