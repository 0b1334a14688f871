//! SSH public keys. `ssh-key` reads them, and this file limits their types, sizes and forms.

use std::fmt;
use std::str::FromStr;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ssh_key::HashAlg;
use ssh_key::encoding::Decoder;
use ssh_key::public::KeyData;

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

/// An SSH public key of a supported type. Its text has no comment.
#[derive(Clone, PartialEq, Eq)]
pub struct PublicKey {
    kind: &'static str,
    /// The binary form, which contains the type too.
    blob: Vec<u8>,
    pub(crate) key: ssh_key::PublicKey,
}

impl PublicKey {
    fn from_blob(blob: Vec<u8>) -> Result<Self, KeyError> {
        if blob.len() > KEY_LIMIT {
            return Err(KeyError::Malformed);
        }
        let name = Decoder::from_bytes(&blob).and_then(|mut decoder| decoder.read_string_bytes_ref());
        let name = name.map_err(|_| KeyError::Malformed)?;
        let kind = KINDS.iter().find(|kind| kind.as_bytes() == name).ok_or(KeyError::Unsupported)?;
        let key = ssh_key::PublicKey::from_bytes(&blob).map_err(|_| KeyError::Malformed)?;

        // With a second form, one key could be listed for two people.
        if is_compressed(key.key_data()) || key.to_bytes().ok().as_ref() != Some(&blob) {
            return Err(KeyError::Malformed);
        }
        if let Some(rsa) = key.key_data().rsa() {
            // `key_size` rounds up to whole bytes.
            let modulus = rsa.n().as_bytes();
            let zeros = modulus.first().map_or(0, |first| first.leading_zeros() as usize);
            if modulus.len() * 8 - zeros < RSA_BITS {
                return Err(KeyError::Short);
            }
        }
        Ok(Self { kind, blob, key })
    }

    /// The type, such as `ssh-ed25519`.
    pub const fn kind(&self) -> &'static str {
        self.kind
    }

    /// The fingerprint, as `ssh-keygen -l` shows it: `SHA256:…`.
    pub fn fingerprint(&self) -> String {
        self.key.fingerprint(HashAlg::Sha256).to_string()
    }

    /// Whether the private key is in a security key, which must be touched for each signature.
    pub fn is_of_security_key(&self) -> bool {
        self.kind.starts_with("sk-")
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

/// Whether an ECDSA key has another form than the uncompressed one, which begins with a 4.
fn is_compressed(key: &KeyData) -> bool {
    let point = match key {
        KeyData::Ecdsa(key) => key.as_sec1_bytes(),
        KeyData::SkEcdsaSha2NistP256(key) => key.ec_point().as_bytes(),
        _ => return false,
    };
    point.first() != Some(&4)
}

impl FromStr for PublicKey {
    type Err = KeyError;

    /// Reads a line of a public key file. A comment at its end is ignored.
    fn from_str(text: &str) -> Result<Self, KeyError> {
        let mut words = text.split_ascii_whitespace();
        let (Some(kind), Some(blob)) = (words.next(), words.next()) else { return Err(KeyError::Malformed) };
        let key = Self::from_blob(STANDARD.decode(blob).map_err(|_| KeyError::Malformed)?)?;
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
