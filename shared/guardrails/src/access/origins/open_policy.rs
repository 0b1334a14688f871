//! Describes a policy whose document has unknown resources, principals or values of conditions.
//!
//! Each unknown part is replaced by the resource that it is proven to be, or by what permits most. The result is only used for words and
//! grades: such a policy is always a finding.

use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::projection::Attribute;
use plangate_plan::value::Value;
use serde_json::{Value as Json, json};

use crate::access::describe::describe as describe_known;
use crate::access::iam::{self, IamPolicy};
use crate::access::origins::Origins;
use crate::access::origins::stand_ins::{MARK, StandIns, is_list, name_of};
use crate::description::{Description, Grade, codes};
use crate::policy_documents::{Resource, render};
use crate::sides::Change;

/// Stands for a resource that is unknown and has no proof. It contains [`MARK`].
const ANY_RESOURCE: &str = "*plangate-stand-in-*";

/// Describes the attribute `name`, which gets its policy from `read`.
pub(super) fn describe<'a>(
    origins: &Origins<'_, 'a>,
    read: &Resource<'a>,
    change: Change<'_>,
    name: &str,
) -> Option<Description> {
    let known = origins.documents.arguments(read, 0, |_| Some(Value::Null))?;
    let mut stand_ins = StandIns::new(origins.account, [change.before, &known])?;
    let mut resources = BTreeSet::new();
    let arguments = origins.documents.arguments(read, 0, |attribute| match name_of(&attribute.path) {
        "resources" => {
            let references = attribute.origin.iter().flat_map(|origin| origin.referred.all());
            let own = stand_ins.arns(attribute);
            if own.is_some() {
                resources.extend(references.map(|one| one.address.clone()));
            }
            Some(own.unwrap_or_else(|| any_resource(attribute)))
        }
        "identifiers" | "values" => stand_ins.arns(attribute),
        _ => None,
    })?;
    let policy: Json = serde_json::from_str(&render(&arguments)?).ok()?;
    let is_open = |statement: &Json| statement.to_string().contains(MARK);
    let grants = |statement: &Json| statement.get("Effect").is_some_and(|effect| effect == "Allow");

    // A pattern in another statement could cover a stand-in and not the real value. So open statements are described as new, by themselves.
    // Without its open denials, the policy permits more than it will.
    let closed = with_only(&policy, |statement| !is_open(statement))?;
    let open = with_only(&policy, |statement| is_open(statement) && grants(statement))?;
    let of_policy = |before: &Value<'_>, text: String| {
        let (before, after) =
            (with_field(change.before, name, before), with_field(change.after, name, &Value::String(text.into())));
        describe_known(Change { before: &before, after: &after, ..change }, Some(name), origins.account, origins.budget)
    };
    let mut all = Vec::new();
    for (former, text) in [(&Value::Null, open.replace(ANY_RESOURCE, "*")), (change.before.get(name), closed)] {
        if !permits_no_more(origins, former, &text) {
            all.push(of_policy(former, text)?);
        }
    }
    let mut described = Description::joined(all).unwrap_or_else(|| {
        Description::graded("Sets a policy whose new statements only deny", [Grade::FurtherActions])
    });
    if !resources.is_empty() {
        described.text = format!("{}, with {} among its resources", described.text, codes(resources));
    }
    Some(stand_ins.restored(described))
}

/// Whether `policy` is certain to add nothing to `former`.
fn permits_no_more(origins: &Origins<'_, '_>, former: &Value<'_>, policy: &str) -> bool {
    match (IamPolicy::of_attribute(former), IamPolicy::parse(policy)) {
        (Some(former), Ok(policy)) => !iam::widens(&former, &policy, origins.budget),
        _ => false,
    }
}

fn any_resource(attribute: &Attribute<Value<'_>>) -> Value<'static> {
    let any = Value::String(ANY_RESOURCE.into());
    if is_list(&attribute.path) { Value::Array([any].into()) } else { any }
}

/// The text of `policy` with only these statements. The others become one without effect, so that the positions stay.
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
