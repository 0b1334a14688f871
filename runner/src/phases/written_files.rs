//! Hands the files that a plan writes to its apply: those below the configuration, and those in the temporary folders.
//!
//! Providers use the temporary folders too. Programs create their scratch files for the owner alone (`mkstemp`), so such an entry travels
//! only if the plan names it. A file with a credential never does.

use std::collections::BTreeSet;
use std::fs;
use std::io::Read as _;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};

use aho_corasick::AhoCorasick;
use plangate_bundle::{Area, FolderSnapshot, Written, restore_written, seal_written};
use plangate_records::failure::FailureReason;

use crate::cloud::Secret;
use crate::config::Config;
use crate::error::{Result, RunnerError, io};
use crate::folder::{Folder, system_temporary};
use crate::phase_context::PhaseContext;
use crate::phases::prepare::{Prepared, bundle_limits};

/// What the session tokens of AWS begin with. The engine fetches the task's own from ECS, so the runner does not know it.
const SESSION_TOKEN_START: &str = "IQoJb3JpZ2luX2Vj";

/// A shorter value of the environment is found in unrelated files by chance.
const SHORTEST_CREDENTIAL: usize = 12;

/// The most files and folders that a plan can hand to its apply.
const MOST_ENTRIES: usize = 100_000;

/// The most restored files that the log names.
const LOGGED: usize = 100;

fn folder_of(area: Area, config: &Config, folder: &Folder) -> Option<PathBuf> {
    match area {
        Area::Configuration => Some(folder.source()),
        Area::Tmpdir => Some(folder.tmpdir()),
        Area::SystemTemporary => system_temporary(config),
    }
}

/// All areas before a plan.
pub(super) struct Snapshots(Vec<FolderSnapshot>);

impl Snapshots {
    pub(super) fn take(config: &Config, folder: &Folder) -> Result<Self> {
        let mut snapshots = Vec::new();
        for area in Area::ALL {
            if let Some(path) = folder_of(area, config, folder) {
                snapshots.push(FolderSnapshot::take(area, &path)?);
            }
        }
        Ok(Self(snapshots))
    }

    /// The plan file with what was written since then. `document` is that of the plan.
    ///
    /// # Errors
    /// `plan-errored`: it is too much, or the plan names a temporary file with a credential.
    pub(super) fn seal(
        &self,
        context: &mut PhaseContext<'_>,
        prepared: &Prepared,
        plan: Vec<u8>,
        document: &[u8],
    ) -> Result<Vec<u8>> {
        let errored = |error| RunnerError::from(error).because(FailureReason::PlanErrored);
        let mut written = Vec::new();
        for snapshot in &self.0 {
            written.extend(snapshot.written().map_err(errored)?);
        }
        if written.len() > MOST_ENTRIES {
            let detail = format!(
                "the plan wrote more than {MOST_ENTRIES} files and directories, too many to carry over to the apply; pack them into an archive"
            );
            return Err(RunnerError::refused(detail));
        }
        let travelling = select(context, prepared, written, document)?;
        let limits = &context.config.limits;
        let left = limits.artifact_bytes.saturating_sub(plan.len() as u64);
        seal_written(plan, &travelling, left, &bundle_limits(limits)).map_err(errored)
    }
}

/// Leaves out the scratch files and the credentials of the temporary folders.
fn select(
    context: &mut PhaseContext<'_>,
    prepared: &Prepared,
    written: Vec<Written>,
    document: &[u8],
) -> Result<Vec<Written>> {
    if written.iter().all(|entry| entry.area == Area::Configuration) {
        return Ok(written);
    }
    let credentials = credential_search(context, prepared)?;
    let document = String::from_utf8_lossy(document);
    let is_named = |entry: &Written| document.contains(&*entry.disk.to_string_lossy());
    let mut travelling = Vec::new();
    let mut left_behind: BTreeSet<PathBuf> = BTreeSet::new();
    for entry in written {
        if entry.area == Area::Configuration {
            travelling.push(entry);
            continue;
        }
        if entry.disk.ancestors().any(|folder| left_behind.contains(folder)) {
            continue;
        }
        let shown = entry.area.shown(&entry.path);
        let reason = if is_private(&entry.disk)? && !is_named(&entry) {
            "only its owner can read it, and the plan does not refer to it"
        } else if entry.is_folder || !has_match(&entry, &credentials, context.config.limits.artifact_bytes)? {
            travelling.push(entry);
            continue;
        } else if is_named(&entry) {
            let detail = format!(
                "the plan wrote a credential to `{shown}`, and plangate does not carry credentials over to the apply: let \
                 the plan and the apply each read credentials from their own environment"
            );
            return Err(RunnerError::refused(detail));
        } else {
            "it contains a credential"
        };
        context.log.text(&format!("plangate: the plan wrote {shown}, but the apply will not have it: {reason}"));
        left_behind.insert(entry.disk);
    }
    Ok(travelling)
}

fn is_private(path: &Path) -> Result<bool> {
    Ok(fs::symlink_metadata(path).map_err(io("read the mode of a temporary file"))?.mode() & 0o044 == 0)
}

/// Finds each credential that the engine was given.
fn credential_search(context: &PhaseContext<'_>, prepared: &Prepared) -> Result<AhoCorasick> {
    let given = [prepared.credentials.all(), prepared.registry_tokens.clone()].concat();
    let mut texts = vec![SESSION_TOKEN_START];
    texts.extend(given.iter().map(Secret::expose));
    for name in ["AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_CONTAINER_AUTHORIZATION_TOKEN"] {
        texts.extend(context.invocation.credentials().get(name).map(String::as_str));
    }
    texts.retain(|text| text.len() >= SHORTEST_CREDENTIAL);
    AhoCorasick::new(texts)
        .map_err(|_| RunnerError::gate("there are too many credentials to search the plan's files for them"))
}

/// Searches the first `limit` bytes. A longer file is refused anyway.
fn has_match(file: &Written, search: &AhoCorasick, limit: u64) -> Result<bool> {
    let first = search.stream_find_iter(file.open()?.take(limit)).next();
    Ok(first.transpose().map_err(io("read a temporary file"))?.is_some())
}

/// Writes the files in `plan` again.
pub(super) fn restore(context: &mut PhaseContext<'_>, folder: &Folder, plan: &[u8]) -> Result<()> {
    let limits = &context.config.limits;
    let mut restored = Vec::new();
    for area in Area::ALL {
        let path = folder_of(area, context.config, folder);
        restored.extend(restore_written(plan, area, path.as_deref(), limits.artifact_bytes, &bundle_limits(limits))?);
    }
    for entry in &restored {
        folder.hand_over_entry(&entry.disk)?;
    }
    restored.retain(|entry| !entry.is_folder);
    for file in restored.iter().take(LOGGED) {
        let shown = file.area.shown(&file.path);
        context.log.text(&format!("plangate: restored {shown}, which was created during the plan"));
    }
    if restored.len() > LOGGED {
        context.log.text(&format!(
            "plangate: restored {} more files that were created during the plan",
            restored.len() - LOGGED
        ));
    }
    Ok(())
}
