//! SSH signatures, as `ssh-keygen -Y sign` writes them. OpenSSH describes the format in its file PROTOCOL.sshsig.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ring::digest::{SHA256, SHA512, digest};
use ring::signature::{
    ECDSA_P256_SHA256_FIXED, ECDSA_P384_SHA384_FIXED, ED25519, RSA_PKCS1_2048_8192_SHA256, RSA_PKCS1_2048_8192_SHA512,
    RsaPublicKeyComponents, UnparsedPublicKey,
};

use crate::key::{Material, PublicKey, fingerprint};
use crate::ssh::{Reader, write_string};

/// The largest signature as text: RSA with 8192 bits needs 3 KB.
const SIGNATURE_LIMIT: usize = 4096;

const MAGIC: &[u8] = b"SSHSIG";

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
pub(crate) struct Signature {
    /// The key that it claims to be of, in binary form.
    key: Vec<u8>,
    namespace: Vec<u8>,
    hash: Hash,
    algorithm: Vec<u8>,
    data: Vec<u8>,
    /// The flags and the counter of a security key.
    touch: Option<[u8; 5]>,
}

#[derive(Clone, Copy)]
enum Hash {
    Sha256,
    Sha512,
}

impl Signature {
    pub(crate) fn parse(text: &str) -> Result<Self, SignatureError> {
        Self::read(text).ok_or(SignatureError::Malformed)
    }

    fn read(text: &str) -> Option<Self> {
        if text.len() > SIGNATURE_LIMIT {
            return None;
        }
        let body = text.trim_ascii().strip_prefix("-----BEGIN SSH SIGNATURE-----")?;
        let body = body.strip_suffix("-----END SSH SIGNATURE-----")?;
        let bytes = STANDARD.decode(body.split_ascii_whitespace().collect::<String>()).ok()?;
        let mut reader = Reader(&bytes);
        let is_version_1 = reader.bytes(MAGIC.len())? == MAGIC && reader.number()? == 1;
        let key = reader.string()?.to_vec();
        let namespace = reader.string()?.to_vec();
        let has_no_reserved = reader.string()?.is_empty();
        let hash = match reader.string()? {
            b"sha256" => Hash::Sha256,
            b"sha512" => Hash::Sha512,
            _ => return None,
        };
        let mut signature = Reader(reader.string()?);
        reader.end()?;
        let algorithm = signature.string()?.to_vec();
        let data = signature.string()?.to_vec();
        let touch = if algorithm.starts_with(b"sk-") { Some(signature.bytes(5)?.try_into().ok()?) } else { None };
        signature.end()?;
        (is_version_1 && has_no_reserved).then_some(Self { key, namespace, hash, algorithm, data, touch })
    }

    /// Checks that the signature is one of `text` for `namespace`, with one of `keys`, and returns what belongs to that key.
    pub(crate) fn verify<'k, T>(
        &self,
        namespace: &'static str,
        text: &str,
        keys: impl IntoIterator<Item = (&'k PublicKey, T)>,
    ) -> Result<T, SignatureError> {
        if self.namespace != namespace.as_bytes() {
            return Err(SignatureError::Namespace { expected: namespace });
        }
        let key = PublicKey::of_blob(&self.key).ok();
        let found = key.and_then(|key| keys.into_iter().find(|(listed, _)| **listed == key));
        let Some((key, owner)) = found else {
            return Err(SignatureError::UnknownKey { fingerprint: fingerprint(&self.key) });
        };
        let signed = self.signed_bytes(text);
        let verified = match (&key.application, &self.touch) {
            (None, None) => self.is_of(key, &signed),
            (Some(application), Some(touch)) => {
                let (application, text) = (digest(&SHA256, application), digest(&SHA256, &signed));
                let is_of_key = self.is_of(key, &[application.as_ref(), touch, text.as_ref()].concat());
                if is_of_key.is_some() && touch.first().is_none_or(|flags| flags & USER_PRESENT == 0) {
                    return Err(SignatureError::NotTouched);
                }
                is_of_key
            }
            _ => None,
        };
        verified.map(|()| owner).ok_or(SignatureError::Wrong)
    }

    /// What SSH signs instead of the text itself.
    fn signed_bytes(&self, text: &str) -> Vec<u8> {
        let (name, algorithm) = match self.hash {
            Hash::Sha256 => ("sha256", &SHA256),
            Hash::Sha512 => ("sha512", &SHA512),
        };
        let mut bytes = MAGIC.to_vec();
        write_string(&mut bytes, &self.namespace);
        write_string(&mut bytes, b"");
        write_string(&mut bytes, name.as_bytes());
        write_string(&mut bytes, digest(algorithm, text.as_bytes()).as_ref());
        bytes
    }

    fn is_of(&self, key: &PublicKey, message: &[u8]) -> Option<()> {
        let has_type = self.algorithm == key.kind().as_bytes();
        match &key.material {
            Material::Ed25519 { point } if has_type => {
                UnparsedPublicKey::new(&ED25519, point).verify(message, &self.data).ok()
            }
            Material::P256 { point } if has_type => {
                let signature = both_numbers(&self.data, 32)?;
                UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, point).verify(message, &signature).ok()
            }
            Material::P384 { point } if has_type => {
                let signature = both_numbers(&self.data, 48)?;
                UnparsedPublicKey::new(&ECDSA_P384_SHA384_FIXED, point).verify(message, &signature).ok()
            }
            Material::Rsa { modulus, exponent } => {
                let algorithm = match self.algorithm.as_slice() {
                    b"rsa-sha2-256" => &RSA_PKCS1_2048_8192_SHA256,
                    b"rsa-sha2-512" => &RSA_PKCS1_2048_8192_SHA512,
                    _ => return None,
                };
                // Some agents leave out zeros at the start.
                let signature = padded(&self.data, modulus.len())?;
                RsaPublicKeyComponents { n: modulus, e: exponent }.verify(algorithm, message, &signature).ok()
            }
            _ => None,
        }
    }
}

/// The two numbers of an ECDSA signature, each with `length` bytes.
fn both_numbers(data: &[u8], length: usize) -> Option<Vec<u8>> {
    let mut reader = Reader(data);
    let (first, second) = (reader.positive()?, reader.positive()?);
    reader.end()?;
    Some([padded(first, length)?, padded(second, length)?].concat())
}

/// A number with zeros before it.
fn padded(number: &[u8], length: usize) -> Option<Vec<u8>> {
    let zeros = length.checked_sub(number.len())?;
    Some([vec![0; zeros].as_slice(), number].concat())
}
