//! Evaluates resources with a type in the access table, and single attributes of any type.

use std::collections::BTreeSet;

use plangate_findings::FindingCode;
use plangate_plan::network::{AddressRange, ListKind, Peer, Rule, Traffic};
use plangate_plan::value::Value;

use crate::access::diff::{AttributeDiff, ResourceDiff, is_unset};
use crate::access::iam::{IamPolicy, Unclear};
use crate::access::network::allows_more;
use crate::access::step_budget::StepBudget;
use crate::access::table::{AccessType, AttributeRule, Presence, WithoutPolicy};
use crate::access::{iam, name_heuristics, row_shape};

/// A reason, and the name of the attribute if the finding is about one.
pub(super) type AccessFinding<'c> = (FindingCode, Option<&'c str>);

/// Evaluates a resource with a type in the access table.
pub(super) fn known_type<'c>(
    access_type: AccessType,
    diff: ResourceDiff<'c, '_>,
    budget: &StepBudget,
) -> Vec<AccessFinding<'c>> {
    // The value after the change must be visible, unless the resource is removed.
    if !diff.is_readable() || diff.after.is_none() && !diff.removed {
        return vec![(FindingCode::AccessWidened, None)];
    }
    let has_new_target = |name: &&str| access_type.is_target(name) && !diff.attribute(name).is_unchanged();
    if diff.before.is_some() && diff.after.is_some() && diff.names().iter().any(has_new_target) {
        // The old grant is removed and another one is created. Evaluate both on their own, because the old grant does
        // not justify the new one.
        let mut found = evaluate(access_type, diff.removal(), budget);
        found.extend(evaluate(access_type, diff.creation(), budget));
        return found;
    }
    evaluate(access_type, diff, budget)
}

fn evaluate<'c>(access_type: AccessType, diff: ResourceDiff<'c, '_>, budget: &StepBudget) -> Vec<AccessFinding<'c>> {
    let (created, removed) = (diff.before.is_none(), diff.removed);
    let widened = vec![(FindingCode::AccessWidened, None)];
    match access_type.presence {
        Presence::Object | Presence::Grant if removed => return Vec::new(),
        Presence::Limit | Presence::Either if removed => return widened,
        Presence::Grant | Presence::Either if created => return widened,
        // Nothing is known about its content, except that it is a limit.
        Presence::Limit if created && access_type.rules().next().is_none() => return Vec::new(),
        _ => {}
    }
    let of_shape = row_shape::widened(access_type.shape, diff, budget).into_iter();
    let mut found: Vec<AccessFinding<'c>> = of_shape.map(|name| (FindingCode::AccessWidened, Some(name))).collect();
    for name in diff.names() {
        let attribute = diff.attribute(name);
        if let Some(rule) = access_type.rule(name) {
            if widens(rule, &attribute, budget) {
                found.push((FindingCode::AccessWidened, Some(name)));
            }
        } else if !removed && !access_type.is_target(name) && !access_type.is_harmless(name) {
            let not_understood = if access_type.access_only {
                !attribute.is_unchanged()
            } else {
                name_heuristics::access_changes(name, attribute.before, attribute.after, attribute.unknown)
            };
            if not_understood {
                let opened = access_type.access_only && attribute.opens_to_all();
                found.push((
                    if opened { FindingCode::AccessWidened } else { FindingCode::AccessNotUnderstood },
                    Some(name),
                ));
            }
        }
    }
    if created {
        let is_trusting = found.contains(&(FindingCode::AccessWidened, Some("assume_role_policy")));
        found.retain(|(_, name)| match (access_type.name, *name) {
            // It repeats `tags` and the provider's tags, and a person reads this role anyway.
            ("aws_iam_role", Some("tags_all")) => !is_trusting,
            // This is the default of S3, with which access lists have no effect.
            ("aws_s3_bucket_ownership_controls", Some(name @ "rule")) => {
                let rule = diff.attribute(name);
                rule.unseen || !rule.after.is_some_and(|rule| rule.texts().eq(["BucketOwnerEnforced"]))
            }
            _ => true,
        });
    }
    found
}

/// Whether the change of the attribute may widen access. An unknown or sensitive value counts as widened.
pub(super) fn widens(rule: AttributeRule, attribute: &AttributeDiff<'_, '_>, budget: &StepBudget) -> bool {
    let (before, after) = (attribute.before, attribute.after);
    let is = |side: Option<&Value<'_>>, flag| side == Some(&Value::Bool(flag));
    // In these cases the value after the change does not matter, or not all of it.
    match rule {
        AttributeRule::Opens if is(before, true) => return false,
        AttributeRule::Closes => return is(before, true) && (attribute.unseen || !is(after, true)),
        AttributeRule::Limit | AttributeRule::Document(WithoutPolicy::Everything) if is_unset(before) => return false,
        _ => {}
    }
    if attribute.is_unchanged() {
        return false;
    }
    if attribute.unseen {
        return true;
    }
    match rule {
        AttributeRule::Document(without) => policy_widens(without, before, after, budget).unwrap_or(true),
        AttributeRule::Documents => policies_widen(before, after, budget).unwrap_or(true),
        AttributeRule::Limit | AttributeRule::Exact | AttributeRule::Closes => true,
        AttributeRule::Grant => !is_unset(after),
        AttributeRule::Members => !is_subset(before, after),
        AttributeRule::Groups => is_unset(after) || !is_subset(before, after),
        AttributeRule::Opens => !(is_unset(after) || is(after, false)),
        AttributeRule::Closed(words) => {
            let word = if is_unset(after) { Some("") } else { after.and_then(Value::text) };
            !word.is_some_and(|word| words.contains(&word))
        }
        AttributeRule::Ranges => ranges_widen(before, after, budget).unwrap_or(true),
        AttributeRule::GroupRules => {
            rules_widen(before, after, &GROUP_RULE_FIELDS, ListKind::Group, budget).unwrap_or(true)
        }
        AttributeRule::AclRules => rules_widen(before, after, &ACL_RULE_FIELDS, ListKind::Acl, budget).unwrap_or(true),
    }
}

