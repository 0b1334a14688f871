use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;
use crate::{Finding, FindingRecord, Headline};

fn stored_paths() -> Vec<(Reason, &'static str, Detail)> {
    use Detail::*;
    use PermissionObstacle::*;

    let version = |applied: Option<&str>| {
        UnpinnedVersion(VersionChange { version: "6.46.0".into(), applied: applied.map(Into::into) })
    };
    let missing =
        |obstacle| MissingPermission(super::MissingPermission { actions: vec!["a:B".into(), "c:*".into()], obstacle });
    let stands_for = |reason, detail| StandsFor(reason, Some(Box::new(detail)));
    vec![
        (Reason::AccessWidened, "policy", Attribute("policy".into())),
        (Reason::MovedOrImported, "moved", Moved),
        (Reason::MovedOrImported, "imported", Imported),
        (Reason::MovedOrImported, "moved from a.b", MovedFrom("a.b".into())),
        (Reason::ProviderChanged, "new", NewProvider),
        (Reason::ProviderChanged, "was 1 in eu-west-1", FormerTarget("1 in eu-west-1".into())),
        (Reason::ProviderChanged, "removed, was 1", RemovedTarget("1".into())),
        (Reason::ProviderChanged, "default region eu-west-1", DefaultRegion("eu-west-1".into())),
        (Reason::ProviderChanged, "iam_role in 444455556666", TerragruntAccount("444455556666".into())),
        (Reason::ProviderVersionUnlocked, "6.46.0, new", version(None)),
        (Reason::ProviderVersionUnlocked, "6.46.0, was 6.1.0", version(Some("6.1.0"))),
        (Reason::SameObject, "also in another workspace", InOtherWorkspace),
        (Reason::SameObject, "same as a.b", SameAs("a.b".into())),
        (Reason::SameObject, "freed by a.b", FreedBy("a.b".into())),
        (Reason::ApplyMayFail, "create_before_destroy", CreatedFirst),
        (Reason::ApplyMayFail, "force_destroy", Attribute("force_destroy".into())),
        (Reason::ApplyMayFail, "a:B|c:* is not allowed", missing(NotInApplyPolicies)),
        (Reason::ApplyMayFail, "a:B|c:* is not allowed to the provider's role", missing(NotInProviderRole)),
        (Reason::ApplyMayFail, "a:B|c:* is outside the permissions boundary", missing(NotInBoundary)),
        (Reason::ApplyMayFail, "a:B|c:* is denied", missing(Denied)),
        (Reason::CustomRuleDenied, "no-large", Rule("no-large".into())),
        (Reason::CustomRuleError, "unusable rule: a.rego:3: why", UnusableRule("a.rego:3: why".into())),
        (Reason::Rollback, "#4", Undoes("#4".into())),
        (Reason::Rollback, "an apply from outside the branch: run-1", MayUndo("run-1".into())),
        (Reason::StoppedChange, "#4, which bob rejected", RepeatsStopped("#4, which bob rejected".into())),
        (Reason::StoppedChange, "a part of #4", RepeatsPartOfStopped("#4".into())),
        (Reason::StoppedChange, "a correction of #4", CorrectsStopped("#4".into())),
        (Reason::StateWrittenOutside, "no full run has been applied to this state yet", UnknownStateOrigin),
        (Reason::StateWrittenOutside, "run-1 found a state", Cause("run-1 found a state".into())),
        (Reason::DriftPresent, "a rollback of #4", Cause("a rollback of #4".into())),
        (Reason::TouchesGate, "plan-role-granted", StandsFor(Reason::PlanRoleGranted, None)),
        (
            Reason::ProtectedChanged,
            "days: safeguard-removed",
            stands_for(Reason::SafeguardRemoved, Attribute("days".into())),
        ),
        (Reason::ProtectedChanged, "same as a.b: same-object", stands_for(Reason::SameObject, SameAs("a.b".into()))),
        // A proposer can choose these names.
        (Reason::AccessWidened, "moved", Attribute("moved".into())),
        (Reason::TouchesGate, "rollback", Attribute("rollback".into())),
        (Reason::CredentialInPlainText, "a correction of x", Attribute("a correction of x".into())),
    ]
}

#[test]
fn details_are_stored_as_earlier_releases_store_them() {
    for (reason, path, detail) in stored_paths() {
        assert_eq!(detail.to_path(), path);
        assert_eq!(Detail::from_path(reason, path), detail);
    }
}

#[test]
fn each_detail_has_its_headline_and_severity() {
    let lines = stored_paths().into_iter().map(|(reason, path, detail)| {
        let is_of_provider = matches!(reason, Reason::ProviderChanged | Reason::ProviderVersionUnlocked);
        let finding =
            Finding { address: is_of_provider.then(|| "provider.aws".into()), ..Finding::plan(reason).with(detail) };
        let Headline { text, cause, .. } = Headline::new(&finding);
        let cause = cause.map(|cause| format!(" ({cause})")).unwrap_or_default();
        format!("{reason} | {path}\n    {}: {text}{cause}\n", FindingRecord::from(&finding).severity())
    });
    insta::assert_snapshot!(String::from_iter(lines));
}

#[test]
fn a_deposed_key_is_stored_before_any_detail() {
    let path = |key| FindingRecord::from(&Finding::about(Reason::ProtectedDeleted, ("a.b", Some(key)))).path.unwrap();
    assert_eq!([path("1a2b"), path("hunter2")], ["deposed object 1a2b", "deposed object ?"]);

    for (reason, _, detail) in stored_paths() {
        for key in [None, Some("1a2b")] {
            let record = FindingRecord::from(&Finding::about(reason, ("a.b", key)).with(detail.clone()));
            assert_eq!((record.deposed().as_deref(), record.detail().as_ref()), (key, Some(&detail)));
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(104), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn any_path_is_written_back_unchanged(
        known in prop::sample::select(stored_paths()),
        cut in 0..50_usize,
        tail in "(|…|, |: |\\||: same-object|[ -~]{1,8})",
    ) {
        let path = String::from_iter(known.1.chars().take(cut)) + &tail;
        for reason in Reason::ALL {
            prop_assert_eq!(Detail::from_path(*reason, &path).to_path().into_owned(), path.as_str());
        }
    }
}
