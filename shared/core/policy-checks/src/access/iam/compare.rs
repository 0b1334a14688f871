//! Compares two IAM policies: whether the new one permits more than the old one.

use std::collections::BTreeSet;

use crate::access::iam::condition::Condition;
use crate::access::iam::name_set::NameSet;
use crate::access::iam::policy::{Effect, IamPolicy, Statement};
use crate::access::step_budget::StepBudget;

/// Whether `after` may permit anything that `before` did not, alone or together with other policies. A removed denial
/// counts too, because another policy may allow the request. The result is true unless the opposite can be shown.
pub(in crate::access) fn widens(before: &IamPolicy, after: &IamPolicy, budget: &StepBudget) -> bool {
    let denied = after.with_effect(Effect::Deny);
    // Each denied request must still be denied.
    if !before.with_effect(Effect::Deny).iter().all(|deny| is_covered(deny, &denied, budget)) {
        return true;
    }
    // Each allowed request must have been allowed before, or be denied now.
    let mut known = before.with_effect(Effect::Allow);
    known.extend(denied);
    !after.with_effect(Effect::Allow).iter().all(|allow| is_covered(allow, &known, budget))
}

/// `policy` without the resources on which `other` allows an identity as much.
pub(in crate::access) fn beyond(policy: &IamPolicy, other: &IamPolicy, budget: &StepBudget) -> IamPolicy {
    let allowed = other.with_effect(Effect::Allow);
    let rest = |statement: &Statement| {
        if statement.allow && statement.principals == NameSet::Unnamed {
            on_uncovered_resources(statement, &allowed, &|_| false, budget)
        } else {
            Some(statement.clone())
        }
    };
    policy.statements().filter_map(rest).collect()
}

/// `statement` with only the resources on which `others` do not cover it, and whose names are not ignored. `None` if none is left.
pub(super) fn on_uncovered_resources(
    statement: &Statement,
    others: &[&Statement],
    is_ignored: &dyn Fn(&str) -> bool,
    budget: &StepBudget,
) -> Option<Statement> {
    if is_covered(statement, others, budget) {
        return None;
    }
    let mut part = statement.clone();
    let NameSet::In(all) = &statement.resources else { return Some(part) };
    part.size = part.size.saturating_sub(statement.resource_names.iter().map(String::len).sum());

    let (mut resources, mut names) = (Vec::new(), Vec::new());
    for (resource, name) in all.iter().zip(&statement.resource_names) {
        part.resources = NameSet::In(vec![resource.clone()]);
        let is_open = || !budget.spend_many(part.size) || !is_covered(&part, others, budget);
        if !is_ignored(name) && is_open() {
            resources.push(resource.clone());
            names.push(name.clone());
        }
    }
    if names.is_empty() {
        return None;
    }
    let size = part.size + names.iter().map(String::len).sum::<usize>();
    Some(Statement { resources: NameSet::In(resources), resource_names: names, size, ..part })
}

/// Whether each request that `statement` matches is also matched by one of `others`, regardless of their effect.
///
/// The statement is split into parts with one principal, one action and one resource. Each part must be covered by a
/// single other statement, whose conditions hold whenever those of `statement` hold.
pub(super) fn is_covered(statement: &Statement, others: &[&Statement], budget: &StepBudget) -> bool {
    if others.iter().any(|other| {
        (&other.principals, &other.actions, &other.resources, &other.conditions)
            == (&statement.principals, &statement.actions, &statement.resources, &statement.conditions)
    }) {
        return true;
    }
    let conditions_hold = |other: &&Statement| {
        let implied = |one| statement.conditions.iter().any(|known| Condition::holds_where(one, known, budget));
        other.conditions.iter().all(implied)
    };
    let others: Vec<&Statement> = others.iter().copied().filter(conditions_hold).collect();
    // For each part, the set of statements that cover it. Parts with equal sets are checked only once.
    let covering_sets = |covers: &dyn Fn(&Statement) -> Vec<bool>| -> BTreeSet<Vec<bool>> {
        let by_statement: Vec<Vec<bool>> = others.iter().map(|other| covers(other)).collect();
        let parts = by_statement.first().map_or(0, Vec::len);
        (0..parts).map(|part| by_statement.iter().map(|row| row.get(part) == Some(&true)).collect()).collect()
    };
    if others.is_empty() {
        return false;
    }
    let (principals, actions, resources) =
        (statement.principals.parts(), statement.actions.parts(), statement.resources.parts());
    let principals = covering_sets(&|other| principals.iter().map(|part| other.principals.covers(part)).collect());
    let actions = covering_sets(&|other| actions.iter().map(|part| other.actions.covers(part, budget)).collect());
    let resources = covering_sets(&|other| resources.iter().map(|part| other.resources.covers(part, budget)).collect());
    principals.iter().all(|by_principal| {
        actions.iter().all(|by_action| {
            resources.iter().all(|by_resource| {
                let mut statements = by_principal.iter().zip(by_action).zip(by_resource);
                statements.any(|((one, two), three)| budget.spend() && *one && *two && *three)
            })
        })
    })
}

#[cfg(test)]
mod tests;
