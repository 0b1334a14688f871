//! The section in which the runner records what the arguments of each change are made of. Plan JSON has no local values and no
//! `dynamic` blocks, so only the files can tell. Only the comparison of two plans reads it.

use std::collections::BTreeMap;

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