fn policy_widens(
    without: WithoutPolicy,
    before: Option<&Value<'_>>,
    after: Option<&Value<'_>>,
    budget: &StepBudget,
) -> Result<bool, Unclear> {
    let parse = |side: Option<&Value<'_>>| IamPolicy::of_attribute(side.unwrap_or(&Value::Null)).ok_or(Unclear);
    // The policy is removed, and AWS may permit something without it.
    if without != WithoutPolicy::Nothing && is_unset(after) {
        return Ok(true);
    }
    Ok(iam::widens(&parse(before)?, &parse(after)?, budget))
}

/// Compares several policies that apply together.
fn policies_widen(before: Option<&Value<'_>>, after: Option<&Value<'_>>, budget: &StepBudget) -> Result<bool, Unclear> {
    Ok(iam::widens(&merged_policies(before)?, &merged_policies(after)?, budget))
}

pub(super) fn merged_policies(side: Option<&Value<'_>>) -> Result<IamPolicy, Unclear> {
    blocks(side, &["name", "policy"])?.iter().try_fold(IamPolicy::empty(), |merged, block| {
        Ok(merged.and(IamPolicy::of_attribute(block.get("policy")).ok_or(Unclear)?))
    })
}

/// The fields of a block with rules of a security group.
const GROUP_RULE_FIELDS: [&str; 9] = [
    "cidr_blocks",
    "description",
    "from_port",
    "ipv6_cidr_blocks",
    "prefix_list_ids",
    "protocol",
    "security_groups",
    "self",
    "to_port",
];
/// The fields of a block with a rule of a network ACL.
const ACL_RULE_FIELDS: [&str; 9] = [
    "action",
    "cidr_block",
    "from_port",
    "icmp_code",
    "icmp_type",
    "ipv6_cidr_block",
    "protocol",
    "rule_no",
    "to_port",
];

/// The blocks of an attribute. Each must be an object, and each field that is set must be in `known`.
fn blocks<'v, 'd>(side: Option<&'v Value<'d>>, known: &[&str]) -> Result<&'v [Value<'d>], Unclear> {
    let understood =
        |(key, value): &(_, Value<'_>)| known.contains(&AsRef::<str>::as_ref(key)) || is_unset(Some(value));
    match side {
        None | Some(Value::Null) => Ok(&[]),
        Some(Value::Array(items))
            if items.iter().all(|item| matches!(item, Value::Object(fields) if fields.iter().all(understood))) =>
        {
            Ok(items)
        }
        Some(_) => Err(Unclear),
    }
}

/// Whether each element of the list after the change was in the list before.
fn is_subset(before: Option<&Value<'_>>, after: Option<&Value<'_>>) -> bool {
    let list = |side: Option<&Value<'_>>| is_unset(side) || matches!(side, Some(Value::Array(_)));
    let known: BTreeSet<String> = before.into_iter().flat_map(Value::elements).map(Value::to_json).collect();
    list(before)
        && list(after)
        && after.map(Value::elements).unwrap_or_default().iter().all(|one| known.contains(&one.to_json()))
}

fn ranges_widen(before: Option<&Value<'_>>, after: Option<&Value<'_>>, budget: &StepBudget) -> Result<bool, Unclear> {
    let parse = |block: &Value<'_>| {
        let range = block.get("cidr").text().and_then(AddressRange::parse).ok_or(Unclear)?;
        Ok(Rule::allowing(Traffic::ALL, Peer::Addresses(range)))
    };
    let rules =
        |side| -> Result<Vec<Rule>, Unclear> { blocks(side, &["cidr", "description"])?.iter().map(parse).collect() };
    Ok(allows_more(&rules(before)?, &rules(after)?, budget))
}

fn rules_widen(
    before: Option<&Value<'_>>,
    after: Option<&Value<'_>>,
    known: &[&str],
    list: ListKind,
    budget: &StepBudget,
) -> Result<bool, Unclear> {
    let rules = |side| -> Result<Vec<Rule>, Unclear> {
        let parsed: Option<Vec<Vec<Rule>>> = blocks(side, known)?.iter().map(|block| list.parse(block)).collect();
        Ok(parsed.ok_or(Unclear)?.concat())
    };
    Ok(allows_more(&rules(before)?, &rules(after)?, budget))
}
