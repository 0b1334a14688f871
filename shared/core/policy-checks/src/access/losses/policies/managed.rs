//! Follows attachments to the managed policies of a plan.

use std::collections::BTreeMap;

use plangate_plan::actions::Actions;
use plangate_plan::value::Value;

use super::{Grant, Holder, Policies, identities};
use crate::access::losses::row::{Place, Row};

/// Managed policies: the type, the attribute with the text, and the one by which attachments name it.
pub(super) const MANAGED: [(&str, &str, &str); 2] =
    [("aws_iam_policy", "policy", "arn"), ("aws_organizations_policy", "content", "id")];
/// Attachments, with the attribute that names the policy.
pub(super) const ATTACHMENTS: [(&str, &str); 6] = [
    ("aws_iam_group_policy_attachment", "policy_arn"),
    ("aws_iam_policy_attachment", "policy_arn"),
    ("aws_iam_role_policy_attachment", "policy_arn"),
    ("aws_iam_user_policy_attachment", "policy_arn"),
    ("aws_organizations_policy_attachment", "policy_id"),
    ("aws_ssoadmin_managed_policy_attachment", "managed_policy_arn"),
];

struct ManagedPolicy<'m, 'r> {
    row: &'m Row<'r>,
    /// `None` unless its text changes.
    place: Option<Place<'r>>,
    sides: [Option<Grant>; 2],
    /// Its attachments in the plan, before the apply.
    attachment_count: usize,
}

/// The managed policies of a plan.
pub(super) struct ManagedPolicies<'m, 'r> {
    all: BTreeMap<&'m str, ManagedPolicy<'m, 'r>>,
    /// Their addresses by their ARNs or ids.
    addresses: BTreeMap<&'m str, &'m str>,
    /// Whether a new attachment may be that of any new policy.
    has_unclear_attachment: bool,
}

impl<'m, 'r> ManagedPolicies<'m, 'r> {
    pub(super) fn new(rows: &'m [Row<'r>]) -> Self {
        let mut policies = Self { all: BTreeMap::new(), addresses: BTreeMap::new(), has_unclear_attachment: false };
        for row in rows {
            let Some((_, text, name)) = MANAGED.into_iter().find(|(kind, ..)| *kind == row.kind) else { continue };
            let keeps_text = *row.actions == Actions::Update && !row.updates(text);
            let place = if keeps_text { None } else { row.place(Some(text)) };
            let sides = [&row.before, &row.after].map(|side| Grant::parse(side.get(text)));
            policies.all.insert(row.address, ManagedPolicy { row, place, sides, attachment_count: 0 });
            policies.addresses.extend(row.before.get(name).text().map(|name| (name, row.address)));
        }
        policies
    }

    /// The address of the policy that `attribute` names on one `side` of a resource.
    pub(super) fn address(&self, row: &Row<'r>, side: &Value<'_>, attribute: &str) -> Option<&'m str> {
        match side.get(attribute) {
            Value::Unknown => self.all.get_key_value(row.origin(attribute)?).map(|(address, _)| *address),
            value => self.addresses.get(value.text()?).copied(),
        }
    }

    /// What the policy with this ARN, id or address grants.
    pub(super) fn grant(&self, name: &str, is_after: bool) -> Option<Grant> {
        match self.all.get(self.addresses.get(name).copied().unwrap_or(name)) {
            Some(ManagedPolicy { sides: [old, new], .. }) => if is_after { new } else { old }.clone(),
            None => Some(Grant::Named(name.to_owned())),
        }
    }

    pub(super) fn named_in(&self, row: &Row<'r>, side: &Value<'_>, attribute: &str, is_after: bool) -> Option<Grant> {
        self.grant(self.address(row, side, attribute).or(side.get(attribute).text())?, is_after)
    }

    /// An existing policy can be attached by hand, or in another workspace.
    pub(super) fn add_other_holders(&self, ledger: &mut Policies<'r>) {
        for ManagedPolicy { row, place, attachment_count, .. } in self.all.values() {
            let Some(place) = *place else { continue };
            let is_attached_elsewhere = *attachment_count == 0
                || row.before.get("attachment_count").scalar().and_then(|count| count.parse().ok())
                    > Some(*attachment_count);

            match row.actions {
                Actions::Create if self.has_unclear_attachment => ledger.mark_unclear(place),
                Actions::Update if is_attached_elsewhere => {
                    let holder = |_: &Value<'_>| Some(vec![Holder::identity(row.kind, row.address)]);
                    ledger.add(row, Some(place), holder, |_, is_after| Some(vec![self.grant(row.address, is_after)?]));
                }
                actions if actions.destroys() && is_attached_elsewhere => ledger.mark_unclear(place),
                _ => {}
            }
        }
    }
}

pub(super) fn add_attachment<'r>(row: &Row<'r>, managed: &mut ManagedPolicies<'_, 'r>, ledger: &mut Policies<'r>) {
    let Some((_, attribute)) = ATTACHMENTS.into_iter().find(|(kind, _)| *kind == row.kind) else { return };
    let [old, new] = [&row.before, &row.after].map(|side| managed.address(row, side, attribute));
    if let Some(policy) = old.and_then(|address| managed.all.get_mut(address)) {
        policy.attachment_count += identities(&row.before).map_or(0, |all| all.len());
    }
    managed.has_unclear_attachment |= new.is_none() && row.after.get(attribute).has_unseen();

    let policy_place = |address: Option<&str>| managed.all.get(address?)?.place;
    let place = row.place(None).or(policy_place(old));
    ledger.add(row, place, identities, |side, is_after| Some(vec![managed.named_in(row, side, attribute, is_after)?]));

    // A policy that comes or goes with its attachment is as dispensable, and as new, as that.
    if let Some(attachment) = row.place(None) {
        [old, new].into_iter().filter_map(policy_place).for_each(|policy| ledger.link(attachment, policy));
    }
}
