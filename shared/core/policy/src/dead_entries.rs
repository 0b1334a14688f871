//! Finds entries of `approvals` and `forbid` that no plan can match, and that so protect nothing.

use plangate_base::pattern::Pattern;
use plangate_findings::FindingCode;
use plangate_plan::address::block_of_address;

use crate::policy::{AccessWidening, Policy, ProtectedFrom};
use crate::rule_effect::RuleEffect;
use crate::selector::{Selector, UNNAMED_RULE};

/// Describes the first entry that can never apply, because the policy does not report what it names.
pub fn never_applies(policy: &Policy) -> Option<String> {
    let approvals = policy.approvals.iter().map(|entry| ("approvals", entry.selector()));
    let forbid = policy.forbid.iter().map(|entry| ("forbid", entry.selector()));

    approvals.chain(forbid).filter(|(_, selector)| selector.is_about_reasons()).find_map(|(field, selector)| {
        let of_reason = || selector.selected_reasons().find_map(|reason| missing_reason(policy, selector, reason));
        Some(format!("`{field}` {}", missing_rule(policy, selector).or_else(of_reason)?))
    })
}

fn missing_rule(policy: &Policy, selector: Selector<'_>) -> Option<String> {
    let is_written = |id: &str| {
        let mut modules = policy.own_rules.iter().flat_map(|rules| rules.modules.values());
        modules.any(|text| ['"', '`'].iter().any(|quote| text.contains(&format!("{quote}{id}{quote}"))))
    };
    let is_set = |id: &str| {
        let mut lines = policy.own_rules.iter().flat_map(|rules| rules.modules.values()).flat_map(|text| text.lines());
        RuleEffect::from_name(id) == Some(RuleEffect::Deny)
            && lines.any(|line| line.split_whitespace().next() == Some(id))
    };
    let id =
        selector.rules.iter().find(|id| *id != UNNAMED_RULE && !is_set(id) && !(is_written(id) && is_written("id")))?;
    Some(format!("lists the custom rule `{id}`, but no module in `own_rules` has a rule with this `id`"))
}

fn missing_reason(policy: &Policy, selector: Selector<'_>, reason: FindingCode) -> Option<String> {
    let name = reason.code();
    if fails_the_run(reason) {
        return Some(format!(
            "lists `{name}`, which can never match, because a run with this finding fails before anyone can approve it"
        ));
    }
    if selector.is_about_resources() && is_about_the_plan(reason) {
        return Some(format!(
            "has `types` or `addresses` for `{name}`, but that finding is about the whole plan: give it an entry of its own"
        ));
    }
    let setting = reason.setting()?;
    if is_reported(policy, selector, reason) {
        return None;
    }
    Some(format!("lists `{name}`, which can never match, because the policy's `{setting}` turns that finding off"))
}

const fn fails_the_run(reason: FindingCode) -> bool {
    matches!(
        reason,
        FindingCode::PlanUnparseable
            | FindingCode::PlanFormatUnsupported
            | FindingCode::PlanErrored
            | FindingCode::PlanInconsistent
    )
}

const fn is_about_the_plan(reason: FindingCode) -> bool {
    reason.is_broken_condition()
        || matches!(
            reason,
            FindingCode::PlanIncomplete
                | FindingCode::ManagesGate
                | FindingCode::PolicyPatternUseless
                | FindingCode::ProviderChanged
                | FindingCode::ProviderRoleUnconfirmed
                | FindingCode::ProviderVersionUnlocked
                | FindingCode::ChangeCountExceeded
                | FindingCode::ProjectionOverBudget
                | FindingCode::CostExceeded
                | FindingCode::OutputChanged
                | FindingCode::OutputRemoved
                | FindingCode::DestroyRequested
                | FindingCode::Rollback
                | FindingCode::StoppedChange
                | FindingCode::MadeCurrent
                | FindingCode::EngineChanged
                | FindingCode::LocksChanged
                | FindingCode::StateMayExist
                | FindingCode::RefreshOnly
                | FindingCode::RefreshSkipped
                | FindingCode::PartialPlan
                | FindingCode::CheckFailed
                | FindingCode::UnlockRequested
        )
}

/// Whether a plan can have a finding with this reason for which the rule is meant.
fn is_reported(policy: &Policy, rule: Selector<'_>, reason: FindingCode) -> bool {
    use ProtectedFrom::{Any, Delete, Forget, Replace};
    // Either pattern also matches addresses with the instance keys that only the other one names.
    let without_keys = |one: &Pattern, other: &Pattern| {
        Pattern::new(block_of_address(one.as_str())).is_ok_and(|block| block.overlaps(other))
    };
    let meet =
        |one: &Pattern, other: &Pattern| one.overlaps(other) || without_keys(one, other) || without_keys(other, one);
    let overlap = |some: &[Pattern], others: &[Pattern]| {
        some.is_empty() || others.is_empty() || some.iter().any(|one| others.iter().any(|other| meet(one, other)))
    };
    let protects = |from: &[ProtectedFrom]| {
        policy.protect.iter().any(|protect| {
            protect.on.iter().any(|on| from.contains(on))
                && overlap(&protect.types, rule.types)
                && overlap(&protect.addresses, rule.addresses)
        })
    };
    let max = &policy.max_changes;
    match reason {
        FindingCode::ProtectedDeleted => protects(&[Any, Delete]),
        FindingCode::ProtectedReplaced => protects(&[Any, Delete, Forget, Replace]),
        FindingCode::ProtectedForgotten => protects(&[Any, Forget]),
        FindingCode::ProtectedChanged => protects(&[Any]),
        FindingCode::ChangeCountExceeded => {
            [max.total, max.create, max.update, max.delete, max.replace].iter().any(Option::is_some)
        }
        FindingCode::CostExceeded | FindingCode::CostUnknown => policy.max_monthly_increase.is_some(),
        FindingCode::TypeNotAllowed => policy.allowed_types.is_some(),
        FindingCode::ProviderNotAllowed => policy.allowed_providers.is_some(),
        FindingCode::OutputChanged => policy.deny_output_changes,
        FindingCode::DriftPresent => policy.deny_drift,
        FindingCode::AccessWidened
        | FindingCode::AccessNotUnderstood
        | FindingCode::FirewallWeakened
        | FindingCode::MadePublic => policy.access_widening == AccessWidening::Deny,
        FindingCode::CustomRuleDenied | FindingCode::CustomRuleError => policy.own_rules.is_some(),
        _ if reason.setting() == Some("deny_harm") => policy.deny_harm,
        _ => true,
    }
}
