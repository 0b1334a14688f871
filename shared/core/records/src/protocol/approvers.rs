//! The approvers of a workspace and their signed approvals, as receipts, records and orders contain them. This module only has the types; the
//! crate `plangate-signed-approvals` checks them.

use std::collections::BTreeSet;

use plangate_base::digest::Digest;
use plangate_base::ids::Person;
use plangate_base::schema;
use plangate_base::untrusted::{self, UntrustedError};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The most signatures of one approval, or of one version of the list.
pub const SIGNATURES: usize = 16;

/// The largest list of signed approvals in bytes.
pub const APPROVALS_LIMIT: usize = 128 * 1024;

/// A key of a person who can sign approvals. A person can have several keys.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ApproverKey {
    /// The person.
    pub person: Person,
    /// The SSH public key: `ssh-ed25519 AAAA…`.
    pub key: String,
}

/// The approver list that the runner read for a plan.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.approvers")]
pub struct ApproversSummary {
    /// The version of the list.
    #[schemars(range(min = 1))]
    pub version: u32,
    /// The digest of the list.
    pub digest: Digest,
    /// How many people must sign an approval.
    #[schemars(range(min = 1, max = 16))]
    pub required: u8,
    /// The approvers' SSH public keys.
    #[schemars(length(min = 2, max = 64))]
    pub approvers: Vec<ApproverKey>,
}

impl ApproversSummary {
    /// The people, each once.
    pub fn people(&self) -> BTreeSet<&Person> {
        self.approvers.iter().map(|one| &one.person).collect()
    }
}

/// A statement and its SSH signature.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SignedApproval {
    /// The exact text that was signed: canonical JSON, with the fields in the order of its schema.
    #[schemars(extend("contentMediaType" = "application/json", "contentSchema" = schema::reference("approvals.v1.statement")))]
    pub statement: String,
    /// The signature, as `ssh-keygen -Y sign` writes it.
    pub signature: String,
}

impl SignedApproval {
    /// Reads the signed approvals of a run. Nothing is verified.
    ///
    /// # Errors
    /// The bytes are not a list of one to 16 signed approvals.
    pub fn parse_list(bytes: &[u8]) -> Result<Vec<Self>, UntrustedError> {
        let what = "list of signed approvals";
        let approvals: Vec<Self> = untrusted::parse(what, bytes, APPROVALS_LIMIT)?;
        if (1..=SIGNATURES).contains(&approvals.len()) {
            Ok(approvals)
        } else {
            let detail = format!("expected one to {SIGNATURES} signed approvals");
            Err(UntrustedError::Malformed { what, detail })
        }
    }
}
