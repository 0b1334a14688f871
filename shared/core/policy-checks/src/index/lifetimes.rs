//! The objects that a plan creates and destroys. Access to them, or theirs, is no loss.

use std::collections::BTreeSet;

use plangate_base::hashing::{HashMap, HashSet};
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_redacted_plan::{RedactedPlanView, Shown};

#[derive(Default)]
pub(crate) struct Lifetimes {
    /// For each name, the types that have it.
    created: HashMap<String, BTreeSet<String>>,
    destroyed: HashMap<String, BTreeSet<String>>,
    destroyed_arns: HashSet<String>,
}

impl Lifetimes {
    /// The attributes by which other resources name an object.
    const NAMES: [&str; 7] = ["arn", "bucket", "function_name", "id", "metadata[0].name", "name", "url"];

    pub(super) fn new(plan: &RedactedPlanView<'_>) -> Self {
        let mut objects = Self::default();
        for resource in plan.resources.iter().filter(|one| one.details.deposed.is_none()) {
            // The policy of a topic has the topic's ARN.
            let has_own_arn = !resource.kind.ends_with("_policy") || resource.kind == "aws_iam_policy";
            for attribute in resource.attributes.iter().filter(|one| Self::NAMES.contains(&one.path.as_str())) {
                let (side, all) = match &resource.actions {
                    Actions::Create => (&attribute.after, &mut objects.created),
                    actions if actions.destroys() => (&attribute.before, &mut objects.destroyed),
                    _ => continue,
                };
                let Some(Shown::Known(Value::String(name))) = side else { continue };
                all.entry(name.to_string()).or_default().insert(resource.kind.to_string());
                if attribute.path == "arn" && has_own_arn && resource.actions.destroys() {
                    objects.destroyed_arns.insert(name.to_string());
                }
            }
        }
        objects
    }

    /// Whether the object of this type and name is new or destroyed.
    pub(crate) fn comes_or_goes(&self, kind: &str, name: &str) -> bool {
        self.created.get(name).is_some_and(|kinds| kinds.contains(kind)) || self.is_destroyed(kind, name)
    }

    pub(crate) fn is_destroyed(&self, kind: &str, name: &str) -> bool {
        self.destroyed.get(name).is_some_and(|kinds| kinds.contains(kind)) || self.destroyed_arns.contains(name)
    }

    /// Whether an ARN is that of a destroyed object, or of a part of one: `BUCKET/*`, `FUNCTION:live`.
    pub(crate) fn has_destroyed_arn(&self, arn: &str) -> bool {
        let ends = arn.match_indices(['/', ':']).map(|(at, _)| at).chain([arn.len()]);
        ends.filter_map(|end| arn.get(..end)).any(|start| self.destroyed_arns.contains(start))
    }
}
