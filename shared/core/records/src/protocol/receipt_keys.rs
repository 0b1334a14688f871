//! The keys that sign the receipts of a workspace. Each is in KMS, and only the role of its phase can use it.

use plangate_base::schema_tag;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The name under which a receipt carries its signature, in the metadata of its object: an `ECDSA_SHA_256` signature of its bytes in Base64.
pub const RECEIPT_SIGNATURE: &str = "plangate-signature";

schema_tag!(pub ReceiptKeysSchema = "plangate.receipt-keys.v1");

/// The value of the SSM parameter `/plangate/WORKSPACE/approvers/receipt-keys`. The last key of a phase signs; earlier
/// ones were replaced.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "receipt-keys.v1", title = "The keys that sign the receipts of a workspace")]
pub struct ReceiptKeys {
    /// Always `plangate.receipt-keys.v1`.
    pub schema: ReceiptKeysSchema,
    /// The keys, from the first to the last.
    pub keys: Vec<ReceiptKey>,
}

/// A key that signs receipts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ReceiptKey {
    /// Only the role of this phase can sign with the key.
    pub phase: Phase,
    /// The ARN of the key in KMS.
    pub arn: String,
    /// The public key, as KMS returns it: a P-256 key in DER, encoded in Base64.
    pub public_key: String,
    /// The time at which the key was added. Tasks that start later use it.
    pub since: Timestamp,
}

impl ReceiptKeys {
    /// The keys of a phase.
    pub fn of(&self, phase: Phase) -> impl DoubleEndedIterator<Item = &ReceiptKey> {
        self.keys.iter().filter(move |key| key.phase == phase)
    }
}
