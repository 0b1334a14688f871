//! Weaker policies.

use std::collections::BTreeMap;

use plangate_base::ids::WorkspaceId;
use plangate_base::pattern::Pattern;
use plangate_findings::FindingCode;
use plangate_policy::apply_hours::ApplyHours;
use plangate_policy::{
    AccessWidening, ApprovalRule, ForbidEntry, MaxChanges, Policy, Protect, ProtectedFrom, Selector,
};

use crate::settings::effect::{Effect, EffectKind};
use crate::settings::loosening::in_code;

/// The effects of changing the policy `id` from `before` to `after` on the live workspaces that use it, each with its name. `before` is `None` if
/// it cannot be read.
pub fn weaker_policy_for(
    id: &str,
    before: Option<&Policy>,
    after: &Policy,
    users: &BTreeMap<WorkspaceId, String>,
) -> Vec<Effect> {
    let (what, code, fields) = match before.map(|before| weaker_policy(before, after)) {
        Some(fields) if fields.is_empty() => return Vec::new(),
        Some(fields) => (format!("is weaker in {}", in_code(&fields)), "policy-fields", fields),
        None => ("replaces one that cannot be read".to_owned(), "unreadable-policy", Vec::new()),
    };
    let effect = |(workspace, name): (&WorkspaceId, &String)| {
        let effect = Effect::new(EffectKind::WeakerPolicy, format!("`{name}`: the policy `{id}` {what}"));
        Effect { workspace: Some(workspace.clone()), ..effect.coded(code, &[name, &id]).with_parameters(&fields) }
    };
    users.iter().map(effect).collect()
}

/// The fields in which `after` refuses less than `before`, or asks for fewer approvals.
pub(super) fn weaker_policy(before: &Policy, after: &Policy) -> Vec<&'static str> {
    // The rules add up, and their findings name the change and not the rule. So a stricter field never avoids an approval.
    let Policy {
        schema: _,
        protect,
        allow_revisions,
        allow_release_replacements,
        count_tag_updates_once,
        max_changes,
        max_monthly_increase,
        projection_budget_bytes,
        allowed_types,
        allowed_providers,
        deny_output_changes,
        deny_drift,
        deny_moves_and_imports,
        deny_program_execution,
        access_widening,
        deny_harm,
        withhold,
        public_values,
        gate_resources,
        plan_role_grants,
        own_rules,
        apply_hours,
        approvals,
        forbid,
        // These affect no run.
        tests: _,
        reassembly: _,
    } = before;
    let keeps = |before: bool, after: bool| after || !before;
    let strict = [
        ("protect", protect.iter().all(|rule| is_protected(rule, &after.protect))),
        ("allow_revisions", *allow_revisions || !after.allow_revisions),
        ("allow_release_replacements", *allow_release_replacements || !after.allow_release_replacements),
        ("count_tag_updates_once", *count_tag_updates_once || !after.count_tag_updates_once),
        ("max_changes", keeps_limits(max_changes, &after.max_changes)),
        (
            "max_monthly_increase",
            max_monthly_increase.is_none_or(|old| after.max_monthly_increase.is_some_and(|new| new <= old)),
        ),
        ("projection_budget_bytes", after.projection_budget_bytes <= *projection_budget_bytes),
        ("allowed_types", allows_no_more(allowed_types.as_deref(), after.allowed_types.as_deref())),
        ("allowed_providers", allows_no_more(allowed_providers.as_deref(), after.allowed_providers.as_deref())),
        ("deny_output_changes", keeps(*deny_output_changes, after.deny_output_changes)),
        ("deny_harm", keeps(*deny_harm, after.deny_harm)),
        ("deny_drift", keeps(*deny_drift, after.deny_drift)),
        ("deny_moves_and_imports", keeps(*deny_moves_and_imports, after.deny_moves_and_imports)),
        ("deny_program_execution", keeps(*deny_program_execution, after.deny_program_execution)),
        (
            "access_widening",
            keeps(*access_widening == AccessWidening::Deny, after.access_widening == AccessWidening::Deny),
        ),
        // Approvers and custom rules do not see what is withheld, and everybody sees what no longer is.
        ("withhold", after.withhold == *withhold),
        ("public_values", after.public_values.iter().all(|value| public_values.contains(value))),
        ("gate_resources", gate_resources.iter().all(|pattern| is_included(pattern, &after.gate_resources))),
        ("plan_role_grants", after.plan_role_grants.iter().all(|pattern| is_included(pattern, plan_role_grants))),
        // Modules can change each other's results, so only the first ones are certain to add denials.
        ("own_rules", own_rules.is_none() || after.own_rules == *own_rules),
        ("apply_hours", apply_hours.as_ref().is_none_or(|hours| opens_no_longer(hours, after.apply_hours.as_ref()))),
        ("approvals", approvals.iter().all(|rule| is_required(rule, &after.approvals))),
        ("forbid", forbid.iter().filter(|entry| entry.is_enforced()).all(|entry| is_forbidden(entry, &after.forbid))),
    ];
    strict.into_iter().filter(|(_, holds)| !holds).map(|(field, _)| field).collect()
}

