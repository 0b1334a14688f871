//! Uploading and purging configuration bundles.

use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::schema;
use plangate_plan::setup::CheckoutPaths;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The most bytes of a bundle.
pub const BUNDLE_LIMIT: u64 = 100 * 1024 * 1024;

/// `POST /v1/bundles`: where to put a bundle (`R4`).
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.BundleRequest")]
pub struct BundleRequest {
    /// The workspace that it is proposed for.
    pub workspace: WorkspaceId,
    /// The archive's digest.
    pub digest: Digest,
    /// The archive's size in bytes.
    #[schemars(range(min = 1, max = BUNDLE_LIMIT))]
    pub bytes: u64,
}

/// Where a bundle goes: one `PUT` of exactly those bytes.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.BundleAnswer")]
pub struct BundleAnswer {
    /// Whether the very bundle is there already: nothing to upload.
    pub present: bool,
    /// The presigned address, if it is not.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub url: Option<String>,
    /// The headers that the signature covers; they must be sent as they are.
    #[serde(default)]
    #[schemars(with = "Vec<[String; 2]>")]
    pub headers: Vec<(String, String)>,
    /// The paths that bundles of the workspace have. Without them, they have those of 0.2.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub paths: Option<CheckoutPaths>,
}

/// `POST /v1/runs/{id}/purge-bundle`: deletes the configuration of a run, because it contains a secret.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.PurgeRequest")]
pub struct PurgeRequest {
    /// Why. It is recorded, so it must not repeat the secret.
    #[schemars(with = "schema::Words")]
    pub reason: String,
}
