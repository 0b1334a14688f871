//! The roles that have made a plan, as `aws_caller_identity` has returned them.

use super::PlanDocument;

/// The data source that returns the caller's ARN.
pub const CALLER_SOURCE: &str = "aws_caller_identity";

/// The names of those roles.
#[derive(Debug, Default)]
pub struct CallerRoles(pub Vec<String>);

impl CallerRoles {
    pub fn from_plan(plan: &PlanDocument<'_>) -> Self {
        let callers = plan.callers();
        let names = callers.iter().filter_map(|arn| arn.split_once(":assumed-role/")?.1.split('/').next());
        Self(names.map(str::to_owned).collect())
    }

    /// Whether a text has one of the names, alone or in an ARN.
    pub fn are_named_in(&self, text: &str) -> bool {
        let mut words = text.split(|c: char| !c.is_ascii_alphanumeric() && !"+=.@_-".contains(c));
        self.0.iter().any(|name| text.contains(name)) && words.any(|word| self.0.iter().any(|name| name == word))
    }

    /// The variables of the root module that have one of the names.
    pub fn naming_variables(&self, plan: &PlanDocument<'_>) -> Vec<String> {
        let variables = if self.0.is_empty() { Vec::new() } else { plan.sources.variables() };
        let naming = variables.into_iter().filter(|(_, value)| value.texts().any(|text| self.are_named_in(text)));
        naming.map(|(name, _)| name.into_owned()).collect()
    }

    /// Whether a variable or a constant in the plan JSON has one of the names. It lacks local values.
    pub fn are_named_in_plan(&self, plan: &PlanDocument<'_>) -> bool {
        self.are_named_in(plan.sources.variables) || self.are_named_in(plan.sources.configuration)
    }
}
