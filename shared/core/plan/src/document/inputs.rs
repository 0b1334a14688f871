//! The section in which the runner records what the arguments of each change are made of. Plan JSON has no local values and no
//! `dynamic` blocks, so only the files can tell. Only the comparison of two plans reads it.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::actions::Actions;
use crate::document::PlanDocument;

/// The section with the [`InputGraph`] of a plan.
pub const INPUTS_SECTION: &str = "plangate_inputs";
/// The argument under which the graph has the provisioners of a resource, with their connections.
pub const PROVISIONER_ARGUMENT: &str = "provisioner";

/// A dependency graph from arguments to the attributes that they read. Its addresses and keys can contain secrets.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct InputGraph {
    /// A position in `nodes`, by the address of a change and the top-level name of an argument. Constant arguments are left out.
    /// An output has the address `output.NAME` and the argument `value`.
    pub arguments: BTreeMap<String, BTreeMap<String, usize>>,
    pub nodes: Vec<Input>,
}

/// What a value is made of.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Input {
    /// These nodes.
    All(Vec<usize>),
    /// A part of one instance of a resource or a data source.
    Attribute {
        address: String,
        path: Vec<InputStep>,
        /// The node of a data source's own arguments.
        arguments: Option<usize>,
    },
    /// The time of the plan.
    Clock,
    /// A reference that the files do not explain.
    Unresolved,
}

/// A step into a value.
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum InputStep {
    /// A field, or a position in decimal digits.
    Key(String),
    /// Each field or element.
    Any,
    /// Each element of a list. Any other value stands for itself.
    Splat,
    /// Only the keys of an object or a map, also of those in a list. It ends a path.
    Keys,
}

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
    pub(crate) fn input_graph(&self) -> InputGraph {
        serde_json::from_str(self.sources.inputs).unwrap_or_default()
    }

    /// Whether both plans have the same values of the root module's variables.
    pub(crate) fn has_variables_of(&self, other: &PlanDocument<'_>) -> bool {
        self.sources.variables == other.sources.variables
    }
}
