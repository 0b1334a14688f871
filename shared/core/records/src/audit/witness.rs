//! Witnesses: regular records of where all chains end, in the locked bucket.
//!
//! A witness contains the ends that changed since the previous witness, and the digest of that witness. So the
//! witnesses prove where each chain ended at each time, and show if events were removed or replaced later.

use plangate_base::digest::Digest;
use plangate_base::schema_tag;
use plangate_base::time::Timestamp;
use plangate_base::untrusted::{self, UntrustedError};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::audit::seal::canonical_of;
use crate::audit::{Chain, ChainHead};

/// The maximum size of a witness, in bytes.
pub const WITNESS_LIMIT: usize = 64 * 1024 * 1024;

schema_tag!(pub WitnessSchema = "plangate.witness.v1");

/// The end of a chain.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct WitnessedHead {
    /// The chain.
    pub chain: Chain,
    /// The number of the chain's last event.
    pub seq: u64,
    /// The digest of the chain's last event.
    pub digest: Digest,
}

/// An audit checkpoint (`witness`): the last event of each hash chain at one time. It is canonical JSON of at most
/// 67108864 bytes, and links to the previous checkpoint.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "witness.v1", title = "An audit checkpoint")]
pub struct Witness {
    /// Always `plangate.witness.v1`.
    pub schema: WitnessSchema,
    /// The number of the audit checkpoint, from 1.
    pub seq: u64,
    /// The digest of the previous audit checkpoint. The first one has none.
    pub previous: Option<Digest>,
    /// The time.
    pub at: Timestamp,
    /// The chains whose last event changed since the previous checkpoint, sorted by chain. The first checkpoint
    /// contains all chains.
    pub heads: Vec<WitnessedHead>,
}

impl Witness {
    /// Creates the next witness from `heads`. `before` is the previous one.
    pub fn next(before: Option<&ChainHead>, at: Timestamp, mut heads: Vec<WitnessedHead>) -> Self {
        heads.sort_by_cached_key(|head| head.chain.to_string());
        Self {
            schema: WitnessSchema::V1,
            seq: before.map_or(1, |before| before.seq + 1),
            previous: before.map(|before| before.digest),
            at,
            heads,
        }
    }

    /// The canonical bytes.
    ///
    /// # Errors
    /// The witness cannot be written as JSON, or is larger than [`WITNESS_LIMIT`].
    pub fn to_bytes(&self) -> Result<String, UntrustedError> {
        canonical_of("witness", self, WITNESS_LIMIT)
    }

    /// Reads a witness.
    ///
    /// # Errors
    /// The bytes are too large, do not match the schema, or are not canonical.
    pub fn parse(bytes: &[u8]) -> Result<Self, UntrustedError> {
        let witness: Self = untrusted::parse("witness", bytes, WITNESS_LIMIT)?;
        if witness.to_bytes()?.as_bytes() == bytes {
            Ok(witness)
        } else {
            let detail = "it is not in canonical form".to_owned();
            Err(UntrustedError::Malformed { what: "witness", detail })
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn witnesses_are_linked_and_read_only_in_canonical_form() {
        let at: Timestamp = "2026-11-30T05:00:00Z".parse().unwrap();
        let head = |chain: &str| WitnessedHead { chain: chain.parse().unwrap(), seq: 2, digest: Digest::of(b"e") };
        let first = Witness::next(None, at, vec![head("strangers"), head("gate")]);
        let bytes = first.to_bytes().unwrap();
        assert_eq!(Witness::parse(bytes.as_bytes()).unwrap(), first);
        assert_eq!(first.heads[0].chain, Chain::Gate);
        let end = ChainHead { seq: first.seq, digest: Digest::of(bytes.as_bytes()) };
        let second = Witness::next(Some(&end), at, Vec::new());
        assert_eq!((second.seq, second.previous), (2, Some(end.digest)));
        assert!(Witness::parse(bytes.replace(':', ": ").as_bytes()).is_err());
    }
}
