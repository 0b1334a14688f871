//! Gathers all policies of a role, and of an object that callers use.

use plangate_plan::address::type_of_address;
use plangate_plan::clauses::values::{plain, values_at, visible, with_holes};
use plangate_plan::document::HOLE_BRACKETS;
use plangate_plan::value::Value;
use serde_json::json;

use super::lookup::Workspace;
use super::object::{Object, Side};

pub(crate) const ROLE: &str = "aws_iam_role";
const INLINE: (&str, &str) = ("aws_iam_role_policy", "role");
const ATTACHMENTS: [(&str, &str); 3] = [
    ("aws_iam_role_policy_attachment", "role"),
    ("aws_iam_policy_attachment", "roles"),
    ("aws_iam_role_policy_attachments_exclusive", "role_name"),
];

/// One policy of a holder.
pub(crate) struct HeldPolicy<'w, 'm, 'd> {
    /// It is unknown if the plan does not have it.
    pub(crate) text: Value<'m>,
    /// The resources that bring it.
    pub(crate) sources: Vec<&'w Object<'m, 'd>>,
}

impl HeldPolicy<'_, '_, '_> {
    const fn unknown() -> Self {
        Self { text: Value::Unknown, sources: Vec::new() }
    }
}

impl<'m, 'd> Workspace<'m, 'd> {
    pub(crate) fn policies_of<'w>(&'w self, role: &'w Object<'m, 'd>, side: Side) -> Vec<HeldPolicy<'w, 'm, 'd>> {
        let mut all = Vec::new();
        let (inline, mut has_unclear) = self.parts_of(role, INLINE, side);
        for policy in inline {
            all.push(HeldPolicy { text: self.field(policy, "policy", side), sources: vec![policy] });
        }
        for kind in ATTACHMENTS {
            let (attachments, may_be_more) = self.parts_of(role, kind, side);
            has_unclear |= may_be_more;
            for attachment in attachments {
                all.extend(self.attached(attachment, side).iter().map(|arn| self.managed(arn, attachment, side)));
            }
        }
        if has_unclear {
            all.push(HeldPolicy::unknown());
        }

        // A role also lists what other resources have given it so far. The rest is its own, or comes from outside the workspace.
        let former = |kind| self.parts_of(role, kind, Side::Before).0;
        let names: Vec<_> = former(INLINE).into_iter().map(|part| self.field(part, "name", Side::Before)).collect();
        let attachments = ATTACHMENTS.into_iter().flat_map(former);
        let arns: Vec<_> = attachments.flat_map(|one| self.attached(one, Side::Before)).collect();
        let listed = |attribute: &str| values_at(self.values(role, side), &[attribute.to_owned()]);
        for block in listed("inline_policy") {
            if block.field("name").is_none_or(|name| name.is_unseen() || !names.contains(name)) {
                let text = if matches!(block, Value::Object(_)) { block.get("policy").clone() } else { block };
                all.push(HeldPolicy { text, sources: vec![role] });
            }
        }
        for arn in listed("managed_policy_arns").iter().filter(|arn| arn.is_unseen() || !arns.contains(arn)) {
            all.push(self.managed(arn, role, side));
        }
        all
    }

    /// The policies that say who can use an object.
    pub(crate) fn policies_on<'w>(&'w self, object: &'w Object<'m, 'd>, side: Side) -> Vec<HeldPolicy<'w, 'm, 'd>> {
        let mut all = Vec::new();
        let Some(rule) = plangate_catalog::find(object.kind).and_then(|entry| entry.resource_policy.as_ref()) else {
            return all;
        };
        let parts = |link: &Option<(String, String)>, side| {
            link.as_ref().map(|(kind, attribute)| self.parts_of(object, (kind, attribute), side)).unwrap_or_default()
        };
        let (setters, has_unclear) = parts(&rule.set_by, side);
        let (bypasses, may_bypass) = parts(&rule.bypassed_by, side);
        if has_unclear || may_bypass || !bypasses.is_empty() {
            all.push(HeldPolicy::unknown());
        }

        if setters.is_empty() {
            // The object still repeats the policy of a resource that is gone.
            let is_repeated = !parts(&rule.set_by, Side::Before).0.is_empty();
            let text = match rule.attribute.as_ref().map(|name| self.field(object, name, side)) {
                Some(own) if !is_repeated && visible(&own) != Some("") => own,
                _ => rule.default.as_deref().map_or(Value::Null, plain),
            };
            all.push(HeldPolicy { text, sources: vec![object] });
        }
        for setter in setters {
            let text = if setter.kind == "aws_lambda_permission" {
                let values = self.values(setter, side);
                permission(values, &self.source_of(values, side)).unwrap_or(Value::Unknown)
            } else {
                self.field(setter, "policy", side)
            };
            all.push(HeldPolicy { text, sources: vec![setter] });
        }
        all
    }

    fn attached(&self, attachment: &Object<'m, 'd>, side: Side) -> Vec<Value<'m>> {
        let values = self.values(attachment, side);
        ["policy_arn", "policy_arns"].into_iter().flat_map(|name| values_at(values, &[name.to_owned()])).collect()
    }

    fn managed<'w>(&'w self, arn: &Value<'m>, attachment: &'w Object<'m, 'd>, side: Side) -> HeldPolicy<'w, 'm, 'd> {
        match self.find("aws_iam_policy", arn, side).managed() {
            Some(policy) => HeldPolicy { text: self.field(policy, "policy", side), sources: vec![attachment, policy] },
            None => HeldPolicy { text: of_aws(arn).unwrap_or(Value::Unknown), sources: vec![attachment] },
        }
    }

    /// The ARN that a permission admits. A reference to a new resource is only a hole, which would fit every source.
    fn source_of(&self, permission: &Value<'m>, side: Side) -> Value<'m> {
        let source = permission.get("source_arn");
        let Value::Reference(text) = source else { return source.clone() };
        let address = text.strip_prefix(HOLE_BRACKETS).and_then(|rest| rest.strip_suffix(HOLE_BRACKETS));
        let kind = address.filter(|address| !address.contains(HOLE_BRACKETS)).and_then(type_of_address);
        let object = kind.and_then(|kind| self.find(kind, source, side).managed());
        object.map_or_else(|| source.clone(), |object| with_holes(&self.expected(object, "arn", side)))
    }

    fn field(&self, object: &Object<'m, 'd>, name: &str, side: Side) -> Value<'m> {
        self.values(object, side).get_or_unseen(name).clone()
    }
}

/// The text of a policy that AWS manages, if the catalog has its actions.
fn of_aws(arn: &Value<'_>) -> Option<Value<'static>> {
    let name = visible(arn)?.split_once(":iam::aws:policy/")?.1.rsplit('/').next()?;
    let actions = plangate_catalog::provider_of(ROLE)?.managed_policies.get(name)?;
    Some(plain(&json!({ "Statement": { "Effect": "Allow", "Action": actions, "Resource": "*" } }).to_string()))
}

/// A Lambda permission as the text of a policy. Only its source is a condition that can be judged.
fn permission(values: &Value<'_>, source: &Value<'_>) -> Option<Value<'static>> {
    let [principal, action] = ["principal", "action"].map(|name| visible(values.get(name)));
    let source = visible(source).filter(|arn| !arn.is_empty()).unwrap_or("*");
    let kind = if principal?.contains(".amazonaws.com") { "Service" } else { "AWS" };
    let statement = json!({
        "Effect": "Allow", "Principal": { kind: principal }, "Action": action?, "Condition": { "StringLike": { "aws:SourceArn": source } },
    });
    Some(with_holes(&json!({ "Statement": statement }).to_string()))
}
