use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;
use crate::{Finding, FindingRecord, Headline};

fn stored_paths() -> Vec<(FindingCode, &'static str, Detail)> {
    use Detail::*;
    use PermissionObstacle::*;

    let version = |applied: Option<&str>| {
        UnpinnedVersion(VersionChange { version: "6.46.0".into(), applied: applied.map(Into::into) })
    };
    let missing =
        |obstacle| MissingPermission(super::MissingPermission { actions: vec!["a:B".into(), "c:*".into()], obstacle });
    let stands_for = |reason, detail| StandsFor(reason, Some(Box::new(detail)));
    vec![
        (FindingCode::AccessWidened, "policy", Attribute("policy".into())),
        (FindingCode::MovedOrImported, "moved", Moved),
        (FindingCode::MovedOrImported, "imported", Imported),
        (FindingCode::MovedOrImported, "moved from a.b", MovedFrom("a.b".into())),
        (FindingCode::ProviderChanged, "new", NewProvider),
        (FindingCode::ProviderChanged, "was 1 in eu-west-1", FormerTarget("1 in eu-west-1".into())),
        (FindingCode::ProviderChanged, "removed, was 1", RemovedTarget("1".into())),
        (FindingCode::ProviderChanged, "default region eu-west-1", DefaultRegion("eu-west-1".into())),
        (FindingCode::ProviderChanged, "iam_role in 444455556666", TerragruntAccount("444455556666".into())),
        (FindingCode::ProviderVersionUnlocked, "6.46.0, new", version(None)),
        (FindingCode::ProviderVersionUnlocked, "6.46.0, was 6.1.0", version(Some("6.1.0"))),
        (FindingCode::SameObject, "also in another workspace", InOtherWorkspace),
        (FindingCode::SameObject, "same as a.b", SameAs("a.b".into())),
        (FindingCode::SameObject, "freed by a.b", FreedBy("a.b".into())),
        (FindingCode::ApplyMayFail, "create_before_destroy", CreatedFirst),
        (FindingCode::ApplyMayFail, "force_destroy", Attribute("force_destroy".into())),
        (FindingCode::ApplyMayFail, "a:B|c:* is not allowed", missing(NotInApplyPolicies)),
        (FindingCode::ApplyMayFail, "a:B|c:* is not allowed to the provider's role", missing(NotInProviderRole)),
        (FindingCode::ApplyMayFail, "a:B|c:* is outside the permissions boundary", missing(NotInBoundary)),
        (FindingCode::ApplyMayFail, "a:B|c:* is denied", missing(Denied)),
        (FindingCode::CustomRuleDenied, "no-large", Rule("no-large".into())),
        (FindingCode::CustomRuleError, "unusable rule: a.rego:3: why", UnusableRule("a.rego:3: why".into())),
        (FindingCode::Rollback, "#4", Undoes("#4".into())),
        (FindingCode::Rollback, "an apply from outside the branch: run-1", MayUndo("run-1".into())),
        (FindingCode::StoppedChange, "#4, which bob rejected", RepeatsStopped("#4, which bob rejected".into())),
        (FindingCode::StoppedChange, "a part of #4", RepeatsPartOfStopped("#4".into())),
        (FindingCode::StoppedChange, "a correction of #4", CorrectsStopped("#4".into())),
        (FindingCode::StateWrittenOutside, "no full run has been applied to this state yet", UnknownStateOrigin),
        (
            FindingCode::CommitUnreviewed,
            "this is the first apply from the branch, or the commits since the last one could not all be checked",
            UnknownHistory,
        ),
        (FindingCode::StateWrittenOutside, "run-1 found a state", Cause("run-1 found a state".into())),
        (FindingCode::DriftPresent, "a rollback of #4", Cause("a rollback of #4".into())),
        (FindingCode::TouchesGate, "plan-role-granted", StandsFor(FindingCode::PlanRoleGranted, None)),
        (
            FindingCode::ProtectedChanged,
            "days: safeguard-removed",
            stands_for(FindingCode::SafeguardRemoved, Attribute("days".into())),
        ),
        (
            FindingCode::ProtectedChanged,
            "same as a.b: same-object",
            stands_for(FindingCode::SameObject, SameAs("a.b".into())),
        ),
        // A proposer can choose these names.
        (FindingCode::AccessWidened, "moved", Attribute("moved".into())),
        (FindingCode::TouchesGate, "rollback", Attribute("rollback".into())),
        (FindingCode::CredentialInPlainText, "a correction of x", Attribute("a correction of x".into())),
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
        let is_of_provider = matches!(reason, FindingCode::ProviderChanged | FindingCode::ProviderVersionUnlocked);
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
    let path =
        |key| FindingRecord::from(&Finding::about(FindingCode::ProtectedDeleted, ("a.b", Some(key)))).path.unwrap();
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
        for reason in FindingCode::ALL {
            prop_assert_eq!(Detail::from_path(*reason, &path).to_path().into_owned(), path.as_str());
        }
    }
}
