//! Reads the policies of the roles that the apply will use, for the permission preflight. No failure here fails the plan.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use plangate_base::types::Phase;
use plangate_guardrails::permissions::roles_to_check;
use plangate_plan::document::{PlanDocument, RolePolicies, WORKSPACE_ROLE};
use plangate_plan::provider_target::account_of;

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
    let default_role = order.estate.as_ref().map_or(order.roles.apply.as_str(), |estate| estate.role(Phase::Apply));
    let started = Instant::now();

    let mut roles = BTreeMap::new();
    for name in roles_to_check(plan) {
        let Some(name) = name else {
            context.log.text("plangate: permissions not checked for resources whose provider has an unknown role");
            continue;
        };
        let arn = if name == WORKSPACE_ROLE { default_role } else { name };
        let policies = read(context, arn, TIME_LIMIT.saturating_sub(started.elapsed()));
        context.log.text(&match &policies {
            Ok(_) => format!("plangate: read the permissions of {arn}"),
            Err(error) => format!("plangate: permissions not checked for {arn}: {error}"),
        });
        roles.insert(name.to_owned(), policies.ok());
    }
    roles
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
