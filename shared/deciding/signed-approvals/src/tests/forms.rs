//! Where this crate is stricter than `ssh-key`, or accepts more.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ssh_key::encoding::{Decode as _, Decoder};
use ssh_key::{Algorithm, LineEnding, SshSig};

use crate::signature::{Signature, SignatureError};
use crate::test_keys::{TestKey, write_string};
use crate::{APPROVAL_NAMESPACE, KeyError, PublicKey};

fn key(kind: &str, fields: &[&[u8]]) -> Result<PublicKey, KeyError> {
    let mut blob = Vec::new();
    write_string(&mut blob, kind.as_bytes());
    for field in fields {
        write_string(&mut blob, field);
    }
    format!("{kind} {}", STANDARD.encode(blob)).parse()
}

pub(super) fn verify(signature: &str, text: &str, key: &PublicKey) -> Result<(), SignatureError> {
    Signature::parse(signature)?.verify(APPROVAL_NAMESPACE, text, [(key, ())])
}

/// The signature with another algorithm or other numbers.
pub(super) fn rewritten(signature: &SshSig, algorithm: Algorithm, data: &[u8]) -> String {
    let inner = ssh_key::Signature::new(algorithm, data).unwrap();
    let other = SshSig::new(signature.public_key().clone(), signature.namespace(), signature.hash_alg(), inner);
    other.unwrap().to_pem(LineEnding::LF).unwrap()
}

#[test]
fn a_key_has_one_form() {
    for (point, expected) in [([4; 65].as_slice(), Ok(())), (&[2; 33], Err(KeyError::Malformed))] {
        assert_eq!(key("ecdsa-sha2-nistp256", &[b"nistp256", point]).map(drop), expected);
        assert_eq!(key("sk-ecdsa-sha2-nistp256@openssh.com", &[b"nistp256", point, b"ssh:"]).map(drop), expected);
    }
    assert!(key("ssh-rsa", &[&[3], &[0x7f; 257]]).is_ok());
    assert_eq!(key("ssh-rsa", &[&[0, 3], &[0x7f; 257]]), Err(KeyError::Malformed));
    assert_eq!(key("rsa-sha2-256", &[&[3], &[0x7f; 257]]), Err(KeyError::Unsupported));
}

#[test]
fn the_size_of_an_rsa_key_is_counted_in_bits() {
    assert_eq!(key("ssh-rsa", &[&[3], &[0x7f; 256]]), Err(KeyError::Short));
    assert!(key("ssh-rsa", &[&[3], &[[0].as_slice(), &[0x81; 256]].concat()]).is_ok());
    assert_eq!(key("ssh-rsa", &[&[3], &[0x7f; 2040]]), Err(KeyError::Malformed));
}

#[test]
fn the_signature_of_a_security_key_names_its_algorithm() {
    let key = TestKey::of_security_key(1, 1);
    let body: String = key.sign(APPROVAL_NAMESPACE, "text").lines().filter(|line| !line.starts_with('-')).collect();
    let signature = SshSig::decode(&mut Decoder::from_base64(&body).unwrap()).unwrap();
    let verify_as = |algorithm| {
        verify(&rewritten(&signature, algorithm, signature.signature_bytes()), "text", &key.public().parse().unwrap())
    };
    assert_eq!(verify_as(Algorithm::SkEd25519), Ok(()));
    assert_eq!(verify_as(Algorithm::Rsa { hash: None }), Err(SignatureError::Wrong));
}

#[test]
fn a_pasted_signature_counts_without_its_line_breaks() {
    let text = include_str!("../../vectors/statement.json");
    let key = include_str!("../../vectors/ed25519.pub").trim().parse().unwrap();
    for space in [" ", "\r\n", "\n    "] {
        assert_eq!(verify(&include_str!("../../vectors/ed25519.sig").replace('\n', space), text, &key), Ok(()));
    }
}
