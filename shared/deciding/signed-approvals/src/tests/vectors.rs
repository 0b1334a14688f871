//! Signatures that `ssh-keygen` has made: `vectors/make.sh` makes them again.

use std::collections::BTreeMap;
use std::path::Path;

use plangate_base::digest::Digest;
use plangate_records::protocol::approvers::ApproverKey;

use super::{NOW, Subject, at, workspace};
use crate::key::KeyError;
use crate::signature::{Signature, SignatureError};
use crate::{APPROVAL_NAMESPACE, ApprovalError, Approvers, ApproversSummary, PublicKey, SignedApproval};

fn read(file: &str) -> String {
    std::fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("vectors").join(file)).unwrap()
}

fn key(name: &str) -> Result<PublicKey, KeyError> {
    read(&format!("{name}.pub")).trim().parse()
}

fn signed(name: &str) -> SignedApproval {
    SignedApproval { statement: read("statement.json"), signature: read(&format!("{name}.sig")) }
}

#[test]
fn a_signature_of_each_supported_key_counts_for_its_own_text_and_key_only() {
    let names = ["ed25519", "ecdsa-256", "ecdsa-384", "rsa-3072"];
    let approvers =
        names.map(|name| ApproverKey { person: name.parse().unwrap(), key: key(name).unwrap().to_string() });
    let summary = ApproversSummary { version: 1, digest: Digest::of(b""), required: 4, approvers: approvers.to_vec() };
    let approvers = Approvers::of_summary(&summary).unwrap();
    assert_eq!(approvers.summary(), summary);
    let subject = Subject::new();
    let verify = |approval: &SignedApproval| approvers.verify(approval, &subject.expected(), at(NOW));
    for name in names {
        let signer = verify(&signed(name)).unwrap();
        assert_eq!((signer.person().as_str(), signer.signed_at()), (name, at("2026-11-30T05:00:00Z")));
        assert_eq!(signer.fingerprint(), key(name).unwrap().fingerprint());
        let other = SignedApproval { statement: read("statement.json").replace("06:00", "07:00"), ..signed(name) };
        assert_eq!(verify(&other), Err(SignatureError::Wrong.into()), "{name}: another text");
    }
    assert_eq!(verify(&signed("other-hash")).unwrap().person().as_str(), "ed25519");
    assert_eq!(approvers.enough(&names.map(signed), &subject.expected(), at(NOW)).unwrap().len(), 4);

    let expected = APPROVAL_NAMESPACE;
    assert_eq!(verify(&signed("other-namespace")), Err(SignatureError::Namespace { expected }.into()));
    for name in ["stranger", "ecdsa-521", "rsa-1024"] {
        let error = verify(&signed(name)).unwrap_err();
        assert!(matches!(error, ApprovalError::Signature(SignatureError::UnknownKey { .. })), "{name}: {error}");
    }
}

#[test]
fn a_signature_does_not_count_for_another_key_of_its_type() {
    let text = read("statement.json");
    for (name, other) in [("ed25519", "stranger"), ("stranger", "ed25519")] {
        let signature = Signature::parse(&read(&format!("{name}.sig"))).unwrap();
        let verify = |name: &str| signature.verify(APPROVAL_NAMESPACE, &text, [(&key(name).unwrap(), ())]);
        assert_eq!(verify(name), Ok(()));
        assert!(matches!(verify(other), Err(SignatureError::UnknownKey { .. })));
    }
}

#[test]
fn an_unsupported_or_malformed_key_is_refused_with_the_reason() {
    assert_eq!(key("ecdsa-521"), Err(KeyError::Unsupported));
    assert_eq!(key("rsa-1024"), Err(KeyError::Short));
    let good = read("ed25519.pub");
    let good = good.trim();
    let cut = good.split(' ').nth(1).unwrap();
    for bad in [
        "",
        "ssh-ed25519",
        cut,
        &format!("ssh-rsa {cut}"),
        &format!("ssh-ed25519 {}", &cut[..cut.len() - 4]),
        &format!("ssh-ed25519 {cut}AAAA"),
        &format!("{good}\n{good}"),
        &format!("from=\"10.0.0.1\" {good}"),
    ] {
        assert_eq!(bad.parse::<PublicKey>(), Err(KeyError::Malformed), "{bad}");
    }
    let key: PublicKey = good.parse().unwrap();
    assert_eq!(key.to_string(), format!("ssh-ed25519 {cut}"), "without its comment");
}

#[test]
fn the_list_of_the_vectors_counts() {
    let approvers = Approvers::of(&workspace(), &BTreeMap::from([(1, read("parameter.json"))])).unwrap().unwrap();
    assert_eq!(approvers.people().iter().map(|one| one.person.as_str()).collect::<Vec<_>>(), ["ana", "ben"]);
}
