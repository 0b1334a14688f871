//! Keys in KMS: their signatures and their ARNs.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use plangate_base::digest::Digest;
use serde::Deserialize;
use serde_json::json;

use crate::service::{CallError, Names, Service};

/// The names of KMS.
pub const KMS: Names = Names { id: "KMS", host: "kms", target: "TrentService" };

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Signed {
    signature: Option<String>,
}

/// Signs the bytes with this digest with an ECDSA key: `ECDSA_SHA_256`, encoded in Base64. `None` if the answer has no signature.
pub async fn sign(kms: &Service, key_arn: &str, digest: &Digest) -> Result<Option<String>, CallError> {
    let input = json!({
        "KeyId": key_arn,
        "MessageType": "DIGEST",
        "Message": STANDARD.encode(digest.raw()),
        "SigningAlgorithm": "ECDSA_SHA_256",
    });
    let answer: Signed = kms.call("Sign", &input).await?;
    Ok(answer.signature.filter(|signature| STANDARD.decode(signature).is_ok()))
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Described {
    key_metadata: KeyMetadata,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
struct KeyMetadata {
    arn: String,
}

/// The ARN of the key that an alias stands for.
pub async fn key_arn(kms: &Service, alias: &str) -> Result<String, CallError> {
    let answer: Described = kms.call("DescribeKey", &json!({ "KeyId": alias })).await?;
    Ok(answer.key_metadata.arn)
}
