//! The account in which a plan acts, for a trial. A run has it from its providers.

use std::collections::BTreeSet;

use plangate_plan::document::PlanDocument;
use plangate_plan::projection::{ProjectionView, Shown, block_of_address};
use plangate_plan::provider_target::account_of;
use serde_json::Value;

/// The account in the ARNs of the workspace's resources, if there is exactly one.
pub(super) fn of(document: &PlanDocument<'_>, view: &ProjectionView<'_>) -> Option<String> {
    if let Some(account) = document.account() {
        return Some(account);
    }
    // An excerpt of a plan lacks the unchanged resources, but has their ARNs where other resources refer to them.
    let arguments = document.sources().arguments();
    let mut accounts = BTreeSet::new();
    for resource in &view.resources {
        let Some(text) = arguments.get(&block_of_address(&resource.address)) else { continue };
        let expressions: Value = serde_json::from_str(text).unwrap_or_default();
        for attribute in &resource.attributes {
            if let Some(Shown::Known(value)) = &attribute.after
                && expressions.get(&attribute.path).is_some_and(refers_only_to_resources)
            {
                accounts.extend(value.texts().filter_map(account_of));
            }
        }
    }
    match Vec::from_iter(accounts).as_slice() {
        [only] => Some((*only).to_owned()),
        _ => None,
    }
}

/// True for `aws_sns_topic.alarms.arn`. False for a constant, a variable or a data source.
fn refers_only_to_resources(expression: &Value) -> bool {
    let Some(references) = expression.get("references").and_then(Value::as_array) else { return false };
    references.iter().all(|reference| reference.as_str().is_some_and(|text| text.starts_with("aws_")))
}
