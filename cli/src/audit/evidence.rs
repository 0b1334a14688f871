//! `plangate audit evidence`: an export with a page for each named or drawn run (`R52`).

use super::evidence_files::{self, Sample, Selection};
use super::export::{archive_bucket, export_to_keep};
use super::export_folder::ExportFolder;
use super::{decisions, verify};
use crate::args::audit::{AuditEvidence, Decisions};
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;

/// Exports the stores unless the folder is an export already, adds the evidence, and verifies all of it. Without a selection, it
/// replaces the pages of the evidence in the folder.
///
/// # Errors
/// A store does not respond or refuses, a file cannot be written, or a run is unknown. A mismatch is an exit code and not an error.
pub(crate) fn evidence(console: &Console, args: &AuditEvidence) -> Result<Exit, CliError> {
    decisions::check_period(&args.decisions)?;
    let Decisions { from, to, workspace } = args.decisions.clone();
    let selection = match args.sample.zip(args.seed.clone()) {
        Some((size, seed)) => Some(Selection::Sample(Sample { size, seed, from, to, workspace })),
        None if !args.runs.is_empty() => Some(Selection::Runs(args.runs.iter().cloned().collect())),
        None if args.folder.exists() && from.or(to).is_none() && workspace.is_none() => None,
        None => return Err(evidence_files::no_selection()),
    };
    let folder = if args.folder.exists() {
        if !args.folder.join("export.json").exists() {
            let name = inert(&args.folder.to_string_lossy());
            return Err(CliError::Usage(format!(
                "`{name}` exists but is not a complete audit export: pass a directory that does not exist yet"
            )));
        }
        ExportFolder::open(&args.folder)?
    } else {
        // Without its name, an empty folder would be left.
        archive_bucket(args.stores.archive.as_deref())?;
        let folder = ExportFolder::create(&args.folder)?;
        export_to_keep(&folder, &args.stores, console)?;
        folder
    };
    let runs = match selection {
        Some(selection) => evidence_files::write(&folder, selection)?,
        None => evidence_files::rewrite(&folder)?,
    };
    if runs == 0 {
        console.note("warning: the sample is empty, because no apply matches; check --from, --to and --workspace");
    }
    console.note(&format!("open {}", inert(&folder.path(evidence_files::INDEX).to_string_lossy())));
    verify::verify_folder(console, &folder)
}
