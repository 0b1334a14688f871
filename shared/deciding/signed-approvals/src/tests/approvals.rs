//! Which signed approvals count.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use plangate_base::digest::Digest;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::{NOW, Subject, at, first, sign};
use crate::signature::SignatureError;
use crate::test_keys::TestKey;
use crate::{
    APPROVAL_NAMESPACE, APPROVERS_NAMESPACE, ApprovalError, Approvers, LONGEST, SIGNATURES, SignedApproval, Statement,
    StatementError,
};

fn ana_and_ben(required: u8) -> (TestKey, TestKey, Approvers) {
    let (ana, ben) = (TestKey::new(1), TestKey::new(2));
    let approvers = first(required, &[("ana", &ana), ("ben", &ben)]).unwrap();
    (ana, ben, approvers)
}

#[test]
fn an_approval_counts_only_for_what_it_names_and_only_in_its_time() {
    let (ana, _, approvers) = ana_and_ben(1);
    let subject = Subject::new();
    let statement = subject.statement();
    let verify = |statement: &Statement, now: &str| {
        approvers.verify(&sign(&ana, statement.text()), &subject.expected(), at(now)).map(drop)
    };
    assert_eq!(verify(&statement, NOW), Ok(()));
    assert_eq!(verify(&statement, "2026-11-30T05:59:59Z"), Ok(()));
    assert_eq!(verify(&statement, "2026-11-30T04:55:00Z"), Ok(()), "the clock of a laptop can be ahead");

    let other = |change: fn(&mut Statement)| {
        let mut statement = statement.clone();
        change(&mut statement);
        verify(&statement, NOW).unwrap_err().to_string()
    };
    assert!(other(|s| s.workspace = "ws-0000000000000002".parse().unwrap()).contains("another workspace"));
    assert!(other(|s| s.run = "run-00000000000000000000000002".parse().unwrap()).contains("another run"));
    assert!(other(|s| s.bundle = Digest::of(b"")).contains("another configuration"));
    assert!(other(|s| s.artifact = Digest::of(b"")).contains("another plan file"));
    assert!(other(|s| s.projection = Digest::of(b"")).contains("another projection"));
    assert!(other(|s| s.expires_at = s.signed_at.plus_seconds(LONGEST + 1)).contains("within a week"));
    assert!(other(|s| s.expires_at = s.signed_at).contains("within a week"));
    let expired = ApprovalError::Expired(at("2026-11-30T06:00:00Z"));
    assert_eq!(verify(&statement, "2026-11-30T06:00:00Z"), Err(expired));
    let future = ApprovalError::Future(at("2026-11-30T05:00:00Z"));
    assert_eq!(verify(&statement, "2026-11-30T04:54:59Z"), Err(future));
}

