//! Reading the work order: for an apply first its signature, then whether it is for this task and still valid.

use base64::Engine as _;
use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_base::types::Phase;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::{order_key, signatures_key};
use plangate_records::protocol::order::{ORDER_LIMIT, RELEASE, SignatureAlgorithm, Signatures, WorkOrder};
use plangate_records::protocol::public_key::p256_point;
use ring::signature::{ECDSA_P256_SHA256_ASN1, UnparsedPublicKey};
use serde::Deserialize;

use crate::cloud::{Cloud, Place};
use crate::config::{Config, KeyState, OrderKey};
use crate::environment::Invocation;
use crate::error::{Result, RunnerError};

/// How many seconds after its order a phase can begin. It can run longer.
const START_SECONDS: u32 = 3600;

/// How many seconds the clock of the control plane may be ahead.
const CLOCK_TOLERANCE: u32 = 300;

/// An order as it was found.
#[derive(Debug)]
pub(crate) struct FoundOrder {
    /// The digest of its exact bytes.
    pub(crate) digest: Digest,
    /// What it says, or why it was not read: an apply order without a valid signature is never parsed.
    pub(crate) order: Result<WorkOrder>,
}

/// Fetches the order of this task, and verifies the signature of an apply order.
///
/// # Errors
/// [`RunnerError::Unusable`]: without an order, there is nothing to report in a receipt.
pub(crate) fn find(cloud: &dyn Cloud, config: &Config, invocation: &Invocation) -> Result<FoundOrder> {
    let key = order_key(&invocation.workspace, &invocation.run, invocation.phase);
    let place = Place { bucket: &config.exchange_bucket, key: &key };
    let found = cloud.fetch(place, ORDER_LIMIT as u64).map_err(RunnerError::unusable)?;
    let bytes = found.ok_or_else(|| RunnerError::unusable(format!("the work order `{place}` does not exist")))?.bytes;
    let digest = Digest::of(&bytes);
    if invocation.phase == Phase::Apply
        && let Err(error) = check_signed(&bytes, cloud, config, invocation)
    {
        return Ok(FoundOrder { digest, order: Err(error) });
    }
    if let Err(error) = check_release(&bytes) {
        return Ok(FoundOrder { digest, order: Err(error) });
    }
    let order = WorkOrder::parse_untrusted(&bytes).map_err(RunnerError::unusable)?;
    cloud.use_sealed(&order.sealed);
    Ok(FoundOrder { digest, order: Ok(order) })
}

/// Refuses the order of another release, whose redaction rules can differ. It comes before the strict parser, because such an
/// order can have other fields. That parser reports whatever is not an order at all.
fn check_release(bytes: &[u8]) -> Result<()> {
    #[derive(Deserialize)]
    struct Issued {
        release: Option<String>,
    }

    match serde_json::from_slice(bytes) {
        Ok(Issued { release }) if release.as_deref() != Some(RELEASE) => {
            let detail = format!(
                "the runner is of release {RELEASE}, and its work order of another one: an administrator has to run \
                 `plangate-install`"
            );
            Err(RunnerError::failed(FailureReason::OrderInvalid, detail))
        }
        _ => Ok(()),
    }
}

/// Checks that the control plane has signed the bytes of an apply order.
fn check_signed(bytes: &[u8], cloud: &dyn Cloud, config: &Config, invocation: &Invocation) -> Result<()> {
    let key = signatures_key(&invocation.workspace, &invocation.run);
    let place = Place { bucket: &config.exchange_bucket, key: &key };
    // The role may not list objects, so a missing object looks like one that it may not read.
    let fetched = cloud.fetch(place, ORDER_LIMIT as u64).map_err(|error| error.because(FailureReason::OrderInvalid))?;
    let missing = || RunnerError::failed(FailureReason::OrderInvalid, "the runner's work order is not signed");
    check_signature(bytes, &Signatures::parse_untrusted(&fetched.ok_or_else(missing)?.bytes)?, &config.order_keys)
}

