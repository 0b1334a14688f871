//! What the apply of a plan evaluates, and from which inputs.

use crate::actions::Actions;
use crate::document::{InputGraph, PlanDocument};

impl PlanDocument<'_> {
    /// The addresses whose arguments the apply evaluates: of resources, actions and outputs. They can contain secrets.
    pub fn evaluated_addresses(&self) -> Vec<String> {
        let is_evaluated =
            |actions: &Actions| !matches!(actions, Actions::NoOp | Actions::Read | Actions::Delete | Actions::Forget);
        let rows = self.planned.rows.iter().filter(|row| is_evaluated(&row.actions)).map(|row| row.address.to_string());
        let actions = self.additions.invocations.iter().filter_map(|action| action.address.as_deref());
        let outputs = self.planned.outputs.iter().filter(|output| is_evaluated(&output.actions));
        rows.chain(actions.map(str::to_owned)).chain(outputs.map(|output| format!("output.{}", output.name))).collect()
    }

    /// The addresses of all instances of resources and data sources, some of them twice. They can contain secrets.
    pub fn instance_addresses(&self) -> impl Iterator<Item = &str> {
        let planned = self.planned.rows.iter().map(|row| row.address.as_ref());
        planned.chain(self.sources.stored.iter().map(|object| object.address.as_ref()))
    }

    /// The graph that the runner has recorded. Without one, it is empty.
    pub fn input_graph(&self) -> InputGraph {
        serde_json::from_str(self.sources.inputs).unwrap_or_default()
    }

    /// Whether both plans have the same values of the root module's variables.
    pub(crate) fn has_variables_of(&self, other: &PlanDocument<'_>) -> bool {
        self.sources.variables == other.sources.variables
    }
}
