//! Gathers all policies of a role, and of an object that callers use.

use std::cell::{OnceCell, RefCell};
use std::collections::HashMap;
use std::rc::Rc;

use plangate_plan::address::type_of_address;
use plangate_plan::clauses::values::{plain, values_at, visible, with_holes};
use plangate_plan::document::HOLE_BRACKETS;
use plangate_plan::value::Value;
use serde_json::json;

use super::ROLE;
use crate::access::{IamPolicy, Request, Ruling, StepBudget};
use crate::breakage::workspace::{Named, Object, Side, Workspace};

const INLINE: (&str, &str) = ("aws_iam_role_policy", "role");
const ATTACHMENTS: [(&str, &str); 3] = [
    ("aws_iam_role_policy_attachment", "role"),
    ("aws_iam_policy_attachment", "roles"),
    ("aws_iam_role_policy_attachments_exclusive", "role_name"),
];

/// The policies of one holder.
#[derive(Default)]
pub(super) struct Grants<'w, 'm, 'd> {
    /// Each with the resources that bring it.
    policies: Vec<(IamPolicy, Vec<&'w Object<'m, 'd>>)>,
    /// Whether there is another one, which may allow anything.
    has_unreadable: bool,
    /// As in the catalog's `resource_policy`.
    pub(super) is_required: bool,
}

/// The resources of one type, by the address of the object that they belong to.
#[derive(Default)]
struct Parts<'w, 'm, 'd> {
    by_owner: HashMap<&'m str, Vec<&'w Object<'m, 'd>>>,
    /// Whether one may belong to any object.
    has_unclear: bool,
}

pub(super) struct Policies<'w, 'm, 'd> {
    workspace: &'w Workspace<'m, 'd>,
    side: Side,
    budget: StepBudget,
    /// By the type of the parts.
    parts: RefCell<HashMap<(String, Side), Rc<Parts<'w, 'm, 'd>>>>,
    of_roles: RefCell<HashMap<&'m str, Rc<Grants<'w, 'm, 'd>>>>,
    of_resources: RefCell<HashMap<&'m str, Rc<Grants<'w, 'm, 'd>>>>,
    of_aws: OnceCell<HashMap<&'static str, IamPolicy>>,
}

impl<'w, 'm, 'd> Grants<'w, 'm, 'd> {
    fn add(&mut self, policy: Option<IamPolicy>, sources: Vec<&'w Object<'m, 'd>>) {
        self.has_unreadable |= policy.is_none();
        self.policies.extend(policy.map(|policy| (policy, sources)));
    }
}

impl<'w, 'm, 'd> Policies<'w, 'm, 'd> {
    pub(super) fn new(workspace: &'w Workspace<'m, 'd>, side: Side, budget: StepBudget) -> Self {
        let (parts, of_roles, of_resources, of_aws) = Default::default();
        Self { workspace, side, budget, parts, of_roles, of_resources, of_aws }
    }

    /// `None` if only a policy that cannot be read could allow it, or if the steps have run out. The resources that allow it
    /// are added to `granted_by`.
    pub(super) fn rule_on(
        &self,
        grants: &Grants<'w, 'm, 'd>,
        request: Request<'_>,
        granted_by: &mut Vec<&'w Object<'m, 'd>>,
    ) -> Option<Ruling> {
        let mut result = Ruling::Silent;
        for (policy, sources) in &grants.policies {
            let ruling = policy.rule_on(request, &self.budget);
            granted_by.extend(sources.iter().filter(|_| ruling != Ruling::Silent));
            result = result.max(ruling);
        }
        Some(result).filter(|result| !self.budget.is_spent() && (*result != Ruling::Silent || !grants.has_unreadable))
    }

