//! What the record of a run keeps of the guardrails' result.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_base::ids::DocumentId;
use plangate_base::schema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::finding::Finding;
use crate::finding_code::FindingCode;
use crate::forbid_match::ForbidMatch;
use crate::record::FindingRecord;
use crate::rule_warnings::RuleWarnings;

/// The most findings that the record of a run keeps. The record also has their total number.
pub const MAX_RECORDED_FINDINGS: usize = 100;
/// The most bytes of these findings, as JSON. Long or escaped names must not make the record too large.
const MAX_RECORDED_BYTES: usize = 64 * 1024;

/// The built-in policy checks that evaluated a run (`R33`).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.rule_set")]
pub struct RuleSetRecord {
    /// The name of the set of built-in checks.
    pub id: String,
    /// The version of the built-in checks.
    pub version: String,
    /// The digest of the built-in checks.
    pub digest: Digest,
}

/// The approvers that the policy requires for a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.required_approval")]
pub struct RequiredApproval {
    /// The group that the approvers must belong to. If absent, anyone who is allowed to approve counts.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub group: Option<DocumentId>,
    /// The number of people who must approve.
    #[schemars(range(min = 1, max = 20))]
    pub people: u8,
    /// The codes of the findings that require these approvers.
    #[schemars(with = "Vec<schema::FindingCode>")]
    pub reasons: Vec<String>,
}

/// The result of the policy checks (`R30`-`R33`).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
#[schemars(rename = "run.v1.guardrails")]
pub struct PolicyChecksRecord {
    /// The built-in checks that evaluated the plan.
    pub rule_set: RuleSetRecord,
    /// The digest of the policy, which is also the key under which the policy is stored.
    pub policy: Digest,
    /// The digest of the custom Rego rules, if the policy contains any.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub own_rules: Option<Digest>,
    /// The digest of the price file with which the cost was estimated.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub prices: Option<Digest>,
    /// Whether the policy checks allow the run to be auto-approved.
    pub eligible: bool,
    /// The first 100 findings.
    #[schemars(length(max = 100))]
    pub findings: Vec<FindingRecord>,
    /// The total number of findings, including those that `findings` omits.
    pub findings_total: u64,
    /// The entries of the policy's `forbid` that match the plan, with the most severe effect first.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = 50))]
    pub forbid: Vec<ForbidMatch>,
    /// The notes of the policy's custom `warn` rules.
    #[serde(skip_serializing_if = "RuleWarnings::is_empty", default)]
    pub rule_warnings: RuleWarnings,
}

/// An approval counts as having seen these, so findings about resources do not displace them.
const fn is_always_recorded(reason: FindingCode) -> bool {
    reason.is_broken_condition()
        || matches!(reason, FindingCode::DestroyRequested | FindingCode::Rollback | FindingCode::StoppedChange)
}

/// Returns the positions of `records`, those that a cut drops at the end. Later decisions ask whether a run has a reason, so the
/// first finding of each reason stays. One without an address counts apart, because it can match other entries of `forbid`.
fn by_priority(records: &[FindingRecord]) -> Vec<usize> {
    let mut seen = BTreeSet::new();
    let keys = records.iter().enumerate().map(|(position, record)| {
        let reason = record.to_real_finding().map(|finding| finding.reason);
        let has_address = record.address.is_some();
        let is_first = seen.insert((reason, has_address));
        (!is_first, if is_first { has_address } else { !reason.is_some_and(is_always_recorded) }, position)
    });
    BTreeSet::from_iter(keys).into_iter().map(|(.., position)| position).collect()
}

fn stored_bytes(record: &FindingRecord) -> usize {
    serde_json::to_string(record).map_or(0, |text| text.len())
}

impl PolicyChecksRecord {
    /// Whether `findings` have to be ordered by severity, because a cut drops the last ones. Half of a record is left for late
    /// findings, which are added without the plan that tells the severities.
    #[must_use]
    pub fn may_cut(findings: &[Finding]) -> bool {
        findings.len() > MAX_RECORDED_FINDINGS / 2
            || findings.iter().map(|finding| stored_bytes(&finding.into())).sum::<usize>() > MAX_RECORDED_BYTES
    }

    /// Whether the record has every finding, each with its whole address.
    pub fn is_complete(&self) -> bool {
        self.findings_total <= self.findings.len() as u64
            && !self.findings.iter().any(FindingRecord::has_shortened_address)
    }

    /// Records as many `findings` as fit, in their order. Only the checks are allowed to call this (`clippy.toml`).
    pub fn new(
        rule_set: RuleSetRecord,
        policy: Digest,
        own_rules: Option<Digest>,
        eligible: bool,
        findings: &[Finding],
        forbid: &[ForbidMatch],
    ) -> Self {
        let records = Vec::from_iter(findings.iter().map(FindingRecord::from));
        let mut bytes = 0;
        let fits = |(_, record): &(usize, FindingRecord)| {
            bytes += stored_bytes(record);
            bytes <= MAX_RECORDED_BYTES
        };
        let kept = by_priority(&records).into_iter().take(MAX_RECORDED_FINDINGS);
        let kept = kept.filter_map(|position| Some((position, records.get(position)?.clone())));
        let recorded = BTreeMap::from_iter(kept.take_while(fits));

        Self {
            rule_set,
            policy,
            own_rules,
            prices: None,
            eligible,
            findings: recorded.into_values().collect(),
            findings_total: findings.len() as u64,
            forbid: forbid.to_vec(),
            rule_warnings: RuleWarnings::default(),
        }
    }

    /// Returns the first entry of `forbid` because of which the plan cannot be applied.
    pub fn forbidden_by(&self) -> Option<&ForbidMatch> {
        self.forbid.iter().find(|one| one.is_blocking())
    }

    /// Adds a finding that arose after the evaluation. It comes first, because summaries show only the first findings of each reason.
    pub fn add_finding(&mut self, finding: &Finding) {
        self.add_record(FindingRecord::from(finding));
    }

    /// Adds what a later evaluation of the same plan has found besides. What it has not found again stays, because people have read it.
    pub fn add_evaluation(&mut self, later: &Self) {
        later.findings.iter().rev().for_each(|record| self.add_record(record.clone()));
        // A cut can hide the new ones.
        self.findings_total = self.findings_total.max(later.findings_total);
        self.eligible &= later.eligible;
        self.prices = later.prices.or(self.prices);
        self.forbid.retain(|old| later.forbid.iter().all(|new| new.name != old.name));
        self.forbid.splice(..0, later.forbid.iter().cloned());
    }

    fn add_record(&mut self, record: FindingRecord) {
        if self.findings.contains(&record) {
            return;
        }

        self.findings.insert(0, record);
        if let Some(displaced) = by_priority(&self.findings).get(MAX_RECORDED_FINDINGS) {
            self.findings.remove(*displaced);
        }
        self.findings_total += 1;
        self.eligible = false;
    }
}
