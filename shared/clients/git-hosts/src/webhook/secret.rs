//! The secret that a forge and its webhook share.

use hmac::{Hmac, KeyInit as _, Mac as _};
use sha2::Sha256;

/// The secret of a webhook. It is shown nowhere.
#[derive(Clone)]
pub struct Secret(String);

impl Secret {
    /// A secret from the value of a parameter. `None` if it is empty, because everybody knows that one.
    pub fn new(value: &str) -> Option<Self> {
        let value = value.trim();
        (!value.is_empty()).then(|| Self(value.to_owned()))
    }

    /// Whether the code was calculated from these bytes and the secret, in constant time.
    pub(super) fn has_signed(&self, bytes: &[u8], code: &[u8]) -> bool {
        self.code_of(bytes).is_some_and(|hmac| hmac.verify_slice(code).is_ok())
    }

    /// Whether the text is the secret. The codes of both are compared, because that takes the same time for each text.
    pub(super) fn is(&self, text: &str) -> bool {
        let code = self.code_of(self.0.as_bytes()).map(|hmac| hmac.finalize().into_bytes());
        code.is_some_and(|code| self.has_signed(text.as_bytes(), &code))
    }

    /// An HMAC accepts a key of any length, so there always is one.
    fn code_of(&self, bytes: &[u8]) -> Option<Hmac<Sha256>> {
        let mut hmac = Hmac::<Sha256>::new_from_slice(self.0.as_bytes()).ok()?;
        hmac.update(bytes);
        Some(hmac)
    }
}

impl std::fmt::Debug for Secret {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Secret")
    }
}
