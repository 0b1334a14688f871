//! A task that was started before the order of its apply. Until it has verified and taken that order, it starts no program, reads no secret, and
//! writes no receipt. It only unpacks the providers that the apply will need.

use std::time::{Duration, Instant};

use plangate_base::types::Phase;
use plangate_bundle::{Dialect, this_platform, unpack_verified};
use plangate_records::protocol::ahead::{CLOSED, TAKEN, handover_key, heartbeat_key};
use plangate_records::protocol::keys::{order_key, signatures_key};
use plangate_records::protocol::order::{ORDER_LIMIT, WorkOrder};

use crate::cloud::{Cloud, Place, Protection, Put};
use crate::config::Config;
use crate::environment::{Ahead, Invocation};
use crate::error::{Result, RunnerError};
use crate::folder::Folder;
use crate::log::Log;
use crate::order::find;
use crate::phases::prepare::bundle_limits;
use crate::providers::kept_packages::fetch_early;
use crate::stop::Stop;

/// The pause between two looks for the order.
const PAUSE: Duration = Duration::from_millis(250);
/// Of so many looks, one is also for the handover.
const HANDOVER_EVERY: u32 = 4;
/// Of so many looks, one comes with a heartbeat.
const HEARTBEAT_EVERY: u32 = 40;

/// A task that waits.
#[derive(Clone, Copy)]
pub(super) struct Waiting<'w> {
    pub(super) config: &'w Config,
    pub(super) cloud: &'w dyn Cloud,
    pub(super) invocation: &'w Invocation,
    pub(super) stop: &'w Stop,
}

impl Waiting<'_> {
    /// Waits for the order, and unpacks providers into `early` meanwhile. Returns whether this task has taken the order.
    ///
    /// # Errors
    /// It is not known whether it has.
    pub(super) fn wait(self, ahead: &Ahead, early: Option<&Folder>, log: &mut Log) -> Result<bool> {
        log.text(&format!(
            "plangate: the apply task started early, and waits up to {} s for its signed work order",
            ahead.wait.as_secs()
        ));
        let handover = self.handover();
        std::thread::scope(|scope| {
            let fetching = early.map(|folder| scope.spawn(move || self.fetch_providers(folder)));
            let is_taken = match self.until_ordered(ahead) {
                Ok(()) => {
                    let put = self.cloud.claim(self.place(&handover), TAKEN).map_err(RunnerError::unusable)?;
                    matches!(put, Put::Written { .. })
                }
                Err(reason) => {
                    log.text(&format!("plangate: {reason}"));
                    // Without it, `authorize` would wait some seconds for this task.
                    let _ = self.cloud.put_new(self.place(&handover), CLOSED, Protection::Bucket);
                    false
                }
            };
            log.text(if is_taken {
                "plangate: received the work order"
            } else {
                "plangate: exiting without a work order"
            });
            if let Some(Ok(Err(error))) = fetching.map(|fetching| fetching.join()) {
                log.text(&format!("plangate: cannot prefetch the providers, so they are installed after the work order arrives: {error}"));
            }
            Ok(is_taken)
        })
    }

    /// Returns when the order is there with a good signature. Otherwise the error is the reason to stop waiting.
    fn until_ordered(self, ahead: &Ahead) -> Result<(), String> {
        let Invocation { workspace, run, .. } = self.invocation;
        let exists = |key: &str| matches!(self.cloud.fetch_unlisted(self.place(key), ORDER_LIMIT as u64), Ok(Some(_)));
        let until = Instant::now() + ahead.wait;
        for look in 0.. {
            if look % HANDOVER_EVERY == 0 && exists(&self.handover()) {
                return Err("this task is no longer needed".to_owned());
            }
            if look % HEARTBEAT_EVERY == 0 {
                // Without heartbeats, the sweeper could not dismiss this task.
                let key = heartbeat_key(workspace, run, look / HEARTBEAT_EVERY);
                self.cloud.put_new(self.place(&key), ahead.definition.as_bytes(), Protection::Bucket).map_err(
                    |error| {
                        format!("{error}. If the workspace's stack is older than this release, run `plangate-install`")
                    },
                )?;
            }
            if self.stop.requested() {
                return Err("the task was stopped".to_owned());
            }
            if exists(&signatures_key(workspace, run)) {
                // A bad signature is left to the task that follows, which reports it in a receipt.
                let found = find(self.cloud, self.config, self.invocation).and_then(|found| found.order);
                return found.map(drop).map_err(|error| error.to_string());
            }
            if Instant::now() >= until {
                break;
            }
            std::thread::sleep(PAUSE);
        }
        Err("no work order arrived in time".to_owned())
    }

    /// Unpacks the providers of the plan's lock file. The order of a plan has no signature, so the apply uses a package only if the approved lock
    /// file has its hash.
    fn fetch_providers(self, folder: &Folder) -> Result<()> {
        let Self { config, cloud, invocation, stop } = self;
        if config.provider_mirror.is_some() {
            return Ok(());
        }
        let fetch = |key: &str, limit: u64| {
            cloud.fetch(self.place(key), limit)?.ok_or_else(|| RunnerError::gate(format!("`{key}` does not exist")))
        };
        let order = fetch(&order_key(&invocation.workspace, &invocation.run, Phase::Plan), ORDER_LIMIT as u64)?;
        let order = WorkOrder::parse_untrusted(&order.bytes)?;
        if order.options.unlock.is_some() {
            return Ok(());
        }
        let archive = fetch(&order.bundle.key, config.limits.bundle_bytes)?.bytes;
        let limits = bundle_limits(&config.limits);
        let source = unpack_verified(archive.as_slice(), &order.bundle.digest, &folder.source(), &limits)?;
        match source.check_configuration(Dialect::from(order.engine.name))?.lock() {
            Some(lock) => fetch_early(cloud, &order.sealed.bucket, lock, &this_platform(), folder, stop),
            None => Ok(()),
        }
    }

    fn handover(self) -> String {
        handover_key(&self.invocation.workspace, &self.invocation.run)
    }

    fn place<'k>(&'k self, key: &'k str) -> Place<'k> {
        Place { bucket: &self.config.exchange_bucket, key }
    }
}
