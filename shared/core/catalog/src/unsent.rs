//! The attributes that an update in place does not send while they stay. Autoscalers and deployments change them between a plan and its
//! apply, which then keeps their new values.

use serde::Deserialize;

/// Attributes that the provider sends together, and only if one of them or of `sent_with` changes.
///
/// `tests/real/test_unsent_attributes.py` needs a case for each of them.
#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct UnsentGroup {
    pub attributes: Vec<String>,
    /// The other attributes whose change makes the provider send the planned values of `attributes`, or wait for them.
    pub sent_with: Vec<String>,
    /// The attributes that nobody can set, and that change along with `attributes`.
    pub derived: Vec<String>,
}

impl UnsentGroup {
    /// The attributes that an update must leave alone, so that nothing of the group is sent.
    pub fn members(&self) -> impl Iterator<Item = &str> {
        self.attributes.iter().chain(&self.sent_with).map(String::as_str)
    }

    /// The attributes that can then change in the cloud without changing what the apply writes.
    pub fn excused(&self) -> impl Iterator<Item = &str> {
        self.attributes.iter().chain(&self.derived).map(String::as_str)
    }
}
