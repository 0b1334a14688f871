//! Which version and hashes each provider of a phase has (`R11`).
//!
//! The bundle's lock file pins what the configuration needs. The state can need more, for instance to destroy the last `random_id`. That
//! comes from the lock file of the last apply, which only the apply role can store. `init` gets both and drops the unused entries. It
//! starts no provider, so one that it adds is refused before it runs.
//!
//! The runner cannot look up what a state needs, because the state can be encrypted.

use std::fs;
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};

use plangate_bundle::{CheckedConfiguration, Dialect, LOCK_FILE_NAME, Limits, LockFile};
use plangate_plan::setup::ProviderVersion;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::APPLIED_LOCK_KEY;
use rustix::fs::Mode;

use crate::cloud::{Place, overwrite};
use crate::error::{Result, RunnerError, io};
use crate::folder::{Folder, create_new, read_plain};
use crate::phase_context::PhaseContext;
use crate::plan_file;

/// The member of a plan file with the entries that came from the last apply. So digest and signatures cover them.
const MEMBER: &str = "plangate/applied.lock.hcl";

/// The most bytes of a lock file.
const LIMIT: u64 = 16 * 1024 * 1024;

/// The providers that a phase may use.
pub(crate) struct PinnedProviders {
    /// The lock file that the engine reads.
    file: PathBuf,
    /// Its bytes in the bundle.
    original: Option<Vec<u8>>,
    bundled: LockFile,
    applied: LockFile,
    /// All candidates at first. After [`Self::settle`], those that the engine needs.
    lock: LockFile,
}

impl PinnedProviders {
    /// Reads the entries of the last apply. The engine will run in `directory`.
    pub(crate) fn read(
        context: &PhaseContext<'_>,
        configuration: &CheckedConfiguration,
        directory: &Path,
    ) -> Result<Self> {
        let file = directory.join(LOCK_FILE_NAME);
        let bundled = configuration.lock().cloned().unwrap_or_default();
        let original = match configuration.lock() {
            Some(_) => Some(fs::read(&file).map_err(io("read the lock file"))?),
            None => None,
        };
        let applied = match context.cloud.fetch(place(context), LIMIT)? {
            // A damaged file pins nothing. It must not stop the apply that replaces it.
            Some(stored) => LockFile::parse(&stored.bytes, &Limits::default()).unwrap_or_default(),
            None => LockFile::default(),
        };
        let is_open = |source: &str| bundled.entry(source).is_none() && !configuration.providers().contains(source);
        let further = applied.providers().iter().filter(|entry| is_open(&entry.source));
        let lock = bundled.providers().iter().chain(further).cloned().collect();
        Ok(Self { file, original, bundled, applied, lock })
    }

    /// The entries.
    pub(crate) const fn lock(&self) -> &LockFile {
        &self.lock
    }

    /// The entries that the bundle lacks.
    pub(crate) fn of_last_apply(&self) -> LockFile {
        self.lock.providers().iter().filter(|entry| self.bundled.entry(&entry.source).is_none()).cloned().collect()
    }

    /// Writes the entries for the engine. If they are those of the bundle, the file keeps its bytes, because a package can contain it.
    pub(crate) fn write(&self, folder: &Folder) -> Result<()> {
        let wanted =
            if self.lock == self.bundled { self.original.clone() } else { Some(self.lock.to_string().into_bytes()) };
        if self.content()? == wanted {
            return Ok(());
        }
        match fs::remove_file(&self.file) {
            Err(error) if error.kind() != ErrorKind::NotFound => return Err(io("replace the lock file")(error)),
            _ => {}
        }
        let Some(bytes) = wanted else { return Ok(()) };
        let mut file = create_new(&self.file, Mode::from_raw_mode(0o644))?;
        file.write_all(&bytes).map_err(io("write the lock file"))?;
        folder.hand_over_entry(&self.file)
    }

    /// Keeps the entries that `init` has kept, with their own hashes and none that it has added.
    ///
    /// # Errors
    /// `lock-file-invalid`, if it has chosen a provider or a version by itself.
    pub(crate) fn settle(
        &mut self,
        configuration: &CheckedConfiguration,
        dialect: Dialect,
        folder: &Folder,
    ) -> Result<()> {
        let selected = LockFile::parse(&self.content()?.unwrap_or_default(), &Limits::default())?;
        for provider in selected.providers() {
            if self.lock.entry(&provider.source).is_none_or(|entry| entry.version != provider.version) {
                return Err(not_pinned(&provider.source, configuration, dialect));
            }
        }
        let needed = self.lock.providers().iter().filter(|entry| selected.entry(&entry.source).is_some());
        self.lock = needed.cloned().collect();
        self.write(folder)
    }

    /// The present bytes of the file. In a bundle it can be a link to another of its files.
    fn content(&self) -> Result<Option<Vec<u8>>> {
        read_plain(&fs::canonicalize(&self.file).unwrap_or_else(|_| self.file.clone()), LIMIT)
    }

    /// The versions for the plan document. `of_bundle` are those of the bundle's lock file.
    pub(crate) fn versions(&self, of_bundle: &[ProviderVersion]) -> Vec<ProviderVersion> {
        let versions = self.lock.providers().iter().map(|entry| ProviderVersion {
            provider: entry.source.clone(),
            version: entry.version.clone(),
            committed: of_bundle.iter().any(|one| one.provider == entry.source && one.committed),
            applied: None,
        });
        versions.collect()
    }

    /// The plan file with the entries of the last apply.
    pub(crate) fn added_to(&self, plan: Vec<u8>) -> Result<Vec<u8>> {
        let entries = self.of_last_apply().to_string();
        if entries.is_empty() {
            return Ok(plan);
        }
        plan_file::with_member(plan, MEMBER, entries.as_bytes()).map_err(RunnerError::gate)
    }

    /// Checks that the plan had the same entries of the last apply. The plan file only confirms them, because a plan can forge it.
    pub(crate) fn check_plan_file(&self, plan: &[u8]) -> Result<()> {
        let planned = plan_file::member(plan, MEMBER, LIMIT).map_err(RunnerError::gate)?.unwrap_or_default();
        if planned == self.of_last_apply().to_string().into_bytes() {
            return Ok(());
        }
        Err(invalid(
            "the providers that only the state still needs differ between the plan and the record of the last apply: plan again".to_owned(),
        ))
    }

    /// Stores the entries for later plans. They cover whatever this apply can leave in the state.
    pub(crate) fn keep(&self, context: &PhaseContext<'_>, folder: &Folder) -> Result<()> {
        if self.lock == self.applied {
            return Ok(());
        }
        overwrite(context.cloud, place(context), self.lock.to_string().as_bytes(), &folder.scratch())
    }
}

fn place<'p>(context: &PhaseContext<'p>) -> Place<'p> {
    Place { bucket: &context.order.sealed.bucket, key: APPLIED_LOCK_KEY }
}

fn not_pinned(source: &str, configuration: &CheckedConfiguration, dialect: Dialect) -> RunnerError {
    if configuration.providers().contains(source) {
        let (program, command) = (dialect.program(), dialect.lock_command());
        return invalid(format!(
            "the lock file is missing the provider `{source}`: run `{program} init`, then `{command}`, and commit the file"
        ));
    }
    let name = source.rsplit('/').next().unwrap_or(source);
    invalid(format!(
        "the state needs the provider `{source}`, and no lock file pins it: keep `{name} = {{ source = \"{source}\" }}` in \
         `required_providers` until its last resource is gone"
    ))
}

fn invalid(detail: String) -> RunnerError {
    RunnerError::failed(FailureReason::LockFileInvalid, detail)
}
