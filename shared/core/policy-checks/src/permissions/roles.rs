//! The roles that a plan records, and what their policies allow.

use std::collections::BTreeMap;

use plangate_findings::PermissionObstacle;
use plangate_plan::address::block_of_address;
use plangate_plan::document::{PlanDocument, RolePolicies, Row, WORKSPACE_ROLE};
use plangate_plan::provider_target::Setting;

use super::needs;
use crate::access::{AllowedActions, StepBudget};

pub(super) fn readable_roles<'d>(document: &'d PlanDocument<'_>) -> BTreeMap<&'d str, Role> {
    let recorded = document.facts().apply_roles.iter();
    recorded.filter_map(|(name, role)| Some((name.as_str(), Role::new(name, role.as_ref()?)?))).collect()
}

pub(super) fn role_of<'d>(document: &'d PlanDocument<'_>, row: &Row<'_>) -> Option<&'d str> {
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

pub(super) struct Role {
    pub(super) policies: AllowedActions,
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
    pub(super) fn obstacle(&self, need: &str, budget: &StepBudget) -> Option<PermissionObstacle> {
        let budget = budget.another();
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
        if budget.is_spent() { None } else { obstacles.first().copied() }
    }
}
