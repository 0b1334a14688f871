//! The section in which the plan phase records what the roles of the apply, and of later plans, are allowed to do. No projection reads it.

use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The section with the [`RolePolicies`] of each role, by its ARN. A role that could not be read has null.
pub const PERMISSIONS_SECTION: &str = "plangate_permissions";

/// Stands for the ARN of the role that a provider has if it assumes none.
pub const WORKSPACE_ROLE: &str = "workspace";

/// Precedes the name of a role in the key of its counterpart during a plan.
pub const PLAN_ROLE_PREFIX: &str = "plan:";

/// The policy documents of an IAM role.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RolePolicies {
    /// Its inline and attached policies.
    pub policies: Vec<Value>,
    /// Its permissions boundary.
    pub boundary: Option<Value>,
}
