//! The section in which the runner lists the unknown values that are one reference alone.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

/// The section with the [`Proofs`].
pub const PROOFS_SECTION: &str = "plangate_proofs";

/// An attribute of a resource of the same plan.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Reference {
    /// The address of an instance.
    pub address: String,
    /// The name of one of its attributes.
    pub attribute: String,
}

/// What an unknown value will be.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(untagged)]
pub enum Referred {
    /// The value of this attribute.
    One(Reference),
    /// A list or set with the values of these attributes, in any order, and with nothing else.
    List(Vec<Reference>),
    /// An IAM policy that `jsonencode` makes.
    Policy {
        /// Its JSON. Each constant is a string, a number is the position of a reference, and null is anything else.
        json: String,
        /// The references in it.
        references: Vec<Reference>,
    },
}

impl Referred {
    /// All its references.
    pub fn all(&self) -> &[Reference] {
        match self {
            Self::One(reference) => std::slice::from_ref(reference),
            Self::List(references) | Self::Policy { references, .. } => references,
        }
    }
}

/// The proven references: by the address of an instance, and by the path of an unknown value in it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SoleReferences(pub BTreeMap<String, BTreeMap<String, Referred>>);

/// What the files of the configuration prove about unknown values.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proofs {
    /// The values that are one reference alone.
    pub references: SoleReferences,
    /// The paths whose expression is null, so that the provider computes them, by the address of an instance.
    pub nulls: BTreeMap<String, BTreeSet<String>>,
}
