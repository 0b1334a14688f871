//! Describes a policy from a document or from `jsonencode` that has unknown resources, principals or values of conditions.
//!
//! Each unknown part is replaced by the resource that it is proven to be, or by what permits most. The result is only used for words and
//! grades: such a policy is always a finding.

use std::collections::{BTreeMap, BTreeSet};

use plangate_findings::{Part, Severity};
use plangate_plan::document::{Reference, Referred};
use plangate_plan::value::Value;
use plangate_predictions::policy_document::render;
use plangate_redacted_plan::Attribute;
use serde_json::{Value as Json, json};

use crate::access::describe::describe as describe_known;
use crate::access::iam::IamPolicy;
use crate::access::origins::stand_ins::{MARK, StandIns, has_mark, is_list, name_of};
use crate::access::step_budget::StepBudget;
use crate::access::table::AttributeRule;
use crate::access::{iam, table};
use crate::description::Description;
use crate::index::WorkspaceIndex;
use crate::reference_types::proven;
use crate::sides::Change;
use crate::subject::Resource;

/// Stands for a resource that is unknown and has no proof. It contains [`MARK`].
const ANY_RESOURCE: &str = "*plangate-stand-in-*";

/// Whether the attribute `name` of this type has an IAM policy.
pub(super) fn is_policy(kind: &str, name: &str) -> bool {
    let rule = table::find(kind).map_or_else(|| table::common_rule(name), |entry| entry.rule(name));
    matches!(rule, Some(AttributeRule::Document(_)))
}

/// Returns the ARN that a reference has now, if the new one names the same thing.
pub(super) type OldArn<'f> = &'f dyn Fn(&Reference) -> Option<String>;

/// A policy with stand-ins.
struct OpenPolicy<'s> {
    stand_ins: StandIns<'s>,
    old_arn: OldArn<'s>,
    /// The old ARNs in it.
    followed: BTreeSet<String>,
}

impl OpenPolicy<'_> {
    /// The policy of the document `read`.
    fn of_read<'a>(&mut self, index: &WorkspaceIndex<'_, 'a>, read: &Resource<'a>) -> Option<Json> {
        if has_mark(&index.arguments(read, 0, |_| Some(Value::Null))?) {
            return None;
        }
        let arguments = index.arguments(read, 0, |attribute| match name_of(&attribute.path) {
            "resources" => self.resources(attribute).or_else(|| Some(any_resource(attribute))),
            "identifiers" | "values" => self.stand_ins.arns(attribute),
            _ => None,
        })?;
        serde_json::from_str(&render(&arguments)?).ok()
    }

    fn resources(&mut self, attribute: &Attribute<Value<'_>>) -> Option<Value<'static>> {
        let referred = &proven(attribute)?.referred;
        let mut arns: Vec<_> = referred.all().iter().map(|one| self.resource(one)).collect::<Option<_>>()?;
        if matches!(referred, Referred::List(_)) { Some(Value::Array(arns.into())) } else { arns.pop() }
    }

    /// Only a resource can keep its old ARN. A replaced principal is a new one, whatever its name.
    fn resource(&mut self, reference: &Reference) -> Option<Value<'static>> {
        let Some(arn) = (self.old_arn)(reference) else { return self.stand_ins.arn(reference) };
        self.followed.insert(arn.clone());
        Some(Value::String(arn.into()))
    }

    /// Moves old ARNs to statements of their own, because a statement with any stand-in is described as new.
    fn separate_followed(&self, policy: &mut Json) -> Option<()> {
        let statements = policy.get_mut("Statement")?.as_array_mut()?;
        let mut separated = Vec::new();
        for statement in statements.iter_mut() {
            let resources = statement.get("Resource").and_then(Json::as_array).into_iter().flatten().cloned();
            let (old, others): (Vec<_>, Vec<_>) =
                resources.partition(|one| one.as_str().is_some_and(|arn| self.followed.contains(arn)));
            if !old.is_empty() && !others.is_empty() {
                let mut own = statement.clone();
                own.as_object_mut()?.remove("Sid");
                *own.get_mut("Resource")? = old.into();
                *statement.get_mut("Resource")? = others.into();
                separated.push(own);
            }
        }
        statements.extend(separated);
        Some(())
    }

    /// The policy that `jsonencode` makes, see [`Referred::Policy`].
    fn of_json(&mut self, json: &str, references: &[Reference]) -> Option<Json> {
        if json.contains(MARK) {
            return None;
        }
        let mut policy: Json = serde_json::from_str(json).ok()?;
        let statements = policy.get_mut("Statement")?;
        if statements.is_object() {
            *statements = json!([statements.take()]);
        }
        for statement in statements.as_array_mut()? {
            let statement = statement.as_object_mut()?;
            statement.remove("Sid");
            for (element, value) in statement {
                self.fill(element, value, references)?;
            }
        }
        Some(policy)
    }

    /// Replaces what is not constant in an element of a statement.
    fn fill(&mut self, element: &str, value: &mut Json, references: &[Reference]) -> Option<()> {
        match value {
            Json::String(_) => return Some(()),
            Json::Array(items) => return items.iter_mut().try_for_each(|item| self.fill(element, item, references)),
            Json::Object(fields) => {
                return fields.values_mut().try_for_each(|field| self.fill(element, field, references));
            }
            Json::Null | Json::Bool(_) | Json::Number(_) => {}
        }
        let reference = value.as_u64().and_then(|at| references.get(usize::try_from(at).ok()?));
        let own = reference.and_then(|reference| {
            if element == "Resource" { self.resource(reference) } else { self.stand_ins.arn(reference) }
        });
        *value = match (element, own) {
            ("Resource", None) => ANY_RESOURCE.into(),
            ("Condition" | "Principal" | "Resource", Some(own)) => own.text()?.into(),
            _ => return None,
        };
        Some(())
    }
}

