//! Stores the provider packages that the engine has downloaded, so that later phases find them (`kept_packages.rs`).

use std::fs;
use std::path::PathBuf;
use std::time::Instant;

use rustix::fs::Mode;

use crate::cloud::{Cloud, LocalFile, Place};
use crate::error::{Result, RunnerError};
use crate::folder::{Folder, create_new};
use crate::phase_context::PhaseContext;
use crate::providers::Installed;
use crate::providers::kept_packages::{KeptPackages, PACKED_BYTES, label, package_key};
use crate::providers::package_archive::{OpenPackage, UNPACKED_BYTES};
use crate::stop::Stop;

/// The most files that are open at once.
const OPEN_FILES: usize = 200;

const NOT_KEPT: &str = "not cached for later runs";

/// Packages that the bucket of the workspace lacks.
pub(crate) struct NewPackages {
    packages: Vec<(Installed, OpenPackage)>,
    platform: String,
    /// How many bytes the bucket can take.
    room: u64,
    /// Where an archive is written before it is sent.
    scratch: PathBuf,
}

impl NewPackages {
    /// Opens the files of the `installed` packages. No provider has run yet, so none has replaced a file of another one.
    pub(crate) fn open(
        context: &mut PhaseContext<'_>,
        installed: Vec<Installed>,
        kept: &KeptPackages,
        platform: &str,
        folder: &Folder,
    ) -> Self {
        let room = kept.room.unwrap_or_default();
        let mut new = Self { packages: Vec::new(), platform: platform.to_owned(), room, scratch: folder.scratch() };
        if kept.room.is_none() {
            return new;
        }
        let mut files = 0;
        for installed in installed {
            let opened = if installed.bytes > UNPACKED_BYTES {
                Err(std::io::Error::other("the package is too large"))
            } else {
                OpenPackage::open(&installed.package.path)
            };
            match opened {
                // The next plan stores the others.
                Ok(package) if files + package.files() > OPEN_FILES => break,
                Ok(package) => {
                    files += package.files();
                    new.packages.push((installed, package));
                }
                Err(error) => {
                    let label = label(&installed.package.source, &installed.package.version);
                    context.log.text(&format!("{label}: {NOT_KEPT}: {error}"));
                }
            }
        }
        new
    }

    /// Does `work`, and stores the packages meanwhile.
    pub(crate) fn store_during<'p, T>(
        self,
        context: &mut PhaseContext<'p>,
        work: impl FnOnce(&mut PhaseContext<'p>) -> T,
    ) -> T {
        if self.packages.is_empty() {
            return work(context);
        }
        let (cloud, bucket, stop) = (context.cloud, &context.order.sealed.bucket, context.stop);
        let (done, lines) = std::thread::scope(|scope| {
            let storing = scope.spawn(move || self.store(cloud, bucket, stop));
            let done = work(context);
            (done, storing.join().unwrap_or_default())
        });
        for line in lines {
            context.log.text(&line);
        }
        done
    }

    /// Stores the packages one after the other, and gives the lines for the log.
    fn store(mut self, cloud: &dyn Cloud, bucket: &str, stop: &Stop) -> Vec<String> {
        let mut lines = Vec::new();
        for (installed, package) in std::mem::take(&mut self.packages) {
            let key = package_key(&self.platform, &installed.package.digest);
            let place = Place { bucket, key: &key };
            // A role that may not write may not read either. It is asked before anything is compressed.
            if lines.is_empty()
                && let Err(error) = cloud.open(place)
            {
                return vec![format!(
                    "plangate: providers are {NOT_KEPT}: {error}. If the workspace's stack is older than this release, run `plangate-install`"
                )];
            }
            let (label, began) = (label(&installed.package.source, &installed.package.version), Instant::now());
            let stored = self.store_one(cloud, place, package, stop);
            let _ = fs::remove_file(&self.scratch);
            lines.push(match stored {
                Ok(bytes) => {
                    self.room = self.room.saturating_sub(bytes);
                    format!("{label}: cached for later runs, {bytes} bytes in {} ms", began.elapsed().as_millis())
                }
                Err(error) => format!("{label}: {NOT_KEPT}: {error}"),
            });
            if stop.requested() {
                break;
            }
        }
        lines
    }

    fn store_one(&self, cloud: &dyn Cloud, place: Place<'_>, package: OpenPackage, stop: &Stop) -> Result<u64> {
        let file = create_new(&self.scratch, Mode::RUSR | Mode::WUSR)?;
        let (digest, bytes) = package
            .pack(file)
            .map_err(|error| RunnerError::gate(format!("the package cannot be compressed: {error}")))?;
        if bytes > self.room.min(PACKED_BYTES) {
            return Err(RunnerError::gate(format!(
                "the package ({bytes} bytes) does not fit into the provider cache in the workspace's bucket"
            )));
        }
        cloud.replace(place, LocalFile { path: &self.scratch, digest, bytes }, stop)?;
        Ok(bytes)
    }
}