    /// Whether the plan changes a resource that gives the `role` or the `target` one of its policies.
    pub(super) fn may_change(&self, role: Option<&'w Object<'m, 'd>>, target: Option<&'w Object<'m, 'd>>) -> bool {
        let grants = [role.map(|role| self.of_role(role)), target.map(|target| self.of_resource(target))];
        let mut sources = grants.iter().flatten().flat_map(|grants| &grants.policies).flat_map(|(_, sources)| sources);
        sources.any(|source| source.may_break())
    }

    pub(super) fn of_role(&self, role: &'w Object<'m, 'd>) -> Rc<Grants<'w, 'm, 'd>> {
        Rc::clone(self.of_roles.borrow_mut().entry(role.address()).or_insert_with(|| self.read_role(role).into()))
    }

    pub(super) fn of_resource(&self, object: &'w Object<'m, 'd>) -> Rc<Grants<'w, 'm, 'd>> {
        Rc::clone(
            self.of_resources.borrow_mut().entry(object.address()).or_insert_with(|| self.read_resource(object).into()),
        )
    }

    fn read_role(&self, role: &'w Object<'m, 'd>) -> Grants<'w, 'm, 'd> {
        let mut grants = Grants::default();
        let (inline, has_unclear) = self.parts_of(role, INLINE, self.side);
        grants.has_unreadable |= has_unclear;
        inline.into_iter().for_each(|policy| grants.add(parse(self.field(policy, "policy", self.side)), vec![policy]));
        for kind in ATTACHMENTS {
            let (attachments, has_unclear) = self.parts_of(role, kind, self.side);
            grants.has_unreadable |= has_unclear;
            for attachment in attachments {
                self.attached(attachment, self.side).iter().for_each(|arn| self.attach(&mut grants, arn, attachment));
            }
        }

        // A role also lists what other resources have given it so far. The rest is its own, or comes from outside the workspace.
        let former = |kind| self.parts_of(role, kind, Side::Before).0;
        let names = Vec::from_iter(former(INLINE).into_iter().map(|part| self.field(part, "name", Side::Before)));
        let arns =
            Vec::from_iter(ATTACHMENTS.into_iter().flat_map(former).flat_map(|one| self.attached(one, Side::Before)));
        let listed = |attribute: &str| values_at(self.workspace.values(role, self.side), &[attribute.to_owned()]);
        for block in listed("inline_policy") {
            if block.field("name").is_none_or(|name| name.is_unseen() || !names.contains(&name)) {
                grants.add(
                    parse(if matches!(block, Value::Object(_)) { block.get("policy") } else { &block }),
                    vec![role],
                );
            }
        }
        for arn in listed("managed_policy_arns").iter().filter(|arn| arn.is_unseen() || !arns.contains(arn)) {
            self.attach(&mut grants, arn, role);
        }
        grants
    }

    fn attached(&self, attachment: &Object<'m, 'd>, side: Side) -> Vec<Value<'m>> {
        let values = self.workspace.values(attachment, side);
        ["policy_arn", "policy_arns"].into_iter().flat_map(|name| values_at(values, &[name.to_owned()])).collect()
    }

    fn attach(&self, grants: &mut Grants<'w, 'm, 'd>, arn: &Value<'m>, attachment: &'w Object<'m, 'd>) {
        match self.workspace.find("aws_iam_policy", arn, self.side) {
            Named::Managed(policy) => {
                grants.add(parse(self.field(policy, "policy", self.side)), vec![attachment, policy])
            }
            _ => grants.add(visible(arn).and_then(|arn| self.of_aws(arn)), vec![attachment]),
        }
    }

    fn of_aws(&self, arn: &str) -> Option<IamPolicy> {
        let name = arn.split_once(":iam::aws:policy/")?.1.rsplit('/').next()?;
        let all = self.of_aws.get_or_init(|| {
            let listed = plangate_catalog::provider_of(ROLE).into_iter().flat_map(|rules| &rules.managed_policies);
            let text =
                |actions| json!({ "Statement": { "Effect": "Allow", "Action": actions, "Resource": "*" } }).to_string();
            listed.filter_map(|(name, actions)| Some((name.as_str(), parse(&plain(&text(actions)))?))).collect()
        });
        all.get(name).cloned()
    }

    fn read_resource(&self, object: &'w Object<'m, 'd>) -> Grants<'w, 'm, 'd> {
        let Some(rule) = plangate_catalog::find(object.kind).and_then(|entry| entry.resource_policy.as_ref()) else {
            return Grants::default();
        };
        let mut grants = Grants { is_required: rule.is_required, ..Grants::default() };
        let parts = |link: &Option<(String, String)>, side| {
            link.as_ref().map(|(kind, attribute)| self.parts_of(object, (kind, attribute), side)).unwrap_or_default()
        };
        let ((setters, has_unclear), (bypasses, may_bypass)) =
            (parts(&rule.set_by, self.side), parts(&rule.bypassed_by, self.side));
        grants.has_unreadable = has_unclear || may_bypass || !bypasses.is_empty();

        for setter in &setters {
            let values = self.workspace.values(setter, self.side);
            let policy = if setter.kind == "aws_lambda_permission" {
                permission(values, &self.source_of(values)).and_then(|text| parse(&text))
            } else {
                parse(self.field(setter, "policy", self.side))
            };
            grants.add(policy, vec![setter]);
        }
        if setters.is_empty() {
            // The object still repeats the policy of a resource that is gone.
            let attribute = rule.attribute.as_ref().filter(|_| parts(&rule.set_by, Side::Before).0.is_empty());
            let own = attribute.map(|name| self.field(object, name, self.side)).filter(|own| visible(own) != Some(""));
            grants.add(parse(own.unwrap_or(&rule.default.as_deref().map_or(Value::Null, plain))), vec![object]);
        }
        grants
    }

    /// The ARN that a permission admits. A reference to a new resource is only a hole, which would fit every source.
    fn source_of(&self, permission: &Value<'m>) -> Value<'m> {
        let source = permission.get("source_arn");
        let Value::Reference(text) = source else { return source.clone() };
        let address = text.strip_prefix(HOLE_BRACKETS).and_then(|rest| rest.strip_suffix(HOLE_BRACKETS));
        let kind = address.filter(|address| !address.contains(HOLE_BRACKETS)).and_then(type_of_address);
        let object = kind.and_then(|kind| self.workspace.find(kind, source, self.side).managed());
        object.map_or_else(|| source.clone(), |object| with_holes(&self.workspace.expected(object, "arn", self.side)))
    }

    /// The resources of a type whose attribute names `owner`, and whether another one may.
    fn parts_of(
        &self,
        owner: &Object<'m, 'd>,
        (kind, link): (&str, &str),
        side: Side,
    ) -> (Vec<&'w Object<'m, 'd>>, bool) {
        let mut known = self.parts.borrow_mut();
        let parts = known.entry((kind.to_owned(), side)).or_insert_with(|| {
            let mut parts = Parts::default();
            for part in self.workspace.existing(kind, side) {
                for name in values_at(self.workspace.values(part, side), &[link.to_owned()]) {
                    match self.workspace.find(owner.kind, &name, side) {
                        Named::Managed(owner) => parts.by_owner.entry(owner.address()).or_default().push(part),
                        Named::Outside => {}
                        Named::Unclear => parts.has_unclear = true,
                    }
                }
            }
            parts.into()
        });
        (parts.by_owner.get(owner.address()).cloned().unwrap_or_default(), parts.has_unclear)
    }

    /// Every attribute of a resource that is redacted as a whole is so too.
    fn field(&self, object: &'w Object<'m, 'd>, name: &str, side: Side) -> &'w Value<'m> {
        self.workspace.values(object, side).get_or_unseen(name)
    }
}

fn parse(text: &Value<'_>) -> Option<IamPolicy> {
    IamPolicy::of_attribute(&Value::String(visible(text)?.into()))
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
