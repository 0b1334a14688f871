//! The severities that depend on values which the redacted plan does not show. Only the severities leave this module.

use std::collections::{BTreeMap, BTreeSet};

use plangate_findings::{Detail, Finding, FindingCode, FindingRecord, Severity};
use plangate_plan::actions::Actions;
use plangate_plan::document::PlanDocument;
use plangate_plan::drift::{self, Drifted};
use plangate_redacted_plan::{Excerpts, RedactedPlan};
use plangate_secrets::{PlainCredential, RedactionPolicy};

use crate::access::StepBudget;
use crate::consequences::staying_drift;
use crate::harm;

/// What the hidden values of a plan say about its findings.
#[derive(Debug, Clone, Default)]
pub struct HiddenValues {
    guessed_credentials: BTreeSet<FindingRecord>,
    /// By displayed addresses.
    drift: BTreeMap<String, Severity>,
    /// Whether the drift is too large to compare, so that its severities can be too low.
    pub is_over_budget: bool,
}

impl HiddenValues {
    /// `findings` and `credentials` are those of `plan`, and `account` is the one in which it acts.
    pub(crate) fn new(
        plan: &PlanDocument<'_>,
        projection: &RedactedPlan,
        policy: &RedactionPolicy,
        findings: &[Finding],
        credentials: &[PlainCredential],
        account: Option<&str>,
    ) -> Self {
        let displayed = |address: &str| projection.addresses().displayed(address).to_owned();
        let mut values = Self { guessed_credentials: guessed_credentials(credentials, projection), ..Self::default() };

        if findings.iter().any(|finding| finding.reason == FindingCode::DriftPresent) {
            let excerpts = Excerpts::new(plan, policy, projection.secrets());
            let drift = StepBudget::run(|budget| harmful_drift(plan, &excerpts, account, budget));
            values.is_over_budget = drift.is_over_budget;
            for (address, severity) in drift.found {
                let known = values.drift.entry(displayed(address)).or_insert(severity);
                *known = severity.at_least(*known);
            }
        }
        values
    }

    /// Whether only a name suggests that the value behind a finding is a credential.
    pub fn is_guessed_credential(&self, record: &FindingRecord) -> bool {
        self.guessed_credentials.contains(record)
    }

    /// Adds such findings from another judgement of the same plan.
    pub fn add_guessed_credentials(&mut self, records: impl IntoIterator<Item = FindingRecord>) {
        self.guessed_credentials.extend(records);
    }

    /// Returns the severity of the drift that stays at `address`, by its omitted texts too.
    pub fn severity_of_drift(&self, address: &str) -> Option<Severity> {
        self.drift.get(address).copied()
    }
}

pub(crate) fn to_finding(PlainCredential { address, path, .. }: PlainCredential) -> Finding {
    Finding { detail: path.map(Detail::Attribute), ..Finding::at(FindingCode::CredentialInPlainText, address) }
}

/// Returns the record of a credential, at its displayed address.
pub(crate) fn to_record(credential: &PlainCredential, projection: &RedactedPlan) -> FindingRecord {
    let address = projection.addresses().displayed(&credential.address).to_owned();
    FindingRecord::with_whole_address(&to_finding(PlainCredential { address, ..credential.clone() }))
}

/// Returns the records that stand for no credential but those that only a name suggests.
pub(crate) fn guessed_credentials(all: &[PlainCredential], projection: &RedactedPlan) -> BTreeSet<FindingRecord> {
    let records = |is_guess: bool| -> BTreeSet<_> {
        all.iter().filter(|one| one.is_guess == is_guess).map(|one| to_record(one, projection)).collect()
    };
    &records(true) - &records(false)
}

fn harmful_drift<'p, 'd>(
    plan: &'p PlanDocument<'d>,
    excerpts: &Excerpts<'_, 'd>,
    account: Option<&str>,
    budget: &StepBudget,
) -> Vec<(&'p str, Severity)> {
    let changed = plan.planned().rows.iter().filter(|row| !row.actions.is_no_op());
    let changed = BTreeMap::from_iter(changed.map(|row| (row.object(), row)));
    let mut tables = harm::Tables::default();

    let updated = drift::of(plan).into_iter().filter(|one| one.row.actions == Actions::Update);
    let harmful = updated.filter_map(|Drifted { row, explained }| {
        let mut drift = excerpts.row(row, |name| !explained.contains(name));
        drift.attributes.retain(|one| !one.stays());
        let planned = changed.get(&row.object()).map(|row| excerpts.row(row, |_| true));
        let description = staying_drift::describe_one(&drift, planned.as_ref(), account, budget, tables.of(&row.kind))?;
        Some((row.address.as_ref(), description.severity()?))
    });
    harmful.collect()
}
