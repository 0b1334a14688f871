//! The permission preflight: finds changes that the role of the apply is certain to lack an action for.
//!
//! The plan phase records the policies of the roles in the plan document, so this needs no network (`R30`).

mod later_plans;
mod needs;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use plangate_findings::{Detail, Finding, FindingRecord, MissingPermission, PermissionObstacle, Reason, code};
use plangate_plan::address::block_of_address;
use plangate_plan::document::{PlanDocument, RolePolicies, Row, WORKSPACE_ROLE};
use plangate_plan::provider_target::Setting;

use crate::access::{AllowedActions, StepBudget};
use crate::description::Description;
use crate::sentence::{Sentence, say};

pub use later_plans::plan_roles_to_check;
pub(crate) use needs::digest_lines;

/// Lists the roles whose policies the preflight needs: ARNs, [`WORKSPACE_ROLE`], and `None` if a change has an unknown role.
#[must_use]
pub fn roles_to_check<'d>(document: &'d PlanDocument<'_>) -> BTreeSet<Option<&'d str>> {
    let changes = document.planned().rows.iter().filter(|row| !needs::of_row(document, row).is_empty());
    changes.map(|row| role_of(document, row)).collect()
}

/// Whether a change needs a role whose policies are unknown. That is no finding.
#[must_use]
pub fn has_unchecked_role(document: &PlanDocument<'_>) -> bool {
    let roles = readable_roles(document);
    roles_to_check(document).into_iter().any(|name| name.is_none_or(|name| !roles.contains_key(name)))
}

fn readable_roles<'d>(document: &'d PlanDocument<'_>) -> BTreeMap<&'d str, Role> {
    let recorded = document.facts().apply_roles.iter();
    recorded.filter_map(|(name, role)| Some((name.as_str(), Role::new(name, role.as_ref()?)?))).collect()
}

fn role_of<'d>(document: &'d PlanDocument<'_>, row: &Row<'_>) -> Option<&'d str> {
    let aws = &document.facts().aws;
    let own = aws.of_blocks.get(&block_of_address(&row.address)).and_then(|key| aws.configured.get(key));
    // The plan does not name the provider of a removed block.
    let common = || {
        let mut roles = aws.configured.values().map(|(role, _)| role);
        let first = roles.next().unwrap_or(&Setting::Workspace);
        roles.all(|role| role == first).then_some(first)
    };

    match own.map(|(role, _)| role).or_else(common)? {
        Setting::Workspace => Some(WORKSPACE_ROLE),
        Setting::Known(arn) => Some(arn),
        Setting::Unknown => None,
    }
}

/// Adds `apply-may-fail` for each action that a change needs and its role lacks.
pub(crate) fn check(document: &PlanDocument<'_>, findings: &mut Vec<Finding>) {
    let roles = readable_roles(document);
    if roles.is_empty() {
        return;
    }
    later_plans::check(document, findings);

    let mut obstacles = BTreeMap::new();
    for row in &document.planned().rows {
        for need in needs::of_row(document, row) {
            let Some((name, role)) = role_of(document, row).and_then(|name| roles.get_key_value(name)) else {
                continue;
            };
            if let Some(obstacle) = obstacles.entry((name, need.clone())).or_insert_with(|| role.obstacle(&need)) {
                let actions = need.split('|').map(str::to_owned).collect();
                let missing = Detail::MissingPermission(MissingPermission { actions, obstacle: *obstacle });
                findings.push(Finding::about(Reason::ApplyMayFail, row.object()).with(missing));
            }
        }
    }
}

struct Role {
    policies: AllowedActions,
    boundary: Option<AllowedActions>,
    /// Whether plangate's templates made it, so that `ApplyPolicyArns` sets its policies.
    is_from_template: bool,
}

impl Role {
    fn new(name: &str, role: &RolePolicies) -> Option<Self> {
        let data_actions = needs::data_actions();
        let boundary = AllowedActions::parse(role.boundary.as_slice(), &data_actions)?;
        Some(Self {
            policies: AllowedActions::parse(&role.policies, &data_actions)?,
            boundary: role.boundary.is_some().then_some(boundary),
            is_from_template: name == WORKSPACE_ROLE || name.contains(":role/plangate/"),
        })
    }

    /// Returns why none of the alternatives of `need` can be called.
    fn obstacle(&self, need: &str) -> Option<PermissionObstacle> {
        let budget = StepBudget::new();
        let of_action = |action| {
            let is_outside =
                |boundary: &AllowedActions| boundary.denies(action, &budget) || !boundary.may_allow(action, &budget);
            if self.policies.denies(action, &budget) {
                Some(PermissionObstacle::Denied)
            } else if !self.policies.may_allow(action, &budget) {
                Some(if self.is_from_template {
                    PermissionObstacle::NotInApplyPolicies
                } else {
                    PermissionObstacle::NotInProviderRole
                })
            } else {
                self.boundary.as_ref().is_some_and(is_outside).then_some(PermissionObstacle::NotInBoundary)
            }
        };

        let obstacles: Vec<_> = need.split('|').map(of_action).collect::<Option<_>>()?;
        obstacles.first().copied().filter(|_| !budget.is_spent())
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
        Some(service) => format!("any write action of {}", code(service)),
        None => code(action),
    };
    let action = Vec::from_iter(actions.iter().map(name)).join(" or ");

    let text = say!(
        "missing-permission",
        "The apply role cannot call {action}, which {address} needs",
        action,
        address = code(finding.address.as_deref()?)
    );
    Some(Description::graded(text, []).with_remedy(Sentence::new("allow", &[&(obstacle as u8)], remedy)))
}
