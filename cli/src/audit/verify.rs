//! `plangate audit verify`: compares the audit table with its archive and witnesses, without the API (`R52`).

use std::collections::BTreeMap;
use std::path::Path;

use plangate_base::schema;
use plangate_base::schema::catalog::{Catalog, Side};
use plangate_records::audit::Chain;
use plangate_records::audit::history::{Report, Verifier};
use plangate_terminal::style::{Paint, Tone};
use schemars::JsonSchema;
use serde::Serialize;

use super::evidence_files::{self, EvidenceCheck};
use super::export::export_to;
use super::export_folder::ExportFolder;
use super::signed_approvals::{self, SignedRun};
use super::signed_receipts;
use crate::args::audit::{AuditVerify, LAG};
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert, moment};
use crate::output::console::Console;

/// How many signed runs people see. JSON has all.
const SHOWN: usize = 20;

/// The output of `plangate audit verify --json`. If the audit log cannot be read, the command prints an `error` instead.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "audit-report.v1", title = "A report on the audit")]
struct Output<'a> {
    #[serde(flatten)]
    report: &'a Report,
    /// The runs that were applied with signed approvals.
    #[schemars(with = "schema::Nullable<Vec<SignedRun>>", skip_serializing_if = "Option::is_none")]
    approvals: Option<&'a [SignedRun]>,
    /// The number of runner receipts that are signed by the IAM role of their phase (plan or apply).
    #[schemars(with = "schema::Nullable<schema::Count>", skip_serializing_if = "Option::is_none")]
    receipts: Option<u64>,
    /// The number of runs with an evidence page, if the directory contains evidence.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<schema::Count>")]
    evidence: Option<u64>,
    /// Whether the evidence pages were compared with the data. If it is `false`, they can say anything, even without `findings`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pages_checked: Option<bool>,
    /// The release that wrote the evidence, according to the directory, if it is not this one. Its pages are not checked.
    #[serde(skip_serializing_if = "Option::is_none")]
    written_by: Option<&'a str>,
}

/// What an export contains besides the events. `None` if it was made without it.
struct Signed {
    approvals: Option<Vec<SignedRun>>,
    receipts: Option<u64>,
    evidence: Option<EvidenceCheck>,
}

impl Signed {
    fn other_release(&self) -> Option<&str> {
        self.evidence.as_ref()?.other_release.as_deref()
    }
}

/// Verifies an export, or the stores themselves if the arguments name no folder.
///
/// # Errors
/// A store does not respond, or a file cannot be read. A mismatch is an exit code and not an error.
pub(crate) fn verify(console: &Console, args: &AuditVerify) -> Result<Exit, CliError> {
    let (report, signed) = match &args.folder {
        Some(path) => compare(&ExportFolder::open(path)?, args.lag, args.stores.previous.as_deref())?,
        None => {
            let temporary = tempfile::tempdir()
                .map_err(|error| CliError::Machine(format!("cannot create a temporary directory: {error}")))?;
            let folder = ExportFolder::create(&temporary.path().join("export"))?;
            export_to(&folder, &args.stores, console)?;
            compare(&folder, args.lag, None)?
        }
    };
    print(console, &report, &signed)
}

/// Verifies an export with the default settings.
pub(super) fn verify_folder(console: &Console, folder: &ExportFolder) -> Result<Exit, CliError> {
    let (report, signed) = compare(folder, LAG, None)?;
    print(console, &report, &signed)
}

fn print(console: &Console, report: &Report, signed: &Signed) -> Result<Exit, CliError> {
    if console.json {
        let Signed { approvals, receipts, evidence } = signed;
        console.out_json(&Output {
            report,
            approvals: approvals.as_deref(),
            receipts: *receipts,
            evidence: evidence.as_ref().map(|checked| checked.runs),
            pages_checked: evidence.as_ref().map(|checked| checked.are_pages_checked),
            written_by: signed.other_release(),
        })?;
    } else {
        console.out(&text(report, signed, console.paint))?;
    }
    if let Some(release) = signed.other_release() {
        console.note(&format!(
            "warning: the pages are unchecked, and could have been edited: `evidence.json` says that another release \
             wrote them (`{}`). To replace them with pages that are made from the data, run `plangate audit evidence \
             DIRECTORY` on a copy of the directory",
            inert(release)
        ));
    }
    Ok(if report.findings.is_empty() { Exit::Success } else { Exit::Error })
}

