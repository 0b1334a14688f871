//! SSH signatures, as `ssh-keygen -Y sign` writes them. OpenSSH describes the format in its file PROTOCOL.sshsig.
//!
//! `ssh-key` reads and verifies them. It does not check that a security key was touched.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ssh_key::encoding::{Decode as _, Decoder, Encode as _};
use ssh_key::{Algorithm, HashAlg, SshSig};

use crate::key::PublicKey;

/// The largest signature as text: RSA with 8192 bits needs 3 KB.
const SIGNATURE_LIMIT: usize = 4096;

/// The flag of a security key that was touched for this signature.
const USER_PRESENT: u8 = 1;

/// Why a signature does not count.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SignatureError {
    /// The text is not a signature.
    #[error("not an SSH signature: expected the output of `ssh-keygen -Y sign`")]
    Malformed,
    /// The signature was made for another purpose.
    #[error("the SSH signature was made for another namespace: sign with `ssh-keygen -Y sign -n {expected}`")]
    Namespace {
        /// The right one.
        expected: &'static str,
    },
    /// The key is not in the list.
    #[error("the workspace's approver list does not contain the key {fingerprint}")]
    UnknownKey {
        /// The fingerprint of the key.
        fingerprint: String,
    },
    /// The security key was not touched.
    #[error(
        "the hardware security key was not touched while signing: use a key without the option `no-touch-required`"
    )]
    NotTouched,
    /// The signature is of another text, or not of this key.
    #[error("the SSH signature is not valid for the signed text and the key")]
    Wrong,
}

/// A signature that has the right form. It is not verified yet.
pub(crate) struct Signature(SshSig);

impl Signature {
    pub(crate) fn parse(text: &str) -> Result<Self, SignatureError> {
        Self::read(text).ok_or(SignatureError::Malformed)
    }

    fn read(text: &str) -> Option<Self> {
        if text.len() > SIGNATURE_LIMIT {
            return None;
        }
        // The PEM reader of `ssh-key` needs lines of one width, which a pasted signature may have lost.
        let body = text.trim_ascii().strip_prefix("-----BEGIN SSH SIGNATURE-----")?;
        let body = body.strip_suffix("-----END SSH SIGNATURE-----")?;
        let bytes = STANDARD.decode(body.split_ascii_whitespace().collect::<String>()).ok()?;
        let signature = SshSig::decode(&mut Decoder::from_bytes(&bytes).ok()?).ok()?;

        // This also refuses bytes after the end.
        let is_canonical = signature.encode_vec().ok()? == bytes;
        let is_version_1 = signature.version() == 1 && signature.reserved().is_empty();
        (is_canonical && is_version_1).then_some(Self(signature))
    }

    /// Checks that the signature is one of `text` for `namespace`, with one of `keys`, and returns what belongs to that key.
    pub(crate) fn verify<'k, T>(
        &self,
        namespace: &'static str,
        text: &str,
        keys: impl IntoIterator<Item = (&'k PublicKey, T)>,
    ) -> Result<T, SignatureError> {
        if self.0.namespace() != namespace {
            return Err(SignatureError::Namespace { expected: namespace });
        }
        let claimed = self.0.public_key();
        let Some((key, owner)) = keys.into_iter().find(|(listed, _)| listed.key.key_data() == claimed) else {
            return Err(SignatureError::UnknownKey { fingerprint: claimed.fingerprint(HashAlg::Sha256).to_string() });
        };

        let signature = self.to_verifiable().ok_or(SignatureError::Wrong)?;
        key.key.verify(namespace, text.as_bytes(), &signature).map_err(|_| SignatureError::Wrong)?;
        if key.is_of_security_key() && !self.was_touched() {
            return Err(SignatureError::NotTouched);
        }
        Ok(owner)
    }

    /// Returns `None` if the algorithm is not that of the key. For security keys, `ssh-key` does not compare them.
    fn to_verifiable(&self) -> Option<SshSig> {
        let key = self.0.public_key();
        match (key.rsa(), self.0.algorithm()) {
            (Some(rsa), algorithm @ Algorithm::Rsa { hash: Some(_) }) => {
                // Some agents leave out zeros at the start.
                let number = self.0.signature_bytes();
                let zeros = rsa.n().as_bytes().len().checked_sub(number.len())?;
                let padded = ssh_key::Signature::new(algorithm, [vec![0; zeros].as_slice(), number].concat()).ok()?;
                SshSig::new(key.clone(), self.0.namespace(), self.0.hash_alg(), padded).ok()
            }
            (None, algorithm) if algorithm == key.algorithm() => Some(self.0.clone()),
            _ => None,
        }
    }

    /// The signature of a security key ends with its flags and four bytes of a counter.
    fn was_touched(&self) -> bool {
        matches!(self.0.signature_bytes(), [.., flags, _, _, _, _] if flags & USER_PRESENT != 0)
    }
}
