//! Keeps a guess from lowering a severity. A review redacts values that only may be secrets: those that might be computed from one,
//! if files are missing, and the outputs of other states and plans. The plan is judged once more with these values, and only the codes,
//! places and severities of that result are kept. Known secrets are redacted both times.

use plangate_base::hashing::HashMap;
use plangate_findings::{Detail, FindingRecord, ForbidMatch, filter_path};
use plangate_overview::{Judged, KnownSeverity, explain_all};
use plangate_plan::address::block_of_address;
use plangate_plan::path::is_name;
use plangate_policy_checks::Assessment;
use plangate_redacted_plan::RedactedPlanView;

use crate::overwrites::PlanObjects;

/// What the plan has without the guess, at the addresses that the review displays.
pub(crate) struct UnguessedResult {
    pub(crate) records: Vec<FindingRecord>,
    /// Those of the records that are guessed from a name. `severities` raises one that also stands for a certain credential.
    pub(crate) guessed_credentials: Vec<FindingRecord>,
    pub(crate) severities: Vec<KnownSeverity>,
    pub(crate) forbid: Vec<ForbidMatch>,
    pub(crate) objects: PlanObjects,
}

impl UnguessedResult {
    /// `assessment` is about `unguessed`. `displayed` is the same plan with the guess.
    pub(crate) fn new(
        assessment: &Assessment,
        objects: PlanObjects,
        unguessed: &RedactedPlanView<'_>,
        displayed: &RedactedPlanView<'_>,
    ) -> Self {
        let records = assessment.records();
        // The guess can redact instance keys, and keys in a path. Both plans list the same resources.
        let resources = unguessed.resources.iter().zip(&displayed.resources);
        let addresses: HashMap<_, _> = resources.map(|(one, shown)| (one.address.as_ref(), &shown.address)).collect();
        let address =
            |address: &str| addresses.get(address).map_or_else(|| block_of_address(address), ToString::to_string);
        let is_safe = |detail: &str| is_name(detail) || detail == Detail::UnknownName.to_path();
        let path = |path: &Option<String>| filter_path(path.as_deref(), is_safe);

        // Any other finding about the whole plan depends on no value, and a key in another address may be what the guess redacts.
        let placed = |record: &FindingRecord| {
            if record.detail() == Some(Detail::OverBudget) {
                return Some(record.clone());
            }
            let own = record.address.as_deref().filter(|own| addresses.contains_key(own) || !own.contains('['))?;
            Some(FindingRecord { reason: record.reason.clone(), address: Some(address(own)), path: path(&record.path) })
        };
        let guessed = records.iter().filter(|one| assessment.hidden.is_guessed_credential(one));
        let guessed_credentials = guessed.filter_map(placed).collect();

        let mut severities = Vec::new();
        for finding in explain_all(&records, &Judged { change: Some(unguessed), assessment }) {
            severities.extend(finding.subjects.iter().map(|subject| KnownSeverity {
                address: address(&subject.address),
                path: path(&subject.path),
                severity: (!finding.is_vague).then_some(finding.severity),
                is_over_budget: finding.is_over_budget,
                is_breakage: finding.is_breakage(),
            }));
        }

        let forbid = assessment
            .forbid
            .iter()
            .map(|one| ForbidMatch { address: one.address.as_deref().map(address), ..one.clone() });
        Self {
            records: records.iter().filter_map(placed).collect(),
            guessed_credentials,
            severities,
            objects,
            forbid: forbid.collect(),
        }
    }
}
