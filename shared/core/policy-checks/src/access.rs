//! Finds changes that may widen access (`R31`).
//!
//! The rules compare what both sides of a change permit. If they cannot compare an attribute, access counts as widened.
//! If an unknown attribute or type seems to affect access, the change is reported as not understood. In both cases the
//! run is not eligible.

mod caller_grants;
mod containers;
pub(crate) mod contents;
pub(crate) mod definitions;
mod describe;
mod destinations;
mod diff;
mod evaluate;
mod iam;
pub(crate) mod losses;
mod name_heuristics;
mod network;
mod origins;
mod outsiders;
mod plan_role;
mod pods;
mod redacted_policies;
mod row_shape;
mod sentences;
mod severity;
mod step_budget;
mod table;
pub(crate) mod tags;
mod unset;

use std::cell::LazyCell;

use plangate_base::words::has_part;
use plangate_findings::{Finding, FindingCode, Severity, Text};
use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Row, RowChange};
use plangate_plan::mask::CLEAR;
use plangate_plan::path;
use plangate_plan::value::Value;
use plangate_policy::{AccessWidening, Policy};

use crate::access::caller_grants::CallerGrants;
use crate::access::diff::{AttributeDiff, ResourceDiff};
use crate::access::evaluate::AccessFinding;
use crate::access::plan_role::PlanRoles;
use crate::access::unset::Unset;
use crate::description::{Description, OBJECT};
use crate::plangate_resources::GuardContext;
use crate::resolved_policies::ResolvedPolicies;
use crate::sentence::say;
use crate::sides::Change;

pub use iam::action_rank;
pub(super) use iam::{AllowedActions, Caller, IamPolicy, Request, Ruling};
pub(super) use origins::{Origins, PLACEMENT};
pub(super) use redacted_policies::describe_visible_part;
pub(super) use sentences::describe;
pub(super) use severity::with_context;
pub(super) use step_budget::StepBudget;
pub use step_budget::{Budgeted, over_budget};

/// Whether the value at `path` of a resource of this type is a policy, a network rule, or otherwise grants or limits access.
pub fn is_about_access(kind: &str, path: &str) -> bool {
    let attribute = path::top(path);
    let by_type = match table::find(kind) {
        Some(entry) if entry.shape.attributes().contains(&attribute) || entry.rule(attribute).is_some() => true,
        // The whole resource is hidden.
        entry => attribute.is_empty() && (entry.is_some() || name_heuristics::is_access_type(kind)),
    };
    if by_type || has_part(attribute, &["password", "secret", "token", "key"]) {
        return by_type;
    }
    name_heuristics::is_access_attribute(attribute)
        || (has_part(kind, &["policy", "firewall", "security_group", "acl"]) && !table::is_harmless(attribute))
}

/// Whether a resource of this type can have a finding as a whole, which is then about each of its attributes.
pub(crate) fn is_only_for_access(kind: &str) -> bool {
    match table::find(kind).or_else(|| table::find_additional(kind)) {
        Some(entry) => entry.access_only || entry.presence != table::Presence::Object,
        None => name_heuristics::is_access_type(kind) || table::has_provider_of(kind),
    }
}

/// All tables as lines of text, for the digest of the rule set.
pub(super) fn digest_lines() -> Vec<String> {
    let words = name_heuristics::digest_lines().chain(table::digest_lines()).chain(tags::DESCRIBING_TAGS);
    words.chain(losses::digest_lines()).map(str::to_owned).chain([contents::digest_line()]).collect()
}

/// Adds a finding for each of the `rows` that widens access or may widen it, and for each right of the plan role. Returns the rows that newly
/// grant one through `aws_caller_identity`.
pub(super) fn check<'m, 'd>(
    document: &'m PlanDocument<'d>,
    rows: &[&'m Row<'d>],
    policies: &ResolvedPolicies<'_, 'd>,
    policy: &Policy,
    context: &GuardContext,
    budget: &StepBudget,
    findings: &mut Vec<Finding>,
) -> Vec<&'m Row<'d>> {
    let is_denied = policy.access_widening == AccessWidening::Deny;
    let budget = budget.another();
    let unset = Unset::of(document, context.is_run);
    let plan_roles = PlanRoles::of(document, context.plan_role.as_deref());
    let caller_grants = CallerGrants::of(document);
    let mut to_caller = Vec::new();
    let deciding_tags = LazyCell::new(|| tags::deciding(document));
    // These actions grant nothing. Unknown actions are checked like changes.
    let rows = rows.iter().copied();
    for row in rows.filter(|row| !matches!(row.actions, Actions::NoOp | Actions::Forget | Actions::Open)) {
        let names_plan_role = policies.fills(row) || plan_roles.may_be_in(row) && !policies.is_judged_elsewhere(row);
        if !is_denied && !names_plan_role {
            continue;
        }
        let change = policies.applied(row, row.change());
        let unknown = unset.remaining(row, &change);
        let change = RowChange { after_unknown: unknown.as_ref().unwrap_or(change.after_unknown), ..change };
        let diff = ResourceDiff::of(&change);
        let mut found = if row.actions == Actions::Read { Vec::new() } else { evaluate_type(&row.kind, diff, &budget) };
        if row.actions == Actions::Update && row.kind.starts_with("aws_") {
            tags::judge(diff, |key| deciding_tags.contains(key), &mut found);
        }
        let granted =
            if names_plan_role { plan_roles.granted(row, diff, !found.is_empty(), &budget) } else { Vec::new() };
        // A variable with the ARN, beside another attribute that widens access, is worth a look, but fails no run.
        let is_about_who = |name: &str| {
            row.actions == Actions::Read
                || name == "data"
                || is_only_for_access(&row.kind)
                || diff.attribute(name).after.and_then(IamPolicy::of_attribute).is_some()
                || found.contains(&(FindingCode::AccessWidened, Some(name)))
                || plan_roles.is_principal(name, diff.attribute(name).after)
        };
        if granted.iter().any(|name| is_about_who(name) && caller_grants.is_one(row, diff, name, &budget)) {
            to_caller.push(row);
        }
        // Not earlier: the grants to the plan role depend on what was found, whatever the policy allows.
        if !is_denied {
            found.clear();
        }
        found.extend(granted.into_iter().map(|name| (FindingCode::PlanRoleGranted, Some(name))));
        findings.extend(found.into_iter().map(|(reason, attribute)| {
            let finding = Finding::about(reason, row.object());
            if let Some(name) = attribute { finding.attribute(name) } else { finding }
        }));
    }
    to_caller
}

