//! SSH public keys.

use std::fmt;
use std::str::FromStr;

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, STANDARD_NO_PAD};
use ring::digest::{SHA256, digest};

use crate::ssh::Reader;

/// The largest public key in bytes: RSA with 8192 bits.
const KEY_LIMIT: usize = 2048;

/// The bits that an RSA key needs.
const RSA_BITS: usize = 2048;

/// Why a text is not a usable public key.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum KeyError {
    /// The text is not one line of a file like `~/.ssh/id_ed25519.pub`.
    #[error("not an SSH public key: expected `ssh-ed25519 AAAA…`, as in ~/.ssh/id_ed25519.pub")]
    Malformed,
    /// The type is not supported.
    #[error(
        "the SSH key has an unsupported type: use Ed25519, ECDSA (256 or 384 bits), RSA, or a hardware security key \
         with Ed25519 or ECDSA"
    )]
    Unsupported,
    /// The RSA key is too short.
    #[error("the RSA key is too short: it must have at least {RSA_BITS} bits")]
    Short,
}

/// What a signature is verified with.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Material {
    Ed25519 { point: Vec<u8> },
    P256 { point: Vec<u8> },
    P384 { point: Vec<u8> },
    Rsa { modulus: Vec<u8>, exponent: Vec<u8> },
}

/// An SSH public key of a supported type. Its text has no comment.
#[derive(Clone, PartialEq, Eq)]
pub struct PublicKey {
    kind: &'static str,
    /// The binary form, which contains the type too.
    blob: Vec<u8>,
    pub(crate) material: Material,
    /// The application of a security key. Other keys have none.
    pub(crate) application: Option<Vec<u8>>,
}

impl PublicKey {
    /// Reads the binary form.
    pub(crate) fn of_blob(blob: &[u8]) -> Result<Self, KeyError> {
        if blob.len() > KEY_LIMIT {
            return Err(KeyError::Malformed);
        }
        let mut reader = Reader(blob);
        let name = reader.string().ok_or(KeyError::Malformed)?;
        let kind = KINDS.iter().find(|kind| kind.as_bytes() == name).ok_or(KeyError::Unsupported)?;
        let (material, application) = fields(kind, &mut reader).ok_or(KeyError::Malformed)?;
        if let Material::Rsa { modulus, .. } = &material {
            let zeros = modulus.first().map_or(0, |first| first.leading_zeros() as usize);
            if modulus.len() * 8 - zeros < RSA_BITS {
                return Err(KeyError::Short);
            }
        }
        Ok(Self { kind, blob: blob.to_vec(), material, application })
    }

    /// The type, such as `ssh-ed25519`.
    pub const fn kind(&self) -> &'static str {
        self.kind
    }

    /// The fingerprint, as `ssh-keygen -l` shows it: `SHA256:…`.
    pub fn fingerprint(&self) -> String {
        fingerprint(&self.blob)
    }

    /// Whether the private key is in a security key, which must be touched for each signature.
    pub const fn is_of_security_key(&self) -> bool {
        self.application.is_some()
    }
}

/// The supported types. A signature names its type too.
const KINDS: [&str; 6] = [
    "ssh-ed25519",
    "ecdsa-sha2-nistp256",
    "ecdsa-sha2-nistp384",
    "ssh-rsa",
    "sk-ssh-ed25519@openssh.com",
    "sk-ecdsa-sha2-nistp256@openssh.com",
];

/// What follows the type in the binary form.
fn fields(kind: &str, reader: &mut Reader<'_>) -> Option<(Material, Option<Vec<u8>>)> {
    let mut point = |curve: Option<&str>, length| {
        if let Some(curve) = curve {
            (reader.string()? == curve.as_bytes()).then_some(())?;
        }
        let point = reader.string()?;
        // The uncompressed form of ECDSA begins with a 4.
        let has_form = point.len() == length && (curve.is_none() || point.first() == Some(&4));
        has_form.then(|| point.to_vec())
    };
    let material = match kind {
        "ssh-ed25519" | "sk-ssh-ed25519@openssh.com" => Material::Ed25519 { point: point(None, 32)? },
        "ecdsa-sha2-nistp384" => Material::P384 { point: point(Some("nistp384"), 97)? },
        "ssh-rsa" => {
            let exponent = reader.positive()?.to_vec();
            Material::Rsa { exponent, modulus: reader.positive()?.to_vec() }
        }
        _ => Material::P256 { point: point(Some("nistp256"), 65)? },
    };
    let application = if kind.starts_with("sk-") { Some(reader.string()?.to_vec()) } else { None };
    reader.end()?;
    Some((material, application))
}

pub(crate) fn fingerprint(blob: &[u8]) -> String {
    format!("SHA256:{}", STANDARD_NO_PAD.encode(digest(&SHA256, blob)))
}

impl FromStr for PublicKey {
    type Err = KeyError;

    /// Reads a line of a public key file. A comment at its end is ignored.
    fn from_str(text: &str) -> Result<Self, KeyError> {
        let mut words = text.split_ascii_whitespace();
        let (Some(kind), Some(blob)) = (words.next(), words.next()) else { return Err(KeyError::Malformed) };
        let key = Self::of_blob(&STANDARD.decode(blob).map_err(|_| KeyError::Malformed)?)?;
        if text.contains(['\n', '\r']) || key.kind != kind { Err(KeyError::Malformed) } else { Ok(key) }
    }
}

impl fmt::Display for PublicKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.kind, STANDARD.encode(&self.blob))
    }
}

impl fmt::Debug for PublicKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