fn is_included(pattern: &Pattern, wider: &[Pattern]) -> bool {
    wider.iter().any(|wider| wider.includes(pattern))
}

/// Whether each text that matches one of `patterns`, or any text if there are none, also matches one of `wider`.
fn are_included(patterns: &[Pattern], wider: &[Pattern]) -> bool {
    let everything = || wider.iter().any(|pattern| pattern.matches("*"));
    wider.is_empty()
        || if patterns.is_empty() { everything() } else { patterns.iter().all(|one| is_included(one, wider)) }
}

/// Whether `after` protects the resources of `rule` from the same changes.
fn is_protected(rule: &Protect, after: &[Protect]) -> bool {
    rule.on.iter().all(|from| {
        after.iter().any(|wider| {
            (wider.on.contains(from) || wider.on.contains(&ProtectedFrom::Any))
                && are_included(&rule.types, &wider.types)
                && are_included(&rule.addresses, &wider.addresses)
        })
    })
}

fn keeps_limits(before: &MaxChanges, after: &MaxChanges) -> bool {
    let MaxChanges { total, create, update, delete, replace } = before;
    let limits = [
        (total, after.total),
        (create, after.create),
        (update, after.update),
        (delete, after.delete),
        (replace, after.replace),
    ];
    limits.iter().all(|(before, after)| before.is_none_or(|most| after.is_some_and(|after| after <= most)))
}

fn allows_no_more(before: Option<&[Pattern]>, after: Option<&[Pattern]>) -> bool {
    before.is_none_or(|before| after.is_some_and(|after| after.iter().all(|pattern| is_included(pattern, before))))
}

fn opens_no_longer(before: &ApplyHours, after: Option<&ApplyHours>) -> bool {
    let is_within = |after: &ApplyHours| Some(after.calendar().ok()?.is_within(&before.calendar().ok()?));
    after.is_some_and(|after| after == before || after.time_zone == before.time_zone && is_within(after) == Some(true))
}

/// Whether `after` asks for the approvals of `rule` whenever that did.
fn is_required(rule: &ApprovalRule, after: &[ApprovalRule]) -> bool {
    after.iter().any(|wider| {
        selects_all_of(wider.selector(), rule.selector())
            && (rule.group.is_none() || wider.group == rule.group)
            && wider.people >= rule.people
    })
}

/// Whether `after` fails every run that `entry` did.
fn is_forbidden(entry: &ForbidEntry, after: &[ForbidEntry]) -> bool {
    after.iter().filter(|wider| wider.is_enforced() && wider.strict >= entry.strict).any(|wider| {
        // An entry without reasons selects changes, and not findings.
        wider.selector().is_about_reasons() == entry.selector().is_about_reasons()
            && selects_all_of(wider.selector(), entry.selector())
    })
}

fn selects_all_of(wider: Selector<'_>, selector: Selector<'_>) -> bool {
    fn lists_all<T: PartialEq>(wider: &[T], items: &[T]) -> bool {
        wider.is_empty() || !items.is_empty() && items.iter().all(|item| wider.contains(item))
    }

    let Selector { reasons: _, grades, rules, types, addresses, includes_children } = selector;
    let keeps_children = |parent: &Pattern| {
        parent.as_str().contains('*')
            || wider.addresses.is_empty()
            || wider.addresses.iter().any(|one| one == parent || one.as_str().ends_with('*') && one.includes(parent))
    };
    // Only an entry without types and addresses is about findings that name no resource.
    let has_resources = !wider.is_about_resources()
        || selector.is_about_resources()
            && are_included(types, wider.types)
            && are_included(addresses, wider.addresses);
    selector.selected_reasons().all(|reason| wider.has_reason(reason))
        && lists_all(wider.grades, grades)
        && (!selector.has_reason(FindingCode::CustomRuleDenied) || lists_all(wider.rules, rules))
        && has_resources
        && (!includes_children || addresses.iter().all(keeps_children))
}