/// Describes what an unknown `attribute` with a policy grants, if anything. Returns `None` if the policy cannot be made out.
pub(super) fn gains<'a>(
    index: &WorkspaceIndex<'_, 'a>,
    resource: &Resource<'a>,
    attribute: &Attribute<Value<'a>>,
    change: Change<'_>,
    old_arn: OldArn<'_>,
    account: Option<&str>,
    budget: &StepBudget,
) -> Option<Option<Description>> {
    let name = attribute.path.as_str();
    let mut parts =
        OpenPolicy { stand_ins: StandIns::new(account, [change.before])?, old_arn, followed: BTreeSet::new() };
    let mut policy = match &attribute.origin.as_ref()?.referred {
        Referred::Policy { json, references } => parts.of_json(json, references)?,
        _ => parts.of_read(index, index.read_for(resource, attribute)?)?,
    };
    parts.separate_followed(&mut policy)?;
    let OpenPolicy { stand_ins, .. } = parts;
    let is_open = |statement: &Json| statement.to_string().contains(MARK);
    let grants = |statement: &Json| statement.get("Effect").is_some_and(|effect| effect == "Allow");

    // A pattern in another statement could cover a stand-in and not the real value. So open statements are described as new, by themselves.
    // Without its open denials, the policy permits more than it will.
    let closed = with_only(&policy, |statement| !is_open(statement))?;
    let is_unbounded = |statement: &Json| {
        let resources = statement.get("Resource").map(Json::to_string).unwrap_or_default();
        resources.contains(ANY_RESOURCE) && !resources.contains("\"*\"")
    };
    let open = |unbounded: bool| {
        let text = with_only(&policy, |one| is_open(one) && grants(one) && is_unbounded(one) == unbounded)?;
        Some((&Value::Null, text.replace(ANY_RESOURCE, "*"), unbounded))
    };
    let of_policy = |before: &Value<'_>, text: String| {
        let (before, after) =
            (with_field(change.before, name, before), with_field(change.after, name, &Value::String(text.into())));
        describe_known(Change { before: &before, after: &after, ..change }, Some(name), account, budget)
    };
    // The former policy of one object justifies nothing on another.
    let is_target = |name: &&str| table::find(change.kind).is_some_and(|entry| entry.is_target(name));
    let is_moved = change.actions.forgets() || change.before.differing(change.after).iter().any(is_target);
    let mut all = Vec::new();
    for (former, text, unbounded) in [open(false)?, open(true)?, (change.before.get(name), closed, false)] {
        if is_moved && !former.is_empty() || !permits_no_more(former, &text, budget) {
            let mut description = of_policy(former, text)?;
            if unbounded {
                // The wildcard is only the worst case.
                description.substitute(&Part::AllResources, &"resources that are unknown until apply".into());
                description.severity = description.severity.filter(|severity| *severity != Severity::High);
            }
            all.push(description);
        }
    }
    Some(Description::joined(all).map(|described| stand_ins.restored(described)))
}

/// Whether `policy` is certain to add nothing to `former`.
fn permits_no_more(former: &Value<'_>, policy: &str, budget: &StepBudget) -> bool {
    match (IamPolicy::of_attribute(former), IamPolicy::parse(policy)) {
        (Some(former), Ok(policy)) => !iam::widens(&former, &policy, budget),
        _ => false,
    }
}

fn any_resource(attribute: &Attribute<Value<'_>>) -> Value<'static> {
    let any = Value::String(ANY_RESOURCE.into());
    if is_list(&attribute.path) { Value::Array([any].into()) } else { any }
}

/// The text of `policy` with only these statements. The others become one without effect, so that it stays a valid policy.
fn with_only(policy: &Json, is_kept: impl Fn(&Json) -> bool) -> Option<String> {
    let mut policy = policy.clone();
    for statement in policy.get_mut("Statement")?.as_array_mut()? {
        if !is_kept(statement) {
            *statement = json!({ "Effect": "Deny", "Action": "none:None", "Resource": "none" });
        }
    }
    Some(policy.to_string())
}

fn with_field<'v>(object: &Value<'v>, name: &str, value: &Value<'v>) -> Value<'v> {
    let mut fields: BTreeMap<_, _> = object.fields().iter().cloned().collect();
    fields.insert(name.to_owned().into(), value.clone());
    Value::Object(fields.into_iter().collect())
}
