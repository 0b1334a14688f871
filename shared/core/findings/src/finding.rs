//! A finding as a check reports it.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::fmt;

use crate::detail::{Detail, deposed_key, join_path};
use crate::finding_code::FindingCode;

/// One reason why a run cannot be auto-approved, with its location. It never has a value from the plan.
#[derive(Debug, Clone)]
pub struct Finding {
    pub reason: FindingCode,
    /// The address of the resource, or the name of the output, check or block.
    pub address: Option<String>,
    /// The key of the object, if an interrupted replacement has left it at the address of the one in use.
    pub deposed: Option<String>,
    pub detail: Option<Detail>,
}

impl Finding {
    /// Creates a finding about the plan as a whole.
    pub const fn plan(reason: FindingCode) -> Self {
        Self { reason, address: None, deposed: None, detail: None }
    }

    /// Creates a finding at an address.
    pub fn at(reason: FindingCode, address: impl Into<String>) -> Self {
        Self { reason, address: Some(address.into()), deposed: None, detail: None }
    }

    /// Creates a finding about the object with this address and deposed key.
    pub fn about(reason: FindingCode, (address, deposed): (&str, Option<&str>)) -> Self {
        Self { deposed: deposed.map(|key| deposed_key(key).to_owned()), ..Self::at(reason, address) }
    }

    /// Returns the address, unless the finding is about a deposed object.
    pub fn address_in_use(&self) -> Option<&str> {
        if self.deposed.is_none() { self.address.as_deref() } else { None }
    }

    /// Whether it says what will break: a need, a constraint or a reference of the catalog, or a partial loss of access.
    pub fn is_breakage(&self) -> bool {
        self.reason.is_breakage() || matches!(self.detail, Some(Detail::Breaks(_) | Detail::Reference(_)))
    }

    /// Adds a detail.
    #[must_use]
    pub fn with(self, detail: Detail) -> Self {
        Self { detail: Some(detail), ..self }
    }

    /// Adds the name of an attribute.
    #[must_use]
    pub fn attribute(self, name: &str) -> Self {
        self.with(Detail::Attribute(name.to_owned()))
    }

    /// Restores the real reason of a finding that an old release has stored under a stand-in code, where it can be described.
    #[must_use]
    pub fn without_stand_in(self) -> Self {
        match self.detail {
            Some(Detail::StandsFor(reason, detail))
                if reason.is_outage()
                    || reason.is_breakage()
                    || reason.is_about_reading()
                    || reason == FindingCode::StateMayExist =>
            {
                Self { reason, detail: detail.map(|detail| *detail), ..self }
            }
            _ => self,
        }
    }

    /// Findings are compared as they are stored, which keeps the order of every record and test vector.
    fn as_stored(&self) -> (FindingCode, Option<&str>, Option<Cow<'_, str>>) {
        (self.reason, self.address.as_deref(), join_path(self.deposed.as_deref(), self.detail.as_ref()))
    }
}

impl PartialEq for Finding {
    fn eq(&self, other: &Self) -> bool {
        self.as_stored() == other.as_stored()
    }
}

impl Eq for Finding {}

impl PartialOrd for Finding {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Finding {
    fn cmp(&self, other: &Self) -> Ordering {
        self.as_stored().cmp(&other.as_stored())
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (reason, address, path) = self.as_stored();
        f.write_str(reason.code())?;
        address.into_iter().chain(path.as_deref()).try_for_each(|part| write!(f, " {part}"))
    }
}
