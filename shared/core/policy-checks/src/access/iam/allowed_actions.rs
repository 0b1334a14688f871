//! Tells which actions some policies allow on any resource and under any condition.

use plangate_plan::value::Value;

use crate::access::iam::glob::Glob;
use crate::access::iam::name_set::{NamePattern, NameSet, strings};
use crate::access::step_budget::StepBudget;

/// An action that starts with another word counts as a write.
const READ_VERBS: [&str; 9] = ["batchget", "describe", "get", "list", "lookup", "query", "scan", "search", "view"];

const ARN_PARTS: usize = 6;

/// The actions of policies that apply together.
#[derive(Default)]
pub(crate) struct AllowedActions {
    allowed: Vec<NameSet<Glob>>,
    /// The patterns under `Resource` of each of those statements. Empty if it has `NotResource`.
    resources: Vec<Vec<Glob>>,
    /// The patterns under `Action` that may allow a write, each with its service.
    writes: Vec<(Glob, Glob)>,
    /// What is denied on every resource and without a condition.
    denied: Vec<NameSet<Glob>>,
    /// What is denied without a condition, except on the patterns under `NotResource`.
    denied_elsewhere: Vec<(NameSet<Glob>, Vec<Glob>)>,
}

fn glob(action: &str) -> Glob {
    Glob::pattern(&action.to_ascii_lowercase(), false)
}

fn any_covers(sets: &[NameSet<Glob>], action: &Glob, budget: &StepBudget) -> bool {
    let action = NameSet::In(vec![action.clone()]);
    sets.iter().any(|set| set.covers(&action, budget))
}

impl AllowedActions {
    /// Returns `None` if a document is not a policy. The patterns in `data_actions` do not count as writes.
    pub(crate) fn parse(documents: &[serde_json::Value], data_actions: &[String]) -> Option<Self> {
        let mut actions = Self::default();
        for document in documents {
            let text = document.to_string();
            let policy = Value::of_document(&text)?;
            policy.field("Statement")?.as_list().iter().try_for_each(|statement| actions.add(statement))?;
        }

        let data_actions = Vec::from_iter(data_actions.iter().map(|action| glob(action)));
        actions.writes.retain(|(_, write)| {
            let budget = StepBudget::unlimited();
            !data_actions.iter().any(|data| data.covers(write, &budget))
        });
        Some(actions)
    }

    fn add(&mut self, statement: &Value<'_>) -> Option<()> {
        let actions = NameSet::read(statement, ["Action", "NotAction"], |list| {
            Ok(strings(list)?.into_iter().map(glob).collect())
        });
        let actions = actions.ok().filter(|actions| *actions != NameSet::Unnamed)?;
        let is_unconditional =
            statement.get("Condition").is_empty() && statement.get("Resource").texts().any(|name| name == "*");

        match statement.get("Effect").text()? {
            "Allow" => {
                self.allowed.push(actions);
                self.resources.push(statement.get("Resource").texts().map(|arn| Glob::pattern(arn, true)).collect());
                for action in statement.get("Action").texts().map(str::to_ascii_lowercase) {
                    let (service, name) = action.split_once(':').unwrap_or(("*", ""));
                    if !READ_VERBS.iter().any(|verb| name.starts_with(verb)) {
                        self.writes.push((glob(service), glob(&action)));
                    }
                }
            }
            "Deny" if statement.get("Condition").is_empty() && !statement.get("NotResource").is_empty() => {
                let excepted = statement.get("NotResource").texts().map(|arn| Glob::pattern(arn, true));
                self.denied_elsewhere.push((actions, excepted.collect()));
            }
            "Deny" => self.denied.extend(is_unconditional.then_some(actions)),
            _ => return None,
        }
        Some(())
    }

    /// Whether `action` is denied unconditionally. It may be `SERVICE:*`.
    pub(crate) fn denies(&self, action: &str, budget: &StepBudget) -> bool {
        any_covers(&self.denied, &glob(action), budget)
    }

    /// Whether `action` is denied on a resource that matches the pattern `arn`. Its partition, region and account can be `*`, and then
    /// count as those of any exception.
    pub(crate) fn denies_on(&self, action: &str, arn: &str, budget: &StepBudget) -> bool {
        let (action, arn) = (glob(action), Glob::pattern(arn, false));
        let wanted = arn.split_parts(ARN_PARTS);
        let excepts = |resource: &Glob| match (resource.split_parts(ARN_PARTS).as_slice(), wanted.as_slice()) {
            ([place @ .., name], [wanted_place @ .., wanted_name]) if place.len() == wanted_place.len() => {
                name.covers(wanted_name, budget)
                    && place.iter().zip(wanted_place).all(|(one, other)| one.overlaps(other, budget))
            }
            _ => resource.overlaps(&arn, budget),
        };
        let denies = self.denied_elsewhere.iter().any(|(actions, excepted)| {
            any_covers(std::slice::from_ref(actions), &action, budget) && !excepted.iter().any(excepts)
        });
        denies && !budget.is_spent()
    }

    /// Whether a statement may allow `action` on a resource that matches the pattern `arn`.
    pub(crate) fn may_allow_on(&self, action: &str, arn: &str, budget: &StepBudget) -> bool {
        let (action, arn) = (glob(action), Glob::pattern(arn, false));
        // Part by part, or a `*` for the region could stand for the name of another resource.
        let wanted = arn.split_parts(ARN_PARTS);
        let may_match = |resource: &Glob| match resource.split_parts(ARN_PARTS) {
            parts if parts.len() == wanted.len() => {
                parts.iter().zip(&wanted).all(|(one, other)| one.overlaps(other, budget))
            }
            _ => resource.overlaps(&arn, budget),
        };
        let may_allow = self.allowed.iter().zip(&self.resources).any(|(actions, resources)| {
            any_covers(std::slice::from_ref(actions), &action, budget)
                && (resources.is_empty() || resources.iter().any(may_match))
        });
        may_allow || budget.is_spent()
    }

    /// Whether a statement may allow `action`. `SERVICE:*` asks for any write action of the service.
    pub(crate) fn may_allow(&self, action: &str, budget: &StepBudget) -> bool {
        let wanted = glob(action);
        let Some(service) = action.strip_suffix(":*").map(glob) else {
            return any_covers(&self.allowed, &wanted, budget);
        };

        let leaves_some = |set: &NameSet<Glob>| matches!(set, NameSet::NotIn(excepted) if !excepted.iter().any(|one| one.covers(&wanted, budget)));
        let is_usable =
            |(of, write): &(Glob, Glob)| of.covers(&service, budget) && !any_covers(&self.denied, write, budget);
        self.allowed.iter().any(leaves_some) || self.writes.iter().any(is_usable)
    }
}
