//! What the apply does to one resource.

use plangate_findings::{ObjectName, Severity};

use crate::description::Description;
use crate::sentence::say;
use crate::subject::SubjectKey;

/// What kind of thing happens.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConsequenceKind {
    /// The resource is destroyed, replaced or removed from the state.
    Removal,
    /// A change that was made outside the configuration is undone.
    RevertedDrift,
    /// Such a change is harmful, and stays.
    StayingDrift,
}

/// What the apply does to one resource.
#[derive(Debug, Clone)]
pub struct Consequence<'v> {
    /// The address, as the redacted plan has it.
    pub address: &'v str,
    /// The key of a deposed object, as findings have it.
    pub deposed: Option<&'v str>,
    /// What kind of thing happens.
    pub kind: ConsequenceKind,
    /// What the description calls the resource.
    pub object: ObjectName,
    /// The sentences and their severity.
    pub description: Description,
    /// The destroyed resource that this one only configures, as a bucket policy does a bucket.
    pub owner: Option<&'v str>,
}

impl<'v> Consequence<'v> {
    /// Returns the object that it happens to.
    pub const fn subject(&self) -> SubjectKey<'v> {
        (self.address, self.deposed)
    }

    /// Takes into account that unchanged resources give all access that the removed one does. The redacted plan lacks them.
    pub fn keep_access(&mut self) {
        if self.kind == ConsequenceKind::Removal {
            self.description.severity = Some(Severity::Medium);
            self.description.details.push(say!("access-stays", "No workload loses access with it"));
        }
    }
}
