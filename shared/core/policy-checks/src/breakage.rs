//! Says what will break, from the needs and the constraints in the catalog.
//!
//! ```text
//! plan ── redaction, references, public predictions ── Workspace ──┬── constraints ──┬── a finding with ids and addresses
//!                                                                  ├── needs ────────┤
//!                                                                  └── inline rules ─┘   sentences: the catalog and the redacted plan
//! ```
//!
//! Nothing here sees a redacted value, so no finding can reveal one. Whatever is not known leads to no finding: the other checks
//! report such values. Only a lock-out has no other check.

pub(crate) mod clauses;
mod constraints;
mod inline_rules;
mod needs;
mod record;
mod sentences;

use plangate_findings::{Finding, FindingCode};
use plangate_policy::{AccessWidening, Policy};

use crate::access::StepBudget;
use crate::workspace::Workspace;

pub(crate) use sentences::describe;

pub(crate) fn check(workspace: &Workspace<'_, '_>, policy: &Policy, budget: &StepBudget, findings: &mut Vec<Finding>) {
    let document = workspace.document;
    let mut found = constraints::check(workspace, budget);
    found.extend(inline_rules::check(workspace));
    // What a partial plan leaves out may meet any need.
    if policy.deny_harm && !document.is_partial() && !document.leaves_out_resources() {
        found.extend(needs::check(workspace, budget));
    }

    findings.extend(found.into_iter().filter(|finding| match finding.reason {
        FindingCode::SettingInvalid => true,
        FindingCode::FirewallWeakened | FindingCode::MadePublic => policy.access_widening == AccessWidening::Deny,
        _ => policy.deny_harm,
    }));
}

/// Whether a need or a constraint reads an attribute, so that it is worth a prediction.
pub(crate) fn reads(kind: &str, attribute: &str) -> bool {
    plangate_catalog::find(kind).is_some_and(|entry| {
        let of_constraints = entry.constraints.iter().flat_map(|one| one.attributes());
        of_constraints.chain(entry.needs.iter().flat_map(|one| one.attributes())).any(|name| name == attribute)
    })
}
