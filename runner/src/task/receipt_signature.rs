//! The signature of a receipt, by a key in KMS that only the role of the phase can use. Auditors verify it; a run does not depend on it.

use plangate_base::digest::Digest;
use plangate_base::types::Phase;
use plangate_records::protocol::keys::receipt_keys_parameter;
use plangate_records::protocol::receipt_keys::ReceiptKeys;

use crate::cloud::Cloud;
use crate::environment::Invocation;
use crate::error::{Result, RunnerError};
use crate::log::Log;

/// The ARN of the key that signs this receipt. `None` if the workspace signs no receipts, or if the key is unknown; the log then has the reason. `parameter` is
/// the value of the workspace's parameter, if the phase has read it.
pub(crate) fn find_key(
    cloud: &dyn Cloud,
    invocation: &Invocation,
    parameter: Option<Option<String>>,
    log: &mut Log,
) -> Option<String> {
    let value = parameter.map_or_else(|| read(cloud, invocation), Ok);
    let key = value.and_then(|value| value.map(|value| key_of(&value, invocation.phase)).transpose());
    key.unwrap_or_else(|error| {
        log.text(&format!(
            "plangate: cannot determine the KMS key that signs the runner's receipt (its report of the phase): {error}"
        ));
        None
    })
}

/// Reads the parameter for a phase that failed before it did so.
fn read(cloud: &dyn Cloud, invocation: &Invocation) -> Result<Option<String>> {
    let name = receipt_keys_parameter(&invocation.workspace);
    let found = cloud.parameters(std::slice::from_ref(&name))?;
    Ok(found.get(&name).map(|value| value.expose().to_owned()))
}

fn key_of(value: &str, phase: Phase) -> Result<String> {
    let keys = serde_json::from_str::<ReceiptKeys>(value).ok();
    let last = keys.and_then(|keys| keys.of(phase).next_back().map(|key| key.arn.clone()));
    last.ok_or_else(|| {
        RunnerError::gate(format!("the workspace's `receipt-keys` parameter has no key for the {phase} phase"))
    })
}

/// Signs the bytes of a receipt. Without KMS, the receipt has no signature, because the control plane needs it anyway.
pub(crate) fn sign(cloud: &dyn Cloud, key: &str, receipt: &[u8], log: &mut Log) -> Option<String> {
    match cloud.sign(key, &Digest::of(receipt)) {
        Ok(signature) => Some(signature),
        Err(error) => {
            log.text(&format!("plangate: cannot sign the runner's receipt (its report of the phase): {error}"));
            None
        }
    }
}
