//! The texts of the list of approvers, as the parameters of a workspace contain them.

use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::schema;
use plangate_base::schema_tag;
use plangate_records::protocol::approvers::ApproverKey;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The largest parameter in bytes. Parameter Store itself permits 4 KB, or 8 KB for advanced parameters.
pub(crate) const PARAMETER_LIMIT: usize = 64 * 1024;

/// The largest list in bytes.
pub(crate) const LIST_LIMIT: usize = 16 * 1024;

schema_tag!(pub ListSchema = "plangate.approvers.v1");

/// One version of a workspace's approver list, which says who can sign approvals. It is the value of the SSM parameter
/// `/plangate/WORKSPACE/approvers/VERSION`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "approvers.v1", title = "The approvers of a workspace")]
pub struct ApproversParameter {
    /// The exact text that was signed, at most 16384 bytes.
    #[schemars(extend("contentMediaType" = "application/json", "contentSchema" = schema::reference("approvers.v1.list")))]
    pub approvers: String,
    /// SSH signatures by approvers from the previous version, with the namespace `plangate-approvers`. The first
    /// version needs none.
    #[schemars(length(max = 16))]
    pub signatures: Vec<String>,
}

/// The content of an approver list. Signatures cover the stored string, so do not serialize it again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "approvers.v1.list")]
pub struct ApproversList {
    /// Always `plangate.approvers.v1`.
    pub schema: ListSchema,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The version, from 1.
    #[schemars(range(min = 1))]
    pub version: u32,
    /// The digest of the text of the previous version.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub previous: Option<Digest>,
    /// How many people must sign an approval. With 0, which the first version cannot have, the workspace requires no
    /// signatures.
    #[schemars(range(max = 16))]
    pub required: u8,
    /// The approvers' SSH public keys.
    #[schemars(length(min = 2, max = 64))]
    pub approvers: Vec<ApproverKey>,
}
