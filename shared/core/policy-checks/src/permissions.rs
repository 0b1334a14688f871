//! The permission preflight: finds changes that the role of the apply is certain to lack an action for.
//!
//! The plan phase records the policies of the roles in the plan document, so this needs no network (`R30`).

mod later_plans;
mod later_reads;
mod needs;
mod roles;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use plangate_findings::{
    Detail, Finding, FindingCode, FindingRecord, MissingPermission, PermissionObstacle, Text, text,
};
use plangate_plan::document::PlanDocument;

use self::roles::{readable_roles, role_of};
use crate::access::StepBudget;
use crate::description::Description;
use crate::sentence::{Sentence, say};

pub(crate) use later_reads::LaterReads;
pub(crate) use needs::digest_lines;

/// Lists the roles whose policies the preflight needs: ARNs, `WORKSPACE_ROLE`, and `None` if a change has an unknown role.
pub fn roles_to_check<'d>(document: &'d PlanDocument<'_>) -> BTreeSet<Option<&'d str>> {
    let changes = document.planned().rows.iter().filter(|row| !needs::of_row(document, row).is_empty());
    changes.map(|row| role_of(document, row)).collect()
}

/// Lists the keys of the plan roles whose policies the checks of later plans need.
pub fn plan_roles_to_check(document: &PlanDocument<'_>) -> BTreeSet<String> {
    &later_plans::plan_roles_to_check(document) | &later_reads::plan_roles_to_check(document)
}

/// Whether a change needs a role whose policies are unknown. That is no finding.
pub fn has_unchecked_role(document: &PlanDocument<'_>) -> bool {
    let roles = readable_roles(document);
    roles_to_check(document).into_iter().any(|name| name.is_none_or(|name| !roles.contains_key(name)))
}

/// Adds `apply-may-fail` for each action that a change needs and its role lacks.
pub(crate) fn check(document: &PlanDocument<'_>, budget: &StepBudget, findings: &mut Vec<Finding>) {
    let roles = readable_roles(document);
    if roles.is_empty() {
        return;
    }
    later_plans::check(document, budget, findings);
    later_reads::check(document, budget, findings);

    let mut obstacles = BTreeMap::new();
    for row in &document.planned().rows {
        for need in needs::of_row(document, row) {
            let Some((name, role)) = role_of(document, row).and_then(|name| roles.get_key_value(name)) else {
                continue;
            };
            if let Some(obstacle) =
                obstacles.entry((name, need.clone())).or_insert_with(|| role.obstacle(&need, budget))
            {
                let actions = need.split('|').map(str::to_owned).collect();
                let missing = Detail::MissingPermission(MissingPermission { actions, obstacle: *obstacle });
                findings.push(Finding::about(FindingCode::ApplyMayFail, row.object()).with(missing));
            }
        }
    }
}

/// Describes a finding of the preflight. That needs no plan.
pub(crate) fn describe(finding: &FindingRecord) -> Option<Description> {
    let Detail::MissingPermission(MissingPermission { actions, obstacle }) = finding.detail()? else {
        return later_plans::describe(finding);
    };
    let remedy = match obstacle {
        PermissionObstacle::NotInApplyPolicies => {
            "Add a policy that allows it to the workspace's parameter `ApplyPolicyArns`"
        }
        PermissionObstacle::NotInProviderRole => "Allow it in a policy of the role that the provider assumes",
        PermissionObstacle::NotInBoundary => {
            "Allow it in the role's permissions boundary (parameter `PermissionsBoundaryArn`)"
        }
        PermissionObstacle::Denied => {
            "A policy of the role denies it on every resource; check those in `ApplyPolicyArns`"
        }
    };
    let name = |action: &String| match action.strip_suffix(":*") {
        Some(service) => text!("any write action of {service}", service = Text::name(service)),
        None => Text::name(action),
    };
    let action =
        actions.iter().map(name).reduce(|some, next| text!("{some} or {next}", some, next)).unwrap_or_default();

    let text = say!(
        "missing-permission",
        "The apply role cannot call {action}~, which {address} needs",
        action,
        address = Text::name(finding.address.as_deref()?)
    );
    Some(Description::graded(text, []).with_remedy(Sentence::new("allow", &[&(obstacle as u8)], remedy)))
}
