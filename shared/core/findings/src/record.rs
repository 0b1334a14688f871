//! A finding as it is stored.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::detail::{Detail, join_path, split_path};
use crate::finding::Finding;
use crate::finding_code::FindingCode;
use crate::headline::Headline;
use crate::severity::Severity;

/// The longest address or path in a record, in characters.
const MAX_CHARS: usize = 512;

/// A finding: a reason why a run cannot be auto-approved. It contains codes, addresses and paths, never a value.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.finding")]
pub struct FindingRecord {
    /// The stable code of the finding. The possible codes depend on the version of the built-in checks.
    pub reason: String,
    /// The address of the resource, if the finding is about one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub address: Option<String>,
    /// The path of the attribute, if the finding is about one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub path: Option<String>,
}

impl FindingRecord {
    /// Reads the record. Returns `None` for a reason that only a newer release knows.
    pub fn to_finding(&self) -> Option<Finding> {
        Some(Finding {
            reason: FindingCode::of_code(&self.reason)?,
            address: self.address.clone(),
            deposed: self.deposed(),
            detail: self.detail(),
        })
    }

    /// Like [`Self::to_finding`], with the real reason of an outage.
    pub fn to_real_finding(&self) -> Option<Finding> {
        self.to_finding().map(Finding::without_stand_in)
    }

    /// Returns the address and the deposed key of what the finding is about.
    pub fn object(&self) -> Option<(&str, Option<&str>)> {
        Some((self.address.as_deref()?, self.path.as_deref().and_then(|path| split_path(path).0)))
    }

    /// Returns the key of the deposed object that the finding is about. `None` for the object in use.
    pub fn deposed(&self) -> Option<String> {
        split_path(self.path.as_ref()?).0.map(str::to_owned)
    }

    /// Whether the record has only the start of a long address.
    pub(crate) fn has_shortened_address(&self) -> bool {
        self.address.as_ref().is_some_and(|address| address.ends_with('…'))
    }

    /// Reads the `path`, apart from a deposed key.
    pub fn detail(&self) -> Option<Detail> {
        let path = split_path(self.path.as_ref()?).1?;
        Some(
            FindingCode::of_code(&self.reason)
                .map_or_else(|| Detail::Attribute(path.to_owned()), |reason| Detail::from_path(reason, path)),
        )
    }

    /// Converts a finding for display. A stored record shortens a long address, which would cost it its sentence and its severity.
    pub fn with_whole_address(finding: &Finding) -> Self {
        Self { address: finding.address.clone(), ..Self::from(finding) }
    }

    /// Returns the attribute that the finding is about, if it is about one.
    pub fn attribute(&self) -> Option<String> {
        self.detail()?.attribute().map(str::to_owned)
    }

    /// Returns the severity that the finding has if the plan says nothing more about it.
    pub fn severity(&self) -> Severity {
        self.to_real_finding().map_or(Severity::Medium, |finding| Headline::new(&finding).severity)
    }
}

impl From<&Finding> for FindingRecord {
    fn from(finding: &Finding) -> Self {
        let shorten = |text: &str| match text.char_indices().nth(MAX_CHARS) {
            Some((end, _)) => format!("{}…", text.get(..end).unwrap_or_default()),
            None => text.to_owned(),
        };
        Self {
            reason: finding.reason.code().to_owned(),
            address: finding.address.as_deref().map(shorten),
            path: join_path(finding.deposed.as_deref(), finding.detail.as_ref()).as_deref().map(shorten),
        }
    }
}
