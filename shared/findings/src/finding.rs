//! A finding as a check reports it. It has a stable reason, an address and a path, and never a value.

use std::fmt;

use plangate_base::record_format::{Feature, RecordFormat};

use crate::reason::Reason;
use crate::record::FindingRecord;

/// The path of a `state-written-outside` finding if no outside write was noticed, but none can be ruled out.
pub const UNKNOWN_STATE_ORIGIN: &str = "no full run has been applied to this state yet";

/// One reason, with its location.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Finding {
    /// The reason.
    pub reason: Reason,
    /// The address of the resource, or the name of the output, check or block.
    pub address: Option<String>,
    /// The top-level name of the attribute. Names below it are left out, because the proposer may choose them. Only a
    /// credential has its whole path, if the projection shows that.
    pub path: Option<String>,
}

impl Finding {
    /// A finding about the plan as a whole.
    pub const fn plan(reason: Reason) -> Self {
        Self { reason, address: None, path: None }
    }

    /// A finding at an address.
    pub fn at(reason: Reason, address: impl Into<String>) -> Self {
        Self { reason, address: Some(address.into()), path: None }
    }

    /// Replaces a reason that records of `format` cannot have by a relative. The path names the real one.
    pub fn use_code_of(&mut self, format: RecordFormat) {
        let (feature, relative) = match self.reason {
            Reason::PlanRoleGranted => (Feature::HarmFindings, Reason::TouchesGate),
            reason if reason.is_harm() => (Feature::HarmFindings, Reason::ProtectedChanged),
            Reason::CredentialInPlainText => (Feature::MaskingFindings, Reason::ProtectedChanged),
            Reason::PolicyPatternUseless => (Feature::MaskingFindings, Reason::TypeNotAllowed),
            reason if reason.is_about_objects() => (Feature::Objects, Reason::ProtectedChanged),
            Reason::ProviderChanged => (Feature::ProviderTargets, Reason::ProviderNotAllowed),
            Reason::OutputRemoved => (Feature::Readers, Reason::OutputChanged),
            _ => return,
        };
        if format.allows(feature) {
            return;
        }
        let code = std::mem::replace(&mut self.reason, relative).code();
        self.path = Some(self.path.as_ref().map_or(code.to_owned(), |path| format!("{path}: {code}")));
    }

    /// Adds the name of an attribute.
    pub fn attribute(mut self, name: &str) -> Self {
        self.path = Some(name.to_owned());
        self
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.reason.code())?;
        for part in [&self.address, &self.path].into_iter().flatten() {
            write!(f, " {part}")?;
        }
        Ok(())
    }
}

/// The longest address or path in a record, in characters.
const MAX_CHARS: usize = 512;

impl From<&Finding> for FindingRecord {
    fn from(finding: &Finding) -> Self {
        let shorten = |text: &String| match text.char_indices().nth(MAX_CHARS) {
            Some((end, _)) => format!("{}…", text.get(..end).unwrap_or_default()),
            None => text.clone(),
        };
        Self {
            reason: finding.reason.code().to_owned(),
            address: finding.address.as_ref().map(shorten),
            path: finding.path.as_ref().map(shorten),
        }
    }
}
