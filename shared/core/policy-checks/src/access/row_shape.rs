//! Evaluates resources that are one grant or one rule as a whole, spread over several attributes.

use plangate_plan::network::{ListKind, Rule};
use plangate_plan::value::Value;

use crate::access::diff::{ResourceDiff, is_unset};
use crate::access::iam::{self, IamPolicy, Unclear};
use crate::access::network::allows_more;
use crate::access::step_budget::StepBudget;
use crate::access::table::RowShape;

/// The attributes of a Lambda permission that act as conditions: attribute, condition key, and whether the value is an
/// ARN with wildcards.
const PERMISSION_CONDITIONS: [(&str, &str, bool); 5] = [
    ("source_arn", "aws:SourceArn", true),
    ("source_account", "aws:SourceAccount", false),
    ("principal_org_id", "aws:PrincipalOrgID", false),
    ("event_source_token", "lambda:EventSourceToken", false),
    ("function_url_auth_type", "lambda:FunctionUrlAuthType", false),
];

/// The changed attributes if the grant or rule is wider after the change; otherwise empty.
pub(super) fn widened(shape: RowShape, diff: ResourceDiff<'_, '_>, budget: &StepBudget) -> Vec<&'static str> {
    let is_changed = |name: &&str| {
        let attribute = diff.attribute(name);
        // The provider writes a flag that nobody has set as false.
        let stays_off = !attribute.unseen && is_unset(attribute.before) && attribute.after == Some(&Value::Bool(false));
        !attribute.is_unchanged() && !stays_off
    };
    let changed: Vec<&'static str> = shape.attributes().iter().copied().filter(is_changed).collect();
    let unseen = changed.iter().any(|name| diff.attribute(name).unseen);
    if unseen || !changed.is_empty() && is_wider(shape, diff, budget) { changed } else { Vec::new() }
}

fn is_wider(shape: RowShape, diff: ResourceDiff<'_, '_>, budget: &StepBudget) -> bool {
    // The rules before and after the change. `None` if one side cannot be parsed.
    let rules = |list: ListKind| {
        let parse_side = |side: Option<&Value<'_>>| side.map_or(Some(Vec::new()), |rule| list.parse(rule));
        parse_side(diff.before).zip(parse_side(diff.after))
    };
    match shape {
        RowShape::Attributes => false,
        RowShape::LambdaPermission => permission_widens(diff, budget).unwrap_or(true),
        RowShape::GroupRule | RowShape::SingleRule => {
            rules(ListKind::Group).is_none_or(|(before, after)| allows_more(&before, &after, budget))
        }
        RowShape::AclRule => {
            rules(ListKind::Acl).is_none_or(|(before, after)| acl_rule_widens(&before, &after, budget))
        }
    }
}

/// Whether a single rule of a network ACL allows more traffic or denies less. The other rules of the ACL are not known.
fn acl_rule_widens(before: &[Rule], after: &[Rule], budget: &StepBudget) -> bool {
    let select = |rules: &[Rule], allows: bool| -> Vec<Rule> {
        let rules = rules.iter().filter(|rule| rule.allows == allows);
        rules.map(|rule| Rule { allows: true, ..rule.clone() }).collect()
    };
    allows_more(&select(before, true), &select(after, true), budget)
        || allows_more(&select(after, false), &select(before, false), budget)
}

fn permission_widens(diff: ResourceDiff<'_, '_>, budget: &StepBudget) -> Result<bool, Unclear> {
    Ok(iam::widens(&permission(diff.before)?, &permission(diff.after)?, budget))
}

/// A Lambda permission as a policy.
pub(super) fn permission(side: Option<&Value<'_>>) -> Result<IamPolicy, Unclear> {
    let Some(row) = side else { return Ok(IamPolicy::empty()) };
    // What the rest of the permission grants can still be said. This source is no ARN, so no other source covers it.
    let source = row.get("source_arn").to_json();
    let text = |name: &str| match row.field(name) {
        Some(value) if name == "source_arn" && value.is_unseen() => Ok(Some(source.as_str())),
        value if is_unset(value) => Ok(None),
        value => value.and_then(Value::text).map(Some).ok_or(Unclear),
    };
    let mut conditions = Vec::new();
    for (attribute, key, arn) in PERMISSION_CONDITIONS {
        conditions.extend(text(attribute)?.map(|text| (key, text, arn)));
    }
    match row.field("invoked_via_function_url") {
        Some(Value::Bool(true)) => conditions.push(("lambda:InvokedViaFunctionUrl", "true", false)),
        None | Some(Value::Null | Value::Bool(false)) => {}
        Some(_) => return Err(Unclear),
    }
    IamPolicy::grant(text("principal")?.ok_or(Unclear)?, text("action")?.ok_or(Unclear)?, &conditions)
}
