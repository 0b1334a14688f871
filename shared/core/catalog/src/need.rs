//! The access that a reference needs in order to work.

use serde::Deserialize;

use crate::terms::{Clauses, ValuePath};

/// A need of a role, of a service, or of a load balancer: it has one of `role`, `service` and `groups`. `needs.md` explains the fields.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Need {
    /// Records store it, so a released one must not change.
    pub id: String,
    pub each: Option<ValuePath>,
    #[serde(default, rename = "if")]
    pub state: Clauses,
    /// Unlike `if`, it leaves the need alone while a value is not known.
    pub unless: Option<Clauses>,
    pub to: ValuePath,
    #[serde(rename = "type")]
    pub kind: Option<String>,
    #[serde(default)]
    pub by_name: bool,
    #[serde(default)]
    pub below: String,
    #[serde(default)]
    pub actions: Vec<String>,
    pub role: Option<ValuePath>,
    pub service: Option<String>,
    pub source: Option<ValuePath>,
    pub groups: Option<ValuePath>,
    /// The first of them that is set counts.
    #[serde(default)]
    pub ports: Vec<ValuePath>,
    pub who: Option<ValuePath>,
    #[serde(default)]
    pub verb: String,
    #[serde(default)]
    pub is_guess: bool,
}

impl Need {
    /// Iterates over all that it reads.
    pub fn paths(&self) -> impl Iterator<Item = &ValuePath> {
        let optional = [&self.role, &self.source, &self.groups, &self.who].into_iter().flatten();
        let clauses = self.unless.iter().chain([&self.state]).flat_map(Clauses::paths);
        optional.chain([&self.to]).chain(&self.ports).chain(clauses)
    }

    /// Iterates over the attributes of the resource that it reads.
    pub fn attributes(&self) -> impl Iterator<Item = &str> {
        self.paths().map(|path| path.attribute(self.each.as_ref()))
    }
}

/// Where the policy is that says who may use an object.
#[derive(Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ResourcePolicy {
    /// Its own attribute with the policy.
    pub attribute: Option<String>,
    /// A type that sets the policy instead, and its attribute that names the object.
    pub set_by: Option<(String, String)>,
    /// The same for a type that admits callers in another way. With such a resource, nothing is known.
    pub bypassed_by: Option<(String, String)>,
    /// The policy that AWS writes if there is none.
    pub default: Option<String>,
    /// Whether IAM policies count only if this one admits their account.
    pub is_required: bool,
}
