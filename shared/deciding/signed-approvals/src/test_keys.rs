//! Keys that sign in memory as `ssh-keygen -Y sign` does, for tests. Each number gives the same key every time.
//!
//! They share no code with `ssh-key`, which verifies their signatures, and which cannot sign as a security key.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ring::digest::{SHA256, SHA512, digest};
use ring::signature::{Ed25519KeyPair, KeyPair as _};

/// An Ed25519 key.
pub struct TestKey {
    pair: Ed25519KeyPair,
    /// Whether it behaves like a security key, and then the flags of its signatures.
    flags: Option<u8>,
}

impl TestKey {
    /// The key with this number.
    ///
    /// # Panics
    /// Never: every seed is a key.
    #[allow(clippy::unwrap_used)]
    pub fn new(number: u8) -> Self {
        Self { pair: Ed25519KeyPair::from_seed_unchecked(&[number; 32]).unwrap(), flags: None }
    }

    /// The same as a security key, whose signatures have these flags: 1 if it was touched.
    pub fn of_security_key(number: u8, flags: u8) -> Self {
        Self { flags: Some(flags), ..Self::new(number) }
    }

    const fn kind(&self) -> &'static str {
        if self.flags.is_some() { "sk-ssh-ed25519@openssh.com" } else { "ssh-ed25519" }
    }

    fn blob(&self) -> Vec<u8> {
        let mut blob = Vec::new();
        write_string(&mut blob, self.kind().as_bytes());
        write_string(&mut blob, self.pair.public_key().as_ref());
        if self.flags.is_some() {
            write_string(&mut blob, b"ssh:");
        }
        blob
    }

    /// The public key, as a file has it.
    pub fn public(&self) -> String {
        format!("{} {}", self.kind(), STANDARD.encode(self.blob()))
    }

    /// The signature of a text.
    pub fn sign(&self, namespace: &str, text: &str) -> String {
        let mut signed = b"SSHSIG".to_vec();
        for part in [namespace.as_bytes(), b"", b"sha512", digest(&SHA512, text.as_bytes()).as_ref()] {
            write_string(&mut signed, part);
        }
        let mut signature = Vec::new();
        write_string(&mut signature, self.kind().as_bytes());
        if let Some(flags) = self.flags {
            let touch = [flags, 0, 0, 0, 9];
            let parts = [digest(&SHA256, b"ssh:").as_ref(), &touch, digest(&SHA256, &signed).as_ref()].concat();
            write_string(&mut signature, self.pair.sign(&parts).as_ref());
            signature.extend(touch);
        } else {
            write_string(&mut signature, self.pair.sign(&signed).as_ref());
        }
        let mut all = b"SSHSIG\0\0\0\x01".to_vec();
        for part in [self.blob().as_slice(), namespace.as_bytes(), b"", b"sha512", &signature] {
            write_string(&mut all, part);
        }
        format!("-----BEGIN SSH SIGNATURE-----\n{}\n-----END SSH SIGNATURE-----\n", STANDARD.encode(all))
    }
}

/// Writes a string with its length before it (RFC 4251).
pub(crate) fn write_string(out: &mut Vec<u8>, bytes: &[u8]) {
    out.extend(u32::try_from(bytes.len()).unwrap_or(u32::MAX).to_be_bytes());
    out.extend(bytes);
}
