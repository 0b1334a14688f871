//! Matches the `forbid` entries of a policy against all findings of a plan, also those that its record leaves out.

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::truncate;
use plangate_findings::{Certainty, FindingCode, FindingRecord, ForbidEffect, ForbidMatch};
use plangate_plan::document::Row;
use plangate_plan::restrictions::matches_address;
use plangate_policy::{ForbidEntry, ForbidMode, Policy, Selector};
use plangate_redacted_plan::RedactedPlan;

use crate::selection::Found;

const MAX_ADDRESS_CHARS: usize = 200;

const CALLER_GRANT: &str = "`aws_caller_identity` returns the plan role, which unreviewed code can use.";
const EDIT: &str = "Replace its `arn` with the ARN of the apply role or of your administrators.";
const EDIT_OF_EKS: &str = "In the EKS module, set `enable_cluster_creator_admin_permissions = false`, and list the apply role in \
    `access_entries` and `kms_key_administrators`.";
const EXCEPTION: &str = "If plans need the grant, list it in the policy's `plan_role_grants`.";

/// Returns one match for each entry that has any, the gravest first. Addresses are shown as `projection` shows them.
pub(super) fn matches(
    policy: &Policy,
    rows: &[Row<'_>],
    found: &[Found<'_>],
    projection: Option<&RedactedPlan>,
) -> Vec<ForbidMatch> {
    let of_entry = |entry: &ForbidEntry| {
        let mut places: BTreeMap<Certainty, BTreeSet<&str>> = BTreeMap::new();
        for row in rows.iter().filter(|row| entry.matches_change(row)) {
            places.entry(Certainty::Definite).or_default().insert(&row.address);
        }
        for finding in found {
            if let Some(certainty) = certainty(entry.selector(), finding, policy) {
                places.entry(certainty).or_default().extend(finding.address);
            }
        }

        let (certainty, addresses) = places.pop_first()?;
        let address = addresses.first().zip(projection).map(|(address, plan)| plan.addresses().displayed(address));
        Some(ForbidMatch {
            name: entry.name.clone(),
            // A block scalar of YAML has line breaks.
            message: Vec::from_iter(entry.message.split_whitespace()).join(" "),
            effect: effect(entry, certainty),
            certainty,
            address: address.map(|address| truncate(address, MAX_ADDRESS_CHARS)),
            resources: addresses.len() as u64,
        })
    };

    let mut matches = Vec::from_iter(policy.forbid.iter().filter_map(of_entry));
    matches.sort_by_key(|one| (one.effect, one.certainty));
    matches
}

/// The built-in rule against new grants to the ARN from `aws_caller_identity`, for those among `grants` that the policy does not list.
pub(super) fn of_caller_grants(
    policy: &Policy,
    grants: &[&Row<'_>],
    projection: Option<&RedactedPlan>,
) -> Option<ForbidMatch> {
    let is_listed = |row: &Row<'_>| policy.plan_role_grants.iter().any(|one| matches_address(one, &row.address));
    let rows = Vec::from_iter(grants.iter().filter(|row| !is_listed(row)));
    let first = &rows.first()?.address;
    let is_of_eks = rows.iter().any(|row| row.kind.starts_with("aws_eks_") && row.address.starts_with("module."));
    Some(ForbidMatch {
        name: FindingCode::PlanRoleGranted.code().to_owned(),
        message: [CALLER_GRANT, if is_of_eks { EDIT_OF_EKS } else { EDIT }, EXCEPTION].join(" "),
        effect: ForbidEffect::Forbidden,
        certainty: Certainty::Definite,
        address: projection.map(|plan| truncate(plan.addresses().displayed(first), MAX_ADDRESS_CHARS)),
        resources: rows.len() as u64,
    })
}

/// Matches findings that were added after the evaluation. Findings whose match depends on the plan are skipped.
pub fn recorded_matches(policy: &Policy, findings: &[FindingRecord]) -> Vec<ForbidMatch> {
    let found = findings.iter().map(Found::from_record);
    let found = found.filter(|one| !one.reason.is_described() || one.reason.is_about_objects() || one.has_users());
    matches(policy, &[], &Vec::from_iter(found), None)
}

fn certainty(selector: Selector<'_>, found: &Found<'_>, policy: &Policy) -> Option<Certainty> {
    if !selector.is_about_reasons() {
        let has_failed = found.reason == FindingCode::GuardrailError
            && !found.is_about_budget()
            && found.may_match(selector, policy);
        return has_failed.then_some(Certainty::RuleFailed);
    }
    if !found.may_match(selector, policy) {
        // A denial that names no resource may be about any.
        let anywhere = Selector { types: &[], addresses: &[], ..selector };
        return (found.address.is_none() && found.may_match(anywhere, policy)).then_some(Certainty::Open);
    }

    // A plan must not escape an entry by being too large for its rule.
    let has_failed = found.is_over_budget
        || matches!(
            found.reason,
            FindingCode::GuardrailError | FindingCode::CustomRuleError | FindingCode::ProjectionOverBudget
        );
    Some(match found.is_definite(selector) {
        true => Certainty::Definite,
        false if has_failed => Certainty::RuleFailed,
        false => Certainty::Open,
    })
}

fn effect(entry: &ForbidEntry, certainty: Certainty) -> ForbidEffect {
    match entry.mode {
        ForbidMode::Warn => ForbidEffect::Warning,
        ForbidMode::Enforce if certainty == Certainty::Open && !entry.strict => ForbidEffect::ManualApproval,
        ForbidMode::Enforce => ForbidEffect::Forbidden,
    }
}
