//! Uploading and purging configuration bundles.

use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::schema;
use plangate_plan::setup::CheckoutPaths;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The most bytes of a bundle.
pub const BUNDLE_LIMIT: u64 = 100 * 1024 * 1024;

/// `POST /v1/bundles`: requests an upload URL for a configuration bundle.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.BundleRequest")]
pub struct BundleRequest {
    /// The workspace that the bundle will be proposed in.
    pub workspace: WorkspaceId,
    /// The archive's digest.
    pub digest: Digest,
    /// The archive's size in bytes.
    #[schemars(range(min = 1, max = BUNDLE_LIMIT))]
    pub bytes: u64,
}

/// Where to upload a bundle, with one `PUT` of exactly the announced bytes.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.BundleAnswer")]
pub struct BundleAnswer {
    /// Whether this bundle is already stored, so that no upload is needed.
    pub present: bool,
    /// The presigned upload URL, unless the bundle is already stored.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub url: Option<String>,
    /// The headers that the signature covers; they must be sent as they are.
    #[serde(default)]
    #[schemars(with = "Vec<[String; 2]>")]
    pub headers: Vec<(String, String)>,
    /// The working directory paths that the workspace's uploads must use. If absent, they use the paths of release 0.2.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub paths: Option<CheckoutPaths>,
}

/// `POST /v1/runs/{id}/purge-bundle`: deletes the configuration of a run, because it contains a secret.
#[derive(Debug, Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "api.PurgeRequest")]
pub struct PurgeRequest {
    /// The reason for the purge. It is recorded, so do not repeat the secret.
    #[schemars(with = "schema::Words")]
    pub reason: String,
    /// Whether to also delete the redacted plans, summaries and logs of the bundle's finished runs, even if the bundle is gone.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub shown: bool,
}
