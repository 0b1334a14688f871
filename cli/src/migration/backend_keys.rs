//! The KMS keys of a kept backend, as the team's credentials see them. The installer cannot look into another account, so
//! `deploy.json` has them as `backend_keys`.

use serde::{Deserialize, Serialize};

/// `None` stands for no key, or for what the team may not read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct BackendKeys {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) state: Option<BackendKey>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) table: Option<BackendKey>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct BackendKey {
    pub(super) arn: String,
    /// No other account can use an AWS managed key.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) aws_managed: Option<bool>,
    /// Whether the state has an S3 Bucket Key, or gets one with its next write.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) bucket_key: Option<bool>,
}

impl BackendKeys {
    /// Says that the roles get more of the state's key than the one object.
    pub(super) fn bucket_key_note(&self) -> Option<String> {
        let is_customers = |key: &&BackendKey| key.bucket_key == Some(true) && key.aws_managed != Some(true);
        let arn = &self.state.as_ref().filter(is_customers)?.arn;
        Some(format!(
            "the bucket uses an S3 Bucket Key, so the installer allows the roles `kms:Decrypt` on `{arn}` through S3 for the whole \
             bucket. Their S3 permissions decide which objects they can read"
        ))
    }
}
