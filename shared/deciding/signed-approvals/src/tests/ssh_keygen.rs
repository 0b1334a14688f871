//! The real `ssh-keygen` and this crate agree, in both directions.

use std::path::Path;
use std::process::{Command, Output, Stdio};

use plangate_base::digest::Digest;
use plangate_records::protocol::approvers::ApproverKey;
use ssh_key::SshSig;

use super::forms::{rewritten, verify};
use super::{NOW, Subject, at, first, sign};
use crate::test_keys::TestKey;
use crate::{APPROVAL_NAMESPACE, Approvers, ApproversSummary, PublicKey, SignedApproval};

/// Runs `ssh-keygen` in a folder, with the file `text` as its input.
fn ssh_keygen(folder: &Path, arguments: &[&str]) -> Output {
    let input = std::fs::File::open(folder.join("text")).unwrap();
    let mut command = Command::new("ssh-keygen");
    let command = command.current_dir(folder).args(arguments).stdin(input).stderr(Stdio::inherit());
    command.output().expect("ssh-keygen is missing: install the package openssh-client")
}

#[test]
fn a_new_key_of_ssh_keygen_signs_an_approval() {
    let (folder, subject) = (tempfile::tempdir().unwrap(), Subject::new());
    let statement = subject.statement().text();
    std::fs::write(folder.path().join("text"), &statement).unwrap();
    assert!(ssh_keygen(folder.path(), &["-q", "-t", "ed25519", "-N", "", "-f", "key"]).status.success());
    let signed = ssh_keygen(folder.path(), &["-q", "-Y", "sign", "-n", APPROVAL_NAMESPACE, "-f", "key"]);
    let key: PublicKey = std::fs::read_to_string(folder.path().join("key.pub")).unwrap().trim().parse().unwrap();
    let listed = ssh_keygen(folder.path(), &["-l", "-f", "key.pub"]);
    assert!(String::from_utf8(listed.stdout).unwrap().contains(&key.fingerprint()));

    let approvers = [("ana", key.to_string()), ("ben", TestKey::new(1).public())];
    let approvers = approvers.map(|(person, key)| ApproverKey { person: person.parse().unwrap(), key });
    let summary = ApproversSummary { version: 1, digest: Digest::of(b""), required: 1, approvers: approvers.to_vec() };
    let approval = SignedApproval { statement, signature: String::from_utf8(signed.stdout).unwrap() };
    let signers = Approvers::of_summary(&summary).unwrap().enough(&[approval], &subject.expected(), at(NOW)).unwrap();
    assert_eq!(signers[0].person().as_str(), "ana");
}

/// So the tests with keys in memory say something about real keys, also about security keys.
#[test]
fn ssh_keygen_accepts_the_signatures_of_the_keys_in_memory() {
    let (folder, subject) = (tempfile::tempdir().unwrap(), Subject::new());
    let (plain, touched) = (TestKey::new(1), TestKey::of_security_key(2, 1));
    let approvers = first(1, &[("ana", &plain), ("ben", &touched)]).unwrap();
    std::fs::write(folder.path().join("text"), subject.statement().text()).unwrap();
    for (name, key) in [("ana", &plain), ("ben", &touched)] {
        let approval = sign(key, subject.statement().text());
        assert_eq!(approvers.verify(&approval, &subject.expected(), at(NOW)).unwrap().person().as_str(), name);
        std::fs::write(folder.path().join("signers"), format!("{name} {}\n", key.public())).unwrap();
        std::fs::write(folder.path().join("signature"), approval.signature).unwrap();
        let verify = ["-Y", "verify", "-f", "signers", "-I", name, "-n", APPROVAL_NAMESPACE, "-s", "signature"];
        assert!(ssh_keygen(folder.path(), &verify).status.success(), "{name}");
    }
}

#[test]
fn an_rsa_signature_counts_without_its_leading_zero() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join("text"), "").unwrap();
    // With this size, at least every fourth signature begins with a zero.
    assert!(ssh_keygen(folder.path(), &["-q", "-t", "rsa", "-b", "2050", "-N", "", "-f", "key"]).status.success());
    let key = std::fs::read_to_string(folder.path().join("key.pub")).unwrap().trim().parse().unwrap();

    for text in (0..200).map(|number| number.to_string()) {
        std::fs::write(folder.path().join("text"), &text).unwrap();
        let signed = ssh_keygen(folder.path(), &["-q", "-Y", "sign", "-n", APPROVAL_NAMESPACE, "-f", "key"]);
        let signature = SshSig::from_pem(signed.stdout).unwrap();
        if let [0, shorter @ ..] = signature.signature_bytes() {
            assert_eq!(verify(&rewritten(&signature, signature.algorithm(), shorter), &text, &key), Ok(()));
            return;
        }
    }
    panic!("no signature begins with a zero");
}
