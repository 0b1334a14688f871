//! The test cases of a policy, as a person writes them: small changes, and what the guardrails must find in them.

use std::collections::BTreeMap;

use plangate_plan::address::type_of_address;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

/// A test case of a policy: sample changes, and the findings that the policy must raise for them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TestCase {
    /// The name of the test case, which is shown with its result.
    pub name: String,
    /// The resource changes that make up the test case's plan.
    pub changes: Vec<TestChange>,
    /// The codes of all expected findings, each listed once. An empty list expects a plan without findings. `CODE:PATH`
    /// also checks the finding's attribute path, or for a custom rule its id.
    pub findings: Vec<String>,
    /// The names of all `forbid` entries that are expected to block the test case's plan. If omitted, `forbid` is not
    /// checked.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub forbidden_by: Option<Vec<String>>,
}

/// The change of one resource.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "policy.v1.change")]
pub struct TestChange {
    /// The address of the changed resource, such as `aws_db_instance.main`. The resource type is taken from the
    /// address.
    pub address: String,
    /// The planned action for the resource. Default: `create` if only `after` is set, `delete` if only `before` is set,
    /// and `update` if both are set.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub action: Option<TestAction>,
    /// The full source address of the resource's provider. Default: `registry.opentofu.org/hashicorp/` followed by the
    /// first word of the resource type, or the built-in provider for `terraform_*` types.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub provider: Option<String>,
    /// The resource's attributes before the change.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub before: Option<BTreeMap<String, Value>>,
    /// The resource's attributes after the change.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub after: Option<BTreeMap<String, Value>>,
    /// The names of the attributes whose values are only known after apply.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub unknown: Vec<String>,
}

/// What happens to a resource.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum TestAction {
    /// The resource is created.
    Create,
    /// The resource is updated in place.
    Update,
    /// The resource is destroyed.
    Delete,
    /// The resource is destroyed and created again.
    Replace,
    /// The resource is removed from the state, but not destroyed.
    Forget,
}

impl TestCase {
    /// The plan document of the changes.
    ///
    /// # Errors
    /// A change is incomplete. The text names what is wrong.
    pub fn plan_document(&self) -> Result<Vec<u8>, String> {
        let changes = self.changes.iter().map(TestChange::resource_change).collect::<Result<Vec<_>, _>>()?;
        Ok(json!({ "format_version": "1.2", "resource_changes": changes }).to_string().into_bytes())
    }
}

impl TestChange {
    fn resource_change(&self) -> Result<Value, String> {
        let Self { address, .. } = self;
        let kind = type_of_address(address).ok_or_else(|| format!("`{address}` is not the address of a resource"))?;
        let action = match (self.action, &self.before, &self.after) {
            (Some(action), ..) => action,
            (None, None, Some(_)) => TestAction::Create,
            (None, Some(_), None) => TestAction::Delete,
            (None, Some(_), Some(_)) => TestAction::Update,
            (None, None, None) => return Err(format!("`{address}` needs `before`, `after` or `action`")),
        };
        let (actions, is_there, remains): (&[&str], bool, bool) = match action {
            TestAction::Create => (&["create"], false, true),
            TestAction::Update => (&["update"], true, true),
            TestAction::Delete => (&["delete"], true, false),
            TestAction::Replace => (&["delete", "create"], true, true),
            TestAction::Forget => (&["forget"], true, false),
        };
        if !is_there && self.before.is_some() || !remains && self.after.is_some() {
            let side = if remains { "before" } else { "after" };
            return Err(format!(
                "the test change `{address}` has an `action` that cannot have `{side}` values: leave out `{side}`"
            ));
        }
        let side =
            |exists: bool, given: &Option<BTreeMap<String, Value>>| exists.then(|| given.clone().unwrap_or_default());
        let unknown: BTreeMap<&str, bool> = self.unknown.iter().map(|name| (name.as_str(), true)).collect();
        Ok(json!({
            "address": address,
            "type": kind,
            "provider_name": self.provider.clone().unwrap_or_else(|| default_provider(kind)),
            "change": {
                "actions": actions,
                "before": side(is_there, &self.before),
                "after": side(remains, &self.after),
                "after_unknown": unknown,
            },
        }))
    }
}

fn default_provider(kind: &str) -> String {
    match kind.split('_').next().unwrap_or(kind) {
        "terraform" => "terraform.io/builtin/terraform".to_owned(),
        name => format!("registry.opentofu.org/hashicorp/{name}"),
    }
}