#[test]
fn a_statement_has_exactly_one_form() {
    let statement = Subject::new().statement();
    let text = statement.text();
    assert_eq!(Statement::parse(&text), Ok(statement));
    assert_eq!(Statement::parse(&format!("{text}\n")), Err(StatementError::Form));
    assert_eq!(Statement::parse(&text.replacen(':', ": ", 1)), Err(StatementError::Form));
    for (old, new) in [
        (r#""scope":"apply""#, r#""scope":"everything""#),
        (r#""decision":"approve""#, r#""decision":"reject""#),
        ("approval.v1", "approval.v2"),
        (r#","expires_at":"2026-11-30T06:00:00Z""#, ""),
        ("}", r#","more":1}"#),
    ] {
        let other = text.replace(old, new);
        assert!(matches!(Statement::parse(&other), Err(StatementError::Malformed(_))), "{other}");
    }
}

#[test]
fn the_signature_is_checked_before_the_statement_is_read() {
    let (ana, _, approvers) = ana_and_ben(1);
    let subject = Subject::new();
    let verify = |approval: &SignedApproval| approvers.verify(approval, &subject.expected(), at(NOW)).unwrap_err();
    let garbage = sign(&ana, "garbage".to_owned());
    assert!(matches!(verify(&garbage), ApprovalError::Statement(_)));
    let unsigned = SignedApproval { statement: "rubbish".to_owned(), ..garbage };
    assert_eq!(verify(&unsigned), SignatureError::Wrong.into());
}

#[test]
fn a_signature_for_a_list_is_no_approval() {
    let (ana, _, approvers) = ana_and_ben(1);
    let subject = Subject::new();
    let statement = subject.statement().text();
    let approval = SignedApproval { signature: ana.sign(APPROVERS_NAMESPACE, &statement), statement };
    let expected = APPROVAL_NAMESPACE;
    let error = approvers.verify(&approval, &subject.expected(), at(NOW)).unwrap_err();
    assert_eq!(error, SignatureError::Namespace { expected }.into());
}

#[test]
fn a_security_key_has_to_be_touched() {
    let (touched, untouched) = (TestKey::of_security_key(1, 5), TestKey::of_security_key(1, 4));
    let approvers = first(1, &[("ana", &touched), ("ben", &TestKey::new(2))]).unwrap();
    let subject = Subject::new();
    let verify = |approval: &SignedApproval| approvers.verify(approval, &subject.expected(), at(NOW)).map(drop);
    assert_eq!(verify(&subject.signed(&touched)), Ok(()));
    assert_eq!(verify(&subject.signed(&untouched)), Err(SignatureError::NotTouched.into()));
}

/// Every single bit of a signature matters.
#[test]
fn a_signature_with_a_changed_bit_does_not_count() {
    let (plain, touched) = (TestKey::new(1), TestKey::of_security_key(2, 1));
    let approvers = first(1, &[("ana", &plain), ("ben", &touched)]).unwrap();
    let subject = Subject::new();
    for key in [&plain, &touched] {
        let approval = subject.signed(key);
        let body: String = approval.signature.lines().filter(|line| !line.starts_with('-')).collect();
        let bytes = STANDARD.decode(body).unwrap();
        let verify = |bytes: &[u8]| {
            let body = STANDARD.encode(bytes);
            let signature = format!("-----BEGIN SSH SIGNATURE-----\n{body}\n-----END SSH SIGNATURE-----");
            let statement = approval.statement.clone();
            approvers.verify(&SignedApproval { statement, signature }, &subject.expected(), at(NOW))
        };
        assert!(verify(&bytes).is_ok());
        for bit in 0..bytes.len() * 8 {
            let mut changed = bytes.clone();
            changed[bit / 8] ^= 1 << (bit % 8);
            assert!(verify(&changed).is_err(), "bit {bit}");
        }
        for length in 0..bytes.len() {
            assert!(verify(&bytes[..length]).is_err(), "{length} bytes");
        }
        assert!(verify(&[&bytes[..], &[0]].concat()).is_err());
    }
}

#[test]
fn too_many_signatures_are_not_checked() {
    let (ana, ben, approvers) = ana_and_ben(2);
    let subject = Subject::new();
    let mut approvals = vec![subject.signed(&ana); SIGNATURES - 1];
    approvals.push(subject.signed(&ben));
    assert!(approvers.enough(&approvals, &subject.expected(), at(NOW)).is_ok());
    approvals.push(subject.signed(&ben));
    assert_eq!(approvers.enough(&approvals, &subject.expected(), at(NOW)), Err(ApprovalError::TooMany));
}

#[test]
fn the_refusal_names_how_many_signed_and_what_is_wrong_with_another_signature() {
    let (ana, _, approvers) = ana_and_ben(2);
    let subject = Subject::new();
    let approvals = [subject.signed(&ana), subject.signed(&TestKey::new(3))];
    let error = approvers.enough(&approvals, &subject.expected(), at(NOW)).unwrap_err().to_string();
    let start = "the run does not have enough signed approvals: 2 must sign, but 1 did; one signature is not valid: \
                 the workspace's approver list does not contain the key SHA256:";
    assert!(error.starts_with(start), "{error}");
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 300, rng_seed: RngSeed::Fixed(0x706c_616e), failure_persistence: None, ..ProptestConfig::default()
    })]

    /// Three people have two keys each. The approvals are a random mixture of valid ones and ones with a mistake.
    #[test]
    fn enough_means_that_as_many_different_people_as_required_have_signed(
        required in 1..=3_u8,
        given in proptest::collection::vec((0..8_u8, 0..4_u8), 0..8),
    ) {
        let names = ["ana", "ana", "ben", "ben", "eva", "eva"];
        let keys: Vec<TestKey> = (0..8).map(TestKey::new).collect();
        let people: Vec<_> = names.into_iter().zip(&keys).collect();
        let approvers = first(required, &people).unwrap();
        let subject = Subject::new();
        let approvals: Vec<SignedApproval> = given.iter().map(|(key, mistake)| {
            let mut statement = subject.statement();
            match mistake {
                2 => statement.run = "run-00000000000000000000000002".parse().unwrap(),
                3 => statement.expires_at = at(NOW),
                _ => {}
            }
            sign(&keys[usize::from(*key)], statement.text())
        }).collect();
        let mut signed: Vec<&str> =
            given.iter().filter(|(_, mistake)| *mistake < 2).filter_map(|(key, _)| names.get(usize::from(*key))).copied().collect();
        signed.sort_unstable();
        signed.dedup();
        let enough = approvers.enough(&approvals, &subject.expected(), at(NOW));
        if signed.len() >= usize::from(required) {
            let signers = enough.unwrap();
            prop_assert_eq!(signers.iter().map(|signer| signer.person().as_str()).collect::<Vec<_>>(), signed);
        } else {
            prop_assert!(matches!(enough, Err(ApprovalError::NotEnough(_))));
        }
    }
}
