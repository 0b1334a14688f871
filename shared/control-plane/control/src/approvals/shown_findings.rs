//! The findings that a decision records. `guard` stores them beside the run, so a decision needs no access to the judgement and its
//! values, and the digest is from before anybody has read it.

use std::collections::HashSet;

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_findings::FindingRecord;
use plangate_overview::{Finding, Judged, Judgement, explain};
use plangate_records::audit::{ShownFinding, ShownFindings};
use plangate_records::run::Run;

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::shown_findings_key;
use crate::table::rows;

/// For the findings of the plan, and again for the late ones. Both fit into an audit event even if quoting doubles them.
const MAX_ADDRESS_BYTES: usize = 32 * 1024;

/// `digest` is that of the stored bytes.
pub(crate) fn from_judgement(judgement: &Judgement, digest: Option<Digest>) -> ShownFindings {
    let findings = without_sentences(judgement.findings());
    ShownFindings { judgement: digest, severities: judgement.verdict.severities, findings }
}

/// For findings that no judgement has.
pub(crate) fn from_records(records: &[FindingRecord]) -> ShownFindings {
    let findings = without_sentences(&explain(records, &Judged::default()));
    ShownFindings { judgement: None, severities: findings.iter().map(|one| one.severity).collect(), findings }
}

fn without_sentences<'f>(findings: impl IntoIterator<Item = &'f Finding>) -> Vec<ShownFinding> {
    let mut bytes = 0;
    let convert = |finding: &Finding| {
        let mut seen = HashSet::new();
        let distinct = finding.subjects.iter().map(|one| one.address.clone()).filter(|one| seen.insert(one.clone()));
        let (addresses, omitted): (Vec<_>, Vec<_>) = distinct.partition(|address| {
            bytes += address.len();
            bytes <= MAX_ADDRESS_BYTES
        });
        let codes = finding.reasons.clone();
        let more_addresses = !omitted.is_empty() || finding.has_more_subjects;
        ShownFinding { severity: finding.severity, codes, addresses, more_addresses, late: false }
    };
    findings.into_iter().map(convert).collect()
}

pub(crate) fn put(run: &RunId, shown: &ShownFindings) -> Result<Write, Error> {
    Ok(Write::Put(Item::new(shown_findings_key(run), rows::write("the findings of a run", shown)?)))
}

/// Returns the stored findings with the late ones. Only a rejection can come with the newest of them `unseen`.
pub(crate) async fn load(store: &dyn Store, run: &Run, unseen: u64) -> Result<Option<ShownFindings>, Error> {
    let Some(item) = store.get(&shown_findings_key(&run.id)).await? else { return Ok(None) };
    let mut shown: ShownFindings = rows::read(&item)?;

    let late = (0..run.late_findings.unwrap_or(0)).zip(run.findings()).filter(|(place, _)| *place >= unseen);
    let late = from_records(&Vec::from_iter(late.map(|(_, record)| record.clone())));
    shown.severities = shown.severities.plus(late.severities);
    shown.findings.splice(..0, late.findings.into_iter().map(|finding| ShownFinding { late: true, ..finding }));
    shown.findings.sort_by_key(|finding| finding.severity.sort_key());
    Ok(Some(shown))
}
