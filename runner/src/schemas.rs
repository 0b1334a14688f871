//! The schemas of providers, recorded once and replayed to `show`, which otherwise hashes and starts each provider only to ask for them.
//!
//! A schema decides what is marked as sensitive, and the `show` of an apply checks what the code of the plan has reported. So only the
//! apply role stores a recording, and only in the workspace's own bucket.
//! The bucket's name comes from the runner's own role, because the control plane could put another one into the work
//! order.

pub(crate) mod excerpt;
pub(crate) mod recorder;
pub(crate) mod recording;
pub(crate) mod replay;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::fs;
use std::io::Read as _;

use plangate_base::types::Phase;
use plangate_records::protocol::identity::account_of_role;
use plangate_records::protocol::order::WorkOrder;

use crate::cloud::{Cloud, Place, overwrite};
use crate::engine::Engine;
use crate::error::{Result, RunnerError, io};
use crate::folder::Folder;
use crate::phase_context::PhaseContext;
use crate::providers::Package;
use crate::providers::kept_packages::label;
use crate::schemas::recording::Recording;

/// Recordings by the addresses of their providers.
pub(crate) type Recordings = BTreeMap<String, Recording>;

/// The schemas of the providers of a phase.
#[derive(Default)]
pub(crate) struct Schemas {
    /// What earlier applies have stored.
    pub(crate) stored: Recordings,
    /// The packages for which they have stored nothing usable, each with its key in the bucket.
    missing: Vec<(Package, String)>,
    /// What this apply has recorded.
    pub(crate) fresh: Recordings,
}

impl Schemas {
    /// Gets the recordings of verified packages. A provider without one is started as usual.
    pub(crate) fn fetch(context: &mut PhaseContext<'_>, packages: &[Package], platform: &str) -> Self {
        let mut schemas = Self::default();
        if !has_own_bucket(context.order) {
            return schemas;
        }
        for package in packages {
            let key = format!("schemas/{platform}/{}.zip", package.digest.hex());
            let place = Place { bucket: &context.order.sealed.bucket, key: &key };
            match download(context.cloud, place).map(|bytes| bytes.as_deref().and_then(Recording::parse)) {
                Ok(Some(recording)) => drop(schemas.stored.insert(package.source.clone(), recording)),
                Ok(None) => schemas.missing.push((package.clone(), key)),
                Err(error) => {
                    // A role that may not read may not write either, so nothing is recorded.
                    context.log.text(&format!("plangate: cannot read the recorded provider schemas: {error}"));
                    break;
                }
            }
        }
        schemas
    }

    /// Asks each provider without a recording for its schema. Only an apply calls this, before any other code of the bundle has run.
    pub(crate) fn record(&mut self, context: &mut PhaseContext<'_>, engine: &Engine, folder: &Folder) {
        let downloads = fs::canonicalize(folder.data()).unwrap_or_else(|_| folder.data());
        // What `init` has downloaded belongs to the engine's user, so the first provider could replace the program of the second.
        for (package, _) in self.missing.iter().filter(|(package, _)| !package.path.starts_with(&downloads)) {
            match recorder::record(package, engine, folder) {
                Ok(recording) => drop(self.fresh.insert(package.source.clone(), recording)),
                Err(error) => {
                    let label = label(&package.source, &package.version);
                    context.log.text(&not_recorded(&label, &error));
                }
            }
        }
    }

    /// Stores what this apply has recorded.
    pub(crate) fn store_fresh(&self, context: &mut PhaseContext<'_>, folder: &Folder) {
        for (package, key) in &self.missing {
            let Some(recording) = self.fresh.get(&package.source) else { continue };
            let place = Place { bucket: &context.order.sealed.bucket, key };
            let bytes = recording.to_bytes().map_err(RunnerError::gate);
            let stored = bytes.and_then(|bytes| overwrite(context.cloud, place, &bytes, &folder.scratch()));
            let label = label(&package.source, &package.version);
            context.log.text(&match stored {
                Ok(()) => format!("{label}: its schema is recorded for later runs"),
                Err(error) => not_recorded(&label, &error),
            });
        }
    }
}

/// Whether the order names the bucket of the workspace's stack. The control plane writes the order, so it could name a bucket that it can
/// write too. The role of the phase has been compared with the task's own.
fn has_own_bucket(order: &WorkOrder) -> bool {
    let role = match order.phase {
        Phase::Plan => &order.roles.plan,
        Phase::Apply => &order.roles.apply,
    };
    account_of_role(role)
        .is_some_and(|account| order.sealed.bucket == format!("plangate-{}-{account}", order.workspace))
}

/// The beginning of an object, as far as a recording can reach.
fn download(cloud: &dyn Cloud, place: Place<'_>) -> Result<Option<Vec<u8>>> {
    let Some(content) = cloud.open(place)? else { return Ok(None) };
    let mut bytes = Vec::new();
    content.take(recording::BYTES).read_to_end(&mut bytes).map_err(io("read a recorded schema"))?;
    Ok(Some(bytes))
}

fn not_recorded(label: &str, error: &impl std::fmt::Display) -> String {
    format!(
        "{label}: its schema is not recorded, which makes later runs slower but does not affect this apply: {error}"
    )
}
