//! The evidence in the folder of an export.
//!
//! Its pages follow from the events, the projections, the judgements and the selection in `evidence.json` alone. So the check draws the sample and makes the
//! pages again, and compares their bytes. Another release draws them differently, so of its evidence only the data is checked.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_findings::Severity;
use plangate_page::evidence::Facts;
use plangate_records::audit::Chain;
use plangate_records::audit::history::{Fault, Finding, Source};
use serde::{Deserialize, Serialize};

use super::chains::Chains;
use super::decisions::Decision;
use super::evidence_pages::{self, PAGES, RunEvidence};
use super::exception_rows::ExceptionRows;
use super::exceptions::{self, Exception};
use super::export_folder::ExportFolder;
use super::ledgers::Ledgers;
use super::{decisions, projections};
use crate::args::audit::Decisions;
use crate::error::CliError;
use crate::format::{count, inert, moment_utc};

/// The page that lists the runs.
pub(super) const INDEX: &str = "index.html";
const MANIFEST: &str = "evidence.json";

/// The content of `evidence.json`.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Manifest {
    /// The release that has written the pages. Another one may draw them differently.
    written_by: String,
    selection: Selection,
    /// The digests of the other JSON files, because not all of them follow from the events.
    files: BTreeMap<String, Digest>,
}

/// The digests of the JSON files of a folder, without the manifest.
fn digests(folder: &ExportFolder) -> Result<BTreeMap<String, Digest>, CliError> {
    let mut digests = BTreeMap::new();
    for file in folder.files()? {
        if file != MANIFEST
            && (file.ends_with(".json") || file.ends_with(".jsonl"))
            && let Some(bytes) = folder.read(&file)?
        {
            digests.insert(file, Digest::of(&bytes));
        }
    }
    Ok(digests)
}

/// The runs of the evidence.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(super) enum Selection {
    Runs(BTreeSet<RunId>),
    Sample(Sample),
}

/// A sample of the runs that were decided in a period, and began to apply.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Sample {
    pub(super) size: u32,
    pub(super) seed: String,
    pub(super) from: Option<Timestamp>,
    pub(super) to: Option<Timestamp>,
    pub(super) workspace: Option<String>,
}

/// What the evidence is about.
struct Contents<'d> {
    runs: BTreeSet<RunId>,
    /// How they were selected.
    facts: Facts,
    exceptions: Vec<Exception<'d>>,
}

impl<'d> Contents<'d> {
    /// The runs whose findings the index quotes.
    fn accepted(&self) -> impl Iterator<Item = &'d RunId> {
        self.exceptions.iter().filter_map(|exception| match exception {
            Exception::AcceptedFindings(run) => run.decision.workspace.as_ref().and(Some(&run.decision.run)),
            _ => None,
        })
    }
}

impl Selection {
    fn decisions(&self, chains: &mut Chains<'_>, ledgers: &Ledgers) -> Result<Vec<Decision>, CliError> {
        let workspace = if let Self::Sample(sample) = self { sample.workspace.as_deref() } else { None };
        decisions::read(chains, ledgers, workspace)
    }

    fn resolve<'d>(
        &self,
        chains: &mut Chains<'_>,
        ledgers: &Ledgers,
        decisions: &'d [Decision],
    ) -> Result<Contents<'d>, CliError> {
        let Sample { size, seed, from, to, workspace } = match self {
            Self::Runs(runs) => {
                let facts = vec![
                    ("selection".into(), "named by their ids".into()),
                    ("exceptions".into(), "of their workspaces, at any time".into()),
                ];
                let workspaces =
                    BTreeSet::from_iter(runs.iter().filter_map(|run| Some(ledgers.runs.get(run)?.as_str())));
                let always = Decisions { from: None, to: None, workspace: None };
                let exceptions = exceptions::find(chains, ledgers, decisions, &always, Some(&workspaces))?;
                return Ok(Contents { runs: runs.clone(), facts, exceptions });
            }
            Self::Sample(sample) => sample,
        };
        let wanted = Decisions { from: *from, to: *to, workspace: workspace.clone() };
        let applied =
            decisions.iter().filter(|one| wanted.contains(one.decided_at) && one.facts.apply_began_at.is_some());
        let mut population: Vec<RunId> = applied.map(|decision| decision.run.clone()).collect();
        // Any program can repeat this order.
        population.sort_by_cached_key(|run| Digest::of(format!("{seed} {run}").as_bytes()));
        let runs: BTreeSet<RunId> = population.iter().take(*size as usize).cloned().collect();
        let drawn = format!("{} of {} with an apply", runs.len(), count(population.len() as u64, "run"));
        let facts = [
            ("sample", Some(drawn)),
            ("seed", Some(seed.clone())),
            ("decided from", from.map(moment_utc)),
            ("decided until", to.map(moment_utc)),
            ("workspace", workspace.clone()),
        ];
        let exceptions =
            exceptions::find(chains, ledgers, decisions, &wanted, ledgers.select(workspace.as_deref())?.as_ref())?;
        Ok(Contents { runs, facts: evidence_pages::known(facts), exceptions })
    }
}

