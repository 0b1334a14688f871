//! The roles that have made a plan, as `aws_caller_identity` has returned them.

use std::collections::BTreeSet;

use super::{CALLER_SOURCE, PlanDocument, StoredObject};

/// The sessions that have made a plan, and the names of their roles.
#[derive(Debug, Default)]
pub struct CallerRoles {
    sessions: BTreeSet<String>,
    names: BTreeSet<String>,
}

impl CallerRoles {
    pub fn from_plan(plan: &PlanDocument<'_>) -> Self {
        let sources = plan.sources.stored.iter().filter(|object| object.kind == CALLER_SOURCE);
        let sessions = BTreeSet::from_iter(sources.filter_map(StoredObject::arn));
        let names = sessions.iter().filter_map(|arn| arn.split_once(":assumed-role/")?.1.split('/').next());
        Self { names: names.map(str::to_owned).collect(), sessions }
    }

    /// Whether a text has the ARN of one of the plan's own sessions.
    pub fn have_session_in(&self, text: &str) -> bool {
        self.sessions.iter().any(|arn| text.contains(arn))
    }

    /// Whether a text has one of the names, alone or in an ARN.
    pub fn are_named_in(&self, text: &str) -> bool {
        let mut words = text.split(|c: char| !c.is_ascii_alphanumeric() && !"+=.@_-".contains(c));
        self.names.iter().any(|name| text.contains(name)) && words.any(|word| self.names.contains(word))
    }

    /// The variables of the root module that have one of the names.
    pub fn naming_variables(&self, plan: &PlanDocument<'_>) -> Vec<String> {
        let variables = if self.names.is_empty() { Vec::new() } else { plan.sources.variables() };
        let naming = variables.into_iter().filter(|(_, value)| value.texts().any(|text| self.are_named_in(text)));
        naming.map(|(name, _)| name.into_owned()).collect()
    }

    /// Whether a variable or a constant in the plan JSON has one of the names. It lacks local values.
    pub fn are_named_in_plan(&self, plan: &PlanDocument<'_>) -> bool {
        self.are_named_in(plan.sources.variables) || self.are_named_in(plan.sources.configuration)
    }
}
