//! The section in which the runner records what the arguments of each change are made of. Plan JSON has no local values and no
//! `dynamic` blocks, so only the files can tell. The comparison of two plans reads it, and the check of grants to the plan role.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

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

impl InputGraph {
    /// The nodes that `start` is made of, also through the arguments of data sources and of changed resources.
    pub fn sources_of(&self, start: usize) -> Vec<&Input> {
        let mut seen = BTreeSet::from([start]);
        let mut open = vec![start];
        let mut found = Vec::new();
        while let Some(position) = open.pop() {
            let Some(input) = self.nodes.get(position) else { continue };
            let parts = match input {
                Input::All(parts) => parts.clone(),
                Input::Attribute { address, path, arguments } => {
                    let of_change = self.arguments.get(address).zip(path.first()).and_then(|(all, step)| match step {
                        InputStep::Key(name) => all.get(name).copied(),
                        _ => None,
                    });
                    arguments.iter().copied().chain(of_change).collect()
                }
                Input::Clock | Input::CallerName | Input::Unresolved => Vec::new(),
            };
            open.extend(parts.into_iter().filter(|part| seen.insert(*part)));
            found.push(input);
        }
        found
    }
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
    /// A constant or a variable with the name of a role that has made the plan.
    CallerName,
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
