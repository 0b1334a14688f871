//! The random secrets of the console: of a link, of a session or a browser, and of a sign-in in progress.

use hmac::{Hmac, KeyInit as _, Mac as _};
use plangate_api::ErrorCode;
use plangate_base::digest::Digest;
use plangate_control::Refusal;
use sha2::Sha256;

/// 32 random bytes. It has no `Debug`, so it cannot get into a log.
#[derive(Clone)]
pub(crate) struct Secret([u8; 32]);

impl Secret {
    pub(crate) fn random() -> Result<Self, Refusal> {
        let mut bytes = [0; 32];
        getrandom::fill(&mut bytes)
            .map_err(|_| Refusal::new(ErrorCode::Unavailable, "the random number generator of the system failed"))?;
        Ok(Self(bytes))
    }

    pub(crate) fn parse(text: &str) -> Option<Self> {
        Some(Self(hex::decode(text).ok()?.try_into().ok()?))
    }

    /// The text for a link or a cookie.
    pub(crate) fn reveal(&self) -> String {
        hex::encode(self.0)
    }

    /// What the table has in place of the secret.
    pub(crate) fn digest(&self) -> Digest {
        Digest::of(&self.0)
    }

    /// A text that depends on `message`, and that can only be computed with this secret.
    pub(crate) fn sign(&self, message: &str) -> String {
        hex::encode(self.mac(message).finalize().into_bytes())
    }

    /// A secret that only those can compute who have both this one and `other`.
    pub(crate) fn combined_with(&self, other: &Self) -> Self {
        Self(self.mac(&other.reveal()).finalize().into_bytes().into())
    }

    /// Whether `signature` is the result of [`Self::sign`]. The time of the comparison reveals nothing.
    pub(crate) fn has_signed(&self, message: &str, signature: &str) -> bool {
        hex::decode(signature).is_ok_and(|bytes| self.mac(message).verify_slice(&bytes).is_ok())
    }

    fn mac(&self, message: &str) -> Hmac<Sha256> {
        // HMAC fills a short key with zeros, too. With a whole block, its construction cannot fail.
        let mut block = [0; 64];
        block.iter_mut().zip(self.0).for_each(|(place, byte)| *place = byte);
        Hmac::<Sha256>::new(&block.into()).chain_update(message)
    }
}