/// Compares the stores of an export. An event may take `lag` seconds to reach the archive. `previous` is an earlier export with lists of approvers that
/// this one may not have.
fn compare(folder: &ExportFolder, lag: u32, previous: Option<&Path>) -> Result<(Report, Signed), CliError> {
    let mut verifier = Verifier::new(folder.began()?, lag);
    for witness in folder.witnesses()? {
        let witness = witness?;
        verifier.witness(witness.seq, witness.later_versions, &witness.event);
    }
    if let Some(copies) = folder.witness_copies()? {
        verifier.witness_copies(copies)?;
    }
    let heads = folder.heads()?;
    let mut signing = BTreeMap::new();
    for chain in folder.chains()? {
        let head = heads.get(&chain.to_string()).map(String::as_str);
        let table = folder.table(&chain)?.inspect(|line| {
            if let (Chain::Run(run), Ok(line)) = (&chain, line) {
                signing.extend(signed_approvals::list_of(&line.event).map(|list| (run.clone(), list)));
            }
        });
        verifier.chain(&chain, table, folder.archive(&chain)?, head)?;
    }
    for stray in folder.strays()? {
        let stray = stray?;
        verifier.stray(stray.source.into(), &stray.key);
    }
    for record in folder.noticed()? {
        verifier.noticed(&record?.record);
    }
    let mut report = verifier.finish();
    let approvals = signed_approvals::check(folder, &signing, previous)?.map(|checked| {
        report.findings.extend(checked.findings);
        checked.runs
    });
    let receipts = signed_receipts::check(folder)?.map(|checked| {
        report.findings.extend(checked.findings);
        checked.signed
    });
    let evidence = evidence_files::check(folder)?.map(|mut checked| {
        report.findings.append(&mut checked.findings);
        checked
    });
    Ok((report, Signed { approvals, receipts, evidence }))
}

fn text(report: &Report, signed: &Signed, paint: Paint) -> String {
    let findings: String = report
        .findings
        .iter()
        .map(|finding| format!("{}\n", paint.tone(Tone::Bad, &inert(&finding.to_string()))))
        .collect();
    let chains = format!("{} in {}", count(report.events, "event"), count(report.chains, "chain"));
    let witnessed = report.witnessed_at.map_or_else(
        || "no checkpoint yet (plangate writes one every hour by default)".to_owned(),
        |at| format!("{}, the last one from {}", count(report.witnesses, "checkpoint"), moment(at)),
    );
    let copies = report.witness_copies.map(|number| format!(", {number} in another account")).unwrap_or_default();
    let pending = match report.pending {
        0 => String::new(),
        pending => format!("; {} still on the way to the archive", count(pending, "event")),
    };
    let verdict = if !report.findings.is_empty() {
        paint.tone(Tone::Bad, "mismatch found")
    } else if signed.other_release().is_some() {
        paint.tone(Tone::Wait, "data verified, pages unchecked")
    } else {
        paint.tone(Tone::Good, "verified")
    };
    let approvals = signed.approvals.as_deref();
    let approvals = approvals.map_or("signed approvals: not in this export\n".to_owned(), signed_runs);
    let receipts = match signed.receipts {
        None => "signed receipts: not in this export\n".to_owned(),
        Some(0) => String::new(),
        Some(number) => {
            format!("{}, each signed by the IAM role that ran the plan or apply\n", count(number, "receipt"))
        }
    };
    let evidence = signed
        .evidence
        .as_ref()
        .map_or(String::new(), |checked| format!("evidence of {}, ", count(checked.runs, "run")));
    format!("{findings}{approvals}{receipts}{evidence}{chains}, {witnessed}{copies}: {verdict}{pending}\n")
}

/// The last runs that were applied with signed approvals, one on each line.
fn signed_runs(runs: &[SignedRun]) -> String {
    let shown = runs.get(runs.len().saturating_sub(SHOWN)..).unwrap_or_default();
    let lines = shown.iter().map(|SignedRun { run, signed_by, .. }| {
        let people: Vec<String> = signed_by.iter().map(|by| format!("{} with {}", by.person, by.key)).collect();
        format!("{run} was applied with the signature of {}\n", people.join(", of "))
    });
    let more = (runs.len() - shown.len()) as u64;
    let more = if more > 0 {
        format!("{} not shown. Use --json to list all.\n", count(more, "signed run"))
    } else {
        String::new()
    };
    lines.collect::<String>() + &more
}

/// Adds the schemas of the report, and of the export that it is about.
pub(crate) fn add_schemas(catalog: &mut Catalog) {
    catalog.add::<Output<'_>>(Side::Output);
    super::export_folder::add_schemas(catalog);
}