/// Adds the evidence to an export, and returns the number of its runs.
///
/// # Errors
/// The folder has evidence already, a run is unknown, or a projection or a judgement cannot be downloaded or has another digest.
pub(super) fn write(folder: &ExportFolder, selection: Selection) -> Result<usize, CliError> {
    if folder.path(MANIFEST).exists() {
        return Err(CliError::Usage(
            "the directory already contains evidence: pass a new directory, and reuse this export with --previous"
                .into(),
        ));
    }
    write_files(folder, selection)
}

/// Writes the pages of a folder's evidence again, and returns the number of its runs.
///
/// # Errors
/// The folder has no evidence, or that does not verify.
pub(super) fn rewrite(folder: &ExportFolder) -> Result<usize, CliError> {
    // The new manifest would vouch for a changed file.
    if let Some(finding) = check(folder)?.and_then(|checked| checked.findings.into_iter().next()) {
        let detail = "the evidence does not verify, so its pages are not replaced; see `plangate audit verify`";
        return Err(CliError::File { path: inert(&finding.chain), detail: detail.to_owned() });
    }
    write_files(folder, read_manifest(folder)?.ok_or_else(no_selection)?.selection)
}

/// The error for arguments that select no runs.
pub(super) fn no_selection() -> CliError {
    CliError::Usage("pass the IDs of the runs, or --sample and --seed".into())
}

fn read_manifest(folder: &ExportFolder) -> Result<Option<Manifest>, CliError> {
    Ok(folder.read(MANIFEST)?.and_then(|bytes| serde_json::from_slice(&bytes).ok()))
}

fn write_files(folder: &ExportFolder, selection: Selection) -> Result<usize, CliError> {
    let mut chains = Chains::open(folder)?;
    let ledgers = Ledgers::read(&mut chains)?;
    let decisions = selection.decisions(&mut chains, &ledgers)?;
    let contents = selection.resolve(&mut chains, &ledgers, &decisions)?;
    let mut wanted = Vec::new();
    for run in BTreeSet::from_iter(contents.runs.iter().chain(contents.accepted())) {
        let evidence = read_run(&mut chains, &ledgers, run)?;
        let projection = if contents.runs.contains(run) { evidence.projection() } else { None };
        wanted.extend(projection.into_iter().chain(evidence.judgement()).map(|stored| ((), stored)));
    }
    projections::read_each(
        folder,
        || projections::bucket_of_export(folder),
        &wanted,
        |(), stored, bytes| {
            let invalid = |detail| CliError::File { path: stored.key.clone(), detail };
            folder.write(&stored.key, &bytes.map_err(invalid)?)
        },
    )?;
    make_pages(&mut chains, &ledgers, &contents, |file, page| {
        folder.write(file, page.map_err(|detail| CliError::File { path: file.to_owned(), detail })?.as_bytes())
    })?;
    // Last, so that an interrupted command can be repeated.
    let manifest = Manifest { written_by: plangate_version::told().to_owned(), selection, files: digests(folder)? };
    let text = serde_json::to_string_pretty(&manifest).map_err(|error| CliError::Machine(error.to_string()))?;
    folder.write(MANIFEST, (text + "\n").as_bytes())?;
    Ok(contents.runs.len())
}

fn read_run<'a>(chains: &mut Chains<'_>, ledgers: &'a Ledgers, run: &'a RunId) -> Result<RunEvidence<'a>, CliError> {
    let unknown =
        || CliError::Usage(format!("the export has no run `{run}`: check the run ID with `plangate audit report`"));
    let workspace = ledgers.runs.get(run).ok_or_else(unknown)?;
    Ok(RunEvidence { run, workspace, ledgers, events: chains.events(&Chain::Run(run.clone()))? })
}

/// Gets the name and the text of a page, or the name and the fault of a projection or a judgement.
trait Visit: FnMut(&str, Result<String, String>) -> Result<(), CliError> {}
impl<F: FnMut(&str, Result<String, String>) -> Result<(), CliError>> Visit for F {}