/// Checks that the order is meant for this task, and that the phase may begin at `now`.
///
/// # Errors
/// `order-invalid`; `plan-expired` for an apply that comes too late (`R13`).
pub(crate) fn check(order: &WorkOrder, config: &Config, invocation: &Invocation, now: Timestamp) -> Result<()> {
    let invalid = |detail: &str| Err(RunnerError::failed(FailureReason::OrderInvalid, detail));
    if order.phase != invocation.phase {
        return invalid("the runner's work order is for a different phase than this task was started for");
    }
    if order.run != invocation.run || order.workspace != invocation.workspace {
        return invalid("the runner's work order is for a different run or workspace than this task was started for");
    }
    if order.bundle.bucket != config.exchange_bucket {
        return invalid(
            "the runner's work order specifies a configuration bundle outside this installation's S3 bucket",
        );
    }
    // The control plane can write to that bucket, and must not be able to make up outputs.
    if order.sources.iter().flat_map(|source| &source.live).any(|live| live.bucket == config.exchange_bucket) {
        return invalid("the runner's work order specifies a state in this installation's own S3 bucket");
    }
    check_expiry(order, now)?;
    if now > order.issued_at.plus_seconds(START_SECONDS) || order.issued_at > now.plus_seconds(CLOCK_TOLERANCE) {
        let issued = order.issued_at;
        return invalid(&format!(
            "the runner must start within an hour after its work order is issued; the work order was issued at \
             {issued}, and the current time is {now}"
        ));
    }
    Ok(())
}

/// Checks that the order has not expired at `now`.
///
/// # Errors
/// `order-invalid`; for an apply `plan-expired` (`R13`).
pub(crate) fn check_expiry(order: &WorkOrder, now: Timestamp) -> Result<()> {
    if now < order.expires_at {
        return Ok(());
    }
    let reason = match order.phase {
        Phase::Plan => FailureReason::OrderInvalid,
        Phase::Apply => FailureReason::PlanExpired,
    };
    Err(RunnerError::failed(
        reason,
        format!("the runner's work order expired at {}, and the current time is {now}", order.expires_at),
    ))
}

/// Checks that one of `signatures` is a good one over `bytes` by one of `keys` that is accepted. One by a retired key is told
/// apart from a stranger's: the order was the gate's, and came too late.
fn check_signature(bytes: &[u8], signatures: &Signatures, keys: &[OrderKey]) -> Result<()> {
    let mut retired = None;
    for signature in &signatures.signatures {
        let SignatureAlgorithm::EcdsaSha256 = signature.algorithm;
        let Some(key) = keys.iter().find(|key| key.key_id == signature.key_id) else { continue };
        let point = public_point(&key.public_key_pem)?;
        let Ok(der) = base64::engine::general_purpose::STANDARD.decode(&signature.signature) else { continue };
        if UnparsedPublicKey::new(&ECDSA_P256_SHA256_ASN1, point).verify(bytes, &der).is_ok() {
            match key.state {
                KeyState::Accepted => return Ok(()),
                KeyState::Retired => retired = Some(key),
            }
        }
    }
    if let Some(key) = retired {
        let detail = format!("the runner's work order was signed with the retired key `{}`", key.key_id);
        return Err(RunnerError::failed(FailureReason::OrderKeyRetired, detail));
    }
    Err(RunnerError::failed(
        FailureReason::OrderInvalid,
        "the runner's work order is not signed with a key that the runner trusts",
    ))
}

/// The uncompressed point of a P-256 key in PEM.
fn public_point(pem: &str) -> Result<Vec<u8>> {
    let malformed = || {
        RunnerError::gate(
            "an entry of `order_keys` in the runner's configuration is not a P-256 public key in PEM format",
        )
    };
    let body: String = pem
        .trim()
        .strip_prefix("-----BEGIN PUBLIC KEY-----")
        .and_then(|rest| rest.strip_suffix("-----END PUBLIC KEY-----"))
        .ok_or_else(malformed)?
        .split_whitespace()
        .collect();
    let der = base64::engine::general_purpose::STANDARD.decode(body).map_err(|_| malformed())?;
    p256_point(&der).map(<[u8]>::to_vec).ok_or_else(malformed)
}

#[cfg(test)]
mod tests;
