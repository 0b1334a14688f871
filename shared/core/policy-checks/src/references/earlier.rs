//! What other workspaces of the same change apply first. The account has answered before they did.

use std::collections::BTreeSet;

use plangate_catalog::lookups;
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_redacted_plan::{RedactedPlanView, Shown};

use super::named::{self, Target, normalized};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct EarlierChanges {
    /// The names of the objects that they create, change, delete, or may stop using.
    names: BTreeSet<String>,
    /// Whether they can do more than that.
    is_open: bool,
}

impl EarlierChanges {
    /// Adds the plan of an earlier workspace.
    pub fn add(&mut self, plan: &RedactedPlanView<'_>) {
        // Until an output exists, its readers are planned with a mock or a default.
        self.is_open |= plan.outputs.iter().any(|output| output.actions == Actions::Create);
        let can_be_used: Vec<_> = lookups().kinds.values().filter(|kind| kind.users.is_some()).collect();

        for resource in &plan.resources {
            self.is_open |= lookups().is_opaque(&resource.kind);
            let own = named::own(resource).into_iter().flatten();
            self.names.extend(own.map(|(_, target)| normalized(&target.id.name)));

            let before = resource.attributes.iter().filter_map(|one| match &one.before {
                Some(Shown::Known(value)) => Some(value),
                _ => None,
            });
            let used =
                before.flat_map(Value::texts).filter_map(|text| can_be_used.iter().find_map(|kind| kind.parse(text)));
            self.names.extend(used.map(|id| normalized(&id.name)));
        }
    }

    /// Adds a workspace whose plan is not there, or cannot be read.
    pub const fn add_unknown(&mut self) {
        self.is_open = true;
    }

    pub(super) fn may_affect(&self, target: &Target) -> bool {
        self.is_open || self.names.contains(&normalized(&target.id.name))
    }
}
