//! The cloud and the state of one workspace, and the engine that plans and applies there.

use std::collections::BTreeSet;

use plangate_records::protocol::receipt::{OrphanedLock, PhaseFailure};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::files::{Values, outputs_in};

#[derive(Debug, Default)]
pub(in crate::tests::team) struct Estate {
    pub(in crate::tests::team) cloud: Values,
    pub(in crate::tests::team) state: Values,
    pub(in crate::tests::team) serial: usize,
    pub(in crate::tests::team) lock: Option<OrphanedLock>,
    /// How the next apply fails.
    pub(in crate::tests::team) next_failure: Option<PhaseFailure>,
    pub(in crate::tests::team) fails_plans: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::tests::team) struct Change {
    pub(in crate::tests::team) name: String,
    pub(in crate::tests::team) before: Option<String>,
    pub(in crate::tests::team) after: Option<String>,
}

/// What an apply carries out, whatever the cloud has by then.
#[derive(Debug, Default, Serialize, Deserialize)]
pub(super) struct PlanFile {
    /// The state after the refresh.
    pub(super) refreshed: Values,
    pub(super) changes: Vec<Change>,
    /// The outputs of `network`, if the plan has read them.
    pub(super) read: Option<Values>,
}

impl Change {
    pub(in crate::tests::team) fn address(&self) -> String {
        format!("terraform_data.{}", self.name)
    }

    fn make_in(&self, values: &mut Values) {
        match &self.after {
            Some(value) => values.insert(self.name.clone(), value.clone()),
            None => values.remove(&self.name),
        };
    }

    fn to_json(&self, wrap: fn(&String) -> Value, marks: &Value) -> Value {
        let action = match (&self.before, &self.after) {
            (before, after) if before == after => "no-op",
            (None, _) => "create",
            (_, None) => "delete",
            _ => "update",
        };
        json!({ "actions": [action], "before": self.before.as_ref().map(wrap), "after": self.after.as_ref().map(wrap),
            "before_sensitive": marks, "after_sensitive": marks, "after_unknown": marks })
    }

    fn to_row(&self) -> Value {
        let change = self.to_json(|value| json!({ "input": value }), &json!({}));
        json!({ "address": self.address(), "mode": "managed", "type": "terraform_data", "change": change })
    }
}

/// Each name of either side, whether its value differs or not.
fn pairs(before: &Values, after: &Values) -> Vec<Change> {
    let pair = |name: &String| Change {
        name: name.clone(),
        before: before.get(name).cloned(),
        after: after.get(name).cloned(),
    };
    BTreeSet::from_iter(before.keys().chain(after.keys())).into_iter().map(pair).collect()
}

fn differences(before: &Values, after: &Values) -> Vec<Change> {
    pairs(before, after).into_iter().filter(|one| one.before != one.after).collect()
}

impl Estate {
    pub(super) fn with(values: Values) -> Self {
        Self { cloud: values.clone(), state: values, serial: 1, ..Self::default() }
    }

    /// Returns the plan file and the plan JSON. Its drift is only what the cloud has differently from the state.
    pub(super) fn plan(&self, wanted: &Values) -> (PlanFile, Value) {
        let mut refreshed = self.cloud.clone();
        refreshed.retain(|name, _| self.state.contains_key(name));
        let changes = differences(&refreshed, wanted);

        let rows = |changes: &[Change]| Vec::from_iter(changes.iter().map(Change::to_row));
        let outputs = pairs(&outputs_in(&self.state), &outputs_in(wanted));
        let outputs = outputs.iter().map(|one| (one.name.clone(), one.to_json(|value| json!(value), &json!(false))));
        let document = json!({
            "plangate_plan": { "projection": 2 },
            "format_version": "1.2",
            "resource_drift": rows(&differences(&self.state, &refreshed)),
            "resource_changes": rows(&changes),
            "output_changes": Value::from_iter(outputs),
        });
        (PlanFile { refreshed, changes, read: None }, document)
    }

    /// What would have to change for the cloud to have `wanted`.
    pub(in crate::tests::team) fn differences_from(&self, wanted: &Values) -> Vec<Change> {
        differences(&self.cloud, wanted)
    }

    /// Whether the plan changes a resource or an output.
    pub(super) fn is_changed_by(&self, plan: &PlanFile) -> bool {
        !plan.changes.is_empty() || outputs_in(&self.state) != outputs_in(&plan.refreshed)
    }

    /// Makes the first `count` changes. Returns them with the values that they have really replaced.
    pub(super) fn apply(&mut self, plan: &PlanFile, count: usize) -> Vec<Change> {
        let mut state = plan.refreshed.clone();
        let mut made = Vec::new();
        for change in &plan.changes[..count] {
            made.push(Change { before: self.cloud.get(&change.name).cloned(), ..change.clone() });
            change.make_in(&mut self.cloud);
            change.make_in(&mut state);
        }
        if state != self.state {
            (self.state, self.serial) = (state, self.serial + 1);
        }
        made.retain(|change| change.before != change.after);
        made
    }
}