fn make_pages(
    chains: &mut Chains<'_>,
    ledgers: &Ledgers,
    contents: &Contents<'_>,
    mut visit: impl Visit,
) -> Result<(), CliError> {
    let mut entries = Vec::new();
    for run in &contents.runs {
        let evidence = read_run(chains, ledgers, run)?;
        entries.push(evidence.entry());
        let judgement = read_judgement(chains.folder, &evidence, &mut visit)?;
        let (file, stored) = (evidence_pages::file_of(run), evidence.projection());
        let bytes = match &stored {
            Some(stored) => stored.check(chains.folder.read(&stored.key)?).map(Some),
            None => Ok(None),
        };
        match (bytes.and_then(|bytes| evidence.page(bytes.as_deref(), judgement.as_deref())), &stored) {
            (Err(why), Some(stored)) => visit(&stored.key, Err(why))?,
            (page, _) => visit(&file, page)?,
        }
    }

    let mut rows = ExceptionRows { ledgers, pages: &contents.runs, accepted: BTreeMap::new() };
    for run in contents.accepted() {
        let evidence = read_run(chains, ledgers, run)?;
        let judgement = read_judgement(chains.folder, &evidence, &mut visit)?;
        rows.accepted.insert(run, evidence.findings(judgement.as_deref(), Severity::High));
    }
    let summary = chains.folder.summary()?;
    let mut facts = contents.facts.clone();
    facts.push(("exported".into(), format!("{} from {}", moment_utc(summary.began_at), summary.archive_bucket)));
    visit(
        INDEX,
        Ok(evidence_pages::index(facts, rows.groups(&contents.exceptions), entries, !chains.broken.is_empty())),
    )
}

/// Returns the bytes of the run's judgement if they have the digest that its decision has recorded.
fn read_judgement(
    folder: &ExportFolder,
    run: &RunEvidence<'_>,
    visit: &mut impl Visit,
) -> Result<Option<Vec<u8>>, CliError> {
    let Some(stored) = run.judgement() else { return Ok(None) };
    match stored.check(folder.read(&stored.key)?) {
        Ok(bytes) => Ok(Some(bytes)),
        Err(why) => visit(&stored.key, Err(why)).map(|()| None),
    }
}

/// The result of [`check`].
#[derive(Default)]
pub(super) struct EvidenceCheck {
    pub(super) runs: u64,
    /// The release that the folder names, if that is not this one. Then the pages are unchecked. Anybody can edit that name.
    pub(super) other_release: Option<String>,
    pub(super) are_pages_checked: bool,
    pub(super) findings: Vec<Finding>,
}

impl EvidenceCheck {
    fn find(&mut self, file: &str, why: String) {
        if self.findings.iter().any(|finding| finding.chain == file) {
            return;
        }
        let fault = Fault::EvidenceInvalid { why };
        self.findings.push(Finding { chain: file.to_owned(), seq: 0, source: Source::Evidence, fault });
    }
}

/// Checks the evidence of an export. `None` if it has none.
pub(super) fn check(folder: &ExportFolder) -> Result<Option<EvidenceCheck>, CliError> {
    if ![MANIFEST, INDEX, PAGES].iter().any(|file| folder.path(file).exists()) {
        return Ok(None);
    }
    let mut checked = EvidenceCheck::default();
    match read_manifest(folder)? {
        None => checked.find(MANIFEST, "it is missing or unreadable".to_owned()),
        Some(manifest) => match compare(folder, &manifest, &mut checked) {
            // The selection names what the events lack.
            Err(CliError::Usage(why)) => checked.find(MANIFEST, why),
            compared => compared?,
        },
    }
    Ok(Some(checked))
}

fn compare(folder: &ExportFolder, manifest: &Manifest, checked: &mut EvidenceCheck) -> Result<(), CliError> {
    let mut chains = Chains::open(folder)?;
    let ledgers = Ledgers::read(&mut chains)?;
    let decisions = manifest.selection.decisions(&mut chains, &ledgers)?;
    let contents = manifest.selection.resolve(&mut chains, &ledgers, &decisions)?;
    checked.runs = contents.runs.len() as u64;
    checked.are_pages_checked = manifest.written_by == plangate_version::told();
    checked.other_release = (!checked.are_pages_checked).then(|| manifest.written_by.clone());
    make_pages(&mut chains, &ledgers, &contents, |file, page| {
        match (page, folder.read(file)?) {
            (Err(why), _) => checked.find(file, why),
            (Ok(_), None) => checked.find(file, "the page is missing".to_owned()),
            (Ok(page), Some(found)) if checked.are_pages_checked && page.as_bytes() != found => {
                checked.find(file, "the evidence page does not match the audit events".to_owned());
            }
            _ => {}
        }
        Ok(())
    })?;
    let found = digests(folder)?;
    for (file, digest) in &manifest.files {
        match found.get(file) {
            None => checked.find(file, "the file is missing".to_owned()),
            Some(other) if other != digest => {
                checked.find(file, format!("the file's digest differs from the digest in {MANIFEST}"))
            }
            Some(_) => {}
        }
    }
    let mut expected: BTreeSet<String> = contents.runs.iter().map(evidence_pages::file_of).collect();
    expected.extend([MANIFEST, INDEX].map(str::to_owned));
    // The manifest cannot vouch for a page: `found` has none.
    expected.extend(found.into_keys().filter(|file| manifest.files.contains_key(file)));
    for file in folder.files()?.difference(&expected) {
        checked.find(file, "the file was added".to_owned());
    }
    Ok(())
}