fn evaluate_type<'c>(kind: &str, diff: ResourceDiff<'c, '_>, budget: &StepBudget) -> Vec<AccessFinding<'c>> {
    if let Some(access_type) = table::find(kind) {
        return evaluate::known_type(access_type, diff, budget);
    }
    let mut found = unknown_type(kind, diff, budget);
    let by_class = table::find_additional(kind).into_iter().flat_map(|class| evaluate::known_type(class, diff, budget));
    let widened = Vec::from_iter(by_class.filter(|one| one.0 == FindingCode::AccessWidened && !found.contains(one)));
    found.extend(widened);
    found
}

/// Describes how a change without unknown or redacted values widens access.
pub(super) fn widenings(change: Change<'_>, account: Option<&str>, budget: &StepBudget) -> Vec<Description> {
    let row = RowChange {
        actions: change.actions,
        before: Some(change.before.clone()),
        after: Some(change.after.clone()),
        before_sensitive: &CLEAR,
        after_sensitive: &CLEAR,
        after_unknown: &CLEAR,
    };
    let diff = ResourceDiff::of(&row);

    let found = evaluate_type(change.kind, diff, budget).into_iter().map(|(_, path)| {
        let description = with_context(describe(change, path, account, budget), change, path, account, budget);
        // The change can be only a part of a rule, without its ports.
        match path.filter(|name| description.is_vague && diff.attribute(name).opens_to_all()) {
            Some(name) => Description::ungraded(say!(
                "all-addresses",
                "{OBJECT} opens|open to all addresses~ ({name})",
                OBJECT,
                name = Text::name(name)
            ))
            .with_severity(Severity::High),
            None => description,
        }
    });
    found.collect()
}

pub(super) fn is_readable_policy(text: &str) -> bool {
    IamPolicy::of_attribute(&Value::String(text.into())).is_some()
}

/// The actions of ordinary use that the policy `after` newly denies to everybody.
pub(super) fn locked_out(before: &Value<'_>, after: &Value<'_>, budget: &StepBudget) -> Option<Text> {
    iam::lockout(&IamPolicy::of_attribute(before)?, &IamPolicy::of_attribute(after)?, budget)
}

/// Evaluates a resource whose type is neither in the table nor classified: first by attributes that have the same meaning in
/// every type, then by the names of its type and its attributes. If the other types of its provider are classified, it is a
/// new one, which may affect access.
fn unknown_type<'c>(kind: &str, diff: ResourceDiff<'c, '_>, budget: &StepBudget) -> Vec<AccessFinding<'c>> {
    let not_understood = vec![(FindingCode::AccessNotUnderstood, None)];
    let access_type = name_heuristics::is_access_type(kind) || table::has_provider_of(kind);
    if diff.removed {
        return if access_type { not_understood } else { Vec::new() };
    }
    if !diff.is_readable() {
        return not_understood;
    }
    let attributes = || diff.names().into_iter().map(|name| (name, diff.attribute(name)));
    let mut found: Vec<AccessFinding<'c>> = Vec::new();
    for (name, attribute) in attributes() {
        let widens = table::common_rule(name).is_some_and(|rule| evaluate::widens(rule, &attribute, budget));
        if widens || access_type && attribute.opens_to_all() {
            found.push((FindingCode::AccessWidened, Some(name)));
        }
    }
    if found.is_empty() && access_type {
        let has_effect =
            |(name, attribute): (&str, AttributeDiff<'_, '_>)| !table::is_harmless(name) && !attribute.is_unchanged();
        return if diff.before.is_none() || attributes().any(has_effect) { not_understood } else { Vec::new() };
    }
    let evaluated = |name| access_type || table::common_rule(name).is_some();
    let changed = attributes().filter(|(name, attribute)| {
        !evaluated(name) && name_heuristics::access_changes(name, attribute.before, attribute.after, attribute.unknown)
    });
    found.extend(changed.map(|(name, _)| (FindingCode::AccessNotUnderstood, Some(name))));
    found
}

#[cfg(test)]
mod tests;
