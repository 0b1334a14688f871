//! Finds what limits all policies of an identity at once: a permissions boundary, or a list of the only policies that it keeps.

use std::collections::{BTreeMap, BTreeSet};

use plangate_findings::{ObjectName, Severity, Text, text};
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;

use super::managed::ManagedPolicies;
use super::{Grant, ROLE, USER};
use crate::access::evaluate::merged_policies;
use crate::access::iam::{self, IamPolicy};
use crate::access::losses::ledger::Comparison;
use crate::access::losses::row::Row;
use crate::access::losses::visible_texts;
use crate::access::step_budget::StepBudget;
use crate::description::{Description, OBJECT, codes, optional_name};
use crate::index::Lifetimes;
use crate::sentence::say;

const BOUNDARY: &str = "permissions_boundary";

pub(super) fn new_boundary<'r>(
    row: &Row<'r>,
    managed: &ManagedPolicies<'_, 'r>,
    budget: &StepBudget,
) -> Option<Comparison<'r>> {
    let value = Some(row.after.get(BOUNDARY)).filter(|value| row.updates(BOUNDARY) && !value.is_empty())?;
    let name = managed.address(row, &row.after, BOUNDARY).or(value.text());
    let name = optional_name(name.and_then(|name| name.rsplit('/').next()));
    let mut lost = Description::loss(say!(
        "new-boundary",
        "{OBJECT} is|are now limited by a permissions boundary{name}",
        OBJECT,
        name
    ));

    let [old, new] = [(&row.before, false), (&row.after, true)]
        .map(|(side, is_after)| text(managed.named_in(row, side, BOUNDARY, is_after)));
    let covers = |needed: &Option<IamPolicy>| {
        needed.as_ref().zip(new.as_ref()).is_some_and(|(needed, new)| iam::allows_all(new, needed, budget))
    };
    if covers(&old) || covers(&own_policies(&row.after, managed)) {
        lost = lost.with_severity(Severity::Medium);
        lost.details.push(say!("boundary-covers", "The boundary allows all permissions that this plan shows"));
    }

    let lost = if row.kind == USER { lost.into_personal() } else { lost };
    Some(Comparison::new(row.place(Some(BOUNDARY))?, vec![lost], true, false))
}

fn text(grant: Option<Grant>) -> Option<IamPolicy> {
    if let Grant::Statements(policy) = grant? { Some(policy) } else { None }
}

/// A role lists all its policies, whatever manages them. `None` if the text of one is missing, or if it shows none.
fn own_policies(role: &Value<'_>, managed: &ManagedPolicies<'_, '_>) -> Option<IamPolicy> {
    let inline = merged_policies(role.field("inline_policy")).ok()?;
    let mut attached = visible_texts(role.get("managed_policy_arns"))?.into_iter();
    let all = attached.try_fold(inline, |all, arn| Some(all.and(text(managed.grant(arn, true))?)))?;
    (all != IamPolicy::empty()).then_some(all)
}

/// The attribute with the list of a type such as `aws_iam_role_policies_exclusive`.
pub(super) fn exclusive_attribute(kind: &str) -> Option<&'static str> {
    let kind = kind.strip_prefix("aws_iam_")?.strip_suffix("_exclusive")?;
    Some(if kind.ends_with("_attachments") { "policy_arns" } else { "policy_names" })
}

/// Such a resource removes what it does not list, also when it is created. `roles` are by their names.
pub(super) fn exclusive_list<'r>(
    row: &Row<'r>,
    roles: &BTreeMap<Option<&str>, &Row<'r>>,
    objects: &Lifetimes,
) -> Option<Comparison<'r>> {
    if !matches!(row.actions, Actions::Create | Actions::Update) {
        return None;
    }
    let attribute = exclusive_attribute(row.kind)?;
    let noun = row.kind.split('_').nth(2)?;
    let name = *visible_texts(row.after.get(&format!("{noun}_name")))?.first()?;
    let (kind, kept) = (format!("aws_iam_{noun}"), visible_texts(row.after.get(attribute))?);

    let role = if kind == ROLE { roles.get(&Some(name)) } else { None };
    let former = match role {
        _ if *row.actions == Actions::Update => visible_texts(row.before.get(attribute)),
        Some(role) if attribute == "policy_arns" => visible_texts(role.before.get("managed_policy_arns")),
        Some(role) => {
            let names = role.before.get("inline_policy").as_list().iter().map(|one| one.get_or_unseen("name"));
            names.filter(|name| !name.is_empty()).map(Value::text).collect::<Option<BTreeSet<_>>>()
        }
        None => None,
    };
    let what = match former.map(|former| codes(former.difference(&kept).filter_map(|policy| policy.rsplit('/').next())))
    {
        _ if objects.comes_or_goes(&kind, name) => return None,
        Some(lost) if lost.is_empty() => return None,
        Some(lost) => text!("policy {lost}", lost),
        None => text!("every policy that is not in {list}", list = Text::name(attribute)),
    };

    let lost = Description::loss(say!(
        "exclusive",
        "{holder} loses|lose {what}",
        holder = Text::from(ObjectName::new(noun, name)),
        what
    ));
    let lost = if kind == ROLE { lost } else { lost.into_personal() };
    Some(Comparison { lost: vec![lost], ..Comparison::unclear(row.place(Some(attribute))?) })
}
