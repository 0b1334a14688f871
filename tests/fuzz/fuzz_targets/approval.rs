//! Arbitrary bytes as a key, a list of approvers, a statement and a signature: they are refused or read back the same, and no signature counts.
#![no_main]

use std::collections::BTreeMap;
use std::sync::LazyLock;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use libfuzzer_sys::fuzz_target;
use plangate_signed_approvals::{ApproverKey, Approvers, ApproversSummary, Expected, PublicKey, SignedApproval, Statement};
use plangate_base::digest::Digest;

static APPROVERS: LazyLock<Approvers> = LazyLock::new(|| {
    let keys = [
        ("ana", include_str!("../../../shared/deciding/signed-approvals/vectors/ed25519.pub")),
        ("ben", include_str!("../../../shared/deciding/signed-approvals/vectors/ecdsa-256.pub")),
        ("eva", include_str!("../../../shared/deciding/signed-approvals/vectors/rsa-3072.pub")),
    ];
    let key = |(person, key): (&str, &str)| ApproverKey { person: person.parse().unwrap(), key: key.trim().to_owned() };
    let approvers = keys.map(key).to_vec();
    Approvers::of_summary(&ApproversSummary { version: 1, digest: Digest::of(b""), required: 1, approvers }).unwrap()
});

fuzz_target!(|bytes: &[u8]| {
    let vector = include_str!("../../../shared/deciding/signed-approvals/vectors/statement.json");
    let mut statement = Statement::parse(vector).expect("the vector is a statement");
    // The seeds contain signatures of the vector itself.
    statement.expires_at = statement.expires_at.plus_seconds(1);
    let Statement { workspace, run, bundle, artifact, projection, .. } = &statement;
    let expected = Expected { workspace, run, bundle, artifact, projection };
    let body = STANDARD.encode(bytes);
    let signature = format!("-----BEGIN SSH SIGNATURE-----\n{body}\n-----END SSH SIGNATURE-----");
    let approval = SignedApproval { statement: statement.text(), signature };
    assert!(APPROVERS.verify(&approval, &expected, statement.signed_at).is_err(), "an invented signature counts");
    let Ok(text) = std::str::from_utf8(bytes) else { return };
    if let Ok(key) = text.parse::<PublicKey>() {
        assert_eq!(key.to_string().parse::<PublicKey>().as_ref(), Ok(&key));
    }
    if let Ok(read) = Statement::parse(text) {
        assert_eq!(read.text(), text);
    }
    if let Ok(Some(approvers)) = Approvers::of(&statement.workspace, &BTreeMap::from([(1, text.to_owned())])) {
        assert_eq!(Approvers::of_summary(&approvers.summary()), Ok(approvers));
    }
});
