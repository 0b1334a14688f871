//! Reads the policies of the roles that the apply and later plans will use, for the permission preflight. No failure here fails the plan.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use plangate_base::types::Phase;
use plangate_plan::document::{PLAN_ROLE_PREFIX, PlanDocument, RolePolicies, WORKSPACE_ROLE};
use plangate_plan::provider_target::account_of;
use plangate_policy_checks::permissions::{plan_roles_to_check, roles_to_check};
use plangate_records::protocol::order::WorkOrder;

use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;

/// For all roles together. A VPC without a route to IAM must not hold up a plan for long.
const TIME_LIMIT: Duration = Duration::from_secs(20);

/// Returns the policies of each role that a change of `plan` needs, or `None` for a role that cannot be read.
pub(super) fn read_roles(
    context: &mut PhaseContext<'_>,
    plan: &PlanDocument<'_>,
) -> BTreeMap<String, Option<RolePolicies>> {
    let order = context.order;
    let started = Instant::now();

    let mut roles = BTreeMap::new();
    let plan_roles = plan_roles_to_check(plan);
    for name in roles_to_check(plan).into_iter().chain(plan_roles.iter().map(|name| Some(name.as_str()))) {
        let Some(name) = name else {
            context.log.text("plangate: permissions not checked for resources whose provider has an unknown role");
            continue;
        };
        let arn = role_arn(order, name);
        let policies = read(context, arn, TIME_LIMIT.saturating_sub(started.elapsed()));
        context.log.text(&match &policies {
            Ok(_) => format!("plangate: read the permissions of {arn}"),
            Err(error) => format!("plangate: permissions not checked for {arn}: {error}"),
        });
        roles.insert(name.to_owned(), policies.ok());
    }
    roles
}

/// The role behind a key of the section.
fn role_arn<'o>(order: &'o WorkOrder, key: &'o str) -> &'o str {
    let (phase, name) = key.strip_prefix(PLAN_ROLE_PREFIX).map_or((Phase::Apply, key), |name| (Phase::Plan, name));
    if name == WORKSPACE_ROLE {
        let own = if phase == Phase::Plan { &order.roles.plan } else { &order.roles.apply };
        return order.estate.as_ref().map_or(own, |estate| estate.role(phase));
    }
    let mapped = order.aws_roles.iter().find(|entry| entry.assumed(Phase::Apply) == Some(name));
    mapped.and_then(|entry| entry.assumed(phase)).unwrap_or(name)
}

/// IAM answers only about the caller's own account.
fn read(context: &PhaseContext<'_>, role: &str, timeout: Duration) -> Result<RolePolicies> {
    let (order, cloud) = (context.order, context.cloud);
    let is_in_account = |other: &&str| account_of(other) == account_of(role);
    if timeout.is_zero() {
        return Err(RunnerError::gate("reading the policies of the other roles used up the time limit"));
    }

    let as_task = match is_in_account(&order.roles.plan.as_str()) {
        true => cloud.role_policies(role, None, timeout),
        false => Err(RunnerError::gate("the workspace has no plan role in this role's AWS account")),
    };
    match order.aws_profiles().into_values().flatten().find(is_in_account) {
        Some(plan_role) if as_task.is_err() => {
            let session = cloud.assume(plan_role, order.workspace.as_str(), order.run.as_str())?;
            cloud.role_policies(role, Some(&session), timeout)
        }
        _ => as_task,
    }
}
