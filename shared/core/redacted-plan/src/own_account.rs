//! Infers the AWS account of a plan outside a run. A run gets it from its providers.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use plangate_plan::address::block_of_address;
use plangate_plan::document::PlanDocument;
use plangate_plan::provider_target::account_of;
use plangate_plan::value::Value;

use crate::{RedactedPlanView, Shown};

/// The account in the ARNs of the workspace's resources, if there is exactly one.
pub fn from_plan(plan: &PlanDocument<'_>, view: &RedactedPlanView<'_>) -> Option<String> {
    if let Some(account) = plan.account() {
        return Some(account);
    }

    // An excerpt of a plan lacks the unchanged resources, but has their ARNs where other resources refer to them.
    let arguments = plan.sources().arguments();
    let mut accounts = BTreeSet::new();
    for resource in &view.resources {
        let source = || arguments.get(&block_of_address(&resource.address));
        let expressions = LazyCell::new(|| source().and_then(|json| Value::of_document(json)).unwrap_or(Value::Null));
        for attribute in &resource.attributes {
            if let Some(Shown::Known(value)) = &attribute.after {
                // Only an attribute with an ARN is worth parsing the expressions.
                let mut named = value.texts().filter_map(account_of).peekable();
                if named.peek().is_some() && refers_only_to_resources(expressions.get(&attribute.path)) {
                    accounts.extend(named);
                }
            }
        }
    }

    match Vec::from_iter(accounts).as_slice() {
        [only] => Some((*only).to_owned()),
        _ => None,
    }
}

/// True for `aws_sns_topic.alarms.arn`. False for a constant, a variable or a data source.
fn refers_only_to_resources(expression: &Value<'_>) -> bool {
    let Some(references) = expression.field("references") else { return false };
    references.texts().all(|reference| reference.starts_with("aws_"))
}
